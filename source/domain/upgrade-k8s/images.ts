import type { Manifests } from '../apply/change.ts';
import type { ValueChange } from '../apply/differences.ts';
import type { ConfigurationDocument, Difference } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { placesOf, versionIn } from '../drift/meaning.ts';
import { formatImage, parseImage } from '../image-reference.ts';
import { isVersion, minorAfter, minorDistance, minorOf } from '../minors.ts';
import type { Role } from '../node.ts';
import { kubernetesPatchOf, type ReleaseTable } from '../releases.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { compareVersions } from '../versions.ts';
import { listed } from '../words.ts';
import { isPodOf, type KubernetesPart, kubernetesParts, unreadyOf } from './pods.ts';

export const partNames: Readonly<Record<KubernetesPart, string>> = {
  'kube-apiserver': 'API server',
  'kube-controller-manager': 'controller manager',
  'kube-scheduler': 'scheduler',
  kubelet: 'kubelet',
};

/** An upgrade of Kubernetes: each step gives one node one new image. */
export interface KubernetesUpgrade {
  /** With a "v". */
  readonly to: string;
  /** The older patch that ran before, to go back to; missing if there is none, and in the task of a step. */
  readonly from?: string | undefined;
  /** Of a step. Missing in the task of the whole run. */
  readonly part?: KubernetesPart | undefined;
  /** The pods of a node are evicted before it gets a new kubelet. */
  readonly drain?: boolean | undefined;
  /** The first worker is confirmed for all workers. */
  readonly workersInRow?: boolean | undefined;
  /** If this is only a step on the way to a later version: that version, and the commands that lead on. */
  readonly way?: { readonly to: string; readonly next: readonly string[] } | undefined;
}

/** Whether the node of this step is drained before it. */
export const isDrainedFor = (step: KubernetesUpgrade | null | undefined): boolean =>
  step?.drain === true && step.part === 'kubelet';

interface ImagePlace {
  /** The document that has it from Talos 1.14 on, if the configuration uses such documents. */
  readonly kind: string;
  /** In the main document. */
  readonly path: readonly string[];
  /** What Talos runs if the configuration names no image. */
  readonly standard: string;
}

const places: Readonly<Record<KubernetesPart | 'kube-proxy', ImagePlace>> = {
  'kube-apiserver': {
    kind: 'KubeAPIServerConfig',
    path: ['cluster', 'apiServer', 'image'],
    standard: 'registry.k8s.io/kube-apiserver',
  },
  'kube-controller-manager': {
    kind: 'KubeControllerManagerConfig',
    path: ['cluster', 'controllerManager', 'image'],
    standard: 'registry.k8s.io/kube-controller-manager',
  },
  'kube-scheduler': {
    kind: 'KubeSchedulerConfig',
    path: ['cluster', 'scheduler', 'image'],
    standard: 'registry.k8s.io/kube-scheduler',
  },
  kubelet: {
    kind: 'KubeletConfig',
    path: ['machine', 'kubelet', 'image'],
    standard: 'ghcr.io/siderolabs/kubelet',
  },
  'kube-proxy': {
    kind: 'KubeProxyConfig',
    path: ['cluster', 'proxy', 'image'],
    standard: 'registry.k8s.io/kube-proxy',
  },
};

type Documents = readonly ConfigurationDocument[];

/** Where an image stands in this configuration. */
function placeIn(documents: Documents, { kind, path }: ImagePlace): Omit<ValueChange, 'value'> {
  return documents.some((one) => one.kind === kind)
    ? { kind, name: null, path: ['image'] }
    : { kind: 'v1alpha1', name: null, path };
}

function imageAt(documents: Documents, place: ImagePlace): string | null {
  const { kind, path } = placeIn(documents, place);
  const image = valueAt(documents, kind, ...path);
  return typeof image === 'string' && image !== '' ? image : null;
}

/** The image that a configuration names for a part; null: none, so that Talos runs its default. */
export const imageIn = (documents: Documents, part: keyof typeof places): string | null =>
  imageAt(documents, places[part]);

/** Where this configuration has each Kubernetes image, or would have it. */
export const imagePlacesIn = (documents: Documents) =>
  ([...kubernetesParts, 'kube-proxy'] as const).map((part) => ({
    part,
    ...placeIn(documents, places[part]),
  }));

interface Refused {
  readonly reason: string;
  readonly remedy: string | null;
}

/** "v1.36.1-fat" has a variant of the kubelet after its version. */
const versionedTag = /^(v?\d+\.\d+\.\d+)(-(?:fat|slim))?$/;

export const withoutVariant = (tag: string): string => versionedTag.exec(tag)?.[1] ?? tag;

