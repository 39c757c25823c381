import { isPlainObject } from '../base/plain-object.ts';
import { parseImage } from '../talos/image-reference.ts';
import {
  formatFieldKey,
  getOldPlace,
  matchPlaces,
  matchSettings,
  matchSettingsOrParents,
} from '../talos/setting-places.ts';
import { compareVersions } from '../talos/versions.ts';
import type { ConfigDifference } from './difference.ts';

/** A changed value takes effect immediately, after a reboot, or when Talos is installed or upgraded. */
type EffectTiming = 'at once' | 'reboot' | 'upgrade';

/**
 * Maps each `machine` field that Talos can change without a reboot to the first minor version that does so. Talos has
 * such an allowlist up to 1.13, whereas 1.14 accepts every change.
 */
const noRebootMinorByField: Readonly<Record<string, number>> = {
  ca: 7,
  acceptedCAs: 7,
  time: 0,
  certSANs: 0,
  network: 0,
  sysfs: 0,
  sysctls: 0,
  logging: 0,
  controlPlane: 0,
  kubelet: 0,
  kernel: 0,
  registries: 0,
  pods: 0,
  seccompProfiles: 0,
  nodeAnnotations: 8,
  nodeLabels: 0,
  nodeTaints: 0,
  'features.kubernetesTalosAPIAccess': 0,
  'features.kubePrism': 0,
  'features.hostDNS': 7,
  'features.imageCache': 9,
  'features.nodeAddressSortAlgorithm': 9,
};

const lastMinorWithAllowlist = 13;

const installFieldPattern = matchSettings('install');

/** Talos accepts changes to these fields without a reboot, but they have no effect until the next one. */
const rebootFieldPatterns: readonly RegExp[] = [
  // These are read when a service starts, and a change restarts no service.
  /^v1alpha1 debug\b/,
  matchSettings('environment'),
  // These are only applied during the boot sequence.
  /^v1alpha1 machine\.(type|disks)\b/,
  matchPlaces(getOldPlace('files')),
  /^SecurityProfileConfig\b(?! ignoreCtrlAltDelete)/,
  /^CPUPartitionConfig\b/,
  // A loaded module keeps its parameters.
  matchSettings('moduleParameters'),
  // A ready volume is not opened, grown or formatted again, and the system volumes always exist.
  /^v1alpha1 machine\.features\.diskQuotaSupport\b/,
  matchSettings('diskEncryption'),
  /^VolumeConfig$/,
  /^(Raw|Swap|User)?VolumeConfig (volumeType|provisioning|filesystem|encryption)\b/,
  matchPlaces({ kind: 'ExistingVolumeConfig', path: ['discovery'] }),
];

const etcdFieldPattern = matchSettings('etcd');

/** From this minor on, Talos restarts etcd for a new image, flag or CA. Before, etcd reads them only at boot. */
const firstMinorRestartingEtcd = 15;

/** Up to Talos 1.13, containerd is not restarted, and it reads registry credentials only when it starts. */
const registryAuthPattern = matchSettings('registryLogin');

function isRefusedWithoutReboot(fieldPath: string, minor: number): boolean {
  const [, top, field = '', inner] = /^v1alpha1 (\w+)(?:\.(\w+))?(?:\.(\w+))?/.exec(fieldPath) ?? [];
  if (top === 'persist') return true;
  if (top !== 'machine') return false;
  const since = noRebootMinorByField[field === 'features' ? `features.${inner}` : field];
  return since === undefined || minor < since;
}

/** Returns 14 for "v1.14.0", or null if the version is unknown. */
export function parseTalosMinor(version: string | null): number | null {
  const minor = /^v?1\.(\d+)/.exec(version ?? '')?.[1];
  return minor === undefined ? null : Number(minor);
}

/** If `minor` is null, the node is assumed to run a Talos version that refuses some changes. */
function getFieldTiming(fieldPath: string, minor: number | null): EffectTiming {
  if (fieldPath.startsWith('running') || installFieldPattern.test(fieldPath)) return 'upgrade';
  if (rebootFieldPatterns.some((pattern) => pattern.test(fieldPath))) return 'reboot';
  if (etcdFieldPattern.test(fieldPath)) return (minor ?? 0) >= firstMinorRestartingEtcd ? 'at once' : 'reboot';
  if ((minor ?? lastMinorWithAllowlist) > lastMinorWithAllowlist) return 'at once';
  return registryAuthPattern.test(fieldPath) || isRefusedWithoutReboot(fieldPath, minor ?? lastMinorWithAllowlist)
    ? 'reboot'
    : 'at once';
}

