import { type Advise, openPlan } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { keyLabel } from '../base/custom-keys.ts';
import { getDocumentValue } from '../drift/configuration-facts.ts';
import { type ConfigDifference, type ConfigDocument, formatConfigLocation } from '../drift/difference.ts';
import { extractVersion, findOlderSide, getEffectTiming, listChangedFields } from '../drift/meaning.ts';
import { formatImage, parseImage, type UpgradeTarget } from '../talos/image-reference.ts';
import { isFullVersion } from '../talos/minor-versions.ts';
import { matchSettings } from '../talos/setting-places.ts';
import type { ApplyMethod } from './change.ts';

/** A new value in a document. It may contain a secret, so use it only in the text that is sent to the node. */
export interface ValueChange {
  readonly kind: string;
  readonly name: string | null;
  /** An empty path means the whole document. */
  readonly path: readonly string[];
  /** If this is undefined, the value is removed. */
  readonly value: unknown;
  /** For a removal, this is the number of leading path segments that exist in the desired documents. */
  readonly kept?: number;
}

/**
 * Returns the values to set so that these differences disappear. The values are taken from the desired documents,
 * because the differences have their secrets hidden. Lists are replaced as a whole.
 */
export function toValueChanges(
  differences: readonly ConfigDifference[],
  desired: readonly ConfigDocument[],
): readonly ValueChange[] {
  const changes = new Map<string, ValueChange>();
  for (const { kind, name, path } of differences) {
    const end = path.findIndex((step) => typeof step !== 'string');
    const fields = (end === -1 ? path : path.slice(0, end)) as readonly string[];
    const documents = desired.filter((document) => document.kind === kind && document.name === name);
    const value = getDocumentValue(documents, kind, ...fields);
    const missing = fields.findIndex(
      (_, index) => getDocumentValue(documents, kind, ...fields.slice(0, index + 1)) === undefined,
    );
    const change = { kind, name, path: fields, value, ...(missing > 0 && { kept: missing }) };
    changes.set(JSON.stringify([kind, name, fields]), change);
  }
  return [...changes.values()];
}

/** A change that only an upgrade can make on a node. */
interface NeededUpgrade {
  readonly target: UpgradeTarget;
  /** A sentence that says what differs and how to start the upgrade. */
  readonly note: string;
}

/** A schematic ID has 64 hex digits, of which the first 8 are shown. */
const abbreviateSchematicId = (value: unknown): string => String(value).replace(/^([\da-f]{8})[\da-f]{56}$/, '$1…');

/** Returns true if only an upgrade can change this: the Talos version, extensions or kernel arguments. */
export const isTalosUpgradeDifference = ({ kind, path }: ConfigDifference): boolean =>
  kind === 'running' && path[0] !== 'Kubernetes';

/** Returns true if the folder's version is older than the node's, so applying it would be a downgrade. */
const isFolderBehind = (difference: ConfigDifference): boolean => findOlderSide(difference) === 'folder';

/** Returns the image with another tag, or null if the image is pinned by digest. */
function withImageTag(image: string | null, tag: string): string | null {
  const found = image === null ? null : parseImage(image);
  return found && found.digest === null ? formatImage({ ...found, tag }) : null;
}

/** `installerImage` is the image that the folder installs, or null if it sets none. */
export function findNeededUpgrade(
  differences: readonly ConfigDifference[],
  installerImage: string | null,
  advise: Advise,
): NeededUpgrade | null {
  const found = differences.filter((difference) => isTalosUpgradeDifference(difference) && !isFolderBehind(difference));
  if (found.length === 0) return null;
  const running = differences.find(
    (difference) => isTalosUpgradeDifference(difference) && isFolderBehind(difference),
  )?.node;
  const image = typeof running === 'string' ? withImageTag(installerImage, running) : installerImage;
  const changes = found.map(
    ({ path, node, folder }) => `${path[0]} ${abbreviateSchematicId(node)} → ${abbreviateSchematicId(folder)}`,
  );
  const command = advise(openPlan('upgrade', ...(image === null ? [] : ['--image', image])));
  const tag = image === null ? null : (parseImage(image)?.tag ?? null);
  return {
    target: { version: tag !== null && isFullVersion(tag) ? tag : null, image },
    note: `needs an upgrade (${formatNameList(changes)}): press ${keyLabel('upgrade', 'u')}, or run ${command}`,
  };
}