/** Why a part cannot go from one version to the other; null if it can. A bad patch can be taken back. */
export function whyNotFrom(version: string, part: KubernetesPart, to: string): Refused | null {
  const minor = minorOf(version) ?? '';
  const distance = minorDistance(minor, minorOf(to) ?? '');
  if (distance < 0) {
    const remedy = `choose a version of Kubernetes ${minor} or newer: it cannot go back to an older minor`;
    return { reason: `${part} is newer than ${to}: ${version}`, remedy };
  }
  if (distance <= 1) return null;
  const next = minorAfter(minor);
  const remedy = `upgrade Kubernetes to ${next} first: --to ${next}`;
  return { reason: `${part} has ${version}, and Kubernetes cannot skip a minor version`, remedy };
}

/** The image with the new version: its registry and variant stay. */
function newImage(old: string, part: KubernetesPart, to: string): string | Refused {
  const reference = parseImage(old);
  const [, version = '', variant = ''] = versionedTag.exec(reference?.tag ?? '') ?? [];
  if (!reference || !isVersion(version) || reference.digest !== null) {
    const what = reference?.digest ? 'is pinned to a digest' : 'has no version as its tag';
    return { reason: `the image of ${part} ${what}: ${old}`, remedy: 'change that image by hand first' };
  }
  return whyNotFrom(version, part, to) ?? formatImage({ ...reference, tag: `${to}${variant}` });
}

/** What a part runs: without an image, the default of Talos, which is about as new as the kubelet. null: unknown. */
function presentImage(documents: Documents, part: KubernetesPart, running: string | null): string | null {
  const version = parseImage(imageIn(documents, 'kubelet') ?? '')?.tag ?? running;
  const standard = version && `${places[part].standard}:${withoutVariant(version)}`;
  return imageIn(documents, part) ?? standard;
}

/**
 * What an upgrade changes in the configuration of a node, or why it cannot.
 *
 * @param running - the version of its kubelet, for a configuration that does not name it
 */
export function imageChanges(
  documents: Documents,
  role: Role | null,
  { to, part }: KubernetesUpgrade,
  running: string | null = null,
): readonly ValueChange[] | Refused {
  const changes: ValueChange[] = [];
  for (const one of kubernetesParts) {
    const isHere = one === 'kubelet' || role === 'controlplane';
    if (!isHere || (part !== undefined && part !== one)) continue;
    const old = presentImage(documents, one, running);
    if (old === null) return { reason: `the version of ${one} is unknown`, remedy: null };
    const value = newImage(old, one, to);
    if (typeof value !== 'string') return value;
    if (value !== old) changes.push({ ...placeIn(documents, places[one]), value });
  }
  return changes;
}

/**
 * The version of the control plane that this configuration asks for; null if its parts have different ones, or none.
 *
 * @param running - the version of its kubelet, for a configuration that does not name it
 */
export function controlPlaneVersion(documents: Documents, running: string | null): string | null {
  const parts = kubernetesParts.filter((part) => part !== 'kubelet');
  const images = parts.map((part) => parseImage(presentImage(documents, part, running) ?? ''));
  const [version, ...others] = new Set(images.map((image) => withoutVariant(image?.tag ?? '')));
  return version && others.length === 0 ? version : null;
}

const flags = {
  '--apiserver-image': places['kube-apiserver'],
  '--controller-manager-image': places['kube-controller-manager'],
  '--scheduler-image': places['kube-scheduler'],
  '--proxy-image': places['kube-proxy'],
} as const;

/** Talosctl sets each image to its own default, unless it is told another one; it cannot keep a digest. */
export function manifestsAfter(documents: Documents, to: string): Manifests {
  const version = to.replace(/^v/, '');
  // Else it takes the lowest version of all pods: kube-proxy may be minors behind.
  const versions = ['--from', version, '--to', version];
  const command = ['upgrade-k8s', ...versions, '--upgrade-kubelet=false', '--pre-pull-images=false'];
  for (const [flag, place] of Object.entries(flags)) {
    const image = imageAt(documents, place);
    const reference = image === null ? null : parseImage(image);
    if (reference?.digest) return { problem: `talosctl would replace ${image}, which is pinned to a digest` };
    const name = reference && formatImage({ ...reference, tag: null });
    if (name !== null && name !== place.standard) command.push(flag, name);
  }
  return { command: [...command, '--with-docs=false', '--with-examples=false'] };
}

/** The parts that these differences give another image, in the order of an upgrade. */
export function partsIn(differences: readonly Difference[]): readonly KubernetesPart[] {
  const changed = differences.flatMap(placesOf);
  return kubernetesParts.filter((part) => {
    const { kind, path } = places[part];
    return changed.includes(`${kind} image`) || changed.includes(`v1alpha1 ${path.join('.')}`);
  });
}

