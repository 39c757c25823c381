import type { LogChunk } from './chunk.ts';
import { maxLinesBetween } from './entry-grouper.ts';
import { findOpenEntriesStart, getEntryHead } from './entry-index.ts';
import type { CompiledLogFilter } from './filter.ts';
import { findStepEnd } from './hits.ts';
import type { LogLevel } from './level.ts';
import type { LinePosition } from './order.ts';
import { createPatternLookup, keepCommonNames } from './pattern-line.ts';
import { findChunkIndex, type LogRing } from './ring.ts';
import { scanLines } from './scan.ts';

/** The entries that have the same level, message and cause. Times are in epoch ms. Only the table changes a pattern. */
export interface LogPattern {
  readonly id: string;
  readonly level: LogLevel;
  /** The names that all its lines share, for `getPatternText`. */
  names: string;
  /** It began after others had given way, so earlier lines of it may be missing. */
  readonly isPartial: boolean;
  count: number;
  firstAt: number;
  lastAt: number;
  /** The ring may have dropped this line since. */
  newest: LinePosition | null;
  readonly byRing: Map<LogRing, { count: number; readonly firstAt: number }>;
  /** The number of lines in each period, keyed by its start divided by `bucketMs`. */
  buckets: Map<number, number>;
  bucketMs: number;
}

/** Groups lines a slice at a time. A line stays counted after its ring has dropped it. */
export interface PatternTable {
  readonly patterns: ReadonlyMap<string, LogPattern>;
  /** The time of the first line that was read from each log, whether or not it passed the filter. */
  readonly startByRing: ReadonlyMap<LogRing, number>;
  /** The number of lines that passed the filter. */
  readonly lineCount: number;
  /** The number of those lines whose pattern gave way, because their level had too many. */
  readonly ungroupedCount: number;
  /** The share of the lines that has been read, from 0 to 1. */
  readonly progress: number;
  /** Groups more lines for about `budgetMs` by the clock `now`. Returns true if some are left. */
  advance(budgetMs: number, now: () => number): boolean;
}

/** Each level has its own limit, so that random text at one level leaves space for the errors. */
export const maxPatternsPerLevel = 2000;
/** Many give way at once, so that a new pattern has time to repeat. */
const evictionCount = maxPatternsPerLevel / 4;
const maxBuckets = 64;

function createPattern(id: string, level: LogLevel, names: string, isPartial: boolean): LogPattern {
  return {
    id,
    level,
    names,
    isPartial,
    count: 0,
    newest: null,
    byRing: new Map(),
    firstAt: Infinity,
    lastAt: -Infinity,
    buckets: new Map(),
    bucketMs: 1,
  };
}

function addToBucket(buckets: Map<number, number>, position: number, count: number): void {
  const index = Math.floor(position);
  buckets.set(index, (buckets.get(index) ?? 0) + count);
}

function addLine(pattern: LogPattern, ring: LogRing, line: number, at: number): void {
  pattern.count++;
  pattern.firstAt = Math.min(pattern.firstAt, at);
  if (at >= pattern.lastAt) {
    pattern.lastAt = at;
    pattern.newest = { ring, line };
  }
  const share = pattern.byRing.get(ring);
  if (share) share.count++;
  else pattern.byRing.set(ring, { count: 1, firstAt: at });
  addToBucket(pattern.buckets, at / pattern.bucketMs, 1);
  while (pattern.buckets.size > maxBuckets) {
    const wider = new Map<number, number>();
    for (const [index, count] of pattern.buckets) addToBucket(wider, index / 2, count);
    pattern.buckets = wider;
    pattern.bucketMs *= 2;
  }
}

/** What is needed to take an entry out of its pattern again. */
interface CountedEntry {
  readonly line: number;
  readonly at: number;
  readonly pattern: LogPattern;
  readonly newest: LinePosition | null;
}

function removeLine({ pattern, line, at, newest }: CountedEntry, ring: LogRing): void {
  pattern.count--;
  addToBucket(pattern.buckets, at / pattern.bucketMs, -1);
  const share = pattern.byRing.get(ring);
  if (share && --share.count === 0) pattern.byRing.delete(ring);
  if (!newest || pattern.newest?.ring !== ring || pattern.newest.line !== line) return;
  pattern.newest = newest;
  pattern.lastAt = newest.ring.time(newest.line);
}

/** Returns the pattern's line counts in `columns` equal periods from `from` to `to`. */
export function countOverTime(pattern: LogPattern, from: number, to: number, columns: number): readonly number[] {
  const counts = new Array<number>(columns).fill(0);
  for (const [index, count] of pattern.buckets) {
    const at = Math.max(index * pattern.bucketMs, pattern.firstAt);
    const column = Math.min(columns - 1, Math.floor((to > from ? (at - from) / (to - from) : 1) * columns));
    counts[column] = (counts[column] ?? 0) + count;
  }
  return counts;
}

