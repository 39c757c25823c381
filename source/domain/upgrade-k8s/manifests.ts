import { talosTuiLine } from '../command-line.ts';
import type { ConfigurationDocument } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import type { Pending } from '../drift/node-drift.ts';
import type { Failure } from '../failure.ts';
import { parseImage } from '../image-reference.ts';
import { compareMinors, isFrom, isVersion, minorOf } from '../minors.ts';
import { type ReleaseTable, releaseOf } from '../releases.ts';
import { compareVersions } from '../versions.ts';
import { listed } from '../words.ts';
import { hasVersion, imageIn, manifestsAfter, withoutVariant, withRemedy } from './images.ts';

/** A control plane, with what talosctl would send to it again. */
export interface ControlPlane {
  readonly name: string;
  readonly documents: readonly ConfigurationDocument[];
  /** `unknown`: Talos before 1.10 does not report it. */
  readonly pending: Pending | 'unknown' | null;
  /** The image of kube-proxy that runs there; null if none does, or it is unknown. */
  readonly proxy: string | null;
}

export interface ManifestsInput {
  readonly controlPlanes: readonly ControlPlane[];
  /** Those that could not be read, by name. */
  readonly unread: readonly string[];
  /** That of all control planes, with a "v". Kubelets may be older: no manifest follows from them. */
  readonly version: string;
  /** The version of the talosctl that would run; null if unknown. */
  readonly talosctl: string | null;
  /** The newest Talos of all nodes; null if unknown. */
  readonly talos: string | null;
  readonly releases: ReleaseTable;
  /** The last update from here failed. */
  readonly hasFailed: boolean;
  /** What {@link olderImages} has found. */
  readonly older: readonly string[];
  /** The whole command line; null if no endpoint leads there. */
  readonly shown: (command: readonly string[]) => string | null;
}

/** What Talos deploys in its own version, by the last part of the image's name. */
const titles: Readonly<Record<string, string>> = { coredns: 'CoreDNS', flannel: 'Flannel' };

/** The images in the manifests that Talos applies, from its BootstrapManifestsConfig. */
export function imagesOfTalos(spec: unknown): readonly string[] {
  const { coreDNSEnabled, coreDNSImage, flannelEnabled, flannelImage } = (spec ?? {}) as Record<string, unknown>;
  const images = [coreDNSEnabled === true && coreDNSImage, flannelEnabled === true && flannelImage];
  return images.filter((image) => typeof image === 'string');
}

const taggedOf = (image: string) => {
  const { repository = '', tag = null } = parseImage(image) ?? {};
  return { name: repository.split('/').at(-1) ?? '', tag: tag ?? '' };
};

/**
 * What still runs in an older version than Talos brings, e.g. "CoreDNS v1.12.4 → v1.14.6": Talos never updates what it has deployed.
 *
 * @param named - the images in the manifests of each control plane. While Talos is upgraded they differ, and nothing is due yet
 * @param running - the images of all running containers in kube-system
 */
