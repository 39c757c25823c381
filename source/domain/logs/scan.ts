import { apiRequestLevel, decodeLines, type LogChunk, markLevelCode } from './chunk.ts';
import { getEntryHead, listChunkEntry } from './entry-index.ts';
import { type CompiledLogFilter, matchesSearch, type SearchPattern } from './filter.ts';
import { noLevel } from './level.ts';

/** Reports the lines in [from, to) whose entry matches, in order and numbered relative to the chunk. Marks never match. */
export function scanLines(
  test: CompiledLogFilter,
  chunk: LogChunk,
  from: number,
  to: number,
  report: (line: number) => void,
): void {
  const matchesByHead = new Map<number, ReadonlySet<number>>();
  let start = from;
  for (let line = from; line < to; line++) {
    if (chunk.places[line] === 0) continue;
    if (start < line) scanSingleLines(test, chunk, start, line, report);
    start = line + 1;
    const head = getEntryHead(chunk, line);
    const matches = matchesByHead.getOrInsertComputed(
      head,
      () => new Set(matchEntry(test, chunk, listChunkEntry(chunk, line))),
    );
    if (matches.has(line)) report(line);
  }
  scanSingleLines(test, chunk, start, to, report);
}

function matchEntry(test: CompiledLogFilter, chunk: LogChunk, lines: readonly number[]): readonly number[] {
  const { scan, include, exclude, search, acceptsPattern } = test;
  const [first = 0] = lines;
  if (!passesLevelAndTime(test, chunk, first)) return [];
  let texts: readonly string[] | undefined;
  function isIn(line: number, pattern: SearchPattern): boolean {
    texts ??= decodeLines(chunk, first, (lines.at(-1) ?? first) + 1).split('\n');
    return matchesSearch(pattern, texts[line - first] ?? '');
  }
  const isInEntry = (pattern: SearchPattern): boolean => lines.some((line) => isIn(line, pattern));
  if ((scan && !isInEntry(scan)) || !include.every(isInEntry) || exclude.some(isInEntry)) return [];
  if (acceptsPattern && !acceptsPattern(chunk, first)) return [];
  return search ? lines.filter((line) => isIn(line, search)) : lines;
}

function scanSingleLines(
  test: CompiledLogFilter,
  chunk: LogChunk,
  from: number,
  to: number,
  report: (line: number) => void,
): void {
  const { acceptsPattern } = test;
  const onMatch = acceptsPattern ? (line: number) => acceptsPattern(chunk, line) && report(line) : report;
  const passes = (line: number): boolean => passesLevelAndTime(test, chunk, line);
  const isPlain = test.scan === null && test.exclude.length === 0;
  if (isPlain) {
    for (let line = from; line < to; line++) if (passes(line)) onMatch(line);
    return;
  }
  let first = from;
  while (first < to && !passes(first)) first++;
  if (first === to) return;
  const text = decodeLines(chunk, first, to);
  const ends = findLineEnds(chunk, first, to, text);
  const { scan } = test;
  const include = scan ? [scan, ...test.include] : test.include;
  const check = (index: number): void => {
    if (!passes(first + index)) return;
    if (include.length > 0 || test.exclude.length > 0) {
      const line = sliceLine(text, ends, index);
      if (!include.every((pattern) => matchesSearch(pattern, line))) return;
      if (test.exclude.some((pattern) => matchesSearch(pattern, line))) return;
    }
    onMatch(first + index);
  };
  if (scan?.clue) {
    scanText(scan.clue, text, ends, check);
    return;
  }
  for (let index = 0; index < to - first; index++) {
    check(index);
  }
}

function passesLevelAndTime(test: CompiledLogFilter, chunk: LogChunk, line: number): boolean {
  if (test.since !== undefined && (chunk.times[line] as number) < test.since) return false;
  const level = chunk.levels[line] as number;
  if (level === apiRequestLevel) return test.level === noLevel && !test.hidesRequests;
  return level !== markLevelCode && level >= test.level;
}

/** The end offsets of the lines in a multi-line text. The last line ends with the text. */
interface LineEnds {
  readonly count: number;
  at(index: number): number;
}

function findLineEnds({ starts }: LogChunk, from: number, to: number, text: string): LineEnds {
  const start = starts[from] as number;
  const count = to - from;
  // If the text is all ASCII, byte offsets equal text offsets.
  const bytes = (starts[to - 1] as number) - start;
  const lastLine = text.lastIndexOf('\n') + 1;
  if (bytes === lastLine) {
    return {
      count,
      at: (index) => (index + 1 < count ? (starts[from + index + 1] as number) - start - 1 : text.length),
    };
  }
  const ends: number[] = [];
  for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', end + 1)) ends.push(end);
  return { count, at: (index) => ends[index] ?? text.length };
}

function sliceLine(text: string, ends: LineEnds, index: number): string {
  return text.slice(index === 0 ? 0 : ends.at(index - 1) + 1, ends.at(index));
}

/** Reports the lines that have the clue, with a single run over the whole text. */
function scanText(regex: RegExp, text: string, ends: LineEnds, onMatch: (index: number) => void): void {
  let line = 0;
  let at = 0;
  while (line < ends.count) {
    regex.lastIndex = at;
    const match = regex.exec(text);
    if (match === null) return;
    line = findLineAtOffset(ends, match.index, line);
    const end = ends.at(line);
    if (match.index + match[0].length <= end) onMatch(line);
    line++;
    at = end + 1;
  }
}

/** Returns the first line from `line` on that ends at or after the offset. */
function findLineAtOffset(ends: LineEnds, offset: number, line: number): number {
  let low = line;
  let step = 1;
  while (low + step < ends.count && ends.at(low + step - 1) < offset) {
    low += step;
    step *= 2;
  }
  let high = Math.min(low + step, ends.count) - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ends.at(middle) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
