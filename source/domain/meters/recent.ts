import {
  emptySeries,
  fillNewestGaps,
  maxSeriesMinutes,
  type PercentSeries,
  shiftSeries,
  toGraphColumns,
} from './series.ts';

/** The load of a node with one value per second. The graphs use it until there are enough minutes to fill them. */
export interface RecentLoad {
  /** The second in which both series end, since the epoch. */
  readonly second: number;
  /** How many seconds of the series have been filled since the first measurement. */
  readonly seconds: number;
  readonly cpu: PercentSeries;
  readonly memory: PercentSeries;
}

/** The load since the previous sample, in percent. */
export interface LoadSample {
  /** The time is in epoch milliseconds. */
  readonly at: number;
  readonly cpu: number;
  readonly memory: number;
}

const maxRetainedSeconds = maxSeriesMinutes;
/** The graph starts over if two samples are further apart than this, e.g. after a suspend. */
const maxPauseSeconds = 120;

export function withLoadSample(before: RecentLoad | null, { at, cpu, memory }: LoadSample): RecentLoad {
  const second = Math.floor(at / 1000);
  const passed = before ? second - before.second : -1;
  if (before && passed === 0) return before;
  const previous = passed > 0 && passed <= maxPauseSeconds ? before : null;
  const added = previous ? passed : 1;
  const extend = (series: PercentSeries, value: number): PercentSeries =>
    fillNewestGaps(shiftSeries(series, added), value, added);
  return {
    second,
    seconds: Math.min(maxRetainedSeconds, (previous?.seconds ?? 0) + added),
    cpu: extend(previous?.cpu ?? emptySeries, cpu),
    memory: extend(previous?.memory ?? emptySeries, memory),
  };
}

const secondsPerColumnSteps = [8, 4, 2];

/** Returns the graph's columns at the coarsest scale that the samples fill, and the time that they cover. Few seconds are stretched. */
export function buildRecentGraph(
  recent: RecentLoad,
  name: 'cpu' | 'memory',
  columns: number,
): { readonly values: readonly (number | null)[]; readonly seconds: number } {
  if (recent.seconds < columns) {
    const measured = toGraphColumns(recent[name], recent.second, recent.seconds, 1);
    const values = Array.from(
      { length: columns },
      (_, at) => measured[Math.floor((at * recent.seconds) / columns)] ?? null,
    );
    return { values, seconds: recent.seconds };
  }
  const scale = secondsPerColumnSteps.find((step) => step * columns <= recent.seconds) ?? 1;
  return { values: toGraphColumns(recent[name], recent.second, columns, scale), seconds: scale * columns };
}
