import stringWidth from 'string-width';
import { isPlain } from './plain.ts';

/**
 * Widths are in terminal columns. All functions expect one line of sanitized text (source/text/sanitize.ts), without
 * controls or escape sequences.
 */

const segmenter = new Intl.Segmenter(undefined, { granularity: 'grapheme' });
const ellipsis = '…';

/** A letter and its combining marks count as one grapheme. */
export function graphemes(text: string): string[] {
  if (isPlain(text)) return text.split('');
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** Returns the width in columns. CJK characters and emoji take 2, and combining marks take 0. */
export function displayWidth(text: string): number {
  return isPlain(text) ? text.length : stringWidth(text);
}

/** Cuts the text between graphemes to fit `columns`, and ends it with `…` if anything was removed. */
export function clip(text: string, columns: number): string {
  if (columns <= 0) return '';
  // The extra character shows whether a combining mark follows the last one that fits. Checking only the head also
  // keeps a megabyte-long line cheap.
  const head = text.slice(0, columns + 1);
  if (isPlain(head)) {
    return text.length <= columns ? text : head.slice(0, columns - 1) + ellipsis;
  }
  return clipGraphemes(text, columns);
}

/** Joins the parts with ` · `, dropping trailing ones that do not fit. Only the first part is ever truncated. */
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

/** Cutting in the middle preserves the end, where numbered machine names differ. */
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

/** Returns the leading parts that fit into `columns`. */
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

/** Truncates or pads the text to exactly `columns` columns. */
export function toWidth(text: string, columns: number, align: 'left' | 'right' = 'left'): string {
  const clipped = clip(text, columns);
  return align === 'left' ? padEnd(clipped, columns) : padStart(clipped, columns);
}

/** The part of a text that lies in a range of columns, as offsets in UTF-16 code units. */
interface ColumnSlice {
  readonly from: number;
  readonly to: number;
  /** The number of leading columns that hold the right half of a wide character and must be filled with blanks. */
  readonly halfBefore: number;
}

/**
 * Finds the part of the text in the columns [start, start + columns). A wide character that straddles the end is left
 * out.
 */
export function sliceColumns(text: string, start: number, columns: number): ColumnSlice {
  // If all characters are one column wide, this prefix is enough, however long the line is. It has one extra character
  // because a combining mark may follow the last one.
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

function splitLongWord(word: string, columns: number): readonly string[] {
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

/** Wraps one line of text at spaces into lines of at most `columns` columns. */
export function wrapWords(text: string, columns: number): readonly string[] {
  const width = Math.max(2, columns);
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ').flatMap((whole) => splitLongWord(whole, width))) {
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
 * Formats a table that is suitable for piping, with each column as wide as its content.
 * @param rows - the header, followed by the data rows
 * @param alignments - `right` for numeric columns
 */
export function plainTable(
  rows: readonly (readonly string[])[],
  aligned: readonly ('right' | undefined)[] = [],
): readonly string[] {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, at) =>
    rows.reduce((max, row) => Math.max(max, displayWidth(row[at] ?? '')), 0),
  );
  return rows.map((row) =>
    row
      .map((cell, at) => toWidth(cell, widths[at] ?? 0, aligned[at]))
      .join('  ')
      .trimEnd(),
  );
}
