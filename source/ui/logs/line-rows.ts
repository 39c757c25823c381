import { joinShownParts, type LogLine, splitShownText } from '../../domain/logs/line.ts';
import { displayWidth, sliceColumns, splitGraphemes } from '../../text/width.ts';
import type { TextRange } from '../core/log-view.ts';

export type LogSpanKind = 'message' | 'rest' | 'hit' | 'sign';

export interface LogSpan {
  readonly text: string;
  readonly kind: LogSpanKind;
}

export type LogSpanRow = readonly LogSpan[];

/** The text of a line after its time, level and log name. */
export interface LineBody {
  readonly text: string;
  /** The offset at which the message ends and the dimmed part starts. */
  readonly messageEnd: number;
}

/** Joins the message and the remaining fields. With `raw`, the original line is used instead. */
export function buildLineBody(text: string, line: LogLine, raw: boolean): LineBody {
  if (raw) return { text, messageEnd: text.length };
  const [main, rest] = splitShownText(line);
  const shown = joinShownParts([main, rest]);
  return { text: shown, messageEnd: shown.length - rest.length };
}

function listGraphemeBoundaries(text: string, { from, to }: TextRange): readonly number[] {
  const bounds = [from];
  for (const character of splitGraphemes(text.slice(from, to))) bounds.push((bounds.at(-1) ?? from) + character.length);
  return bounds;
}

/**
 * Matches are widened to whole graphemes, because a terminal would draw a letter that is split from its combining mark
 * as two characters.
 */
function findMatchesInRow(text: string, row: TextRange, matches: readonly TextRange[]): readonly TextRange[] {
  const overlapping = matches.filter(({ from, to }) => from < row.to && to > row.from);
  const isPlain = !/[^\x20-\x7e]/.test(text.slice(row.from, row.to));
  if (overlapping.length === 0 || isPlain) return overlapping;
  const bounds = listGraphemeBoundaries(text, row);
  return overlapping.map(({ from, to }) => ({
    from: bounds.findLast((bound) => bound <= from) ?? row.from,
    to: bounds.find((bound) => bound >= to) ?? row.to,
  }));
}

/** Splits this range of the body wherever the span kind changes. */
function splitIntoSpans(
  { text, messageEnd }: LineBody,
  { from, to }: TextRange,
  matches: readonly TextRange[],
): LogSpan[] {
  const spans: LogSpan[] = [];
  const push = (start: number, end: number, isHit: boolean): void => {
    if (start >= end) return;
    if (isHit) {
      spans.push({ text: text.slice(start, end), kind: 'hit' });
      return;
    }
    const middle = Math.min(end, Math.max(start, messageEnd));
    if (start < middle) spans.push({ text: text.slice(start, middle), kind: 'message' });
    if (middle < end) spans.push({ text: text.slice(middle, end), kind: 'rest' });
  };
  let at = from;
  for (const hit of findMatchesInRow(text, { from, to }, matches)) {
    const start = Math.max(at, hit.from);
    const end = Math.min(to, hit.to);
    if (start >= end) continue;
    push(at, start, false);
    push(start, end, true);
    at = end;
  }
  push(at, to, false);
  return spans;
}

const ellipsisSpan: LogSpan = { text: '…', kind: 'sign' };

/** Returns the visible part of the body, with `…` where text is cut off. At width 1, only the `…` fits. */
export function buildTruncatedRow(
  body: LineBody,
  matches: readonly TextRange[],
  shift: number,
  columns: number,
): LogSpanRow {
  if (columns <= 1) return columns === 1 && body.text !== '' ? [ellipsisSpan] : [];
  const hasLeftEllipsis = shift > 0 && body.text !== '';
  const start = hasLeftEllipsis ? shift + 1 : shift;
  const availableWidth = columns - (hasLeftEllipsis ? 1 : 0);
  let slice = sliceColumns(body.text, start, availableWidth);
  const isCut = slice.to < body.text.length;
  if (isCut) slice = sliceColumns(body.text, start, availableWidth - 1);
  const blanks = Math.min(slice.halfBefore, isCut ? availableWidth - 1 : availableWidth);
  return [
    ...(hasLeftEllipsis ? [ellipsisSpan] : []),
    ...(blanks > 0 ? [{ text: ' '.repeat(blanks), kind: 'message' as const }] : []),
    ...splitIntoSpans(body, slice, matches),
    ...(isCut ? [ellipsisSpan] : []),
  ];
}

const minColumnsToSkipText = 20;

/** Like `buildTruncatedRow`, but starts later if the first match would be beyond the right edge. */
export function buildRowWithMatch(
  body: LineBody,
  matches: readonly TextRange[],
  shift: number,
  columns: number,
): LogSpanRow {
  const [match] = matches;
  const row = buildTruncatedRow(body, matches, shift, columns);
  if (!match || shift > 0 || columns < minColumnsToSkipText) return row;
  const [from = 0, to = 0, end = 0] = [match.from, match.to, body.text.length].map((at) =>
    displayWidth(body.text.slice(0, at)),
  );
  if (to < columns) return row;
  const margin = Math.max(1, Math.floor((columns - (to - from)) / 2));
  return buildTruncatedRow(body, matches, Math.max(0, Math.min(from - margin, end - columns)), columns);
}

/** Returns where to break a row of at most `fits` characters: after a space in its last third, if there is one. */
function findWrapPosition(text: string, fits: number): number {
  if (text[fits] === ' ') return fits;
  const blank = text.lastIndexOf(' ', fits - 1);
  return blank >= (fits * 2) / 3 ? blank + 1 : fits;
}

/** Wraps the body into at most `maxRows` rows, and ends it with `…` if there is more. */
export function buildWrappedRows(
  body: LineBody,
  matches: readonly TextRange[],
  columns: number,
  maxRows: number,
): readonly LogSpanRow[] {
  const width = Math.max(2, columns);
  const rows: LogSpanRow[] = [];
  let from = 0;
  while (rows.length < maxRows && (from < body.text.length || rows.length === 0)) {
    // Only text that could fit into a row is measured. Graphemes are rarely longer than 16 code units.
    const ahead = body.text.slice(from, from + width * 16);
    const { to } = sliceColumns(ahead, 0, width);
    const fits = Math.max(to, Math.min(1, ahead.length));
    const end = from + (fits < ahead.length ? findWrapPosition(ahead, fits) : fits);
    rows.push(splitIntoSpans(body, { from, to: end }, matches));
    from = end;
  }
  if (from >= body.text.length) return rows;
  const start = from - (rows.at(-1) ?? []).reduce((sum, { text }) => sum + text.length, 0);
  const { to } = sliceColumns(body.text.slice(start, from), 0, width - 1);
  return [...rows.slice(0, -1), [...splitIntoSpans(body, { from: start, to: start + to }, matches), ellipsisSpan]];
}
