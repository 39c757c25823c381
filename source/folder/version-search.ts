import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import type { FolderNote, VersionSearch } from '../domain/drift/drift-state.ts';
import { type FileMentions, isUntouchedPath, readFileMentions } from '../domain/drift/version-lines/read-file.ts';
import { listClusterMentions } from '../domain/drift/version-lines/repository.ts';
import type { ProgramRunner } from '../talosctl/child-process.ts';
import { explainError } from '../text/file-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { listFoldersUpToRepoRoot } from './find-folder.ts';
import { includedDotfiles, listFiles } from './list-files.ts';

const gitTimeoutMs = 20_000;
/** A larger file is not written by hand. */
const maxFileBytes = 1024 * 1024;
/** A repository's own settings could name a program as its monitor, and nothing from a folder may run unasked. */
const gitOptions = ['-c', 'core.fsmonitor=false'];
/** git picks the files that are worth reading, which keeps a large repository quick. */
const grepArguments = [
  ...['grep', '--no-color', '--no-recurse-submodules', '-lzIiE'],
  ...['-e', '1[.][0-9][0-9]?[.][0-9]|schematic|installer|talos.?version|^machine:'],
];

/** Latin-1 maps each byte to a character, so a file in any such encoding is written back unchanged. */
export const detectEncoding = (bytes: Buffer): BufferEncoding => (isUtf8(bytes) ? 'utf8' : 'latin1');

/** Returns the paths that git prints, or why it cannot. */
async function askGit(top: string, words: readonly string[], run: ProgramRunner, signal: AbortSignal) {
  const { exitCode, stdout, stderr, failure } = await run({
    file: 'git',
    arguments: [...gitOptions, ...words],
    // In another locale, the search takes several times as long.
    environment: { LC_ALL: 'C', GIT_NO_LAZY_FETCH: '1', GIT_OPTIONAL_LOCKS: '0' },
    folder: top,
    timeoutMs: gitTimeoutMs,
    signal,
  });
  // grep exits with 1 if nothing matches.
  if (exitCode === 0 || exitCode === 1) return { paths: stdout.split('\0').slice(0, -1), problem: null };
  return { paths: [], problem: failure?.message ?? stderr.split('\n', 1).join() };
}

/** The folder's own files count even if git ignores them, as it often does with those that have secrets. */
async function listOwnPaths(top: string, folder: string, signal: AbortSignal): Promise<readonly string[]> {
  const list = await listFiles(folder, /./, signal);
  const files = [
    ...('files' in list ? list.files.map((file) => file.path) : []),
    ...includedDotfiles.map((name) => path.join(folder, name)),
  ];
  return files.map((file) => path.relative(top, file));
}

const toNote = (file: string, reason: string, next: string): FolderNote => ({
  file: sanitizeLine(file),
  line: null,
  reason: sanitizeLine(reason),
  next,
});

async function listTrackedPaths(top: string, run: ProgramRunner, signal: AbortSignal) {
  if (!existsSync(path.join(top, '.git'))) return { all: [], matching: [], notes: [] };
  const [all, matching] = await Promise.all([
    askGit(top, ['ls-files', '-z'], run, signal),
    askGit(top, grepArguments, run, signal),
  ]);
  const problem = all.problem ?? matching.problem;
  const note = toNote(
    top,
    `only the folder was searched for versions: ${problem}`,
    'Make git work in this repository.',
  );
  return { all: all.paths, matching: matching.paths, notes: problem === null ? [] : [note] };
}

/** Returns a search for the versions that a folder and its git repository name. It reads only files that have changed. */
export function createVersionSearch(run: ProgramRunner) {
  let known = new Map<string, { readonly stamp: string; readonly found: FileMentions | null }>();

  /** A link is not followed, because its target is either found by itself or outside the repository. */
  async function readMentions(top: string, relativePath: string, kept: typeof known): Promise<FileMentions | null> {
    const file = path.join(top, relativePath);
    if ((await realpath(file).catch(() => null)) !== file) return null;
    const status = await stat(file);
    if (!status.isFile() || status.size > maxFileBytes) return null;
    const stamp = `${status.ino} ${status.size} ${status.ctimeMs}`;
    let entry = known.get(file);
    if (entry?.stamp !== stamp) {
      const bytes = await readFile(file);
      const isBinary = bytes.includes(0);
      entry = { stamp, found: isBinary ? null : readFileMentions(relativePath, bytes.toString(detectEncoding(bytes))) };
    }
    kept.set(file, entry);
    return entry.found;
  }

  async function search(folder: string, clusterNames: readonly string[], signal: AbortSignal): Promise<VersionSearch> {
    const top = (await listFoldersUpToRepoRoot(folder)).at(-1) ?? folder;
    const [own, tracked] = await Promise.all([listOwnPaths(top, folder, signal), listTrackedPaths(top, run, signal)]);
    const notes = [...tracked.notes];
    const kept: typeof known = new Map();
    const files: FileMentions[] = [];
    for (const relativePath of new Set([...own, ...tracked.matching])) {
      if (signal.aborted || isUntouchedPath(relativePath)) continue;
      const found = await readMentions(top, relativePath, kept).catch((error: unknown) => {
        const file = path.relative(folder, path.join(top, relativePath));
        notes.push(toNote(file, `not searched for versions: ${explainError(error)}`, 'Make it readable.'));
      });
      if (found) files.push(found);
    }
    known = kept;
    const repository = { folder: path.relative(top, folder), paths: [...own, ...tracked.all], files };
    return { mentions: listClusterMentions(repository, clusterNames), notes };
  }

  /** A folder that cannot be read is reported by whoever reads its configurations. */
  return async (folder: string, clusterNames: readonly string[], signal: AbortSignal): Promise<VersionSearch> => {
    const real = await realpath(folder).catch(() => null);
    const isFolder = real !== null && (await readdir(real).catch(() => null)) !== null;
    return isFolder ? search(real, clusterNames, signal) : { mentions: [], notes: [] };
  };
}
