import stringWidth from 'string-width';
import { isSingleWidthText } from './plain.ts';

/**
 * Widths are in terminal columns. All functions expect one line of sanitized text (source/text/sanitize.ts), without
 * controls or escape sequences.
 */

const graphemeSegmenter = new Intl.Segmenter(undefined, { granularity: 'grapheme' });
const ellipsis = '…';

/** A letter and its combining marks count as one grapheme. */
export function splitGraphemes(text: string): string[] {
  if (isSingleWidthText(text)) return text.split('');
  return Array.from(graphemeSegmenter.segment(text), ({ segment }) => segment);
}

/** Returns the width in columns. CJK characters and emoji take 2, and combining marks take 0. */
export function displayWidth(text: string): number {
  return isSingleWidthText(text) ? text.length : stringWidth(text);
}

/** Cuts the text between graphemes to fit `columns`, and ends it with `…` if anything was removed. */
export function truncate(text: string, columns: number): string {
  if (columns <= 0) return '';
  // The extra character shows whether a combining mark follows the last one that fits. Checking only the head also
  // keeps a megabyte-long line cheap.
  const head = text.slice(0, columns + 1);
  if (isSingleWidthText(head)) {
    return text.length <= columns ? text : head.slice(0, columns - 1) + ellipsis;
  }
  return truncateGraphemes(text, columns);
}

/** Joins the parts with ` · `, dropping trailing ones that do not fit. Only the first part is ever truncated. */
export function joinToFit([first = '', ...others]: readonly string[], columns: number): string {
  let line = first;
  for (const part of others) {
    const longer = `${line} · ${part}`;
    if (displayWidth(longer) > columns) break;
    line = longer;
  }
  return truncate(line, columns);
}

function truncateGraphemes(text: string, columns: number): string {
  let width = 0;
  let cutIndex = 0;
  for (const { segment, index } of graphemeSegmenter.segment(text)) {
    width += stringWidth(segment);
    if (width > columns) return text.slice(0, cutIndex) + ellipsis;
    if (width <= columns - 1) cutIndex = index + segment.length;
  }
  return text;
}

/** Cutting in the middle preserves the end, where numbered machine names differ. */
export function truncateMiddle(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return text;
  const parts = splitGraphemes(text);
  const available = Math.max(0, columns - 1);
  const end = takeColumns(parts.toReversed(), Math.floor(available / 2))
    .toReversed()
    .join('');
  const start = takeColumns(parts, available - displayWidth(end)).join('');
  return columns <= 0 ? '' : `${start}${ellipsis}${end}`;
}

function takeColumns(parts: readonly string[], columns: number): readonly string[] {
  let width = 0;
  const overflowIndex = parts.findIndex((part) => {
    width += displayWidth(part);
    return width > columns;
  });
  return overflowIndex < 0 ? parts : parts.slice(0, overflowIndex);
}

/** Adds spaces at the end up to `columns` columns; a wider text is left as it is. */
export function padEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - displayWidth(text)));
}

/** Adds spaces at the start up to `columns` columns; a wider text is left as it is. */
export function padStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - displayWidth(text))) + text;
}

export function fitToWidth(text: string, columns: number, align: 'left' | 'right' = 'left'): string {
  const clipped = truncate(text, columns);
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
  if (isSingleWidthText(text.slice(0, start + columns + 1))) {
    const from = Math.min(start, text.length);
    return { from, to: Math.min(text.length, start + columns), halfBefore: 0 };
  }
  let column = 0;
  let from = -1;
  let to = 0;
  let halfBefore = 0;
  for (const { segment, index } of graphemeSegmenter.segment(text)) {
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
  for (const grapheme of splitGraphemes(word)) {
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
  return [...lines, truncate(line, width)];
}

/**
 * Formats a table that is suitable for piping, with each column as wide as its content.
 * @param rows - the header, followed by the data rows
 * @param alignments - `right` for numeric columns
 */
export function formatPlainTable(
  rows: readonly (readonly string[])[],
  alignments: readonly ('right' | undefined)[] = [],
): readonly string[] {
  const columns = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, at) =>
    rows.reduce((max, row) => Math.max(max, displayWidth(row[at] ?? '')), 0),
  );
  return rows.map((row) =>
    row
      .map((cell, at) => fitToWidth(cell, widths[at] ?? 0, alignments[at]))
      .join('  ')
      .trimEnd(),
  );
}

/** Returns the display width of the widest text, or 0 if there is none. */
export const maxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
