import type { FolderReading } from '../../domain/drift/drift-state.ts';
import { getPersistedDocuments } from '../../domain/drift/node-drift.ts';
import type { PublicKeyGetter } from '../../domain/drift/open-values.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../domain/node.ts';
import { getKubernetesVersion, isControlPlane } from '../../domain/node-facts.ts';
import type { ApplyTask } from '../../domain/power/types.ts';
import type { ReleaseTable } from '../../domain/releases.ts';
import type { ConfigReplacement, RunNodeObservation } from '../../domain/run/types.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { inGroups } from '../batches.ts';
import type { ClusterState } from '../cluster.ts';
import { findConfigReadBlocker } from '../drift/compare-nodes.ts';
import { type SurveyStore, updateSurvey } from '../preflight/survey-store.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { Kept, MatchedFolder, NewText, NotReady } from './from-folder.ts';
import { type CheckText, type MadeChange, makeChange } from './make-change.ts';
import { findPendingConfigBlocker, getConfigDigests, type ReadNodesOptions, readKept } from './node-has.ts';

/** talosctl reads nodes one by one, two 10 kB configurations each, so larger calls take too long on a slow link. */
const nodesPerCall = 10;

export interface NewConfigurationsOptions extends ReadNodesOptions {
  readonly cluster: ClusterStore;
  readonly surveyStore: SurveyStore;
  readonly publicKeyOf: PublicKeyGetter;
  /** Reads or renders the configuration folder. */
  readonly readFolder: (cluster: ClusterState, signal: AbortSignal) => Promise<FolderReading>;
  readonly checkText: CheckText;
  /** Returns the user's edited configuration for a node. `kept` is the node's current text. */
  readonly editedText: (address: string, kept: string) => Promise<NewText | NotReady>;
  readonly releases: ReleaseTable;
}

/** Builds the nodes' new configurations. The texts contain secrets, so they are only held in memory. */
export interface NewConfigurations {
  /** Builds the configurations for a plan, and stores each node's status in the survey. */
  readonly make: (task: ApplyTask, addresses: readonly string[], signal: AbortSignal) => Promise<void>;
  /** Rebuilds a node's configuration just before it is applied. */
  readonly prepare: (task: ApplyTask, address: string, signal: AbortSignal) => Promise<MadeChange | NotReady>;
  /** Fetches the configuration that is on trial from the node. Returns null on success, or else the reason. */
  readonly takeActive: (address: string, replacement: ConfigReplacement, signal: AbortSignal) => Promise<string | null>;
  /** Returns the text from the last `prepare` or `takeActive` for the node, or null if there is none. */
  readonly textFor: (address: string) => string | null;
  /** Returns the digests of the node's configurations, or undefined if they cannot be read. */
  readonly digests: (
    address: string,
    replacement: ConfigReplacement,
    signal: AbortSignal,
  ) => Promise<RunNodeObservation['configuration']>;
}

interface Source {
  readonly task: ApplyTask;
  /** This is null if the configurations do not come from a folder. */
  readonly folder: MatchedFolder | null;
}

const otherForm = 'if only the node has the old form of a setting, remove that: --remove, or "only on the node"';

const newForm = 'convert the folder to the node’s form: talos-tui convert';

/** Suggests a fix for a configuration that Talos rejects. `stays` lists the paths that only the node has. */
export function remedyFor(refused: string, stays: readonly string[]): string | null {
  const place = /\.((?:machine|cluster)\.[\w.]+)/.exec(refused)?.[1] ?? '';
  if (stays.some((one) => one.startsWith(place))) return otherForm;
  return refused.includes('already set in v1alpha1') ? newForm : null;
}

/** Validates the change with talosctl first, because the node would reject an invalid configuration. */
async function whenChecked(
  { checkText }: NewConfigurationsOptions,
  made: MadeChange,
  there: Parameters<CheckText>[1],
  signal: AbortSignal,
): Promise<MadeChange | NotReady> {
  const checked = await checkText(made.text, there, signal);
  if (checked === null) return made;
  const { change } = made.standing;
  if ('problem' in checked) {
    const remedy = remedyFor(checked.problem, change.stays ?? []);
    return { kind: 'blocked', reason: `Talos would refuse it: ${checked.problem}`, remedy };
  }
  const note = `not validated yet: ${checked.unchecked}`;
  return { ...made, standing: { kind: 'ready', change: { ...change, notes: [...change.notes, note] } } };
}

/** A folder or an edit can change the Kubernetes version too, so it needs the same checks as an upgrade. */
async function withCheckedVersions(
  { cluster }: NewConfigurationsOptions,
  task: ApplyTask,
  node: NodeRecord,
  there: Kept,
  made: NewText | NotReady,
): Promise<NewText | NotReady> {
  if ('kind' in made || task.upgrade || made.text === there.kept) return made;
  const read = parseConfigDocuments(made.text);
  // An invalid configuration is rejected later.
  if (!('documents' in read)) return made;
  const { checkVersionChanges } = await import('../../domain/upgrade-k8s/version-changes.ts');
  const controlPlanes = selectNodes(cluster.getState().nodes).filter(isControlPlane);
  const result = checkVersionChanges({
    before: getPersistedDocuments(there) ?? [],
    after: read.documents,
    role: getNodeRole(node),
    running: getLastValue(node.facts.kubernetesVersion),
    others: controlPlanes.filter(({ address }) => address !== node.address).map(getKubernetesVersion),
    isWanted: task.source === 'edit' || task.kubernetes,
  });
  return 'problem' in result
    ? { kind: 'blocked', reason: sanitizeLine(result.problem), remedy: result.remedy }
    : { ...made, notes: [...made.notes, ...result.notes] };
}

