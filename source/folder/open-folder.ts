import type { FolderOwners } from '../config/folder-owners.ts';
import type { PatchAssignmentStore } from '../config/patch-answers.ts';
import { readTextFile } from '../config/read-file.ts';
import { pluralize } from '../domain/base/count-text.ts';
import type { NodesByPatch } from '../domain/drift/assignment.ts';
import type { FolderNote, FolderReading, FoundFolder, VersionSearch } from '../domain/drift/drift-state.ts';
import type { ProgramRunner } from '../talosctl/child-process.ts';
import type { TalosctlExecutable } from '../talosctl/commands.ts';
import { AppError } from '../text/errors.ts';
import { explainError } from '../text/file-text.ts';
import { createFileLocator, type PatchFolder, type SourceLocator, writeClusterValues } from './cluster-values.ts';
import { createCommandFolder } from './command-folder.ts';
import { explainNoConfigs, type FolderEntries, findCompleteConfigs } from './complete-configs.ts';
import { findConfigFolder, findDefaultFolder, listFoldersUpToRepoRoot } from './find-folder.ts';
import { isToolFolder, readToolFolderConfigs } from './forms/read-form.ts';
import { listFiles } from './list-files.ts';
import { applyAdjacentPatches } from './loose-files/adjacent-patches.ts';
import { collectPatches, findPatchFiles } from './loose-files/find-patches.ts';
import { readPatchFolder } from './loose-files/read-loose-files.ts';
import { parsePatchFolder } from './patch-folder.ts';
import { parsePatchTarget } from './patches.ts';
import { createFileReader, type FileReader, isParsedFile } from './read-files.ts';
import { type PatchFolderEntries, renderPatchFolder } from './render-patch-folder.ts';
import { createRenderer } from './renderer.ts';
import type { ClusterValues, RunningCluster } from './running-cluster.ts';
import { withSelectors } from './selected-patches.ts';
import {
  createTerraformNote,
  explainTerraformFolder,
  findTerraformFile,
  searchForTerraformFolder,
} from './terraform.ts';
import { createVersionSearch } from './version-search.ts';

export interface TrustedCommandStore {
  isTrusted(folder: string, command: readonly string[]): Promise<boolean>;
  /** @throws AppError if the permission cannot be saved */
  add(folder: string, command: readonly string[]): Promise<void>;
}

export interface FolderOptions {
  /** The folder's absolute path, or null to search for it. */
  readonly named: string | null;
  /** If true, the folder belongs to a practice cluster, and it is not an error if it is missing. */
  readonly isPractice?: boolean;
  readonly workingDirectory: string;
  /** This command prints the configuration of `{node}`. If it is null, the folder's files are read. */
  readonly command: readonly string[] | null;
  readonly trust: TrustedCommandStore;
  /** This stores which nodes get which patch. A practice cluster has no store. */
  readonly answers?: PatchAssignmentStore;
  readonly owners?: FolderOwners;
  /** The talosctl on this computer. */
  readonly talosctl: TalosctlExecutable;
  readonly run: ProgramRunner;
  isInstalled(file: string): boolean;
  /** True if the user is waiting, as for a CLI command. In a background read, no program may prompt. */
  readonly isWanted: boolean;
}

export interface UntrustedCommand {
  readonly folder: string;
  readonly command: readonly string[];
}

export interface ConfigFolder {
  read(cluster: RunningCluster, signal: AbortSignal): Promise<FolderReading>;
  /** Forces the next read to render everything again, because the output may depend on more than the folder's files. */
  again(): void;
  /** Says where a patch belongs, as of the last read. It is null if a command generates the values. */
  written(): SourceLocator | null;
  /**
   * Searches the repository of the folder for the versions that it names.
   * @param clusterNames - what a path may call this cluster
   */
  searchVersions(reading: FoundFolder, clusterNames: readonly string[], signal: AbortSignal): Promise<VersionSearch>;
  /**
   * Writes the values that the folder lacks into a new file, and returns it (null if there is nothing to write).
   * @throws a file system error
   */
  saveClusterSettings(): Promise<string | null>;
  /**
   * Saves which nodes get which patch, and returns the path of config.json.
   * @throws AppError, or a file system error
   */
  assign(folder: string, answers: NodesByPatch): Promise<string>;
  /** Allows the command to run. Throws an AppError if that cannot be saved. */
  trust(untrusted: UntrustedCommand): Promise<void>;
}

const emptyAnswerStore: PatchAssignmentStore = {
  read: async () => ({}),
  keep: () => Promise.reject(new AppError('configuration', 'a practice cluster does not use config.json')),
};

const yamlFilePattern = /\.ya?ml$/i;
const templateFilePattern = /\.(?:j2|jinja2?|tpl|tmpl|gotmpl|jsonnet|cue|ytt|erb)$/i;

