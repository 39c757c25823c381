import * as z from 'zod';
import { momentOf } from '../../domain/age.ts';
import type { Disk, DiskHealth, Partition, VolumeStatus } from '../../domain/disks.ts';
import type { Mount } from '../../domain/file-systems.ts';
import type { EphemeralRoom, OwnVolume, Room } from '../../domain/preflight/survey.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { readSize } from './etcd.ts';
import { messageText, type ResourceReader, text } from './resources.ts';
import type { Row } from './table.ts';

const optional = z
  .string()
  .nullish()
  .transform((value) => (value ? sanitizeLine(value) : null));
const optionalMessage = messageText.nullish().transform((value) => value || null);
const size = z.number().nonnegative().nullish();

const diskSpec = z.object({
  dev_path: text,
  model: optional,
  serial: optional,
  wwid: optional,
  bus_path: optional,
  transport: optional,
  size,
  readonly: z.boolean().nullish(),
  cdrom: z.boolean().nullish(),
  rotational: z.boolean().nullish(),
  // pkg/machinery/resources/block/disk.go
  secondary_disks: z.array(text).nullish(),
});

/** `get disks` (Talos 1.8 and newer). */
export const readDisks: ResourceReader<readonly Disk[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const told = diskSpec.parse(spec);
    return {
      id: sanitizeLine(String(metadata.id)),
      path: told.dev_path,
      model: told.model,
      serial: told.serial,
      wwid: told.wwid,
      busPath: told.bus_path,
      bytes: told.size ?? null,
      transport: told.transport,
      // What is false is left out.
      rotational: told.rotational ?? false,
      readOnly: told.readonly ?? false,
      ...(told.cdrom && { isCdrom: true }),
      madeOf: told.secondary_disks ?? [],
    };
  });

/** No odd one hides that a disk fails. */
const figure = size.catch(null);

// What is 0 is left out. The fields are those of pkg/machinery/resources/block/smart_status.go.
const healthSpec = z.object({
  // Its name differs between sources of the betas.
  device_type: optional,
  dev_type: optional,
  healthy: z.boolean(),
  message: optionalMessage,
  temperature: figure,
  power_on_hours: figure,
  percent_used: figure,
});

/** `get smartstatuses` (Talos 1.15 and newer). */
export const readDiskHealth: ResourceReader<readonly DiskHealth[]> = (resources) =>
  resources.flatMap(({ metadata, spec }) => {
    const { data: told } = healthSpec.safeParse(spec);
    // The health of this disk is unknown then, not that of the others.
    if (!told) return [];
    return {
      id: sanitizeLine(String(metadata.id)),
      isHealthy: told.healthy,
      message: told.message,
      temperature: told.temperature ?? null,
      wornPercent: told.percent_used ?? ((told.dev_type ?? told.device_type) === 'nvme' ? 0 : null),
      hoursOn: told.power_on_hours ?? null,
    };
  });

/** `get systemdisk` (Talos 1.8 and newer): the id of the disk; null where Talos is not installed. */
export const readSystemDisk: ResourceReader<string | null> = ([resource]) =>
  resource ? z.object({ diskID: text }).parse(resource.spec).diskID : null;

const partitionSpec = z.object({
  dev_path: text,
  parent_dev_path: optional,
  partition_label: optional,
  name: optional,
  size,
});

/** `get discoveredvolumes` (Talos 1.8 and newer): partitions and whole disks, with what is in them. */
export const readPartitions: ResourceReader<readonly Partition[]> = (resources) =>
  resources.map(({ spec }) => {
    const told = partitionSpec.parse(spec);
    return {
      path: told.dev_path,
      parent: told.parent_dev_path,
      label: told.partition_label,
      content: told.name,
      bytes: told.size ?? null,
    };
  });

const volumeSpec = z.object({
  phase: text,
  type: optional,
  location: optional,
  mountLocation: optional,
  size,
  encryptionProvider: optional,
  errorMessage: optionalMessage,
});