async function buildNodeChange(
  options: NewConfigurationsOptions,
  { task, folder }: Source,
  node: NodeRecord,
  there: Kept | NotReady,
  signal: AbortSignal,
): Promise<MadeChange | NotReady> {
  const { publicKeyOf, editedText } = options;
  if ('kind' in there) return there;
  const pending = findPendingConfigBlocker(there);
  if (pending) return pending;
  // These modules load lazily, because they are rarely needed and pull in the rules for the new documents.
  const text = task.upgrade
    ? (await import('./from-upgrade.ts')).textFromUpgrade(task.upgrade, node, there, options.releases)
    : folder
      ? (await import('./from-folder.ts')).textFromFolder({ folder, node, there, task, publicKeyOf })
      : await editedText(node.address, there.kept);
  const made = await withCheckedVersions(options, task, node, there, text);
  if ('kind' in made) return made;
  const talosVersion = getLastValue(node.facts.version)?.talosVersion ?? null;
  const change = makeChange({ ...made, kept: getPersistedDocuments(there) ?? [], talosVersion, publicKeyOf });
  return 'standing' in change ? whenChecked(options, change, { node, kept: there.kept }, signal) : change;
}

/** Returns why a node is not responding, or null if it responds or has only missed its last response. */
function explainUnresponsive({ nodes }: ClusterState, address: string): string | null {
  const node = nodes.byId[address];
  return node && isUnresponsive(node) ? (node.contact.error?.message ?? 'not responding') : null;
}

/** Builds each node's configuration and passes it to `onResult` as soon as it is ready. */
async function makeEach(
  options: NewConfigurationsOptions,
  task: ApplyTask,
  addresses: readonly string[],
  signal: AbortSignal,
  take: (address: string, made: MadeChange | NotReady) => void,
): Promise<void> {
  const before = options.cluster.getState();
  const forbidden = findConfigReadBlocker(before);
  if (forbidden !== null) {
    for (const address of addresses) take(address, { kind: 'blocked', reason: forbidden, remedy: null });
    return;
  }
  const reading = task.source === 'folder' ? await options.readFolder(before, signal) : null;
  // The state is read again, because reading the folder can take a long time.
  const state = options.cluster.getState();
  const folder = reading && (await import('./from-folder.ts')).matchFolder(reading, selectNodes(state.nodes));
  const known = addresses.filter((address) => state.nodes.byId[address]);
  // An unresponsive node would delay the others in its call. A single node is still tried, as it may be back.
  const silent = known.length === 1 ? [] : known.filter((address) => explainUnresponsive(state, address) !== null);
  for (const address of silent) {
    const reason = `its configuration cannot be read: ${explainUnresponsive(state, address)}`;
    take(address, { kind: 'blocked', reason, remedy: null, isUnread: true });
  }
  const makeOne = async (address: string, there: Kept | NotReady): Promise<void> => {
    const node = options.cluster.getState().nodes.byId[address];
    const made = node && (await buildNodeChange(options, { task, folder }, node, there, signal));
    if (made && !signal.aborted) take(address, made);
  };
  const others = known.filter((address) => !silent.includes(address));
  for (const group of inGroups(others, nodesPerCall)) {
    const there = await readKept(options, group, signal);
    const making: Promise<void>[] = [];
    for (const [address, own] of there) {
      if (signal.aborted) return;
      making.push(makeOne(address, own));
      // Yielding between nodes lets key presses be handled.
      await new Promise((resolve) => setImmediate(resolve));
    }
    await Promise.all(making);
  }
}

export function createNewConfigurations(options: NewConfigurationsOptions): NewConfigurations {
  const { surveyStore } = options;
  const texts = new Map<string, string>();
  const put = (address: string, made: MadeChange | NotReady): void => {
    const status = 'standing' in made ? made.standing : made;
    updateSurvey(surveyStore, (survey) => ({
      ...survey,
      changes: { ...survey.changes, [address]: status },
    }));
  };

  return {
    async make(task, addresses, signal) {
      updateSurvey(surveyStore, (survey) => ({ ...survey, changes: {} }));
      await makeEach(options, task, addresses, signal, put);
    },
    async prepare(task, address, signal) {
      texts.delete(address);
      const results: (MadeChange | NotReady)[] = [];
      await makeEach(options, task, [address], signal, (_, made) => results.push(made));
      const [made] = results;
      if (!made) return { kind: 'blocked', reason: 'it is no longer a node of this cluster', remedy: null };
      put(address, made);
      if ('text' in made) texts.set(address, made.text);
      return made;
    },
    async takeActive(address, replacement, signal) {
      texts.delete(address);
      const there = (await readKept(options, [address], signal)).get(address);
      if (!there || 'kind' in there) return there && 'reason' in there ? there.reason : 'no response';
      const text = there.active?.text;
      if (text === undefined || getConfigDigests(there, replacement).active !== replacement.to)
        return 'the new configuration is not active';
      texts.set(address, text);
      return null;
    },
    textFor: (address) => texts.get(address) ?? null,
    async digests(address, replacement, signal) {
      const there = (await readKept(options, [address], signal)).get(address);
      return there && !('kind' in there) ? getConfigDigests(there, replacement) : undefined;
    },
  };
}
