import { compareNames } from '../../base/order.ts';
import type { FileSystem } from '../../talos/file-systems.ts';
import { isContainerNode, type NodeRecord } from './node.ts';

export interface Disk {
  /** The kernel's name, e.g. "nvme0n1". */
  readonly id: string;
  /** An example is "/dev/nvme0n1". */
  readonly path: string;
  readonly model: string | null;
  readonly serial: string | null;
  readonly wwid: string | null;
  /** The bus path shows where the disk is attached, e.g. "/pci0000:00/…". */
  readonly busPath: string | null;
  /** Null if not reported. Talos before 1.8 rounds it to two or three digits. */
  readonly bytes: number | null;
  /** This is "nvme", "sata", "usb" or "virtio" (before Talos 1.8 "nvme", "ssd", "hdd", …), or null if not reported. */
  readonly transport: string | null;
  /** Null if not reported. Before Talos 1.8, use `transport` instead. */
  readonly rotational: boolean | null;
  readonly readOnly: boolean;
  readonly isCdrom?: true;
  /** The IDs of the disks under a RAID, LVM or LUKS device. The list is empty for a physical disk. */
  readonly madeOf: readonly string[];
}

/** A partition, or a whole disk with a file system. */
export interface Partition {
  /** An example is "/dev/nvme0n1p4". */
  readonly path: string;
  /** The path of the containing disk, or null if this is a whole disk. */
  readonly parent: string | null;
  readonly label: string | null;
  /** The content type, e.g. "xfs", "vfat" or "luks", or null if unknown. */
  readonly content: string | null;
  readonly bytes: number | null;
}

/** A Talos volume such as EPHEMERAL, STATE or a user volume. */
export interface VolumeStatus {
  readonly name: string;
  /** Examples are "ready", "waiting", "failed" and "missing". */
  readonly phase: string;
  /** Examples are "partition", "disk", "directory", "symlink" and "tmpfs". It is null if not reported. */
  readonly type: string | null;
  /** The path of the partition or disk, or null if the volume has none yet. */
  readonly path: string | null;
  /** The mounted device, which differs from `path` for an encrypted volume, or null if not reported. */
  readonly device: string | null;
  readonly bytes: number | null;
  /** The encryption provider, e.g. "luks2", or null if the volume is unencrypted or still locked. */
  readonly encryption: string | null;
  readonly error: string | null;
  /** The name of the volume that holds this directory or overlay. */
  readonly parent?: string;
  /** The time of the last state change by the machine's clock, in ms since the epoch, if known. */
  readonly changedAt?: number | null;
}

/** A disk's SMART data, which Talos reports from 1.15 on. */
export interface DiskHealth {
  readonly id: string;
  readonly isHealthy: boolean;
  /** The reason why the disk is unhealthy or was not queried, if any. */
  readonly message: string | null;
  /** The unit is degrees Celsius. */
  readonly temperature: number | null;
  /** The percentage of the disk's expected life that is used up, or null if not reported. */
  readonly wornPercent: number | null;
  readonly hoursOn: number | null;
}

export interface DiskVolume {
  readonly path: string;
  /** The Talos volume name, otherwise the partition label, or null if neither exists. */
  readonly name: string | null;
  /** Null if the partition is not a Talos volume. */
  readonly phase: string | null;
  readonly content: string | null;
  readonly bytes: number | null;
  /** Null if the volume is not mounted. */
  readonly fileSystem: FileSystem | null;
}

export interface DiskView extends Disk {
  readonly isSystem: boolean;
  /** Null if the read failed, or if Talos does not report volumes (before 1.8). */
  readonly volumes: readonly DiskVolume[] | null;
  readonly health?: DiskHealth;
}

/** Everything that a node reports about its disks. A field is null if it could not be read. */
export interface DiskReadings {
  readonly disks: readonly Disk[];
  /** The ID of the disk that Talos is installed on. */
  readonly systemDisk: string | null;
  readonly partitions: readonly Partition[] | null;
  readonly volumes: readonly VolumeStatus[] | null;
  readonly fileSystems: readonly FileSystem[] | null;
  readonly health?: readonly DiskHealth[] | null;
}

function toDiskVolume(partition: Partition, { volumes, fileSystems }: DiskReadings): DiskVolume {
  const { path, label, content, bytes } = partition;
  const volume = volumes?.find((candidate) => candidate.path === path);
  const fileSystem = fileSystems?.find(({ device }) => device === path || device === volume?.device);
  return {
    path,
    name: volume?.name ?? label,
    phase: volume?.phase ?? null,
    content,
    bytes,
    fileSystem: fileSystem ?? null,
  };
}

/** Loop devices hold parts of Talos itself, so leave them out. */
const isLoopDevice = ({ id }: Disk): boolean => /^loop\d+$/.test(id);

/** Sort by length first, so that sdaa comes after sdz. */
const toDiskSortKey = (id: string): string =>
  id.replace(/^([hsv]d|xvd)([a-z]+)$/, (_, kind: string, letters: string) => kind + letters.length + letters);

/**
 * Lists every disk with its volumes, in kernel order. Unlocked encrypted volumes are omitted, although the kernel also
 * shows them as disks.
 */
export function buildDiskViews(readings: DiskReadings): readonly DiskView[] {
  const { disks, systemDisk, partitions, volumes } = readings;
  const isInner = ({ path }: Disk): boolean =>
    volumes?.some((volume) => volume.device === path && volume.path !== path) === true;
  return disks
    .filter((disk) => !isLoopDevice(disk) && !isInner(disk))
    .toSorted((a, b) => compareNames(toDiskSortKey(a.id), toDiskSortKey(b.id)))
    .map((disk) => {
      const own = partitions
        ?.filter(({ path, parent }) => (parent ?? path) === disk.path)
        .toSorted((a, b) => compareNames(a.path, b.path));
      // The entry for the whole disk is kept only if the disk has content but no partitions.
      const parts = own?.filter(({ parent, content }) => parent !== null || (own.length === 1 && content !== null));
      const health = readings.health?.find(({ id }) => id === disk.id);
      return {
        ...disk,
        ...(health && { health }),
        isSystem: disk.id === systemDisk,
        volumes: parts?.map((partition) => toDiskVolume(partition, readings)) ?? null,
      };
    });
}

/** Returns null if the disk has no partitions or its size is unknown. */
export function getUnpartitionedBytes({ path, bytes, volumes }: DiskView): number | null {
  const partitions = volumes?.filter((volume) => volume.path !== path) ?? [];
  if (bytes === null || partitions.length === 0) return null;
  return Math.max(0, bytes - partitions.reduce((sum, volume) => sum + (volume.bytes ?? 0), 0));
}

/** One or both image caches may be missing (internal/app/machined/pkg/controllers/cri/image_cache_config.go). */
const optionalVolumePattern = /^IMAGECACHE-/;

export function hasVolumeProblem({ name, phase, error }: VolumeStatus): boolean {
  if (error !== null) return true;
  return phase !== 'ready' && !(phase === 'missing' && optionalVolumePattern.test(name));
}

/** A container has no disk of its own, so Talos waits for META forever. */
export const isContainerMetaVolume = (node: NodeRecord, { name }: VolumeStatus): boolean =>
  name === 'META' && isContainerNode(node);
