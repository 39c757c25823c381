import type { FileSystem } from './file-systems.ts';
import { isContainer, type NodeRecord } from './node.ts';
import { compareNames } from './order.ts';

export interface Disk {
  /** The kernel's name, e.g. "nvme0n1". */
  readonly id: string;
  /** E.g. "/dev/nvme0n1". */
  readonly path: string;
  readonly model: string | null;
  readonly serial: string | null;
  readonly wwid: string | null;
  /** Where it is attached, e.g. "/pci0000:00/…". */
  readonly busPath: string | null;
  /** Talos before 1.8 rounds to two or three digits; null if not reported. */
  readonly bytes: number | null;
  /** "nvme", "sata", "usb", "virtio"; before Talos 1.8 "nvme", "ssd", "hdd", …; null if not reported. */
  readonly transport: string | null;
  /** null if not reported: before Talos 1.8 see `transport`. */
  readonly rotational: boolean | null;
  readonly readOnly: boolean;
  /** Missing unless it is an optical drive. */
  readonly isCdrom?: true;
  /** Ids of the underlying disks of a RAID, LVM or LUKS device; empty for a physical disk. */
  readonly madeOf: readonly string[];
}

/** A partition, or a whole disk with a file system. */
export interface Partition {
  /** E.g. "/dev/nvme0n1p4". */
  readonly path: string;
  /** Path of the disk it is on; null if it is a disk itself. */
  readonly parent: string | null;
  readonly label: string | null;
  /** E.g. "xfs", "vfat", "luks"; null if the content is unknown. */
  readonly content: string | null;
  readonly bytes: number | null;
}

/** A Talos volume: EPHEMERAL, STATE, … and user volumes. */
export interface VolumeStatus {
  readonly name: string;
  /** "ready", "waiting", "failed", "missing", … */
  readonly phase: string;
  /** "partition", "disk", "directory", "symlink", "tmpfs", …; null if not reported. */
  readonly type: string | null;
  /** The path of the partition or disk; null if it has none (yet). */
  readonly path: string | null;
  /** The mounted device, which differs from `path` for an encrypted volume; null if not reported. */
  readonly device: string | null;
  readonly bytes: number | null;
  /** The encryption it was unlocked with, e.g. "luks2"; null if not encrypted or not unlocked. */
  readonly encryption: string | null;
  /** Why it failed; null if it did not. */
  readonly error: string | null;
  /** When its state changed last, by the machine's clock, in ms since the epoch; null or missing if unknown. */
  readonly changedAt?: number | null;
}

/** What a disk says of itself (SMART), from Talos 1.15 on. */
export interface DiskHealth {
  /** The id of the disk. */
  readonly id: string;
  readonly isHealthy: boolean;
  /** Why it is not healthy, or was not asked; null if there is nothing to say. */
  readonly message: string | null;
  /** In degrees Celsius; null if not reported. */
  readonly temperature: number | null;
  /** How much of its expected life is used up, in percent; null if not reported. */
  readonly wornPercent: number | null;
  readonly hoursOn: number | null;
}

export interface DiskVolume {
  readonly path: string;
  /** The Talos volume name, otherwise the partition label; null if neither exists. */
  readonly name: string | null;
  /** The Talos phase; null if it is not a Talos volume. */
  readonly phase: string | null;
  readonly content: string | null;
  readonly bytes: number | null;
  /** null if not mounted. */
  readonly fileSystem: FileSystem | null;
}

export interface DiskView extends Disk {
  /** Talos is installed on it. */
  readonly isSystem: boolean;
  /** null if this Talos does not report volumes (before 1.8) or reading failed. */
  readonly volumes: readonly DiskVolume[] | null;
  /** Missing if it is not reported. */
  readonly health?: DiskHealth;
}

/** Everything a node reports about its disks; null for anything that could not be read. */
export interface DiskReadings {
  readonly disks: readonly Disk[];
  /** The id of the disk. */
  readonly systemDisk: string | null;
  readonly partitions: readonly Partition[] | null;
  readonly volumes: readonly VolumeStatus[] | null;
  readonly fileSystems: readonly FileSystem[] | null;
  readonly health?: readonly DiskHealth[] | null;
}

function volumeOf(partition: Partition, { volumes, fileSystems }: DiskReadings): DiskVolume {
  const { path, label, content, bytes } = partition;
  const volume = volumes?.find((one) => one.path === path);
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
const isLoop = ({ id }: Disk): boolean => /^loop\d+$/.test(id);

/** Sort by length first, so that sdaa comes after sdz. */
const counted = (id: string): string =>
  id.replace(/^([hsv]d|xvd)([a-z]+)$/, (_, kind: string, letters: string) => kind + letters.length + letters);

/**
 * Every disk with its volumes, in kernel order. The kernel also shows an unlocked encrypted volume as a disk; that one
 * is left out.
 */
export function viewDisks(readings: DiskReadings): readonly DiskView[] {
  const { disks, systemDisk, partitions, volumes } = readings;
  const isInner = ({ path }: Disk): boolean =>
    volumes?.some((volume) => volume.device === path && volume.path !== path) === true;
  return disks
    .filter((disk) => !isLoop(disk) && !isInner(disk))
    .toSorted((a, b) => compareNames(counted(a.id), counted(b.id)))
    .map((disk) => {
      const own = partitions
        ?.filter(({ path, parent }) => (parent ?? path) === disk.path)
        .toSorted((a, b) => compareNames(a.path, b.path));
      // A whole disk is listed next to its partitions. The partitions already show its content.
      const parts = own?.filter(({ parent, content }) => parent !== null || (own.length === 1 && content !== null));
      const health = readings.health?.find(({ id }) => id === disk.id);
      return {
        ...disk,
        ...(health && { health }),
        isSystem: disk.id === systemDisk,
        volumes: parts?.map((partition) => volumeOf(partition, readings)) ?? null,
      };
    });
}

/** Space outside all partitions, in bytes; null if there is none or it is unknown. */
export function unpartitioned({ path, bytes, volumes }: DiskView): number | null {
  const partitions = volumes?.filter((volume) => volume.path !== path) ?? [];
  if (bytes === null || partitions.length === 0) return null;
  return Math.max(0, bytes - partitions.reduce((sum, one) => sum + (one.bytes ?? 0), 0));
}

/** One or both image caches may be missing (internal/app/machined/pkg/controllers/cri/image_cache_config.go). */
const mayBeMissing = /^IMAGECACHE-/;

export function isTroubled({ name, phase, error }: VolumeStatus): boolean {
  if (error !== null) return true;
  return phase !== 'ready' && !(phase === 'missing' && mayBeMissing.test(name));
}

/** A container has no disk of its own, so Talos waits for META there without end. */
export const isNeverThere = (node: NodeRecord, { name }: VolumeStatus): boolean => name === 'META' && isContainer(node);
