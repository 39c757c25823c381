import { displayWidth } from '../../text/width.ts';
import { unknownText } from '../../views/format.ts';
import type { DetailLine, SheetRow, SheetSection } from '../../views/sheet.ts';
import type { PlacedColumn } from '../text/columns.ts';

/** Returns the indices of the cells that the `placed` columns show in full. */
const listWholeCells = ({ cells }: SheetRow, placed: readonly PlacedColumn[]): readonly number[] =>
  placed.filter(({ at, width }) => displayWidth(cells[at] ?? '') <= width).map(({ at }) => at);

/** @param cell - the index of the cell that has the value; by default, any cell with exactly that value */
function isValueShown(row: SheetRow, placed: readonly PlacedColumn[], value: string, cell?: number): boolean {
  const wholeCells = listWholeCells(row, placed);
  return cell === undefined ? wholeCells.some((index) => row.cells[index] === value) : wholeCells.includes(cell);
}

/** Removes the details that the row already shows in full, under the same name. */
export function withoutShownDetails(
  details: readonly DetailLine[],
  row: SheetRow,
  { columns }: SheetSection,
  placed: readonly PlacedColumn[],
): readonly DetailLine[] {
  const names = [null, row.cells[0]?.toLowerCase(), ...columns.map(({ title }) => title.toLowerCase())];
  return details.filter(({ label, text, cell }) => {
    const isNamedInRow = names.includes(label?.toLowerCase() ?? null);
    return text === '' || !isNamedInRow || !isValueShown(row, placed, text, cell);
  });
}

/** A pane needs no title that its row shows in full. */
export const withoutShownTitle = (title: string, row: SheetRow, placed: readonly PlacedColumn[]): string =>
  isValueShown(row, placed, title, row.titleCell) ? '' : title;

/** Lists the cells that the `placed` columns cut or leave out, unless the row's own details give them. */
export function listHiddenCells(
  details: readonly DetailLine[],
  row: SheetRow,
  { columns }: SheetSection,
  placed: readonly PlacedColumn[],
): readonly DetailLine[] {
  const wholeCells = listWholeCells(row, placed);
  return columns.flatMap(({ title }, index) => {
    const text = row.cells[index] ?? '';
    if (title === '' || text === '' || text === unknownText) return [];
    if (wholeCells.includes(index)) return [];
    const isGiven = details.some((detail) => detail.label?.toUpperCase() === title || detail.text === text);
    return isGiven ? [] : { label: title, text };
  });
}
