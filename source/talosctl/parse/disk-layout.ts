import * as z from 'zod';
import type { DiskLayout, DiskPart } from '../../domain/cluster/nodes/disk-layout.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { optionalTextSchema, type ResourceReader, textSchema } from './resources.ts';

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

/** Reads `get discoveredvolumes`, without the disks that are empty or only hold a partition table. */
export const readDiscoveredParts: ResourceReader<readonly DiskPart[]> = (resources) =>
  resources.flatMap(({ spec }) => {
    const { dev_path: path, parent_dev_path: parent, name, uuid, ...partition } = discoveredSchema.parse(spec);
    if (parent === null && (name === null || name === 'gpt')) return [];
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
