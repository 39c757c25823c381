import { type ClusterMeters, emptyGauges } from '../../source/domain/meters/meters.ts';
import { emptySeries, maxSeriesMinutes, type PercentSeries } from '../../source/domain/meters/series.ts';

function seriesEnding(values: readonly number[]): PercentSeries {
  const series = emptySeries.slice();
  series.set(values, maxSeriesMinutes - values.length);
  return series;
}

/** Meters of one node whose series end with these values, one for each minute. */
export function metersEnding(
  address: string,
  cpu: readonly number[],
  { memory = cpu, minute = 1000 }: { readonly memory?: readonly number[]; readonly minute?: number } = {},
): ClusterMeters {
  const node = { ...emptyGauges, cpu: seriesEnding(cpu), memory: seriesEnding(memory) };
  return { minute, watched: node.cpu, byAddress: { [address]: node } };
}
