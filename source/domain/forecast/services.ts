import type { PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';

const listWords = (name: string): readonly string[] => name.slice(name.indexOf('/') + 1).split('-');

/**
 * Whether the Service is named after its pod, as "kafka-0" and "kafka-external-0" are after kafka-0. The selector cannot
 * show this, because some operators also select their leader by its name.
 */
function isNamedAfterPod(service: string, pod: string): boolean {
  const serviceWords = listWords(service);
  const podWords = listWords(pod);
  const firstDifference = podWords.findIndex((word, index) => word !== serviceWords[index]);
  return firstDifference === -1 || serviceWords.slice(firstDifference).includes(podWords.at(-1) ?? '');
}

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

/** Whether a budget of these pods alone makes the drain wait for a ready successor before it evicts the last of them. */
export const isKeptByBudget = ({ lookup }: DrainScene, evicted: readonly PlacementPod[]): boolean =>
  evicted.flatMap(lookup.listBudgets).some((pods) => pods.length > 1 && pods.every((pod) => evicted.includes(pod)));
