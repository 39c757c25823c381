import path from 'node:path';
import { isGuessedAssignment, type NodesByPatch, type PatchAssignment } from '../../domain/drift/assignment.ts';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import { type PatchFolder, parseClusterValues } from '../cluster-values.ts';
import { findCompleteConfigs } from '../complete-configs.ts';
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
import { collectPatches, type FolderContents } from './find-patches.ts';
import { findScriptPatchCommands } from './recipes.ts';

export interface LooseFilesOptions extends Pick<RunningCluster, 'nodes' | 'readFromNodes'> {
  /**
   * If true, a patch whose nodes are only guessed applies to its whole role, unless running nodes show which ones use
   * it.
   */
  readonly isCautious?: boolean;
  /** The patch assignments for this folder from config.json. */
  readonly answers: NodesByPatch;
}

/** If a patch's nodes are only guessed, this assigns it to all nodes that fit its machine.type. */
export function widenGuessedAssignment(
  assignment: PatchAssignment,
  patches: readonly Pick<PatchFile, 'file' | 'documents'>[],
): PatchAssignment {
  if (!isGuessedAssignment(assignment) || assignment.by.kind === 'nodes' || assignment.nodes === 'controlplane')
    return assignment;
  const { role } = getConfigFacts(patches.find(({ file }) => file === assignment.file)?.documents ?? []);
  return { ...assignment, nodes: role ?? 'all', by: { kind: 'nothing' } };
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
  const file = 'secrets.yaml';
  return {
    file,
    path: path.join(folder, file),
    state: '',
    documents: [],
    lineOf: () => null,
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
  { files, patches: patchFiles }: FolderContents,
  unlisted: readonly FolderFileError[],
  options: LooseFilesOptions,
  signal: AbortSignal,
): Promise<PatchFolder | null> {
  const plain = parsePatchFolder(folder, files, unlisted);
  const { entries } = findCompleteConfigs(files);
  if (!plain?.patches.length && entries.some(({ problem }) => problem === undefined)) return null;
  const isStandard = patchFiles.every(({ file }) => parsePatchTarget(file) && /\.ya?ml$/i.test(file));
  const wouldMissPatch = plain !== null && entries.length === 0 && !isStandard && plain.lost === null;
  if (!patchFiles.some(isParsedFile) && !wouldMissPatch)
    return plain && (plain.patches.length > 0 || entries.length === 0) ? plain : null;
  if (plain && isStandard && Object.keys(options.answers).length === 0) return plain;

  const read = patchFiles.map(toFileWithProblem);
  const assigned = await resolveAssignments(folder, read, options, signal);
  const patches = assigned.flatMap((assignment, rank): readonly PatchFile[] => {
    const { file } = assignment;
    const { nodes } = options.isCautious ? widenGuessedAssignment(assignment, read) : assignment;
    const targets = typeof nodes === 'string' ? [nodes] : nodes.map((node) => ({ node }));
    return read
      .filter((secretsFile) => secretsFile.file === file)
      .flatMap((secretsFile) => targets.map((target) => ({ ...secretsFile, target, rank })));
  });
  const {
    file: valuesFile,
    values: written,
    fileErrors,
  } = parseClusterValues(files.filter((file) => !patchFiles.includes(file)));
  const isUsed = ({ file }: FileReadResult): boolean => patches.some((patchFile) => patchFile.file === file);
  return {
    ...{ path: folder, secrets: pickSecretsFile(folder, files), patches, written, valuesFile },
    lost: unlisted.find(mayHavePatches) ?? null,
    fileErrors: [
      ...fileErrors,
      ...patchFiles.filter(isUsed).flatMap((file) => (isParsedFile(file) ? [] : file.fileError)),
    ],
    assignments: { patches: assigned, isConfirmed: assigned.every(({ by }) => by.kind === 'config') },
  };
}

/** Returns the decrypt command that `talos-tui trust --folder` allows, or null if no file is encrypted. */
export async function getFolderDecryptCommand(folder: string): Promise<readonly string[] | null> {
  const { signal } = new AbortController();
  const list = await listFiles(folder, /\.ya?ml$/i, signal);
  const files = 'files' in list ? await createFileReader()(list.files, signal) : [];
  const contents = await collectPatches(folder, files, {}, signal);
  const plain = await readPatchFolder(folder, contents, [], { nodes: [], answers: {}, isCautious: true }, signal);
  const command = plain ? buildSopsCommand(plain) : [];
  return command.length === 0 ? null : command;
}
