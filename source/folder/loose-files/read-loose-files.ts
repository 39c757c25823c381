import path from 'node:path';
import { isGuessedAssignment, type NodesByPatch, type PatchAssignment } from '../../domain/drift/assignment.ts';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import { isPlainObject } from '../../domain/plain-object.ts';
import { type PatchFolder, parseClusterValues } from '../cluster-values.ts';
import { findCompleteConfigs, isTalosDocument } from '../complete-configs.ts';
import { listFiles } from '../list-files.ts';
import {
  buildSopsCommand,
  findUnreadableSecrets,
  isSecretsBundle,
  parsePatchFolder,
  toFileWithProblem,
} from '../patch-folder.ts';
import { mayHavePatches, type PatchFile, parsePatchTarget } from '../patches.ts';
import { createFileReader, type FileReadResult, isParsedFile } from '../read-files.ts';
import type { RunningCluster } from '../running-cluster.ts';
import { assignPatches } from './assign.ts';
import { findScriptPatchCommands } from './recipes.ts';

/** Matches the Talos fields under `cluster`, to tell a patch from Helm values that also have a `cluster` key. */
const talosClusterFieldPattern =
  /^(?:id|secret|token|ca|clusterName|controlPlane|network|apiServer|controllerManager|scheduler|proxy|discovery|etcd|coreDNS|\$patch)$|Manifest|CAs?$|Scheduling|Secret$|^(?:serviceAccount|externalCloudProvider|adminKubeconfig)$/;

