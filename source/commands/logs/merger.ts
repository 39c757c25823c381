import { type LogChunk, markLevelCode } from '../../domain/logs/chunk.ts';
import type { CompiledLogFilter } from '../../domain/logs/filter.ts';
import { noLevel } from '../../domain/logs/level.ts';
import { type LinePosition, mergeForwards } from '../../domain/logs/order.ts';
import { findChunkIndex, findFirstLineFrom, type LogMark, type LogRing } from '../../domain/logs/ring.ts';
import { scanLines } from '../../domain/logs/scan.ts';

/** A matching line, a marker such as a gap or a reboot, or a count of lines that were dropped unread. */
export type MergedLogEntry =
  | { readonly kind: 'line'; readonly place: LinePosition }
  | { readonly kind: 'mark'; readonly ring: LogRing; readonly mark: LogMark }
  | { readonly kind: 'dropped'; readonly ring: LogRing; readonly count: number };

/** Merges the lines of several rings by time as they arrive, and returns each line once. */
export interface LogMerger {
  /** Makes the ring's current lines available to `take`. Later lines wait for the next call. */
  admit(ring: LogRing): void;
  /**
   * Returns up to `maxEntries` admitted entries. A gap that later turns out to be a reboot is returned again as one.
   * Read each line's text at once, because its ring may drop the line at any time.
   */
  take(maxEntries: number): readonly MergedLogEntry[];
}

export interface LogMergerOptions {
  readonly test: CompiledLogFilter;
  /** If set, lines before this time (ms since the epoch) are skipped. */
  readonly since: number | null;
  /** If set, lines after this time are skipped. */
  readonly until: number | null;
  /**
   * Of a ring's existing lines, only this many last ones are returned (null for all). Unless `isFiltered` is set,
   * this affects only kernel messages, because talosctl has already shortened the other logs.
   */
  readonly tail: number | null;
  /** If true, each log was read in full, and `tail` counts only the matching lines. */
  readonly isFiltered?: boolean;
}

const linesPerScan = 2000;

/** Returns the line number at which the last `tail` lines start. */
function findTailStart(ring: LogRing, options: LogMergerOptions): number {
  const { tail, test, isFiltered } = options;
  if (tail === null) return 0;
  if (!isFiltered) return ring.source.kind === 'kernel' ? ring.next - tail : 0;
  const end = findEndLine(ring, options);
  const passing: number[] = [];
  for (const chunk of ring.chunks) {
    const from = Math.max(0, ring.first - chunk.first);
    const to = Math.min(chunk.count, end - chunk.first);
    if (from < to) scanLines(test, chunk, from, to, (line) => void passing.push(chunk.first + line));
  }
  return passing.at(-tail) ?? 0;
}

/** Returns the first line to output. It may lie before the ring's start, so that dropped lines get reported. */
export function findStartLine(ring: LogRing, options: LogMergerOptions): number {
  const { since } = options;
  const byTail = findTailStart(ring, options);
  const at = since === null ? 0 : findFirstLineFrom(ring, since, false);
  const bySince = at === ring.first ? 0 : at;
  return Math.max(0, byTail, bySince);
}

/** Returns the line number just after the last line to output. */
export function findEndLine(ring: LogRing, { until }: LogMergerOptions): number {
  return until === null ? ring.next : findFirstLineFrom(ring, until, true);
}

/** Lists the line numbers in [from, to) of a chunk that are marks or that pass both the filter and `since`. */
function listMatchingLines(
  { test, since }: LogMergerOptions,
  chunk: LogChunk,
  from: number,
  to: number,
): readonly number[] {
  const lines: number[] = [];
  scanLines(test, chunk, from, to, (line) => {
    if (since === null || (chunk.times[line] ?? since) >= since) lines.push(chunk.first + line);
  });
  const count = lines.length;
  for (let line = chunk.levels.indexOf(markLevelCode, from); line >= 0 && line < to; ) {
    lines.push(chunk.first + line);
    line = chunk.levels.indexOf(markLevelCode, line + 1);
  }
  return lines.length === count ? lines : lines.toSorted((a, b) => a - b);
}

interface RingCursor {
  readonly ring: LogRing;
  /** Lines up to this number (exclusive) have been admitted. */
  end: number;
  /** The first line that has been neither returned nor skipped. */
  cut: number;
  /** Returns the first match at or after `line`, or null if there is none yet. `line` must not decrease between calls. */
  atOrAfter(line: number): number | null;
}

