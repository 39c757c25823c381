import type { StoreApi } from 'zustand/vanilla';
import { withNodeHostname, withNodeSecrets } from '../../domain/apply/node-values.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getNodeRole, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import type {
  DriftState,
  FolderConfig,
  FolderReading,
  FolderView,
  NodeComparison,
  PartialReadReason,
} from '../../domain/drift/drift-state.ts';
import { fillFromNode } from '../../domain/drift/left-to-node.ts';
import { matchConfigsToNodes, type NodeToMatch } from '../../domain/drift/match-nodes.ts';
import { withPatchLayers } from '../../domain/drift/merge-patches.ts';
import {
  type ActiveAndDiskConfigs,
  computeNodeDrift,
  detectPendingConfig,
  getPersistedDocuments,
  isSameCluster,
  type NodeDrift,
} from '../../domain/drift/node-drift.ts';
import { listSkippedPlaces, type PublicKeyGetter, resolvePlaceholders } from '../../domain/drift/placeholder-values.ts';
import type { VersionLine } from '../../domain/drift/version-lines/judge.ts';
import type { RepositoryMention } from '../../domain/drift/version-lines/repository.ts';
import { yieldToKeys } from '../../event-loop/turns.ts';
import { splitIntoChunks } from '../batches.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { NodeConfigReader } from './kept-configs.ts';
import { listSureLines, listUnreportedLines } from './version-lines.ts';

/** Each node returns about 20 kB, and processing a response for more nodes than this would delay key presses. */
const maxNodesPerConfigRead = 25;

export interface DriftCompareOptions {
  readonly cluster: ClusterStore;
  readonly readConfigs: NodeConfigReader;
  readonly publicKeyOf: PublicKeyGetter;
  /** The versions that the folder's repository names. */
  readonly mentions?: readonly RepositoryMention[];
  readonly hasSearchFailed?: boolean;
}

type LoadedConfigFolder = Extract<FolderReading, { readonly kind: 'read' }>;

export const toMatchedNode = (node: NodeRecord): NodeToMatch => ({
  address: node.address,
  hostname: getLastValue(node.facts.hostname) ?? node.announced.hostname,
  role: getNodeRole(node),
  addresses: node.announced.addresses,
});

/** A node that has never responded has no hostname, so it is unknown whether a file matches it. */
function explainMissingEntry(node: NodeRecord): NodeComparison {
  if (toMatchedNode(node).hostname !== null) return { kind: 'no file' };
  return { kind: 'unread', reason: node.contact.error?.message ?? 'not responding' };
}

/** Only os:admin may read a configuration. */
export function findConfigReadBlocker({ roles }: ClusterState): string | null {
  if (roles === null || roles.includes('os:admin')) return null;
  return `only os:admin may read machine configurations; this talosconfig has ${roles.join(', ') || 'no role'}`;
}

function toFolderView(
  { entries, ...read }: LoadedConfigFolder,
  unmatchedFiles: readonly string[],
  before: FolderView,
): FolderView {
  const comparedAt = before.kind === 'read' && before.path === read.path ? before.comparedAt : null;
  // Unreadable files are already reported as errors, so they are not also listed as unmatched.
  const broken = entries.flatMap(({ file, problem }) => (problem === undefined ? [] : [file]));
  const unmatched = unmatchedFiles.filter((file) => !broken.includes(file));
  const places = entries.flatMap(({ file, place }) =>
    place && unmatched.includes(file) ? [[file, place] as const] : [],
  );
  return {
    ...read,
    unmatched,
    comparedAt,
    ...(places.length > 0 && { unmatchedPlaces: Object.fromEntries(places) }),
  };
}

const provideValueRemedy =
  'Set the key or variable that it needs, or set a command that prints the real value: configCommand in config.json.';

/** Returns the folder's documents, with the node's own values wherever the folder specifies none. */
function buildDesiredDocuments(
  { documents, layers, alsoSet, leftToNode, missing }: FolderConfig,
  there: ActiveAndDiskConfigs,
): Pick<FolderComparison, 'documents' | 'missing'> {
  const own = getPersistedDocuments(there) ?? [];
  if (layers) return { documents: withPatchLayers(own, layers, alsoSet ?? null), missing: missing ?? null };
  const fromFolder = leftToNode?.secrets ? withNodeSecrets(documents, own, true) : documents;
  const filled = leftToNode ? fillFromNode(fromFolder, own, leftToNode) : fromFolder;
  const closed = resolvePlaceholders(withNodeHostname(filled, own), own);
  const { open } = closed;
  const missingValue = open
    ? { reason: `the folder has no value for ${formatConfigLocation(open)}`, next: provideValueRemedy }
    : null;
  return { documents: closed.documents, missing: missing ?? missingValue };
}

