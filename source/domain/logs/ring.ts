import { dayMs } from '../base/duration.ts';
import {
  apiRequestLevel,
  canFitLine,
  createChunk,
  decodeLines,
  dropFirstLines,
  finishLine,
  getChunkMemoryBytes,
  type LogChunk,
  markLevelCode,
  pushLine,
  type StoredLineLevel,
  sealChunk,
} from './chunk.ts';
import { type LogLevel, noLevel } from './level.ts';
import type { LogSource } from './source.ts';

/** A marker between two log lines, added by talos-tui rather than the service. Times are in ms since the epoch. */
export type LogMark =
  /** The stream was interrupted and resumed without losing any lines. */
  | { readonly kind: 'resumed'; readonly from: number; readonly to: number }
  /** The stream was interrupted, and lines are missing or may be missing. */
  | { readonly kind: 'gap'; readonly from: number; readonly to: number }
  /** The node rebooted. Earlier lines that were not read are lost, because they were in its memory. */
  | { readonly kind: 'reboot'; readonly from: number; readonly to: number }
  /** The container was replaced; the lines that follow are those of its successor. */
  | { readonly kind: 'replaced'; readonly from: number; readonly to: number }
  /** talosctl stalled at a line of 64 KiB or more. That line and those after it until `to` are missing. */
  | { readonly kind: 'stalled'; readonly from: number; readonly to: number };

/** The retained lines of one log, with the newest last. */
export interface LogRing {
  readonly source: LogSource;
  /** A line keeps its number: from 0 up, or negative if it was prepended. Those in [first, next) are retained. */
  readonly first: number;
  readonly next: number;
  /** The number of retained lines, excluding marks. */
  readonly count: number;
  readonly bytes: number;
  /** The number of lines dropped to stay within the memory limit, excluding marks. */
  readonly dropped: number;
  /** The chunks, oldest first, are exposed for scanning many lines. They must not be modified. */
  readonly chunks: readonly LogChunk[];
  /** The retained marks by line number, oldest first. */
  readonly marks: ReadonlyMap<number, LogMark>;
  /** Returns the sanitised text, or '' for a mark or a line that is not retained. */
  text(line: number): string;
  /**
   * Returns the sort time in epoch milliseconds, which never decreases from line to line. A dropped line has the time
   * of the first retained line, or of the last line ever if none is retained.
   */
  time(line: number): number;
  level(line: number): LogLevel;
  mark(line: number): LogMark | null;
}

/** Only the archive uses these methods. */
export interface MutableLogRing extends LogRing {
  append(
    bytes: Uint8Array,
    from: number,
    to: number,
    at: number | null,
    level: StoredLineLevel,
    arrivedAt: number,
  ): void;
  /** Takes over the chunks of a ring without marks, as the lines before the first. */
  prepend(earlier: LogRing): void;
  appendMark(mark: LogMark): void;
  /** Does nothing if the line is not retained or is not a mark. */
  replaceMark(line: number, mark: LogMark): void;
  /** Drops the oldest chunk, or its older half if it is the only one. */
  dropOldest(): void;
  clear(): void;
}

const markOverheadBytes = 256;
/** A clock this far ahead is wrong, so its times are not used for sorting. */
const maxClockAheadMs = dayMs;
const emptyBytes = new Uint8Array(0);

interface RingState {
  readonly chunks: LogChunk[];
  readonly marks: Map<number, LogMark>;
  next: number;
  count: number;
  dropped: number;
  /** This counts the chunks only, not the marks. */
  bytes: number;
  lastTime: number | null;
  lastLevel: StoredLineLevel;
  /** Whether any line has had a time yet. */
  timed: boolean;
}

/** `chunkBytes` is the maximum size of a chunk. */
export function createLogRing(source: LogSource, chunkBytes: number): MutableLogRing {
  const contents: RingState = {
    chunks: [],
    marks: new Map(),
    next: 0,
    count: 0,
    dropped: 0,
    bytes: 0,
    lastTime: null,
    lastLevel: noLevel,
    timed: false,
  };
  const { chunks, marks } = contents;
  return {
    source,
    chunks,
    marks,
    get first() {
      return chunks[0]?.first ?? contents.next;
    },
    get next() {
      return contents.next;
    },
    get count() {
      return contents.count;
    },
    get bytes() {
      return contents.bytes + marks.size * markOverheadBytes;
    },
    get dropped() {
      return contents.dropped;
    },
    text: (line) => {
      const chunk = findChunk(chunks, line);
      return chunk === null ? '' : decodeLines(chunk, line - chunk.first, line - chunk.first + 1);
    },
    time: (line) => {
      const chunk = findChunk(chunks, Math.max(line, chunks[0]?.first ?? line));
      return chunk?.times[Math.max(0, line - chunk.first)] ?? contents.lastTime ?? 0;
    },
    level: (line) => {
      const chunk = findChunk(chunks, line);
      const level = chunk?.levels[line - chunk.first] ?? noLevel;
      return level >= apiRequestLevel ? noLevel : (level as LogLevel);
    },
    mark: (line) => marks.get(line) ?? null,
    append: (bytes, from, to, at, level, arrivedAt) => {
      const time = resolveSortTime(contents, at, arrivedAt);
      contents.lastLevel = at === null && level === noLevel ? contents.lastLevel : level;
      appendLine(contents, chunkBytes, bytes, from, to, time, contents.lastLevel);
      contents.count++;
    },
    prepend: (earlier) => prependLines(contents, earlier),
    appendMark: (mark) => {
      marks.set(contents.next, mark);
      appendLine(contents, chunkBytes, emptyBytes, 0, 0, contents.lastTime ?? mark.to, markLevelCode);
    },
    replaceMark: (line, mark) => {
      if (marks.has(line)) marks.set(line, mark);
    },
    dropOldest: () => dropOldestLines(contents),
    clear: () => {
      chunks.length = 0;
      marks.clear();
      contents.count = 0;
      contents.bytes = 0;
    },
  };
}