/** Modules are never unloaded, so removing one needs a reboot. */
const kernelFieldPattern = matchSettings('kernel');

/** If the values are unknown, only the path of the difference is considered. */
type PartialDifference = Pick<ConfigDifference, 'kind' | 'path'> & Partial<Pick<ConfigDifference, 'folder' | 'node'>>;

/** Returns the paths of all fields in a value, e.g. "a.b" and "a.c", or one empty path if it has no fields. */
function listLeafPaths(value: unknown): readonly string[] {
  const names = Object.entries(isPlainObject(value) ? value : {}).flatMap(([key, fieldValue]) =>
    listLeafPaths(fieldValue).map((name) => (name === '' ? key : `${key}.${name}`)),
  );
  return names.length === 0 ? [''] : names;
}

const isWholeDocumentOrEntry = ({ kind, path }: PartialDifference): boolean =>
  path.length === 0 ? kind !== 'v1alpha1' : typeof path.at(-1) !== 'string';

/**
 * Lists the fields that differ, e.g. "v1alpha1 machine.sysctls.vm.swappiness", without list entries. A section that
 * only one side has counts as several fields, but a whole document or entry counts as one.
 */
export function listChangedFields(difference: PartialDifference): readonly string[] {
  const { kind, path, folder, node } = difference;
  const own = path.filter((step) => typeof step === 'string').join('.');
  const values = [folder, node].filter((value) => value !== undefined);
  const below = isWholeDocumentOrEntry(difference) || values.length === 0 ? [''] : values.flatMap(listLeafPaths);
  const names = below.map((name) => [own, name].filter((part) => part !== '').join('.'));
  return [...new Set(names)].map((name) => `${kind} ${name}`.trimEnd());
}

const timingsByPriority: readonly EffectTiming[] = ['reboot', 'at once', 'upgrade'];

/** Returns when the folder's value would take effect on the node. If any part needs a reboot, that wins. */
export function getEffectTiming(difference: PartialDifference, talosVersion: string | null): EffectTiming {
  const fieldPaths = listChangedFields(difference);
  const isRemoved = difference.folder === undefined && difference.node !== undefined;
  if (isRemoved && fieldPaths.some((field) => kernelFieldPattern.test(field))) return 'reboot';
  const timings = fieldPaths.map((fieldPath) => getFieldTiming(fieldPath, parseTalosMinor(talosVersion)));
  return timingsByPriority.find((effect) => timings.includes(effect)) ?? 'at once';
}

/** Whether a control plane restarts its etcd as soon as it gets this change. */
export const isEtcdRestarted = (difference: PartialDifference, talosVersion: string | null): boolean =>
  (parseTalosMinor(talosVersion) ?? 0) >= firstMinorRestartingEtcd &&
  listChangedFields(difference).some((field) => etcdFieldPattern.test(field));

/** A running guest keeps its hardware profile. */
const guestProfilePattern = matchPlaces(
  { kind: 'VirtualMachineProfileConfig', path: [] },
  { kind: 'VirtualMachineConfig', path: ['profile'] },
);

const installImagePattern = matchSettings('installImage');

function describeTiming(difference: ConfigDifference, talosVersion: string | null): string {
  if (isSchematicDifference(difference) || installImagePattern.test(formatFieldKey(difference)))
    return 'an upgrade keeps the running schematic, unless it is given another image';
  if (isEtcdRestarted(difference, talosVersion)) return 'restarts etcd, so change one control plane at a time';
  if (guestProfilePattern.test(formatFieldKey(difference))) return 'takes effect when a virtual machine next starts';
  return timingLabels[getEffectTiming(difference, talosVersion)];
}

const versionPattern = /^v?\d+\.\d+\.\d+/;

/** Returns the value if it is a version, or else its image tag. Any other text is returned unchanged. */
export function extractVersion(value: unknown): string {
  const text = typeof value === 'string' ? value : '';
  return versionPattern.test(text) ? text : (parseImage(text)?.tag ?? text);
}

