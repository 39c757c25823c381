import { secondMs } from '../../base/duration.ts';
import { type DrainForecast, isInterruptedByDrain, toServiceKey } from '../../forecast/types.ts';
import { isOfKind } from '../../kubernetes/workload.ts';
import type { MissedOutage as Outage } from '../types.ts';

export interface ConfirmedStep {
  readonly at: number;
  readonly forecast: DrainForecast;
}

/** A server's probe may notice later than its client's. */
const probeLagMs = 10 * secondMs;

/** The workloads and Services that the step was going to interrupt, and that others can depend on. */
const listServers = (forecast: DrainForecast): readonly string[] =>
  forecast.flatMap((workload) =>
    isInterruptedByDrain(workload) && (workload.weight ?? 0) > 0
      ? workload.key
      : (workload.services ?? []).map(toServiceKey),
  );

const isDownWith = (client: Outage, server: Outage): boolean =>
  client.from >= server.from - probeLagMs && client.from <= server.to && client.to >= server.to - probeLagMs;

/**
 * Finds the applications that no drain took down, but that failed while a drained one was down and came back after it.
 * Each such outage gets one server: the one whose return was closest to its own.
 * @param outages - those that have ended
 */
export function mapServersByClient(
  outages: readonly Outage[],
  steps: readonly ConfirmedStep[],
): ReadonlyMap<string, readonly string[]> {
  const serversByClient = new Map<string, readonly string[]>();
  for (const [step, own] of Map.groupBy(outages, ({ from }) => steps.findLast(({ at }) => at <= from))) {
    if (!step) continue;
    const serverKeys = new Set(listServers(step.forecast));
    const servers = own.filter(({ workload }) => serverKeys.has(workload));
    const evicted = new Set(step.forecast.filter(isInterruptedByDrain).map(({ key }) => key));
    for (const outage of own) {
      const { workload } = outage;
      // No forecast has the DaemonSets, although their pods stop with the node.
      if (evicted.has(workload) || isOfKind(workload, 'DaemonSet', 'Service')) continue;
      const getDistanceMs = ({ to }: Outage): number => Math.abs(outage.to - to);
      const [server] = servers
        .filter((candidate) => isDownWith(outage, candidate))
        .sort((a, b) => getDistanceMs(a) - getDistanceMs(b));
      if (server) serversByClient.set(workload, [...new Set(serversByClient.get(workload)).add(server.workload)]);
    }
  }
  return serversByClient;
}
