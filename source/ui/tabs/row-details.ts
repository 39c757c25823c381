import { unknownText } from '../../views/format.ts';
import type { DetailLine, SheetRow, SheetSection } from '../../views/sheet.ts';
import { formatCell, type PlacedColumn } from '../text/columns.ts';
import { type Line, lineToText } from '../text/lines.ts';

/** Removes the details that the row's line already shows in full, under the same name. */
export function withoutShownDetails(
  details: readonly DetailLine[],
  { cells }: SheetRow,
  { columns }: SheetSection,
  line: Line = [],
): readonly DetailLine[] {
  const shown = lineToText(line);
  const names = [null, cells[0]?.toLowerCase(), ...columns.map(({ title }) => title.toLowerCase())];
  return details.filter(
    ({ label, text }) => text === '' || !names.includes(label?.toLowerCase() ?? null) || !shown.includes(text),
  );
}

/** A pane needs no title that its row shows in full. */
export const withoutShownTitle = (title = '', line: Line = []): string =>
  lineToText(line).includes(title) ? '' : title;

/** Lists the cells that the `placed` columns cut or leave out, unless the row's own details give them. */
export function listHiddenCells(
  details: readonly DetailLine[],
  { cells }: SheetRow,
  { columns }: SheetSection,
  placed: readonly PlacedColumn[],
): readonly DetailLine[] {
  return columns.flatMap(({ title }, index) => {
    const text = cells[index] ?? '';
    if (title === '' || text === '' || text === unknownText) return [];
    if (placed.some((column) => column.at === index && formatCell(cells, column).includes(text))) return [];
    const isGiven = details.some((detail) => detail.label?.toUpperCase() === title || detail.text === text);
    return isGiven ? [] : { label: title, text };
  });
}
