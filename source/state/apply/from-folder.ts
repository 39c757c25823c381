import type { ChangeStanding } from '../../domain/apply/change.ts';
import { neededUpgrade, selectDifferences, valueChanges } from '../../domain/apply/differences.ts';
import { withOwnAt, withOwnSecrets, withOwnValues } from '../../domain/apply/own-values.ts';
import { talosTuiLine } from '../../domain/command-line.ts';
import { planLike } from '../../domain/convert/result.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { type ConfigurationDocument, type Difference, placeText } from '../../domain/drift/difference.ts';
import type { FolderConfiguration, FolderReading, MissingPart } from '../../domain/drift/drift-state.ts';
import { factsOf } from '../../domain/drift/facts-of.ts';
import { type Matches, matchNodes } from '../../domain/drift/match-nodes.ts';
import { keptOf, type NodeConfigurations } from '../../domain/drift/node-drift.ts';
import type { PublicKeyOf } from '../../domain/drift/open-values.ts';
import type { UpgradeTarget } from '../../domain/image-reference.ts';
import { lastValue } from '../../domain/loaded.ts';
import type { NodeRecord } from '../../domain/node.ts';
import { userKey } from '../../domain/own-keys.ts';
import type { ApplyTask } from '../../domain/power/types.ts';
import { ownImagePlaces } from '../../domain/upgrade-k8s/version-changes.ts';
import { listed } from '../../domain/words.ts';
import { changedConfiguration } from '../../talosctl/parse/changed-configuration.ts';
import { readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { rewrite as convertedText, whyFixed } from '../../talosctl/parse/converted-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { compareNode, matchedNode } from '../drift/compare-nodes.ts';

export type NotReady = Exclude<ChangeStanding, { readonly kind: 'ready' }>;

/** A new configuration as a text, with what it does not bring. */
export interface NewText {
  readonly text: string;
  readonly notes: readonly string[];
  /** What the node has, if the text has the same in another form: then only values that differ are changes. */
  readonly inForm?: readonly ConfigurationDocument[] | undefined;
  /** What only the node has and keeps, by place. */
  readonly stays?: readonly string[] | undefined;
  /** What an upgrade would install instead. */
  readonly upgrade?: UpgradeTarget | undefined;
}

export const notReady = (reason: string, remedy: string | null = null): NotReady => ({
  kind: 'blocked',
  reason,
  remedy,
});

/** From a folder that was read only in part, nobody knows what the node should get. */
const inPart = ({ reason, next }: MissingPart): NotReady => ({
  kind: 'blocked',
  reason: `only part of the folder could be read, so nothing is applied: ${reason}`,
  remedy: asRemedy(next),
  isUnread: true,
});

const asRemedy = (sentence: string): string =>
  `${sentence.slice(0, 1).toLowerCase()}${sentence.slice(1).replace(/\.$/, '')}`;

/** Why the folder has no configurations. */
function whyNoFolder(reading: Exclude<MatchedFolder, { readonly kind: 'matched' }>): NotReady {
  switch (reading.kind) {
    case 'none':
      return notReady(
        'there is no folder of configurations',
        'set one with --folder DIR, or configDirectory in config.json',
      );
    case 'failed':
      return notReady(reading.error.message, reading.error.hint && asRemedy(reading.error.hint));
    case 'unconfirmed':
      return notReady(
        'you have not confirmed which nodes get which patch',
        `press ${userKey('compare', 'c')}, then ${userKey('assign-patches', 'P')}, or run ${talosTuiLine('apply')}; for scripts, ${talosTuiLine('drift')} prints the lines for config.json`,
      );
    case 'untrusted':
      return notReady('the folder needs its own program', `allow it: ${talosTuiLine('trust', '--folder')}`);
  }
}

/** The folder, with the configuration that it has for each node. */
export type MatchedFolder =
  | Exclude<FolderReading, { readonly kind: 'read' }>
  | { readonly kind: 'unconfirmed' }
  | ({ readonly kind: 'matched' } & Matches<FolderConfiguration>);

/** Takes long with hundreds of nodes: to be done once for all of them. */
export function matchFolder(reading: FolderReading, nodes: readonly NodeRecord[]): MatchedFolder {
  if (reading.kind !== 'read') return reading;
  // Even a script may mean something else than it seems to: it is read, not run.
  if (reading.assignments?.isConfirmed === false) return { kind: 'unconfirmed' };
  return { kind: 'matched', ...matchNodes(reading.entries, nodes.map(matchedNode)) };
}

/** The configuration of the folder for a node; or why there is none. */
function entryFor(
  { entries, ambiguous }: Matches<FolderConfiguration>,
  { address }: NodeRecord,
): FolderConfiguration | NotReady {
  const entry = entries[address];
  if (entry?.problem !== undefined) return notReady(entry.problem);
  if (entry) return entry;
  const files = ambiguous[address];
  if (files) return notReady(`several files match it: ${files.join(', ')}`);
  return { kind: 'left out', reason: 'no file in the folder' };
}

/** What a node has, with the text of its disk; before Talos 1.10, the active one. Full of secrets. */
export interface Kept extends NodeConfigurations {
  readonly kept: string;
}

export interface FromFolderInput {
  readonly folder: MatchedFolder;
  readonly node: NodeRecord;
  readonly there: Kept;
  readonly task: Pick<ApplyTask, 'kubernetes' | 'removes'>;
  readonly publicKeyOf: PublicKeyOf;
}

/** E.g. "machine.nodeLabels.gpu"; of a list, the entry: "machine.certSANs: lab.example". */
function ownPlace(difference: Difference): string {
  const { path, node } = difference;
  const isEntry = typeof path.at(-1) === 'object' && typeof node === 'string';
  const text = isEntry ? `${placeText({ ...difference, path: path.slice(0, -1) })}: ${node}` : placeText(difference);
  return sanitizeLine(text);
}

/** The fields that are another on the node, though nobody chose what the folder has: talosctl generated it. */
const unchosen = ({ hasDefaults, placeOf }: FolderConfiguration, differences: readonly Difference[]) =>
  differences
    // What only the node has is still there, unless a patch deletes it or the default is a shorter list.
    .filter(({ folder, path }) => folder !== undefined || path.some((step) => typeof step !== 'string'))
    .filter((one) => hasDefaults && !one.isSecret && !placeOf?.(one))
    .map(({ kind, name, path }) => {
      const end = path.findIndex((step) => typeof step !== 'string');
      return { kind, name, path: (end === -1 ? path : path.slice(0, end)) as readonly string[] };
    });

/** The folder's documents, with the Kubernetes images that must stay as the node has them. */
function withOwnImages(
  folder: readonly ConfigurationDocument[],
  kept: readonly ConfigurationDocument[],
  { node, task }: FromFolderInput,
): readonly ConfigurationDocument[] {
  const places = ownImagePlaces(folder, kept, lastValue(node.facts.kubernetesVersion), task.kubernetes);
  // An image may need a document that the folder lacks.
  const headers = places
    .filter(({ kind }) => !folder.some((one) => one.kind === kind))
    .flatMap((place) => ['apiVersion', 'kind'].map((field) => ({ ...place, path: [field] })));
  return withOwnAt(folder, kept, [...headers, ...places]);
}

/** What a node should have: unless the user wants that to be removed, also what the folder does not mention. */
function wantedFor(input: FromFolderInput, entry: FolderConfiguration) {
  const { node, there, task, publicKeyOf } = input;
  const { documents: read, drift, missing } = compareNode(node, entry, there, publicKeyOf);
  const kept = keptOf(there);
  if (missing || !drift || !kept) return { documents: read, drift, missing, stays: [], unset: [] };
  const said = withOwnImages(withOwnSecrets(read, kept), kept, input);
  const all = task.removes ? said : withOwnValues(said, kept, entry.deletes ?? [], publicKeyOf);
  const open = task.removes ? [] : unchosen(entry, compareConfigurations(all, kept, publicKeyOf));
  const documents = withOwnAt(all, kept, open);
  const own = compareConfigurations(said, documents, publicKeyOf);
  const running = drift.differences.filter(({ kind }) => kind === 'running');
  return {
    documents,
    missing,
    drift: { ...drift, differences: [...compareConfigurations(documents, kept, publicKeyOf), ...running] },
    stays: own.filter((one) => one.node !== undefined).map(ownPlace),
    unset: own.filter((one) => one.node === undefined).map((one) => sanitizeLine(placeText(one))),
  };
}

/**
 * What the node has, in the form of the folder: Talos refuses old and new form together, so what the folder has in documents of its own
 * must leave the main document.
 */
function inFormOf({ documents: folder }: FolderConfiguration, node: NodeRecord, there: Kept): Kept {
  const kept = keptOf(there);
  const { hostname, role, address } = matchedNode(node);
  const version = lastValue(node.facts.version)?.talosVersion ?? null;
  const plan = kept && planLike(folder, kept, { name: hostname ?? address, role, version });
  if (!plan || whyFixed(there.kept) !== null) return there;
  const text = convertedText(there.kept, plan);
  const read = readDocuments(text);
  if (!('documents' in read)) return there;
  const { active, disk } = there;
  const now = { documents: read.documents };
  return { kept: text, active: active && { ...active, ...now }, disk: disk && { ...disk, ...now } };
}

/**
 * What a node would have with the values of the folder: its own configuration, changed where the two differ. So the folder needs no
 * secrets, and comments stay.
 */
export function textFromFolder(input: FromFolderInput): NewText | NotReady {
  const { folder, node, task } = input;
  if (folder.kind !== 'matched') return whyNoFolder(folder);
  const entry = entryFor(folder, node);
  if ('kind' in entry) return entry;
  const there = inFormOf(entry, node, input.there);
  const { documents, drift, missing, stays, unset } = wantedFor({ ...input, there }, entry);
  const lacks = entry.missing ?? missing;
  if (lacks) return inPart(lacks);
  if (!drift) return notReady('its configuration cannot be read');
  if (!drift.isThisCluster) return notReady(`${entry.file} has the configuration of another cluster`);
  const { applied, notes } = selectDifferences(drift.differences, task.kubernetes);
  const upgrade = neededUpgrade(drift.differences, factsOf(documents).installImage);
  const defaults = `not applied, because only the defaults of talosctl have it: ${listed(unset)}`;
  return {
    text: applied.length === 0 ? there.kept : changedConfiguration(there.kept, valueChanges(applied, documents)),
    notes: [...notes, ...(upgrade ? [upgrade.note] : []), ...(unset.length > 0 ? [defaults] : [])],
    inForm: there === input.there ? undefined : keptOf(there),
    stays,
    upgrade: upgrade?.target,
  };
}
