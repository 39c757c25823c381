import type { PlacementPod } from './placement.ts';
import type { DrainScene } from './scene.ts';
import type { PodFate } from './types.ts';

const getOrdinal = ({ name }: PlacementPod): number => Number(name.slice(name.lastIndexOf('-') + 1));

/**
 * Says why a pod that fits elsewhere may get no successor, because it depends on others. Null if nothing is in the way.
 * @param getFate - undefined for a pod that is not evicted
 */
export function findSuccessorDoubt(
  { lookup, down, drained }: DrainScene,
  pod: PlacementPod,
  getFate: (pod: PlacementPod) => PodFate | undefined,
): string | null {
  const listPods = (workload: string) => lookup.podsByWorkload.get(workload) ?? [];
  // A webhook cannot admit its own successor.
  const willServe = (placementPod: PlacementPod): boolean =>
    placementPod.isReady &&
    (!down.has(placementPod.node) || (placementPod !== pod && getFate(placementPod) === 'moves'));
  const lower =
    pod.isOrdered &&
    listPods(pod.workload.key).find(
      (placementPod) => getOrdinal(placementPod) < getOrdinal(pod) && !willServe(placementPod),
    );
  if (lower) return `waits for ${lower.name.split('/')[1]}`;
  const isLost = (workload: string): boolean => !listPods(workload).some(willServe);
  const isAnyLost = (): boolean =>
    lookup
      .listPodsOn(drained ?? '')
      .some((placementPod) => getFate(placementPod) === 'stays' && isLost(placementPod.workload.key));
  return pod.webhooks?.some((servers) => servers?.every(isLost) ?? isAnyLost()) ? 'its webhook may be down' : null;
}
