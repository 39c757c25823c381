import { createHash } from 'node:crypto';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { isGuessedAssignment } from '../domain/drift/assignment.ts';
import { getConfigFacts } from '../domain/drift/configuration-facts.ts';
import type { ConfigDifference, ConfigDocument } from '../domain/drift/difference.ts';
import type {
  FolderConfig,
  FolderFileError,
  FolderLocation,
  FolderNote,
  PartialReadReason,
} from '../domain/drift/drift-state.ts';
import { hasInstallSetting } from '../domain/drift/left-to-node.ts';
import { listDeletions } from '../domain/drift/merge-patches.ts';
import { type TalosctlExecutable, toTalosctlProcess } from '../talosctl/commands.ts';
import { parseConfigDocuments, stringifyDocuments } from '../talosctl/parse/configuration-documents.ts';
import type { PatchFolder } from './cluster-values.ts';
import {
  correctFileRemedy,
  createEmptyEntry,
  type FolderEntries,
  locateInPatches,
  toPartialReadReason,
} from './complete-configs.ts';
import { findToolSetting, resolveDesiredVersions, type ToolSetting, withVersionPrefix } from './forms/layer.ts';
import {
  describeInferredInputs,
  detectContractVersion,
  getGenConfigInputs,
  listNewerContractNotes,
  withFolderValues,
} from './gen-config-inputs.ts';
import { fillBundlePlaceholders, toSecretsBundle, withBundleSecrets } from './joining-secrets.ts';
import {
  buildGenConfigArgs,
  type DecryptionTools,
  decryptFolderSecrets,
  decryptPatches,
  findUnreadablePatch,
  type SecretsResult,
} from './patch-folder.ts';
import {
  describeAmbiguousPatch,
  findOrphanedPatches,
  findRefusedPatch,
  listPatchesForNode,
  type PatchFile,
  refusedPatchError,
} from './patches.ts';
import { generateSecrets } from './render-machine.ts';
import { getRendererError, type RenderOutcome } from './renderer.ts';
import type {
  ClusterValues,
  GenConfigInputs,
  NodeConfigReport,
  RunningCluster,
  RunningNode,
} from './running-cluster.ts';
import { withoutSopsMetadata } from './sops.ts';

// If the folder has no secrets, each node keeps its own. `secrets.yaml` may have both encryption keys, neither, or no
// cluster ID, although `talosctl gen config` refuses such a file.

/** `gen config` normally takes a fraction of a second. */
const genConfigTimeoutMs = 30_000;

export interface PatchRenderTools extends DecryptionTools {
  readonly talosctl: TalosctlExecutable;
}

/** Holds the configurations and the values taken from the nodes for them (null if the nodes do not report them). */
export interface PatchFolderEntries extends FolderEntries {
  readonly values: GenConfigInputs | null;
  readonly lacksValues: boolean;
  readonly notes: readonly FolderNote[];
  /** The command that would decrypt the secrets, set until the user allows it. */
  readonly untrustedCommand?: readonly string[];
}

/** Returns every string in the value that is long enough to be a secret. */
function collectSecretStrings(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.length < 6 ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(collectSecretStrings) : [];
}

/** Maps settings to the `cluster.yaml` field that sets them. `sans` maps to the endpoint, which certificates include. */
const valuesFieldBySetting: Partial<Record<ToolSetting, keyof ClusterValues>> = {
  clusterName: 'clusterName',
  endpoint: 'endpoint',
  kubernetes: 'kubernetesVersion',
  sans: 'endpoint',
};

function locateDifference(
  { valuesFile }: PatchFolder,
  patches: readonly PatchFile[],
  difference: ConfigDifference,
): FolderLocation | null {
  const location = locateInPatches(patches, difference);
  if (location) return location;
  const field = valuesFieldBySetting[findToolSetting(difference) ?? 'talos'];
  if (!field || valuesFile?.documents[0]?.value[field] === undefined) return null;
  const line = valuesFile.lineOf({ kind: 'v1alpha1', name: null }, [field]);
  return line === null ? null : { file: valuesFile.file, line };
}

