import { parseRowFilter, type RowFilter } from '../text/row-filter.ts';
import type { Tone } from './tone.ts';

export interface SheetColumn {
  /** Titles are in capitals, as in talosctl. */
  readonly title: string;
  readonly align?: 'right';
  /** Narrow screens drop the columns with the highest numbers first. A column without one always stays. */
  readonly dropOrder?: number;
  /** A growing column takes the remaining width, and is truncated if need be. A section has at most one. */
  readonly grows?: true;
  /** The minimum width. For a growing column it defaults to 16, and other columns are dropped to make room. */
  readonly min?: number;
  /** The maximum width, in terminal columns. */
  readonly max?: number;
  /** Names are truncated in the middle, because similar names differ at the end. */
  readonly isName?: true;
  /** The row's tone applies only to this column instead of the whole row. */
  readonly hasTone?: true;
  /** A label column is dimmed, because it only names the value beside it. */
  readonly isLabel?: true;
  /** The screen adds a meter if there is room: of a percentage, or of the row's amount beside the largest one. */
  readonly meter?: 'percent' | 'relative';
}

export interface DetailLine {
  /** A label is one or two words, or null if the line needs none. */
  readonly label: string | null;
  /** Only the kinds `value` and `names` may have several lines. */
  readonly text: string;
  readonly tone?: Tone;
  /**
   * A `value` comes from a file and is not rewrapped; a list shows only its first lines. A `command` is meant to be
   * copied.
   */
  readonly kind?: 'value' | 'command';
  /** This line is only in the row's full details. */
  readonly isMinor?: boolean;
  /** The index of the row's cell that says the same in another form. The pane leaves this line out if that cell fits. */
  readonly cell?: number;
}

/** A value with more than `maxLines` lines is truncated, and ends with a line that gives the total. */
export function splitDetailLines(
  { text, kind }: DetailLine,
  maxLines: number,
  formatOverflow: (lines: number) => string,
): readonly string[] {
  const lines = kind === 'value' ? text.split('\n') : [text];
  return lines.length <= maxLines ? lines : [...lines.slice(0, maxLines), formatOverflow(lines.length)];
}

export type TabName =
  | 'overview'
  | 'services'
  | 'disks'
  | 'processes'
  | 'containers'
  | 'etcd'
  | 'network'
  | 'configuration'
  | 'files'
  | 'images'
  | 'diagnostics'
  | 'resources'
  | 'events'
  | 'security';

/** A row can link to a tab, the log of a Talos service, or a resource by type and ID. */
export type LinkTarget =
  { readonly tab: TabName } | { readonly log: string } | { readonly type: string; readonly id: string };

export interface SheetRow {
  /** The key is unique in the sheet and stable between readings, so that the cursor stays on the row. */
  readonly key: string;
  /** There is one cell per column, each a single sanitised line. */
  readonly cells: readonly string[];
  readonly tone?: Tone;
  /** The numbers for the meters, by the title of their column. */
  readonly amounts?: Readonly<Record<string, number | null>>;
  /** The heading of the row's details. */
  readonly title?: string;
  /** The index of the cell that has the title in another form. The pane has no title if that cell fits. */
  readonly titleCell?: number;
  /** The row is dimmed, because its values date from before its node stopped responding. */
  readonly isOld?: true;
  /** The nesting level, 0 by default. A filter retains the parents of a matching row. */
  readonly depth?: number;
  /** The filter searches this text as well as the cells. */
  readonly text?: string;
  /** The files tab can open this path on the node. */
  readonly path?: string;
  readonly opens?: LinkTarget;
  /** They are built only when they are shown. A tab adds the cells that do not fit, so they need not repeat any. */
  readonly details?: () => readonly DetailLine[];
}

/** A section is a table. Most tabs have one, and some have several. */
export interface SheetSection {
  readonly key: string;
  /** This heading, e.g. "Addresses", is shown if there are several sections. */
  readonly title?: string | null;
  readonly columns: readonly SheetColumn[];
  readonly rows: readonly SheetRow[];
  /** The keys (`getReadingKey`) of the parts that supply the data. While data is missing, the section says why. */
  readonly from?: readonly string[];
  /** This text, e.g. "no static pod", is shown if everything was read but there are no rows. */
  readonly none?: string;
  /** The section is the same for every node, so non-interactive commands print it only once. */
  readonly isOfAll?: true;
  /** The heading's count includes nested rows, because they are of the same kind as their parents. */
  readonly countsNested?: true;
}

/** A sheet is a tab's content as plain data, shared by the screen and by non-interactive commands. */
export interface Sheet {
  /** The summary is one line, e.g. "212 processes, by CPU". */
  readonly summary: string;
  readonly sections: readonly SheetSection[];
  /** Notes appear above all sections, e.g. to explain what is unknown and why. */
  readonly notes: readonly DetailLine[];
}

const getSearchText = ({ cells, text = '' }: SheetRow): string => `${cells.join(' ')} ${text}`.toLowerCase();

/** Returns the rows that match, together with their parent rows. */
function filterRows(rows: readonly SheetRow[], matches: RowFilter): readonly SheetRow[] {
  const isMatch = rows.map((row) => matches(getSearchText(row)));
  // The rows are scanned from the bottom up, because a match's parent is the nearest less indented row above it.
  let childDepth = 0;
  const isKept = rows.map(() => false);
  for (let at = rows.length - 1; at >= 0; at--) {
    const depth = rows[at]?.depth ?? 0;
    if (isMatch[at] === true) {
      isKept[at] = true;
      childDepth = Math.max(childDepth, depth);
    } else if (depth < childDepth) isKept[at] = true;
    if (isKept[at] === true) childDepth = Math.min(childDepth, depth);
  }
  return rows.filter((_, at) => isKept[at] === true);
}

export function filterSheet(sheet: Sheet, filter: string): Sheet {
  const matches = parseRowFilter(filter);
  if (!matches) return sheet;
  const sections = sheet.sections.map((section): SheetSection => {
    const rows = filterRows(section.rows, matches);
    return rows.length === section.rows.length ? section : { ...section, rows };
  });
  return { ...sheet, sections };
}
