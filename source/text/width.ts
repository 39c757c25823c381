import stringWidth from 'string-width';
import { isPlain } from './plain.ts';

/**
 * Widths are in terminal columns. All functions take clean text (source/text/sanitize.ts): without controls
 * or escape sequences, of one line.
 */

const segmenter = new Intl.Segmenter(undefined, { granularity: 'grapheme' });
const ellipsis = '…';

/** The characters as a reader counts them: a letter with its combining marks is one. */
export function graphemes(text: string): string[] {
  if (isPlain(text)) return text.split('');
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** How many columns the text takes: 2 for CJK and emoji, 0 for combining marks. */
export function displayWidth(text: string): number {
  return isPlain(text) ? text.length : stringWidth(text);
}

/** The text in at most `columns` columns, cut between graphemes, with `…` at the end when something is cut. */
export function clip(text: string, columns: number): string {
  if (columns <= 0) return '';
  // One more than fits, to see whether a combining mark follows the last one kept. Also keeps a line of a
  // megabyte cheap.
  const head = text.slice(0, columns + 1);
  if (isPlain(head)) {
    return text.length <= columns ? text : head.slice(0, columns - 1) + ellipsis;
  }
  return clipGraphemes(text, columns);
}

/** The parts, with ` · ` between them; the last ones are left out where they do not fit whole. The first is cut. */
export function fitParts([first = '', ...others]: readonly string[], columns: number): string {
  let line = first;
  for (const part of others) {
    const longer = `${line} · ${part}`;
    if (displayWidth(longer) > columns) break;
    line = longer;
  }
  return clip(line, columns);
}

function clipGraphemes(text: string, columns: number): string {
  let width = 0;
  let kept = 0;
  for (const { segment, index } of segmenter.segment(text)) {
    width += stringWidth(segment);
    if (width > columns) return text.slice(0, kept) + ellipsis;
    if (width <= columns - 1) kept = index + segment.length;
  }
  return text;
}

/** The same, cut in the middle: names that count their machines differ at the end. */
export function clipMiddle(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text;
  const parts = graphemes(text);
  const room = Math.max(0, columns - 1);
  const end = takeColumns(parts.toReversed(), Math.floor(room / 2))
    .toReversed()
    .join('');
  const start = takeColumns(parts, room - displayWidth(end)).join('');
  return columns <= 0 ? '' : `${start}${ellipsis}${end}`;
}

/** The first of them that fit into so many columns. */
function takeColumns(parts: readonly string[], columns: number): readonly string[] {
  let width = 0;
  const over = parts.findIndex((part) => {
    width += displayWidth(part);
    return width > columns;
  });
  return over < 0 ? parts : parts.slice(0, over);
}

/** Adds spaces at the end up to `columns` columns; a wider text is left as it is. */
export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - displayWidth(text)));
}

/** Adds spaces at the start up to `columns` columns; a wider text is left as it is. */
export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - displayWidth(text))) + text;
}

/** The text in exactly `columns` columns: cut when too wide, padded when not wide enough. */
export function toWidth(text: string, columns: number, align: 'left' | 'right' = 'left'): string {
  const clipped = clip(text, columns);
  return align === 'left' ? padEnd(clipped, columns) : padStart(clipped, columns);
}

/** The part of a text that stands in some columns, as offsets in UTF-16 code units. */
interface ColumnSlice {
  readonly from: number;
  readonly to: number;
  /** Columns at the start that hold the right half of a wide character: to be filled with a blank. */
  readonly halfBefore: number;
}

/**
 * What of the text is in the columns [start, start + columns). A wide character that would stand half outside
 * at the end is left out.
 */
export function sliceColumns(text: string, start: number, columns: number): ColumnSlice {
  // Enough to decide, where every character is of width one; the rest of a megabyte is not looked at. One more,
  // for a combining mark may follow the last one.
  if (isPlain(text.slice(0, start + columns + 1))) {
    const from = Math.min(start, text.length);
    return { from, to: Math.min(text.length, start + columns), halfBefore: 0 };
  }
  let column = 0;
  let from = -1;
  let to = 0;
  let halfBefore = 0;
  for (const { segment, index } of segmenter.segment(text)) {
    const width = stringWidth(segment);
    if (from < 0 && column >= start) {
      from = index;
      halfBefore = column - start;
    }
    if (from >= 0 && column + width > start + columns) break;
    column += width;
    to = index + segment.length;
  }
  return from < 0
    ? { from: text.length, to: text.length, halfBefore: 0 }
    : { from, to: Math.max(from, to), halfBefore };
}

/** Cuts a word that is wider than a line into pieces that fit. */
function pieces(word: string, columns: number): readonly string[] {
  if (displayWidth(word) <= columns) return [word];
  const parts: string[] = [];
  let part = '';
  for (const grapheme of graphemes(word)) {
    if (part !== '' && displayWidth(part + grapheme) > columns) {
      parts.push(part);
      part = '';
    }
    part += grapheme;
  }
  return [...parts, part];
}

/** Breaks one line of text at blanks into lines of at most `columns` terminal columns. */
export function wrapWords(text: string, columns: number): readonly string[] {
  const width = Math.max(2, columns);
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ').flatMap((whole) => pieces(whole, width))) {
    const longer = line === '' ? word : `${line} ${word}`;
    if (displayWidth(longer) <= width) line = longer;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, clip(line, width)];
}

/**
 * Lines of a table whose columns are as wide as they need: it may go through a pipe.
 *
 * @param rows - the header first
 * @param aligned - `right` for columns of numbers
 */
export function plainTable(
  rows: readonly (readonly string[])[],
  aligned: readonly ('right' | undefined)[] = [],
): readonly string[] {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, at) =>
    rows.reduce((widest, row) => Math.max(widest, displayWidth(row[at] ?? '')), 0),
  );
  return rows.map((row) =>
    row
      .map((cell, at) => toWidth(cell, widths[at] ?? 0, aligned[at]))
      .join('  ')
      .trimEnd(),
  );
}
