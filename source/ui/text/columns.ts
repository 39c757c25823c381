import { displayWidth, fitToWidth, truncateMiddle } from '../../text/width.ts';
import type { SheetColumn } from '../../views/sheet.ts';

export const columnGap = 2;
/** Other columns are dropped before a growing column gets narrower than this, in terminal columns. */
const minGrowingWidth = 16;

/** Holds the settings that decide a column's position and width. */
export interface ColumnLayout extends Omit<SheetColumn, 'title' | 'hasTone' | 'isLabel'> {
  /** If this is set, the column takes no space when all its cells are empty. */
  readonly hidesEmpty?: true;
}
type Row = readonly string[];

export interface PlacedColumn {
  /** This is the index of the column's cell in a row. */
  readonly at: number;
  readonly width: number;
  readonly align: 'left' | 'right';
  readonly isName: boolean;
}

/** Returns the width that a column needs to show all its cells in full. */
function naturalWidth(
  { grows, min = 0, max = Number.POSITIVE_INFINITY }: ColumnLayout,
  rows: readonly Row[],
  at: number,
): number {
  return Math.min(
    max,
    rows.reduce((so, cells) => Math.max(so, displayWidth(cells[at] ?? '')), grows ? 0 : min),
  );
}

const getMinWidth = ({ grows, min = minGrowingWidth }: ColumnLayout, natural: number): number =>
  grows ? Math.min(natural, min) : natural;

/** Returns the indices of the columns that fit. Those with the highest `dropOrder` are dropped first. */
function staying(columns: readonly ColumnLayout[], natural: readonly number[], room: number, gap: number) {
  let left = columns.map((_, at) => at).filter((at) => !columns[at]?.hidesEmpty || (natural[at] ?? 0) > 0);
  const needs = (): number =>
    left.reduce((sum, at) => sum + getMinWidth(columns[at] ?? {}, natural[at] ?? 0) + gap, -gap);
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
 * Distributes the width of a table. The growing column gets the rest, or else the last column is cut.
 * @param rows - including the headings, if there are any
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

/** Returns the row's cell, padded or clipped to the width of its column. */
export function cellText(cells: Row, { at, width, align, isName }: PlacedColumn): string {
  const cell = cells[at] ?? '';
  return fitToWidth(isName ? truncateMiddle(cell, width) : cell, width, align);
}