function appendLine(
  contents: RingState,
  chunkBytes: number,
  source: Uint8Array,
  from: number,
  to: number,
  time: number,
  level: StoredLineLevel | typeof markLevelCode,
): void {
  let chunk = contents.chunks.at(-1);
  if (chunk === undefined || !canFitLine(chunk, to - from, chunkBytes)) {
    if (chunk !== undefined) resizeChunk(contents, chunk, sealChunk);
    chunk = createChunk(contents.next);
    contents.chunks.push(chunk);
    contents.bytes += getChunkMemoryBytes(chunk);
  }
  const before = getChunkMemoryBytes(chunk);
  pushLine(chunk, source, from, to, chunkBytes);
  finishLine(chunk, time, level);
  contents.bytes += getChunkMemoryBytes(chunk) - before;
  contents.lastTime = time;
  contents.next++;
}

function prependLines(contents: RingState, earlier: LogRing): void {
  const [oldest] = contents.chunks;
  // Dropped lines would leave a gap.
  if (oldest === undefined || contents.dropped > 0) return;
  for (const chunk of earlier.chunks) {
    sealChunk(chunk);
    chunk.first += oldest.first - earlier.next;
    chunk.times = chunk.times.map((time) => Math.min(time, oldest.times[0] as number));
    contents.bytes += getChunkMemoryBytes(chunk);
  }
  contents.chunks.unshift(...earlier.chunks);
  contents.count += earlier.count;
}

function resolveSortTime(contents: RingState, at: number | null, arrivedAt: number): number {
  const { lastTime } = contents;
  if (at === null || !(at <= arrivedAt + maxClockAheadMs)) return lastTime ?? arrivedAt;
  if (lastTime === null || at >= lastTime) {
    contents.timed = true;
    return at;
  }
  if (contents.timed) return lastTime;
  // This is the first line with a time. Backdate the earlier lines to it, or all history would sort as just arrived.
  contents.timed = true;
  for (const { times, count } of contents.chunks) {
    for (let index = 0; index < count; index++) times[index] = Math.min(at, times[index] as number);
  }
  return at;
}

function dropOldestLines(contents: RingState): void {
  const { chunks, marks } = contents;
  const [oldest] = chunks;
  if (oldest === undefined) return;
  const count = chunks.length > 1 ? oldest.count : Math.ceil(oldest.count / 2);
  const marked = marks.size;
  if (marked > 0) {
    for (let line = oldest.first; line < oldest.first + count; line++) marks.delete(line);
  }
  const lines = count - (marked - marks.size);
  contents.dropped += lines;
  contents.count -= lines;
  resizeChunk(contents, oldest, () => dropFirstLines(oldest, count));
  if (oldest.count > 0) return;
  chunks.shift();
  contents.bytes -= getChunkMemoryBytes(oldest);
}

function resizeChunk(contents: RingState, chunk: LogChunk, change: (chunk: LogChunk) => void): void {
  const before = getChunkMemoryBytes(chunk);
  change(chunk);
  contents.bytes += getChunkMemoryBytes(chunk) - before;
}

/** Returns the first matching index in [from, to), or `to` if none matches. All indexes after a match must match. */
export function binarySearchFirst(from: number, to: number, isMatch: (index: number) => boolean): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isMatch(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export function findChunkIndex(chunks: readonly LogChunk[], line: number): number {
  return binarySearchFirst(0, chunks.length, (index) => (chunks[index] as LogChunk).first > line) - 1;
}

/** Returns the first retained line at or after `time` (only after, if `strictly`), or else `ring.next`. */
export function findFirstLineFrom(ring: LogRing, time: number, strictly: boolean): number {
  const { chunks } = ring;
  const isMatch = (other: number): boolean => (strictly ? other > time : other >= time);
  const nextChunk = binarySearchFirst(0, chunks.length, (index) =>
    isMatch((chunks[index] as LogChunk).times[0] as number),
  );
  const chunk = chunks[nextChunk - 1];
  if (chunk === undefined) return ring.first;
  return chunk.first + binarySearchFirst(0, chunk.count, (index) => isMatch(chunk.times[index] as number));
}

/** Returns the line number of the newest retained mark, or of the newest one of a kind. */
export function findLastMark({ marks }: LogRing, kind?: LogMark['kind']): number | null {
  return [...marks].findLast(([, mark]) => kind === undefined || mark.kind === kind)?.[0] ?? null;
}

function findChunk(chunks: readonly LogChunk[], line: number): LogChunk | null {
  const chunk = chunks[findChunkIndex(chunks, line)];
  return chunk !== undefined && line < chunk.first + chunk.count ? chunk : null;
}
