import { findOwnFault, getPodUid } from '../applications/runtime.ts';
import { isCurrentPod } from '../applications/schedule.ts';
import { failCall, requestAllNodes, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listSimulatedContainers } from '../machine/containers.ts';
import { getPartitionDevice, getSimulatedSystemDisk, listPartitions } from '../machine/disks.ts';
import { formatGoTable, humanizeBytes } from '../output/go-format.ts';
import { printRowsOfAllNodes } from '../output/node-table.ts';
import { getClaimVolumeName } from '../storage/workloads.ts';
import { getFakeImageDigest } from '../upgrade/images.ts';

const disksHeader = [
  ...['NODE', 'DEV', 'MODEL', 'SERIAL', 'TYPE', 'UUID', 'WWID', 'MODALIAS', 'NAME', 'SIZE', 'BUS_PATH'],
  ...['SUBSYSTEM', 'READ_ONLY', 'SYSTEM_DISK'],
];

/** Simulates `disks`. From talosctl 1.9 on, it only names the commands that replace it. */
export async function simulateDisks(call: TalosctlCall): Promise<number> {
  if (isTalosctlAtLeast(9, call.world.scenario)) {
    const [first, second, third] = ['disks', 'systemdisk', 'discoveredvolumes'].map(
      (type) => `\`talosctl get ${type}\``,
    );
    return failCall(call, `\`talosctl disks\` is deprecated, please use ${first}, ${second}, ${third} instead`);
  }
  const responses = await requestAllNodes(call, 'error getting disks', getSimulatedSystemDisk);
  if (!responses) return 1;
  const rows = responses.map(({ target, value }) => {
    const { id, bytes, busPath, model, serial, wwid, transport } = value;
    const type = transport === 'nvme' ? 'NVME' : 'SSD';
    const known = [model || '-', serial, type, '-', wwid, '-', '-', humanizeBytes(bytes)];
    return [target, `/dev/${id}`, ...known, busPath, '/sys/class/block', '', '*'];
  });
  call.stdout(formatGoTable([disksHeader, ...rows]));
  return 0;
}

const mountHeader = ['NODE', 'FILESYSTEM', 'SIZE(GB)', 'USED(GB)', 'AVAILABLE(GB)', 'PERCENT USED', 'MOUNTED ON'];

interface Mount {
  readonly device: string;
  readonly bytes: number;
  readonly availableBytes: number;
  readonly path: string;
}

export function simulateMounts(call: TalosctlCall): Promise<number> {
  return printRowsOfAllNodes(call, 'error getting interfaces', mountHeader, (state) => {
    const runtimeMounts = state.hasVaryingLoad ? listRuntimeMounts(call.world, state) : [];
    return [...listBaseMounts(state), ...listFullVolumes(state), ...runtimeMounts].map(formatMountCells);
  });
}

function listBaseMounts({ installed }: NodeState): readonly Mount[] {
  const { ephemeral } = installed;
  const findDevice = (label: string) =>
    listPartitions(installed)
      .filter((partition) => partition.label === label)
      .map((partition) => `/dev/${getPartitionDevice(partition)}`)
      .join('');
  return [
    { device: '/dev/loop0', bytes: 80_000_000, availableBytes: 0, path: '/' },
    { device: 'devtmpfs', bytes: 70_000_000, availableBytes: 70_000_000, path: '/dev' },
    {
      device: findDevice('EPHEMERAL'),
      bytes: ephemeral.totalBytes,
      availableBytes: ephemeral.availableBytes,
      path: '/var',
    },
    // XFS reserves part of the 100 MiB for itself.
    { device: findDevice('STATE'), bytes: 96_000_000, availableBytes: 83_481_600, path: '/system/state' },
  ];
}

/** Lists a running machine's extra mounts: tmpfs, and mounts backed by /var, including one for each container. */
function listRuntimeMounts(world: World, state: NodeState): readonly Mount[] {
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

const listFullVolumes = ({ applicationPods, has }: NodeState): readonly Mount[] =>
  applicationPods
    .filter((pod) => isCurrentPod(pod) && findOwnFault(pod.application, has) === 'app-volume-full')
    .map((pod) => ({
      device: '/dev/zd0',
      bytes: 10 * 1024 ** 3,
      availableBytes: 0,
      path: `/var/lib/kubelet/pods/${getPodUid(pod)}/volumes/kubernetes.io~csi/${getClaimVolumeName(pod.application.id)}/mount`,
    }));

function formatMountCells({ device, bytes, availableBytes, path }: Mount): readonly string[] {
  const gigabytes = (count: number) => (count / 1e9).toFixed(2);
  const used = (100 - (100 * availableBytes) / bytes).toFixed(2);
  return [device, gigabytes(bytes), gigabytes(bytes - availableBytes), gigabytes(availableBytes), `${used}%`, path];
}
