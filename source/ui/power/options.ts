import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatTrialDuration } from '../../domain/base/duration.ts';
import { isMemberLeftBehind } from '../../domain/power/after-reset.ts';
import type { ApplyTask, PowerTask, ResetTask } from '../../domain/power/types.ts';
import type { KubernetesUpgrade } from '../../domain/upgrade-k8s/images.ts';
import { buildChoiceRow, type ChoiceRow } from '../pages/choice-rows.ts';
import type { PowerCapabilities } from './plan.ts';
import { isEtcdWiped } from './tasks.ts';

export type PowerOption = ChoiceRow<PowerTask>;
type PowerTaskOfKind<K extends PowerTask['kind']> = Extract<PowerTask, { readonly kind: K }>;

const listRebootOptions = (task: PowerTaskOfKind<'reboot'>, { forceBlocker, drainBlocker }: PowerCapabilities) => [
  buildChoiceRow(task, { key: 'mode', label: 'mode' }, [
    {
      value: 'default',
      short: 'clean stop, skips the firmware (kexec)',
      explanation: 'Fast, because it skips the firmware and the boot loader.',
      change: { mode: 'default' },
    },
    {
      value: 'powercycle',
      short: 'clean stop, through the firmware',
      explanation: 'Slower. For hardware that does not start well with kexec.',
      change: { mode: 'powercycle' },
    },
    {
      value: 'force',
      short: 'no clean stop',
      explanation: 'Cuts off pods, etcd and disks. Use it only for a node that hangs.',
      blocker: forceBlocker,
      change: { mode: 'force' },
    },
  ]),
  buildChoiceRow(task, { key: 'drain', label: 'drain first' }, [
    {
      value: 'yes',
      short: 'its pods move to other nodes',
      explanation: 'Cordons, drains, reboots and uncordons the node. A disruption budget (PDB) can delay this.',
      blocker: drainBlocker,
      change: { drain: true },
    },
    {
      value: 'no',
      short: 'its pods stop with it',
      explanation: 'They start again when the node is back. Until then, their services are down.',
      change: { drain: false },
    },
  ]),
];

const manualPowerOnHint = 'It cannot be started from here. Use its power button or management board (BMC).';

const buildShutdownOption = (task: PowerTaskOfKind<'shutdown'>) =>
  buildChoiceRow(task, { key: 'force', label: 'force', help: manualPowerOnHint }, [
    {
      value: 'no',
      short: 'cordoned and drained first',
      explanation: 'Its pods are evicted to other nodes, then it powers off.',
      change: { force: false },
    },
    {
      value: 'yes',
      short: 'neither cordoned nor drained',
      explanation: 'It powers off with its pods still running. Their services are down until the pods run elsewhere.',
      change: { force: true },
    },
  ]);

const formatDeadMemberWarning = (): string =>
  `Its dead etcd member stays in the list and counts for quorum until you remove it from another control plane (${keyLabel('etcd', 'e')}).`;

function buildGracefulOption(task: ResetTask, abilities: PowerCapabilities) {
  const { hasControlPlane } = abilities;
  const leavesMember =
    hasControlPlane && isMemberLeftBehind({ ...task, graceful: false }, isEtcdWiped(task, abilities));
  const help = hasControlPlane
    ? 'If you reset one of three control planes, two are left, and etcd stops if either fails.'
    : '';
  return buildChoiceRow(task, { key: 'graceful', label: 'graceful', help }, [
    {
      value: 'yes',
      short: hasControlPlane ? 'drained, leaves etcd' : 'drained',
      explanation: `It is cordoned and drained first.${
        hasControlPlane ? '\nA control plane leaves etcd and deletes its etcd data. The only member cannot leave.' : ''
      }`,
      change: { graceful: true },
    },
    {
      value: 'no',
      short: hasControlPlane ? 'stays in the etcd member list' : 'not drained',
      explanation: `It is neither cordoned nor drained. Its pods stop with it.${
        leavesMember ? `\n${formatDeadMemberWarning()}` : ''
      }`,
      change: { graceful: false },
    },
  ]);
}