const getMergeableDocuments = ({ documents, isJsonPatch }: PatchFile): readonly ConfigDocument[] =>
  isJsonPatch ? [] : withoutSopsMetadata(documents);

const collectFieldNames = (value: unknown): readonly string[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, fieldValue]) => [key, ...collectFieldNames(fieldValue)])
    : [];

/**
 * If talosctl cannot generate the whole configuration, only the values in the patches themselves are compared.
 * @param refused - a patch that talosctl does not accept
 */
function buildPartialConfig(
  folder: PatchFolder,
  node: RunningNode,
  patches: readonly PatchFile[],
  refused?: PatchFile,
): Partial<FolderConfig> {
  const layers = patches.map(getMergeableDocuments);
  const kubernetes = withVersionPrefix(folder.written.kubernetesVersion ?? null);
  const contents = layers.map((documents) => ({ documents, sets: new Set<string>() }));
  const wanted = resolveDesiredVersions({ talos: null, schematic: null, kubernetes }, contents);
  const unread = [...(refused ? [refused] : []), ...patches.filter(({ isJsonPatch }) => isJsonPatch)];
  const alsoSet = new Set(collectFieldNames(unread.flatMap(({ documents }) => documents.map(({ value }) => value))));
  return { role: node.role, layers, wanted, ...(!findUnreadablePatch(folder, patches) && { alsoSet }) };
}

/** Explains why talosctl cannot generate a configuration with these patches, or returns undefined if it can. */
const findPatchBlocker = (folder: PatchFolder, own: readonly PatchFile[]): PartialReadReason | undefined =>
  findUnreadablePatch(folder, own) ?? own.find(({ closed }) => closed)?.closed;

/** While the nodes of any patch are only guessed, no node can be reported as matching the folder. */
function findGuessedPatchBlocker({ assignments }: PatchFolder): PartialReadReason | null {
  const guess = assignments?.patches.find(isGuessedAssignment);
  if (!guess) return null;
  const keys = `${keyLabel('compare', 'c')}, then ${keyLabel('assign-patches', 'P')}`;
  return {
    reason: `the folder does not say which nodes get ${guess.file}`,
    next: `Assign the patches: press ${keys}, or let the command apply ask you.`,
  };
}

interface NodeRenderResult {
  readonly entry: FolderConfig;
  readonly refused: FolderFileError | null;
}

interface NodeRenderJob {
  readonly own: readonly PatchFile[];
  readonly identity: Pick<FolderConfig, 'file' | 'addresses' | 'locate'>;
  readonly role: 'controlplane' | 'worker';
  /** Builds a partial configuration from only the values in these patches. */
  toPartial(subset: readonly PatchFile[], missing: PartialReadReason, refused?: PatchFile): FolderConfig;
}

/** Returns true if no patch sets this, so each node keeps its own value. */
const isLeftToNode = (patches: readonly PatchFile[], setting: 'installer' | 'disk'): boolean =>
  !patches.some(({ documents }) => hasInstallSetting(documents, setting));

type DecryptedSecrets = Extract<SecretsResult, { readonly documents: unknown }> & {
  /** If set, the secrets come from the running cluster rather than the folder. */
  readonly isOther?: true;
};

