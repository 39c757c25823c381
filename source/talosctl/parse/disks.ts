import * as z from 'zod';
import { parseTimestamp } from '../../domain/base/age.ts';
import type { Disk, DiskHealth, Partition, VolumeStatus } from '../../domain/cluster/nodes/disks.ts';
import type { DedicatedVolumeName, EphemeralSpace, FileSystemSpace } from '../../domain/preflight/survey.ts';
import type { Mount } from '../../domain/talos/file-systems.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { parseHumanSize } from './etcd.ts';
import { messageOrNullSchema, optionalTextSchema, type ResourceReader, textSchema } from './resources.ts';
import type { TalosctlRow } from './table.ts';

const sizeSchema = z.number().nonnegative().nullish();

const diskSchema = z.object({
  dev_path: textSchema,
  model: optionalTextSchema,
  serial: optionalTextSchema,
  wwid: optionalTextSchema,
  bus_path: optionalTextSchema,
  transport: optionalTextSchema,
  size: sizeSchema,
  readonly: z.boolean().nullish(),
  cdrom: z.boolean().nullish(),
  rotational: z.boolean().nullish(),
  // See pkg/machinery/resources/block/disk.go in Talos.
  secondary_disks: z.array(textSchema).nullish(),
});

/** Reads `get disks` (Talos 1.8 and newer). */
export const readDisks: ResourceReader<readonly Disk[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const parsed = diskSchema.parse(spec);
    return {
      id: sanitizeLine(String(metadata.id)),
      path: parsed.dev_path,
      model: parsed.model,
      serial: parsed.serial,
      wwid: parsed.wwid,
      busPath: parsed.bus_path,
      bytes: parsed.size ?? null,
      transport: parsed.transport,
      // Talos omits fields that are false.
      rotational: parsed.rotational ?? false,
      readOnly: parsed.readonly ?? false,
      ...(parsed.cdrom && { isCdrom: true }),
      madeOf: parsed.secondary_disks ?? [],
    };
  });

/** An invalid number becomes null, so that it cannot hide the fact that a disk is failing. */
const lenientNumberSchema = sizeSchema.catch(null);

// Talos omits fields that are 0. The fields are from pkg/machinery/resources/block/smart_status.go.
const smartStatusSchema = z.object({
  // The name of this field differs between the beta versions.
  device_type: optionalTextSchema,
  dev_type: optionalTextSchema,
  healthy: z.boolean(),
  message: messageOrNullSchema,
  temperature: lenientNumberSchema,
  power_on_hours: lenientNumberSchema,
  percent_used: lenientNumberSchema,
});

/** Reads `get smartstatuses` (Talos 1.15 and newer). */
export const readDiskHealth: ResourceReader<readonly DiskHealth[]> = (resources) =>
  resources.flatMap(({ metadata, spec }) => {
    const { data: parsed } = smartStatusSchema.safeParse(spec);
    // An invalid entry is skipped, so that only this disk's health is unknown.
    if (!parsed) return [];
    return {
      id: sanitizeLine(String(metadata.id)),
      isHealthy: parsed.healthy,
      message: parsed.message,
      temperature: parsed.temperature ?? null,
      wornPercent: parsed.percent_used ?? ((parsed.dev_type ?? parsed.device_type) === 'nvme' ? 0 : null),
      hoursOn: parsed.power_on_hours ?? null,
    };
  });

/** Reads the disk ID from `get systemdisk` (Talos 1.8 and newer), or null if Talos is not installed. */
export const readSystemDisk: ResourceReader<string | null> = ([resource]) =>
  resource ? z.object({ diskID: textSchema }).parse(resource.spec).diskID : null;

const partitionSchema = z.object({
  dev_path: textSchema,
  parent_dev_path: optionalTextSchema,
  partition_label: optionalTextSchema,
  name: optionalTextSchema,
  size: sizeSchema,
});

/** Reads `get discoveredvolumes` (Talos 1.8 and newer): partitions and whole disks, with their content. */
export const readPartitions: ResourceReader<readonly Partition[]> = (resources) =>
  resources.map(({ spec }) => {
    const parsed = partitionSchema.parse(spec);
    return {
      path: parsed.dev_path,
      parent: parsed.parent_dev_path,
      label: parsed.partition_label,
      content: parsed.name,
      bytes: parsed.size ?? null,
    };
  });

const volumeSchema = z.object({
  phase: textSchema,
  type: optionalTextSchema,
  location: optionalTextSchema,
  mountLocation: optionalTextSchema,
  size: sizeSchema,
  encryptionProvider: optionalTextSchema,
  errorMessage: messageOrNullSchema,
  parentID: optionalTextSchema,
});

