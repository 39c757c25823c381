/** The style of a row or a detail line. A glyph or word in it says the same. */
export type SheetTone = 'plain' | 'dim' | 'bold' | 'good' | 'warning' | 'bad';

export interface SheetColumn {
  /** In capitals, like in talosctl. */
  readonly title: string;
  readonly align?: 'right';
  /** Dropped on narrow screens, highest number first; without a number the column stays. */
  readonly dropOrder?: number;
  /** Takes the remaining width and is cut if there is too little; at most one per section. */
  readonly grows?: true;
  /** Minimum width in terminal columns. For a growing column, others are dropped to keep it; its default is 16. */
  readonly least?: number;
  /** Maximum width in terminal columns. */
  readonly most?: number;
  /** Names are cut in the middle, because their ends differ. */
  readonly isName?: true;
  /** Only this column has the tone of the row, not the whole row. */
  readonly hasTone?: true;
  /** It names the value beside it, so it is dim. */
  readonly isLabel?: true;
}

/** A detail line about the selected row. */
export interface Detail {
  /** One or two words; null if the line needs no label. */
  readonly label: string | null;
  /** Only a value and names have several lines. */
  readonly text: string;
  readonly tone?: SheetTone;
  /**
   * A value of a file, whose lines stay as they are and of which a list shows the first ones; a command to copy; or short
   * names, one on each line, which the screen sets in columns.
   */
  readonly kind?: 'value' | 'command' | 'names';
}

/** The lines of a detail; of a long value the first ones, and how many there are. */
export function linesOfDetail(
  { text, kind }: Detail,
  most: number,
  rest: (lines: number) => string,
): readonly string[] {
  const lines = kind === 'value' ? text.split('\n') : [text];
  return lines.length <= most ? lines : [...lines.slice(0, most), rest(lines.length)];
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

/** A tab, the log of a Talos service, or a resource by type and ID. */
export type Opens =
  | { readonly tab: TabName }
  | { readonly log: string }
  | { readonly type: string; readonly id: string };

export interface SheetRow {
  /** Unique in the sheet and stable between readings, so that the cursor stays on the row. */
  readonly key: string;
  /** One per column; sanitised, one line each. */
  readonly cells: readonly string[];
  readonly tone?: SheetTone;
  /** The heading of its details. Default: its first cell. */
  readonly title?: string;
  /** True for values from before its node went silent: they are dim. */
  readonly isOld?: true;
  /** Indentation below its parent row: a filter keeps the parents of a match. Default: 0. */
  readonly depth?: number;
  /** Extra text that the filter searches besides the cells. */
  readonly words?: string;
  /** Its path on the node, for opening it in the files tab. */
  readonly path?: string;
  /** Where to find more about it. */
  readonly opens?: Opens;
  /** Only created when shown. */
  readonly details?: () => readonly Detail[];
}

/** A table. Most tabs have one, some have several. */
export interface Section {
  readonly key: string;
  /** The heading if there are several sections, e.g. "Addresses". */
  readonly title?: string | null;
  readonly columns: readonly SheetColumn[];
  readonly rows: readonly SheetRow[];
  /** Keys of the parts it is made of (`partKey`). Until they have data, the section shows why. */
  readonly from?: readonly string[];
  /** The text if there are no rows although everything was read, e.g. "no static pod". */
  readonly none?: string;
  /** True if it is the same for every node: then commands without a screen print it once. */
  readonly isOfAll?: true;
  /** True if nested rows are of the same kind as their parents, so that the heading counts them too. */
  readonly countsNested?: true;
}

/** The content of a tab as text, for the screen and for commands without one. Pure. */
export interface Sheet {
  /** A one-line summary, e.g. "212 processes, by CPU". */
  readonly summary: string;
  readonly sections: readonly Section[];
  /** Notes above all sections, e.g. what is unknown and why. */
  readonly notes: readonly Detail[];
}

const textOf = ({ cells, words = '' }: SheetRow): string => `${cells.join(' ')} ${words}`.toLowerCase();

/** Rows that contain all the words, plus their parent rows. */
function kept(rows: readonly SheetRow[], words: readonly string[]): readonly SheetRow[] {
  const isHit = rows.map((row) => {
    const text = textOf(row);
    return words.every((word) => text.includes(word));
  });
  // From the last row up: a row above a match with less indentation is its parent.
  let wantedDepth = 0;
  const isKept = rows.map(() => false);
  for (let at = rows.length - 1; at >= 0; at--) {
    const depth = rows[at]?.depth ?? 0;
    if (isHit[at] === true) {
      isKept[at] = true;
      wantedDepth = Math.max(wantedDepth, depth);
    } else if (depth < wantedDepth) isKept[at] = true;
    if (isKept[at] === true) wantedDepth = Math.min(wantedDepth, depth);
  }
  return rows.filter((_, at) => isKept[at] === true);
}

/** The sheet with only the rows that contain every word of the filter, ignoring case. */
export function filterSheet(sheet: Sheet, filter: string): Sheet {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return sheet;
  const sections = sheet.sections.map((section): Section => {
    const rows = kept(section.rows, words);
    return rows.length === section.rows.length ? section : { ...section, rows };
  });
  return { ...sheet, sections };
}