/** Returns a function that adds the neighbours to each batch of matches. A batch ends before line `end`. */
function createNeighbourAdder(ring: LogRing, first: number, count: number) {
  let next = first;
  let until = first;
  return (matches: readonly number[], end: number): readonly number[] => {
    const lines: number[] = [];
    function flush(): void {
      for (next = Math.max(next, ring.first); next < Math.min(until, end); next++) lines.push(next);
    }
    flush();
    for (const match of matches) {
      const reach = ring.mark(match) ? 0 : count;
      next = Math.max(next, match - reach);
      until = Math.max(until, match + reach + 1);
      flush();
    }
    return lines;
  };
}

function createRingCursor(ring: LogRing, options: LogMergerOptions): RingCursor {
  const start = findStartLine(ring, options);
  const { around = 0 } = options.test;
  const first = Math.max(Math.min(start, ring.first), start - around);
  const addNeighbours = createNeighbourAdder(ring, first, around);
  let scanned = start;
  let matches: readonly number[] = [];
  let at = 0;

  function scanNextBatch(end: number): void {
    const chunk = ring.chunks[findChunkIndex(ring.chunks, scanned)];
    if (!chunk) return;
    const from = scanned - chunk.first;
    const to = Math.min(from + linesPerScan, chunk.count, end - chunk.first);
    matches = listMatchingLines(options, chunk, from, to);
    at = 0;
    scanned = chunk.first + to;
    if (around > 0) matches = addNeighbours(matches, scanned);
  }

  return {
    ring,
    end: start,
    cut: first,
    atOrAfter(line) {
      scanned = Math.max(scanned, line);
      while (at < matches.length && (matches[at] ?? 0) < line) at++;
      while (at >= matches.length && scanned < this.end) scanNextBatch(this.end);
      const next = matches[at] ?? null;
      if (next === null) this.cut = Math.max(this.cut, scanned - around);
      return next;
    },
  };
}

/** Moves the cursor past lines that were dropped before they could be returned. */
function skipDroppedLines(cursor: RingCursor): readonly MergedLogEntry[] {
  const { ring, cut } = cursor;
  if (cut >= ring.first) return [];
  cursor.cut = ring.first;
  return [{ kind: 'dropped', ring, count: ring.first - cut }];
}

export function createLogMerger(options: LogMergerOptions): LogMerger {
  const cursors = new Map<LogRing, RingCursor>();

  /** The last gap returned for each ring is remembered, because its cause may become known later. */
  const gaps = new Map<LogRing, number>();

  function toEntry(ring: LogRing, line: number): MergedLogEntry {
    const mark = ring.mark(line);
    if (mark?.kind === 'gap') gaps.set(ring, line);
    return mark ? { kind: 'mark', ring, mark } : { kind: 'line', place: { ring, line } };
  }

  function takeResolvedGaps(): readonly MergedLogEntry[] {
    return [...gaps].flatMap(([ring, line]): readonly MergedLogEntry[] => {
      const mark = ring.mark(line);
      if (!mark || mark.kind === 'gap') return [];
      gaps.delete(ring);
      return [{ kind: 'mark', ring, mark }];
    });
  }

  return {
    admit(ring) {
      const cursor = cursors.get(ring) ?? createRingCursor(ring, options);
      cursors.set(ring, cursor);
      cursor.end = findEndLine(ring, options);
    },
    take(maxEntries) {
      const all = [...cursors.values()];
      const entries = [...all.flatMap(skipDroppedLines), ...takeResolvedGaps()];
      const cuts = all.map(({ cut }) => cut);
      const positions = mergeForwards(all, cuts, maxEntries - entries.length);
      for (const { ring, line } of positions) {
        const cursor = cursors.get(ring);
        if (cursor) cursor.cut = Math.max(cursor.cut, line + 1);
        entries.push(toEntry(ring, line));
      }
      return entries;
    },
  };
}

/** Counts the lines that match, but that `--level` hides because they state no level. */
export function countLinesWithoutLevel(ring: LogRing, options: LogMergerOptions): number {
  if (options.test.level === noLevel) return 0;
  const start = findStartLine(ring, options);
  const end = findEndLine(ring, options);
  let count = 0;
  for (const chunk of ring.chunks) {
    const from = Math.max(0, start - chunk.first);
    const to = Math.min(chunk.count, end - chunk.first);
    if (from >= to) continue;
    scanLines({ ...options.test, level: noLevel }, chunk, from, to, (line) => {
      if (chunk.levels[line] === noLevel) count++;
    });
  }
  return count;
}
