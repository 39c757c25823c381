import { getPlacementLookup } from './lookup.ts';
import type { Placement } from './placement.ts';
import { type DrainForecast, toServiceKey, type WorkloadForecast } from './types.ts';

/** In an earlier run, the client went down with the server. Both are "KIND NAMESPACE/NAME"; a server may be a Service. */
export interface PastClient {
  readonly client: string;
  readonly server: string;
}

const callersByPlacement = new WeakMap<Placement, ReadonlyMap<string, ReadonlySet<string>>>();

/** The workloads that name each Service. A Job is no application, and may be over before the drain. */
function getCallers(placement: Placement): ReadonlyMap<string, ReadonlySet<string>> {
  const known = callersByPlacement.get(placement);
  if (known) return known;
  const callers = new Map<string, Set<string>>();
  for (const { workload, calledServices = [], isTerminating } of placement.pods) {
    if (isTerminating || workload.kind === 'Job') continue;
    for (const service of calledServices) callers.getOrInsertComputed(service, () => new Set()).add(workload.key);
  }
  callersByPlacement.set(placement, callers);
  return callers;
}

/**
 * Adds to each workload that a drain interrupts the applications that may go down with it.
 * @param downNodes - the drained node, and those that are away
 */
export function withClients(
  forecast: DrainForecast,
  placement: Placement,
  downNodes: readonly string[],
  past: readonly PastClient[] = [],
): DrainForecast {
  const { podsByWorkload, listServices } = getPlacementLookup(placement);
  const callers = getCallers(placement);
  const down = new Set<string | null>(downNodes);
  const pastByServer = Map.groupBy(past, ({ server }) => server);
  const listLostServices = (key: string): readonly string[] =>
    [...new Set(podsByWorkload.get(key)?.flatMap(listServices))]
      .filter(({ pods }) => pods.every(({ node }) => down.has(node)))
      .map(({ service }) => service);
  function listClients({ key, outcome, services: ofLeader }: WorkloadForecast): readonly string[] {
    if (outcome === 'keeps running' && !ofLeader) return [];
    const services = ofLeader ?? listLostServices(key);
    const named = services.flatMap((service) => [...(callers.get(service) ?? [])]);
    const seen = [key, ...services.map(toServiceKey)]
      .flatMap((server) => pastByServer.get(server) ?? [])
      .map(({ client }) => client);
    return [...new Set([...named, ...seen])].filter((client) => client !== key && podsByWorkload.has(client)).sort();
  }
  return forecast.map((workload) => {
    const clients = listClients(workload);
    return clients.length > 0 ? { ...workload, clients } : workload;
  });
}