export interface FolderComparison {
  /** The configuration that the node should have. */
  readonly documents: FolderConfig['documents'];
  /** Null if the node has no readable configuration. */
  readonly drift: NodeDrift | null;
  /** The part of the folder that could not be read, or null if all was. Nothing may be applied while it is set. */
  readonly missing: PartialReadReason | null;
}

export function compareNodeWithFolder(
  { facts }: NodeRecord,
  entry: FolderConfig,
  there: ActiveAndDiskConfigs,
  publicKeyOf: PublicKeyGetter,
): FolderComparison {
  // If the folder does not specify the installer, the running version and schematic cannot count as drift.
  const isInstallerUnset = entry.leftToNode?.installer === true;
  const running = {
    talos: isInstallerUnset ? null : (getLastValue(facts.version)?.talosVersion ?? null),
    kubernetes: getLastValue(facts.kubernetesVersion),
    schematic: isInstallerUnset ? null : (getLastValue(facts.extensions)?.schematic ?? null),
  };
  const { documents, missing } = buildDesiredDocuments(entry, there);
  const drift = computeNodeDrift(documents, there, running, publicKeyOf, entry.wanted);
  // The desired documents take what the folder lacks from the node, so they prove nothing.
  // Nor do secrets that the folder's owner has too.
  const isShared = entry.otherOwner && 'context' in entry.otherOwner && entry.otherOwner.hasSameSecrets;
  const own = entry.leftToNode?.secrets || isShared ? [] : getEntryDocuments(entry);
  const isForeign =
    entry.otherOwner !== undefined && isSameCluster(own, getPersistedDocuments(there) ?? [], publicKeyOf) !== true;
  return {
    documents,
    drift: drift && isForeign ? { differences: [], pending: drift.pending, isThisCluster: false } : drift,
    missing,
  };
}

type LayoutConverter = typeof import('../../domain/convert/result.ts').convertToFolderForm;

/** The converter loads lazily, because it is only needed if the folder has documents of the new kinds. */
async function loadLayoutConverter({ entries }: LoadedConfigFolder): Promise<LayoutConverter | null> {
  const isNew = entries.some((entry) => getEntryDocuments(entry).some(({ kind }) => kind !== 'v1alpha1'));
  return isNew ? (await import('../../domain/convert/result.ts')).convertToFolderForm : null;
}

const getEntryDocuments = ({ documents, layers }: FolderConfig) => layers?.flat() ?? documents;

/** Converts the node's configuration to the folder's layout, so that a setting which merely moved is no difference. */
function convertToEntryLayout(
  node: NodeRecord,
  entry: FolderConfig,
  current: ActiveAndDiskConfigs,
  convertLayout: LayoutConverter | null,
): { readonly current: ActiveAndDiskConfigs; readonly oldForm: readonly string[] | null } {
  const { hostname, role, address } = toMatchedNode(node);
  const convert = (configuration: ActiveAndDiskConfigs['disk']) =>
    configuration?.documents &&
    convertLayout?.(getEntryDocuments(entry), configuration.documents, { name: hostname ?? address, role });
  const active = convert(current.active);
  const disk = convert(current.disk);
  if (!active && !disk) return { current, oldForm: null };
  const own = disk ?? (current.disk?.documents ? null : active);
  return {
    current: {
      active: current.active && { ...current.active, ...(active && { documents: active.documents }) },
      disk: current.disk && { ...current.disk, ...(disk && { documents: disk.documents }) },
    },
    oldForm: own?.kinds ?? null,
  };
}

/**
 * Compares every node with its configuration, and stores each result as soon as it is ready.
 * @param readAt - when the nodes were read, if `readConfigs` returns earlier responses
 */
