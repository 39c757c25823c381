import type { Tokens } from 'marked';
import { type MarkdownStyles, renderInline, styledWidth, styleEachWord, wrapStyled, wrapWithPrefix } from './inline.ts';

type TableRow = readonly string[];

const columnGap = '  ';
/** Columns are not narrowed below this width, because their text would be hard to read. */
const minColumnWidth = 18;

const getMaxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(styledWidth));
const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** Narrows the widest columns until the table fits. Returns null if it cannot fit. */
function fitColumnWidths(rows: readonly TableRow[], columns: number): readonly number[] | null {
  const limits = (rows[0] ?? []).map((_, at) => {
    const cells = rows.map((row) => row[at] ?? '');
    const max = getMaxWidth(cells);
    return {
      max,
      min: Math.max(Math.min(max, minColumnWidth), getMaxWidth(cells.flatMap((cell) => cell.split(' ')))),
    };
  });
  for (let cap = columns; cap >= 0; cap--) {
    const widths = limits.map(({ max, min }) => Math.max(min, Math.min(max, cap)));
    if (sum(widths) + columnGap.length * (widths.length - 1) <= columns) return widths;
  }
  return null;
}

function rowLines(row: TableRow, widths: readonly number[]): readonly string[] {
  const cells = widths.map((width, at) => wrapStyled(row[at] ?? '', width));
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
    cells
      .map((cell, at) => (cell[line] ?? '') + ' '.repeat((widths[at] ?? 0) - styledWidth(cell[line] ?? '')))
      .join(columnGap)
      .trimEnd(),
  );
}

/** Renders a row as its first cell, followed by a labelled line for each other cell. */
function stackedRowLines(
  [first = '', ...others]: TableRow,
  header: TableRow,
  columns: number,
  styles: MarkdownStyles,
): readonly string[] {
  const labelled = others.flatMap((cell, at) => {
    const label = others.length > 1 && header[at + 1] ? `${styleEachWord(`${header[at + 1]}:`, styles.dim)} ` : '';
    return cell === '' ? [] : wrapWithPrefix('  ', label + cell, columns);
  });
  return [...wrapStyled(styleEachWord(first, styles.bold), columns), ...labelled];
}

export const joinWithBlankLines = (groups: readonly (readonly string[])[]): readonly string[] =>
  groups.flatMap((lines) => ['', ...lines]).slice(1);

/** Renders a Markdown table in wrapping columns, or with stacked cells if the terminal is too narrow. */
export function tableLines(table: Tokens.Table, columns: number, styles: MarkdownStyles): readonly string[] {
  const renderRow = (cells: readonly Tokens.TableCell[]): TableRow =>
    cells.map(({ tokens }) => renderInline(tokens, styles));
  const header = renderRow(table.header);
  const rows = table.rows.map(renderRow);
  const widths = fitColumnWidths([header, ...rows], columns);
  if (widths === null) return joinWithBlankLines(rows.map((row) => stackedRowLines(row, header, columns, styles)));
  const body = rows.map((row) => rowLines(row, widths));
  // Multi-line rows need blank lines between them to show where each row ends.
  const isCrowded = body.filter(({ length }) => length > 1).length > body.length / 3;
  return [
    ...rowLines(
      header.map((cell) => styleEachWord(cell, styles.bold)),
      widths,
    ),
    styles.dim(widths.map((width) => '─'.repeat(width)).join(columnGap)),
    ...(isCrowded ? joinWithBlankLines(body) : body.flat()),
  ];
}
