import { listAwaitedWorkloads } from './backups.ts';
import { type PastClient, withClients } from './clients.ts';
import { getKeptForecast } from './forecast.ts';
import type { Placement } from './placement.ts';
import type { DrainForecast, DrainOutcome, WorkloadForecast } from './types.ts';

/** What a step does to a workload. If its pods are not evicted, it `stops` with the node. */
export interface Interruption extends Omit<WorkloadForecast, 'outcome' | 'isKeptByBudget'> {
  readonly outcome: DrainOutcome | 'interrupted briefly' | 'stops';
}

/** A node that drains itself skips the pods without an owner. */
export type EvictedPods = 'all' | 'owned' | 'none';

/** A budget only counts in a full drain, because a node that drains itself does not wait for long. */
function applyBudget(workload: WorkloadForecast, evicted: EvictedPods): WorkloadForecast {
  const { isKeptByBudget, ...rest } = workload;
  if (!isKeptByBudget) return workload;
  return evicted === 'all' ? { ...rest, outcome: 'keeps running' } : rest;
}

function applyStartFirst(workload: WorkloadForecast, isOwnDrain: boolean): WorkloadForecast {
  const { startsFirst, caveat: _, ...rest } = workload;
  if (!startsFirst) return workload;
  const pods = workload.pods.map(({ name }) => ({ name, fate: 'moves' as const }));
  return isOwnDrain ? { ...workload, outcome: 'keeps running', reason: null, pods } : rest;
}

/** What keeps running takes no client down, and a client that is down anyway needs no second mention. */
function trimClients(all: readonly Interruption[]): readonly Interruption[] {
  const down = new Set(all.flatMap(({ key, outcome }) => (['down', 'lost', 'stops'].includes(outcome) ? key : [])));
  return all.map((original) => {
    const { clients, ...rest } = original;
    if (!clients) return original;
    const others = rest.outcome === 'keeps running' ? [] : clients.filter((key) => !down.has(key));
    return others.length > 0 ? { ...rest, clients: others } : rest;
  });
}

/**
 * Corrects the forecast of a full drain for a step that evicts fewer pods.
 * @param isOwnDrain - talos-tui drains the node before anybody else does
 */
export function listInterruptions(
  forecast: DrainForecast,
  evicted: EvictedPods,
  isOwnDrain = evicted !== 'none',
): readonly Interruption[] {
  // Without an eviction, nothing is preempted.
  const all = forecast
    .filter(({ pods, outcome }) => evicted !== 'none' || outcome !== 'unknown' || pods.length > 0)
    .map((workload) => applyStartFirst(applyBudget(workload, evicted), isOwnDrain))
    .map((workload): Interruption => {
      const isLost = workload.outcome === 'lost';
      if (evicted === 'all' || (evicted === 'owned' && !isLost) || workload.outcome === 'down') return workload;
      // Whether such a pod is replaced elsewhere depends on how the kubelet stops, and how long the node is away.
      const pods = workload.pods.map((pod) => (pod.fate === 'stays' ? pod : { ...pod, fate: 'unknown' as const }));
      if (workload.outcome === 'keeps running') return { ...workload, pods };
      return { ...workload, outcome: 'stops', reason: isLost ? 'may be lost' : null, pods };
    })
    .map(
      (interruption): Interruption =>
        interruption.services ? { ...interruption, outcome: 'interrupted briefly' } : interruption,
    );
  return trimClients(all);
}

/** Plans are rebuilt often, so they hold only what a forecast needs. The names are those in Kubernetes. */
export interface ForecastRequest {
  readonly placement: Placement;
  readonly node: string;
  readonly away: readonly string[];
  readonly evicted: EvictedPods;
  /** False if the step leaves the drain to Talos. */
  readonly isOwnDrain?: boolean;
  /** Set for a run, to the time of its plan. A run waits for the backups of that time, so they are no outage. */
  readonly plannedAt?: number;
  readonly pastClients?: readonly PastClient[];
}

/** Returns null if the node's pods are unknown. */
export function forecastInterruptions(request: ForecastRequest | undefined): readonly Interruption[] | null {
  if (!request?.placement.nodes.some(({ name }) => name === request.node)) return null;
  const { placement, node, away, evicted, isOwnDrain, plannedAt, pastClients } = request;
  const forecast = getKeptForecast(placement, node, away);
  const awaited = plannedAt === undefined ? [] : listAwaitedWorkloads(placement, node, plannedAt);
  const complete = withClients(forecast, placement, [node, ...away], pastClients);
  return listInterruptions(complete, evicted, isOwnDrain).filter((interruption) => !awaited.includes(interruption.key));
}
