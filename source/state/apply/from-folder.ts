import { type Advise, lookWithTalosTui, openPlan } from '../../domain/advice/steps.ts';
import type { ConfigChangeStatus } from '../../domain/apply/change.ts';
import { findNeededUpgrade, selectDifferencesToApply, toValueChanges } from '../../domain/apply/differences.ts';
import { withNodeSecrets, withNodeValues, withNodeValuesAt } from '../../domain/apply/node-values.ts';
import { formatNameList } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { planToMatchFolder } from '../../domain/convert/result.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import { type ConfigDifference, type ConfigDocument, formatConfigLocation } from '../../domain/drift/difference.ts';
import type { FolderConfig, FolderReading, PartialReadReason } from '../../domain/drift/drift-state.ts';
import { describeAmbiguousFiles, matchConfigsToNodes, type NodeMatchResult } from '../../domain/drift/match-nodes.ts';
import { type ActiveAndDiskConfigs, getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import type { PublicKeyGetter } from '../../domain/drift/placeholder-values.ts';
import type { ApplyTask } from '../../domain/power/types.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { listPreservedImagePaths } from '../../domain/upgrade-k8s/version-changes.ts';
import { applyConfigurationChanges } from '../../talosctl/parse/changed-configuration.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { findRewriteBlocker, moveFieldsToDocuments } from '../../talosctl/parse/converted-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { compareNodeWithFolder, toMatchedNode } from '../drift/compare-nodes.ts';

export type UnreadyStatus = Exclude<ConfigChangeStatus, { readonly kind: 'ready' }>;

/** A node's new configuration text, with notes on the differences that are left unapplied. */
export interface ProposedConfig {
  readonly text: string;
  readonly notes: readonly string[];
  /** The node's configuration converted to the layout of `text`, if needed, so that only values count as changes. */
  readonly inForm?: readonly ConfigDocument[] | undefined;
  /** The paths of values that exist on the node but not in the folder. These values are kept. */
  readonly stays?: readonly string[] | undefined;
  /** The target of an upgrade, for differences that applying cannot resolve. */
  readonly upgrade?: UpgradeTarget | undefined;
}

export const toBlockedStatus = (reason: string, remedy: string | null = null): UnreadyStatus => ({
  kind: 'blocked',
  reason,
  remedy,
});

/** A partly read folder does not determine the node's whole configuration, so nothing is applied. */
const toPartlyReadFolderStatus = ({ reason, next }: PartialReadReason): UnreadyStatus => ({
  kind: 'blocked',
  reason: `only part of the folder could be read, so nothing is applied: ${reason}`,
  remedy: sentenceToRemedy(next),
  isUnread: true,
});

const sentenceToRemedy = (sentence: string): string =>
  `${sentence.slice(0, 1).toLowerCase()}${sentence.slice(1).replace(/\.$/, '')}`;

function explainUnusableFolder(
  reading: Exclude<MatchedFolder, { readonly kind: 'matched' }>,
  advise: Advise,
): UnreadyStatus {
  switch (reading.kind) {
    case 'none':
      return toBlockedStatus(
        'there is no folder of configurations',
        'set one with --folder DIR, or configDirectory in config.json',
      );
    case 'failed':
      return toBlockedStatus(reading.error.message, reading.error.hint && sentenceToRemedy(reading.error.hint));
    case 'unconfirmed':
      return toBlockedStatus(
        'you have not confirmed which nodes get which patch',
        `press ${keyLabel('compare', 'c')}, then ${keyLabel('assign-patches', 'P')}, or run ${advise(openPlan('apply'))}; for scripts, ${advise(lookWithTalosTui('drift'))} prints the lines for config.json`,
      );
    case 'untrusted':
      return toBlockedStatus('the folder needs its own program', `allow it: ${advise(openPlan('trust', '--folder'))}`);
  }
}

export type MatchedFolder =
  | Exclude<FolderReading, { readonly kind: 'read' }>
  | { readonly kind: 'unconfirmed' }
  | ({ readonly kind: 'matched' } & NodeMatchResult<FolderConfig>);

/** This is slow with hundreds of nodes, so call it once for all of them. */
export function matchFolderToNodes(reading: FolderReading, nodes: readonly NodeRecord[]): MatchedFolder {
  if (reading.kind !== 'read') return reading;
  // Patch assignments taken from a script also need confirmation, because the script is only parsed, not run.
  if (reading.assignments?.isConfirmed === false) return { kind: 'unconfirmed' };
  return { kind: 'matched', ...matchConfigsToNodes(reading.entries, nodes.map(toMatchedNode)) };
}

/** Returns the folder's configuration for a node, or the reason why there is none. */
function findFolderEntry(
  { entries, ambiguous }: NodeMatchResult<FolderConfig>,
  { address }: NodeRecord,
): FolderConfig | UnreadyStatus {
  const entry = entries[address];
  if (entry?.problem !== undefined) return toBlockedStatus(entry.problem);
  if (entry) return entry;
  const files = ambiguous[address];
  if (files) return toBlockedStatus(describeAmbiguousFiles(files));
  return { kind: 'left out', reason: 'no file in the folder' };
}

function explainOtherCluster({ file, otherOwner }: FolderConfig): UnreadyStatus {
  if (!otherOwner) return toBlockedStatus(`${file} has the configuration of another cluster`);
  return toBlockedStatus(
    'context' in otherOwner
      ? `the folder belongs to another cluster (context ${otherOwner.context})`
      : `the folder may belong to another cluster, because ${otherOwner.unreadableFile} cannot be read`,
    'name this cluster’s folder with --folder DIR, or as configDirectory under contexts in config.json',
  );
}

/** `kept` is the text saved on the node's disk, or the active text before Talos 1.10. It contains secrets. */
export interface CurrentNodeConfig extends ActiveAndDiskConfigs {
  readonly kept: string;
}

export interface FolderApplyInput {
  readonly folder: MatchedFolder;
  readonly node: NodeRecord;
  readonly current: CurrentNodeConfig;
  readonly task: Pick<ApplyTask, 'kubernetes' | 'removes'>;
  readonly publicKeyOf: PublicKeyGetter;
}

/** Returns a path such as "machine.nodeLabels.gpu", or "machine.certSANs: lab.example" for a list entry. */
function describeNodeOnlyValue(difference: ConfigDifference): string {
  const { path, node } = difference;
  const isEntry = typeof path.at(-1) === 'object' && typeof node === 'string';
  const text = isEntry
    ? `${formatConfigLocation({ ...difference, path: path.slice(0, -1) })}: ${node}`
    : formatConfigLocation(difference);
  return sanitizeLine(text);
}

/** Returns the differing fields whose value in the folder is only a default that talosctl generated. */
const findDefaultedFields = ({ hasDefaults, locate }: FolderConfig, differences: readonly ConfigDifference[]) =>
  differences
    // Skips values that only the node has, which are already kept or deleted by a patch. List entries are not skipped.
    .filter(({ folder, path }) => folder !== undefined || path.some((step) => typeof step !== 'string'))
    .filter((difference) => hasDefaults && !difference.isSecret && !locate?.(difference))
    .map(({ kind, name, path }) => {
      const end = path.findIndex((step) => typeof step !== 'string');
      return { kind, name, path: (end === -1 ? path : path.slice(0, end)) as readonly string[] };
    });

/** Returns the folder's documents, but with the node's values for the Kubernetes images that must not change. */
function withNodeImages(
  folder: readonly ConfigDocument[],
  kept: readonly ConfigDocument[],
  { node, task }: FolderApplyInput,
): readonly ConfigDocument[] {
  const paths = listPreservedImagePaths(folder, kept, getLastValue(node.facts.kubernetesVersion), task.kubernetes);
  // If an image belongs in a document that the folder lacks, that document's header is copied from the node too.
  const headers = paths
    .filter(({ kind }) => !folder.some((document) => document.kind === kind))
    .flatMap((place) => ['apiVersion', 'kind'].map((field) => ({ ...place, path: [field] })));
  return withNodeValuesAt(folder, kept, [...headers, ...paths]);
}

/** Values that the folder does not mention are kept, unless the user asked to remove them. */
function buildDesiredConfig(input: FolderApplyInput, entry: FolderConfig) {
  const { node, current: configs, task, publicKeyOf } = input;
  const { documents: read, drift, missing } = compareNodeWithFolder(node, entry, configs, publicKeyOf);
  const kept = getPersistedDocuments(configs);
  if (missing || !drift || !kept) return { documents: read, drift, missing, stays: [], unset: [] };
  const fromFolder = withNodeImages(withNodeSecrets(read, kept), kept, input);
  const all = task.removes ? fromFolder : withNodeValues(fromFolder, kept, entry.deletes ?? [], publicKeyOf);
  const defaulted = task.removes ? [] : findDefaultedFields(entry, compareConfigurations(all, kept, publicKeyOf));
  const documents = withNodeValuesAt(all, kept, defaulted);
  const own = compareConfigurations(fromFolder, documents, publicKeyOf);
  const running = drift.differences.filter(({ kind }) => kind === 'running');
  return {
    documents,
    missing,
    drift: { ...drift, differences: [...compareConfigurations(documents, kept, publicKeyOf), ...running] },
    stays: own.filter((difference) => difference.node !== undefined).map(describeNodeOnlyValue),
    unset: own
      .filter((difference) => difference.node === undefined)
      .map((difference) => sanitizeLine(formatConfigLocation(difference))),
  };
}

/**
 * Converts the node's configuration to the folder's layout. Talos rejects a mix of the old and new forms, so settings
 * that have their own document in the folder must leave the main document.
 */
function convertToFolderLayout(
  { documents: folder }: FolderConfig,
  node: NodeRecord,
  configs: CurrentNodeConfig,
): CurrentNodeConfig {
  const kept = getPersistedDocuments(configs);
  const { hostname, role, address } = toMatchedNode(node);
  const version = getLastValue(node.facts.version)?.talosVersion ?? null;
  const plan = kept && planToMatchFolder(folder, kept, { name: hostname ?? address, role, version });
  if (!plan || findRewriteBlocker(configs.kept) !== null) return configs;
  const text = moveFieldsToDocuments(configs.kept, plan);
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) return configs;
  const { active, disk } = configs;
  const now = { documents: read.documents };
  return { kept: text, active: active && { ...active, ...now }, disk: disk && { ...disk, ...now } };
}

