import * as z from 'zod';
import type { BootSecurity, BootVolume, FactorySchematic } from '../../domain/preflight/survey.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { optionalTextSchema, type ResourceReader, requireFirstResource, textSchema } from './resources.ts';

export const readBootSecurity: ResourceReader<BootSecurity> = (resources) => {
  const spec = z
    .object({ secureBoot: z.boolean(), bootedWithUKI: z.boolean().nullish(), selinuxState: optionalTextSchema })
    .parse(requireFirstResource(resources).spec);
  return {
    secureBoot: spec.secureBoot,
    bootedWithUki: spec.bootedWithUKI ?? null,
    ...(spec.selinuxState === 'enabled, enforcing' && { isSelinuxEnforcing: true }),
  };
};

export function splitKernelArguments(line: string): readonly string[] {
  return line
    .split(/\s+/)
    .map(sanitizeLine)
    .filter((word) => word !== '');
}

/** Reads `get cmdline` (Talos 1.11 and newer). */
export const readKernelArguments: ResourceReader<readonly string[]> = (resources) =>
  splitKernelArguments(z.object({ cmdline: z.string() }).parse(requireFirstResource(resources).spec).cmdline);

const volumeSchema = z.object({
  partition_label: z.string().nullish(),
  parent: z.string().nullish(),
  size: z.number().nonnegative(),
});

/** Talos keeps these partitions on the disk that it boots from, and on no other. */
const systemPartitionLabels = ['META', 'STATE'];

/**
 * Reads the boot partitions from `get discoveredvolumes` (Talos 1.8 and newer). Another disk may have another system's
 * EFI partition, so only a disk with Talos's own partitions counts, if there is one.
 */
export const readBootVolumes: ResourceReader<readonly BootVolume[]> = (resources) => {
  const volumes = resources.map(({ spec }) => volumeSchema.parse(spec));
  const own = volumes.filter((volume) => systemPartitionLabels.includes(volume.partition_label ?? ''));
  const disks = new Set(own.map(({ parent }) => parent));
  return volumes.flatMap(({ partition_label: label, parent, size }) => {
    if (label !== 'EFI' && label !== 'BOOT') return [];
    return disks.size === 0 || disks.has(parent) ? [{ label, bytes: size }] : [];
  });
};

/** Reads `get imagefactoryschematics` (Talos 1.14 and newer). */
export const readFactorySchematic: ResourceReader<FactorySchematic | null> = (resources) => {
  const [resource] = resources;
  if (!resource) return null;
  const spec = z
    .object({ schematicId: textSchema, flavor: optionalTextSchema, apiUrl: optionalTextSchema })
    .parse(resource.spec);
  return { id: spec.schematicId, flavor: spec.flavor, apiUrl: spec.apiUrl };
};

/** Reads the ID from `get info`, which distinguishes this cluster from all others, whatever its name. */
export const readClusterId: ResourceReader<string> = (resources) => {
  const { clusterId } = z.object({ clusterId: textSchema }).parse(requireFirstResource(resources).spec);
  if (clusterId === '') throw new Error('the cluster has no id');
  return clusterId;
};
