import { parseTimeAndLevel } from '../../domain/logs/line.ts';
import { isGapMark, type LogRing } from '../../domain/logs/ring.ts';
import type { LogKind } from '../../domain/logs/source.ts';

export interface LogLineKey {
  readonly key: string;
  /** The time at which the line was written, in ms since the epoch, or null if it is unknown. */
  readonly at: number | null;
}

/**
 * `{ known }` means that this many of the pushed lines were already known and the rest are new. 'apart' means that the
 * lines do not overlap the known ones.
 */
export type OverlapResult = 'undecided' | 'apart' | { readonly known: number };

/** Finds where a re-read log continues the known lines, line by line. */
export interface OverlapFinder {
  push(line: LogLineKey): OverlapResult;
  /**
   * Call this when nothing has arrived for a while, which suggests that all existing lines have been read.
   * @param mayStall - true if more lines may still arrive. A read that is still before the known end stays undecided.
   */
  silent(mayStall?: boolean): OverlapResult;
}

export interface OverlapFinderOptions {
  /** The last known lines, without gaps. There must be at least one. */
  readonly known: readonly LogLineKey[];
  /** The number of past lines that were requested. */
  readonly history: number;
  /** How much a line's time may differ between two reads, in ms. Null means that the time is part of the key. */
  readonly tolerance: number | null;
}

/** A read that may start before the known lines is searched for this many of the newest known lines. */
const searchPatternLength = 50;
/** An overlap of lines without timestamps needs at least this many lines, or it could be a coincidence. */
const minUntimedOverlapLines = 4;
/** Lines whose times differ by no more than this are an exact match. */
const exactMatchToleranceMs = 5;

/**
 * A read is past the known lines once `lines` of its lines are more than `ms` newer than the last known one.
 * One such line is not enough, because its time may be wrong.
 */
const pastEndThreshold = { ms: 10_000, lines: 4 };

type LineComparator = (a: LogLineKey, b: LogLineKey) => boolean;

function getTimeDifferenceMs(a: LogLineKey, b: LogLineKey): number {
  return a.at === null || b.at === null ? 0 : Math.abs(a.at - b.at);
}

/** Handles a read that starts at one of the known lines, by tracking the possible start positions. */
function createInnerStartMatcher({ known, history, tolerance }: OverlapFinderOptions, same: LineComparator) {
  let starts: readonly number[] = [];
  let count = 0;

  function findStarts(line: LogLineKey): void {
    const oldest = Math.max(0, known.length - history);
    const possible = known.flatMap((key, position) => (position >= oldest && same(key, line) ? [position] : []));
    const cost = (position: number): number => getTimeDifferenceMs(known[position] ?? line, line);
    starts = tolerance === null ? possible : possible.toSorted((a, b) => cost(a) - cost(b));
  }

  function isWeak(position: number): boolean {
    const overlap = known.slice(position);
    return overlap.length < Math.min(minUntimedOverlapLines, known.length) && overlap.every(({ at }) => at === null);
  }

  return {
    push(line: LogLineKey): void {
      if (count === 0) findStarts(line);
      else
        starts = starts.filter((position) => {
          const key = known[position + count];
          return key === undefined || same(key, line);
        });
      count++;
    },
    /** Returns how many lines are already known, according to the best match that reaches the end of the known lines. */
    decided(isAll: boolean): number | null {
      const reachesEnd = (position: number): boolean => position + count >= known.length;
      starts = starts.filter((position) => !reachesEnd(position) || !isWeak(position));
      const best = isAll ? starts.find(reachesEnd) : starts[0];
      return best !== undefined && reachesEnd(best) ? known.length - best : null;
    },
    isPossible: () => count === 0 || starts.length > 0,
  };
}

/** Handles a read that starts before the known lines, by searching it for the last of them. */
function createEarlierStartMatcher({ known, tolerance }: OverlapFinderOptions, same: LineComparator) {
  const pattern = known.slice(-searchPatternLength);
  const last = pattern.at(-1);
  /** Each entry is the number of pattern lines matched so far from one possible start. */
  let partialMatches: number[] = [];
  let count = 0;
  let best: { readonly known: number; readonly off: number } | null = null;

  return {
    push(line: LogLineKey): void {
      count++;
      partialMatches = [...partialMatches, 0].flatMap((matched) => {
        const next = pattern[matched];
        return next && same(next, line) ? [matched + 1] : [];
      });
      if (partialMatches[0] !== pattern.length || !last) return;
      partialMatches.shift();
      const off = tolerance === null ? 0 : getTimeDifferenceMs(last, line);
      if (best === null || off < best.off) best = { known: count, off };
    },
    /** Returns the match with the smallest time difference, once no later match can be better. */
    decided(line: LogLineKey | null): number | null {
      if (!best) return null;
      const isPast = line === null || (line.at ?? 0) > (last?.at ?? 0) + best.off;
      return best.off <= exactMatchToleranceMs || isPast ? best.known : null;
    },
  };
}

