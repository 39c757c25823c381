import * as z from 'zod';
import {
  extractKernelSecurityArgs,
  type KernelSecurityArgs,
  type SecurityState,
  type VolumeEncryption,
} from '../../domain/tabs/security.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import {
  optionalTextSchema,
  orNull,
  type ResourceReader,
  requireFirstResource,
  type TalosResource,
  textListSchema,
  textSchema,
} from './resources.ts';
import { readKernelArguments, splitKernelArguments } from './upgrade-resources.ts';

const optionalBooleanSchema = orNull(z.boolean());

const securityStateSchema = z.object({
  secureBoot: z.boolean(),
  bootedWithUKI: optionalBooleanSchema,
  moduleSignatureEnforced: optionalBooleanSchema,
  selinuxState: optionalTextSchema,
  fipsState: optionalTextSchema,
  ukiSigningKeyFingerprint: optionalTextSchema,
  pcrSigningKeyFingerprint: optionalTextSchema,
});

export const readFullSecurityState: ResourceReader<SecurityState> = (resources) => {
  const spec = securityStateSchema.parse(requireFirstResource(resources).spec);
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
export const readKernelProtection: ResourceReader<KernelSecurityArgs> = (resources) =>
  extractKernelSecurityArgs(readKernelArguments(resources));

/** Parses the output of `read /proc/cmdline`. */
export const parseKernelProtection = (line: string): KernelSecurityArgs =>
  extractKernelSecurityArgs(splitKernelArguments(line));

const getResourceName = ({ metadata }: TalosResource): string => sanitizeLine(String(metadata.id));

const volumeSchema = z.object({
  type: optionalTextSchema,
  phase: textSchema,
  encryptionProvider: optionalTextSchema,
  configuredEncryptionKeys: textListSchema,
  encryptionFailedSyncs: textListSchema,
});

/** These cannot be encrypted: a machine boots from them, or reads from them how to unlock the other partitions. */
const unencryptablePartitions = ['EFI', 'BIOS', 'BOOT', 'META'];

/** Reads partitions and disks from `get volumestatus` (Talos 1.8+). Directories inherit their encryption. */
export const readVolumeEncryption: ResourceReader<readonly VolumeEncryption[]> = (resources) =>
  resources.flatMap((resource) => {
    const spec = volumeSchema.parse(resource.spec);
    const name = getResourceName(resource);
    const isOnDisk = spec.type === null || spec.type === 'partition' || spec.type === 'disk';
    if (!isOnDisk || unencryptablePartitions.includes(name)) return [];
    return {
      name,
      provider: spec.encryptionProvider === 'none' ? null : spec.encryptionProvider,
      keys: spec.configuredEncryptionKeys,
      failedKeys: spec.encryptionFailedSyncs,
      isReady: spec.phase === 'ready',
    };
  });

const mountSchema = z.object({ encrypted: z.boolean(), encryptionProviders: textListSchema });

/** Before Talos 1.8, `get mounts` lists which of Talos's own partitions are mounted. */
export const readMountEncryption: ResourceReader<readonly VolumeEncryption[]> = (resources) =>
  resources.flatMap((resource) => {
    const { encrypted, encryptionProviders } = mountSchema.parse(resource.spec);
    const name = getResourceName(resource);
    if (unencryptablePartitions.includes(name)) return [];
    const provider = encrypted ? encryptionProviders.join(', ') || 'encrypted' : null;
    return { name, provider, keys: [], failedKeys: [], isReady: true };
  });