/**
 * Talos rejects the user-disks wipe mode if system disk partitions are also chosen. See `ResetTask` in
 * internal/app/machined/internal/server/v1alpha1/v1alpha1_server.go.
 */
const buildWipeModeOption = (task: ResetTask) =>
  buildChoiceRow(task, { key: 'wipeMode', label: 'wipe mode' }, [
    {
      value: 'all',
      explanation: 'The system disk and the listed user disks. Other user disks are kept.',
      change: { wipeMode: 'all' },
    },
    {
      value: 'system-disk',
      explanation: 'No user disk is wiped.',
      blocker: task.userDisks.length > 0 ? 'user disks are listed' : null,
      change: { wipeMode: 'system-disk' },
    },
    {
      value: 'user-disks',
      explanation: 'Keeps the system disk. If graceful, a control plane still deletes its etcd data and joins again.',
      blocker: task.labels.length > 0 ? 'system disk partitions are chosen' : null,
      change: { wipeMode: 'user-disks' },
    },
  ]);

function buildPartitionsOption(task: ResetTask, { isEtcdApart }: PowerCapabilities) {
  const isDisabled = task.wipeMode === 'user-disks';
  const blocker = isDisabled ? 'only user disks are wiped' : null;
  return buildChoiceRow(task, { key: 'labels', label: 'system disk' }, [
    {
      ...(isDisabled
        ? { value: 'nothing' }
        : {
            value: 'everything on it',
            explanation: 'Wipes Talos too. The machine needs an installer from the network or boot media to come back.',
          }),
      change: { labels: [] },
    },
    {
      value: 'STATE and EPHEMERAL',
      short: 'keeps the OS',
      explanation: 'Keeps Talos but not its configuration. The node boots into maintenance mode and waits for one.',
      blocker,
      change: { labels: ['STATE', 'EPHEMERAL'] },
    },
    {
      value: 'EPHEMERAL',
      short: 'keeps the configuration',
      explanation: `Wipes /var${isEtcdApart ? '' : ', with etcd’s data'}. The node rejoins the cluster under the same name.`,
      blocker,
      change: { labels: ['EPHEMERAL'] },
    },
  ]);
}

/** Matches a device path as Talos lists it, without characters that are special to a shell or talosctl. */
const devicePathPattern = /^\/dev\/[A-Za-z0-9._:@+-]+(?:\/[A-Za-z0-9._:@+-]+)*$/;
const parseDiskList = (text: string): readonly string[] => [...new Set(text.split(/[\s,]+/).filter(Boolean))];

function buildUserDisksOption(task: ResetTask): PowerOption {
  const isDisabled = task.wipeMode === 'system-disk';
  return {
    key: 'userDisks',
    label: 'user disks',
    value: task.userDisks.join(', ') || 'none',
    help: [
      'Type device paths separated by commas, e.g. /dev/sdb, /dev/nvme1n1.',
      'They are wiped on every node. The same path can be a different disk on another node.',
      'Talos refuses a disk that is missing, read-only or the system disk.',
      ...(isDisabled ? ['Only the system disk is wiped, so you cannot list any.'] : []),
    ].join('\n'),
    blocker: isDisabled ? 'only the system disk is wiped, so user disks cannot be chosen' : null,
    typed: {
      text: task.userDisks.join(', '),
      refuses(text) {
        const invalidPath = parseDiskList(text).find(
          (disk) => !devicePathPattern.test(disk) || disk.split('/').includes('..'),
        );
        return invalidPath === undefined ? null : `${JSON.stringify(invalidPath)} is not a device path, e.g. /dev/sdb`;
      },
      take: (text) => ({ ...task, userDisks: parseDiskList(text) }),
    },
  };
}

