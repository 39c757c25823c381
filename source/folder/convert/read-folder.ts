import { readFile } from 'node:fs/promises';
import { keepLastByKey } from '../../domain/base/order.ts';
import type { MachineToConvert } from '../../domain/convert/plan.ts';
import { listLeafValues } from '../../domain/convert/uncertainties.ts';
import { formatAssignments, isGuessedAssignment, type NodesByPatch } from '../../domain/drift/assignment.ts';
import { getConfigFacts, getDocumentValue } from '../../domain/drift/configuration-facts.ts';
import type { FolderConfig, FolderFileError } from '../../domain/drift/drift-state.ts';
import { matchConfigsToNodes, type NodeToMatch } from '../../domain/drift/match-nodes.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import { findRewriteBlocker } from '../../talosctl/parse/converted-text.ts';
import { normalizeLineEndings } from '../../talosctl/parse/editable-configuration.ts';
import type { ValidationTools } from '../../talosctl/validate-configuration.ts';
import { AppError } from '../../text/errors.ts';
import type { PatchFolder } from '../cluster-values.ts';
import { explainNoConfigs, findCompleteConfigs, isTalosDocument } from '../complete-configs.ts';
import type { ToolFolderNode } from '../forms/form.ts';
import { parseToolFolder, readToolFolderFiles } from '../forms/registry.ts';
import { detectContractVersion } from '../gen-config-inputs.ts';
import { fillBundlePlaceholders, toSecretsBundle } from '../joining-secrets.ts';
import { listFiles, type ParsedFile } from '../list-files.ts';
import { collectPatches } from '../loose-files/find-patches.ts';
import { readPatchFolder, widenGuessedAssignment } from '../loose-files/read-loose-files.ts';
import { hasEncryptedSecrets } from '../patch-folder.ts';
import { guessPatchTarget, listPatchesForNode } from '../patches.ts';
import { createFileReader, type FileReadResult, isParsedFile } from '../read-files.ts';
import { matchesNodeNameOrAddress, type RunningCluster, type RunningNode } from '../running-cluster.ts';
import { replaceSelectors } from '../selected-patches.ts';
import { hasSopsMetadata, withoutSopsMetadata } from '../sops.ts';
import { explainTerraformFolder, findTerraformFile } from '../terraform.ts';
import { generateBaseSources } from './generated-base.ts';
import { guessStrictestContract, listPossibleMachines } from './possible-machines.ts';
import type { ConvertedNode, ReportedMachineInfo, SourceFile, SourceFolder } from './source-folder.ts';
import { buildJsonPatchSourceFields, readToolFolderSources } from './tool-folder.ts';

export interface SourceFolderOptions extends Pick<RunningCluster, 'readConfig' | 'readFromNodes'> {
  /** This lists the running machines. With only a version, just the folder is read and all are assumed to run it. */
  readonly nodes: readonly ConvertedNode[] | { readonly version: string };
  readonly tools: ValidationTools;
  /** The assignments of patches to nodes from config.json. */
  readonly answers?: NodesByPatch | undefined;
}

const isOffline = (nodes: SourceFolderOptions['nodes']): nodes is { readonly version: string } => 'version' in nodes;

/** Returns the reason why the file must not be rewritten, or null. `text` is null if the file is not UTF-8. */
function findWriteBlocker({ documents }: ParsedFile, text: string | null): string | null {
  if (hasSopsMetadata(documents)) return 'the file is encrypted with SOPS';
  if (text === null) return 'the file is not written in UTF-8';
  return /\r(?!\n)/.test(text) ? 'the file has classic Mac (CR) line endings' : findRewriteBlocker(text);
}

/** Reads a file as a conversion source, which is writable unless its content prevents that. */
async function readSourceFile(file: ParsedFile): Promise<SourceFile> {
  if (file.isJsonPatch) {
    const places = file.documents.flatMap(({ value }) => listLeafValues(value).map(([place]) => place));
    return {
      file: file.file,
      path: file.path,
      text: null,
      documents: [],
      isByHand: true,
      ...buildJsonPatchSourceFields(places),
    };
  }
  const bytes = await readFile(file.path);
  const decoded = bytes.toString('utf8');
  const text = Buffer.from(decoded, 'utf8').equals(bytes) ? decoded : null;
  const fixed = findWriteBlocker(file, text);
  const own = { file: file.file, path: file.path, documents: withoutSopsMetadata(file.documents) };
  return fixed === null
    ? { ...own, text, isByHand: false }
    : { ...own, text: text && normalizeLineEndings(text), isByHand: true, fixed };
}

