import { type Meters, noGauges } from '../../source/domain/meters/meters.ts';
import { emptySeries, keptMinutes, type Series } from '../../source/domain/meters/series.ts';

function seriesEnding(values: readonly number[]): Series {
  const series = emptySeries.slice();
  series.set(values, keptMinutes - values.length);
  return series;
}

/** Meters of one node whose series end with these values, one for each minute. */
export function metersEnding(
  address: string,
  cpu: readonly number[],
  { memory = cpu, minute = 1000 }: { readonly memory?: readonly number[]; readonly minute?: number } = {},
): Meters {
  const node = { ...noGauges, cpu: seriesEnding(cpu), memory: seriesEnding(memory) };
  return { minute, watched: node.cpu, byAddress: { [address]: node } };
}
