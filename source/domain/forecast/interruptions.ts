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
function applyBudget(one: WorkloadForecast, evicted: EvictedPods): WorkloadForecast {
  const { isKeptByBudget, ...rest } = one;
  if (!isKeptByBudget) return one;
  return evicted === 'all' ? { ...rest, outcome: 'keeps running' } : rest;
}

function applyStartFirst(one: WorkloadForecast, isOwnDrain: boolean): WorkloadForecast {
  const { startsFirst, caveat: _, ...rest } = one;
  if (!startsFirst) return one;
  const pods = one.pods.map(({ name }) => ({ name, fate: 'moves' as const }));
  return isOwnDrain ? { ...one, outcome: 'keeps running', reason: null, pods } : rest;
}

/** What keeps running takes no client down, and a client that is down anyway needs no second mention. */
function trimClients(all: readonly Interruption[]): readonly Interruption[] {
  const down = new Set(all.flatMap(({ key, outcome }) => (['down', 'lost', 'stops'].includes(outcome) ? key : [])));
  return all.map((original) => {
    const { clients, ...one } = original;
    if (!clients) return original;
    const others = one.outcome === 'keeps running' ? [] : clients.filter((key) => !down.has(key));
    return others.length > 0 ? { ...one, clients: others } : one;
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
    .map((one) => applyStartFirst(applyBudget(one, evicted), isOwnDrain))
    .map((one): Interruption => {
      const isLost = one.outcome === 'lost';
      if (evicted === 'all' || (evicted === 'owned' && !isLost) || one.outcome === 'down') return one;
      // Whether such a pod is replaced elsewhere depends on how the kubelet stops, and how long the node is away.
      const pods = one.pods.map((pod) => (pod.fate === 'stays' ? pod : { ...pod, fate: 'unknown' as const }));
      if (one.outcome === 'keeps running') return { ...one, pods };
      return { ...one, outcome: 'stops', reason: isLost ? 'may be lost' : null, pods };
    })
    .map((one): Interruption => (one.services ? { ...one, outcome: 'interrupted briefly' } : one));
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
  return listInterruptions(complete, evicted, isOwnDrain).filter((one) => !awaited.includes(one.key));
}
