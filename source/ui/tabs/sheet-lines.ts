import { actionKeyLabel } from '../../domain/own-keys.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { type Detail, linesOfDetail, type Section, type SheetRow, type SheetTone } from '../../views/sheet.ts';
import { cellText, columnGap, type PlacedColumn, placeColumns } from '../text/columns.ts';
import { exactCommandLines } from '../text/commands.ts';
import { hanging, type Line, labelled, labelWidth, span, type Tone } from '../text/lines.ts';

export const tones: Readonly<Record<SheetTone, Tone>> = {
  plain: 'plain',
  dim: 'dim',
  bold: 'bold',
  good: 'passed',
  warning: 'warning',
  bad: 'blocked',
};

const formatCells = (cells: readonly string[], placed: readonly PlacedColumn[]): readonly string[] =>
  placed.map((column, index) =>
    index === placed.length - 1 ? cellText(cells, column) : `${cellText(cells, column)}${' '.repeat(columnGap)}`,
  );

export const rowIndent = span('   ');

/** The table spans from the cursor column to one space before the right edge. */
export const tableWidth = (columns: number): number => columns - rowIndent.text.length - 1;

/** Holds a section's column titles and rows, fitted to the width. */
export interface SectionLines {
  readonly titles: Line;
  readonly rows: readonly Line[];
}

interface Made {
  readonly room: number;
  readonly others: readonly Section[];
  readonly lines: SectionLines;
}

/** A directory may have 20,000 entries, so they are measured once per change instead of on every key press. */
const made = new WeakMap<Section, Made>();

const alone: readonly Section[] = [];

/** @param others - all sections of the sheet; sections with the same columns are aligned with each other */
export function sectionLines(section: Section, room: number, others = alone): SectionLines {
  const before = made.get(section);
  if (before?.room === room && before.others === others) return before.lines;
  const alike = others.filter((other) => other !== section && other.columns === section.columns);
  const lines = makeLines(section, room, alike);
  made.set(section, { room, others, lines });
  return lines;
}

function makeLines(section: Section, room: number, alike: readonly Section[]): SectionLines {
  const titles = section.columns.map(({ title }) => title);
  const measured = [section, ...alike].flatMap(({ rows }) => rows.map(({ cells }) => cells));
  const placed = placeColumns(section.columns, [titles, ...measured], room);
  const hasTones = section.columns.some(({ hasTone }) => hasTone);
  const lineOfRow = ({ cells, tone = 'plain', isOld }: SheetRow): Line => {
    const texts = formatCells(cells, placed);
    if (!hasTones) return [span(texts.join(''), tones[tone])];
    return texts.map((text, index) => {
      const { hasTone, isLabel } = section.columns[placed[index]?.at ?? 0] ?? {};
      return span(text, hasTone ? tones[tone] : isOld || isLabel ? 'dim' : 'plain');
    });
  };
  return {
    titles: [span(formatCells(titles, placed).join('').trimEnd(), 'dim')],
    rows: section.rows.map(lineOfRow),
  };
}

/** This limit leaves most of the line for the text. */
const maxLabelWidth = 24;

/** Arranges names in columns that are read downwards, using as few lines as possible. */
function nameRows(names: readonly string[], room: number, height = 1): readonly string[] {
  const lists = [...Map.groupBy(names, (_, at) => Math.floor(at / height)).values()];
  const widths = lists.map((list) => Math.max(...list.map(displayWidth)) + columnGap);
  if (lists.length > 1 && widths.reduce((sum, one) => sum + one) > room) return nameRows(names, room, height + 1);
  return Array.from({ length: height }, (_, row) =>
    lists
      .map((list, at) => fitToWidth(list[row] ?? '', widths[at] ?? 0))
      .join('')
      .trimEnd(),
  );
}

/** @param maxLines - the most lines of a value to show; `d` shows all of them */
export function detailLines(
  detail: Detail,
  columns: number,
  width: number = labelWidth,
  maxLines: number = Number.POSITIVE_INFINITY,
): readonly Line[] {
  const { label, text, kind, tone = 'plain' } = detail;
  if (kind === 'command') return exactCommandLines(text, columns);
  if (kind === 'names') {
    const indent = ' '.repeat(width + 2);
    return nameRows(text.split('\n'), columns - indent.length).map((row) => [span(indent + row, tones[tone])]);
  }
  if (label === null) {
    // Continuation lines align with the text, not with its glyph or indentation.
    const [mark = ''] = /^ *([✔▲✖…→+-] )?/.exec(text) ?? [];
    return hanging(` ${mark}`, text.slice(mark.length), columns, tones[tone]);
  }
  const rest = (lines: number): string => `… ${lines} lines: ${actionKeyLabel('details', 'd')}`;
  return linesOfDetail(detail, maxLines, rest).flatMap((line, at) =>
    labelled(at === 0 ? label : '', line, columns, tones[tone], width),
  );
}

/** Shows all details of a row with aligned texts, keeping event times and field names whole. */
export function allDetailLines(details: readonly Detail[], columns: number): readonly Line[] {
  const longestLabelWidth = details.reduce((so, { label }) => Math.max(so, displayWidth(label ?? '')), labelWidth);
  return details.flatMap((detail) => detailLines(detail, columns, Math.min(longestLabelWidth, maxLabelWidth)));
}
