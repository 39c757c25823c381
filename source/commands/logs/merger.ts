import { type LogChunk, markLevelCode } from '../../domain/logs/chunk.ts';
import { findGrowingEntryStart, findOpenEntriesStart, getEntryHead } from '../../domain/logs/entry-index.ts';
import type { CompiledLogFilter } from '../../domain/logs/filter.ts';
import { noLevel } from '../../domain/logs/level.ts';
import { type LinePosition, mergeForwards } from '../../domain/logs/order.ts';
import { findChunk, findChunkIndex, findFirstLineFrom, type LogMark, type LogRing } from '../../domain/logs/ring.ts';
import { scanLines } from '../../domain/logs/scan.ts';

/** A matching line, a marker such as a gap or a reboot, or a count of lines that were dropped unread. */
export type MergedLogEntry =
  | { readonly kind: 'line'; readonly place: LinePosition }
  | { readonly kind: 'mark'; readonly ring: LogRing; readonly mark: LogMark }
  | { readonly kind: 'dropped'; readonly ring: LogRing; readonly count: number };

/** Merges the lines of several rings by time as they arrive, and returns each line once. */
export interface LogMerger {
  /**
   * Makes the ring's current lines available to `take`. Later lines wait for the next call.
   * @param isGrowing - if true, a last entry whose trace may be on its way waits for a call that finds no new lines
   */
  admit(ring: LogRing, isGrowing?: boolean): void;
  forget(ring: LogRing): void;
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
  /** If true, each log was read in full, and `tail` counts only the matching entries. */
  readonly isFiltered?: boolean;
  /** If true, more than `tail` lines were read, so that the first entry can be printed from its start. */
  readonly hasSpareLines?: boolean;
}

const linesPerScan = 2000;

function findEntryStart(ring: LogRing, line: number): number {
  const chunk = findChunk(ring.chunks, line);
  return chunk ? chunk.first + findOpenEntriesStart(chunk, line - chunk.first) : line;
}

/** Returns the line number at which the tail starts. */
function findTailStart(ring: LogRing, options: LogMergerOptions): number {
  const { tail, test, isFiltered, hasSpareLines } = options;
  if (tail === null || ring.mark(ring.first)?.kind === 'started') return -Infinity;
  if (!isFiltered)
    return hasSpareLines || ring.source.kind === 'kernel' ? findEntryStart(ring, ring.next - tail) : -Infinity;
  const end = findEndLine(ring, options);
  const passing: number[] = [];
  for (const chunk of ring.chunks) {
    const from = Math.max(0, ring.first - chunk.first);
    const to = Math.min(chunk.count, end - chunk.first);
    scanLines(test, chunk, from, Math.max(from, to), (line) => {
      if (getEntryHead(chunk, line) === line) passing.push(chunk.first + line);
    });
  }
  return tail === 0 ? end : (passing.at(-tail) ?? -Infinity);
}

/** Returns the first line to output. It may lie before the ring's start, so that dropped lines get reported. */
export function findStartLine(ring: LogRing, options: LogMergerOptions): number {
  const { since } = options;
  const byTail = findTailStart(ring, options);
  const at = since === null ? ring.first : findFirstLineFrom(ring, since, false);
  return Math.max(byTail, at === ring.first ? ring.first - ring.dropped : at);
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
  for (let line = chunk.levels.indexOf(markLevelCode, from); line >= 0 && line < to;) {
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
  /** The line after the last one that was returned. */
  returned: number;
  admit(isGrowing: boolean): void;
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
  let seen: number | null = null;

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
    returned: first,
    admit(isGrowing) {
      const last = ring.chunks.at(-1);
      const settled = isGrowing && last && seen !== ring.next ? last.first + findGrowingEntryStart(last) : ring.next;
      seen = ring.next;
      this.end = Math.min(findEndLine(ring, options), Math.max(this.end, settled));
      if ((matches.at(-1) ?? -Infinity) >= this.cut) return;
      // An entry that was passed over may match now that it has grown.
      scanned = Math.max(findEntryStart(ring, scanned), this.returned, start);
      this.cut = Math.min(this.cut, Math.max(scanned - around, this.returned, ring.first));
    },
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
    admit(ring, isGrowing = false) {
      const cursor = cursors.getOrInsertComputed(ring, () => createRingCursor(ring, options));
      cursor.admit(isGrowing);
    },
    forget(ring) {
      cursors.delete(ring);
      gaps.delete(ring);
    },
    take(maxEntries) {
      const all = [...cursors.values()];
      const entries = [...all.flatMap(skipDroppedLines), ...takeResolvedGaps()];
      const cuts = all.map(({ cut }) => cut);
      const positions = mergeForwards(all, cuts, maxEntries - entries.length);
      for (const { ring, line } of positions) {
        const cursor = cursors.get(ring);
        if (cursor) {
          cursor.cut = Math.max(cursor.cut, line + 1);
          cursor.returned = line + 1;
        }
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
