import * as z from 'zod';
import {
  type KernelProtection,
  kernelProtection,
  type SecurityState,
  type VolumeEncryption,
} from '../../domain/tabs/security.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { first, type Resource, type ResourceReader, text } from './resources.ts';
import { readKernelArguments, splitKernelArguments } from './upgrade-resources.ts';

const optional = z
  .string()
  .nullish()
  .transform((value) => (value ? sanitizeLine(value) : null));
const flag = z
  .boolean()
  .nullish()
  .transform((value) => value ?? null);
const list = z
  .array(text)
  .nullish()
  .transform((values) => values ?? []);

const stateSpec = z.object({
  secureBoot: z.boolean(),
  bootedWithUKI: flag,
  moduleSignatureEnforced: flag,
  selinuxState: optional,
  fipsState: optional,
  ukiSigningKeyFingerprint: optional,
  pcrSigningKeyFingerprint: optional,
});

/** Reads all fields of `get securitystate`. */
export const readSecurity: ResourceReader<SecurityState> = (resources) => {
  const spec = stateSpec.parse(first(resources).spec);
  return {
    secureBoot: spec.secureBoot,
    bootedWithUki: spec.bootedWithUKI,
    moduleSignatureEnforced: spec.moduleSignatureEnforced,
    selinux: spec.selinuxState,
    fips: spec.fipsState,
    ukiSigningKey: spec.ukiSigningKeyFingerprint,
    pcrSigningKey: spec.pcrSigningKeyFingerprint,
  };
};

/** Reads `get cmdline` (Talos 1.11 and newer). */
export const readKernelProtection: ResourceReader<KernelProtection> = (resources) =>
  kernelProtection(readKernelArguments(resources));

/** Parses the output of `read /proc/cmdline`. */
export const parseKernelProtection = (line: string): KernelProtection => kernelProtection(splitKernelArguments(line));

const getResourceName = ({ metadata }: Resource): string => sanitizeLine(String(metadata.id));

const volumeSpec = z.object({
  type: optional,
  phase: text,
  encryptionProvider: optional,
  configuredEncryptionKeys: list,
  encryptionFailedSyncs: list,
});

/** A machine boots from these partitions, or learns from them how the others are encrypted. */
const neverEncrypted = ['EFI', 'BIOS', 'BOOT', 'META'];

/** Reads partitions and disks from `get volumestatus` (Talos 1.8+). Directories inherit their encryption. */
export const readEncryption: ResourceReader<readonly VolumeEncryption[]> = (resources) =>
  resources.flatMap((resource) => {
    const spec = volumeSpec.parse(resource.spec);
    const name = getResourceName(resource);
    const isOnDisk = spec.type === null || spec.type === 'partition' || spec.type === 'disk';
    if (!isOnDisk || neverEncrypted.includes(name)) return [];
    return {
      name,
      provider: spec.encryptionProvider === 'none' ? null : spec.encryptionProvider,
      keys: spec.configuredEncryptionKeys,
      failedKeys: spec.encryptionFailedSyncs,
      isReady: spec.phase === 'ready',
    };
  });

const mountSpec = z.object({ encrypted: z.boolean(), encryptionProviders: list });

/** Before Talos 1.8, `get mounts` lists which of Talos's own partitions are mounted. */
export const readMountEncryption: ResourceReader<readonly VolumeEncryption[]> = (resources) =>
  resources.flatMap((resource) => {
    const { encrypted, encryptionProviders } = mountSpec.parse(resource.spec);
    const name = getResourceName(resource);
    if (neverEncrypted.includes(name)) return [];
    const provider = encrypted ? encryptionProviders.join(', ') || 'encrypted' : null;
    return { name, provider, keys: [], failedKeys: [], isReady: true };
  });
