import { getPartitionDevice, listSimulatedDisks, listSystemPartitions, listUserDisks } from './disks.ts';
import { humanBytes } from './go-format.ts';
import { type Resource, type ResourcesByType, sinceBoot } from './resource-specs.ts';
import type { AttachedDisk, Disk } from './scenario.ts';
import type { NodeState } from './world-state.ts';

export const diskResources: ResourcesByType = {
  disks: (state) => listSimulatedDisks(state).map((disk) => diskResource(state, disk)),
  systemdisks: (state) => {
    const diskID = systemDiskName(state);
    return diskID === '' ? [] : [sinceBoot(state, 'system-disk', { devPath: `/dev/${diskID}`, diskID })];
  },
  volumestatuses: volumeStatuses,
  discoveredvolumes: discoveredVolumes,
  mountstatuses: mountStatuses,
};

/** Talos identifies the system disk by its META partition, even one left from an old installation. */
function systemDiskName({ node, installed }: NodeState): string {
  if (installed.systemDisk !== '' || !node.hardware) return installed.systemDisk;
  return node.hardware.disks.find(({ partitions }) => partitions.some(({ name }) => name === 'META'))?.id ?? '';
}

function diskResource(state: NodeState, disk: Disk): Resource {
  const { id, bytes, isReadOnly, isRotational, busPath, model, serial, wwid, transport } = disk;
  const knownFields = Object.entries({ model, serial, transport, wwid }).filter(([, value]) => value !== '');
  const spec = {
    bus_path: busPath,
    cdrom: false,
    dev_path: `/dev/${id}`,
    io_size: 512,
    pretty_size: humanBytes(bytes),
    readonly: isReadOnly,
    sector_size: 512,
    size: bytes,
    sub_system: '/sys/class/block',
    ...(isRotational ? { rotational: true } : {}),
    ...Object.fromEntries(knownFields),
  };
  return sinceBoot(state, id, spec);
}

/** The volumes are sorted by name. A bootloader's own partitions are not Talos volumes. */
function volumeStatuses(state: NodeState): readonly Resource[] {
  const { installed } = state;
  if (installed.systemDisk === '') return [];
  const volumes = ['EFI', 'EPHEMERAL', 'META', 'STATE'];
  const own = listSystemPartitions(installed)
    .filter(({ label }) => volumes.includes(label))
    .toSorted((a, b) => (a.label < b.label ? -1 : 1))
    .map((partition) => {
      const { label, index, bytes } = partition;
      const location = `/dev/${getPartitionDevice(installed, partition)}`;
      const spec = {
        ...getEncryptionFields(state, label),
        location,
        parentLocation: `/dev/${installed.systemDisk}`,
        partitionIndex: index,
        phase: 'ready',
        prettySize: humanBytes(bytes),
        size: bytes,
        type: 'partition',
      };
      return sinceBoot(state, label, spec);
    });
  if (!state.has('volume-failed')) return own;
  const errorMessage =
    'no disks matched for volume (1 matched selector): 1 have not enough space, 0 have wrong format, 0 have other issues';
  return [...own, sinceBoot(state, 'u-data', { errorMessage, phase: 'failed', type: 'partition' })];
}

/** The result is empty for an unencrypted volume, and always in the recordings. */
function getEncryptionFields({ life, installed }: NodeState, label: string): Readonly<Record<string, unknown>> {
  const isEncrypted = life && installed.encryptionKey && (label === 'STATE' || label === 'EPHEMERAL');
  return isEncrypted ? { configuredEncryptionKeys: [installed.encryptionKey], encryptionProvider: 'luks2' } : {};
}

function discoveredVolumes(state: NodeState): readonly Resource[] {
  const { installed, node } = state;
  const disk = installed.systemDisk;
  const attached = (node.hardware?.disks ?? []).filter(({ id }) => id !== disk);
  if (disk === '') return attached.flatMap((one) => attachedVolumes(state, one));
  const partitions = listSystemPartitions(installed).map((partition) => {
    const { index, label, content, bytes } = partition;
    const rest = {
      parent: disk,
      parent_dev_path: `/dev/${disk}`,
      partition_index: index,
      partition_label: label,
    };
    return discoveredVolume(state, { id: getPartitionDevice(installed, partition), content, bytes }, rest);
  });
  if (node.hardware) return [...partitions, ...attached.flatMap((one) => attachedVolumes(state, one))];
  const whole = listUserDisks(state).map(({ id, bytes }) =>
    discoveredVolume(state, { id, content: 'bluestore', bytes }, null),
  );
  return [...partitions, ...whole];
}

/** Lists the contents of a disk that the current Talos installation did not write. */
function attachedVolumes(state: NodeState, { id, bytes, content, partitions }: AttachedDisk) {
  return [
    discoveredVolume(state, { id, content, bytes }, null),
    ...partitions.map(({ name, label, ...partition }, at) => {
      const device = /\d$/.test(id) ? `${id}p${at + 1}` : `${id}${at + 1}`;
      return discoveredVolume(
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
  /** This is a device name such as "sdb1". */
  readonly id: string;
  readonly content: string;
  readonly bytes: number;
  /** This is the file system's label, if it has one. */
  readonly label?: string;
}

/** @param partition - the partition's parent, index and label, or null for a whole disk */
function discoveredVolume(
  state: NodeState,
  { id, content, bytes, label }: VolumeInfo,
  partition: Readonly<Record<string, string | number>> | null,
): Resource {
  const type = partition === null ? 'disk' : 'partition';
  const spec = {
    dev_path: `/dev/${id}`,
    device_path: '',
    io_size: 512,
    name: content,
    offset: 0,
    pretty_size: humanBytes(bytes),
    probed_size: bytes,
    sector_size: 512,
    size: bytes,
    type,
    ...(label === undefined ? {} : { label }),
    ...partition,
  };
  return sinceBoot(state, id, spec);
}

function mountStatuses(state: NodeState): readonly Resource[] {
  const places = { EPHEMERAL: '/var', STATE: '/system/state' };
  return Object.entries(places).map(([label, target]) => {
    const partition = listSystemPartitions(state.installed).find((one) => one.label === label);
    const source = partition ? `/dev/${getPartitionDevice(state.installed, partition)}` : '';
    return sinceBoot(state, label, { encrypted: false, filesystemType: 'xfs', options: [], source, target });
  });
}