const listResetOptions = (task: ResetTask, abilities: PowerCapabilities): readonly PowerOption[] => [
  buildGracefulOption(task, abilities),
  buildChoiceRow(task, { key: 'reboot', label: 'afterwards', help: 'talosctl powers off by default.' }, [
    {
      value: 'reboot',
      explanation: 'The machine boots from what is left on its disks, or from the network.',
      change: { reboot: true },
    },
    { value: 'power off', explanation: manualPowerOnHint, change: { reboot: false } },
  ]),
  buildWipeModeOption(task),
  buildPartitionsOption(task, abilities),
  buildUserDisksOption(task),
  ...(abilities.hasControlPlane
    ? [
        buildChoiceRow(task, { key: 'snapshot', label: 'snapshot' }, [
          {
            value: 'yes',
            short: 'of etcd, before the first node',
            explanation: 'Saved to a file on this machine and verified.',
            change: { snapshot: true },
          },
          {
            value: 'no',
            explanation: 'Without it, you cannot restore etcd to its state before the reset.',
            change: { snapshot: false },
          },
        ]),
      ]
    : []),
];

function listK8sUpgradeOptions(task: ApplyTask, upgrade: KubernetesUpgrade): readonly PowerOption[] {
  const drain = buildChoiceRow(upgrade, { key: 'evict', label: 'drain first' }, [
    { value: 'no', short: 'pods keep running while the kubelet restarts', change: { drain: false } },
    {
      value: 'yes',
      short: 'evicts the pods of each node before its new kubelet',
      explanation: 'Kubernetes recommends this for a new minor. A disruption budget (PDB) can delay it.',
      change: { drain: true },
    },
  ]);
  const workers = buildChoiceRow(upgrade, { key: 'workers', label: 'workers' }, [
    { value: 'confirm each', change: { workersInRow: false } },
    { value: 'confirm once', short: 'the run stops if one fails', change: { workersInRow: true } },
  ]);
  // Draining is offered only for an upgrade to a new minor version.
  return [...(upgrade.drain === undefined ? [] : [drain]), workers].map(
    ({ key, label, value, help, next, values = [] }) => ({
      key,
      label,
      value,
      help,
      values: values.map((choiceValue) => ({ ...choiceValue, change: {} })),
      next: (direction) => ({ ...task, upgrade: next?.(direction) ?? upgrade }),
    }),
  );
}

/** A configuration that the user has edited is applied in full, including its Kubernetes versions. */
function listApplyOptions({ removes = false, ...rest }: ApplyTask): readonly PowerOption[] {
  // A Kubernetes upgrade has its own trial and does not use the config folder.
  if (rest.upgrade) return listK8sUpgradeOptions({ ...rest, removes }, rest.upgrade);
  const task = { ...rest, removes };
  const help = 'Changes that take effect immediately revert after this time, unless you keep them.';
  const trial = buildChoiceRow(
    task,
    { key: 'trial', label: 'try mode', help, note: 'not used on a node that needs a reboot' },
    [60, 120, 300, 600].map((seconds) => ({
      value: formatTrialDuration(seconds),
      change: { trial: seconds },
    })),
  );
  if (task.source === 'edit') return [trial];
  return [
    trial,
    buildChoiceRow(task, { key: 'removes', label: 'only on the node' }, [
      {
        value: 'keep',
        short: 'settings not in your files are kept',
        explanation: 'The checks list them.',
        change: { removes: false },
      },
      {
        value: 'remove',
        short: 'settings not in your files are removed',
        explanation: 'Each removal is listed first among the changes of its node.',
        change: { removes: true },
      },
    ]),
    buildChoiceRow(task, { key: 'kubernetes', label: 'Kubernetes versions' }, [
      {
        value: 'no',
        short: 'stay as they are',
        explanation: 'talos-tui upgrade-k8s changes them on all nodes, in the right order.',
        change: { kubernetes: false },
      },
      {
        value: 'yes',
        short: 'as the configuration says, within the minor',
        explanation: 'A new minor is blocked: talos-tui upgrade-k8s upgrades to it, with its checks.',
        change: { kubernetes: true },
      },
    ]),
  ];
}

/** The options are in display order. */
export function listPowerOptions(task: PowerTask, abilities: PowerCapabilities): readonly PowerOption[] {
  switch (task.kind) {
    case 'reboot':
      return listRebootOptions(task, abilities);
    case 'shutdown':
      return [buildShutdownOption(task)];
    case 'rollback':
      return [];
    case 'reset':
      return listResetOptions(task, abilities);
    case 'apply':
      return listApplyOptions(task);
  }
}
