import type { RecordedAction } from '../cluster/actions.ts';
import type { World } from '../cluster/world-state.ts';
import { isCurrentPod } from './schedule.ts';

/** The parts of a patch that the practice cluster understands. Any of them may be missing or malformed. */
export type ObjectPatch =
  | {
      readonly metadata?: Readonly<Partial<Record<'labels' | 'annotations', Readonly<Record<string, unknown>>>>>;
      readonly preconditions?: { readonly uid?: unknown };
      readonly spec?: { readonly taints?: unknown; readonly unschedulable?: unknown };
    }
  | null
  | undefined;

/** Returns what a patch of a pod's hash label does, or null if there is no such pod or it changes something else. */
export function toReleaseAction(
  { applicationPods, nodes, now }: World,
  id: string,
  patch: ObjectPatch,
): RecordedAction | null {
  const pod = applicationPods.find((applicationPod) => applicationPod.id === id && isCurrentPod(applicationPod));
  const node = nodes.find(({ hostname }) => hostname === pod?.hostname)?.node.address;
  const hash = patch?.metadata?.labels?.['pod-template-hash'];
  return node && hash !== undefined ? { at: now, node, releasedPod: id, isReleased: hash === null } : null;
}

export const drainTaintKey = 'talos-tui/upcoming-drain';
export const outOfServiceKey = 'node.kubernetes.io/out-of-service';

/** Returns null unless the patch sets a node's taints. Only these two are kept. */
export function toTaintAction({ now }: World, node: string, patch: ObjectPatch): RecordedAction | null {
  const taints = patch?.spec?.taints;
  if (!Array.isArray(taints)) return null;
  const has = (key: string): boolean => taints.some((taint) => taint?.key === key);
  return { at: now, node, isTainted: has(drainTaintKey), ...(has(outOfServiceKey) && { isOutOfService: true }) };
}

export const workNotesKey = 'talos-tui/work';

export function toNoteAction({ now }: World, node: string, patch: ObjectPatch): RecordedAction | null {
  const workNotes = patch?.metadata?.annotations?.[workNotesKey];
  return typeof workNotes === 'string' ? { at: now, node, workNotes } : null;
}
