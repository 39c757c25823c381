import { talosTuiLine } from '../command-line.ts';
import { type ConfigurationDocument, type Difference, placeText } from '../drift/difference.ts';
import { valueAt } from '../drift/facts-of.ts';
import { behindOf, effectOf, versionIn } from '../drift/meaning.ts';
import type { UpgradeTarget } from '../image-reference.ts';
import { formatImage, parseImage } from '../image-reference.ts';
import { isVersion } from '../minors.ts';
import { userKey } from '../own-keys.ts';
import { listed } from '../words.ts';
import type { Method } from './change.ts';

/** A new value in a document. A secret may be in it: only for the text that the node gets. */
export interface ValueChange {
  readonly kind: string;
  readonly name: string | null;
  /** Empty for the whole document. */
  readonly path: readonly string[];
  /** undefined: it is removed. */
  readonly value: unknown;
  /** For what is removed: how many steps of the path the wanted documents have. */
  readonly kept?: number;
}

/**
 * The values to set so that these differences are gone. A difference hides secrets, so they are taken from the wanted documents. Lists
 * are replaced as a whole.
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

/** What only an upgrade brings to a node, with the next step. */
interface NeededUpgrade {
  readonly target: UpgradeTarget;
  /** A sentence. */
  readonly note: string;
}

/** The id of a schematic has 64 digits. */
const shortest = (value: unknown): string => String(value).replace(/^([\da-f]{8})[\da-f]{56}$/, '$1…');

/** Whether an upgrade changes it: Talos itself, with its extensions and kernel arguments. */
export const isOfUpgrade = ({ kind, path }: Difference): boolean => kind === 'running' && path[0] !== 'Kubernetes';

/** Whether an upgrade has left the folder behind: its version would be a downgrade. */
const isBehind = (difference: Difference): boolean => behindOf(difference) === 'folder';

/** The same image of another version; null if it names one by its digest. */
function withTag(image: string | null, tag: string): string | null {
  const found = image === null ? null : parseImage(image);
  return found && found.digest === null ? formatImage({ ...found, tag }) : null;
}

/** @param written - the image that the folder installs; null if it does not say */
export function neededUpgrade(differences: readonly Difference[], written: string | null): NeededUpgrade | null {
  const found = differences.filter((one) => isOfUpgrade(one) && !isBehind(one));
  if (found.length === 0) return null;
  const running = differences.find((one) => isOfUpgrade(one) && isBehind(one))?.node;
  const image = typeof running === 'string' ? withTag(written, running) : written;
  const changes = found.map(({ path, node, folder }) => `${path[0]} ${shortest(node)} → ${shortest(folder)}`);
  const command = talosTuiLine('upgrade', ...(image === null ? [] : ['--image', image]));
  const tag = image === null ? null : (parseImage(image)?.tag ?? null);
  return {
    target: { version: tag !== null && isVersion(tag) ? tag : null, image },
    note: `needs an upgrade (${listed(changes)}): press ${userKey('upgrade', 'u')}, or run ${command}`,
  };
}

interface Selected {
  readonly applied: readonly Difference[];
  /** About Kubernetes versions that are not applied: what brings them instead, a sentence each. */
  readonly notes: readonly string[];
}

/** Whether an upgrade of Kubernetes changes it, on all nodes and in the right order: the version of a Kubernetes component. */
function isKubernetesVersion(difference: Difference): boolean {
  const { kind, path } = difference;
  const [top, component] = path;
  const isComponent =
    kind.startsWith('Kube') ||
    (top === 'machine' && component === 'kubelet') ||
    (top === 'cluster' && component !== 'coreDNS');
  return isComponent && path.at(-1) === 'image' && behindOf(difference) !== null;
}

/** Why a version stays as it is. */
function whyStays(difference: Difference): string {
  const { folder, node } = difference;
  const [new_, old] = [versionIn(folder), versionIn(node)];
  return isBehind(difference)
    ? `stays at ${old}: ${new_} would downgrade ${isOfUpgrade(difference) ? 'Talos' : 'Kubernetes'}`
    : `stays at ${old}: run ${talosTuiLine('upgrade-k8s', '--to', new_.replace(/^v/, ''))}`;
}

/** A control plane has five images of Kubernetes: one sentence is enough. */
const notesOn = (left: readonly Difference[]): readonly string[] =>
  [...Map.groupBy(left, whyStays)].map(([why, [first, ...others]]) => {
    const place = first && (first.kind === 'running' ? first.path[0] : placeText(first));
    return `${others.length === 0 ? place : 'Kubernetes'} ${why}`;
  });

/**
 * Which differences a new configuration brings. What runs is changed by an upgrade, and Kubernetes versions only if the user asks for
 * them: most folders are behind after an upgrade.
 */
export function selectDifferences(differences: readonly Difference[], withKubernetes: boolean): Selected {
  const isLeft = (one: Difference): boolean => one.kind === 'running' || (!withKubernetes && isKubernetesVersion(one));
  return {
    applied: differences.filter((one) => !isLeft(one)),
    notes: notesOn(differences.filter((one) => isLeft(one) && (!isOfUpgrade(one) || isBehind(one)))),
  };
}

/**
 * How these differences reach a node.
 *
 * @param talosVersion - of the node; null if unknown
 */
export function methodOf(differences: readonly Difference[], talosVersion: string | null): Method {
  const effects = new Set(differences.map((difference) => effectOf(difference, talosVersion)));
  if (effects.has('reboot')) return 'staged';
  return effects.has('at once') ? 'trial' : 'written';
}
