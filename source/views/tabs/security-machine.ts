import { talosctlLine } from '../../domain/command-line.ts';
import { getLastValue, type Loaded } from '../../domain/loaded.ts';
import { isAtLeastMinor } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import {
  fillOmittedSecurityFields,
  insecureKernelArgEffects,
  type KernelProtection,
  minTalosVersionByField,
  type SecurityState,
  type VolumeEncryption,
} from '../../domain/tabs/security.ts';
import type { Detail, Section, SheetColumn, SheetRow } from '../sheet.ts';
import { describeLoadedValue, explainMissingValue, type TonedText } from '../words.ts';
import type { TabInput } from './tab.ts';
import { type PartRequest, want, wantedKey } from './wanted.ts';

export const lineColumns: readonly SheetColumn[] = [
  { title: 'ITEM' },
  { title: 'STATE', grows: true, min: 60, hasTone: true },
  { title: 'READ FROM', dropOrder: 1 },
];

/** An item is one row of the security tab, about a protection that the machine has or lacks. */
export interface SecurityLine {
  readonly what: string;
  readonly told: TonedText;
  /** The value comes from these talosctl arguments or from `talosconfig`. This is null if it is not read. */
  readonly from: string | null;
  /** The details explain what the item means and what to do about it. */
  readonly details: readonly Detail[];
}

const readFrom = (from: string, { address }: NodeRecord): Detail => ({
  label: 'read from',
  text: from === 'talosconfig' ? from : talosctlLine(...from.split(' '), '-n', address),
  kind: 'value',
});

export function lineRow({ what, told: { text, tone }, from, details }: SecurityLine, node: NodeRecord): SheetRow {
  const own = tone === undefined ? {} : { tone };
  return {
    key: `line:${what}`,
    cells: [what, text, from ?? '–'],
    ...own,
    details: () => [{ label: 'state', text, ...own }, ...details, ...(from === null ? [] : [readFrom(from, node)])],
  };
}

export const means = (text: string): Detail => ({ label: 'means', text });
export const todo = (text: string): Detail => ({ label: 'what to do', text });

export const good = (text: string): TonedText => ({ text: `✔ ${text}`, tone: 'good' });
export const warningText = (text: string): TonedText => ({ text: `▲ ${text}`, tone: 'warning' });
export const bad = (text: string): TonedText => ({ text: `✖ ${text}`, tone: 'bad' });
export const unknownStatusText = (text: string): TonedText => ({ text: `– ${text}`, tone: 'dim' });

const from = 'get securitystate';

interface Stated {
  readonly state: SecurityState;
  readonly talosVersion: string | null;
}

/** Fills in the fields that the node's Talos version leaves out. Returns null until the state is read. */
export function getSecurityState({ read, node }: TabInput): SecurityState | null {
  const state = getLastValue(read('securityState').loaded);
  return state && fillOmittedSecurityFields(state, getNodeTalosVersion(node));
}

const getNodeTalosVersion = ({ facts }: NodeRecord): string | null => getLastValue(facts.version)?.talosVersion ?? null;

/** Describes a field that older Talos versions do not report, in which case it is shown as unknown. */
function describeVersionedField<K extends keyof typeof minTalosVersionByField>(
  { state, talosVersion }: Stated,
  field: K,
  words: (value: NonNullable<SecurityState[K]>) => TonedText,
): TonedText {
  const value = state[field];
  if (value !== null) return words(value);
  const since = minTalosVersionByField[field];
  return unknownStatusText(
    isAtLeastMinor(since, talosVersion) === false
      ? `not reported by Talos ${talosVersion}; new in ${since}`
      : 'unknown',
  );
}

const secureBootLine = ({ state: { secureBoot } }: Stated): SecurityLine => ({
  what: 'secure boot',
  told: secureBoot ? good('on') : { text: 'off' },
  from,
  details: [
    means(
      secureBoot
        ? 'the firmware boots only images signed with a trusted key'
        : 'the firmware boots anything on the disk, even if an attacker put it there',
    ),
    ...(secureBoot ? [] : [todo('reinstall from a SecureBoot image, and enable it in the firmware')]),
  ],
});

