import { type ClusterMeters, emptyGauges } from '../../source/domain/meters/meters.ts';
import {
  emptySeries,
  maxSeriesMinutes,
  outageMark,
  type PercentSeries,
  toEpochMinute,
} from '../../source/domain/meters/series.ts';
import type { Scenario, SimulatedNode } from '../../source/simulator/cluster/scenario.ts';
import { getBusySeconds, getUsedMemoryShare } from '../../source/simulator/meters/load.ts';

const minuteMs = 60_000;
/** How long a machine was down before a boot that lies within the graphs. In ms. */
const downMs = 4 * minuteMs;

/** The graphs of a simulated cluster as if it had been watched for hours, from the load that its machines report. */
export function inventedMeters({ nodes, startedAt }: Scenario): ClusterMeters {
  const minute = toEpochMinute(startedAt) - 1;
  const seriesOf = ({ bootedAt }: SimulatedNode, share: (at: number) => number): PercentSeries =>
    emptySeries.map((_, index) => {
      const at = startedAt - (maxSeriesMinutes - index) * minuteMs;
      return at >= bootedAt - downMs && at < bootedAt ? outageMark : Math.round(100 * share(at));
    });
  const entries = nodes.map((node) => {
    const cpu = seriesOf(node, (at) => getBusySeconds(node, at, at + minuteMs) / 60);
    const memory = seriesOf(node, (at) => getUsedMemoryShare(node, at - node.bootedAt, at));
    return [node.address, { ...emptyGauges, cpu, memory }];
  });
  return { minute, watched: emptySeries.map(() => 0), byAddress: Object.fromEntries(entries) };
}
