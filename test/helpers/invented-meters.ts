import { type Meters, noGauges } from '../../source/domain/meters/meters.ts';
import { awayMark, emptySeries, keptMinutes, type Series, toEpochMinute } from '../../source/domain/meters/series.ts';
import { busySeconds, memoryShare } from '../../source/simulator/meters/load.ts';
import type { Scenario, SimulatedNode } from '../../source/simulator/scenario.ts';

const minuteMs = 60_000;
/** How long a machine was down before a boot that lies within the graphs. In ms. */
const downMs = 4 * minuteMs;

/** The graphs of a simulated cluster as if it had been watched for hours, from the load that its machines report. */
export function inventedMeters({ nodes, startedAt }: Scenario): Meters {
  const minute = toEpochMinute(startedAt) - 1;
  const seriesOf = ({ bootedAt }: SimulatedNode, share: (at: number) => number): Series =>
    emptySeries.map((_, index) => {
      const at = startedAt - (keptMinutes - index) * minuteMs;
      return at >= bootedAt - downMs && at < bootedAt ? awayMark : Math.round(100 * share(at));
    });
  const entries = nodes.map((node) => {
    const cpu = seriesOf(node, (at) => busySeconds(node, at, at + minuteMs) / 60);
    const memory = seriesOf(node, (at) => memoryShare(node, at - node.bootedAt, at));
    return [node.address, { ...noGauges, cpu, memory }];
  });
  return { minute, watched: emptySeries.map(() => 0), byAddress: Object.fromEntries(entries) };
}
