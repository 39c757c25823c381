import * as z from 'zod';
import type { DiskLayout, DiskPart, StackedDevice } from '../../domain/cluster/nodes/disk-layout.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { listOrEmpty, optionalTextSchema, type ResourceReader, textSchema } from './resources.ts';

const volumeSchema = z.object({
  type: optionalTextSchema,
  location: optionalTextSchema,
  parentLocation: optionalTextSchema,
  uuid: optionalTextSchema,
  partitionUUID: optionalTextSchema,
});

/** Reads `get volumestatus`. Talos names its user volumes `u-NAME`. */
export const readVolumeLayout: ResourceReader<DiskLayout> = (resources) => {
  const parts: DiskPart[] = [];
  const directories: string[] = [];
  for (const { metadata, spec } of resources) {
    const volume = sanitizeLine(String(metadata.id));
    const { type, location, parentLocation, uuid, partitionUUID } = volumeSchema.parse(spec);
    if (type === 'directory' && volume.startsWith('u-')) directories.push(volume);
    if (location === null) continue;
    const disk = parentLocation ?? location;
    parts.push({ path: location, disk, volume, label: null, uuid, partitionUuid: partitionUUID });
  }
  return { parts, directories };
};

const discoveredSchema = z.object({
  dev_path: textSchema,
  parent_dev_path: optionalTextSchema,
  name: optionalTextSchema,
  partition_label: optionalTextSchema,
  uuid: optionalTextSchema,
  partition_uuid: optionalTextSchema,
});

const stackedPathPattern = /^\/dev\/(?:dm-|md)\d/;

export const isStackedPath = (path: string): boolean => stackedPathPattern.test(path);

/** Reads `get discoveredvolumes`, without the physical disks that are empty or only hold a partition table. */
export const readDiscoveredParts: ResourceReader<readonly DiskPart[]> = (resources) =>
  resources.flatMap(({ spec }) => {
    const { dev_path: path, parent_dev_path: parent, name, uuid, ...partition } = discoveredSchema.parse(spec);
    if (parent === null && (name === null || name === 'gpt') && !isStackedPath(path)) return [];
    const label = partition.partition_label ?? name;
    return { path, disk: parent ?? path, volume: null, label, uuid, partitionUuid: partition.partition_uuid };
  });

/** A volume that Talos has made in this boot has no UUID in its status. */
export function withDiscoveredParts(layout: DiskLayout, discovered: readonly DiskPart[]): DiskLayout {
  const volumes = layout.parts.map((part) => ({
    ...part,
    uuid: part.uuid ?? discovered.find(({ path }) => path === part.path)?.uuid ?? null,
  }));
  const others = discovered.filter(({ path }) => !volumes.some((part) => part.path === path));
  return { ...layout, parts: [...volumes, ...others] };
}

const stackedSchema = z.object({
  dev_path: textSchema,
  secondary_disks: listOrEmpty(textSchema),
  symlinks: listOrEmpty(textSchema),
  // Talos reports these from 1.15 on. Before that, only udev's links tell.
  device_mapper_name: optionalTextSchema,
  device_mapper_kind: optionalTextSchema,
});

/** Reads the devices in `get disks` that are made of other disks. */
export const readStackedDevices: ResourceReader<readonly StackedDevice[]> = (resources) =>
  resources.flatMap(({ spec }): readonly StackedDevice[] => {
    const { dev_path: path, secondary_disks: members, symlinks, ...mapper } = stackedSchema.parse(spec);
    if (members.length === 0) return [];
    const findLink = (prefix: string) => symlinks.find((link) => link.startsWith(prefix))?.slice(prefix.length);
    const device = { paths: [path, ...symlinks], disks: [...new Set(members)].map((id) => `/dev/${id}`) };
    if (path.startsWith('/dev/md'))
      return [
        { ...device, kind: 'RAID array', name: findLink('/dev/md/') ?? findLink('/dev/disk/by-id/md-name-') ?? path },
      ];
    const isLvm = mapper.device_mapper_kind === 'lvm' || findLink('/dev/disk/by-id/dm-uuid-LVM-') !== undefined;
    const name = mapper.device_mapper_name ?? findLink('/dev/mapper/') ?? findLink('/dev/disk/by-id/dm-name-') ?? path;
    return [{ ...device, kind: isLvm ? 'LVM volume' : 'other', name }];
  });