/** Returns a function that generates a configuration with talosctl and caches the result. */
function createConfigRenderer(
  folder: PatchFolder,
  secrets: DecryptedSecrets,
  given: GenConfigInputs,
  { talosctl, renderer }: PatchRenderTools,
  signal: AbortSignal,
) {
  const decrypted = folder.patches
    .flatMap(({ text, documents }) => (text === undefined ? [] : documents))
    // `apiVersion` and `kind` are not hidden as secrets, because error messages name a document by them.
    .map(({ value: { apiVersion: _version, kind: _kind, ...rest } }) => rest);
  const hidden = collectSecretStrings([...secrets.documents.map(({ value }) => value), ...decrypted]);
  const { path } = folder.secrets;
  const state = secrets.isOther ? 'of the cluster' : folder.secrets.state;
  const bundle = toSecretsBundle(secrets.documents);
  const accepted = fillBundlePlaceholders(bundle);
  return async (own: readonly PatchFile[], role: 'controlplane' | 'worker'): Promise<RenderOutcome> => {
    const args = buildGenConfigArgs(folder, own, role, given, Boolean(bundle.cluster?.id));
    const made = await renderer.render(
      {
        program: { ...toTalosctlProcess(talosctl, args), folder: folder.path, timeoutMs: genConfigTimeoutMs },
        state: [state, ...own.map((patch) => patch.state)].join(),
        getFailureReason: (response) => getRendererError(response, hidden),
        decrypted: [{ path, text: accepted ?? secrets.text }, ...own].flatMap(({ path: file, text }) =>
          typeof text === 'string' ? [{ path: file, text }] : [],
        ),
      },
      signal,
    );
    if (accepted === null || !('documents' in made)) return made;
    return { documents: withBundleSecrets(made.documents, bundle) };
  };
}

/** Combines the values that the nodes report with those in `cluster.yaml`. */
async function readClusterInputs(folder: PatchFolder, cluster: RunningCluster, signal: AbortSignal) {
  const response: NodeConfigReport | { readonly problem: string } = await cluster.readConfig(signal);
  const isKnown = 'documents' in response;
  return {
    given: withFolderValues(isKnown ? getGenConfigInputs(response) : { missing: response.problem }, folder.written),
    notes: isKnown ? listNewerContractNotes(folder, response.documents) : [],
    documents: isKnown ? response.documents : [],
  };
}

/**
 * talosctl needs secrets to generate a configuration, so the running cluster's are used if the folder's are
 * unavailable. Returns null if the cluster does not provide them.
 */
async function extractClusterSecrets(
  documents: readonly ConfigDocument[],
  { renderer, run, talosctl }: PatchRenderTools,
  signal: AbortSignal,
): Promise<DecryptedSecrets | null> {
  if (getConfigFacts(documents).role !== 'controlplane') return null;
  const running = stringifyDocuments(documents.map(({ value }) => value));
  const task = {
    key: `secrets of the cluster: ${createHash('sha256').update(running).digest('hex')}`,
    make: () =>
      generateSecrets(detectContractVersion(documents, null), running, { run, talosctl, signal }).catch(() => null),
    hasFailed: (made: string | null) => made === null,
  };
  const text = await renderer.keep(task, signal);
  const read = text === null ? null : parseConfigDocuments(text);
  return read && 'documents' in read ? { documents: read.documents, text, isOther: true } : null;
}

