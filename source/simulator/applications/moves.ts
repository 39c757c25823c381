import { isUpcomingDrainTaint, templateHashLabel } from '../../domain/drain/temporary-changes.ts';
import { isPlainObject } from '../../domain/plain-object.ts';
import type { RecordedAction } from '../actions.ts';
import type { World } from '../world-state.ts';
import { isCurrentPod } from './schedule.ts';

/** Returns what a patch of a pod's hash label does, or null if there is no such pod or it changes something else. */
export function toReleaseAction(
  { applicationPods, nodes, now }: World,
  id: string,
  patch: unknown,
): RecordedAction | null {
  const pod = applicationPods.find((one) => one.id === id && isCurrentPod(one));
  const node = nodes.find(({ hostname }) => hostname === pod?.hostname)?.node.address;
  const labels = isPlainObject(patch) && isPlainObject(patch.metadata) ? patch.metadata.labels : undefined;
  if (!node || !isPlainObject(labels) || !(templateHashLabel in labels)) return null;
  return { at: now, node, releasedPod: id, isReleased: labels[templateHashLabel] === null };
}

/** Returns null unless the patch sets a node's taints. Only that of a drain is kept. */
export function toTaintAction({ now }: World, node: string, patch: unknown): RecordedAction | null {
  const taints = isPlainObject(patch) && isPlainObject(patch.spec) ? patch.spec.taints : undefined;
  return Array.isArray(taints) ? { at: now, node, isTainted: taints.some(isUpcomingDrainTaint) } : null;
}
