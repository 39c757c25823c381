import { createHash } from 'node:crypto';
import { talosTuiLine } from '../domain/command-line.ts';
import { isGuessed } from '../domain/drift/assignment.ts';
import type { ConfigurationDocument, Difference } from '../domain/drift/difference.ts';
import type {
  FolderConfiguration,
  FolderFileError,
  FolderNote,
  FolderPlace,
  MissingPart,
} from '../domain/drift/drift-state.ts';
import { getConfigurationFacts } from '../domain/drift/facts-of.ts';
import { deletionsIn } from '../domain/drift/layers.ts';
import { says } from '../domain/drift/left-to-node.ts';
import { userKey } from '../domain/own-keys.ts';
import type { Program } from '../talosctl/commands.ts';
import { documentsText, readDocuments } from '../talosctl/parse/configuration-documents.ts';
import { findToolSetting, type Subject, wantedWith, withV } from './forms/layer.ts';
import { contractNotes, describeInferredInputs, detectContract, givenBy, withWritten } from './given.ts';
import { acceptedBundle, bundleIn, withBundleSecrets } from './joining-secrets.ts';
import { findRefused, forNobody, type PatchFile, patchesFor, refusedPatch } from './patches.ts';
import { generateCommand, missingPatch, openPatches, openSecrets, type Secrets, type SecretTools } from './plain.ts';
import { generateSecrets } from './render-machine.ts';
import { getRendererError, type Rendered } from './renderer.ts';
import type { Given, NodeConfigReport, RunningCluster, RunningNode, WrittenValues } from './running.ts';
import { withoutSignature } from './sops.ts';
import { correctIt, type Entries, missingBy, placeInPatches, withoutDocuments } from './whole.ts';
import type { PlainFolder } from './written-values.ts';

/** `gen config` normally takes a fraction of a second. */
const timeoutMs = 30_000;

export interface PlainTools extends SecretTools {
  readonly talosctl: Program;
}

/** Holds the configurations and the values taken from the nodes for them (null if the nodes do not report them). */
export interface PlainEntries extends Entries {
  readonly values: Given | null;
  /** This is true if the folder lacks one of the cluster-wide values. */
  readonly lacksValues: boolean;
  readonly notes: readonly FolderNote[];
  /** This is the command that would decrypt the secrets, set until the user allows it. */
  readonly asks?: readonly string[];
}

/** Returns every string in the value that is long enough to be a secret. */
function secretsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value.length < 6 ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(secretsIn) : [];
}

/** These settings come from `cluster.yaml` rather than a patch. The endpoint is also a name in certificates. */
const inValues: Partial<Record<Subject, keyof WrittenValues>> = {
  clusterName: 'clusterName',
  endpoint: 'endpoint',
  kubernetes: 'kubernetesVersion',
  sans: 'endpoint',
};

function placeIn(
  { valuesFile }: PlainFolder,
  patches: readonly PatchFile[],
  difference: Difference,
): FolderPlace | null {
  const place = placeInPatches(patches, difference);
  if (place) return place;
  const field = inValues[findToolSetting(difference) ?? 'talos'];
  if (!field || valuesFile?.documents[0]?.value[field] === undefined) return null;
  const line = valuesFile.lineOf({ kind: 'v1alpha1', name: null }, [field]);
  return line === null ? null : { file: valuesFile.file, line };
}

const getMergeableDocuments = ({ documents, isJsonPatch }: PatchFile): readonly ConfigurationDocument[] =>
  isJsonPatch ? [] : withoutSignature(documents);

const namesIn = (value: unknown): readonly string[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, one]) => [key, ...namesIn(one)])
    : [];

/**
 * If talosctl cannot generate the whole configuration, only the values in the patches themselves are compared.
 * @param refused - a patch that talosctl does not accept
 */
function buildPartialConfig(
  folder: PlainFolder,
  node: RunningNode,
  patches: readonly PatchFile[],
  refused?: PatchFile,
): Partial<FolderConfiguration> {
  const layers = patches.map(getMergeableDocuments);
  const kubernetes = withV(folder.written.kubernetesVersion ?? null);
  const contents = layers.map((documents) => ({ documents, sets: new Set<string>() }));
  const wanted = wantedWith({ talos: null, schematic: null, kubernetes }, contents);
  const unread = [...(refused ? [refused] : []), ...patches.filter(({ isJsonPatch }) => isJsonPatch)];
  const alsoSet = new Set(namesIn(unread.flatMap(({ documents }) => documents.map(({ value }) => value))));
  return { role: node.role, layers, wanted, ...(!missingPatch(folder, patches) && { alsoSet }) };
}

