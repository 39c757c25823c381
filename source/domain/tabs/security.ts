import { isFrom } from '../minors.ts';

/** `get securitystate`; null for values this Talos does not report. */
export interface SecurityState {
  readonly secureBoot: boolean;
  /** False if it booted with GRUB. */
  readonly bootedWithUki: boolean | null;
  readonly moduleSignatureEnforced: boolean | null;
  /** "disabled", "enabled, permissive", "enabled, enforcing". */
  readonly selinux: string | null;
  /** "disabled", "enabled", "enabled, strict". */
  readonly fips: string | null;
  /** Fingerprints of the keys that signed the image and its TPM measurements; null if there are none. */
  readonly ukiSigningKey: string | null;
  readonly pcrSigningKey: string | null;
}

/**
 * The Talos minor that introduced each field (SecurityStateSpec in the API references of Talos 1.6 to 1.11;
 * siderolabs/talos pull requests 10639 and 12001).
 */
export const cameWith = {
  bootedWithUki: '1.10',
  selinux: '1.10',
  fips: '1.11',
  moduleSignatureEnforced: '1.12',
} as const satisfies Partial<Record<keyof SecurityState, string>>;

/** Talos omits values that are false or disabled. Fill them in if this version knows the field. */
export function withLeftOut(state: SecurityState, talosVersion: string | null): SecurityState {
  const isTold = (field: keyof typeof cameWith): boolean => isFrom(cameWith[field], talosVersion) === true;
  const { bootedWithUki, moduleSignatureEnforced, selinux, fips } = state;
  return {
    ...state,
    bootedWithUki: bootedWithUki ?? (isTold('bootedWithUki') ? false : null),
    moduleSignatureEnforced: moduleSignatureEnforced ?? (isTold('moduleSignatureEnforced') ? false : null),
    selinux: selinux ?? (isTold('selinux') ? 'disabled' : null),
    fips: fips ?? (isTold('fips') ? 'disabled' : null),
  };
}

/** Kernel arguments that weaken protection, and their effect (Linux, admin-guide/kernel-parameters). */
export const weakeningArguments: Readonly<Record<string, string>> = {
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

/** Protection settings from the kernel command line. The rest is never kept, because it may contain tokens. */
export interface KernelProtection {
  /** Keys of `weakeningArguments`. */
  readonly weakening: readonly string[];
  /** `lockdown=`: "integrity" or "confidentiality"; null if not set. */
  readonly lockdown: string | null;
}

/** @param words - of the command line; if an argument is there twice, the last one counts */
export function kernelProtection(words: readonly string[]): KernelProtection {
  const last = new Map(words.map((word) => [word.split('=')[0] ?? '', word]));
  const lockdown = last.get('lockdown')?.slice('lockdown='.length) ?? '';
  return {
    weakening: [...last.values()].filter((word) => Object.hasOwn(weakeningArguments, word)),
    lockdown: lockdown === 'integrity' || lockdown === 'confidentiality' ? lockdown : null,
  };
}

export interface VolumeEncryption {
  /** "STATE", "EPHEMERAL", "u-data", … */
  readonly name: string;
  /** What it was unlocked with, e.g. "luks2"; null if not encrypted. */
  readonly provider: string | null;
  /** Kinds of its keys: "static", "nodeID", "kms", "tpm"; empty if not reported. */
  readonly keys: readonly string[];
  /** Keys from the machine configuration that could not be written to the disk, and why. */
  readonly failedKeys: readonly string[];
  /** False until Talos has prepared it. Before that, its encryption is unknown. */
  readonly isReady: boolean;
}
