import { pluralize } from '../base/count-text.ts';
import type { PlacementLookup } from './lookup.ts';
import { getPlacementLookup } from './lookup.ts';
import type { Placement, PlacementPod } from './placement.ts';
import { harmWeights } from './types.ts';

// A forecast for each of hundreds of nodes is too slow for a plan, so this looks at each pod once.

export interface DrainCost {
  readonly points: number;
  /** E.g. "evicts 2 pods, interrupts no app". */
  readonly summary: string;
}

/** Every pod costs one point, as it may have to move again. */
const outagePoints = { restart: 2, withVolume: 5, untilReboot: 10 } as const;

function getOutagePoints(lookup: PlacementLookup, pod: PlacementPod): number {
  const replicas = lookup.podsByWorkload.get(pod.workload.key) ?? [];
  const isFirstHere = replicas.find(({ node }) => node === pod.node) === pod;
  const isServedElsewhere = replicas.some(({ node, isReady }) => isReady && node !== pod.node);
  if (!isFirstHere || isServedElsewhere || pod.weight === harmWeights.storageDaemon || pod.workload.kind === 'Job')
    return 0;
  if (!pod.hasOwner || lookup.getAdmitting(pod).size < 2) return outagePoints.untilReboot;
  if (pod.surge?.blocker === null) return 0;
  return pod.hasClaims ? outagePoints.withVolume : outagePoints.restart;
}

/** @param node - its name in Kubernetes */
export function estimateDrainCost(placement: Placement, node: string): DrainCost {
  const lookup = getPlacementLookup(placement);
  const points = lookup
    .listPodsOn(node)
    .filter(({ isDaemon, isTerminating }) => !isDaemon && !isTerminating)
    .map((pod) => getOutagePoints(lookup, pod));
  const outages = points.filter((point) => point > 0).length;
  return {
    points: points.reduce((sum, point) => sum + point + 1, 0),
    summary: `evicts ${pluralize(points.length, 'pod')}, interrupts ${outages === 0 ? 'no app' : pluralize(outages, 'app')}`,
  };
}