/** Explains why talosctl cannot generate a configuration with these patches, or returns undefined if it can. */
const missingIn = (folder: PlainFolder, own: readonly PatchFile[]): MissingPart | undefined =>
  missingPatch(folder, own) ?? own.find(({ closed }) => closed)?.closed;

/** While any patch's nodes are only guessed, no node is known to match the folder. */
function guessIn({ assignments }: PlainFolder): MissingPart | null {
  const guess = assignments?.patches.find(isGuessed);
  if (!guess) return null;
  const keys = `${userKey('compare', 'c')}, then ${userKey('assign-patches', 'P')}`;
  return {
    reason: `the folder does not say which nodes get ${guess.file}`,
    next: `Assign the patches: press ${keys}, or run ${talosTuiLine('apply')}.`,
  };
}

interface Made {
  readonly entry: FolderConfiguration;
  readonly refused: FolderFileError | null;
}

interface Job {
  readonly own: readonly PatchFile[];
  readonly its: Pick<FolderConfiguration, 'file' | 'addresses' | 'locate'>;
  readonly role: 'controlplane' | 'worker';
  /** Builds a partial configuration from only the values in these patches. */
  inPart(some: readonly PatchFile[], missing: MissingPart, refused?: PatchFile): FolderConfiguration;
}

/** Returns true if no patch sets this, so each node keeps its own value. */
const isLeft = (patches: readonly PatchFile[], what: 'installer' | 'disk'): boolean =>
  !patches.some(({ documents }) => says(documents, what));

type OpenSecrets = Extract<Secrets, { readonly documents: unknown }> & {
  /** If set, the secrets come from the running cluster rather than the folder. */
  readonly isOther?: true;
};