/** Matches Talos and Kubernetes images. In other fields, what looks like a version may be an address. */
const versionedFieldPattern = /^(?:running|(?:v1alpha1|Kube\w+|Etcd\w+|UnattendedInstallConfig) (?:\w+\.)*image$)/;

const isVersionDifference = ({ kind, path }: ConfigDifference): boolean =>
  versionedFieldPattern.test(`${kind} ${path.map((step) => (typeof step === 'string' ? step : '[]')).join('.')}`);

/** Returns null if the values are equal or are not versions. */
export function findOlderSide(difference: ConfigDifference): 'folder' | 'node' | null {
  if (!isVersionDifference(difference)) return null;
  const { folder, node } = difference;
  const inFolder = extractVersion(folder);
  const onNode = extractVersion(node);
  if (!versionPattern.test(inFolder) || !versionPattern.test(onNode)) return null;
  const order = compareVersions(inFolder, onNode);
  return order === 0 ? null : order < 0 ? 'folder' : 'node';
}

const kubeProxyImagePattern = matchSettings('proxyImage');

/** Describes what each part of the configuration is for, both in the main document and in the other kinds. */
const fieldDescriptions: readonly (readonly [place: RegExp, subject: string])[] = [
  [matchSettings('kubeletImage'), 'the Kubernetes version of this node'],
  [matchSettings('etcd'), 'a setting of etcd'],
  [kubeProxyImagePattern, 'the version of kube-proxy'],
  [/^(Kube\w+|v1alpha1 cluster\.\w+) ?\.?image$/, 'the Kubernetes version of the control plane'],
  [matchSettings('install'), 'only used when Talos is installed'],
  [matchSettingsOrParents('sysctls'), 'a kernel parameter'],
  [matchSettings('nodeLabels'), 'a label of the Kubernetes node'],
  [matchSettings('nodeTaints'), 'a taint of the Kubernetes node'],
  [matchSettings('talosApiNames'), 'a name in the certificate of the Talos API'],
  [matchSettings('apiServerNames'), 'a name in the certificate of the Kubernetes API'],
  [matchSettings('time'), 'the time source'],
  [matchSettingsOrParents('interfaces', 'hostname', 'resolver', 'hosts', 'kubeSpan'), 'how the node is reached'],
  [/^(Hostname|\w+Route)Config/, 'how the node is reached'],
  [matchSettings('inlineManifests', 'externalManifests'), 'a manifest that Talos applies when it starts'],
];

const timingLabels: Readonly<Record<EffectTiming, string>> = {
  'at once': 'takes effect immediately',
  reboot: 'needs a reboot to take effect',
  upgrade: 'takes effect with the next upgrade',
};

const olderSideMessages = {
  folder: 'the folder still has the version from before the upgrade',
  node: 'the node has the older version',
} as const;

/** Talos deploys a new kube-proxy only with the manifests, which an upgrade of Kubernetes offers as its last step. */
export const isKubeProxyBehind = (difference: ConfigDifference): boolean =>
  kubeProxyImagePattern.test(formatFieldKey(difference)) && findOlderSide(difference) === 'node';

export function explainDifference(difference: ConfigDifference, talosVersion: string | null): readonly string[] {
  const { folder, node } = difference;
  const fieldPath = formatFieldKey(difference);
  const subject = fieldDescriptions.find(([pattern]) => pattern.test(fieldPath))?.[1];
  const older = findOlderSide(difference);
  const side = folder === undefined ? 'only the node has it' : node === undefined ? 'only the folder has it' : null;
  return [
    ...(subject === undefined ? [] : [subject]),
    ...(side === null ? [] : [side]),
    ...(older === null ? [] : [olderSideMessages[older]]),
    describeTiming(difference, talosVersion),
  ];
}

const toBareVersion = (value: unknown): string => extractVersion(value).replace(/^v/, '');

/** Schematic IDs cannot be ordered like versions, so only the user knows which side is outdated. */
export const isSchematicDifference = ({ kind, path }: ConfigDifference): boolean =>
  kind === 'running' && path[0] === 'schematic';

/** Returns the folder's and the node's version (without "v") or schematic if the folder may be outdated, else null. */
export const getFolderVersionUpdate = (
  difference: ConfigDifference,
): { readonly from: string; readonly to: string } | null =>
  findOlderSide(difference) === 'folder' || isSchematicDifference(difference)
    ? { from: toBareVersion(difference.folder), to: toBareVersion(difference.node) }
    : null;
