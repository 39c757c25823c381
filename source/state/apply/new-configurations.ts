import type { Advise } from '../../domain/advice/steps.ts';
import { listBootFailures, listPathsToCheck } from '../../domain/apply/boot-failures.ts';
import {
  describeForeignMirrors,
  isRewritingRegistryHosts,
  registryHostsPath,
} from '../../domain/apply/foreign-mirrors.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getKubernetesVersion, isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import type { FolderReading } from '../../domain/drift/drift-state.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import type { PublicKeyGetter } from '../../domain/drift/placeholder-values.ts';
import type { ApplyTask } from '../../domain/power/types.ts';
import type { ConfigReplacement, NodeObservation } from '../../domain/run/types.ts';
import { findRelease, type ReleaseTable } from '../../domain/talos/releases.ts';
import { yieldToKeys } from '../../event-loop/turns.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { splitIntoChunks } from '../batches.ts';
import type { ClusterState } from '../cluster.ts';
import { findConfigReadBlocker } from '../drift/compare-nodes.ts';
import type { SurveyStore } from '../preflight/survey-store.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import {
  type ConfigReadOptions,
  findPendingConfigBlocker,
  getConfigDigests,
  readCurrentConfigs,
} from './current-config.ts';
import type { CurrentNodeConfig, MatchedFolder, ProposedConfig, UnreadyStatus } from './from-folder.ts';
import { type ConfigValidator, type PreparedChange, prepareConfigChange, sanitizeBlocker } from './make-change.ts';
import { type PathReadOptions, readDirectoryNames, readPaths } from './read-paths.ts';

/** talosctl reads the nodes one by one, at about 20 kB each, so a call for more nodes is too slow on a poor link. */
const maxNodesPerConfigRead = 10;

export interface ConfigPreparerOptions extends ConfigReadOptions {
  readonly client: ConfigReadOptions['client'] & PathReadOptions['client'];
  readonly cluster: ClusterStore;
  readonly surveyStore: SurveyStore;
  readonly publicKeyOf: PublicKeyGetter;
  readonly readFolder: (cluster: ClusterState, signal: AbortSignal) => Promise<FolderReading>;
  readonly checkText: ConfigValidator;
  /** Returns the user's edited configuration for a node. `kept` is the node's current text. */
  readonly editedText: (address: string, kept: string) => Promise<ProposedConfig | UnreadyStatus>;
  readonly releases: ReleaseTable;
}

/** Builds the nodes' new configurations. The texts contain secrets, so they are only held in memory. */
export interface ConfigPreparer {
  /** Builds the configurations for a plan, and stores each node's status in the survey. */
  readonly make: (task: ApplyTask, addresses: readonly string[], signal: AbortSignal) => Promise<void>;
  /** Rebuilds a node's configuration just before it is applied. */
  readonly prepare: (task: ApplyTask, address: string, signal: AbortSignal) => Promise<PreparedChange | UnreadyStatus>;
  /** Returns a blocker if the node's configuration cannot be read, or another one is on trial or staged. */
  readonly findNodeBlocker: (address: string, signal: AbortSignal) => Promise<UnreadyStatus | null>;
  /** Fetches the configuration that is on trial from the node. Returns null on success, or else the reason. */
  readonly takeActive: (address: string, replacement: ConfigReplacement, signal: AbortSignal) => Promise<string | null>;
  /** Returns the text from the last `prepare` or `takeActive` for the node, or null if there is none. */
  readonly textFor: (address: string) => string | null;
  /** Returns the digests of the node's configurations, or undefined if they cannot be read, unless the role forbids that. */
  readonly digests: (
    address: string,
    replacement: ConfigReplacement,
    signal: AbortSignal,
  ) => Promise<NodeObservation['configuration']>;
}

interface ConfigSource {
  readonly task: ApplyTask;
  /** Null if the configurations do not come from a folder. */
  readonly folder: MatchedFolder | null;
}

const removeOldFormRemedy =
  'if only the node has the old form of a setting, remove that: --remove, or "only on the node"';

const convertFolderRemedy = 'convert the folder to the node’s form: talos-tui convert';

/** Suggests a fix for a configuration that Talos rejects. `stays` lists the paths that only the node has. */
export function suggestRejectionRemedy(refused: string, stays: readonly string[]): string | null {
  const fieldPath = /\.((?:machine|cluster)\.[\w.]+)/.exec(refused)?.[1] ?? '';
  if (stays.some((changedPath) => changedPath.startsWith(fieldPath))) return removeOldFormRemedy;
  return refused.includes('already set in v1alpha1') ? convertFolderRemedy : null;
}