export function olderImages(named: readonly (readonly string[])[], running: readonly string[]): readonly string[] {
  const [images = [], ...others] = named;
  if (others.some((one) => one.join(' ') !== images.join(' '))) return [];
  return images.map(taggedOf).flatMap(({ name, tag }) => {
    const [oldest] = running
      .map(taggedOf)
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
 * Talosctl writes the image of kube-proxy first, even if there is no kube-proxy, and then updates the manifests. It may fail between the
 * two: then the old kube-proxy still runs.
 */
function isUpdated({ documents, proxy }: ControlPlane, version: string): boolean {
  const isOld = proxy !== null && runsProxy(documents) && !hasVersion(proxy, version);
  return hasVersion(imageIn(documents, 'kube-proxy') ?? '', version) && !isOld;
}

/** Why talosctl must not be run now: it sends each control plane the configuration that is active there. null: it may. */
function whyNotNow({ controlPlanes, unread }: ManifestsInput): string | null {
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

/** Why this talosctl cannot do it; null if it can. */
function whyNotBy({ talosctl, talos, version, releases }: ManifestsInput): string | null {
  const [tool, node] = [talosctl, talos].map((one) => minorOf(one ?? ''));
  // It refuses a Talos that came after it, though it can upgrade one to that.
  if (tool && node && compareMinors(tool, node) < 0) {
    return `talosctl ${talosctl} cannot do this for Talos ${talos}: install talosctl ${node} first`;
  }
  const [newest, minor] = [releaseOf(releases, talosctl ?? '')?.kubernetesRange?.newest, minorOf(version)];
  if (!newest || minor === null || compareMinors(minor, newest) <= 0) return null;
  return `talosctl ${talosctl} knows Kubernetes up to ${newest}: install a newer one first`;
}

/** What is said before all else. */
export const oldManifests = ({ older }: Pick<ManifestsInput, 'older'>): string =>
  older.length > 0
    ? `This Talos has newer manifests than Kubernetes: ${listed(older)}.`
    : 'The manifests of kube-proxy, CoreDNS and the network may still be those of an older version.';

/**
 * What is left to do after an upgrade of Talos, a sentence each.
 *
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

/** Since 1.13, talosctl deletes objects that are no longer in the manifests, unless it is told not to. Older ones lack the flag. */
const withoutPruning = (command: readonly string[], { talosctl, talos }: ManifestsInput): readonly string[] =>
  isFrom('1.13', talosctl ?? talos) === false ? command : [...command, noPrune];

/** The same command, but it deletes the objects that are no longer in the manifests. */
export const withPruning = (command: readonly string[]): readonly string[] =>
  command.filter((word) => word !== noPrune);

/** Says why talosctl may be run now, or what could not be checked. */
export function whenToUpdate({ controlPlanes }: ManifestsInput): string {
  const unknown = controlPlanes.filter(({ pending }) => pending === 'unknown').map(({ name }) => name);
  return unknown.length === 0
    ? 'Nothing is staged or on trial, so talosctl can update them now.'
    : `Talos before 1.10 does not report whether a configuration is staged or on trial. Continue only if none is on ${listed(unknown)}: talosctl drops a staged one and makes a trial permanent, even in a dry run.`;
}

/** The talosctl command that is safe now and deletes nothing, or what to say in its place; null: nothing is left to do. */
export function manifestsCommand(
  input: ManifestsInput,
): readonly string[] | { readonly instead: readonly string[] } | null {
  const { controlPlanes, version, hasFailed, older } = input;
  const isDone = !hasFailed && older.length === 0 && controlPlanes.every((node) => isUpdated(node, version));
  const old = oldManifests(input);
  if (controlPlanes.length > 0 && isDone) return null;
  const later = `Then run ${commandFor(version)}: it updates them.`;
  const now = whyNotNow(input);
  if (now !== null) {
    const warning = `Do not run talosctl upgrade-k8s yet, not even with --dry-run: ${now}.`;
    return { instead: [old, warning, later] };
  }
  const tool = whyNotBy(input);
  if (tool !== null) return { instead: [old, `${tool}. ${later}`] };
  const made = controlPlanes.map(({ documents }) => manifestsAfter(documents, version));
  const [first] = made;
  if (!first) return null;
  if ('problem' in first) return { instead: [old, `Update them by hand, because ${first.problem}.`] };
  if (made.some((one) => JSON.stringify(one) !== JSON.stringify(first))) {
    const why = 'the control planes have images from different registries';
    return { instead: [old, `Update them by hand, because ${why}.`] };
  }
  return withoutPruning(first.command, input);
}

const commandFor = (version: string): string => talosTuiLine('upgrade-k8s', '--to', version.replace(/^v/, ''));

/** What is left to do for the manifests that Talos applies, and the exact commands if they are safe now; empty if nothing is. */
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

/** Why talosctl could not update the manifests, and what helps. */
export const manifestsFailure = ({ kind, message }: Failure): string =>
  kind === 'timeout' ? `${message}. It may have lost its connection to Kubernetes. Run it again` : withRemedy(message);
