import { minuteMs } from '../../base/duration.ts';

/** An event that keeps repeating and is expected again. */
export interface Recurrence {
  /** The times are sorted oldest first. */
  readonly times: readonly number[];
  readonly since: number;
  readonly lastsMs: number;
}

/** Times closer together than this count as one event, because two logs may contain the same entry. */
const duplicateWindowMs = 1000;
/** A series needs at least this much silence to count as over, because the doctor reads only once a minute. */
const minIdleTimeoutMs = 3 * minuteMs;

export function getMedianGapMs(times: readonly number[]): number {
  const gaps = times.slice(1).map((at, index) => Math.abs(at - (times[index] ?? at)));
  return gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)] ?? 0;
}

/** Returns the latest series with no gap over `maxGapMs`, or null if it has paused for twice its median gap. */
export function findRecurrence(all: readonly number[], now: number, maxGapMs: number): Recurrence | null {
  const sorted = all.toSorted((a, b) => a - b);
  const distinct = sorted.filter((at, index) => at - (sorted[index - 1] ?? 0) >= duplicateWindowMs);
  const start = distinct.findLastIndex((at, index) => at - (distinct[index - 1] ?? at) > maxGapMs);
  const times = distinct.slice(Math.max(start, 0));
  const since = times[0];
  const last = times.at(-1);
  if (since === undefined || last === undefined) return null;
  return now - last > Math.max(2 * getMedianGapMs(times), minIdleTimeoutMs)
    ? null
    : { times, since, lastsMs: last - since };
}