/** The file's content is unknown, so nothing that is merged with it is converted. */
const createUnreadSource = (file: string): SourceFile => ({
  ...{ file, path: null, text: null, documents: [] },
  isByHand: false,
  isUnread: true,
});

const getNodeName = ({ hostname, address }: NodeToMatch): string => hostname ?? address;

/** Assumes one machine for each configuration. This is used when the cluster is not read. */
const inferNodes = (entries: readonly FolderConfig[], version: string): readonly ConvertedNode[] =>
  entries.map(({ file, hostname, role, addresses }) => ({
    address: addresses[0] ?? file,
    hostname: hostname ?? file.replace(/^.*[\\/]|\.ya?ml$/gi, ''),
    role,
    addresses,
    version,
  }));

/**
 * Whether the patch applies to the node. If its name suggests no target, its machine type decides, or else it is for
 * all.
 */
function isPatchFor(patch: FileReadResult, node: ConvertedNode): boolean {
  const target =
    guessPatchTarget(patch.file) ?? (isParsedFile(patch) ? getConfigFacts(patch.documents).role : null) ?? 'all';
  return typeof target === 'object'
    ? matchesNodeNameOrAddress(node, target.node)
    : target === 'all' || target === node.role;
}

async function readFullConfigFolder(
  files: readonly FileReadResult[],
  terraform: string | null,
  options: SourceFolderOptions,
): Promise<SourceFolder> {
  const { entries, fileErrors } = findCompleteConfigs(files);
  const ofTerraform = explainTerraformFolder(terraform, 'convert');
  if (entries.length === 0) throw new AppError('configuration', ...explainNoConfigs(files, ofTerraform));
  const nodes = isOffline(options.nodes) ? inferNodes(entries, options.nodes.version) : options.nodes;
  const bases = entries.map(({ file }) => file);
  const broken = files.filter((file) => !isParsedFile(file) && fileErrors.includes(file.fileError));
  const patches = [
    ...files.filter(isParsedFile).filter(({ documents }) => documents.some(isTalosDocument)),
    ...broken,
  ].filter(({ file }) => !bases.includes(file));
  const matches = matchConfigsToNodes(entries, nodes);
  /** Only the token identifies a complete configuration, because some folders set the machine type in a patch. */
  const isComplete = (file: string): boolean =>
    entries.some(
      (config) =>
        config.file === file && getDocumentValue(config.documents, 'v1alpha1', 'machine', 'token') !== undefined,
    );
  const machines = nodes.flatMap((node): readonly MachineToConvert[] => {
    const own = matches.entries[node.address]?.file;
    const found = own === undefined ? (matches.ambiguous[node.address] ?? []) : [own];
    // If several configurations match the node, any of them may be the one that it uses.
    const shared = patches.filter((file) => isPatchFor(file, node)).map((file) => file.file);
    return found.map((file) => ({
      name: getNodeName(node),
      role: node.role,
      version: node.version,
      bootsWithUki: node.bootsWithUki,
      files: isComplete(file) ? [file, ...shared] : [...shared, file],
    }));
  });
  const used = files.filter(isParsedFile).filter((file) => bases.includes(file.file) || patches.includes(file));
  const sources = await Promise.all(used.map(readSourceFile));
  return { files: [...sources, ...broken.map(({ file }) => createUnreadSource(file))], machines, fileErrors };
}

/** Returns the Talos version that the cluster was created with. */
async function resolveContractVersion(
  plain: PatchFolder,
  { nodes, readConfig, tools }: SourceFolderOptions,
): Promise<string> {
  if (plain.written.talosVersion) return plain.written.talosVersion;
  if (isOffline(nodes)) return guessStrictestContract(plain.patches);
  const response = await readConfig(tools.signal);
  if (!('problem' in response)) return detectContractVersion(response.documents, response.talos);
  const message = `The version that the cluster was created with is unknown: ${response.problem}.`;
  throw new AppError('configuration', message, 'Write it to cluster.yaml: talosVersion, e.g. v1.13.');
}

function listAssumptions(
  { assignments, written, patches }: PatchFolder,
  contract: string,
  { nodes }: SourceFolderOptions,
): readonly string[] {
  const guessed = (assignments?.patches ?? [])
    .filter(isGuessedAssignment)
    .map((assignment) => widenGuessedAssignment(assignment, patches));
  const created = `the cluster was created with Talos ${contract} (talosVersion in cluster.yaml sets this)`;
  return [...(isOffline(nodes) && !written.talosVersion ? [created] : []), ...formatAssignments(guessed)];
}

