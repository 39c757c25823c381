import { isFields } from '../fields.ts';
import { parseImage } from '../image-reference.ts';
import { compareVersions } from '../versions.ts';
import type { Difference } from './difference.ts';

/** When a changed value takes effect: at once, after a reboot, or only when Talos is installed or upgraded. */
type Effect = 'at once' | 'reboot' | 'upgrade';

/**
 * Fields below `machine` that Talos changes without a reboot, with the first minor that does. Up to 1.13 it has such a list; 1.14
 * accepts everything.
 */
const accepted: Readonly<Record<string, number>> = {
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

const lastWithList = 13;

const installation = /^(running|UnattendedInstallConfig|v1alpha1 machine\.install)\b/;

/** Accepted without a reboot, and without effect until the next one. */
const waiting: readonly RegExp[] = [
  // Read when a service starts, and no service is started again for it.
  /^v1alpha1 (debug|cluster\.etcd|machine\.env)\b/,
  /^EnvironmentConfig\b/,
  // Done in the boot sequence only.
  /^v1alpha1 machine\.(type|files|disks)\b/,
  /^SecurityProfileConfig\b/,
  // A module that is loaded keeps its parameters.
  /^(v1alpha1 machine\.kernel\.modules\.|KernelModuleConfig )parameters\b/,
  // A volume that is ready is not opened, grown or formatted again. The system's own volumes always exist.
  /^v1alpha1 machine\.(systemDiskEncryption|features\.diskQuotaSupport)\b/,
  /^VolumeConfig$/,
  /^(Raw|Swap|User)?VolumeConfig (provisioning|filesystem|encryption)\b/,
];

/** Until 1.13 containerd is not restarted, and reads this only when it starts. */
const waitingWithList = /^(v1alpha1 machine\.registries\.config\..*\bauth|RegistryAuthConfig)\b/;

/** Whether Talos refuses this change without a reboot. */
function isRefused(place: string, minor: number): boolean {
  const [, top, field = '', inner] = /^v1alpha1 (\w+)(?:\.(\w+))?(?:\.(\w+))?/.exec(place) ?? [];
  if (top === 'persist') return true;
  if (top !== 'machine') return false;
  const since = accepted[field === 'features' ? `features.${inner}` : field];
  return since === undefined || minor < since;
}

/** 14 for "v1.14.0"; null if unknown. */
export function talosMinor(version: string | null): number | null {
  const minor = /^v?1\.(\d+)/.exec(version ?? '')?.[1];
  return minor === undefined ? null : Number(minor);
}

/** @param minor - of the node's Talos; null if unknown, then it may be one that refuses changes */
function effectAt(place: string, minor: number | null): Effect {
  if (installation.test(place)) return 'upgrade';
  if (waiting.some((pattern) => pattern.test(place))) return 'reboot';
  if ((minor ?? lastWithList) > lastWithList) return 'at once';
  return waitingWithList.test(place) || isRefused(place, minor ?? lastWithList) ? 'reboot' : 'at once';
}

/** Modules are never unloaded. */
const staysUntilReboot = (place: string): boolean => /^(v1alpha1 machine\.kernel\b|KernelModuleConfig$)/.test(place);

/** A difference whose values may be unknown: then only its own place counts. */
type Located = Pick<Difference, 'kind' | 'path'> & Partial<Pick<Difference, 'folder' | 'node'>>;

/** The names of all fields in a value: "a.b", "a.c"; one empty name if it has none. */
function namesIn(value: unknown): readonly string[] {
  const names = Object.entries(isFields(value) ? value : {}).flatMap(([key, one]) =>
    namesIn(one).map((name) => (name === '' ? key : `${key}.${name}`)),
  );
  return names.length === 0 ? [''] : names;
}

/** Whether something was added or removed as a whole: a document or an entry of a list. */
const isWholeThing = ({ kind, path }: Located): boolean =>
  path.length === 0 ? kind !== 'v1alpha1' : typeof path.at(-1) !== 'string';

/**
 * The fields that differ, e.g. "v1alpha1 machine.sysctls.vm.swappiness", without the entries of lists. A section that only one side
 * has is several fields; a whole document or entry is one.
 */
export function placesOf(difference: Located): readonly string[] {
  const { kind, path, folder, node } = difference;
  const own = path.filter((step) => typeof step === 'string').join('.');
  const values = [folder, node].filter((value) => value !== undefined);
  const below = isWholeThing(difference) || values.length === 0 ? [''] : values.flatMap(namesIn);
  const names = below.map((name) => [own, name].filter((part) => part !== '').join('.'));
  return [...new Set(names)].map((name) => `${kind} ${name}`.trimEnd());
}

const latestFirst: readonly Effect[] = ['reboot', 'at once', 'upgrade'];

/**
 * When a difference takes effect if the node gets the folder's value. If it has several parts, a reboot counts most.
 *
 * @param talosVersion - of the node; null if unknown
 */
export function effectOf(difference: Located, talosVersion: string | null): Effect {
  const places = placesOf(difference);
  const isRemoved = difference.folder === undefined && difference.node !== undefined;
  if (isRemoved && places.some(staysUntilReboot)) return 'reboot';
  const found = places.map((place) => effectAt(place, talosMinor(talosVersion)));
  return latestFirst.find((effect) => found.includes(effect)) ?? 'at once';
}

const version = /^v?\d+\.\d+\.\d+/;

/** The version that a value names: itself, or the tag of an image. A text without one is returned as it is. */
export function versionIn(value: unknown): string {
  const text = typeof value === 'string' ? value : '';
  return version.test(text) ? text : (parseImage(text)?.tag ?? text);
}

/** Images of Talos and Kubernetes. Elsewhere, what looks like a version may be an address. */
const versioned = /^(?:running|(?:v1alpha1|Kube\w+|UnattendedInstallConfig) (?:\w+\.)*image$)/;

const isVersion = ({ kind, path }: Difference): boolean =>
  versioned.test(`${kind} ${path.map((step) => (typeof step === 'string' ? step : '[]')).join('.')}`);

/** The side that has the older version; null if the values are no versions, or the same. */
export function behindOf(difference: Difference): 'folder' | 'node' | null {
  if (!isVersion(difference)) return null;
  const { folder, node } = difference;
  const [here, there] = [versionIn(folder), versionIn(node)];
  if (!version.test(here) || !version.test(there)) return null;
  const order = compareVersions(here, there);
  return order === 0 ? null : order < 0 ? 'folder' : 'node';
}

/** What a part of the configuration is for, in the main document and by kind. */
const subjects: readonly (readonly [place: RegExp, subject: string])[] = [
  [/^(KubeletConfig|v1alpha1 machine\.kubelet) ?\.?image$/, 'the Kubernetes version of this node'],
  [/^(Kube\w+|v1alpha1 cluster\.\w+) ?\.?image$/, 'the Kubernetes version of the control plane'],
  [/^(UnattendedInstallConfig|v1alpha1 machine\.install)/, 'only used when Talos is installed'],
  [/^v1alpha1 machine\.sysctls|^SysctlConfig/, 'a kernel parameter'],
  [/^v1alpha1 machine\.nodeLabels|^KubeNodeConfig labels/, 'a label of the Kubernetes node'],
  [/^v1alpha1 machine\.nodeTaints|^KubeNodeConfig taints/, 'a taint of the Kubernetes node'],
  [/^v1alpha1 machine\.certSANs/, 'a name in the certificate of the Talos API'],
  [/^v1alpha1 cluster\.apiServer\.certSANs/, 'a name in the certificate of the Kubernetes API'],
  [/^v1alpha1 machine\.time|^TimeSyncConfig/, 'the time source'],
  [
    /^v1alpha1 machine\.network|^(Link|Bond|Bridge|VLAN|Hostname|Resolver|DHCPv\d|\w+Route)Config/,
    'how the node is reached',
  ],
  [/^v1alpha1 cluster\.etcd/, 'a setting of etcd'],
  [/^v1alpha1 cluster\.(inline|extra)Manifests|^KubeInlineManifest/, 'a manifest that Talos applies when it starts'],
];

const effects: Readonly<Record<Effect, string>> = {
  'at once': 'takes effect immediately',
  reboot: 'needs a reboot to take effect',
  upgrade: 'takes effect with the next upgrade',
};

const behind = {
  folder: 'the folder still has the version from before the upgrade',
  node: 'the node has the older version',
} as const;

/** What a difference means, as short phrases. */
export function meaningOf(difference: Difference, talosVersion: string | null): readonly string[] {
  const { kind, path, folder, node } = difference;
  const place = `${kind} ${path.filter((step) => typeof step === 'string').join('.')}`;
  const subject = subjects.find(([pattern]) => pattern.test(place))?.[1];
  const older = behindOf(difference);
  const side = folder === undefined ? 'only the node has it' : node === undefined ? 'only the folder has it' : null;
  return [
    ...(subject === undefined ? [] : [subject]),
    ...(side === null ? [] : [side]),
    ...(older === null ? [] : [behind[older]]),
    effects[effectOf(difference, talosVersion)],
  ];
}

const withoutV = (value: unknown): string => versionIn(value).replace(/^v/, '');

/** Schematics have no order, so only the user knows which side is outdated. */
export const isOtherSchematic = ({ kind, path }: Difference): boolean => kind === 'running' && path[0] === 'schematic';

/** The versions of both sides, without a "v", or their schematics, if an upgrade may have left the folder behind; else null. */
export const leftBehind = (difference: Difference): { readonly from: string; readonly to: string } | null =>
  behindOf(difference) === 'folder' || isOtherSchematic(difference)
    ? { from: withoutV(difference.folder), to: withoutV(difference.node) }
    : null;
