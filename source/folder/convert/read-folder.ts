import { readFile } from 'node:fs/promises';
import { valuesByPlace } from '../../domain/convert/doubts.ts';
import type { ConvertedMachine } from '../../domain/convert/plan.ts';
import { assignmentLines, isGuessed, type PatchAnswers } from '../../domain/drift/assignment.ts';
import type { FolderConfiguration, FolderFileError } from '../../domain/drift/drift-state.ts';
import { getConfigurationFacts, valueAt } from '../../domain/drift/facts-of.ts';
import { type MatchedNode, matchNodes } from '../../domain/drift/match-nodes.ts';
import { compareVersions } from '../../domain/versions.ts';
import { findRewriteBlocker } from '../../talosctl/parse/converted-text.ts';
import { withPlainLines } from '../../talosctl/parse/editable-configuration.ts';
import { AppError } from '../../text/errors.ts';
import type { FormNode } from '../forms/form.ts';
import { readForm, readFormFiles } from '../forms/registry.ts';
import { detectContract } from '../given.ts';
import { readPatchFolder, widened } from '../heap/read-heap.ts';
import { acceptedBundle, bundleIn } from '../joining-secrets.ts';
import { type GoodFile, listFiles } from '../list-files.ts';
import { likelyTarget, patchesFor } from '../patches.ts';
import { isEncrypted } from '../plain.ts';
import { createFileReader, isGood, type ReadFile } from '../read-files.ts';
import type { RenderTools } from '../render-machine.ts';
import { isRunningNodeCalled, type RunningCluster, type RunningNode } from '../running.ts';
import { hasSignature, withoutSignature } from '../sops.ts';
import { explainNoConfigs, isOfTalos, wholeConfigurations } from '../whole.ts';
import type { PlainFolder } from '../written-values.ts';
import { basesFor } from './generated-base.ts';
import { cautiousContract, possibleMachines } from './possible-machines.ts';
import type { ConvertedNode, Reported, SourceFile, SourceFolder } from './source-folder.ts';
import { asJsonPatch, readTool } from './tool-folder.ts';

export interface ReadOptions extends Pick<RunningCluster, 'ask' | 'readFromNodes'> {
  /** This lists the running machines. With only a version, just the folder is read and all are assumed to run it. */
  readonly nodes: readonly ConvertedNode[] | { readonly version: string };
  readonly tools: RenderTools;
  /** These are the assignments of patches to nodes from config.json. */
  readonly answers?: PatchAnswers | undefined;
}

const isAlone = (nodes: ReadOptions['nodes']): nodes is { readonly version: string } => 'version' in nodes;

/** Returns the reason why the file must not be rewritten, or null. `text` is null if the file is not UTF-8. */
function findWriteBlocker({ documents }: GoodFile, text: string | null): string | null {
  if (hasSignature(documents)) return 'the file is encrypted with SOPS';
  if (text === null) return 'the file is not written in UTF-8';
  return /\r(?!\n)/.test(text) ? 'the file has classic Mac (CR) line endings' : findRewriteBlocker(text);
}

/** Reads a file as a conversion source, which is writable unless its content prevents that. */
async function readSourceFile(file: GoodFile): Promise<SourceFile> {
  if (file.isJsonPatch) {
    const places = file.documents.flatMap(({ value }) => valuesByPlace(value).map(([place]) => place));
    return {
      file: file.file,
      path: file.path,
      text: null,
      documents: [],
      isByHand: true,
      ...asJsonPatch(places),
    };
  }
  const bytes = await readFile(file.path);
  const decoded = bytes.toString('utf8');
  const text = Buffer.from(decoded, 'utf8').equals(bytes) ? decoded : null;
  const fixed = findWriteBlocker(file, text);
  const own = { file: file.file, path: file.path, documents: withoutSignature(file.documents) };
  return fixed === null
    ? { ...own, text, isByHand: false }
    : { ...own, text: text && withPlainLines(text), isByHand: true, fixed };
}

/** The file's content is unknown, so nothing that is merged with it is converted. */
const unreadSource = (file: string): SourceFile => ({
  ...{ file, path: null, text: null, documents: [] },
  isByHand: false,
  isUnread: true,
});