const bootLine = (stated: Stated): SecurityLine => ({
  what: 'booted from',
  told: describeVersionedField(stated, 'bootedWithUki', (isUki) => ({
    text: isUki ? 'a UKI, through systemd-boot' : 'a separate kernel, through GRUB',
  })),
  from,
  details: [means('a UKI (Unified Kernel Image) is one file, signed as a whole')],
});

const modulesLine = (stated: Stated): SecurityLine => ({
  what: 'kernel modules',
  told: describeVersionedField(stated, 'moduleSignatureEnforced', (isEnforced) =>
    isEnforced ? good('only signed ones are loaded') : warningText('unsigned ones can be loaded too'),
  ),
  from,
  details: [
    means('a module can do anything the kernel can; the modules of Talos are signed'),
    todo('to allow only signed modules, set the kernel argument module.sig_enforce=1'),
  ],
});

/** The Talos default is "enabled, permissive" (see "SELinux" in the documentation). */
const selinuxLine = (stated: Stated): SecurityLine => ({
  what: 'SELinux',
  told: describeVersionedField(stated, 'selinux', (state) =>
    state.includes('enforcing') ? good(state) : { text: state },
  ),
  from,
  details: [
    means('isolates workloads from Talos; in permissive mode it only logs what it would deny'),
    todo('to enforce it, set the kernel argument enforcing=1; some CNIs and CSIs do not work with it'),
  ],
});

const fipsLine = (stated: Stated): SecurityLine => ({
  what: 'FIPS 140-3',
  told: describeVersionedField(stated, 'fips', (state) =>
    state.startsWith('enabled') ? good(state) : { text: state },
  ),
  from,
  details: [means('whether Talos uses only cryptography approved for US authorities; few need this')],
});

function keyLine(what: string, fingerprint: string | null, meaning: string): SecurityLine {
  return {
    what,
    told: fingerprint === null ? unknownStatusText('none reported') : { text: fingerprint },
    from,
    details: [means(meaning)],
  };
}

function stateLines(stated: Stated): readonly SecurityLine[] {
  const { pcrSigningKey, ukiSigningKey } = stated.state;
  return [
    secureBootLine(stated),
    bootLine(stated),
    modulesLine(stated),
    selinuxLine(stated),
    fipsLine(stated),
    keyLine('PCR signing key', pcrSigningKey, 'the TPM releases disk keys only to images signed with this key'),
    // Talos has the field but does not set it (siderolabs/talos pull request 7550).
    ...(ukiSigningKey === null ? [] : [keyLine('UKI signing key', ukiSigningKey, 'the key that signed the image')]),
  ];
}

function describeKernelArguments({ weakening, lockdown }: KernelProtection): TonedText {
  const locked = lockdown === null ? '' : `, lockdown=${lockdown}`;
  return weakening.length === 0
    ? good(`none that weaken security${locked}`)
    : warningText(`${weakening.join(' ')}${locked}`);
}

function kernelLine(loaded: Loaded<KernelProtection>, node: NodeRecord, source: string): SecurityLine {
  const protection = getLastValue(loaded);
  return {
    what: 'kernel arguments',
    told: describeLoadedValue(loaded, node, describeKernelArguments),
    from: source,
    details: [
      ...(protection?.weakening ?? []).map(
        (word): Detail => ({ label: null, text: `${word}: ${insecureKernelArgEffects[word]}`, tone: 'warning' }),
      ),
      means(`checked for:  ${Object.keys(insecureKernelArgEffects).join(' ')}`),
    ],
  };
}