export async function compareNodesWithFolder(
  reading: LoadedConfigFolder,
  { cluster, readConfigs, publicKeyOf, mentions = [], hasSearchFailed }: DriftCompareOptions,
  store: StoreApi<DriftState>,
  signal: AbortSignal,
  readAt?: number,
): Promise<void> {
  const convertLayout = await loadLayoutConverter(reading);
  let sureLines: readonly VersionLine[] = [];

  function compare(node: NodeRecord, entry: FolderConfig, own: ActiveAndDiskConfigs): NodeComparison {
    const { file, locate } = entry;
    const { current, oldForm } = convertToEntryLayout(node, entry, own, convertLayout);
    const { drift, missing } = compareNodeWithFolder(node, entry, current, publicKeyOf);
    if (!drift) return { kind: 'unread', reason: 'no configuration' };
    const skipped = listSkippedPlaces(getEntryDocuments(entry), getPersistedDocuments(current) ?? []);
    const places = locate && drift.differences.map(locate);
    const versionLines = drift.isThisCluster ? listUnreportedLines(sureLines, node, places) : [];
    return {
      kind: 'compared',
      file,
      // Uses the unconverted configuration, because converting would hide a staged or trial change of layout alone.
      drift: current === own ? drift : { ...drift, pending: detectPendingConfig(own, publicKeyOf) },
      // The old layout is not flagged if the folder was only partly read, because the intended layout is then unknown.
      ...(oldForm && drift.isThisCluster && !missing && { oldForm }),
      ...(missing && { isPart: true, missing }),
      ...(skipped.length > 0 && !missing && { skipped }),
      ...(hasSearchFailed && { hasSearchFailed }),
      ...(places && { places }),
      ...(versionLines.length > 0 && { versionLines }),
    };
  }

  function saveComparisons(nodes: Readonly<Record<string, NodeComparison>>): void {
    if (!signal.aborted) store.setState((state) => ({ nodes: { ...state.nodes, ...nodes } }));
  }

  /** Reads and compares the nodes of one call. The next call starts only after that. */
  async function readGroup(
    group: readonly NodeRecord[],
    entries: Readonly<Record<string, FolderConfig>>,
  ): Promise<void> {
    const addresses = group.map(({ address }) => address);
    const reading = await readConfigs(addresses, signal);
    for (const node of group) {
      if (signal.aborted) return;
      const entry = entries[node.address];
      const there = reading.values.get(node.address);
      const reason = reading.errors.get(node.address)?.message ?? reading.endpointFailure?.message ?? 'no response';
      if (entry) saveComparisons({ [node.address]: there ? compare(node, entry, there) : { kind: 'unread', reason } });
      await yieldToKeys();
    }
  }

  async function readNodes(): Promise<void> {
    const nodes = selectNodes(cluster.getState().nodes);
    const matched = nodes.map(toMatchedNode);
    const { entries, ambiguous, unmatched } = matchConfigsToNodes(reading.entries, matched);
    sureLines = listSureLines(mentions, nodes);
    // If a node's hostname is unknown, its file would wrongly appear to match no node.
    const areAllNamed = matched.every(({ hostname }) => hostname !== null);
    const forbidden = findConfigReadBlocker(cluster.getState());
    const known = store.getState().nodes;
    const initial = nodes.map((node): readonly [string, NodeComparison] => {
      const { address } = node;
      const files = ambiguous[address];
      if (files) return [address, { kind: 'ambiguous', files }];
      const entry = entries[address];
      if (!entry) return [address, explainMissingEntry(node)];
      if (entry.problem !== undefined) return [address, { kind: 'unread', reason: entry.problem }];
      if (forbidden !== null) return [address, { kind: 'unread', reason: forbidden }];
      const before = known[address];
      return [address, before?.kind === 'compared' ? before : { kind: 'reading' }];
    });
    store.setState(({ folder }) => ({
      folder: toFolderView(reading, areAllNamed ? unmatched : [], folder),
      nodes: Object.fromEntries(initial),
    }));
    if (forbidden !== null) return;
    const comparable = nodes.filter(({ address }) => entries[address] && entries[address].problem === undefined);
    const [answering, silent] = [true, false].map((is) =>
      comparable.filter(({ contact }) => (contact.state === 'answering') === is),
    );
    saveComparisons(
      Object.fromEntries(
        (silent ?? []).map(({ address, contact }) => [
          address,
          { kind: 'unread', reason: contact.error?.message ?? 'not responding' } as const,
        ]),
      ),
    );
    for (const group of splitIntoChunks(answering ?? [], maxNodesPerConfigRead)) await readGroup(group, entries);
  }

  await readNodes();
  if (signal.aborted) return;
  const comparedAt = readAt ?? cluster.getState().clock;
  store.setState(({ folder }) => ({ folder: folder.kind === 'read' ? { ...folder, comparedAt } : folder }));
}
