import { getAppName } from '../apps/summary.ts';
import { getPlacementLookup } from '../forecast/lookup.ts';
import type { PlacementPod } from '../forecast/placement.ts';
import { harmWeights } from '../forecast/types.ts';
import type { NodeLabel } from './answers.ts';
import { listRefusedEvictions } from './evictions.ts';
import { makeFinding } from './finding.ts';
import type { Finding, KubernetesReport } from './survey.ts';

// A budget that wants all of its pods never allows an eviction. The user may let the drain delete such a pod instead,
// which stops it just as gracefully. That is an override, with a key for each pod.

export const stopPodKeyPrefix = 'stop-pod/';

export interface StoppablePod {
  readonly pod: string;
  readonly budget: string;
  readonly key: string;
}

/** Its data outlives it, and is nobody else's. */
const isSafeToStop = ({ hasOwner, hasOnlyScratchData, weight }: PlacementPod): boolean =>
  hasOwner && !hasOnlyScratchData && weight !== harmWeights.storageDaemon;

/** @param node - its name in Kubernetes */
export function listStoppablePods(report: KubernetesReport, node: string): readonly StoppablePod[] {
  const { placement, storage = [] } = report;
  // The budget may be that of a storage system.
  if (!placement || storage.some((one) => !('state' in one))) return [];
  const healing = storage.flatMap((one) => ('state' in one ? one.state.healingBudgets : []));
  const lookup = getPlacementLookup(placement);
  return listRefusedEvictions(report, node).flatMap(({ pod, budget, isPermanent, hasStandby }) => {
    const own = lookup.listPodsOn(node).find(({ name }) => name === pod);
    if (!own || !isPermanent || hasStandby || healing.includes(budget) || !isSafeToStop(own)) return [];
    // A workload's only pod has another name once it has moved.
    const isOnly = lookup.podsByWorkload.get(own.workload)?.length === 1;
    return { pod, budget, key: stopPodKeyPrefix + (isOnly ? getAppName(own.workload) : pod) };
  });
}

export const makeStopPodBlocker = ({ pod, budget, key }: StoppablePod, node: NodeLabel): Finding => {
  const fix = 'add a replica, or relax the budget';
  const reason = `disruption budget ${budget} never allows the eviction of ${pod} from ${node.name}`;
  const remedy = `${fix}, or override this: the drain then stops the pod gracefully, and the forecast has its outage`;
  return { ...makeFinding('blocked', reason, remedy, { address: node.address, key, topics: `budget/${budget}` }), fix };
};