/** `part` is the part that holds the kernel arguments. */
export function machineSection(input: TabInput, { part }: PartRequest): Section {
  const { read, node } = input;
  const state = getSecurityState(input);
  const isFile = part === 'kernelProtectionFile';
  const kernel = isFile ? read('kernelProtectionFile') : read('kernelProtection');
  return {
    key: 'machine',
    title: 'Boot and kernel',
    columns: lineColumns,
    rows: [
      ...(state === null
        ? [{ what: 'security state', told: explainMissingValue(read('securityState').loaded, node), from, details: [] }]
        : stateLines({ state, talosVersion: getNodeTalosVersion(node) })),
      kernelLine(kernel.loaded, node, isFile ? 'read /proc/cmdline' : 'get cmdline'),
    ].map((line) => lineRow(line, node)),
    from: [wantedKey('securityState'), wantedKey(part)],
  };
}

export const kernelResource = want('kernelProtection');
export const kernelFile = want('kernelProtectionFile');

/** These descriptions follow "Disk Encryption" in the Talos documentation. */
const contents: Readonly<Record<string, string>> = {
  STATE: 'holds the machine configuration, keys and certificates',
  EPHEMERAL: 'holds /var: images, logs and pod data; on a control plane also etcd with its Secrets',
};

/** What each kind of key protects against is taken from "Disk Encryption" in the Talos documentation. */
const descriptionByKeyKind: Readonly<Record<string, string>> = {
  static: 'a passphrase in the machine configuration; the weakest kind',
  nodeid: 'derived from the machine’s UUID; protects a removed disk, but not a stolen machine',
  kms: 'sealed by a key server on the network; the machine cannot boot without it',
  tpm: 'kept in the machine’s TPM, which releases it only to a trusted boot',
};

function describeEncryption({ provider, keys, failedKeys, isReady }: VolumeEncryption): TonedText {
  if (provider === null)
    return isReady ? { text: 'not encrypted' } : unknownStatusText('unknown, because the volume is not ready');
  const text = `encrypted: ${[provider, ...keys].join(', ')}`;
  return failedKeys.length === 0 ? good(text) : warningText(`${text}; a key could not be added`);
}

function volumeLine(volume: VolumeEncryption, from: string): SecurityLine {
  const { name, provider, keys, failedKeys } = volume;
  return {
    what: name,
    told: describeEncryption(volume),
    from,
    details: [
      means(contents[name] ?? 'a volume defined in the machine configuration'),
      ...keys.flatMap((key): readonly Detail[] => {
        const words = descriptionByKeyKind[key.toLowerCase()];
        return words === undefined ? [] : [{ label: key, text: words }];
      }),
      ...failedKeys.map((text): Detail => ({ label: 'key', text, tone: 'warning' })),
      ...(provider === null
        ? [todo('anyone with the disk can read it; Talos encrypts only empty volumes, e.g. after a reset')]
        : []),
    ],
  };
}

/** These volumes are listed first, because STATE has the most valuable data. */
const firstNames = ['STATE', 'EPHEMERAL'];
const getVolumeSortRank = ({ name }: VolumeEncryption): number =>
  firstNames.includes(name) ? firstNames.indexOf(name) : firstNames.length;

export const getVolumeEncryptions = ({ read }: TabInput): readonly VolumeEncryption[] | null =>
  getLastValue(read('encryption').loaded) ?? getLastValue(read('mountEncryption').loaded);

/** `part` is the part that holds the volumes. */
export function volumesSection(input: TabInput, { part }: PartRequest): Section {
  const from = part === 'encryption' ? 'get volumestatus' : 'get mounts';
  const volumes = (getVolumeEncryptions(input) ?? []).toSorted((a, b) => getVolumeSortRank(a) - getVolumeSortRank(b));
  return {
    key: 'encryption',
    title: 'Disk encryption',
    columns: lineColumns,
    rows: volumes.map((volume) => lineRow(volumeLine(volume, from), input.node)),
    from: [wantedKey(part)],
    none: 'this node has no volumes that can be encrypted',
  };
}

export const volumeResource = want('encryption');
export const mountResource = want('mountEncryption');
