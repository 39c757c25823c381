import { talosTuiLine } from '../command-line.ts';
import { type ConfigurationDocument, type Difference, placeText } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { findOlderSide, getEffectTiming, versionIn } from '../drift/meaning.ts';
import type { UpgradeTarget } from '../image-reference.ts';
import { formatImage, parseImage } from '../image-reference.ts';
import { isVersion } from '../minors.ts';
import { userKey } from '../own-keys.ts';
import { listed } from '../words.ts';
import type { Method } from './change.ts';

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
 * Returns the values to set in order to remove these differences. Differences hide secrets, so the values come from the
 * desired documents. Lists are replaced as a whole.
 */
export function valueChanges(
  differences: readonly Difference[],
  wanted: readonly ConfigurationDocument[],
): readonly ValueChange[] {
  const changes = new Map<string, ValueChange>();
  for (const { kind, name, path } of differences) {
    const end = path.findIndex((step) => typeof step !== 'string');
    const fields = (end === -1 ? path : path.slice(0, end)) as readonly string[];
    const documents = wanted.filter((one) => one.kind === kind && one.name === name);
    const value = valueAt(documents, kind, ...fields);
    const missing = fields.findIndex(
      (_, index) => valueAt(documents, kind, ...fields.slice(0, index + 1)) === undefined,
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
export const isOfUpgrade = ({ kind, path }: Difference): boolean => kind === 'running' && path[0] !== 'Kubernetes';

/** Returns true if the folder's version is older than the node's, so applying it would be a downgrade. */
const isBehind = (difference: Difference): boolean => findOlderSide(difference) === 'folder';

/** Returns the image with another tag, or null if the image is pinned by digest. */
function withTag(image: string | null, tag: string): string | null {
  const found = image === null ? null : parseImage(image);
  return found && found.digest === null ? formatImage({ ...found, tag }) : null;
}

/** `installerImage` is the image that the folder installs, or null if it sets none. */
export function neededUpgrade(differences: readonly Difference[], written: string | null): NeededUpgrade | null {
  const found = differences.filter((one) => isOfUpgrade(one) && !isBehind(one));
  if (found.length === 0) return null;
  const running = differences.find((one) => isOfUpgrade(one) && isBehind(one))?.node;
  const image = typeof running === 'string' ? withTag(written, running) : written;
  const changes = found.map(
    ({ path, node, folder }) => `${path[0]} ${abbreviateSchematicId(node)} → ${abbreviateSchematicId(folder)}`,
  );
  const command = talosTuiLine('upgrade', ...(image === null ? [] : ['--image', image]));
  const tag = image === null ? null : (parseImage(image)?.tag ?? null);
  return {
    target: { version: tag !== null && isVersion(tag) ? tag : null, image },
    note: `needs an upgrade (${listed(changes)}): press ${userKey('upgrade', 'u')}, or run ${command}`,
  };
}

interface Selected {
  readonly applied: readonly Difference[];
  /** Each note is a sentence about a Kubernetes version that is not applied, and how to get it instead. */
  readonly notes: readonly string[];
}

/** Returns true for a Kubernetes component's version, which `upgrade-k8s` changes on all nodes in order. */
function isKubernetesVersion(difference: Difference): boolean {
  const { kind, path } = difference;
  const [top, component] = path;
  const isComponent =
    kind.startsWith('Kube') ||
    (top === 'machine' && component === 'kubelet') ||
    (top === 'cluster' && component !== 'coreDNS');
  return isComponent && path.at(-1) === 'image' && findOlderSide(difference) !== null;
}

function explainUnchangedVersion(difference: Difference): string {
  const { folder, node } = difference;
  const [new_, old] = [versionIn(folder), versionIn(node)];
  return isBehind(difference)
    ? `stays at ${old}: ${new_} would downgrade ${isOfUpgrade(difference) ? 'Talos' : 'Kubernetes'}`
    : `stays at ${old}: run ${talosTuiLine('upgrade-k8s', '--to', new_.replace(/^v/, ''))}`;
}

/** Notes are grouped by reason, because a control plane has five Kubernetes images and one note is enough. */
const notesOn = (left: readonly Difference[]): readonly string[] =>
  [...Map.groupBy(left, explainUnchangedVersion)].map(([reason, [first, ...others]]) => {
    const place = first && (first.kind === 'running' ? first.path[0] : placeText(first));
    return `${others.length === 0 ? place : 'Kubernetes'} ${reason}`;
  });

/**
 * Selects the differences that a new configuration applies. The running system is changed only by an upgrade, and
 * Kubernetes versions are applied only on request, because most folders are out of date after an upgrade.
 */
export function selectDifferences(differences: readonly Difference[], withKubernetes: boolean): Selected {
  const isLeft = (one: Difference): boolean => one.kind === 'running' || (!withKubernetes && isKubernetesVersion(one));
  return {
    applied: differences.filter((one) => !isLeft(one)),
    notes: notesOn(differences.filter((one) => isLeft(one) && (!isOfUpgrade(one) || isBehind(one)))),
  };
}

/** `talosVersion` is the node's version, or null if it is unknown. */
export function chooseApplyMethod(differences: readonly Difference[], talosVersion: string | null): Method {
  const effects = new Set(differences.map((difference) => getEffectTiming(difference, talosVersion)));
  if (effects.has('reboot')) return 'staged';
  return effects.has('at once') ? 'trial' : 'written';
}