function isPatchDocument(document: ConfigDocument): boolean {
  const { apiVersion, kind, machine, cluster } = document.value;
  if (apiVersion !== undefined || kind !== undefined) return apiVersion === 'v1alpha1';
  const isCluster = isPlainObject(cluster) && Object.keys(cluster).some((name) => talosClusterFieldPattern.test(name));
  const isMachine =
    isPlainObject(machine) && /^(?:controlplane|worker|init|.*[{$].*)?$/.test(String(machine.type ?? ''));
  return isTalosDocument(document) && (isMachine || isCluster);
}

/** Recognises patches by their content. An unreadable file counts if it looks like a patch. */
export function findPatchFiles(files: readonly FileReadResult[]): readonly FileReadResult[] {
  const whole = findCompleteConfigs(files).entries.filter(({ problem }) => problem === undefined);
  return files
    .filter((one) => !whole.some(({ file }) => file === one.file) && one !== findUnreadableSecrets(files))
    .filter((one) =>
      isParsedFile(one)
        ? one.documents.some(isPatchDocument)
        : one.isLikely || parsePatchTarget(one.file) !== undefined,
    );
}

export interface LooseFilesOptions extends Pick<RunningCluster, 'nodes' | 'readFromNodes'> {
  /**
   * If true, a patch whose nodes are only guessed applies to its whole role, unless running nodes show which ones use
   * it.
   */
  readonly isCautious?: boolean;
  /** These are the patch assignments for this folder from config.json. */
  readonly answers: NodesByPatch;
}

/** If a patch's nodes are only guessed, this assigns it to all nodes that fit its machine.type. */
export function widenGuessedAssignment(
  one: PatchAssignment,
  patches: readonly Pick<PatchFile, 'file' | 'documents'>[],
): PatchAssignment {
  if (!isGuessedAssignment(one) || one.by.kind === 'nodes' || one.nodes === 'controlplane') return one;
  const { role } = getConfigFacts(patches.find(({ file }) => file === one.file)?.documents ?? []);
  return { ...one, nodes: role ?? 'all', by: { kind: 'nothing' } };
}

async function readNonYamlPatches(folder: string, signal: AbortSignal): Promise<readonly FileReadResult[]> {
  const list = await listFiles(folder, /\.(?:json|patch)$/i, signal);
  const files = 'files' in list ? await createFileReader()(list.files, signal) : [];
  return findPatchFiles(files).filter(isParsedFile);
}

/** The nodes' configurations are only read if the folder alone leaves an assignment uncertain. */
export async function resolveAssignments(
  folder: string,
  patches: Parameters<typeof assignPatches>[0],
  { answers, nodes, readFromNodes }: LooseFilesOptions,
  signal: AbortSignal,
): Promise<readonly PatchAssignment[]> {
  const isAnswered = patches.every(({ file }) => Object.hasOwn(answers, file));
  const calls = isAnswered ? [] : await findScriptPatchCommands(folder, signal);
  const evidence = { answers, nodes, calls, running: new Map() };
  const first = assignPatches(patches, evidence);
  if (!readFromNodes || !first.some(isGuessedAssignment)) return first;
  return assignPatches(patches, { ...evidence, running: await readFromNodes(signal) });
}

/** If the folder has several secrets files, they are for different clusters, so only one at the top level is used. */
function pickSecretsFile(folder: string, files: readonly FileReadResult[]): PatchFolder['secrets'] {
  const all = files.filter(isSecretsBundle);
  const own =
    (all.length === 1 ? all[0] : all.find(({ file }) => path.dirname(file) === '.')) ?? findUnreadableSecrets(files);
  if (own) return isParsedFile(own) ? own : { ...toFileWithProblem(own), problem: own.fileError.reason };
  const [file, documents, lineOf] = ['secrets.yaml', [], () => null];
  return {
    file,
    path: path.join(folder, file),
    state: '',
    documents,
    lineOf,
    isJsonPatch: false,
    isAbsent: true,
  };
}

/**
 * Reads a folder of patches, either in the standard layout or with arbitrary names and perhaps no secrets.
 * @param unlisted - errors for the paths in the folder that could not be listed
 * @returns null if the folder has complete configurations instead, or nothing
 */
export async function readPatchFolder(
  folder: string,
  files: readonly FileReadResult[],
  unlisted: readonly FolderFileError[],
  options: LooseFilesOptions,
  signal: AbortSignal,
): Promise<PatchFolder | null> {
  const plain = parsePatchFolder(folder, files, unlisted);
  const { entries } = findCompleteConfigs(files);
  if (!plain?.patches.length && entries.some(({ problem }) => problem === undefined)) return null;
  const patchFiles = [...findPatchFiles(files), ...(await readNonYamlPatches(folder, signal))];
  const isStandard = patchFiles.every(({ file }) => parsePatchTarget(file) && /\.ya?ml$/i.test(file));
  if (!patchFiles.some(isParsedFile)) return plain && (plain.patches.length > 0 || entries.length === 0) ? plain : null;
  if (plain && isStandard && Object.keys(options.answers).length === 0) return plain;

  const read = patchFiles.map(toFileWithProblem);
  const assigned = await resolveAssignments(folder, read, options, signal);
  const patches = assigned.flatMap((assignment, rank): readonly PatchFile[] => {
    const { file } = assignment;
    const { nodes } = options.isCautious ? widenGuessedAssignment(assignment, read) : assignment;
    const targets = typeof nodes === 'string' ? [nodes] : nodes.map((node) => ({ node }));
    return read
      .filter((one) => one.file === file)
      .flatMap((one) => targets.map((target) => ({ ...one, target, rank })));
  });
  const {
    file: valuesFile,
    values: written,
    fileErrors,
  } = parseClusterValues(files.filter((one) => !patchFiles.includes(one)));
  const isUsed = ({ file }: FileReadResult): boolean => patches.some((one) => one.file === file);
  return {
    ...{ path: folder, secrets: pickSecretsFile(folder, files), patches, written, valuesFile },
    lost: unlisted.find(mayHavePatches) ?? null,
    fileErrors: [
      ...fileErrors,
      ...patchFiles.filter(isUsed).flatMap((one) => (isParsedFile(one) ? [] : one.fileError)),
    ],
    assignments: { patches: assigned, isConfirmed: assigned.every(({ by }) => by.kind === 'config') },
  };
}

/** Returns the decrypt command that `talos-tui trust --folder` allows, or null if no file is encrypted. */
export async function getFolderDecryptCommand(folder: string): Promise<readonly string[] | null> {
  const { signal } = new AbortController();
  const list = await listFiles(folder, /\.ya?ml$/i, signal);
  const files = 'files' in list ? await createFileReader()(list.files, signal) : [];
  const plain = await readPatchFolder(folder, files, [], { nodes: [], answers: {}, isCautious: true }, signal);
  const command = plain ? buildSopsCommand(plain) : [];
  return command.length === 0 ? null : command;
}
