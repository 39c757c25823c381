import type { PlacementLookup } from '../forecast/lookup.ts';
import { getPlacementLookup } from '../forecast/lookup.ts';
import type { PlacementPod } from '../forecast/placement.ts';
import { harmWeights } from '../forecast/types.ts';
import { getAppName } from '../kubernetes/workload.ts';
import type { NodeLabel } from './answers.ts';
import { permanentBudgetRemedy } from './disruptions.ts';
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

/** Its successor finds its data, which is nobody else's. */
function isSafeToStop(pod: PlacementPod, lookup: PlacementLookup): boolean {
  const mayLeaveData = pod.hasHostData && lookup.getAdmitting(pod).size > 1;
  return pod.hasOwner && !pod.hasOnlyScratchData && !mayLeaveData && pod.weight !== harmWeights.storageDaemon;
}

/** @param node - its name in Kubernetes */
export function listStoppablePods(report: KubernetesReport, node: string): readonly StoppablePod[] {
  const { placement, storage = [] } = report;
  // The budget may be that of a storage system.
  if (!placement || storage.some((one) => !('state' in one))) return [];
  const healing = storage.flatMap((one) => ('state' in one ? one.state.healingBudgets : []));
  const lookup = getPlacementLookup(placement);
  return listRefusedEvictions(report, node).flatMap(({ pod, budget, isPermanent, hasStandby }) => {
    const own = lookup.listPodsOn(node).find(({ name }) => name === pod);
    if (!own || !isPermanent || hasStandby || healing.includes(budget) || !isSafeToStop(own, lookup)) return [];
    // A workload's only pod has another name once it has moved.
    const isOnly = lookup.podsByWorkload.get(own.workload.key)?.length === 1;
    return { pod, budget, key: stopPodKeyPrefix + (isOnly ? getAppName(own.workload.key) : pod) };
  });
}

/** Also lists the databases whose blocker the storage check has. */
export function listAllStoppablePods(report: KubernetesReport, node: string): readonly StoppablePod[] {
  const databases = (report.storage ?? [])
    .flatMap((one) => ('state' in one ? one.state.hazards : []))
    .flatMap(({ stoppablePod: pod, budget, key, node: own }) =>
      own === node && pod && budget ? { pod, budget, key } : [],
    );
  return [...listStoppablePods(report, node), ...databases];
}

export const describeStoppedPod = (pod: string): string =>
  `${pod} is stopped gracefully, although its disruption budget forbids that.`;

export const makeStopPodBlocker = ({ pod, budget, key }: StoppablePod, { name, address }: NodeLabel): Finding =>
  makeFinding(
    'blocked',
    `disruption budget ${budget} never allows the eviction of ${pod} from ${name}; with an override in the plan, the drain stops that pod gracefully instead`,
    permanentBudgetRemedy,
    { address, key, topics: `budget/${budget}` },
  );
