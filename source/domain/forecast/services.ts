import { isNamedAfterPod } from '../apps/services.ts';
import { matchesLabelSelector } from '../kubernetes/label-selector.ts';
import type { PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';

/** With two instances, only its name tells the Service of the followers from that of the leader. */
const followerServicePattern = /-(?:ro|read|read-?only|repl|replicas?|secondary|standby|followers?|slaves?)$/;

/**
 * For a workload that keeps running, lists the Services that lose their last ready endpoint, as a leader's does. The list is
 * empty if no Service is known and a disruption budget shows the leader.
 * @param evicted - its pods on the drained node
 * @returns null if other pods do all that these do
 */
export function listInterruptedServices(
  { lookup, down }: DrainScene,
  evicted: readonly PlacementPod[],
): readonly string[] | null {
  const areAllDown = (pods: readonly PlacementPod[]): boolean => pods.every(({ node }) => down.has(node));
  const services = [...new Set(evicted.flatMap(lookup.listServices))];
  if (services.length === 0) return evicted.flatMap(lookup.listBudgets).some(areAllDown) ? [] : null;
  const names = services
    .filter(({ service, pods }) => areAllDown(pods) && !pods.every(({ name }) => isNamedAfterPod(service, name)))
    .map(({ service }) => service)
    .filter((service) => !followerServicePattern.test(service));
  return names.length > 0 ? names.toSorted() : null;
}

/**
 * Whether a budget of these pods alone makes the drain wait for a ready successor before it evicts the last of them.
 * One that wants all of them keeps none running, because they can only be deleted.
 */
export function isKeptByBudget({ lookup }: DrainScene, evicted: readonly PlacementPod[]): boolean {
  const canSpareOne = ({ namespace, labels }: PlacementPod, count: number): boolean =>
    lookup
      .listBudgetsIn(namespace)
      .every(({ selector, desiredHealthy }) => desiredHealthy < count || !matchesLabelSelector(selector, labels));
  return evicted
    .flatMap(lookup.listBudgets)
    .some((pods) => pods.length > 1 && pods.every((pod) => evicted.includes(pod) && canSpareOne(pod, pods.length)));
}
