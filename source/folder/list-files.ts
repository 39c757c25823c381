import { type Dirent, type FSWatcher, watch } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import type { ConfigDocument } from '../domain/drift/difference.ts';
import type { FolderFileError } from '../domain/drift/drift-state.ts';
import type { LineFinder } from '../talosctl/parse/configuration-documents.ts';
import { explainError } from '../text/file-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** These limits are far above any real configuration folder, and stop a wrong path from causing a very long scan. */
export const folderLimits = { entries: 10_000, files: 2000, levels: 6 } as const;

export interface ListedFile {
  /** The path relative to the folder, as shown to the user. */
  readonly file: string;
  /** Starts with the folder as the user named it, even if that is behind a link. */
  readonly path: string;
}

type FileListResult =
  | { readonly files: readonly ListedFile[]; readonly fileErrors: readonly FolderFileError[] }
  | { readonly problem: string };

/** These hidden files are read at the top of a folder, because templates get values from them. */
export const includedDotfiles = ['.env', '.justfile'];

const isIgnoredName = (name: string): boolean => name.startsWith('.') || name === 'node_modules';

const isInsideFolder = (folder: string, innerPath: string): boolean =>
  innerPath === folder || innerPath.startsWith(folder.endsWith(path.sep) ? folder : folder + path.sep);

type EntryKind = 'folder' | 'file' | 'other' | 'gone';

async function getEntryKind(entry: Dirent, at: string): Promise<EntryKind> {
  if (!entry.isSymbolicLink()) return entry.isDirectory() ? 'folder' : entry.isFile() ? 'file' : 'other';
  const found = await stat(at).catch(() => null);
  if (found === null) return 'gone';
  return found.isDirectory() ? 'folder' : found.isFile() ? 'file' : 'other';
}

/**
 * Lists the matching files in the folder and its subfolders, in name order. Each file appears once, however many links
 * lead to it. Links to outside folders are not followed.
 * @param levels - how many folder levels to search
 * @throws a file system error if the root folder cannot be read
 */
export async function listFiles(
  root: string,
  namePattern: RegExp,
  signal: AbortSignal,
  levels: number = folderLimits.levels,
): Promise<FileListResult> {
  const top = await realpath(root);
  const files: ListedFile[] = [];
  const fileErrors: FolderFileError[] = [];
  const visited = new Set<string>([top]);
  let entries = 0;

  function recordError(relativePath: string, reason: string): void {
    fileErrors.push({ file: sanitizeLine(relativePath), line: null, reason });
  }

  /** A broken link is reported if it may have pointed to a matching file or to a folder. */
  function recordBrokenLink(name: string, relativePath: string): null {
    if (namePattern.test(name) || path.extname(name) === '') recordError(relativePath, 'a broken symbolic link');
    return null;
  }

  function findSkipReason(real: string, level: number): string | null {
    if (!isInsideFolder(top, real)) return 'a link to a folder elsewhere is not followed';
    return level === levels ? `more than ${levels} folders deep` : null;
  }

  async function visitEntry(entry: Dirent, folder: string, level: number): Promise<string | null> {
    const at = path.join(folder, entry.name);
    const relativePath = path.relative(top, at);
    const kind = await getEntryKind(entry, at);
    if (kind === 'gone') return recordBrokenLink(entry.name, relativePath);
    if (kind === 'other' || (kind === 'file' && !namePattern.test(entry.name))) return null;
    const real = entry.isSymbolicLink() ? await realpath(at).catch(() => at) : at;
    if (visited.has(real)) return null;
    visited.add(real);
    if (kind === 'file') {
      files.push({ file: sanitizeLine(relativePath), path: path.resolve(root, relativePath) });
      return null;
    }
    const reason = findSkipReason(real, level);
    if (reason === null) return at;
    recordError(relativePath, reason);
    return null;
  }

  async function walk(folder: string, level: number): Promise<void> {
    const found = await readdir(folder, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
      if (folder === top) throw error;
      recordError(path.relative(top, folder), `cannot be read: ${explainError(error)}`);
      return [];
    });
    entries += found.length;
    const deeper: string[] = [];
    for (const entry of found.sort((first, other) => (first.name < other.name ? -1 : 1))) {
      if (signal.aborted || isOverLimit()) return;
      const next = isIgnoredName(entry.name) ? null : await visitEntry(entry, folder, level);
      if (next !== null) deeper.push(next);
    }
    for (const next of deeper) await walk(next, level + 1);
  }

  const isOverLimit = (): boolean => entries > folderLimits.entries || files.length > folderLimits.files;

  await walk(top, 1);
  if (!isOverLimit()) return { files, fileErrors };
  const { entries: maxEntries, files: maxFiles } = folderLimits;
  return { problem: `it has more than ${maxFiles} files of configuration, or ${maxEntries} files in all` };
}