/** Validates the change with talosctl first, because the node would reject an invalid configuration. */
async function validateChange(
  { checkText }: ConfigPreparerOptions,
  prepared: PreparedChange,
  current: Parameters<ConfigValidator>[1],
  signal: AbortSignal,
): Promise<PreparedChange | UnreadyStatus> {
  const checked = await checkText(prepared.text, current, signal);
  if (checked === null) return prepared;
  const { change } = prepared.status;
  if ('problem' in checked) {
    const remedy = suggestRejectionRemedy(checked.problem, change.stays ?? []);
    return { kind: 'blocked', reason: `Talos would refuse it: ${checked.problem}`, remedy };
  }
  const note = `not validated yet: ${checked.unchecked}`;
  return { ...prepared, status: { kind: 'ready', change: { ...change, notes: [...change.notes, note] } } };
}

/** Whether Talos can write a new file depends on what the node has at its path. */
async function withFileBlockers(
  options: ConfigPreparerOptions,
  prepared: PreparedChange,
  address: string,
  current: CurrentNodeConfig,
  signal: AbortSignal,
): Promise<PreparedChange> {
  const before = getPersistedDocuments(current) ?? [];
  const after = prepared.documents;
  const contents = await readPaths(options, address, listPathsToCheck(before, after), signal);
  const failures = listBootFailures(before, after, contents).map(sanitizeBlocker);
  if (failures.length === 0) return prepared;
  const { change } = prepared.status;
  const blockers = [...failures, ...(change.blockers ?? [])];
  return { ...prepared, status: { kind: 'ready', change: { ...change, blockers } } };
}

async function withMirrorWarning(
  options: ConfigPreparerOptions,
  prepared: PreparedChange,
  node: NodeRecord,
  current: CurrentNodeConfig,
  signal: AbortSignal,
): Promise<PreparedChange> {
  const { change } = prepared.status;
  if (!isRewritingRegistryHosts(change, getLastValue(node.facts.version)?.talosVersion ?? null)) return prepared;
  const found = await readDirectoryNames(options, node.address, registryHostsPath, signal);
  const note = describeForeignMirrors(getPersistedDocuments(current) ?? [], found);
  if (note === null) return prepared;
  return { ...prepared, status: { kind: 'ready', change: { ...change, notes: [...change.notes, note] } } };
}

/** A folder or an edit can change the Kubernetes version too, so it needs the same checks as an upgrade. */
async function checkKubernetesVersions(
  { cluster }: ConfigPreparerOptions,
  task: ApplyTask,
  node: NodeRecord,
  current: CurrentNodeConfig,
  prepared: ProposedConfig | UnreadyStatus,
  advise: Advise,
): Promise<ProposedConfig | UnreadyStatus> {
  if ('kind' in prepared || task.upgrade || prepared.text === current.kept) return prepared;
  const read = parseConfigDocuments(prepared.text);
  // An invalid configuration is rejected later.
  if (!('documents' in read)) return prepared;
  const { checkVersionChanges } = await import('../../domain/upgrade-k8s/version-changes.ts');
  const controlPlanes = selectNodes(cluster.getState().nodes).filter(isControlPlane);
  const result = checkVersionChanges(
    {
      before: getPersistedDocuments(current) ?? [],
      after: read.documents,
      role: getNodeRole(node),
      running: getLastValue(node.facts.kubernetesVersion),
      others: controlPlanes.filter(({ address }) => address !== node.address).map(getKubernetesVersion),
      isWanted: task.source === 'edit' || task.kubernetes,
    },
    advise,
  );
  return 'problem' in result
    ? { kind: 'blocked', reason: sanitizeLine(result.problem), remedy: result.remedy }
    : { ...prepared, notes: [...prepared.notes, ...result.notes] };
}

async function buildNodeChange(
  options: ConfigPreparerOptions,
  { task, folder }: ConfigSource,
  node: NodeRecord,
  current: CurrentNodeConfig | UnreadyStatus,
  signal: AbortSignal,
  advise: Advise,
): Promise<PreparedChange | UnreadyStatus> {
  const { publicKeyOf, editedText } = options;
  if ('kind' in current) return current;
  const pending = findPendingConfigBlocker(current);
  if (pending) return pending;
  // These modules load lazily, because they are rarely needed and pull in the rules for the new documents.
  const text = task.upgrade
    ? (await import('./from-upgrade.ts')).buildConfigForUpgrade(task.upgrade, node, current, options.releases, advise)
    : folder
      ? (await import('./from-folder.ts')).buildConfigFromFolder({ folder, node, current, task, publicKeyOf }, advise)
      : await editedText(node.address, current.kept);
  const prepared = await checkKubernetesVersions(options, task, node, current, text, advise);
  if ('kind' in prepared) return prepared;
  const talosVersion = getLastValue(node.facts.version)?.talosVersion ?? null;
  const change = prepareConfigChange({
    ...prepared,
    kept: getPersistedDocuments(current) ?? [],
    talosVersion,
    bundledEtcd: findRelease(options.releases, talosVersion ?? '')?.etcd,
    publicKeyOf,
  });
  if (!('status' in change)) return change;
  const checked = await withFileBlockers(options, change, node.address, current, signal);
  const warned = await withMirrorWarning(options, checked, node, current, signal);
  return validateChange(options, warned, { node, kept: current.kept }, signal);
}

