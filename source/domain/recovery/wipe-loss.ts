import { formatBytes } from '../base/bytes.ts';
import type { VolumeStatus } from '../cluster/nodes/disks.ts';
import { joinNodeNames, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { checkPendingConfig } from '../preflight/pending.ts';
import type { DiskUsageTree } from '../tabs/files.ts';
import { getControlPlaneDetails, hasOwnEtcdVolume } from './control-plane-state.ts';
import type { RestoreObservation, RestoreProgress } from './restore-state.ts';

/** Talos and Kubernetes recreate these folders. */
const systemFolderPattern = /^(\.|lib|log|run|cache|tmp|mnt|lib\/(cni|containerd|etcd|kubelet))$/;

const minReportedBytes = 1_000_000;

/** Matches "log", "lib/longhorn" and "mnt/data", but not the folders inside those. */
const topFolderPattern = /^((lib|mnt)\/)?[^/]+$/;

/** Talos mounts the user volume "u-data" at /var/mnt/data. */
const toMountFolder = (volume: VolumeStatus): string => volume.name.replace(/^[a-z]-/, 'mnt/');

/**
 * Lists what else a wipe of EPHEMERAL deletes, largest first, e.g. "/var/lib/longhorn (80 GB)". `DiskUsageTree` covers /var,
 * where user volumes are mounted too, but those on their own partition are not wiped.
 */
export function listFoldersLostInWipe({ folders }: DiskUsageTree, volumes: readonly VolumeStatus[]): readonly string[] {
  const foldersOnOtherPartitions = volumes.filter(({ type }) => type !== 'directory').map(toMountFolder);
  return folders
    .filter(({ name }) => topFolderPattern.test(name) && !systemFolderPattern.test(name))
    .filter(({ name }) => !foldersOnOtherPartitions.includes(name))
    .filter(({ bytes }) => bytes >= minReportedBytes)
    .toSorted((folder, other) => other.bytes - folder.bytes)
    .map(({ name, bytes }) => `/var/${name} (${formatBytes(bytes)})`);
}

/** From Talos 1.14 on, images can have a partition of their own. */
const isImageStoreWiped = (observation: RestoreObservation, node: NodeRecord): boolean =>
  !getControlPlaneDetails(observation, node).volumes?.some(({ name, path }) => name === 'CRI' && path !== null);

function listImagePullWarnings(observation: RestoreObservation, planes: readonly NodeRecord[]): readonly string[] {
  const pulling = planes.filter((node) => isImageStoreWiped(observation, node));
  if (pulling.length === 0) return [];
  const image = pulling
    .map((node) => getControlPlaneDetails(observation, node).etcdImage)
    .find((image) => image !== null);
  return [
    `A wiped machine must pull the etcd image${image ? ` (${image})` : ''} and the Kubernetes images again. Make sure that its registry, mirror and DNS server work without this cluster, or etcd cannot start.`,
  ];
}

/** A wipe reboots the machine with the configuration on its disk, so a staged or trial configuration matters. */
function listPendingConfigWarnings(observation: RestoreObservation, planes: readonly NodeRecord[]): readonly string[] {
  return planes
    .flatMap((node) =>
      checkPendingConfig(getControlPlaneDetails(observation, node).configuration, {
        name: nodeName(node),
        address: node.address,
      }),
    )
    .map(({ reason, remedy }) => `The wipe includes a reboot: ${reason}${remedy === null ? '' : `; ${remedy}`}`);
}

export function describeWipeLosses(
  observation: RestoreObservation,
  { measured }: Pick<RestoreProgress, 'measured'>,
  planes: readonly NodeRecord[],
): readonly string[] {
  const apart = planes.filter((node) => hasOwnEtcdVolume(observation, node));
  const shared = planes.filter((node) => !apart.includes(node));
  const partitionWarnings =
    apart.length === 0
      ? []
      : [`Only the ETCD partition is wiped on ${joinNodeNames(apart)}. Local volumes and images stay.`];
  const rebootWarnings = listPendingConfigWarnings(observation, planes);
  if (shared.length === 0) return [...partitionWarnings, ...rebootWarnings];
  const losses = shared.flatMap((node) => {
    const others = measured.get(node.address);
    if (!others) return [`What else ${nodeName(node)} loses is unknown, because its disk usage could not be read.`];
    return others.length === 0 ? [] : [`${nodeName(node)} also loses ${others.join(', ')}.`];
  });
  return [
    ...partitionWarnings,
    `The restore wipes all of EPHEMERAL on ${joinNodeNames(shared)}: not only etcd, but also local volumes, images and logs. A volume whose replicas are all on wiped control planes (e.g. Longhorn or Rook) loses every replica. The snapshot does not contain volumes.`,
    ...losses,
    ...listImagePullWarnings(observation, shared),
    ...rebootWarnings,
  ];
}
