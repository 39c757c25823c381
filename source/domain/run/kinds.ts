import { isDowngrade } from '../upgrade/path.ts';
import { partNames } from '../upgrade-k8s/images.ts';
import { counted } from '../words.ts';
import { applyKind, keepWords } from './kinds/apply.ts';
import type { ActionWords, Kind, Task } from './kinds/kind.ts';
import { rebootKind, resetKind, rollbackKind, shutdownKind } from './kinds/power.ts';
import { upgradeKind } from './kinds/upgrade.ts';
import type { Action, PowerStepTask, RunPlan, RunTask } from './types.ts';

export const kinds: Readonly<Record<RunTask['kind'], Kind>> = {
  upgrade: upgradeKind,
  reboot: rebootKind,
  shutdown: shutdownKind,
  rollback: rollbackKind,
  reset: resetKind,
  apply: applyKind,
};

export const actions: Readonly<Record<Action, ActionWords>> = { ...kinds, keep: keepWords };

/** True if `domain/power` plans the task, with blockers that the user can override. */
export const isPower = (task: RunTask): task is PowerStepTask => 'overrides' in task;

/** True if the machine stays down after this task: powered off or wiped. */
export const staysAway = (task: RunTask): boolean => kinds[task.kind].staysAway?.(task) ?? false;

/** Whether the run goes back to an older version. */
const isBack = ({ step }: Pick<RunPlan, 'step'>): boolean => step !== null && isDowngrade(step);

/** An upgrade of Kubernetes changes configurations, which is not what the user asked for. */
const isOfKubernetes = (action: Action, { task }: Pick<RunPlan, 'task'>): boolean =>
  (action === 'apply' || action === 'keep') && task.kind === 'apply' && task.upgrade !== undefined;

/** E.g. "upgrade", or "downgrade" where the run goes back to an older version. */
export function nounFor(action: Action, plan: Pick<RunPlan, 'step' | 'task'>): string {
  if (isOfKubernetes(action, plan)) return 'Kubernetes upgrade';
  return action === 'upgrade' && isBack(plan) ? 'downgrade' : actions[action].noun;
}

/** E.g. "upgraded", or "downgraded". */
export function participleFor(action: Action, plan: Pick<RunPlan, 'step' | 'task'>): string {
  if (isOfKubernetes(action, plan)) return 'upgraded';
  return action === 'upgrade' && isBack(plan) ? 'downgraded' : actions[action].participle;
}

/** What a step is called among the others: "kubelet", "reboot". */
export const stepName = (task: RunTask, plan: Pick<RunPlan, 'step' | 'task'>): string =>
  task.kind === 'apply' && task.upgrade?.part ? partNames[task.upgrade.part] : nounFor(task.kind, plan);

/** What a run does, and to what. Only an upgrade names the cluster alone: "Reset homelab" would read as all its nodes. */
function subjectOf({ task, step, clusterName, nodes }: Task) {
  const noun = nounFor(task.kind, { task, step });
  if (task.kind === 'upgrade') return { noun, target: clusterName };
  if (task.kind === 'apply' && task.upgrade) return { noun, target: `${clusterName} to ${task.upgrade.to}` };
  const names = [...new Map(nodes.map(({ address, name }) => [address, name])).values()];
  return {
    noun,
    target: `${names.length === 1 ? names[0] : counted(names.length, 'node')} in ${clusterName}`,
  };
}

const capital = (noun: string): string => `${noun.charAt(0).toUpperCase()}${noun.slice(1)}`;

const versionsText = ({ from, to }: { readonly from: string; readonly to: string }): string =>
  from === to ? `${to}, new image` : `${from} → ${to}`;

/** E.g. "Upgrade of homelab: v1.13.1 → v1.13.3", or "Reboot of intel in homelab". */
export function taskTitle(task: Task): string {
  const { noun, target } = subjectOf(task);
  return `${capital(noun)} of ${target}${task.step ? `: ${versionsText(task.step)}` : ''}`;
}

/** The title, shortened for an upgrade of Talos: "Upgrade homelab v1.13.1 → v1.13.3". */
export function taskHeading(task: Task): string {
  const { noun, target } = subjectOf(task);
  return task.step ? `${capital(noun)} ${target} ${versionsText(task.step)}` : taskTitle(task);
}

/** E.g. "an upgrade of homelab to v1.13.3", or "a reboot of 2 nodes in homelab". */
export function taskInWords(task: Task): string {
  const { noun, target } = subjectOf(task);
  return `${noun === 'upgrade' ? 'an' : 'a'} ${noun} of ${target}${task.step ? ` to ${task.step.to}` : ''}`;
}

/** What a run is counted in: in steps if a node has several, or if they differ. */
export const unitOf = (nodes: readonly { readonly address: string; readonly task?: unknown }[]): 'node' | 'step' => {
  const isEachOnce = new Set(nodes.map(({ address }) => address)).size === nodes.length;
  return isEachOnce && nodes.every(({ task }) => task === nodes[0]?.task) ? 'node' : 'step';
};