/** Returns a function that generates a configuration with talosctl and caches the result. */
function createRender(
  folder: PlainFolder,
  secrets: OpenSecrets,
  given: Given,
  { talosctl, renderer }: PlainTools,
  signal: AbortSignal,
) {
  const decrypted = folder.patches
    .flatMap(({ text, documents }) => (text === undefined ? [] : documents))
    // `apiVersion` and `kind` are not hidden as secrets, because error messages name a document by them.
    .map(({ value: { apiVersion: _version, kind: _kind, ...rest } }) => rest);
  const hidden = secretsIn([...secrets.documents.map(({ value }) => value), ...decrypted]);
  const { path } = folder.secrets;
  const state = secrets.isOther ? 'of the cluster' : folder.secrets.state;
  const bundle = bundleIn(secrets.documents);
  const accepted = acceptedBundle(bundle);
  return async (own: readonly PatchFile[], role: 'controlplane' | 'worker'): Promise<Rendered> => {
    const args = generateCommand(folder, own, role, given, Boolean(bundle.cluster?.id));
    const made = await renderer.render(
      {
        program: {
          file: talosctl.file,
          arguments: [...talosctl.leadingArguments, ...args],
          environment: talosctl.environment,
          folder: folder.path,
          timeoutMs,
        },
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
async function readClusterInputs(folder: PlainFolder, cluster: RunningCluster, signal: AbortSignal) {
  const response: NodeConfigReport | { readonly problem: string } = await cluster.ask(signal);
  const isKnown = 'documents' in response;
  return {
    given: withWritten(isKnown ? givenBy(response) : { missing: response.problem }, folder.written),
    notes: isKnown ? contractNotes(folder, response.documents) : [],
    documents: isKnown ? response.documents : [],
  };
}

/**
 * talosctl needs secrets to generate a configuration, so the running cluster's are used if the folder's are
 * unavailable. Returns null if the cluster does not provide them.
 */
async function otherSecrets(
  documents: readonly ConfigurationDocument[],
  { renderer, run, talosctl }: PlainTools,
  signal: AbortSignal,
): Promise<OpenSecrets | null> {
  if (getConfigurationFacts(documents).role !== 'controlplane') return null;
  const running = documentsText(documents.map(({ value }) => value));
  const making = {
    key: `secrets of the cluster: ${createHash('sha256').update(running).digest('hex')}`,
    make: () => generateSecrets(detectContract(documents, null), running, { run, talosctl, signal }).catch(() => null),
    hasFailed: (made: string | null) => made === null,
  };
  const text = await renderer.keep(making, signal);
  const read = text === null ? null : readDocuments(text);
  return read && 'documents' in read ? { documents: read.documents, text, isOther: true } : null;
}

/** Generates the configurations with talosctl, once for each group of nodes with the same patches. */
export async function renderPlain(
  found: PlainFolder,
  cluster: RunningCluster,
  tools: PlainTools,
  signal: AbortSignal,
): Promise<PlainEntries> {
  const secrets = await openSecrets(found, tools, signal);
  const { patches, closed: closedPatch } = await openPatches(found, tools, signal);
  const folder = { ...found, patches };
  const closed = 'missing' in secrets ? secrets.missing : null;
  const { asks, note } = 'missing' in secrets && !folder.secrets.isAbsent ? secrets : { ...closedPatch };
  const { given, notes, documents: running } = await readClusterInputs(folder, cluster, signal);
  const used = 'documents' in secrets ? secrets : await otherSecrets(running, tools, signal);
  const render = used && !('missing' in given) ? createRender(folder, used, given, tools, signal) : null;

  // Secrets that the folder never had are not reported as missing.
  const locked = folder.secrets.isAbsent ? null : closed;
  const unsure = locked ?? guessIn(folder);

  /** If talosctl refuses a patch, the others are compared without it. */
  async function makeWhole({ own, its, role, inPart }: Job): Promise<Made> {
    const fail = (problem: string): Made => {
      const reason = folder.secrets.isAbsent && render ? { reason: problem, next: correctIt } : closed;
      const entry = reason ? inPart(own, reason) : withoutDocuments({ ...its, problem });
      return { entry, refused: null };
    };
    if (!render) return fail('missing' in given ? given.missing : '');
    const rendered = await render(own, role);
    if ('documents' in rendered) {
      const { documents } = rendered;
      const leftToNode = {
        ...{ installer: isLeft(own, 'installer'), disk: isLeft(own, 'disk') },
        ...(closed && { secrets: true }),
      };
      const deletes = deletionsIn(own.flatMap((patch) => patch.documents));
      const found = { documents, leftToNode, deletes, hasDefaults: true } as const;
      const entry = {
        ...{ ...getConfigurationFacts(documents), hostname: null },
        ...its,
        ...found,
        ...(unsure && { missing: unsure }),
      };
      return { entry, refused: null };
    }
    const isRefused = async (some: readonly PatchFile[]): Promise<boolean> =>
      !('documents' in (await render(some, role)));
    const patch = rendered.isRefusal ? await findRefused(own, isRefused) : null;
    if (!patch) return fail(rendered.reason);
    const others = own.filter((one) => one !== patch);
    const refused = refusedPatch(patch, rendered.reason, rendered.unknownField ?? null);
    return { entry: inPart(others, missingBy(refused), patch), refused };
  }

  async function makeFor(node: RunningNode): Promise<Made | null> {
    const { address, role } = node;
    if (role === null) return null;
    const own = patchesFor(patches, node);
    const its = {
      file: own.at(-1)?.file ?? folder.secrets.file,
      addresses: [address],
      locate: (difference: Difference) => placeIn(folder, own, difference),
    };
    const inPart: Job['inPart'] = (some, missing, refused) =>
      withoutDocuments({ ...its, ...buildPartialConfig(folder, node, some, refused), missing });
    const missing = missingIn(folder, own);
    return missing ? { entry: inPart(own, locked ?? missing), refused: null } : makeWhole({ own, its, role, inPart });
  }

  const made = (await Promise.all(cluster.nodes.map(makeFor))).filter((one) => one !== null);
  const refused = new Map(made.flatMap(({ refused: one }) => (one ? [[one.file, one]] : [])));
  const strange = forNobody(patches, cluster.nodes).map(({ file, target }) =>
    withoutDocuments({ file, hostname: typeof target === 'object' ? target.node : null }),
  );
  const encrypted = [...(locked ? [folder.secrets] : []), ...patches.filter((one) => one.closed)];
  const left = made.flatMap(({ entry }) => entry.leftToNode ?? []);
  const patched = patches.map(({ documents }) => documents);
  const { ofCluster, ofNodes } =
    'missing' in given ? { ofCluster: [], ofNodes: [] } : describeInferredInputs(given, folder.written, patched, left);
  return {
    entries: [...made.map(({ entry }) => entry), ...strange],
    mistakes: [...folder.mistakes, ...refused.values()],
    notes: note ? [note, ...notes] : notes,
    values: 'missing' in given ? null : given,
    lacksValues: ofCluster.length > 0,
    given: [
      ...ofCluster,
      ...ofNodes,
      ...(folder.secrets.isAbsent ? ['secrets'] : []),
      ...encrypted.map(({ file }) => `encrypted values of ${file}`),
    ],
    ...(asks && { asks }),
  };
}