/** Whether the folder's value may give a Kubernetes component another version: it adds, removes or retags its image. */
export function changesKubernetes(difference: Difference): boolean {
  const { folder, node } = difference;
  if (typeof folder === 'string' && versionIn(folder) === versionIn(node)) return false;
  const changed = placesOf(difference);
  return Object.values(places).some(
    ({ kind, path }) => changed.includes(`${kind} image`) || changed.includes(`v1alpha1 ${path.join('.')}`),
  );
}

/** Whether these differences give a part of Kubernetes an older image. */
export const goesBack = (differences: readonly Difference[]): boolean =>
  differences.some((difference) => {
    const [now, then] = [versionIn(difference.node), versionIn(difference.folder)];
    const isImage = partsIn([difference]).length > 0 && isVersion(now) && isVersion(then);
    return isImage && compareVersions(now, then) > 0;
  });

/**
 * The version that an upgrade brings, or why there is none.
 *
 * @param typed - a version or a minor; null: the newest patch of the minor that runs
 * @param running - the version of each node; null if unknown
 */
export function kubernetesTarget(
  typed: string | null,
  running: readonly (string | null)[],
  releases: ReleaseTable,
): { readonly to: string } | { readonly problem: string } {
  const bare = typed?.replace(/^v/, '') ?? null;
  if (bare !== null && isVersion(bare)) return { to: `v${bare}` };
  const known = running.flatMap((one) => (one !== null && isVersion(one) ? [withoutVariant(one)] : []));
  const newest = known.sort(compareVersions).at(-1);
  const minor = bare ?? minorOf(newest ?? '');
  if (minor === null) return { problem: 'no node has reported its Kubernetes version' };
  const patch = kubernetesPatchOf(releases, minor);
  if (patch === null) return { problem: `no stable release of Kubernetes ${minor} is known` };
  const isAhead = newest && minorOf(newest) === minor && compareVersions(newest, patch) > 0;
  return { to: isAhead ? newest : patch };
}

/** A tag may have a variant after its version. */
export const hasVersion = (image: string, version: string): boolean =>
  new RegExp(`:${version.replaceAll('.', '\\.')}(?:-(?:fat|slim))?(?:@|$)`).test(image);

/** What runs on a node of Kubernetes; undefined for values that cannot be read. */
export interface RunningParts {
  /** Empty on a worker. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly kubelet: string | null | undefined;
}

/**
 * What is missing until a part of a node counts as upgraded. The kubelet may still call a pod ready whose process is
 * gone: only the image of the running container proves that its status is new.
 */
export function unmetConditions({ to, part }: KubernetesUpgrade, running: RunningParts): readonly string[] {
  const { pods, kubelet } = running;
  if (pods === undefined) return ['its static pods cannot be read'];
  const unready = unreadyOf(pods, to);
  const own = pods.find((pod) => part !== undefined && isPodOf(pod, part));
  const isNew =
    part === 'kubelet' ? withoutVariant(kubelet ?? '') === to : own?.images.some((image) => hasVersion(image, to));
  return [
    ...(isNew ? [] : [`${part} does not run ${to} yet`]),
    ...(unready.length === 0 ? [] : [`not ready: ${listed(unready)}`]),
  ];
}

/** What helps if a node refuses or cannot pull a new image, or talosctl cannot update the manifests, by their words. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /too old to be used with Talos/,
    'Talos is ahead of Kubernetes here. Go back to the previous Talos (talosctl rollback), and upgrade Kubernetes first',
  ],
  [/: not found$/, 'Check that this version exists; its images may be published hours after its release'],
  [/unsupported upgrade path/, 'This talosctl is too old for this version. Install a newer one'],
  [/for unexpected object/, 'This is a bug in early releases of talosctl 1.13. Install its latest patch'],
  [
    /conflict with "/,
    'Somebody else has changed these fields in Kubernetes. Undo that change, or remove the object from the manifests',
  ],
  [
    /may not change once set/,
    'Talos takes this address from cluster.network.serviceSubnets. Put the old value back; do not delete the Service, or pods lose DNS',
  ],
  [
    /field is immutable/,
    'Kubernetes cannot change this field. Delete the object with kubectl: talosctl then recreates it',
  ],
];

/** The words of a node or of talosctl, with the way out if there is one. */
export function withRemedy(words: string): string {
  const [, remedy] = remedies.find(([pattern]) => pattern.test(words)) ?? [];
  return remedy === undefined ? words : `${words}. ${remedy}`;
}
