import type { AttachedDisk, SimulatedDisk } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import {
  getFileSystemUuid,
  getPartitionDevice,
  listPartitions,
  listSimulatedDisks,
  listUserDisks,
} from '../machine/disks.ts';
import { humanizeBytes } from '../output/go-format.ts';
import { buildUnchangedResource, type ResourceBuildersByType, type SimulatedResource } from './resource-specs.ts';

export const diskResourcesByType: ResourceBuildersByType = {
  disks: (state) => listSimulatedDisks(state).map((disk) => toDiskResource(state, disk)),
  systemdisks: (state) => {
    const diskID = findSystemDiskName(state);
    return diskID === '' ? [] : [buildUnchangedResource(state, 'system-disk', { devPath: `/dev/${diskID}`, diskID })];
  },
  volumestatuses: listVolumeStatuses,
  discoveredvolumes: listDiscoveredVolumes,
  mountstatuses: listMountStatuses,
};

/** Talos identifies the system disk by its META partition, even one left from an old installation. */
function findSystemDiskName({ node, installed }: NodeState): string {
  if (installed.systemDisk !== '' || !node.hardware) return installed.systemDisk;
  return node.hardware.disks.find(({ partitions }) => partitions.some(({ name }) => name === 'META'))?.id ?? '';
}

function toDiskResource(state: NodeState, disk: SimulatedDisk): SimulatedResource {
  const { id, bytes, isReadOnly, isRotational, busPath, model, serial, wwid, transport } = disk;
  const knownFields = Object.entries({ model, serial, transport, wwid }).filter(([, value]) => value !== '');
  const spec = {
    bus_path: busPath,
    cdrom: false,
    dev_path: `/dev/${id}`,
    io_size: 512,
    pretty_size: humanizeBytes(bytes),
    readonly: isReadOnly,
    sector_size: 512,
    size: bytes,
    sub_system: '/sys/class/block',
    ...(isRotational ? { rotational: true } : {}),
    ...Object.fromEntries(knownFields),
  };
  return buildUnchangedResource(state, id, spec);
}

/** The volumes are sorted by name. A bootloader's own partitions are not Talos volumes. */
function listVolumeStatuses(state: NodeState): readonly SimulatedResource[] {
  const { installed } = state;
  if (installed.systemDisk === '') return [];
  const volumes = ['EFI', 'EPHEMERAL', 'META', 'STATE', 'u-photos'];
  const systemVolumes = listPartitions(installed)
    .filter(({ label }) => volumes.includes(label))
    .toSorted((a, b) => (a.label < b.label ? -1 : 1))
    .map((partition) => {
      const { label, index, bytes, disk } = partition;
      const location = `/dev/${getPartitionDevice(partition)}`;
      const spec = {
        ...getEncryptionFields(state, label),
        location,
        parentLocation: `/dev/${disk}`,
        partitionIndex: index,
        phase: 'ready',
        prettySize: humanizeBytes(bytes),
        size: bytes,
        type: 'partition',
        ...getUuidField(state, label),
      };
      return buildUnchangedResource(state, label, spec);
    });
  if (!state.has('volume-failed')) return systemVolumes;
  const errorMessage =
    'no disks matched for volume (1 matched selector): 1 have not enough space, 0 have wrong format, 0 have other issues';
  return [
    ...systemVolumes,
    buildUnchangedResource(state, 'u-data', { errorMessage, phase: 'failed', type: 'partition' }),
  ];
}

/** Returns no fields for an unencrypted volume, or with `life` off, as the recorded machines reported none. */
function getEncryptionFields(
  { hasVaryingLoad, installed }: NodeState,
  label: string,
): Readonly<Record<string, unknown>> {
  const isEncrypted = hasVaryingLoad && installed.encryptionKey && (label === 'STATE' || label === 'EPHEMERAL');
  return isEncrypted ? { configuredEncryptionKeys: [installed.encryptionKey], encryptionProvider: 'luks2' } : {};
}

const getUuidField = (state: NodeState, name: string) =>
  state.hasVaryingLoad || state.installed.hasUuids ? { uuid: getFileSystemUuid(state, name) } : {};

function listDiscoveredVolumes(state: NodeState): readonly SimulatedResource[] {
  const { installed, node } = state;
  const disk = installed.systemDisk;
  const attached = (node.hardware?.disks ?? []).filter(({ id }) => id !== disk);
  if (disk === '') return attached.flatMap((attachedDisk) => listAttachedVolumes(state, attachedDisk));
  const partitions = listPartitions(installed).map((partition) => {
    const { index, label, content, bytes } = partition;
    const rest = {
      parent: partition.disk,
      parent_dev_path: `/dev/${partition.disk}`,
      partition_index: index,
      partition_label: label,
    };
    return toDiscoveredVolume(state, { id: getPartitionDevice(partition), content, bytes }, rest);
  });
  if (node.hardware)
    return [...partitions, ...attached.flatMap((attachedDisk) => listAttachedVolumes(state, attachedDisk))];
  const wholeDisks = listUserDisks(state).map(({ id, bytes }) => {
    const path = `/dev/${id}`;
    const content = state.wipes.includes(path)
      ? { content: '' }
      : { content: 'bluestore', ...getUuidField(state, path) };
    return toDiscoveredVolume(state, { id, bytes, ...content }, null);
  });
  return [...partitions, ...wholeDisks];
}

/** Lists the volumes on a disk other than the current Talos installation's system disk. */
function listAttachedVolumes(state: NodeState, { id, bytes, content, partitions }: AttachedDisk) {
  return [
    toDiscoveredVolume(state, { id, content, bytes }, null),
    ...partitions.map(({ name, label, ...partition }, at) => {
      const device = /\d$/.test(id) ? `${id}p${at + 1}` : `${id}${at + 1}`;
      return toDiscoveredVolume(
        state,
        { id: device, ...partition, ...(label !== undefined && { label }) },
        {
          parent: id,
          parent_dev_path: `/dev/${id}`,
          partition_index: at + 1,
          partition_label: name ?? '',
        },
      );
    }),
  ];
}

interface VolumeInfo {
  /** A device name such as "sdb1". */
  readonly id: string;
  readonly content: string;
  readonly bytes: number;
  readonly label?: string;
  readonly uuid?: string;
}

/** @param partition - the partition's parent, index and label, or null for a whole disk */
function toDiscoveredVolume(
  state: NodeState,
  { id, content, bytes, label, uuid }: VolumeInfo,
  partition: Readonly<Record<string, string | number>> | null,
): SimulatedResource {
  const type = partition === null ? 'disk' : 'partition';
  const spec = {
    dev_path: `/dev/${id}`,
    device_path: '',
    io_size: 512,
    name: content,
    offset: 0,
    pretty_size: humanizeBytes(bytes),
    probed_size: bytes,
    sector_size: 512,
    size: bytes,
    type,
    ...(label === undefined ? {} : { label }),
    ...(uuid && { uuid }),
    ...partition,
  };
  return buildUnchangedResource(state, id, spec);
}

function listMountStatuses(state: NodeState): readonly SimulatedResource[] {
  const mountPoints = { EPHEMERAL: '/var', STATE: '/system/state' };
  return Object.entries(mountPoints).map(([label, target]) => {
    const partition = listPartitions(state.installed).find((systemPartition) => systemPartition.label === label);
    const source = partition ? `/dev/${getPartitionDevice(partition)}` : '';
    return buildUnchangedResource(state, label, {
      encrypted: false,
      filesystemType: 'xfs',
      options: [],
      source,
      target,
    });
  });
}
