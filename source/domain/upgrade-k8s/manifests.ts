import { talosTuiLine } from '../command-line.ts';
import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import type { Pending } from '../drift/node-drift.ts';
import type { Failure } from '../failure.ts';
import { parseImage } from '../image-reference.ts';
import { compareMinors, getMinorVersion, isFrom, isVersion } from '../minors.ts';
import { findRelease, type ReleaseTable } from '../releases.ts';
import { compareVersions } from '../versions.ts';
import { listed } from '../words.ts';
import { hasVersion, imageIn, manifestsAfter, withoutVariant, withRemedy } from './images.ts';

/** Holds the configuration that talosctl would send to a control plane again. */
export interface ControlPlane {
  readonly name: string;
  readonly documents: readonly ConfigurationDocument[];
  /** This is `unknown` before Talos 1.10, which does not report it. */
  readonly pending: Pending | 'unknown' | null;
  /** This is the image of the running kube-proxy, or null if none runs or it is unknown. */
  readonly proxy: string | null;
}

export interface ManifestsInput {
  readonly controlPlanes: readonly ControlPlane[];
  /** Names the control planes that could not be read. */
  readonly unread: readonly string[];
  /** All control planes run this version, written with a "v". Kubelets may be older, but affect no manifest. */
  readonly version: string;
  /** This is the version of the talosctl that would run, or null if it is unknown. */
  readonly talosctl: string | null;
  /** This is the newest Talos version among the nodes, or null if it is unknown. */
  readonly talos: string | null;
  readonly releases: ReleaseTable;
  /** This is true if the last update from this computer failed. */
  readonly hasFailed: boolean;
  /** This is the result of {@link listOutdatedImages}. */
  readonly older: readonly string[];
  /** Formats the full command line, or returns null if no endpoint leads to the cluster. */
  readonly shown: (command: readonly string[]) => string | null;
}

/** The keys are the last part of the image name of each add-on whose version Talos chooses. */
const titles: Readonly<Record<string, string>> = { coredns: 'CoreDNS', flannel: 'Flannel' };

/** Reads the images of the manifests that Talos applies from the spec of its BootstrapManifestsConfig. */
export function imagesOfTalos(spec: unknown): readonly string[] {
  const { coreDNSEnabled, coreDNSImage, flannelEnabled, flannelImage } = (spec ?? {}) as Record<string, unknown>;
  const images = [coreDNSEnabled === true && coreDNSImage, flannelEnabled === true && flannelImage];
  return images.filter((image) => typeof image === 'string');
}

const parseImageNameAndTag = (image: string) => {
  const { repository = '', tag = null } = parseImage(image) ?? {};
  return { name: repository.split('/').at(-1) ?? '', tag: tag ?? '' };
};

/**
 * Lists outdated add-ons, e.g. "CoreDNS v1.12.4 → v1.14.6". Talos never updates what it has deployed.
 * @param manifestImages - per control plane; they differ during a Talos upgrade, when no update is due yet
 * @param running - the images of all running containers in kube-system
 */
export function olderImages(named: readonly (readonly string[])[], running: readonly string[]): readonly string[] {
  const [images = [], ...others] = named;
  if (others.some((one) => one.join(' ') !== images.join(' '))) return [];
  return images.map(parseImageNameAndTag).flatMap(({ name, tag }) => {
    const [oldest] = running
      .map(parseImageNameAndTag)
      .filter((one) => one.name === name && isVersion(one.tag))
      .map((one) => one.tag)
      .toSorted(compareVersions);
    const isOlder = oldest !== undefined && isVersion(tag) && compareVersions(oldest, tag) < 0;
    return isOlder ? [`${titles[name] ?? name} ${oldest} → ${tag}`] : [];
  });
}

const runsProxy = (documents: readonly ConfigurationDocument[]): boolean =>
  valueAt(documents, 'v1alpha1', 'cluster', 'proxy', 'disabled') !== true &&
  valueAt(documents, 'KubeProxyConfig', 'enabled') !== false;

/**
 * talosctl first writes the kube-proxy image, even if kube-proxy is disabled, and then updates the manifests. If it
 * fails in between, the old kube-proxy keeps running.
 */
function isUpdated({ documents, proxy }: ControlPlane, version: string): boolean {
  const isOld = proxy !== null && runsProxy(documents) && !hasVersion(proxy, version);
  return hasVersion(imageIn(documents, 'kube-proxy') ?? '', version) && !isOld;
}

/** talosctl resends each control plane its active configuration, which is unsafe if one is staged or on trial. */
function findPendingConfigBlocker({ controlPlanes, unread }: ManifestsInput): string | null {
  const [trial, staged] = (['trial', 'staged'] as const).map((kind) =>
    controlPlanes.filter(({ pending }) => pending === kind).map(({ name }) => name),
  );
  const reasons = [
    ...(trial?.length ? [`the configuration on trial on ${listed(trial)} would become permanent`] : []),
    ...(staged?.length ? [`the configuration staged on ${listed(staged)} would be lost`] : []),
    ...(unread.length > 0 ? [`unknown whether a configuration is staged or on trial on ${listed(unread)}`] : []),
  ];
  return reasons.length === 0 ? null : reasons.join('; ');
}

