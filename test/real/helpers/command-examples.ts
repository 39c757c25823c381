import { buildConfigNewArgs, toCommand } from '../../../source/domain/advice/actions.ts';
import { buildApplyConfigCommand } from '../../../source/domain/apply/change.ts';
import { buildEtcdRestoreArgs, buildEtcdWipeArgs } from '../../../source/domain/cluster/etcd/etcd.ts';
import { buildPowerCommand } from '../../../source/domain/power/effects-on-node.ts';
import type { PowerCommandTask } from '../../../source/domain/power/types.ts';
import {
  buildImagePullArgs,
  buildSnapshotArgs,
  buildUpgradeArgs,
  healthArgs,
} from '../../../source/domain/preflight/planned-commands.ts';
import { listCalls, splitUpgrade } from '../../../source/domain/preflight/split-upgrade.ts';
import { buildManifestsCommand } from '../../../source/domain/upgrade-k8s/images.ts';
import { buildLogCommand } from '../../../source/state/logs/commands.ts';
import { buildSupportCommand } from '../../../source/talosctl/run-client.ts';
import { stepsByAction } from '../../helpers/advice-steps.ts';
import { documentsOf } from '../../helpers/configurations.ts';

type Lines = readonly (readonly string[])[];

const split = (...lines: string[]): Lines => lines.map((line) => line.split(' '));
const both = [true, false];
const image = 'registry.invalid/installer:v1.12.6';
const reset = { kind: 'reset', graceful: true, reboot: false, labels: [], userDisks: [], snapshot: false } as const;

const powerTasks: readonly PowerCommandTask[] = [
  ...(['default', 'powercycle', 'force'] as const).map((mode) => ({ kind: 'reboot', mode, drain: true }) as const),
  ...both.map((force) => ({ kind: 'shutdown', force }) as const),
  { ...reset, wipeMode: 'all' },
  { ...reset, wipeMode: 'all', labels: ['EPHEMERAL'], userDisks: ['/dev/sdb'] },
  { ...reset, wipeMode: 'system-disk', graceful: false, reboot: true, labels: ['STATE', 'EPHEMERAL'] },
  { ...reset, wipeMode: 'user-disks', userDisks: ['/dev/sdb', '/dev/sdc'] },
];

function listUpgrades(talosctlVersion: string): Lines {
  const input = { talosctlVersion, image, nodeVersion: 'v1.13.3', drain: null, isLegacyForced: false };
  const changes = [
    { nodeVersion: 'v1.12.6', isStaged: true },
    {},
    { nodeVersion: 'v1.7.6' },
    { nodeVersion: 'v1.12.4' },
    { drain: { timeoutSeconds: 300 } },
    { isLegacyForced: true },
    { namespace: 'inmem' as const },
  ];
  return changes.flatMap((change) => {
    const own = { ...input, ...change };
    const planned = { program: 'talosctl', endpoint: '', node: '', command: buildUpgradeArgs(own) ?? [] };
    return listCalls(splitUpgrade(planned, own.nodeVersion, talosctlVersion)).map(({ command }) => command);
  });
}

function listManifestUpdates(): Lines {
  const parts = ['apiServer', 'controllerManager', 'scheduler', 'proxy'];
  const mirrored = parts.map((part) => `  ${part}: { image: "registry.invalid/part:v1.34.1" }\n`);
  const built = buildManifestsCommand(documentsOf(`version: v1alpha1\ncluster:\n${mirrored.join('')}`), 'v1.34.1');
  if ('problem' in built) throw new Error(built.problem);
  return [built.command, [...built.command, '--dry-run']];
}

/** The advised commands for a node, without that node. */
const advisedCommands = Object.values(stepsByAction)
  .map(toCommand)
  .filter(({ program, args }) => program === 'talosctl' && args[0] === 'etcd')
  .map(({ args }) => args.slice(0, args.indexOf('-n')));

/** An example of each command with computed parts, from its builder if it has one. */
export const listNodeCommands = (talosctlVersion: string): Lines => [
  ...listUpgrades(talosctlVersion),
  ...listManifestUpdates(),
  ...advisedCommands,
  ...powerTasks.map((task) => buildPowerCommand(task, { talosctlVersion })),
  ...(['trial', 'staged', 'written'] as const).map((method) => buildApplyConfigCommand(method, 120)),
  ...(['kernel', 'events', 'container', 'service'] as const).flatMap((kind) =>
    both.map((follow) => buildLogCommand({ kind, name: 'etcd', address: '' }, { follow, tail: follow ? 10 : null })),
  ),
  ...both.map(buildEtcdWipeArgs),
  ...both.map((isCopy) => buildEtcdRestoreArgs({ file: 'old.snapshot', isCopy })),
  buildImagePullArgs(image),
  buildSnapshotArgs('new.snapshot'),
  buildSupportCommand('support.zip', false),
  buildConfigNewArgs(['os:admin', 'os:reader'], 'new-talosconfig'),
  [...healthArgs, '--control-plane-nodes', '127.0.0.1,127.0.0.2', '--worker-nodes', '127.0.0.3'],
  ...split(
    'apply-config --file /dev/fd/3 --mode try --dry-run',
    'etcd remove-member 8e9e05c52164694d',
    'events --duration 30s',
    'get links eth0 -o json --watch',
    'image list --namespace cri',
    'kubeconfig --merge=false --force /dev/fd/3',
    'list -l /var',
    'netstat --all --programs',
    'patch mc --patch @patch.yaml',
    'read /proc/stat',
    ...['', ' start', ' stop', ' restart'].map((verb) => `service kubelet${verb}`),
    'time --check=127.0.0.1',
    `upgrade --image ${image} --reboot-mode powercycle`,
    'usage -d 2 /var',
    'usage -d 4 /var',
  ),
];

export const maintenanceCommands = split(
  'version --insecure',
  'get machinestatus -o json --insecure',
  `apply-config -f controlplane.yaml --insecure --cert-fingerprint ${Buffer.alloc(32).toString('base64')}`,
);

const generate = 'gen config --with-secrets secrets.yaml --output -';
const cluster = '-- lab https://127.0.0.1:6443';

export const localCommands = split(
  'gen secrets --output-file - --talos-version v1.12 --from-controlplane-config controlplane.yaml',
  `${generate} --output-types talosconfig ${cluster}`,
  [
    `${generate} --output-types worker --talos-version v1.12 --kubernetes-version 1.34.1 --install-image ${image}`,
    '--with-docs=false --with-examples=false --with-cluster-discovery=false',
    `--config-patch @patch.yaml --config-patch-worker @patch.yaml --config-patch-control-plane @patch.yaml ${cluster}`,
  ].join(' '),
  'machineconfig patch controlplane.yaml --patch @patch.yaml',
  ...['metal', 'cloud', 'container'].map((mode) => `validate --mode ${mode} --config controlplane.yaml`),
);

export const flagsWithoutExample = [
  // The builders give these only to talosctl 1.13 or newer.
  ...['--drain', '--drain-timeout', '--legacy', '--namespace', '--no-encryption', '--no-reboot', '--progress'],
  // Only Talos 1.15 has virtual machines, and only its talosctl this flag.
  ...['--kind', '--kind=vm'],
  // This one is for sops.
  '--decrypt',
];