/** Returns true if the folder has machine configuration templates in an unknown format. */
async function hasTemplates(folder: string, signal: AbortSignal): Promise<boolean> {
  const list = await listFiles(folder, templateFilePattern, signal).catch(() => null);
  for (const { path } of list !== null && 'files' in list ? list.files : []) {
    const found = await readTextFile(path);
    if (found && 'text' in found && /^\s*machine:/m.test(found.text)) return true;
  }
  return false;
}

function describeFolderError(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT') return 'there is no such folder';
  return error.code === 'ENOTDIR' ? 'it is not a folder' : explainError(error);
}

const createFailedFolderReading = (path: string, message: string, hint: string | null = null): FolderReading => ({
  kind: 'failed',
  path,
  error: { kind: 'configuration', message, hint },
});

/** Whether the folder has machine configurations or all that generates them, or only loose patches or templates. */
async function classifyFolder(
  folder: string,
  readFiles: FileReader,
  signal: AbortSignal,
  levels?: number,
): Promise<'complete' | 'parts' | null> {
  if (await isToolFolder(folder, signal)) return 'complete';
  const list = await listFiles(folder, yamlFilePattern, signal, levels).catch(() => null);
  if (list === null || 'problem' in list) return null;
  const files = await readFiles(list.files, signal);
  if (findCompleteConfigs(files).entries.length > 0 || parsePatchFolder(folder, files) !== null) return 'complete';
  // Loose patches and templates at the top of a repository do not count, as they could be for anything.
  if (levels !== undefined) return null;
  return findPatchFiles(files).some(isParsedFile) || (await hasTemplates(folder, signal)) ? 'parts' : null;
}

/** Loose patches below a tool's main file, such as talconfig.yaml, are that tool's or are leftovers. */
async function findToolFolderAbove(folder: string, signal: AbortSignal): Promise<string | null> {
  for (const level of (await listFoldersUpToRepoRoot(folder)).slice(1))
    if (await isToolFolder(level, signal)) return level;
  return null;
}

/** Returns true if the folder, whatever its name, has patches directly in it or in patches/. */
async function hasLoosePatches(folder: string, readFiles: FileReader, signal: AbortSignal): Promise<boolean> {
  // A folder in or named patches/ or nodes/ does not count, because it belongs to the configuration folder above it.
  if (/[\\/](?:patches|nodes)(?:[\\/][^\\/]+)?$/.test(folder)) return false;
  const list = await listFiles(folder, yamlFilePattern, signal, 2).catch(() => null);
  const near = list && 'files' in list ? list.files.filter(({ file }) => /^(?:patches[\\/])?[^\\/]+$/.test(file)) : [];
  return findPatchFiles(await readFiles(near, signal)).some(isParsedFile);
}

async function searchForFolder(
  { command, workingDirectory: from }: FolderOptions,
  readFiles: FileReader,
  signal: AbortSignal,
): Promise<string | null> {
  if (command) return findDefaultFolder(from);
  const classify = (folder: string, levels?: number) => classifyFolder(folder, readFiles, signal, levels);
  const found = await findConfigFolder(from, async (folder, levels) => (await classify(folder, levels)) !== null);
  if (found === null) {
    const loose = await findConfigFolder(from, (folder) => hasLoosePatches(folder, readFiles, signal));
    return loose ?? searchForTerraformFolder(from, signal);
  }
  const above = await findToolFolderAbove(found, signal);
  return above !== null && (await classify(found)) === 'parts' ? above : found;
}

/** Complete configurations next to patches are usually old output of `gen config`. */
function listStaleOutputNotes({ entries }: FolderEntries): readonly FolderNote[] {
  const [first, ...others] = entries.filter(
    ({ file, problem }) => problem === undefined && parsePatchTarget(file) === undefined,
  );
  if (!first) return [];
  const more = others.length === 0 ? '' : `, and ${pluralize(others.length, 'more file')} like it`;
  return [
    {
      file: first.file,
      line: null,
      reason: `a complete configuration${more}: not compared, because the folder also has secrets and patches`,
      next: 'Delete old output: it has the secrets of the cluster in clear text.',
    },
  ];
}

const listPatchFolderNotes = (whole: FolderEntries, terraform: string | null): readonly FolderNote[] => [
  ...listStaleOutputNotes(whole),
  ...(terraform === null ? [] : [createTerraformNote(terraform)]),
];

const getRequiredUserActions = ({ lacksValues, untrustedCommand }: PatchFolderEntries) => ({
  ...(lacksValues && { lacksValues }),
  ...(untrustedCommand && { untrustedCommand }),
});

const toFailedReading = (path: string, error: NodeJS.ErrnoException, { isPractice }: FolderOptions): FolderReading =>
  isPractice && error.code === 'ENOENT'
    ? { kind: 'none' }
    : createFailedFolderReading(path, `the folder cannot be read: ${describeFolderError(error)}`);

