import { formatNameList } from '../../base/count-text.ts';
import { matchesNodeRules } from '../../forecast/node-rules.ts';
import type { Placement, PlacementPod } from '../../forecast/placement.ts';

/** No other node can mount such a volume, so its data is probably on this one. */
function hasLocalVolume({ volumeRules, node }: PlacementPod, { nodes }: Placement): boolean {
  return volumeRules.length > 0 && !nodes.some((other) => other.name !== node && matchesNodeRules(volumeRules, other));
}

/**
 * Returns null if no pod on the node uses a local volume. Kubernetes does not say which disk holds one.
 * @param node - its name in Kubernetes
 */
export function describeLocalVolumes(placement: Placement, node: string): string | null {
  const pods = placement.pods.filter((pod) => pod.node === node && hasLocalVolume(pod, placement));
  if (pods.length === 0) return null;
  return `the wipe of ${node} may destroy the local volumes of ${formatNameList(pods.map(({ name }) => name))}`;
}