const getNodeName = ({ hostname, address }: MatchedNode): string => hostname ?? address;

/** Assumes one machine for each configuration. This is used when the cluster is not read. */
const inferNodes = (entries: readonly FolderConfiguration[], version: string): readonly ConvertedNode[] =>
  entries.map(({ file, hostname, role, addresses }) => ({
    address: addresses[0] ?? file,
    hostname: hostname ?? file.replace(/^.*[\\/]|\.ya?ml$/gi, ''),
    role,
    addresses,
    version,
  }));

/** A patch beside complete configurations whose name suggests no target counts for all machines of its role. */
function isPatchFor(patch: ReadFile, node: ConvertedNode): boolean {
  const target =
    likelyTarget(patch.file) ?? (isGood(patch) ? getConfigurationFacts(patch.documents).role : null) ?? 'all';
  return typeof target === 'object' ? isRunningNodeCalled(node, target.node) : target === 'all' || target === node.role;
}

async function readWhole(files: readonly ReadFile[], options: ReadOptions): Promise<SourceFolder> {
  const { entries, mistakes } = wholeConfigurations(files);
  if (entries.length === 0) throw new AppError('configuration', ...explainNoConfigs(files));
  const nodes = isAlone(options.nodes) ? inferNodes(entries, options.nodes.version) : options.nodes;
  const bases = entries.map(({ file }) => file);
  const broken = files.filter((file) => !isGood(file) && mistakes.includes(file.mistake));
  const patches = [...files.filter(isGood).filter(({ documents }) => documents.some(isOfTalos)), ...broken].filter(
    ({ file }) => !bases.includes(file),
  );
  const matches = matchNodes(entries, nodes);
  /** Some folders set the machine type in the file that is merged last, so the token identifies a complete one. */
  const isComplete = (file: string): boolean =>
    entries.some((one) => one.file === file && valueAt(one.documents, 'v1alpha1', 'machine', 'token') !== undefined);
  const machines = nodes.flatMap((node): readonly ConvertedMachine[] => {
    const own = matches.entries[node.address]?.file;
    const found = own === undefined ? (matches.ambiguous[node.address] ?? []) : [own];
    // If several configurations match the node, any of them may be the one that it uses.
    const shared = patches.filter((one) => isPatchFor(one, node)).map((one) => one.file);
    return found.map((file) => ({
      name: getNodeName(node),
      role: node.role,
      version: node.version,
      bootsWithUki: node.bootsWithUki,
      files: isComplete(file) ? [file, ...shared] : [...shared, file],
    }));
  });
  const used = files.filter(isGood).filter((one) => bases.includes(one.file) || patches.includes(one));
  const sources = await Promise.all(used.map(readSourceFile));
  return { files: [...sources, ...broken.map(({ file }) => unreadSource(file))], machines, mistakes };
}

/** Returns the Talos version that the cluster was created with. */
async function contractFor(plain: PlainFolder, { nodes, ask, tools }: ReadOptions): Promise<string> {
  if (plain.written.talosVersion) return plain.written.talosVersion;
  if (isAlone(nodes)) return cautiousContract(plain.patches);
  const response = await ask(tools.signal);
  if (!('problem' in response)) return detectContract(response.documents, response.talos);
  const message = `The version that the cluster was created with is unknown: ${response.problem}.`;
  throw new AppError('configuration', message, 'Write it to cluster.yaml: talosVersion, e.g. v1.13.');
}

function guessesIn(
  { assignments, written, patches }: PlainFolder,
  contract: string,
  { nodes }: ReadOptions,
): readonly string[] {
  const guessed = (assignments?.patches ?? []).filter(isGuessed).map((one) => widened(one, patches));
  const created = `the cluster was created with Talos ${contract} (talosVersion in cluster.yaml sets this)`;
  return [...(isAlone(nodes) && !written.talosVersion ? [created] : []), ...assignmentLines(guessed)];
}

