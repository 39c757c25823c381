import { type Advise, openPlan } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import type { Failure } from '../base/failure.ts';
import type { ConfigDocument } from '../drift/difference.ts';
import type { PendingConfigKind } from '../drift/node-drift.ts';
import { parseImage } from '../talos/image-reference.ts';
import { compareMinors, getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { findRelease, type ReleaseTable } from '../talos/releases.ts';
import { isSwitchedOff } from '../talos/setting-places.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { compareVersions } from '../talos/versions.ts';
import {
  buildManifestsCommand,
  getConfiguredImage,
  hasImageVersion,
  withoutTagVariant,
  withUpgradeRemedy,
} from './images.ts';

// - Only `talosctl upgrade-k8s` can update the manifests. It sends each control plane its active configuration again,
//   even with `--dry-run`. talos-tui passes `--manifests-no-prune` if the user keeps obsolete objects, or if the
//   preview has a line that it does not understand. A later `talosctl upgrade-k8s` without that flag deletes them.
// - A new Talos creates missing manifests but updates none [Talos source, `ManifestApplyController`].

/** Holds a control plane's active configuration, which `talosctl upgrade-k8s` would apply to it again. */
export interface ManifestsControlPlane {
  readonly name: string;
  readonly documents: readonly ConfigDocument[];
  /** This is `unknown` before Talos 1.10, which does not report it. */
  readonly pending: PendingConfigKind | 'unknown' | null;
  /** The image of the running kube-proxy, or null if none runs or it is unknown. */
  readonly proxy: string | null;
}

export interface ManifestsInput {
  readonly controlPlanes: readonly ManifestsControlPlane[];
  /** Names the control planes that could not be read. */
  readonly unread: readonly string[];
  /** All control planes run this version, written with a "v". Older kubelets do not matter for the manifests. */
  readonly version: string;
  /** The version of the talosctl that would run, or null if it is unknown. */
  readonly talosctl: string | null;
  /** The newest Talos version among the nodes, or null if it is unknown. */
  readonly talos: string | null;
  readonly releases: ReleaseTable;
  /** True if the last update from this computer failed. */
  readonly hasFailed: boolean;
  /** The result of {@link listOutdatedImages}. */
  readonly older: readonly string[];
  /** Formats the full command line, or returns null if no endpoint leads to the cluster. */
  readonly shown: (command: readonly string[]) => string | null;
}

/** The keys are the last part of the image name of each add-on whose version Talos chooses. */
const addonLabels: Readonly<Record<string, string>> = { coredns: 'CoreDNS', flannel: 'Flannel' };

/** Reads the images of the manifests that Talos applies from the spec of its BootstrapManifestsConfig. */
export function getBootstrapImages(spec: unknown): readonly string[] {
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
export function listOutdatedImages(
  manifestImages: readonly (readonly string[])[],
  running: readonly string[],
): readonly string[] {
  const [images = [], ...others] = manifestImages;
  if (others.some((otherImages) => otherImages.join(' ') !== images.join(' '))) return [];
  return images.map(parseImageNameAndTag).flatMap(({ name, tag }) => {
    const [oldest] = running
      .map(parseImageNameAndTag)
      .filter((deployed) => deployed.name === name && isFullVersion(deployed.tag))
      .map((deployed) => deployed.tag)
      .toSorted(compareVersions);
    const isOlder = oldest !== undefined && isFullVersion(tag) && compareVersions(oldest, tag) < 0;
    return isOlder ? [`${addonLabels[name] ?? name} ${oldest} → ${tag}`] : [];
  });
}

const isKubeProxyEnabled = (documents: readonly ConfigDocument[]): boolean => !isSwitchedOff(documents, 'proxy');

/**
 * Checks both the configured and the running kube-proxy image. talosctl writes the image first, even if kube-proxy is
 * disabled, so a failure before the manifest update leaves the old kube-proxy running.
 */
function isKubeProxyUpdated({ documents, proxy }: ManifestsControlPlane, version: string): boolean {
  const isOld = proxy !== null && isKubeProxyEnabled(documents) && !hasImageVersion(proxy, version);
  return hasImageVersion(getConfiguredImage(documents, 'kube-proxy') ?? '', version) && !isOld;
}

/** talosctl resends each control plane its active configuration, which is unsafe if one is staged or on trial. */
function findPendingConfigBlocker({ controlPlanes, unread }: ManifestsInput): string | null {
  const [trial, staged] = (['trial', 'staged'] as const).map((kind) =>
    controlPlanes.filter(({ pending }) => pending === kind).map(({ name }) => name),
  );
  const reasons = [
    ...(trial?.length ? [`the configuration in try mode on ${formatNameList(trial)} would become permanent`] : []),
    ...(staged?.length ? [`the configuration staged on ${formatNameList(staged)} would be lost`] : []),
    ...(unread.length > 0
      ? [`unknown whether a configuration is staged or in try mode on ${formatNameList(unread)}`]
      : []),
  ];
  return reasons.length === 0 ? null : reasons.join('; ');
}

function findTalosctlBlocker({ talosctl, talos, version, releases }: ManifestsInput): string | null {
  const [tool, node] = [talosctl, talos].map((version) => getMinorVersion(version ?? ''));
  // For `upgrade-k8s`, talosctl must not be older than the nodes' Talos minor, although it can upgrade them to that
  // minor.
  if (tool && node && compareMinors(tool, node) < 0) {
    return `talosctl ${talosctl} cannot do this for Talos ${talos}: install talosctl ${node} first`;
  }
  const newest = findRelease(releases, talosctl ?? '')?.kubernetesRange?.newest;
  const minor = getMinorVersion(version);
  if (!newest || minor === null || compareMinors(minor, newest) <= 0) return null;
  return `talosctl ${talosctl} knows Kubernetes up to ${newest}: install a newer one first`;
}

export const outdatedManifestsText = ({ older }: Pick<ManifestsInput, 'older'>): string =>
  older.length > 0
    ? `This Talos has newer manifests than Kubernetes: ${formatNameList(older)}.`
    : 'The manifests of kube-proxy, CoreDNS and the network may still be those of an older version.';

/**
 * Returns a reminder to update the manifests after a Talos upgrade, if any are outdated.
 * @param kubernetes - the version of each node; the control planes have the newest
 */
export function manifestsReminderLines(
  older: readonly string[],
  kubernetes: readonly (string | null)[],
  advise: Advise,
): readonly string[] {
  const known = kubernetes.flatMap((version) => (version === null ? [] : [withoutTagVariant(version)]));
  const newest = known.toSorted(compareVersions).at(-1);
  const command = newest === undefined ? advise(openPlan('upgrade-k8s')) : formatUpgradeK8sCommand(newest, advise);
  return older.length === 0
    ? []
    : [`this Talos has newer manifests (${formatNameList(older)}); to update them, run: ${command}`];
}

const noPruneFlag = '--manifests-no-prune';

/** Adds the flag that stops talosctl 1.13+ from deleting objects missing from the manifests. Older versions lack it. */
const withNoPruneFlag = (command: readonly string[], { talosctl, talos }: ManifestsInput): readonly string[] =>
  hasFeature('manifestPruning', talosctl ?? talos) === false ? command : [...command, noPruneFlag];

/** The resulting command deletes the objects that are no longer in the manifests. */
export const withoutNoPruneFlag = (command: readonly string[]): readonly string[] =>
  command.filter((word) => word !== noPruneFlag);

/** Explains why talosctl may be run now, or what could not be checked. */
export function describeUpdateSafety({ controlPlanes }: ManifestsInput): string {
  const unknown = controlPlanes.filter(({ pending }) => pending === 'unknown').map(({ name }) => name);
  return unknown.length === 0
    ? 'Nothing is staged or in try mode, so talosctl can update them now.'
    : `Talos before 1.10 does not report whether a configuration is staged or in try mode. Continue only if none is on ${formatNameList(unknown)}: talosctl drops a staged one and makes a trial permanent, even in a dry run.`;
}

/** Returns a safe talosctl command that deletes nothing, lines to print instead, or null if no update is needed. */
export function planManifestsCommand(
  input: ManifestsInput,
  advise: Advise,
): readonly string[] | { readonly instead: readonly string[] } | null {
  const { controlPlanes, version, hasFailed, older } = input;
  const isDone = !hasFailed && older.length === 0 && controlPlanes.every((node) => isKubeProxyUpdated(node, version));
  const old = outdatedManifestsText(input);
  if (controlPlanes.length > 0 && isDone) return null;
  const later = `Then run ${formatUpgradeK8sCommand(version, advise)}: it updates them.`;
  const configBlocker = findPendingConfigBlocker(input);
  if (configBlocker !== null) {
    const warning = `Do not run talosctl upgrade-k8s yet, not even with --dry-run: ${configBlocker}.`;
    return { instead: [old, warning, later] };
  }
  const tool = findTalosctlBlocker(input);
  if (tool !== null) return { instead: [old, `${tool}. ${later}`] };
  const updates = controlPlanes.map(({ documents }) => buildManifestsCommand(documents, version));
  const [first] = updates;
  if (!first) return null;
  if ('problem' in first) return { instead: [old, `Update them by hand, because ${first.problem}.`] };
  if (updates.some((result) => JSON.stringify(result) !== JSON.stringify(first))) {
    const reason = 'the control planes have images from different registries';
    return { instead: [old, `Update them by hand, because ${reason}.`] };
  }
  return withNoPruneFlag(first.command, input);
}

const formatUpgradeK8sCommand = (version: string, advise: Advise): string =>
  advise({ action: 'upgrade Kubernetes', to: version });

/** Describes the pending manifest update, if any, with the exact commands if they are safe to run now. */
export function manifestsAdviceLines(input: ManifestsInput, advise: Advise): readonly string[] {
  const command = planManifestsCommand(input, advise);
  if (command === null) return [];
  if ('instead' in command) return command.instead;
  const preview = input.shown([...withoutNoPruneFlag(command), '--dry-run']);
  const update = input.shown(command);
  if (preview === null || update === null) return [outdatedManifestsText(input)];
  return [
    outdatedManifestsText(input),
    `${describeUpdateSafety(input)} First see what would change, and what is no longer in the manifests:`,
    preview,
    'Then update them; this deletes nothing:',
    update,
    `It also writes the version of kube-proxy on the nodes. To have that in your folder, run ${formatUpgradeK8sCommand(input.version, advise)}.`,
  ];
}

export const describeManifestsFailure = ({ kind, message }: Failure): string =>
  kind === 'timeout'
    ? `${message}. It may have lost its connection to Kubernetes. Run it again`
    : withUpgradeRemedy(message);
