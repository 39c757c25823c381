import type { ManifestsCommandResult } from '../apply/change.ts';
import type { ValueChange } from '../apply/differences.ts';
import { formatNameList } from '../base/count-text.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import type { ConfigDifference, ConfigDocuments } from '../drift/difference.ts';
import { extractVersion, listChangedFields } from '../drift/meaning.ts';
import type { StaticPod } from '../tabs/containers.ts';
import { formatImage, parseImage } from '../talos/image-reference.ts';
import { getMinorDistance, getMinorVersion, getNextMinor, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestKubernetesPatch, type ReleaseTable } from '../talos/releases.ts';
import { nameBothForms } from '../talos/setting-advice.ts';
import { findUsedPlace, matchImages, readPlace, settingByComponent } from '../talos/setting-places.ts';
import { compareVersions } from '../talos/versions.ts';
import { isPodOfPart, type KubernetesPart, kubernetesParts, listUnreadyPodNames } from './pods.ts';

export const kubernetesPartLabels: Readonly<Record<KubernetesPart, string>> = {
  'kube-apiserver': 'API server',
  'kube-controller-manager': 'controller manager',
  'kube-scheduler': 'scheduler',
  kubelet: 'kubelet',
};

/** Each step of a Kubernetes upgrade gives one node one new image. */
export interface KubernetesUpgrade {
  /** The version starts with "v". */
  readonly to: string;
  /** The previous patch version, if any, to roll back to. It is missing in the task of a single step. */
  readonly from?: string | undefined;
  /** Set in the task of a single step, and missing in the task of the whole run. */
  readonly part?: KubernetesPart | undefined;
  /** If true, the pods of a node are evicted before it gets a new kubelet. */
  readonly drain?: boolean | undefined;
  /** If true, confirming the first worker confirms all workers. */
  readonly workersInRow?: boolean | undefined;
  /** If this is an intermediate upgrade, this holds the final version and the commands that continue to it. */
  readonly way?: { readonly to: string; readonly next: readonly string[] } | undefined;
}

export const shouldDrainForStep = (step: KubernetesUpgrade | null | undefined): boolean =>
  step?.drain === true && step.part === 'kubelet';

type ImagePart = KubernetesPart | 'kube-proxy';

/** Talos runs this image if the configuration names none. */
const getStandardImage = (part: ImagePart): string =>
  part === 'kubelet' ? 'ghcr.io/siderolabs/kubelet' : `registry.k8s.io/${part}`;

function resolveImageLocation(documents: ConfigDocuments, part: ImagePart): Omit<ValueChange, 'value'> {
  const { kind, path } = findUsedPlace(documents, settingByComponent[part]);
  return { kind, name: null, path: [...path, 'image'] };
}

/** Returns null if the configuration names no image for the part, in which case Talos runs its default. */
export function getConfiguredImage(documents: ConfigDocuments, part: ImagePart): string | null {
  const image = readPlace(documents, resolveImageLocation(documents, part));
  return typeof image === 'string' && image !== '' ? image : null;
}

export const listImageLocations = (documents: ConfigDocuments) =>
  ([...kubernetesParts, 'kube-proxy'] as const).map((part) => ({
    part,
    ...resolveImageLocation(documents, part),
  }));

interface UpgradeBlocker {
  readonly reason: string;
  readonly remedy: string | null;
}

/** A kubelet tag may have a variant after its version, e.g. "v1.36.1-fat". */
const versionTagPattern = /^(v?\d+\.\d+\.\d+)(-(?:fat|slim))?$/;

export const withoutTagVariant = (tag: string): string => versionTagPattern.exec(tag)?.[1] ?? tag;

/** Returns null if the part can move to the version. A patch downgrade is allowed, to undo a bad patch. */
export function findVersionJumpBlocker(version: string, part: KubernetesPart, to: string): UpgradeBlocker | null {
  const minor = getMinorVersion(version) ?? '';
  const distance = getMinorDistance(minor, getMinorVersion(to) ?? '');
  if (distance < 0) {
    const remedy = `choose a version of Kubernetes ${minor} or newer: it cannot go back to an older minor`;
    return { reason: `${part} is newer than ${to}: ${version}`, remedy };
  }
  if (distance <= 1) return null;
  const next = getNextMinor(minor);
  const remedy = `upgrade Kubernetes to ${next} first: --to ${next}`;
  return { reason: `${part} has ${version}, and Kubernetes cannot skip a minor version`, remedy };
}