function createPatternStore() {
  const patterns = new Map<string, LogPattern>();
  const patternsByLevel = new Map<LogLevel, LogPattern[]>();
  const fullLevels = new Set<LogLevel>();
  let ungroupedCount = 0;
  let findPattern = createPatternLookup(resolvePattern);

  /** Of equally rare patterns, those that were read first give way. */
  function evictRarest(peers: LogPattern[]): void {
    for (const { id, level, count } of peers.sort((a, b) => a.count - b.count).splice(0, evictionCount)) {
      patterns.delete(id);
      fullLevels.add(level);
      ungroupedCount += count;
    }
    // The old lookup has the evicted patterns in its cache.
    findPattern = createPatternLookup(resolvePattern);
  }

  function resolvePattern(id: string, level: LogLevel, names: string): LogPattern {
    const known = patterns.get(id);
    if (known) {
      known.names = keepCommonNames(known.names, names);
      return known;
    }
    const peers = patternsByLevel.get(level) ?? [];
    if (peers.length >= maxPatternsPerLevel) evictRarest(peers);
    const pattern = createPattern(id, level, names, fullLevels.has(level));
    peers.push(pattern);
    patternsByLevel.set(level, peers);
    patterns.set(id, pattern);
    return pattern;
  }

  return {
    patterns,
    find: (chunk: LogChunk, line: number) => findPattern(chunk, line),
    countUngrouped: () => ungroupedCount,
    /** Call this when a pattern has lost an entry. */
    release(pattern: LogPattern): void {
      if (patterns.get(pattern.id) !== pattern) {
        ungroupedCount--;
      } else if (pattern.count === 0) {
        const peers = patternsByLevel.get(pattern.level) ?? [];
        peers.splice(peers.indexOf(pattern), 1);
        patterns.delete(pattern.id);
        findPattern = createPatternLookup(resolvePattern);
      }
    },
  };
}

/** `getRange` limits a ring to the lines [from, to). By default, all lines count, including those yet to arrive. */
export function createPatternTable(
  rings: readonly LogRing[],
  test: CompiledLogFilter,
  getRange: (ring: LogRing) => { from: number; to: number } = () => ({ from: -Infinity, to: Infinity }),
): PatternTable {
  const store = createPatternStore();
  const startByRing = new Map<LogRing, number>();
  const cursors = rings.map((ring) => ({
    ring,
    ...getRange(ring),
    hasReachedEnd: false,
    recent: [] as CountedEntry[],
  }));
  type Cursor = (typeof cursors)[number];
  let lineCount = 0;
  let readCount = 0;

  const countUnread = ({ ring, from, to }: Cursor): number =>
    Math.max(0, Math.min(to, ring.next) - Math.max(from, ring.first));

  /** A trace that arrives later changes its entry's pattern, and may change what the filter says. */
  function uncountFrom({ ring, recent }: Cursor, line: number): void {
    for (const entry of recent.splice(recent.findLastIndex((counted) => counted.line < line) + 1).reverse()) {
      lineCount--;
      removeLine(entry, ring);
      store.release(entry.pattern);
    }
  }

  function readStep(cursor: Cursor): void {
    const { ring } = cursor;
    const first = Math.max(cursor.from, ring.first);
    const chunk = ring.chunks[findChunkIndex(ring.chunks, first)] as LogChunk;
    const start = first - chunk.first;
    const end = Math.min(findStepEnd(chunk, start), cursor.to - chunk.first);
    if (!startByRing.has(ring)) startByRing.set(ring, ring.time(first));
    const from = cursor.hasReachedEnd ? findOpenEntriesStart(chunk, start) : start;
    uncountFrom(cursor, chunk.first + from);
    scanLines(test.byAddress?.get(ring.source.address) ?? test, chunk, from, end, (line) => {
      if (Math.max(0, getEntryHead(chunk, line)) !== line) return;
      const pattern = store.find(chunk, line);
      const at = chunk.times[line] as number;
      cursor.recent.push({ line: chunk.first + line, at, pattern, newest: pattern.newest });
      lineCount++;
      addLine(pattern, ring, chunk.first + line, at);
    });
    cursor.recent = cursor.recent.slice(-maxLinesBetween);
    cursor.hasReachedEnd = chunk.first + end === ring.next;
    readCount += end - start;
    cursor.from = chunk.first + end;
  }

  return {
    patterns: store.patterns,
    startByRing,
    get lineCount() {
      return lineCount;
    },
    get ungroupedCount() {
      return store.countUngrouped();
    },
    get progress() {
      const unread = cursors.reduce((sum, cursor) => sum + countUnread(cursor), 0);
      return unread === 0 ? 1 : readCount / (readCount + unread);
    },
    advance(budgetMs, now) {
      const end = now() + budgetMs;
      for (const cursor of cursors) {
        while (countUnread(cursor) > 0) {
          readStep(cursor);
          if (now() >= end) return cursors.some((candidate) => countUnread(candidate) > 0);
        }
      }
      return false;
    },
  };
}
