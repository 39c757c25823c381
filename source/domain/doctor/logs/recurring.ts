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
/** A series needs at least this much silence to count as over. */
const minIdleTimeoutMs = 3 * minuteMs;

function listDistinctTimes(times: readonly number[]): readonly number[] {
  const sorted = times.toSorted((a, b) => a - b);
  return sorted.filter((at, index) => at - (sorted[index - 1] ?? 0) >= duplicateWindowMs);
}

export function getMedianGapMs(times: readonly number[]): number {
  const gaps = times.slice(1).map((at, index) => Math.abs(at - (times[index] ?? at)));
  return gaps.toSorted((a, b) => a - b)[Math.floor((gaps.length - 1) / 2)] ?? 0;
}

/** A series with fewer events has no rhythm to go by. */
const minRhythmEvents = 4;
const minRhythmBreakMs = 2 * minuteMs;

/** Whether a series has paused for twice its longest recent gap, which even a doubling back-off never does. */
export function hasBrokenOff(all: readonly number[], now: number): boolean {
  const times = listDistinctTimes(all).slice(-10);
  const longestGapMs = Math.max(...times.map((at, index) => at - (times[index - 1] ?? at)));
  return times.length >= minRhythmEvents && now - Math.max(...all) > Math.max(minRhythmBreakMs, 2 * longestGapMs);
}

/** Returns the latest series with no gap over `maxGapMs`, or null if it has paused for twice its median gap. */
export function findRecurrence(all: readonly number[], now: number, maxGapMs: number): Recurrence | null {
  const distinct = listDistinctTimes(all);
  const start = distinct.findLastIndex((at, index) => at - (distinct[index - 1] ?? at) > maxGapMs);
  const times = distinct.slice(Math.max(start, 0));
  const since = times[0];
  const last = times.at(-1);
  if (since === undefined || last === undefined) return null;
  return now - last > Math.max(2 * getMedianGapMs(times), minIdleTimeoutMs)
    ? null
    : { times, since, lastsMs: last - since };
}
