import { type Call, fail, requestAllNodes } from '../call.ts';
import { listSimulatedContainers } from '../containers.ts';
import { getPartitionDevice, getSimulatedSystemDisk, listSystemPartitions } from '../disks.ts';
import { humanBytes, table } from '../go-format.ts';
import { getFakeImageDigest } from '../images.ts';
import { isTalosctlFrom } from '../scenario.ts';
import type { NodeState, World } from '../world-state.ts';

const header = [
  ...['NODE', 'DEV', 'MODEL', 'SERIAL', 'TYPE', 'UUID', 'WWID', 'MODALIAS', 'NAME', 'SIZE', 'BUS_PATH'],
  ...['SUBSYSTEM', 'READ_ONLY', 'SYSTEM_DISK'],
];

/** Simulates `disks`. From talosctl 1.9 on, it only names the commands that replace it. */
export async function disks(call: Call): Promise<number> {
  if (isTalosctlFrom(9, call.world.scenario)) {
    const [first, second, third] = ['disks', 'systemdisk', 'discoveredvolumes'].map(
      (type) => `\`talosctl get ${type}\``,
    );
    return fail(call, `\`talosctl disks\` is deprecated, please use ${first}, ${second}, ${third} instead`);
  }
  const answers = await requestAllNodes(call, 'error getting disks', getSimulatedSystemDisk);
  if (!answers) return 1;
  const rows = answers.map(({ target, value }) => {
    const { id, bytes, busPath, model, serial, wwid, transport } = value;
    const type = transport === 'nvme' ? 'NVME' : 'SSD';
    const known = [model || '-', serial, type, '-', wwid, '-', '-', humanBytes(bytes)];
    return [target, `/dev/${id}`, ...known, busPath, '/sys/class/block', '', '*'];
  });
  call.stdout(table([header, ...rows]));
  return 0;
}

const mountHeader = ['NODE', 'FILESYSTEM', 'SIZE(GB)', 'USED(GB)', 'AVAILABLE(GB)', 'PERCENT USED', 'MOUNTED ON'];

interface Mount {
  readonly device: string;
  readonly bytes: number;
  readonly availableBytes: number;
  readonly path: string;
}

export async function mounts(call: Call): Promise<number> {
  const answers = await requestAllNodes(call, 'error getting interfaces', (state) => [
    ...listBaseMounts(state),
    ...(state.life ? madeByLife(call.world, state) : []),
  ]);
  if (!answers) return 1;
  const rows = answers.flatMap(({ target, value }) => value.map((mount) => [target, ...cells(mount)]));
  call.stdout(table([mountHeader, ...rows]));
  return 0;
}

function listBaseMounts({ installed }: NodeState): readonly Mount[] {
  const { ephemeral } = installed;
  const deviceLabelled = (label: string) =>
    listSystemPartitions(installed)
      .filter((partition) => partition.label === label)
      .map((partition) => `/dev/${getPartitionDevice(installed, partition)}`)
      .join('');
  return [
    { device: '/dev/loop0', bytes: 80_000_000, availableBytes: 0, path: '/' },
    { device: 'devtmpfs', bytes: 70_000_000, availableBytes: 70_000_000, path: '/dev' },
    {
      device: deviceLabelled('EPHEMERAL'),
      bytes: ephemeral.totalBytes,
      availableBytes: ephemeral.availableBytes,
      path: '/var',
    },
    // XFS reserves part of the 100 MiB for itself.
    { device: deviceLabelled('STATE'), bytes: 96_000_000, availableBytes: 83_481_600, path: '/system/state' },
  ];
}

/** A running machine also mounts tmpfs, and /var again for each container's files. */
function madeByLife(world: World, state: NodeState): readonly Mount[] {
  const ephemeral = listBaseMounts(state).find(({ path }) => path === '/var');
  if (!ephemeral) return [];
  const memory = { device: 'tmpfs', bytes: state.node.memoryMegabytes * 500_000 };
  const containers = listSimulatedContainers(world, state).map(({ pid }) => ({
    ...ephemeral,
    device: 'overlay',
    path: `/run/containerd/io.containerd.runtime.v2.task/k8s.io/${getFakeImageDigest(String(pid)).slice(7)}/rootfs`,
  }));
  return [
    { ...memory, availableBytes: memory.bytes - 9_000_000, path: '/run' },
    { ...memory, availableBytes: memory.bytes, path: '/tmp' },
    ...['/etc/cni', '/etc/kubernetes', '/opt'].map((path) => ({ ...ephemeral, path })),
    ...containers,
  ];
}

function cells({ device, bytes, availableBytes, path }: Mount): readonly string[] {
  const gigabytes = (count: number) => (count / 1e9).toFixed(2);
  const used = (100 - (100 * availableBytes) / bytes).toFixed(2);
  return [device, gigabytes(bytes), gigabytes(bytes - availableBytes), gigabytes(availableBytes), `${used}%`, path];
}