/** Returns true for a Kubernetes component's version, which `upgrade-k8s` changes on all nodes in order. */
function isKubernetesVersionChange(difference: ConfigDifference): boolean {
  const { kind, path } = difference;
  const [top, component] = path;
  const isComponent =
    kind.startsWith('Kube') ||
    (top === 'machine' && component === 'kubelet') ||
    (top === 'cluster' && component !== 'coreDNS');
  return isComponent && path.at(-1) === 'image' && findOlderSide(difference) !== null;
}

function explainUnchangedVersion(difference: ConfigDifference, advise: Advise): string {
  const { folder, node } = difference;
  const folderVersion = extractVersion(folder);
  const nodeVersion = extractVersion(node);
  return isFolderBehind(difference)
    ? `stays at ${nodeVersion}: ${folderVersion} in your files would downgrade ${isTalosUpgradeDifference(difference) ? 'Talos' : 'Kubernetes'}`
    : `stays at ${nodeVersion}: run ${advise({ action: 'upgrade Kubernetes', to: folderVersion })}`;
}

/** Returns one note per reason, so that a control plane's five Kubernetes images share a single note. */
const describeSkippedVersions = (skipped: readonly ConfigDifference[], advise: Advise): readonly string[] =>
  [...Map.groupBy(skipped, (difference) => explainUnchangedVersion(difference, advise))].map(
    ([reason, [first, ...others]]) => {
      const subject = first && (first.kind === 'running' ? first.path[0] : formatConfigLocation(first));
      return `${others.length === 0 ? subject : 'Kubernetes'} ${reason}`;
    },
  );

/**
 * Selects the differences that a new configuration applies. It skips those that need a Talos upgrade. Kubernetes
 * versions are applied only on request, because after an upgrade most folders still hold the old ones.
 */
export function selectDifferencesToApply(
  differences: readonly ConfigDifference[],
  withKubernetes: boolean,
  advise: Advise,
) {
  const isSkipped = (difference: ConfigDifference): boolean =>
    difference.kind === 'running' || (!withKubernetes && isKubernetesVersionChange(difference));
  return {
    applied: differences.filter((difference) => !isSkipped(difference)),
    /** Each note is a sentence about a Kubernetes version that is not applied, and how to get it instead. */
    notes: describeSkippedVersions(
      differences.filter(
        (difference) => isSkipped(difference) && (!isTalosUpgradeDifference(difference) || isFolderBehind(difference)),
      ),
      advise,
    ),
  };
}

const connectionFieldPatterns: readonly RegExp[] = [
  matchSettings('interfaces', 'kubeSpan'),
  /^(\w*Route|RoutingRule|VRF|Ethernet|NetworkRule|NetworkDefaultAction)Config\b/,
  /^(BGPInstance|Veth|MacVLAN|VXLAN|NetworkLinkIngress|KubeSpanEndpoints|SideroLink)Config\b/,
];

/** Whether a mistake in it can cut the node off: links, addresses, routes and the firewall. */
export const isConnectionChange = (difference: ConfigDifference): boolean =>
  listChangedFields(difference).some((field) => connectionFieldPatterns.some((pattern) => pattern.test(field)));

/** `talosVersion` is the node's version, or null if it is unknown. */
export function chooseApplyMethod(differences: readonly ConfigDifference[], talosVersion: string | null): ApplyMethod {
  const effects = new Set(differences.map((difference) => getEffectTiming(difference, talosVersion)));
  if (effects.has('reboot')) return 'staged';
  return effects.has('at once') ? 'trial' : 'written';
}