async function withOwner(reading: FolderReading, { owners }: FolderOptions): Promise<FolderReading> {
  const otherOwner = reading.kind === 'read' ? await owners?.findOther(reading.path) : null;
  if (reading.kind !== 'read' || !otherOwner) return reading;
  return { ...reading, entries: reading.entries.map((entry) => ({ ...entry, otherOwner })) };
}

/** Without a comparison, only the remembered owner shows that a folder is another cluster's. */
function createOwnedSearch({ run, owners }: FolderOptions): ConfigFolder['searchVersions'] {
  const search = createVersionSearch(run);
  return async ({ kind, path }, clusterNames, signal) => {
    const isForeign = kind !== 'read' && (await owners?.findOther(path).catch(() => true));
    return isForeign ? { mentions: [], notes: [] } : search(path, clusterNames, signal);
  };
}

/** Returns a reader for the machine configurations in the user's folder. */
export function openConfigFolder(options: FolderOptions): ConfigFolder {
  const { named, command, trust } = options;
  const readFiles = createFileReader();
  const renderer = createRenderer(options.run);
  const answers = withSelectors(options.answers ?? emptyAnswerStore);
  const byCommand = command && createCommandFolder(command, renderer);
  let found = named;
  let plain: PatchFolder | null = null;
  let written: SourceLocator | null = null;
  let refreshed = 0;
  let values: ClusterValues | null = null;

  let isWanted = options.isWanted;
  const formOptions = { ...options, renderer, isTrusted: trust.isTrusted, isWanted: () => isWanted };

  async function readFilesOf(path: string, cluster: RunningCluster, signal: AbortSignal): Promise<FolderReading> {
    const list = await listFiles(path, yamlFilePattern, signal);
    if ('problem' in list) return createFailedFolderReading(path, `the folder cannot be read: ${list.problem}`);
    const known = { ...cluster, answers: await answers.read(path, cluster, signal) };
    const contents = await collectPatches(path, await readFiles(list.files, signal), known.answers, signal);
    const whole = findCompleteConfigs(contents.files);
    plain = await readPatchFolder(path, contents, list.fileErrors, known, signal);
    const rendered = plain && (await renderPatchFolder(plain, cluster, formOptions, signal));
    values = rendered?.values ?? null;
    const {
      entries,
      fileErrors,
      given,
      notes: own = [],
    } = rendered ?? (await applyAdjacentPatches(path, whole, contents, list.fileErrors, known, signal));
    const terraform = await findTerraformFile(path, signal);
    if (entries.length === 0 && !plain?.assignments) {
      const ofTerraform = explainTerraformFolder(terraform, 'compare');
      return createFailedFolderReading(path, ...explainNoConfigs(contents.files, ofTerraform, fileErrors));
    }
    written = createFileLocator(plain, cluster.nodes);
    const notes = [...own, ...(rendered ? listPatchFolderNotes(whole, terraform) : []), ...contents.notes];
    return {
      kind: 'read',
      path,
      entries: answers.markUnlabelled(entries),
      given,
      fileErrors: [...list.fileErrors, ...fileErrors],
      ...(notes.length > 0 && { notes }),
      ...(plain?.assignments && { assignments: plain.assignments }),
      ...(rendered && getRequiredUserActions(rendered)),
    };
  }

  async function readAt(path: string, cluster: RunningCluster, signal: AbortSignal): Promise<FolderReading> {
    if (command && byCommand) {
      if (!(await trust.isTrusted(path, command))) return { kind: 'untrusted', path, command };
      return { kind: 'read', path, ...(await byCommand.read(path, cluster, signal)) };
    }
    const form = await readToolFolderConfigs(path, cluster, formOptions, signal);
    ({ isWanted } = options);
    if (form === null) return readFilesOf(path, cluster, signal);
    ({ written } = form);
    return form.reading;
  }

  return {
    async read(cluster, signal) {
      if (cluster.refreshed !== refreshed) renderer.retryFailures();
      ({ refreshed } = cluster);
      found ??= await searchForFolder(options, readFiles, signal);
      if (found === null) return { kind: 'none' };
      const path = found;
      try {
        const reading = await readAt(path, cluster, signal);
        renderer.prune();
        return await withOwner(reading, options);
      } catch (error) {
        return toFailedReading(path, error as NodeJS.ErrnoException, options);
      }
    },
    again() {
      isWanted = true;
      renderer.forget();
    },
    written: () => written,
    searchVersions: createOwnedSearch(options),
    async saveClusterSettings() {
      if (found === null || values === null || Object.keys(plain?.written ?? {}).length > 0) return null;
      return writeClusterValues(found, values);
    },
    assign: answers.keep,
    async trust(untrusted) {
      await trust.add(untrusted.folder, untrusted.command);
      isWanted = true;
    },
  };
}