/** Returns why a node is not responding, or null if it responds or has only missed its last response. */
function explainUnresponsive({ nodes }: ClusterState, address: string): string | null {
  const node = nodes.byId[address];
  return node && isUnresponsive(node) ? (node.contact.error?.message ?? 'not responding') : null;
}

/** Builds each node's configuration and passes it to `onResult` as soon as it is ready. */
async function buildChangePerNode(
  options: ConfigPreparerOptions,
  task: ApplyTask,
  addresses: readonly string[],
  signal: AbortSignal,
  onResult: (address: string, prepared: PreparedChange | UnreadyStatus) => void,
  advise: Advise,
): Promise<void> {
  const before = options.cluster.getState();
  const forbidden = findConfigReadBlocker(before);
  if (forbidden !== null) {
    for (const address of addresses) onResult(address, { kind: 'blocked', reason: forbidden, remedy: null });
    return;
  }
  const reading = task.source === 'folder' ? await options.readFolder(before, signal) : null;
  // The state is read again, because reading the folder can take a long time.
  const state = options.cluster.getState();
  const folder = reading && (await import('./from-folder.ts')).matchFolderToNodes(reading, selectNodes(state.nodes));
  const known = addresses.filter((address) => state.nodes.byId[address]);
  // Unresponsive nodes are skipped, as they would delay the others. If only one node was requested, it is tried.
  const silent = known.length === 1 ? [] : known.filter((address) => explainUnresponsive(state, address) !== null);
  for (const address of silent) {
    const reason = `its configuration cannot be read: ${explainUnresponsive(state, address)}`;
    onResult(address, { kind: 'blocked', reason, remedy: null, isUnread: true });
  }
  const makeOne = async (address: string, current: CurrentNodeConfig | UnreadyStatus): Promise<void> => {
    const node = options.cluster.getState().nodes.byId[address];
    const prepared = node && (await buildNodeChange(options, { task, folder }, node, current, signal, advise));
    if (prepared && !signal.aborted) onResult(address, prepared);
  };
  const others = known.filter((address) => !silent.includes(address));
  for (const group of splitIntoChunks(others, maxNodesPerConfigRead)) {
    const current = await readCurrentConfigs(options, group, signal);
    const tasks: Promise<void>[] = [];
    for (const [address, own] of current) {
      if (signal.aborted) return;
      tasks.push(makeOne(address, own));
      await yieldToKeys();
    }
    await Promise.all(tasks);
  }
}

export function createConfigPreparer(options: ConfigPreparerOptions, advise: Advise): ConfigPreparer {
  const { surveyStore } = options;
  const texts = new Map<string, string>();
  const readCurrent = async (address: string, signal: AbortSignal) =>
    (await readCurrentConfigs(options, [address], signal)).get(address);
  const saveStatus = (address: string, prepared: PreparedChange | UnreadyStatus): void => {
    const status = 'status' in prepared ? prepared.status : prepared;
    updateStore(surveyStore, (survey) => ({
      ...survey,
      changes: { ...survey.changes, [address]: status },
    }));
  };

  return {
    async make(task, addresses, signal) {
      updateStore(surveyStore, (survey) => ({ ...survey, changes: {} }));
      await buildChangePerNode(options, task, addresses, signal, saveStatus, advise);
    },
    async prepare(task, address, signal) {
      texts.delete(address);
      const results: (PreparedChange | UnreadyStatus)[] = [];
      await buildChangePerNode(options, task, [address], signal, (_, prepared) => results.push(prepared), advise);
      const [prepared] = results;
      if (!prepared) return { kind: 'blocked', reason: 'it is no longer a node of this cluster', remedy: null };
      // A failure is not stored, or it would block the checks of a stopped run even after its repair.
      if (!('text' in prepared)) return prepared;
      saveStatus(address, prepared);
      texts.set(address, prepared.text);
      return prepared;
    },
    async findNodeBlocker(address, signal) {
      const current = await readCurrent(address, signal);
      if (!current) return null;
      return 'kind' in current ? current : findPendingConfigBlocker(current);
    },
    async takeActive(address, replacement, signal) {
      texts.delete(address);
      const current = await readCurrent(address, signal);
      if (!current || 'kind' in current) return current && 'reason' in current ? current.reason : 'no response';
      const text = current.active?.text;
      if (text === undefined || getConfigDigests(current, replacement).active !== replacement.to)
        return 'the new configuration is not active';
      texts.set(address, text);
      return null;
    },
    textFor: (address) => texts.get(address) ?? null,
    async digests(address, replacement, signal) {
      const current = await readCurrent(address, signal);
      if (current && !('kind' in current)) return getConfigDigests(current, replacement);
      return current?.kind === 'blocked' && current.isForbidden
        ? { active: null, disk: null, isForbidden: true }
        : undefined;
    },
  };
}