/** Generates the configurations with talosctl, once for each group of nodes with the same patches. */
export async function renderPatchFolder(
  found: PatchFolder,
  cluster: RunningCluster,
  tools: PatchRenderTools,
  signal: AbortSignal,
): Promise<PatchFolderEntries> {
  const secrets = await decryptFolderSecrets(found, tools, signal);
  const { patches, closed: closedPatch } = await decryptPatches(found, tools, signal);
  const folder = { ...found, patches };
  const closed = 'missing' in secrets ? secrets.missing : null;
  const { untrustedCommand, note } = 'missing' in secrets && !folder.secrets.isAbsent ? secrets : { ...closedPatch };
  const { given, notes, documents: running } = await readClusterInputs(folder, cluster, signal);
  const used = 'documents' in secrets ? secrets : await extractClusterSecrets(running, tools, signal);
  const render = used && !('missing' in given) ? createConfigRenderer(folder, used, given, tools, signal) : null;

  // A folder without a secrets file is not reported as locked.
  const locked = folder.secrets.isAbsent ? null : closed;
  const uncertainty = locked ?? findGuessedPatchBlocker(folder);

  /** If talosctl refuses one patch, the node is compared with the remaining patches only. */
  async function renderComplete({ own, identity, role, toPartial }: NodeRenderJob): Promise<NodeRenderResult> {
    const fail = (problem: string): NodeRenderResult => {
      const reason = folder.secrets.isAbsent && render ? { reason: problem, next: correctFileRemedy } : closed;
      const entry = reason ? toPartial(own, reason) : createEmptyEntry({ ...identity, problem });
      return { entry, refused: null };
    };
    if (!render) return fail('missing' in given ? given.missing : '');
    const rendered = await render(own, role);
    if ('documents' in rendered) {
      const { documents } = rendered;
      const leftToNode = {
        ...{ installer: isLeftToNode(own, 'installer'), disk: isLeftToNode(own, 'disk') },
        ...(closed && { secrets: true }),
      };
      const deletes = listDeletions(own.flatMap((patch) => patch.documents));
      const found = { documents, leftToNode, deletes, hasDefaults: true } as const;
      const entry = {
        ...{ ...getConfigFacts(documents), hostname: null },
        ...identity,
        ...found,
        ...(uncertainty && { missing: uncertainty }),
      };
      return { entry, refused: null };
    }
    const isRefused = async (subset: readonly PatchFile[]): Promise<boolean> =>
      !('documents' in (await render(subset, role)));
    const patch = rendered.isRefusal ? await findRefusedPatch(own, isRefused) : null;
    if (!patch) return fail(rendered.reason);
    const others = own.filter((file) => file !== patch);
    const refused = refusedPatchError(patch, rendered.reason, rendered.unknownField ?? null);
    return { entry: toPartial(others, toPartialReadReason(refused), patch), refused };
  }

  async function renderNode(node: RunningNode): Promise<NodeRenderResult | null> {
    const { address, role } = node;
    if (role === null) return null;
    const own = listPatchesForNode(patches, node, cluster.nodes);
    const identity = {
      file: own.at(-1)?.file ?? folder.secrets.file,
      addresses: [address],
      locate: (difference: ConfigDifference) => locateDifference(folder, own, difference),
    };
    const problem = describeAmbiguousPatch(own, cluster.nodes);
    if (problem !== null) return { entry: createEmptyEntry({ ...identity, problem }), refused: null };
    const toPartial: NodeRenderJob['toPartial'] = (subset, missing, refused) =>
      createEmptyEntry({ ...identity, ...buildPartialConfig(folder, node, subset, refused), missing });
    const missing = findPatchBlocker(folder, own);
    return missing
      ? { entry: toPartial(own, locked ?? missing), refused: null }
      : renderComplete({ own, identity, role, toPartial });
  }

  const made = (await Promise.all(cluster.nodes.map(renderNode))).filter((result) => result !== null);
  const refused = new Map(made.flatMap(({ refused: error }) => (error ? [[error.file, error]] : [])));
  const orphaned = findOrphanedPatches(patches, cluster.nodes).map(({ file, target }) =>
    createEmptyEntry({ file, hostname: typeof target === 'object' ? target.node : null }),
  );
  const encrypted = [...(locked ? [folder.secrets] : []), ...patches.filter((file) => file.closed)];
  const left = made.flatMap(({ entry }) => entry.leftToNode ?? []);
  const patched = patches.map(({ documents }) => documents);
  const { ofCluster, ofNodes } =
    'missing' in given ? { ofCluster: [], ofNodes: [] } : describeInferredInputs(given, folder.written, patched, left);
  return {
    entries: [...made.map(({ entry }) => entry), ...orphaned],
    fileErrors: [...folder.fileErrors, ...refused.values()],
    notes: note ? [note, ...notes] : notes,
    values: 'missing' in given ? null : given,
    lacksValues: ofCluster.length > 0,
    given: [
      ...ofCluster,
      ...ofNodes,
      ...(folder.secrets.isAbsent ? ['secrets'] : []),
      ...encrypted.map(({ file }) => `encrypted values of ${file}`),
    ],
    ...(untrustedCommand && { untrustedCommand }),
  };
}
