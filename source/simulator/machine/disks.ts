import type { AttachedDisk, SimulatedDisk } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { seededHex, seededRandom } from '../seeded-random.ts';
import type { EffectiveInstallation } from '../upgrade/effective-installation.ts';

export interface SystemPartition {
  /** The index starts at 1. */
  readonly index: number;
  /** A label such as "EPHEMERAL". */
  readonly label: string;
  /** This is Talos's name for the content, or empty if Talos does not recognise it. */
  readonly content: string;
  readonly bytes: number;
  /** A device name such as "nvme0n1". */
  readonly disk: string;
}

const mebibyte = 1_048_576;

/** Returns the partitions that Talos creates, for GRUB or for a UKI. */
export function listPartitions({
  systemDisk,
  ephemeralDisk,
  bootedWithUki,
  bootVolumeBytes,
  ephemeral,
}: EffectiveInstallation): readonly SystemPartition[] {
  const efi = (bytes: number) => ({ label: 'EFI', content: 'vfat', bytes });
  const boot = bootedWithUki
    ? [efi(bootVolumeBytes)]
    : [
        efi(100 * mebibyte),
        { label: 'BIOS', content: '', bytes: mebibyte },
        { label: 'BOOT', content: 'xfs', bytes: bootVolumeBytes },
      ];
  const data = { label: 'EPHEMERAL', content: 'xfs', bytes: ephemeral.totalBytes };
  const system = [
    ...boot,
    { label: 'META', content: 'talosmeta', bytes: mebibyte },
    { label: 'STATE', content: 'xfs', bytes: 100 * mebibyte },
  ];
  const placeOn = (disk: string, partitions: readonly (typeof data)[]) =>
    partitions.map((partition, at) => ({ index: at + 1, disk, ...partition }));
  if (ephemeralDisk === undefined) return placeOn(systemDisk, [...system, data]);
  const photos = { label: 'u-photos', content: 'xfs', bytes: 500_000 * mebibyte };
  return [...placeOn(systemDisk, system), ...placeOn(ephemeralDisk, [data, photos])];
}

/** Returns a device name such as "nvme0n1p4" or "sda4". */
export function getPartitionDevice({ disk, index }: SystemPartition): string {
  return /\d$/.test(disk) ? `${disk}p${index}` : `${disk}${index}`;
}

/** A file system gets a new UUID when it is made again. `name` is a partition's label or a disk's path. */
export function getFileSystemUuid({ node, wipes }: Pick<NodeState, 'node' | 'wipes'>, name: string): string {
  const count = wipes.filter((wiped) => wiped === name).length;
  const digits = seededHex(node.address, name);
  return `${digits}-0000-4000-8000-${String(count).padStart(12, '0')}`;
}

const diskModelsByPrefix = {
  nvme: { model: 'Samsung SSD 980 PRO 1TB', bytes: 1_000_204_886_016, transport: 'nvme' },
  sd: { model: 'CT500MX500SSD1', bytes: 500_107_862_016, transport: 'sata' },
  vd: { model: '', bytes: 274_877_906_944, transport: 'virtio' },
} as const;

/** The total size of all partitions except EPHEMERAL. */
const systemPartitionBytes = 2_400_000_000;

const loopDeviceFields = { bytes: 78_643_200, isReadOnly: true, busPath: '/virtual' } as const;
const emptyDiskIdentity = { model: '', serial: '', wwid: '', transport: '' } as const;

/** Lists the mounted images first, then the system disk, then the user's disks. */
export function listSimulatedDisks(
  state: Pick<NodeState, 'node' | 'installed' | 'hasVaryingLoad'>,
): readonly SimulatedDisk[] {
  const images = ['loop0', 'loop1', 'loop2'].map((id) => ({ id, ...loopDeviceFields, ...emptyDiskIdentity }));
  const attached = state.node.hardware?.disks;
  if (attached) return [...images, ...attached.map(toSimulatedDisk)];
  return [...images, getSimulatedSystemDisk(state), ...listUserDisks(state)];
}

function toSimulatedDisk({ content: _, partitions: __, ...disk }: AttachedDisk): SimulatedDisk {
  return { isReadOnly: false, ...disk };
}

/** Lists the disks for Kubernetes storage. They appear only with `life` on, as the recorded machines had none. */
export function listUserDisks({
  node,
  installed,
  hasVaryingLoad,
}: Pick<NodeState, 'node' | 'installed' | 'hasVaryingLoad'>): readonly SimulatedDisk[] {
  if (node.hardware) return node.hardware.disks.filter(({ id }) => id !== installed.systemDisk).map(toSimulatedDisk);
  return (hasVaryingLoad || installed.hasUuids ? (installed.userDisks ?? []) : []).map((id) => ({
    id,
    model: 'WDC WD20EFZX-68A',
    bytes: 2_000_398_934_016,
    transport: 'sata',
    isReadOnly: false,
    isRotational: true,
    busPath: '/pci0000:00/0000:00:17.0/ata3/host2/target2:0:0/2:0:0:0',
    serial: `WD-${seededRandom(node.address, id).toString(36).toUpperCase()}`,
    wwid: `naa.50014ee2${seededHex(node.address, id, 'wwid')}`,
  }));
}

export function getSimulatedSystemDisk({ node, installed }: Pick<NodeState, 'node' | 'installed'>): SimulatedDisk {
  const { systemDisk: id, ephemeral } = installed;
  const attached = node.hardware?.disks.find((disk) => disk.id === id);
  if (attached) return toSimulatedDisk(attached);
  const kind = id.startsWith('nvme')
    ? diskModelsByPrefix.nvme
    : id.startsWith('vd')
      ? diskModelsByPrefix.vd
      : diskModelsByPrefix.sd;
  const digits = (field: string) => seededHex(node.address, field);
  return {
    ...kind,
    id,
    bytes: Math.max(kind.bytes, ephemeral.totalBytes + systemPartitionBytes),
    isReadOnly: false,
    busPath: '/pci0000:00/0000:00:01.2/0000:02:00.0',
    serial: `${digits('serial')}${digits('number').slice(0, 2)}`.toUpperCase(),
    wwid: `eui.0025${digits('wwid')}${digits('name').slice(0, 4)}`,
  };
}
