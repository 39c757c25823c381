import { isMemberLeftBehind } from '../../domain/power/after-reset.ts';
import {
  type ApplyTask,
  isEphemeralWiped,
  isRejoiningAfterReset,
  isStateWiped,
  isSystemDiskWiped,
  type PowerTask,
  type ResetTask,
} from '../../domain/power/types.ts';
import { describeWipeTargets } from '../../domain/power/wipe-text.ts';
import type { PowerCapabilities } from './plan.ts';

export type PowerKind = PowerTask['kind'];

export const defaultApplyTask: ApplyTask = { kind: 'apply', source: 'folder', trial: 120, kubernetes: false };

// `reboot` is true here, unlike in talosctl, which powers the machine off by default.
export const defaultResetTask: ResetTask = {
  kind: 'reset',
  graceful: true,
  reboot: true,
  wipeMode: 'all',
  labels: [],
  userDisks: [],
  snapshot: true,
};

export const defaultTasksByKind: Readonly<Record<PowerKind, PowerTask>> = {
  reboot: { kind: 'reboot', mode: 'default', drain: true },
  shutdown: { kind: 'shutdown', force: false },
  rollback: { kind: 'rollback' },
  reset: defaultResetTask,
  apply: defaultApplyTask,
};

export const isEtcdWiped = (task: ResetTask, { isEtcdApart }: PowerCapabilities): boolean =>
  isEtcdApart ? isSystemDiskWiped(task) : isEphemeralWiped(task);

function describeWhatResetKeeps(task: ResetTask, abilities: PowerCapabilities): string {
  if (task.wipeMode === 'user-disks') return 'The system disk is not wiped.';
  const copy = abilities.hasControlPlane && isEtcdWiped(task, abilities) ? ['its copy of etcd'] : [];
  if (isSystemDiskWiped(task)) {
    const gone = ['Talos', 'its configuration', ...copy].join(', ');
    return `${gone} and its pods’ data are wiped. The machine needs a new installation.`;
  }
  const data = [...copy, 'its pods’ data'].join(', ');
  return isStateWiped(task)
    ? `Talos stays. Wiped: its configuration, ${data}.`
    : `Talos and its configuration stay. Wiped: ${data}.`;
}

function describeAfterReset(task: ResetTask): string {
  if (!task.reboot) return 'Then it powers off. It cannot be started from here.';
  if (isRejoiningAfterReset(task)) return 'Then it reboots and rejoins the cluster.';
  return isSystemDiskWiped(task)
    ? 'Then it reboots from whatever else it finds: the network, boot media, or nothing.'
    : 'Then it reboots into maintenance mode and waits for a configuration.';
}

/** If the reset keeps a node's etcd data, the node is an etcd member again as soon as the machine is back. */
function describeEtcdAfterReset(task: ResetTask, abilities: PowerCapabilities): readonly string[] {
  if (task.graceful) {
    return ['A control plane leaves etcd first. Select a node to see what remains of etcd.'];
  }
  const wipesEtcd = isEtcdWiped(task, abilities);
  if (!isMemberLeftBehind(task, wipesEtcd))
    return wipesEtcd ? ['A control plane replaces its old etcd member when it boots.'] : [];
  return ['A control plane’s etcd member stays in the list, dead. Remove it from another control plane.'];
}

export const summarizeReset = (task: ResetTask): string => `wipes ${describeWipeTargets(task)}; cannot be undone`;

/** What a reset leaves behind. */
export const explainReset = (task: ResetTask, abilities: PowerCapabilities): readonly string[] => [
  describeWhatResetKeeps(task, abilities),
  describeAfterReset(task),
  ...(abilities.hasControlPlane ? describeEtcdAfterReset(task, abilities) : []),
  ...(isStateWiped(task) ? ['The Node object stays in Kubernetes until it is deleted.'] : []),
  'talosctl does not ask, and powers off unless you add --reboot. Here you confirm each node by typing its name.',
];