async function readPatchFolderSource(plain: PatchFolder, options: SourceFolderOptions): Promise<SourceFolder> {
  const { nodes: given, tools } = options;
  const nodes: readonly (RunningNode & ReportedMachineInfo & { readonly name: string })[] = isOffline(given)
    ? listPossibleMachines(plain.patches).map((node) => ({ ...node, version: given.version }))
    : given.map((node) => ({ ...node, name: getNodeName(node) }));
  const contract = await resolveContractVersion(plain, options);
  const needsNewSecrets =
    plain.secrets.isAbsent ||
    plain.secrets.problem !== undefined ||
    hasEncryptedSecrets(plain) ||
    fillBundlePlaceholders(toSecretsBundle(plain.secrets.documents)) !== null;
  const bases = await generateBaseSources(contract, needsNewSecrets ? null : plain.secrets.path, tools);
  const machines = nodes.map((node) => ({
    name: node.name,
    role: node.role,
    version: node.version,
    bootsWithUki: node.bootsWithUki,
    files: [
      ...(node.role ? [bases[node.role].file] : []),
      ...listPatchesForNode(plain.patches, node).map(({ file }) => file),
      ...(plain.lost ? [plain.lost.file] : []),
    ],
  }));
  // A patch for several nodes is listed once for each node, so duplicates are removed.
  const all = keepLastByKey(plain.patches, (file) => file.file);
  const patches = all.filter(({ problem }) => problem === undefined);
  const unread = [...all.filter((file) => !patches.includes(file)), ...(plain.lost ? [plain.lost] : [])];
  return {
    files: [
      ...Object.values(bases),
      ...(await Promise.all(patches.map(readSourceFile))),
      ...unread.map(({ file }) => createUnreadSource(file)),
    ],
    machines,
    fileErrors: plain.fileErrors,
    guesses: listAssumptions(plain, contract, options),
  };
}

function getReportedInfo(
  { name, addresses, role, isForRole }: ToolFolderNode,
  { nodes }: SourceFolderOptions,
): ReportedMachineInfo {
  if (isOffline(nodes)) return nodes;
  const own = nodes.filter((node) =>
    isForRole ? node.role === role : matchesNodeNameOrAddress(node, name) || addresses.includes(node.address),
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
function findFullyEncryptedFiles(files: readonly FileReadResult[], hasOthers: boolean): readonly FolderFileError[] {
  const isFullyEncrypted = ({ documents }: ParsedFile): boolean =>
    documents.some(({ value }) => Object.keys(value).sort().join() === 'data,sops');
  return files
    .filter(
      (file) => isParsedFile(file) && isFullyEncrypted(file) && (!hasOthers || guessPatchTarget(file.file) !== null),
    )
    .map(({ file }) => ({
      file,
      line: null,
      reason: 'not read, because SOPS has encrypted it as a whole; decrypt it first',
    }));
}

const describeTerraformGuess = (file: string): string =>
  `Terraform (${file}) adds no patch besides these files, because its templates are not read`;

/**
 * Reads a folder's files and works out which of them are merged for each machine.
 * @throws AppError if there is nothing to convert, or a file system error
 */
export async function readSourceFolder(folder: string, options: SourceFolderOptions): Promise<SourceFolder> {
  const { signal } = options.tools;
  const found = await readToolFolderFiles(folder, signal);
  const form = found && parseToolFolder(found.files);
  if (form) return readToolFolderSources(form, found.files, (node) => getReportedInfo(node, options), options.tools);
  const list = await listFiles(folder, /\.ya?ml$/i, signal);
  if ('problem' in list) throw new AppError('configuration', `${folder} cannot be read: ${list.problem}`);
  const files = await createFileReader()(list.files, signal);
  const known = {
    ...options,
    nodes: isOffline(options.nodes) ? [] : options.nodes,
    // Labels may change, so such a patch must fit every node.
    answers: replaceSelectors(options.answers ?? {}, () => 'all'),
  };
  const contents = await collectPatches(folder, files, known.answers, signal);
  const plain = await readPatchFolder(folder, contents, list.fileErrors, { ...known, isCautious: true }, signal);
  const terraform = await findTerraformFile(folder, signal);
  const source = await (plain
    ? readPatchFolderSource(plain, options)
    : readFullConfigFolder(files, terraform, options));
  const isRead = ({ path, documents }: SourceFile): boolean => path !== null && documents.some(isTalosDocument);
  const encrypted = findFullyEncryptedFiles(files, source.files.some(isRead));
  return {
    ...source,
    fileErrors: [...list.fileErrors, ...source.fileErrors, ...encrypted],
    ...(plain && terraform !== null && { guesses: [...(source.guesses ?? []), describeTerraformGuess(terraform)] }),
  };
}
