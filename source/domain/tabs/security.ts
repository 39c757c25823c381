import { isAtLeastMinor } from '../talos/minor-versions.ts';
import { firstMinorWith } from '../talos/talos-features.ts';

/** The data comes from `get securitystate`. A value is null if this Talos version does not report it. */
export interface SecurityState {
  readonly secureBoot: boolean;
  /** False if the machine booted with GRUB. */
  readonly bootedWithUki: boolean | null;
  readonly moduleSignatureEnforced: boolean | null;
  /** The values are "disabled", "enabled, permissive" and "enabled, enforcing". */
  readonly selinux: string | null;
  /** The values are "disabled", "enabled" and "enabled, strict". */
  readonly fips: string | null;
  /** The fingerprints of the keys, if any, that signed the image and its TPM measurements. */
  readonly ukiSigningKey: string | null;
  readonly pcrSigningKey: string | null;
}

/**
 * The versions come from SecurityStateSpec in the API references of Talos 1.6 to 1.11, and from pull requests 10639 and
 * 12001 of siderolabs/talos.
 */
export const minTalosVersionByField = {
  bootedWithUki: firstMinorWith.ukiBoot,
  selinux: firstMinorWith.selinuxStatus,
  fips: firstMinorWith.fipsStatus,
  moduleSignatureEnforced: firstMinorWith.moduleSignatureStatus,
} as const satisfies Partial<Record<keyof SecurityState, string>>;

/** Talos omits values that are false or disabled, so they are filled in if the version supports the field. */
export function fillOmittedSecurityFields(state: SecurityState, talosVersion: string | null): SecurityState {
  const isSupported = (field: keyof typeof minTalosVersionByField): boolean =>
    isAtLeastMinor(minTalosVersionByField[field], talosVersion) === true;
  const { bootedWithUki, moduleSignatureEnforced, selinux, fips } = state;
  return {
    ...state,
    bootedWithUki: bootedWithUki ?? (isSupported('bootedWithUki') ? false : null),
    moduleSignatureEnforced: moduleSignatureEnforced ?? (isSupported('moduleSignatureEnforced') ? false : null),
    selinux: selinux ?? (isSupported('selinux') ? 'disabled' : null),
    fips: fips ?? (isSupported('fips') ? 'disabled' : null),
  };
}

/** The effects are described in admin-guide/kernel-parameters of the Linux documentation. */
export const insecureKernelArgEffects: Readonly<Record<string, string>> = {
  'mitigations=off': 'the kernel does not mitigate processor flaws, e.g. Spectre and Meltdown',
  'pti=off': 'programs may be able to read the memory of the kernel (Meltdown)',
  nopti: 'programs may be able to read the memory of the kernel (Meltdown)',
  'spectre_v2=off': 'programs may be able to read the memory of others (Spectre)',
  nospectre_v2: 'programs may be able to read the memory of others (Spectre)',
  nokaslr: 'the kernel is always at the same address, which makes attacks easier',
  'init_on_alloc=0': 'newly allocated memory may still contain old data',
  'module.sig_enforce=0': 'kernel modules are loaded without a signature check',
  'selinux=0': 'SELinux is off',
};

/** Only these settings are retained from the kernel command line, because the rest may contain tokens. */
export interface KernelSecurityArgs {
  /** The entries are keys of `insecureKernelArgEffects`. */
  readonly weakening: readonly string[];
  /** The value of `lockdown=`, either "integrity" or "confidentiality", or null if it is not set. */
  readonly lockdown: string | null;
}

/** Takes the words of the kernel command line. If an argument appears twice, the last one counts. */
export function extractKernelSecurityArgs(words: readonly string[]): KernelSecurityArgs {
  const last = new Map(words.map((word) => [word.split('=')[0] ?? '', word]));
  const lockdown = last.get('lockdown')?.slice('lockdown='.length) ?? '';
  return {
    weakening: [...last.values()].filter((word) => Object.hasOwn(insecureKernelArgEffects, word)),
    lockdown: lockdown === 'integrity' || lockdown === 'confidentiality' ? lockdown : null,
  };
}

export interface VolumeEncryption {
  /** Examples are "STATE", "EPHEMERAL" and "u-data". */
  readonly name: string;
  /** The encryption provider, e.g. "luks2", or null if the volume is not encrypted. */
  readonly provider: string | null;
  /** Lists the key kinds ("static", "nodeID", "kms", "tpm"). It is empty if they are not reported. */
  readonly keys: readonly string[];
  /** Lists the configured keys that could not be written to the disk, with the reasons. */
  readonly failedKeys: readonly string[];
  /** False until Talos has prepared the volume. Until then, its encryption is unknown. */
  readonly isReady: boolean;
}
