import { isDowngrade } from '../upgrade/path.ts';
import { partNames } from '../upgrade-k8s/images.ts';
import { counted } from '../words.ts';
import { applyKind, keepActionInfo } from './kinds/apply.ts';
import type { ActionInfo, Kind, Task } from './kinds/kind.ts';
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

export const actions: Readonly<Record<Action, ActionInfo>> = { ...kinds, keep: keepActionInfo };

/** These tasks are planned by `domain/power`, and the user can override their blockers. */
export const isPower = (task: RunTask): task is PowerStepTask => 'overrides' in task;

/** Whether the machine stays powered off or wiped after this task. */
export const staysAway = (task: RunTask): boolean => kinds[task.kind].staysAway?.(task) ?? false;

const isBack = ({ step }: Pick<RunPlan, 'step'>): boolean => step !== null && isDowngrade(step);

/** A Kubernetes upgrade runs as configuration changes, but is shown under the name that the user asked for. */
const isOfKubernetes = (action: Action, { task }: Pick<RunPlan, 'task'>): boolean =>
  (action === 'apply' || action === 'keep') && task.kind === 'apply' && task.upgrade !== undefined;

/** Returns e.g. "upgrade", or "downgrade" if the run goes back to an older version. */
export function nounFor(action: Action, plan: Pick<RunPlan, 'step' | 'task'>): string {
  if (isOfKubernetes(action, plan)) return 'Kubernetes upgrade';
  return action === 'upgrade' && isBack(plan) ? 'downgrade' : actions[action].noun;
}

/** Returns e.g. "upgraded" or "downgraded". */
export function participleFor(action: Action, plan: Pick<RunPlan, 'step' | 'task'>): string {
  if (isOfKubernetes(action, plan)) return 'upgraded';
  return action === 'upgrade' && isBack(plan) ? 'downgraded' : actions[action].participle;
}

/** Returns the name of a step in a list of steps, e.g. "kubelet" or "reboot". */
export const stepName = (task: RunTask, plan: Pick<RunPlan, 'step' | 'task'>): string =>
  task.kind === 'apply' && task.upgrade?.part ? partNames[task.upgrade.part] : nounFor(task.kind, plan);

/** Only an upgrade names just the cluster as its target, because "Reset homelab" would suggest all of its nodes. */
function getRunSubject({ task, step, clusterName, nodes }: Task) {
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

/** Returns e.g. "Upgrade of homelab: v1.13.1 → v1.13.3" or "Reboot of intel in homelab". */
export function taskTitle(task: Task): string {
  const { noun, target } = getRunSubject(task);
  return `${capital(noun)} of ${target}${task.step ? `: ${versionsText(task.step)}` : ''}`;
}

/** Returns the title, which is shortened for a Talos upgrade, e.g. "Upgrade homelab v1.13.1 → v1.13.3". */
export function taskHeading(task: Task): string {
  const { noun, target } = getRunSubject(task);
  return task.step ? `${capital(noun)} ${target} ${versionsText(task.step)}` : taskTitle(task);
}

/** Returns e.g. "an upgrade of homelab to v1.13.3" or "a reboot of 2 nodes in homelab". */
export function describeRunTask(task: Task): string {
  const { noun, target } = getRunSubject(task);
  return `${noun === 'upgrade' ? 'an' : 'a'} ${noun} of ${target}${task.step ? ` to ${task.step.to}` : ''}`;
}

/** A run is counted in steps if a node has several or the tasks differ. Otherwise it is counted in nodes. */
export const getRunUnit = (
  nodes: readonly { readonly address: string; readonly task?: unknown }[],
): 'node' | 'step' => {
  const isEachOnce = new Set(nodes.map(({ address }) => address)).size === nodes.length;
  return isEachOnce && nodes.every(({ task }) => task === nodes[0]?.task) ? 'node' : 'step';
};
