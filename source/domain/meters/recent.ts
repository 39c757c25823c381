import { emptySeries, fillNewest, keptMinutes, type Series, seriesColumns, shiftSeries } from './series.ts';

/** The load of a node with one value per second. The graphs use it until there are enough minutes to fill them. */
export interface RecentLoad {
  /** The second in which both series end, since the epoch. */
  readonly second: number;
  /** The number of seconds in the series that come after the first measurement. */
  readonly seconds: number;
  readonly cpu: Series;
  readonly memory: Series;
}

/** The load since the previous sample, in percent. */
export interface LoadSample {
  /** The time is in epoch milliseconds. */
  readonly at: number;
  readonly cpu: number;
  readonly memory: number;
}

const keptSeconds = keptMinutes;
/** A longer pause between two samples, e.g. a suspend, starts the graph again. */
const maxPauseSeconds = 120;

export function withLoadSample(before: RecentLoad | null, { at, cpu, memory }: LoadSample): RecentLoad {
  const second = Math.floor(at / 1000);
  const passed = before ? second - before.second : -1;
  if (before && passed === 0) return before;
  const kept = passed > 0 && passed <= maxPauseSeconds ? before : null;
  const added = kept ? passed : 1;
  const extend = (series: Series, value: number): Series => fillNewest(shiftSeries(series, added), value, added);
  return {
    second,
    seconds: Math.min(keptSeconds, (kept?.seconds ?? 0) + added),
    cpu: extend(kept?.cpu ?? emptySeries, cpu),
    memory: extend(kept?.memory ?? emptySeries, memory),
  };
}

const scales = [8, 4, 2];

/** Returns the graph's columns at the coarsest scale that the samples fill, and the time that they cover. */
export function recentColumns(
  recent: RecentLoad,
  name: 'cpu' | 'memory',
  columns: number,
): { readonly values: readonly (number | null)[]; readonly seconds: number } {
  const scale = scales.find((one) => one * columns <= recent.seconds) ?? 1;
  return { values: seriesColumns(recent[name], recent.second, columns, scale), seconds: scale * columns };
}