/**
 * Edits the node's own configuration wherever it differs from the folder. This way the folder needs no secrets, and
 * comments are preserved.
 */
export function buildConfigFromFolder(input: FolderApplyInput, advise: Advise): ProposedConfig | UnreadyStatus {
  const { folder, node, task } = input;
  if (folder.kind !== 'matched') return explainUnusableFolder(folder, advise);
  const entry = findFolderEntry(folder, node);
  if ('kind' in entry) return entry;
  const configs = convertToFolderLayout(entry, node, input.current);
  const { documents, drift, missing, stays, unset } = buildDesiredConfig({ ...input, current: configs }, entry);
  const missingPart = entry.missing ?? missing;
  if (missingPart) return toPartlyReadFolderStatus(missingPart);
  if (!drift) return toBlockedStatus('its configuration cannot be read');
  if (!drift.isThisCluster) return explainOtherCluster(entry);
  const { applied, notes } = selectDifferencesToApply(drift.differences, task.kubernetes, advise);
  const [unassigned] = applied.flatMap(
    (difference) => (difference.folder === undefined && entry.findUnassigned?.(difference)) || [],
  );
  if (unassigned)
    return toBlockedStatus(
      `this would remove what ${unassigned.file} says, which is assigned to no node`,
      unassigned.next,
    );
  const upgrade = findNeededUpgrade(drift.differences, getConfigFacts(documents).installImage, advise);
  const defaults = `not applied, because only the defaults of talosctl have it: ${formatNameList(unset)}`;
  return {
    text:
      applied.length === 0 ? configs.kept : applyConfigurationChanges(configs.kept, toValueChanges(applied, documents)),
    notes: [...notes, ...(upgrade ? [upgrade.note] : []), ...(unset.length > 0 ? [defaults] : [])],
    inForm: configs === input.current ? undefined : getPersistedDocuments(configs),
    stays,
    upgrade: upgrade?.target,
  };
}
