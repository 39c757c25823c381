import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatTrialDuration } from '../../domain/base/duration.ts';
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

/** Describes the consequences of a task. It is shown before any confirmation. */
interface TaskExplanation {
  readonly short: string;
  readonly sentences: readonly string[];
  /** True if the task cannot be undone. */
  readonly isIrreversible: boolean;
}

function describeWhatResetKeeps(task: ResetTask, { hasControlPlane }: PowerCapabilities): string {
  if (task.wipeMode === 'user-disks') return 'The system disk is not wiped.';
  const copy = hasControlPlane ? ['its copy of etcd'] : [];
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
function describeEtcdAfterReset(task: ResetTask): readonly string[] {
  if (task.graceful) {
    return ['A control plane leaves etcd first. Select a node to see what remains of etcd.'];
  }
  if (!isEphemeralWiped(task)) return [];
  return ['A control plane’s etcd member stays in the list, dead. Remove it from another control plane.'];
}

function explainReset(task: ResetTask, abilities: PowerCapabilities): TaskExplanation {
  const what = describeWipeTargets(task);
  return {
    short: `wipes ${what}; cannot be undone`,
    isIrreversible: true,
    sentences: [
      `Wipes ${what}. This cannot be undone.`,
      describeWhatResetKeeps(task, abilities),
      describeAfterReset(task),
      ...(abilities.hasControlPlane ? describeEtcdAfterReset(task) : []),
      ...(isStateWiped(task) ? ['The Node object stays in Kubernetes until it is deleted.'] : []),
      'talosctl does not ask, and powers off unless you add --reboot. Here you confirm each node by typing its name.',
    ],
  };
}

function explainReboot({ mode }: Extract<PowerTask, { readonly kind: 'reboot' }>, isSeveral: boolean): TaskExplanation {
  const isForced = mode === 'force';
  return {
    short: isForced ? 'reboots without a clean stop' : 'stops cleanly, then reboots',
    isIrreversible: false,
    sentences: [
      isForced
        ? 'The node stops immediately and reboots into the same Talos.'
        : 'The node stops its pods and services, then reboots into the same Talos. Nothing is wiped.',
      ...(isSeveral ? ['Each node waits until the one before it and etcd are healthy.'] : []),
    ],
  };
}

function explainApply({ trial, source }: ApplyTask): TaskExplanation {
  const what = source === 'folder' ? 'your config files' : 'your edited configuration';
  return {
    short: `applies ${what}, in try mode if possible`,
    isIrreversible: false,
    sentences: [
      `Applies ${what}. Changes that take effect immediately are in try mode first, for ${formatTrialDuration(trial)}.`,
      'Meanwhile you see what has changed on the node, and keep it or let it revert. If you do not answer, it reverts, even if the node is unreachable.',
      'Changes that need a reboot are staged. The reboot is a separate step, which you confirm.',
    ],
  };
}

export function explainPowerTask(task: PowerTask, abilities: PowerCapabilities, isSeveral = false): TaskExplanation {
  switch (task.kind) {
    case 'reboot':
      return explainReboot(task, isSeveral);
    case 'shutdown':
      return {
        short: 'stops cleanly, then powers off',
        isIrreversible: false,
        sentences: [
          'The node stops its pods and services, then powers off. Nothing is wiped.',
          'It cannot be started from here. Use its power button or management board (BMC).',
          ...(abilities.hasControlPlane
            ? ['A control plane stays an etcd member, so etcd is one member short until you start the node again.']
            : []),
        ],
      };
    case 'rollback':
      return {
        short: 'boots the other installation on its disk, without a drain',
        isIrreversible: false,
        sentences: [
          'The node boots the other of its two Talos installations: after an upgrade, the older one. Configuration and data are kept.',
          `To undo a whole upgrade with drains, press ${keyLabel('upgrade', 'u')} in the node list instead, and choose the older version.`,
          ...(abilities.hasControlPlane
            ? [
                'The run saves an etcd snapshot first. An older etcd minor does not start once all members have run a newer one.',
              ]
            : []),
        ],
      };
    case 'reset':
      return explainReset(task, abilities);
    case 'apply':
      return explainApply(task);
  }
}