/** Changes the version of the image, and keeps its registry and variant. */
function retagImage(old: string, part: KubernetesPart, to: string): string | UpgradeBlocker {
  const reference = parseImage(old);
  const [, version = '', variant = ''] = versionTagPattern.exec(reference?.tag ?? '') ?? [];
  if (!reference || !isFullVersion(version) || reference.digest !== null) {
    const what = reference?.digest ? 'is pinned to a digest' : 'has no version as its tag';
    return { reason: `the image of ${part} ${what}: ${old}`, remedy: 'change that image by hand first' };
  }
  return findVersionJumpBlocker(version, part, to) ?? formatImage({ ...reference, tag: `${to}${variant}` });
}

/** Falls back to Talos' default image, which is about as new as the kubelet. Returns null if it is unknown. */
function getEffectiveImage(documents: ConfigDocuments, part: KubernetesPart, running: string | null): string | null {
  const version = parseImage(getConfiguredImage(documents, 'kubelet') ?? '')?.tag ?? running;
  const defaultImage = version && `${getStandardImage(part)}:${withoutTagVariant(version)}`;
  return getConfiguredImage(documents, part) ?? defaultImage;
}

/**
 * Returns the changes that the upgrade makes to a node's configuration, or a blocker.
 * @param running - the node's kubelet version, used if the configuration does not name one
 */
export function planImageChanges(
  documents: ConfigDocuments,
  role: NodeRole | null,
  { to, part }: KubernetesUpgrade,
  running: string | null = null,
): readonly ValueChange[] | UpgradeBlocker {
  const changes: ValueChange[] = [];
  for (const component of kubernetesParts) {
    const isHere = component === 'kubelet' || role === 'controlplane';
    if (!isHere || (part !== undefined && part !== component)) continue;
    const old = getEffectiveImage(documents, component, running);
    if (old === null) return { reason: `the version of ${component} is unknown`, remedy: null };
    const value = retagImage(old, component, to);
    if (typeof value !== 'string') return value;
    if (value !== old) changes.push({ ...resolveImageLocation(documents, component), value });
  }
  return changes;
}

/**
 * Returns the configured version, or null if the control plane parts have different versions or none.
 * @param running - the node's kubelet version, used if the configuration does not name one
 */
export function getControlPlaneVersion(documents: ConfigDocuments, running: string | null): string | null {
  const parts = kubernetesParts.filter((part) => part !== 'kubelet');
  const images = parts.map((part) => parseImage(getEffectiveImage(documents, part, running) ?? ''));
  const [version, ...others] = new Set(images.map((image) => withoutTagVariant(image?.tag ?? '')));
  return version && others.length === 0 ? version : null;
}

const partByImageFlag = {
  '--apiserver-image': 'kube-apiserver',
  '--controller-manager-image': 'kube-controller-manager',
  '--scheduler-image': 'kube-scheduler',
  '--proxy-image': 'kube-proxy',
} as const;

/**
 * Builds the `upgrade-k8s` command. talosctl resets each image to its default unless a flag names it, and drops
 * digests.
 */
export function buildManifestsCommand(documents: ConfigDocuments, to: string): ManifestsCommandResult {
  const version = to.replace(/^v/, '');
  // `--from` is needed because talosctl would otherwise start from the oldest pod, e.g. a kube-proxy several minors
  // behind.
  const versions = ['--from', version, '--to', version];
  const command = ['upgrade-k8s', ...versions, '--upgrade-kubelet=false', '--pre-pull-images=false'];
  for (const [flag, part] of Object.entries(partByImageFlag)) {
    const image = getConfiguredImage(documents, part);
    const reference = image === null ? null : parseImage(image);
    if (reference?.digest) return { problem: `talosctl would replace ${image}, which is pinned to a digest` };
    const name = reference && formatImage({ ...reference, tag: null });
    if (name !== null && name !== getStandardImage(part)) command.push(flag, name);
  }
  return { command: [...command, '--with-docs=false', '--with-examples=false'] };
}

/** Returns the parts whose image the differences change, in upgrade order. */
export function findChangedParts(differences: readonly ConfigDifference[]): readonly KubernetesPart[] {
  const changed = differences.flatMap(listChangedFields);
  return kubernetesParts.filter((part) => changed.some((field) => matchImages(settingByComponent[part]).test(field)));
}