/** Changes are debounced because an editor saves a file in several steps, and git writes many files. */
const watchDebounceMs = 200;
const maxWatchedFolders = 500;

const isEditorTempFile = (name: string): boolean =>
  (isIgnoredName(name) && !includedDotfiles.includes(name)) || /~$|^4913$/.test(name);

async function listWatchedFolders(top: string): Promise<readonly string[]> {
  const found = [top];
  let level: readonly string[] = [top];
  for (let depth = 1; depth < folderLimits.levels && level.length > 0; depth += 1) {
    const lists = await Promise.all(
      level.map(async (at) => {
        const entries = await readdir(at, { withFileTypes: true }).catch(() => []);
        return entries
          .filter((entry) => entry.isDirectory() && !isIgnoredName(entry.name))
          .map(({ name }) => path.join(at, name));
      }),
    );
    level = lists.flat().slice(0, maxWatchedFolders - found.length);
    found.push(...level);
  }
  return found;
}

/**
 * Calls back once changes in the folder have settled, even if the whole folder is replaced. Folders that cannot be
 * watched are reread periodically. The watch does not keep the process alive.
 * @returns a function that stops watching
 */
export function watchFolder(folder: string, onChange: () => void): () => void {
  let watchers: FSWatcher[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  function close(): void {
    for (const watcher of watchers) watcher.close();
    watchers = [];
  }

  function scheduleChange(): void {
    clearTimeout(timer);
    if (isStopped) return;
    timer = setTimeout(() => {
      void startWatchers().then(() => {
        if (!isStopped) onChange();
      });
    }, watchDebounceMs).unref();
  }

  /** @param only - if set, only events for this name or for the watched folder itself (which may be moved) count */
  function add(at: string, only: string | null): boolean {
    try {
      const watcher = watch(at, { persistent: false }, (_event, name) => {
        if (name === null || (only === null ? !isEditorTempFile(name) : [only, path.basename(at)].includes(name)))
          scheduleChange();
      });
      watcher.on('error', () => watcher.close());
      watchers.push(watcher);
      return true;
    } catch {
      return false;
    }
  }

  async function startWatchers(): Promise<void> {
    const folders = await listWatchedFolders(folder);
    if (isStopped) return;
    close();
    for (const at of folders) add(at, null);
    // Another git branch may lack the folder and even its parent, so the nearest existing ancestor is watched.
    for (let at = folder; path.dirname(at) !== at; at = path.dirname(at)) {
      if (add(path.dirname(at), path.basename(at))) break;
    }
  }

  void startWatchers();
  return () => {
    isStopped = true;
    clearTimeout(timer);
    close();
  };
}

export interface ParsedFile extends ListedFile {
  /** This stamp changes whenever the file changes. */
  readonly state: string;
  readonly documents: readonly ConfigDocument[];
  readonly lineOf: LineFinder;
  /** If true, the file is a list of operations, and `documents` only shows which fields it sets. */
  readonly isJsonPatch: boolean;
  /** Set if nothing in the text suggests Talos, so it was not parsed. */
  readonly isSkipped?: true;
}