async function readPlain(plain: PlainFolder, options: ReadOptions): Promise<SourceFolder> {
  const { nodes: given, tools } = options;
  const nodes: readonly (RunningNode & Reported & { readonly name: string })[] = isAlone(given)
    ? possibleMachines(plain.patches).map((node) => ({ ...node, version: given.version }))
    : given.map((node) => ({ ...node, name: getNodeName(node) }));
  const contract = await contractFor(plain, options);
  const needsOthers =
    plain.secrets.isAbsent ||
    plain.secrets.problem !== undefined ||
    isEncrypted(plain) ||
    acceptedBundle(bundleIn(plain.secrets.documents)) !== null;
  const bases = await basesFor(contract, needsOthers ? null : plain.secrets.path, tools);
  const machines = nodes.map((node) => ({
    name: node.name,
    role: node.role,
    version: node.version,
    bootsWithUki: node.bootsWithUki,
    files: [
      ...(node.role ? [bases[node.role].file] : []),
      ...patchesFor(plain.patches, node).map(({ file }) => file),
      ...(plain.lost ? [plain.lost.file] : []),
    ],
  }));
  // A patch for several nodes is listed once for each node, so duplicates are removed.
  const all = [...new Map(plain.patches.map((one) => [one.file, one])).values()];
  const patches = all.filter(({ problem }) => problem === undefined);
  const unread = [...all.filter((one) => !patches.includes(one)), ...(plain.lost ? [plain.lost] : [])];
  return {
    files: [
      ...Object.values(bases),
      ...(await Promise.all(patches.map(readSourceFile))),
      ...unread.map(({ file }) => unreadSource(file)),
    ],
    machines,
    mistakes: plain.mistakes,
    guesses: guessesIn(plain, contract, options),
  };
}

function reportedBy({ name, addresses, role, isForRole }: FormNode, { nodes }: ReadOptions): Reported {
  if (isAlone(nodes)) return nodes;
  const own = nodes.filter((one) =>
    isForRole ? one.role === role : isRunningNodeCalled(one, name) || addresses.includes(one.address),
  );
  // The oldest version determines which documents all of these machines support.
  const known = own.flatMap(({ version }) => version ?? []).sort(compareVersions);
  return {
    version: known.length === own.length ? (known[0] ?? null) : null,
    bootsWithUki: (own.find(({ bootsWithUki }) => !bootsWithUki) ?? own[0])?.bootsWithUki,
  };
}

/**
 * Finds files that SOPS has encrypted as a whole, keys included. Such a file could also be a kubeconfig, so if there
 * are readable configurations, it only counts if it is named like a configuration.
 */
function sealedAmong(files: readonly ReadFile[], hasOthers: boolean): readonly FolderFileError[] {
  const isSealed = ({ documents }: GoodFile): boolean =>
    documents.some(({ value }) => Object.keys(value).sort().join() === 'data,sops');
  return files
    .filter((one) => isGood(one) && isSealed(one) && (!hasOthers || likelyTarget(one.file) !== null))
    .map(({ file }) => ({
      file,
      line: null,
      reason: 'not read, because SOPS has encrypted it as a whole; decrypt it first',
    }));
}

/**
 * Reads a folder's files and works out which of them are merged for each machine.
 * @throws AppError if there is nothing to convert, or a file system error
 */
export async function readSourceFolder(folder: string, options: ReadOptions): Promise<SourceFolder> {
  const { signal } = options.tools;
  const found = await readFormFiles(folder, signal);
  const form = found && readForm(found.files);
  if (form) return readTool(form, found.files, (node) => reportedBy(node, options), options.tools);
  const list = await listFiles(folder, /\.ya?ml$/i, signal);
  if ('problem' in list) throw new AppError('configuration', `${folder} cannot be read: ${list.problem}`);
  const files = await createFileReader()(list.files, signal);
  const known = {
    ...options,
    nodes: isAlone(options.nodes) ? [] : options.nodes,
    answers: options.answers ?? {},
  };
  const plain = await readPatchFolder(folder, files, list.mistakes, { ...known, isCautious: true }, signal);
  const source = await (plain ? readPlain(plain, options) : readWhole(files, options));
  const isRead = ({ path, documents }: SourceFile): boolean => path !== null && documents.some(isOfTalos);
  const sealed = sealedAmong(files, source.files.some(isRead));
  return { ...source, mistakes: [...list.mistakes, ...source.mistakes, ...sealed] };
}