/** Checks whether the folder's value adds, removes or retags the image of a Kubernetes component. */
export function canChangeKubernetesVersion(difference: ConfigDifference): boolean {
  const { folder, node } = difference;
  if (typeof folder === 'string' && extractVersion(folder) === extractVersion(node)) return false;
  const changed = listChangedFields(difference);
  return changed.some((field) => matchImages(...Object.values(settingByComponent)).test(field));
}

export const isKubernetesDowngrade = (differences: readonly ConfigDifference[]): boolean =>
  differences.some((difference) => {
    const now = extractVersion(difference.node);
    const then = extractVersion(difference.folder);
    const isImage = findChangedParts([difference]).length > 0 && isFullVersion(now) && isFullVersion(then);
    return isImage && compareVersions(now, then) > 0;
  });

/**
 * Returns the target version of an upgrade, or the reason why there is none.
 * @param typed - a version or a minor; null selects the newest patch of the running minor
 * @param running - the version of each node, or null if unknown
 */
export function resolveKubernetesTarget(
  typed: string | null,
  running: readonly (string | null)[],
  releases: ReleaseTable,
): { readonly to: string } | { readonly problem: string } {
  const bare = typed?.replace(/^v/, '') ?? null;
  if (bare !== null && isFullVersion(bare)) return { to: `v${bare}` };
  const known = running.flatMap((version) =>
    version !== null && isFullVersion(version) ? [withoutTagVariant(version)] : [],
  );
  const newest = known.sort(compareVersions).at(-1);
  const minor = bare ?? getMinorVersion(newest ?? '');
  if (minor === null) return { problem: 'no node has reported its Kubernetes version' };
  const patch = findLatestKubernetesPatch(releases, minor);
  if (patch === null) return { problem: `no stable release of Kubernetes ${minor} is known` };
  const isAhead = newest && getMinorVersion(newest) === minor && compareVersions(newest, patch) > 0;
  return { to: isAhead ? newest : patch };
}

/** Checks the image's tag, ignoring a variant suffix such as "-fat". */
export const hasImageVersion = (image: string, version: string): boolean =>
  new RegExp(`:${version.replaceAll('.', '\\.')}(?:-(?:fat|slim))?(?:@|$)`).test(image);

/** A value is undefined if it cannot be read from the node. */
export interface RunningKubernetesParts {
  /** Empty on a worker. */
  readonly pods: readonly StaticPod[] | undefined;
  readonly kubelet: string | null | undefined;
}

/**
 * Lists what is missing before a part of a node counts as upgraded. The kubelet may still report a pod as ready after
 * its process is gone, so only the image of the running container proves that the status is fresh.
 */
export function listUnmetUpgradeConditions(
  { to, part }: KubernetesUpgrade,
  running: RunningKubernetesParts,
): readonly string[] {
  const { pods, kubelet } = running;
  if (pods === undefined) return ['its static pods cannot be read'];
  const unready = listUnreadyPodNames(pods, to);
  const own = pods.find((pod) => part !== undefined && isPodOfPart(pod, part));
  const isNew =
    part === 'kubelet'
      ? withoutTagVariant(kubelet ?? '') === to
      : own?.images.some((image) => hasImageVersion(image, to));
  return [
    ...(isNew ? [] : [`${part} does not run ${to} yet`]),
    ...(unready.length === 0 ? [] : [`not ready: ${formatNameList(unready)}`]),
  ];
}

/** These patterns match errors from a node that rejects or cannot pull an image, or from a failed manifest update. */
const errorRemedies: readonly (readonly [RegExp, string])[] = [
  [
    /too old to be used with Talos/,
    'Talos is ahead of Kubernetes here. Roll the node back to its previous Talos, and upgrade Kubernetes first',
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
    `Talos takes this address from ${nameBothForms('serviceSubnets')}. Put the old value back; do not delete the Service, or pods lose DNS`,
  ],
  [
    /field is immutable/,
    'Kubernetes cannot change this field. Delete the object with kubectl: talosctl then recreates it',
  ],
];

/** Appends a remedy, if one is known, to an error message from a node or talosctl. */
export function withUpgradeRemedy(message: string): string {
  const [, remedy] = errorRemedies.find(([pattern]) => pattern.test(message)) ?? [];
  return remedy === undefined ? message : `${message}. ${remedy}`;
}
