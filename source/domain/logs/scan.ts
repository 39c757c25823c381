import { apiRequestLevel, decodeLines, type LogChunk, markLevelCode } from './chunk.ts';
import { type CompiledLogFilter, matchesSearch } from './filter.ts';
import { noLevel } from './level.ts';

/** Reports the matching lines in [from, to) in order, numbered relative to the chunk. Marks never match. */
export function scanLines(
  test: CompiledLogFilter,
  chunk: LogChunk,
  from: number,
  to: number,
  report: (line: number) => void,
): void {
  const { acceptsPattern, since } = test;
  const onMatch = acceptsPattern ? (line: number) => acceptsPattern(chunk, line) && report(line) : report;
  const passes = (line: number): boolean =>
    passesLevelFilter(test, chunk.levels[line] as number) &&
    (since === undefined || (chunk.times[line] as number) >= since);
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

function passesLevelFilter(test: CompiledLogFilter, level: number): boolean {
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
