import { type Dirent, type FSWatcher, watch } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import type { ConfigurationDocument } from '../domain/drift/difference.ts';
import type { FolderMistake } from '../domain/drift/drift-state.ts';
import type { LineFinder } from '../talosctl/parse/configuration-documents.ts';
import { whyFailed } from '../text/file-words.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** Far more than any folder of configurations: keeps a wrong path from being read for minutes. */
const folderLimits = { entries: 10_000, files: 2000, levels: 6 } as const;

export interface ListedFile {
  /** Below the folder, as it is shown. */
  readonly file: string;
  readonly path: string;
}

type FileList =
  | { readonly files: readonly ListedFile[]; readonly mistakes: readonly FolderMistake[] }
  | { readonly problem: string };

/** Hidden files that are read at the top of a folder: templates get values from them. */
export const hiddenFiles = ['.env', '.justfile'];

const isLeftOut = (name: string): boolean => name.startsWith('.') || name === 'node_modules';

const isBelow = (folder: string, one: string): boolean =>
  one === folder || one.startsWith(folder.endsWith(path.sep) ? folder : folder + path.sep);

type Kind = 'folder' | 'file' | 'other' | 'gone';

async function kindOf(entry: Dirent, at: string): Promise<Kind> {
  if (!entry.isSymbolicLink()) return entry.isDirectory() ? 'folder' : entry.isFile() ? 'file' : 'other';
  const found = await stat(at).catch(() => null);
  if (found === null) return 'gone';
  return found.isDirectory() ? 'folder' : found.isFile() ? 'file' : 'other';
}

/**
 * The files with one of these endings, in the folder and below it, in the order of their names. Each is there once, however many
 * links lead to it; links to folders elsewhere are not followed.
 *
 * @param levels - how many folders deep
 * @throws what the file system says of the folder itself
 */
export async function listFiles(
  root: string,
  endings: RegExp,
  signal: AbortSignal,
  levels: number = folderLimits.levels,
): Promise<FileList> {
  const top = await realpath(root);
  const files: ListedFile[] = [];
  const mistakes: FolderMistake[] = [];
  const seen = new Set<string>([top]);
  let entries = 0;

  function refuse(below: string, reason: string): void {
    mistakes.push({ file: sanitizeLine(below), line: null, reason });
  }

  /** It may have led to such a file, or to a folder with some. */
  function refuseLink(name: string, below: string): null {
    if (endings.test(name) || path.extname(name) === '') refuse(below, 'a broken symbolic link');
    return null;
  }

  function whyNotEntered(real: string, level: number): string | null {
    if (!isBelow(top, real)) return 'a link to a folder elsewhere is not followed';
    return level === levels ? `more than ${levels} folders deep` : null;
  }

  async function take(entry: Dirent, folder: string, level: number): Promise<string | null> {
    const at = path.join(folder, entry.name);
    const below = path.relative(top, at);
    const kind = await kindOf(entry, at);
    if (kind === 'gone') return refuseLink(entry.name, below);
    if (kind === 'other' || (kind === 'file' && !endings.test(entry.name))) return null;
    const real = entry.isSymbolicLink() ? await realpath(at).catch(() => at) : at;
    if (seen.has(real)) return null;
    seen.add(real);
    if (kind === 'file') {
      files.push({ file: sanitizeLine(below), path: at });
      return null;
    }
    const why = whyNotEntered(real, level);
    if (why === null) return at;
    refuse(below, why);
    return null;
  }

  async function walk(folder: string, level: number): Promise<void> {
    const found = await readdir(folder, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
      if (folder === top) throw error;
      refuse(path.relative(top, folder), `cannot be read: ${whyFailed(error)}`);
      return [];
    });
    entries += found.length;
    const deeper: string[] = [];
    for (const entry of found.sort((one, other) => (one.name < other.name ? -1 : 1))) {
      if (signal.aborted || isOverLimit()) return;
      const next = isLeftOut(entry.name) ? null : await take(entry, folder, level);
      if (next !== null) deeper.push(next);
    }
    for (const next of deeper) await walk(next, level + 1);
  }

  const isOverLimit = (): boolean => entries > folderLimits.entries || files.length > folderLimits.files;

  await walk(top, 1);
  if (!isOverLimit()) return { files, mistakes };
  const { entries: most, files: mostFiles } = folderLimits;
  return { problem: `it has more than ${mostFiles} files of configuration, or ${most} files in all` };
}

/** An editor saves a file in several steps, and git many files. In ms. */
const quietMs = 200;
const mostFolders = 500;

/** What editors put beside a file while they save it. */
const isPassing = (name: string): boolean => (isLeftOut(name) && !hiddenFiles.includes(name)) || /~$|^4913$/.test(name);

/** The folder, and all folders below it that are read. */
async function foldersIn(top: string): Promise<readonly string[]> {
  const found = [top];
  let level: readonly string[] = [top];
  for (let depth = 1; depth < folderLimits.levels && level.length > 0; depth += 1) {
    const lists = await Promise.all(
      level.map(async (at) => {
        const entries = await readdir(at, { withFileTypes: true }).catch(() => []);
        return entries
          .filter((entry) => entry.isDirectory() && !isLeftOut(entry.name))
          .map(({ name }) => path.join(at, name));
      }),
    );
    level = lists.flat().slice(0, mostFolders - found.length);
    found.push(...level);
  }
  return found;
}

/**
 * Calls back once when something in the folder has changed and nothing more does, also when the whole folder is replaced.
 * Folders that cannot be watched are read again from time to time. The watch does not keep the program running.
 *
 * @returns a function that ends the watch
 */
export function watchFolder(folder: string, changed: () => void): () => void {
  let watchers: FSWatcher[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;

  function close(): void {
    for (const watcher of watchers) watcher.close();
    watchers = [];
  }

  function noticed(): void {
    clearTimeout(timer);
    if (isOver) return;
    timer = setTimeout(() => {
      void arm().then(() => {
        if (!isOver) changed();
      });
    }, quietMs).unref();
  }

  /** @param only - the one name that matters there, beside that of the folder itself: it may be moved away */
  function add(at: string, only: string | null): boolean {
    try {
      const watcher = watch(at, { persistent: false }, (_event, name) => {
        if (name === null || (only === null ? !isPassing(name) : [only, path.basename(at)].includes(name))) noticed();
      });
      watcher.on('error', () => watcher.close());
      watchers.push(watcher);
      return true;
    } catch {
      return false;
    }
  }

  async function arm(): Promise<void> {
    const folders = await foldersIn(folder);
    if (isOver) return;
    close();
    for (const at of folders) add(at, null);
    // Another branch of a repository may have no such folder, nor the one above it: the nearest one that exists is watched.
    for (let at = folder; path.dirname(at) !== at; at = path.dirname(at)) {
      if (add(path.dirname(at), path.basename(at))) break;
    }
  }

  void arm();
  return () => {
    isOver = true;
    clearTimeout(timer);
    close();
  };
}

export interface GoodFile extends ListedFile {
  /** Changes with the file. */
  readonly state: string;
  readonly documents: readonly ConfigurationDocument[];
  readonly lineOf: LineFinder;
  /** A list of operations: its documents only say which fields it sets. */
  readonly isJsonPatch: boolean;
}
