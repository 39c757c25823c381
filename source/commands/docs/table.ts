import { inlineText, type Pen, styledWidth, styleEachWord, wrapAfter, wrapStyled } from './inline.ts';

type Row = readonly string[];

const gap = '  ';
/** Prose in a narrower column is hard to read. */
const narrowest = 18;

const parseCells = (line: string, pen: Pen): Row =>
  line
    .trim()
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => inlineText(cell.replaceAll('\\|', '|'), pen));

const getMaxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(styledWidth));
const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

/** Narrows the widest columns until the table fits. Returns null if it cannot fit. */
function columnWidths(rows: readonly Row[], columns: number): readonly number[] | null {
  const limits = (rows[0] ?? []).map((_, at) => {
    const cells = rows.map((row) => row[at] ?? '');
    const max = getMaxWidth(cells);
    return {
      max,
      min: Math.max(Math.min(max, narrowest), getMaxWidth(cells.flatMap((cell) => cell.split(' ')))),
    };
  });
  for (let cap = columns; cap >= 0; cap--) {
    const widths = limits.map(({ max, min }) => Math.max(min, Math.min(max, cap)));
    if (sum(widths) + gap.length * (widths.length - 1) <= columns) return widths;
  }
  return null;
}

function rowLines(row: Row, widths: readonly number[]): readonly string[] {
  const cells = widths.map((width, at) => wrapStyled(row[at] ?? '', width));
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
    cells
      .map((cell, at) => (cell[line] ?? '') + ' '.repeat((widths[at] ?? 0) - styledWidth(cell[line] ?? '')))
      .join(gap)
      .trimEnd(),
  );
}

/** Renders a row as its first cell, followed by a labelled line for each other cell. */
function recordLines([first = '', ...others]: Row, header: Row, columns: number, pen: Pen): readonly string[] {
  const labelled = others.flatMap((cell, at) => {
    const label = others.length > 1 && header[at + 1] ? `${styleEachWord(`${header[at + 1]}:`, pen.dim)} ` : '';
    return cell === '' ? [] : wrapAfter('  ', label + cell, columns);
  });
  return [...wrapStyled(styleEachWord(first, pen.bold), columns), ...labelled];
}

const spaced = (groups: readonly (readonly string[])[]): readonly string[] =>
  groups.flatMap((lines) => ['', ...lines]).slice(1);

/** Renders a Markdown table in wrapping columns, or with stacked cells if the terminal is too narrow. */
export function markdownTableLines(lines: readonly string[], columns: number, pen: Pen): readonly string[] {
  const [header = [], , ...rows] = lines.map((line) => parseCells(line, pen));
  const widths = columnWidths([header, ...rows], columns);
  if (widths === null) return spaced(rows.map((row) => recordLines(row, header, columns, pen)));
  const body = rows.map((row) => rowLines(row, widths));
  // Multi-line rows need blank lines between them to show where each row ends.
  const isCrowded = body.filter(({ length }) => length > 1).length > body.length / 3;
  return [
    ...rowLines(
      header.map((cell) => styleEachWord(cell, pen.bold)),
      widths,
    ),
    pen.dim(widths.map((width) => '─'.repeat(width)).join(gap)),
    ...(isCrowded ? spaced(body) : body.flat()),
  ];
}
