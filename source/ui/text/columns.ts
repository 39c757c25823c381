import { clipMiddle, displayWidth, toWidth } from '../../text/width.ts';
import type { SheetColumn } from '../../views/sheet.ts';

/** Between two columns, in terminal columns. */
export const columnGap = 2;
/** Minimum width of a growing column while others can still be dropped, in terminal columns. */
const leastGrowing = 16;

/** What decides where a column stands. */
export interface ColumnLayout extends Omit<SheetColumn, 'title' | 'hasTone' | 'isLabel'> {
  /** It takes no room if all its cells are empty. */
  readonly hidesEmpty?: true;
}
type Row = readonly string[];

export interface PlacedColumn {
  /** Its place in a row. */
  readonly at: number;
  readonly width: number;
  readonly align: 'left' | 'right';
  readonly isName: boolean;
}

/** The width a column needs to show everything. */
function naturalWidth(
  { grows, least = 0, most = Number.POSITIVE_INFINITY }: ColumnLayout,
  rows: readonly Row[],
  at: number,
): number {
  return Math.min(
    most,
    rows.reduce((so, cells) => Math.max(so, displayWidth(cells[at] ?? '')), grows ? 0 : least),
  );
}

const leastOf = ({ grows, least = leastGrowing }: ColumnLayout, natural: number): number =>
  grows ? Math.min(natural, least) : natural;

/** The columns that fit, in order. Those with the highest number are dropped first. */
function staying(columns: readonly ColumnLayout[], natural: readonly number[], room: number, gap: number) {
  let left = columns.map((_, at) => at).filter((at) => !columns[at]?.hidesEmpty || (natural[at] ?? 0) > 0);
  const needs = (): number => left.reduce((sum, at) => sum + leastOf(columns[at] ?? {}, natural[at] ?? 0) + gap, -gap);
  const leavers = left
    .filter((at) => columns[at]?.dropOrder !== undefined)
    .toSorted((a, b) => (columns[b]?.dropOrder ?? 0) - (columns[a]?.dropOrder ?? 0));
  for (const leaver of leavers) {
    if (needs() <= room) break;
    left = left.filter((at) => at !== leaver);
  }
  return left;
}

/**
 * Distributes the width of a table. The growing column gets the rest; without one, the last column is cut.
 *
 * @param rows - with the headings, if there are any
 */
export function placeColumns(
  columns: readonly ColumnLayout[],
  rows: readonly Row[],
  room: number,
  gap: number = columnGap,
): readonly PlacedColumn[] {
  const natural = columns.map((column, at) => naturalWidth(column, rows, at));
  const left = staying(columns, natural, room, gap);
  const grower = left.find((at) => columns[at]?.grows) ?? left.at(-1);
  const others = left.reduce((sum, at) => sum + (at === grower ? 0 : (natural[at] ?? 0) + gap), 0);
  return left.map((at) => ({
    at,
    width: at === grower ? Math.max(1, Math.min(natural[at] ?? 0, room - others)) : (natural[at] ?? 0),
    align: columns[at]?.align ?? 'left',
    isName: columns[at]?.isName ?? false,
  }));
}

/** The cell of a row, as wide as its column. */
export function cellText(cells: Row, { at, width, align, isName }: PlacedColumn): string {
  const cell = cells[at] ?? '';
  return toWidth(isName ? clipMiddle(cell, width) : cell, width, align);
}