/** Uses the timestamps to track whether the read is before the end of the known lines or well past it. */
function createTimePositionTracker(known: readonly LogLineKey[]) {
  const times = known.flatMap(({ at }) => at ?? []);
  const end = times.length === 0 ? null : Math.max(...times);
  let last: number | null = null;
  let count = 0;
  return {
    push({ at }: LogLineKey): void {
      if (at === null || end === null) return;
      last = at;
      if (at > end + pastEndThreshold.ms) count++;
    },
    isBefore: () => last !== null && end !== null && last < end,
    isBehind: () => count >= pastEndThreshold.lines,
  };
}

/**
 * Aligns lines with the known ones as they arrive, without a timer. Of several matches, the one that leaves the fewest
 * new lines wins, or with a tolerance, the one with the smallest time difference.
 */
export function createOverlapFinder(options: OverlapFinderOptions): OverlapFinder {
  const { known, history, tolerance } = options;
  const same: LineComparator = (a, b) =>
    a.key === b.key && (tolerance === null || getTimeDifferenceMs(a, b) < tolerance);
  const within = createInnerStartMatcher(options, same);
  const before = history > known.length ? createEarlierStartMatcher(options, same) : null;
  const progress = createTimePositionTracker(known);
  let count = 0;

  function verdict(line: LogLineKey | null): OverlapResult {
    const overlapWithin = within.decided(line === null);
    if (overlapWithin !== null) return { known: overlapWithin };
    if (within.isPossible() && line !== null) return 'undecided';
    const overlapBefore = before?.decided(line) ?? null;
    if (overlapBefore !== null) return { known: overlapBefore };
    if (within.isPossible()) return 'undecided';
    const isOver = line === null || progress.isBehind() || count >= history + searchPatternLength;
    return before && !isOver ? 'undecided' : 'apart';
  }

  return {
    push(line) {
      count++;
      within.push(line);
      before?.push(line);
      progress.push(line);
      return verdict(line);
    },
    silent(mayStall = false) {
      if (count === 0) return 'undecided';
      const silent = verdict(null);
      return silent === 'apart' && mayStall && progress.isBefore() ? 'undecided' : silent;
    },
  };
}

export const maxComparedLines = 1000;

/** Matches a line such as `kern: info: [2026-11-23T04:48:21.670166897Z]: eth0: Link is Up`. */
const kernelTimestampPattern = /^([^[]{0,40}\[)(\d{4}-[^\]]{10,30})(\]: .*)$/;

/**
 * A kernel message's timestamp varies by up to a second between reads, because Talos recomputes the boot time that it
 * is based on.
 */
export const kernelTimeToleranceMs = 1500;

/** For `near`, see `parseTimeAndLevel`. Except for kernel lines, it only matters whether a line has a time at all. */
export function toLogLineKey(kind: LogKind, text: string, near: number): LogLineKey {
  if (kind !== 'kernel') return { key: text, at: parseTimeAndLevel(text, near).time };
  const [, before = '', stamp = '', after = ''] = kernelTimestampPattern.exec(text) ?? [];
  const at = Date.parse(stamp);
  return Number.isNaN(at) ? { key: text, at: null } : { key: `${before}${after}`, at };
}

/** Returns the lines after the last gap marker, up to `maxComparedLines`, and that marker's position. */
export function listLinesSinceGap(ring: LogRing): {
  readonly lines: readonly number[];
  readonly breakAt: number | null;
} {
  const lines: number[] = [];
  for (let line = ring.next - 1; line >= ring.first && lines.length < maxComparedLines; line--) {
    const mark = ring.mark(line);
    if (!mark) lines.push(line);
    else if (isGapMark(mark)) return { lines: lines.reverse(), breakAt: line };
  }
  return { lines: lines.reverse(), breakAt: null };
}