function findTalosctlBlocker({ talosctl, talos, version, releases }: ManifestsInput): string | null {
  const [tool, node] = [talosctl, talos].map((one) => getMinorVersion(one ?? ''));
  // talosctl refuses a newer Talos minor here, although it can upgrade a node to that minor.
  if (tool && node && compareMinors(tool, node) < 0) {
    return `talosctl ${talosctl} cannot do this for Talos ${talos}: install talosctl ${node} first`;
  }
  const [newest, minor] = [findRelease(releases, talosctl ?? '')?.kubernetesRange?.newest, getMinorVersion(version)];
  if (!newest || minor === null || compareMinors(minor, newest) <= 0) return null;
  return `talosctl ${talosctl} knows Kubernetes up to ${newest}: install a newer one first`;
}

export const oldManifests = ({ older }: Pick<ManifestsInput, 'older'>): string =>
  older.length > 0
    ? `This Talos has newer manifests than Kubernetes: ${listed(older)}.`
    : 'The manifests of kube-proxy, CoreDNS and the network may still be those of an older version.';

/**
 * Returns a reminder to update the manifests after a Talos upgrade, if any are outdated.
 * @param kubernetes - the version of each node; the control planes have the newest
 */
export function manifestsLeft(older: readonly string[], kubernetes: readonly (string | null)[]): readonly string[] {
  const known = kubernetes.flatMap((one) => (one === null ? [] : [withoutVariant(one)]));
  const newest = known.toSorted(compareVersions).at(-1);
  const command = newest === undefined ? talosTuiLine('upgrade-k8s') : commandFor(newest);
  return older.length === 0
    ? []
    : [`this Talos has newer manifests (${listed(older)}); to update them, run: ${command}`];
}

const noPrune = '--manifests-no-prune';

/** Since 1.13, talosctl by default deletes objects that are no longer in the manifests. Older ones lack the flag. */
const withoutPruning = (command: readonly string[], { talosctl, talos }: ManifestsInput): readonly string[] =>
  isFrom('1.13', talosctl ?? talos) === false ? command : [...command, noPrune];

/** The resulting command deletes the objects that are no longer in the manifests. */
export const withPruning = (command: readonly string[]): readonly string[] =>
  command.filter((word) => word !== noPrune);

/** Explains why talosctl may be run now, or what could not be checked. */
export function whenToUpdate({ controlPlanes }: ManifestsInput): string {
  const unknown = controlPlanes.filter(({ pending }) => pending === 'unknown').map(({ name }) => name);
  return unknown.length === 0
    ? 'Nothing is staged or on trial, so talosctl can update them now.'
    : `Talos before 1.10 does not report whether a configuration is staged or on trial. Continue only if none is on ${listed(unknown)}: talosctl drops a staged one and makes a trial permanent, even in a dry run.`;
}

/** Returns a safe talosctl command that deletes nothing, lines to print instead, or null if no update is needed. */
export function manifestsCommand(
  input: ManifestsInput,
): readonly string[] | { readonly instead: readonly string[] } | null {
  const { controlPlanes, version, hasFailed, older } = input;
  const isDone = !hasFailed && older.length === 0 && controlPlanes.every((node) => isUpdated(node, version));
  const old = oldManifests(input);
  if (controlPlanes.length > 0 && isDone) return null;
  const later = `Then run ${commandFor(version)}: it updates them.`;
  const now = findPendingConfigBlocker(input);
  if (now !== null) {
    const warning = `Do not run talosctl upgrade-k8s yet, not even with --dry-run: ${now}.`;
    return { instead: [old, warning, later] };
  }
  const tool = findTalosctlBlocker(input);
  if (tool !== null) return { instead: [old, `${tool}. ${later}`] };
  const made = controlPlanes.map(({ documents }) => manifestsAfter(documents, version));
  const [first] = made;
  if (!first) return null;
  if ('problem' in first) return { instead: [old, `Update them by hand, because ${first.problem}.`] };
  if (made.some((one) => JSON.stringify(one) !== JSON.stringify(first))) {
    const reason = 'the control planes have images from different registries';
    return { instead: [old, `Update them by hand, because ${reason}.`] };
  }
  return withoutPruning(first.command, input);
}

const commandFor = (version: string): string => talosTuiLine('upgrade-k8s', '--to', version.replace(/^v/, ''));

/** Describes the pending manifest update, if any, with the exact commands if they are safe to run now. */
export function manifestLines(input: ManifestsInput): readonly string[] {
  const command = manifestsCommand(input);
  if (command === null) return [];
  if ('instead' in command) return command.instead;
  const [preview, update] = [input.shown([...withPruning(command), '--dry-run']), input.shown(command)];
  if (preview === null || update === null) return [oldManifests(input)];
  return [
    oldManifests(input),
    `${whenToUpdate(input)} First see what would change, and what is no longer in the manifests:`,
    preview,
    'Then update them; this deletes nothing:',
    update,
    `It also writes the version of kube-proxy on the nodes. To have that in your folder, run ${commandFor(input.version)}.`,
  ];
}

export const manifestsFailure = ({ kind, message }: Failure): string =>
  kind === 'timeout' ? `${message}. It may have lost its connection to Kubernetes. Run it again` : withRemedy(message);
