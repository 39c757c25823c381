import type { Advise } from '../advice/steps.ts';
import { keyLabel } from '../base/custom-keys.ts';
import { isRejoiningAfterReset, isStateWiped, type ResetTask } from './types.ts';

interface ResetNode {
  readonly name: string;
  /** Each of these is null if the node has none, or it is unknown. */
  readonly memberId: string | null;
  readonly kubernetesName: string | null;
  readonly wipesEtcd: boolean;
}

/** A node that boots with its configuration and without etcd's data removes its old member itself. */
export const isMemberLeftBehind = (task: ResetTask, wipesEtcd: boolean): boolean =>
  !task.graceful && !isRejoiningAfterReset(task) && (wipesEtcd || isStateWiped(task));

export const formatMemberRemoval = (memberId: string, advise: Advise): string =>
  `${advise({ action: 'remove member', memberId })} (${keyLabel('etcd', 'e')}, then ${keyLabel('remove-member', 'x')})`;

export const describeMemberRemoval = (name: string, memberId: string, advise: Advise): string =>
  `The etcd member of ${name} stays. Remove it: ${formatMemberRemoval(memberId, advise)}.`;

/** What the user must remove after a reset that goes as planned. */
export function listStepsAfterReset(
  task: ResetTask,
  { name, memberId, kubernetesName, wipesEtcd }: ResetNode,
  advise: Advise,
): readonly string[] {
  const steps: string[] = [];
  if (memberId !== null && isMemberLeftBehind(task, wipesEtcd))
    steps.push(describeMemberRemoval(name, memberId, advise));
  if (kubernetesName !== null && isStateWiped(task))
    steps.push(
      `The Node object ${kubernetesName} stays in Kubernetes. Delete it: ${advise({ action: 'delete node', name: kubernetesName })}, or ${keyLabel('delete-node', 'D')} in the node list.`,
    );
  return steps;
}
