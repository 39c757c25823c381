/**
 * One percentage per minute, with the newest last. A series is never changed in place. Using bytes keeps the history of
 * 500 nodes below half a megabyte.
 */
export type PercentSeries = Uint8Array;

export const maxSeriesMinutes = 480;

/** Marks a minute in which the node was not responding. */
export const outageMark = 254;
/** Marks a minute in which nothing was measured. */
export const unmeasuredMark = 255;

export const emptySeries: PercentSeries = new Uint8Array(maxSeriesMinutes).fill(unmeasuredMark);

/** `at` is in epoch milliseconds. */
export const toEpochMinute = (at: number): number => Math.floor(at / 60_000);

/** Moves the end of the series forwards, or backwards if `minutes` is negative. New minutes are unmeasured. */
export function shiftSeries(series: PercentSeries, minutes: number): PercentSeries {
  if (minutes === 0) return series;
  if (Math.abs(minutes) >= maxSeriesMinutes) return emptySeries;
  const next = emptySeries.slice();
  if (minutes > 0) next.set(series.subarray(minutes));
  else next.set(series.subarray(0, minutes), -minutes);
  return next;
}

/** Writes a percentage or a mark into each of the last `minutes` entries that is still unmeasured. */
export function fillNewestGaps(series: PercentSeries, value: number, minutes: number): PercentSeries {
  const from = maxSeriesMinutes - minutes;
  if (value === unmeasuredMark || !series.includes(unmeasuredMark, from)) return series;
  return series.map((old, at) => (at >= from && old === unmeasuredMark ? Math.round(value) : old));
}

/** Fills unmeasured minutes from another series that ends in the same minute. */
export const fillGapsFrom = (series: PercentSeries, other: PercentSeries): PercentSeries =>
  series.map((value, at) => (value === unmeasuredMark ? (other[at] ?? value) : value));

/** Averages the measured minutes. Any outage makes a gap, so that a short one stays visible in a long graph. */
function averageColumn(minutes: PercentSeries): number | null {
  if (minutes.includes(outageMark)) return null;
  const measured = minutes.filter((value) => value !== unmeasuredMark);
  return measured.length === 0 ? null : measured.reduce((sum, value) => sum + value, 0) / measured.length;
}

/**
 * Returns the newest columns of a graph, with null for a gap. Columns start at multiples of their width, so only the
 * last one changes until the graph scrolls. `newest` is the minute in which the series ends.
 */
export function toGraphColumns(
  series: PercentSeries,
  newest: number,
  columns: number,
  minutesEach: number,
): readonly (number | null)[] {
  const lastStart = maxSeriesMinutes - 1 - (newest % minutesEach);
  return Array.from({ length: columns }, (_, column) => {
    const start = lastStart - (columns - 1 - column) * minutesEach;
    return averageColumn(series.subarray(Math.max(0, start), Math.max(0, start + minutesEach)));
  });
}
