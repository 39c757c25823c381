import type { PlacementLookup } from '../forecast/lookup.ts';
import { getPlacementLookup } from '../forecast/lookup.ts';
import type { PlacementPod } from '../forecast/placement.ts';
import { harmWeights } from '../forecast/types.ts';
import { getAppName } from '../kubernetes/workload.ts';
import type { NodeLabel } from './answers.ts';
import { permanentBudgetRemedy } from './disruptions.ts';
import { listRefusedEvictions } from './evictions.ts';
import { makeFinding } from './finding.ts';
import type { BlockedEviction, Finding, KubernetesReport } from './survey.ts';
import type { KeyedWarning } from './warning-keys.ts';

// A budget that wants all of its pods never allows an eviction. The user may let the drain delete such a pod instead,
// which stops it just as gracefully. That is an override, with a key for each pod.

export const stopPodKeyPrefix = 'stop-pod/';

export interface StoppablePod {
  readonly pod: string;
  readonly budget: string;
  readonly key: string;
  /** What its clients notice while it stops. */
  readonly stopNote?: string | undefined;
}

/** Its successor finds its data, which is nobody else's. */
function isSafeToStop(pod: PlacementPod, lookup: PlacementLookup): boolean {
  const mayLeaveData = pod.hasHostData && lookup.getAdmitting(pod).size > 1;
  return pod.hasOwner && !pod.hasOnlyScratchData && !mayLeaveData && pod.weight !== harmWeights.storageDaemon;
}

/**
 * - `wait`: the budget may allow the eviction later.
 * - `keep`: it never will, but stopping the pod is not known to be safe.
 * - `may stop`: it never will, and the user may have the pod deleted.
 */
export type PodStopVerdict = 'wait' | 'keep' | 'may stop';

/** Longhorn and Rook manage the budgets of these pods, whether or not those name an owner. */
const storageDaemonPattern = /\/(?:instance-manager|rook-ceph)-/;

/** Decides for plans, drains and the doctor. What the caller has not read never counts for stopping the pod. */
export function decidePodStop(
  { pod, node, budget, isPermanent, hasStandby, ownerKind }: BlockedEviction,
  { placement, storage = [] }: Pick<KubernetesReport, 'placement' | 'storage'> = {},
): PodStopVerdict {
  const systems = storage.flatMap((system) => ('state' in system ? system.state : []));
  const hazards = systems.flatMap((state) => state.hazards);
  if (hazards.some((hazard) => hazard.stoppablePod === pod && hazard.budget === budget)) return 'may stop';
  const mayBeManaged =
    ownerKind !== undefined ||
    storageDaemonPattern.test(pod) ||
    systems.length < storage.length ||
    systems.some(
      ({ liftedBudgets, healingBudgets }) => liftedBudgets.includes(budget) || healingBudgets.includes(budget),
    );
  if (!isPermanent || hasStandby || mayBeManaged) return 'wait';
  if (!placement) return 'keep';
  const lookup = getPlacementLookup(placement);
  const own = lookup.listPodsOn(node).find(({ name }) => name === pod);
  return own && isSafeToStop(own, lookup) ? 'may stop' : 'keep';
}

/** @param node - its name in Kubernetes */
export function listStoppablePods(report: KubernetesReport, node: string): readonly StoppablePod[] {
  if (!report.placement) return [];
  const lookup = getPlacementLookup(report.placement);
  return listRefusedEvictions(report, node).flatMap((eviction) => {
    const { pod, budget } = eviction;
    const own = lookup.listPodsOn(node).find(({ name }) => name === pod);
    if (!own || decidePodStop(eviction, report) !== 'may stop') return [];
    // A workload's only pod has another name once it has moved.
    const isOnly = lookup.podsByWorkload.get(own.workload.key)?.length === 1;
    return { pod, budget, key: stopPodKeyPrefix + (isOnly ? getAppName(own.workload.key) : pod) };
  });
}

/** Also lists the databases whose blocker the storage check has. */
export function listAllStoppablePods(report: KubernetesReport, node: string): readonly StoppablePod[] {
  const databases = (report.storage ?? [])
    .flatMap((system) => ('state' in system ? system.state.hazards : []))
    .flatMap(({ stoppablePod: pod, budget, key, stopNote, node: own }) => {
      if (own !== node || !pod || !budget) return [];
      // The pod may have a second budget, which the storage check does not know.
      const eviction = report.blocked.find((blockedEviction) => blockedEviction.pod === pod) ?? { node, pod, budget };
      return decidePodStop(eviction, report) === 'may stop' ? { pod, budget, key, stopNote } : [];
    });
  return [...listStoppablePods(report, node), ...databases];
}

export const describeStoppedPod = (pod: string): string =>
  `${pod} is stopped gracefully, although its disruption budget forbids that.`;

/** Whether the warning is the overridden blocker of this pod. */
export const isAboutStoppedPod = ({ keys }: KeyedWarning, pod: string): boolean =>
  keys.some(({ id }) => id.endsWith(`/${stopPodKeyPrefix}${pod}`));

export const makeStopPodBlocker = ({ pod, budget, key }: StoppablePod, { name, address }: NodeLabel): Finding => ({
  ...makeFinding(
    'blocked',
    `disruption budget ${budget} never allows the eviction of ${pod} from ${name}`,
    `${permanentBudgetRemedy}; an override stops the pod gracefully instead`,
    { address, key, topics: stopPodKeyPrefix + pod },
  ),
  cause: `disruption budget ${budget} never allows an eviction, so the drain cannot move its pods`,
});
