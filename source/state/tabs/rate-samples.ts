/** A rate needs two readings that are at least this far apart. */
export const minRateSampleGapMs = 2000;

/** A rate is as inexact as the times of its readings, so a command waits less only after a quick one. */
export const getRateSampleGapMs = (readMs: number): number => Math.min(minRateSampleGapMs, Math.max(1000, 10 * readMs));