/** `get volumestatus` (Talos 1.8 and newer). Some have no place of their own: folders, symbolic links. */
export const readVolumes: ResourceReader<readonly VolumeStatus[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const told = volumeSpec.parse(spec);
    return {
      name: sanitizeLine(String(metadata.id)),
      phase: told.phase,
      type: told.type,
      path: told.location,
      device: told.mountLocation,
      bytes: told.size ?? null,
      encryption: told.encryptionProvider,
      error: told.errorMessage,
      changedAt: momentOf(metadata.updated),
    };
  });

/** A disk, and whether Talos is installed on it. */
interface DiskRow {
  readonly disk: Disk;
  readonly isSystem: boolean;
}

function told(cell: string | undefined): string | null {
  const word = sanitizeLine(cell ?? '');
  return word === '' || word === '-' ? null : word;
}

/** What `talosctl disks` tells in one table. */
export interface DiskTable {
  readonly disks: readonly Disk[];
  /** The id of the disk that Talos is installed on; null where none is marked. */
  readonly systemDisk: string | null;
}

/** One row of `talosctl disks` (before 1.9); null when it cannot be one. */
export function readDiskRow(row: Row): DiskRow | null {
  const path = sanitizeLine(row.DEV ?? '');
  if (!path.startsWith('/dev/')) return null;
  const type = told(row.TYPE)?.toLowerCase() ?? null;
  return {
    disk: {
      id: path.slice('/dev/'.length),
      path,
      model: told(row.MODEL),
      serial: told(row.SERIAL),
      wwid: told(row.WWID),
      busPath: told(row.BUS_PATH),
      bytes: readSize(row.SIZE ?? ''),
      transport: type === 'unknown' ? null : type,
      rotational: null,
      readOnly: row.READ_ONLY === '*',
      madeOf: [],
    },
    isSystem: row.SYSTEM_DISK === '*',
  };
}

/** The table counts in 10⁹ bytes, to two decimals (cmd/talosctl/cmd/talos/mounts.go). */
const gigabyte = 1e9;

function number(cell: string | undefined, pattern: RegExp): number | null {
  const found = pattern.exec(cell ?? '')?.[1];
  return found === undefined ? null : Number(found);
}

function bytes(cell: string | undefined): number | null {
  const gigabytes = number(cell, /^(\d+\.\d+)$/);
  return gigabytes === null ? null : Math.round(gigabytes * gigabyte);
}

/** One row of `talosctl mounts`; null when it cannot be one. */
export function readMount(row: Row): Mount | null {
  const place = sanitizeLine(row['MOUNTED ON'] ?? '');
  if (place === '') return null;
  return {
    device: sanitizeLine(row.FILESYSTEM ?? ''),
    place,
    totalBytes: bytes(row['SIZE(GB)']),
    availableBytes: bytes(row['AVAILABLE(GB)']),
    usedPercent: number(row['PERCENT USED'], /^(\d+(?:\.\d+)?)%$/),
  };
}

/** Where Talos mounts them (pkg/machinery/constants in its source). */
const ownVolumes: Readonly<Record<string, OwnVolume>> = {
  '/var/lib/etcd': 'ETCD',
  '/var/lib/containerd': 'CRI',
  '/var/lib/kubelet': 'KUBELET',
  '/var/log': 'LOG',
};

/** @throws Error when its numbers cannot be read */
function roomOf({ place, totalBytes, availableBytes }: Mount): Room {
  if (totalBytes === null || availableBytes === null) throw new Error(`the size of ${place}`);
  return { totalBytes, availableBytes };
}

/**
 * The room on EPHEMERAL, which is mounted on /var, and on volumes of their own below it; null where it is not mounted.
 *
 * @throws Error when its numbers cannot be read.
 */
export function ephemeralOf(mounts: readonly Mount[]): EphemeralRoom | null {
  const mount = mounts.find(({ place }) => place === '/var');
  if (!mount) return null;
  const volumes = mounts.flatMap((one) => {
    const name = ownVolumes[one.place];
    // A folder of EPHEMERAL that is mounted once more has no room of its own.
    return name && one.device !== mount.device ? [{ name, ...roomOf(one) }] : [];
  });
  return { ...roomOf(mount), ...(volumes.length > 0 && { volumes }) };
}
