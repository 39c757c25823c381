import type { Advise } from '../../domain/advice/steps.ts';
import { getLastValue, type Loaded } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { toReadStep } from '../../domain/doctor/finding.ts';
import {
  fillOmittedSecurityFields,
  insecureKernelArgEffects,
  type KernelSecurityArgs,
  minTalosVersionByField,
  type SecurityState,
  type VolumeEncryption,
} from '../../domain/tabs/security.ts';
import { isAtLeastMinor } from '../../domain/talos/minor-versions.ts';
import { selectAdvise } from '../../state/advice.ts';
import { describeLoadedValue, explainMissingValue, type TonedText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import { getReadingRequestKey, type ReadingRequest, readingRequest } from './reading-requests.ts';
import type { TabInput } from './tab.ts';

export const securityColumns: readonly SheetColumn[] = [
  { title: 'ITEM' },
  { title: 'STATE', grows: true, min: 60, hasTone: true },
  { title: 'READ FROM', dropOrder: 1 },
];

export interface SecurityStatus extends TonedText {
  readonly glyph?: string;
}

export interface SecurityItem {
  readonly what: string;
  readonly status: SecurityStatus;
  /** The source of the value: talosctl arguments, "talosconfig", or null if the value is not read. */
  readonly from: string | null;
  /** The details explain what the item means and what to do about it. */
  readonly details: readonly DetailLine[];
}

interface SecurityRow extends SheetRow {
  /** Only a problem has one. */
  readonly note?: DetailLine;
}

export interface SecuritySection extends SheetSection {
  readonly rows: readonly SecurityRow[];
}

const readFromDetail = (from: string, { address }: NodeRecord, advise: Advise): DetailLine => ({
  label: 'read from',
  text: from === 'talosconfig' ? from : advise(toReadStep({ command: from, node: address })),
  kind: 'value',
});

export function securityItemRow(
  { what, status, from, details }: SecurityItem,
  node: NodeRecord,
  advise: Advise,
): SecurityRow {
  const { glyph, tone } = status;
  const text = glyph ? `${glyph} ${status.text}` : status.text;
  const isProblem = tone === 'warning' || tone === 'blocked';
  const toneProps = tone === undefined ? {} : { tone };
  return {
    key: `line:${what}`,
    cells: [what, text, from ?? '–'],
    ...toneProps,
    ...(isProblem && { note: { label: null, text: `${glyph} ${what}: ${status.text}`, tone } }),
    details: () => [
      { label: 'state', text, ...toneProps },
      ...details,
      ...(from === null ? [] : [readFromDetail(from, node, advise)]),
    ],
  };
}

export const meaningDetail = (text: string): DetailLine => ({ label: 'means', text });
export const remedyDetail = (text: string): DetailLine => ({ label: 'what to do', text });

export const goodStatusText = (text: string): SecurityStatus => ({ glyph: '✔', text, tone: 'passed' });
export const warningStatusText = (text: string): SecurityStatus => ({ glyph: '▲', text, tone: 'warning' });
export const badStatusText = (text: string): SecurityStatus => ({ glyph: '✖', text, tone: 'blocked' });
export const unknownStatusText = (text: string): SecurityStatus => ({ glyph: '–', text, tone: 'dim' });

const securityStateCommand = 'get securitystate';

interface VersionedSecurityState {
  readonly state: SecurityState;
  readonly talosVersion: string | null;
}

/** Fills in the fields that the node's Talos version leaves out. Returns null until the state is read. */
export function getSecurityState({ read, node }: TabInput): SecurityState | null {
  const state = getLastValue(read('securityState').loaded);
  return state && fillOmittedSecurityFields(state, getTalosVersion(node));
}

/** Describes a field that older Talos versions do not report. On those versions it is shown as unknown. */
function describeVersionedField<K extends keyof typeof minTalosVersionByField>(
  { state, talosVersion }: VersionedSecurityState,
  field: K,
  words: (value: NonNullable<SecurityState[K]>) => SecurityStatus,
): SecurityStatus {
  const value = state[field];
  if (value !== null) return words(value);
  const since = minTalosVersionByField[field];
  return unknownStatusText(
    isAtLeastMinor(since, talosVersion) === false
      ? `not reported by Talos ${talosVersion}; new in ${since}`
      : 'unknown',
  );
}

const secureBootItem = ({ state: { secureBoot } }: VersionedSecurityState): SecurityItem => ({
  what: 'secure boot',
  status: secureBoot ? goodStatusText('on') : { text: 'off' },
  from: securityStateCommand,
  details: [
    meaningDetail(
      secureBoot
        ? 'the firmware boots only images signed with a trusted key'
        : 'the firmware boots anything on the disk, even if an attacker put it there',
    ),
    ...(secureBoot ? [] : [remedyDetail('reinstall from a SecureBoot image, and enable it in the firmware')]),
  ],
});

const bootMethodItem = (security: VersionedSecurityState): SecurityItem => ({
  what: 'booted from',
  status: describeVersionedField(security, 'bootedWithUki', (isUki) => ({
    text: isUki ? 'a UKI, through systemd-boot' : 'a separate kernel, through GRUB',
  })),
  from: securityStateCommand,
  details: [meaningDetail('a UKI (Unified Kernel Image) is one file, signed as a whole')],
});

const kernelModulesItem = (security: VersionedSecurityState): SecurityItem => ({
  what: 'kernel modules',
  status: describeVersionedField(security, 'moduleSignatureEnforced', (isEnforced) =>
    isEnforced ? goodStatusText('only signed ones are loaded') : warningStatusText('unsigned ones can be loaded too'),
  ),
  from: securityStateCommand,
  details: [
    meaningDetail('a module can do anything the kernel can; the modules of Talos are signed'),
    remedyDetail('to allow only signed modules, set the kernel argument module.sig_enforce=1'),
  ],
});

/** The Talos default is "enabled, permissive" (see "SELinux" in the documentation). */
const selinuxItem = (security: VersionedSecurityState): SecurityItem => ({
  what: 'SELinux',
  status: describeVersionedField(security, 'selinux', (state) =>
    state.includes('enforcing') ? goodStatusText(state) : { text: state },
  ),
  from: securityStateCommand,
  details: [
    meaningDetail('isolates workloads from Talos; in permissive mode it only logs what it would deny'),
    remedyDetail('to enforce it, set the kernel argument enforcing=1; some CNIs and CSIs do not work with it'),
  ],
});

const fipsItem = (security: VersionedSecurityState): SecurityItem => ({
  what: 'FIPS 140-3',
  status: describeVersionedField(security, 'fips', (state) =>
    state.startsWith('enabled') ? goodStatusText(state) : { text: state },
  ),
  from: securityStateCommand,
  details: [meaningDetail('whether Talos uses only cryptography approved for US authorities; few need this')],
});

function signingKeyItem(what: string, fingerprint: string | null, meaning: string): SecurityItem {
  return {
    what,
    status: fingerprint === null ? unknownStatusText('none reported') : { text: fingerprint },
    from: securityStateCommand,
    details: [meaningDetail(meaning)],
  };
}

function securityStateItems(security: VersionedSecurityState): readonly SecurityItem[] {
  const { pcrSigningKey, ukiSigningKey } = security.state;
  return [
    secureBootItem(security),
    bootMethodItem(security),
    kernelModulesItem(security),
    selinuxItem(security),
    fipsItem(security),
    signingKeyItem('PCR signing key', pcrSigningKey, 'the TPM releases disk keys only to images signed with this key'),
    // The UKI key is shown only if set: Talos has the field but leaves it empty (siderolabs/talos pull request 7550).
    ...(ukiSigningKey === null
      ? []
      : [signingKeyItem('UKI signing key', ukiSigningKey, 'the key that signed the image')]),
  ];
}

function describeKernelArguments({ weakening, lockdown }: KernelSecurityArgs): SecurityStatus {
  const locked = lockdown === null ? '' : `, lockdown=${lockdown}`;
  return weakening.length === 0
    ? goodStatusText(`none that weaken security${locked}`)
    : warningStatusText(`${weakening.join(' ')}${locked}`);
}

function kernelArgumentsItem(loaded: Loaded<KernelSecurityArgs>, node: NodeRecord, source: string): SecurityItem {
  const protection = getLastValue(loaded);
  return {
    what: 'kernel arguments',
    status: describeLoadedValue(loaded, node, describeKernelArguments),
    from: source,
    details: [
      ...(protection?.weakening ?? []).map(
        (word): DetailLine => ({ label: null, text: `${word}: ${insecureKernelArgEffects[word]}`, tone: 'warning' }),
      ),
      meaningDetail(`checked for:  ${Object.keys(insecureKernelArgEffects).join(' ')}`),
    ],
  };
}

/** `part` names the reading that holds the kernel arguments, which depends on the Talos version. */
export function bootAndKernelSection(input: TabInput, { reading }: ReadingRequest): SecuritySection {
  const { read, node } = input;
  const state = getSecurityState(input);
  const isFile = reading === 'kernelProtectionFile';
  const kernel = isFile ? read('kernelProtectionFile') : read('kernelProtection');
  return {
    key: 'machine',
    title: 'Boot and kernel',
    columns: securityColumns,
    rows: [
      ...(state === null
        ? [
            {
              what: 'security state',
              status: explainMissingValue(read('securityState').loaded, node),
              from: securityStateCommand,
              details: [],
            },
          ]
        : securityStateItems({ state, talosVersion: getTalosVersion(node) })),
      kernelArgumentsItem(kernel.loaded, node, isFile ? 'read /proc/cmdline' : 'get cmdline'),
    ].map((line) => securityItemRow(line, node, selectAdvise(input.cluster))),
    from: [getReadingRequestKey('securityState'), getReadingRequestKey(reading)],
  };
}

export const kernelArgsResourceReading = readingRequest('kernelProtection');
export const kernelArgsFileReading = readingRequest('kernelProtectionFile');

/** These descriptions follow "Disk Encryption" in the Talos documentation. */
const descriptionByVolume: Readonly<Record<string, string>> = {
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

function describeEncryption({ provider, keys, failedKeys, isReady }: VolumeEncryption): SecurityStatus {
  if (provider === null)
    return isReady ? { text: 'not encrypted' } : unknownStatusText('unknown, because the volume is not ready');
  const text = `encrypted: ${[provider, ...keys].join(', ')}`;
  return failedKeys.length === 0 ? goodStatusText(text) : warningStatusText(`${text}; a key could not be added`);
}

function volumeEncryptionItem(volume: VolumeEncryption, from: string): SecurityItem {
  const { name, provider, keys, failedKeys } = volume;
  return {
    what: name,
    status: describeEncryption(volume),
    from,
    details: [
      meaningDetail(descriptionByVolume[name] ?? 'a volume defined in the machine configuration'),
      ...keys.flatMap((key): readonly DetailLine[] => {
        const text = descriptionByKeyKind[key.toLowerCase()];
        return text === undefined ? [] : [{ label: key, text }];
      }),
      ...failedKeys.map((text): DetailLine => ({ label: 'key', text, tone: 'warning' })),
      ...(provider === null
        ? [remedyDetail('anyone with the disk can read it; Talos encrypts only empty volumes, e.g. after a reset')]
        : []),
    ],
  };
}

/** These volumes are listed first, because STATE has the most valuable data. */
const systemVolumeNames = ['STATE', 'EPHEMERAL'];
const getVolumeSortRank = ({ name }: VolumeEncryption): number =>
  systemVolumeNames.includes(name) ? systemVolumeNames.indexOf(name) : systemVolumeNames.length;

export const getVolumeEncryptions = ({ read }: TabInput): readonly VolumeEncryption[] | null =>
  getLastValue(read('encryption').loaded) ?? getLastValue(read('mountEncryption').loaded);

/** `part` names the reading that holds the volumes, which depends on the Talos version. */
export function diskEncryptionSection(input: TabInput, { reading }: ReadingRequest): SecuritySection {
  const from = reading === 'encryption' ? 'get volumestatus' : 'get mounts';
  const volumes = (getVolumeEncryptions(input) ?? []).toSorted((a, b) => getVolumeSortRank(a) - getVolumeSortRank(b));
  return {
    key: 'encryption',
    title: 'Disk encryption',
    columns: securityColumns,
    rows: volumes.map((volume) =>
      securityItemRow(volumeEncryptionItem(volume, from), input.node, selectAdvise(input.cluster)),
    ),
    from: [getReadingRequestKey(reading)],
    none: 'this node has no volumes that can be encrypted',
  };
}

export const volumeEncryptionReading = readingRequest('encryption');
export const mountEncryptionReading = readingRequest('mountEncryption');