/** Reads `get volumestatus` (Talos 1.8 and newer). Directories and symbolic links have no location. */
export const readVolumes: ResourceReader<readonly VolumeStatus[]> = (resources) =>
  resources.map(({ metadata, spec }) => {
    const parsed = volumeSchema.parse(spec);
    return {
      name: sanitizeLine(String(metadata.id)),
      phase: parsed.phase,
      type: parsed.type,
      path: parsed.location,
      device: parsed.mountLocation,
      bytes: parsed.size ?? null,
      encryption: parsed.encryptionProvider,
      error: parsed.errorMessage,
      ...(parsed.parentID && { parent: parsed.parentID }),
      changedAt: parseTimestamp(metadata.updated),
    };
  });

function parseOptionalCell(cell: string | undefined): string | null {
  const word = sanitizeLine(cell ?? '');
  return word === '' || word === '-' ? null : word;
}

export interface DiskTable {
  readonly disks: readonly Disk[];
  /** The ID of the disk that Talos is installed on, or null if none is marked. */
  readonly systemDisk: string | null;
}

/** Parses a row of `talosctl disks` (before 1.9), or returns null for an invalid row. */
export function parseDiskRow(row: TalosctlRow) {
  const path = sanitizeLine(row.DEV ?? '');
  if (!path.startsWith('/dev/')) return null;
  const type = parseOptionalCell(row.TYPE)?.toLowerCase() ?? null;
  return {
    disk: {
      id: path.slice('/dev/'.length),
      path,
      model: parseOptionalCell(row.MODEL),
      serial: parseOptionalCell(row.SERIAL),
      wwid: parseOptionalCell(row.WWID),
      busPath: parseOptionalCell(row.BUS_PATH),
      bytes: parseHumanSize(row.SIZE ?? ''),
      transport: type === 'unknown' ? null : type,
      rotational: null,
      readOnly: row.READ_ONLY === '*',
      madeOf: [],
    },
    isSystem: row.SYSTEM_DISK === '*',
  };
}

/** The table counts in 10⁹ bytes, to two decimals (cmd/talosctl/cmd/talos/mounts.go). */
const bytesPerGigabyte = 1e9;

function parseNumberCell(cell: string | undefined, pattern: RegExp): number | null {
  const digits = pattern.exec(cell ?? '')?.[1];
  return digits === undefined ? null : Number(digits);
}

function parseGigabytesCell(cell: string | undefined): number | null {
  const gigabytes = parseNumberCell(cell, /^(\d+\.\d+)$/);
  return gigabytes === null ? null : Math.round(gigabytes * bytesPerGigabyte);
}

export function parseMountRow(row: TalosctlRow): Mount | null {
  const mountPoint = sanitizeLine(row['MOUNTED ON'] ?? '');
  if (mountPoint === '') return null;
  return {
    device: sanitizeLine(row.FILESYSTEM ?? ''),
    place: mountPoint,
    totalBytes: parseGigabytesCell(row['SIZE(GB)']),
    availableBytes: parseGigabytesCell(row['AVAILABLE(GB)']),
    usedPercent: parseNumberCell(row['PERCENT USED'], /^(\d+(?:\.\d+)?)%$/),
  };
}

/** The mount points are from pkg/machinery/constants in Talos. */
const volumesByMountPoint: Readonly<Record<string, DedicatedVolumeName>> = {
  '/var/lib/etcd': 'ETCD',
  '/var/lib/containerd': 'CRI',
  '/var/lib/kubelet': 'KUBELET',
  '/var/log': 'LOG',
};

/** @throws Error if the mount's sizes are unknown */
function getMountSpace({ place: mountPoint, totalBytes, availableBytes }: Mount): FileSystemSpace {
  if (totalBytes === null || availableBytes === null) throw new Error(`the size of ${mountPoint}`);
  return { totalBytes, availableBytes };
}

/**
 * Returns the space on EPHEMERAL (/var) and on separate volumes below it, or null if it is not mounted.
 * @throws Error if the sizes cannot be read
 */
export function findEphemeralSpace(mounts: readonly Mount[]): EphemeralSpace | null {
  const mount = mounts.find(({ place: mountPoint }) => mountPoint === '/var');
  if (!mount) return null;
  const volumes = mounts.flatMap((mounted) => {
    const name = volumesByMountPoint[mounted.place];
    // A directory of EPHEMERAL that is mounted a second time has no space of its own.
    return name && mounted.device !== mount.device ? [{ name, ...getMountSpace(mounted) }] : [];
  });
  return { ...getMountSpace(mount), ...(volumes.length > 0 && { volumes }) };
}
