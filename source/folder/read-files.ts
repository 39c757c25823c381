import { stat } from 'node:fs/promises';
import { readTextFile } from '../config/read-file.ts';
import type { FolderFileError } from '../domain/drift/drift-state.ts';
import { lazyLineFinder, readDocuments } from '../talosctl/parse/configuration-documents.ts';
import { withPlainLines } from '../talosctl/parse/editable-configuration.ts';
import type { GoodFile, ListedFile } from './list-files.ts';
import { parsePatchTarget, readJsonPatch } from './patches.ts';

export interface BrokenFile extends ListedFile {
  readonly mistake: FolderFileError;
  /** This is true if the file looks like a complete configuration rather than, say, a template. */
  readonly isLikely: boolean;
}

export type ReadFile = GoodFile | BrokenFile;

export const isGood = (file: ReadFile): file is GoodFile => 'documents' in file;

/** Matches the top-level keys of a machine configuration. */
const mark = /^(?:machine|cluster):|^["']?version["']?: *["']?v1alpha1\b/m;

/** The folder may be a whole repository, where most files are for Kubernetes and some are slow to parse. */
const isOurs = (file: string, text: string): boolean =>
  !/[\\/]/.test(file) ||
  parsePatchTarget(file) !== undefined ||
  /machine|^cluster:|["/]cluster["/]|apiVersion: *["']?v1alpha1/m.test(text);

async function readFile(listed: ListedFile, state: string): Promise<ReadFile | null> {
  const { file, path } = listed;
  const found = await readTextFile(path);
  if (found === null) return null;
  if ('problem' in found) {
    return { ...listed, mistake: { file, line: null, reason: found.problem }, isLikely: true };
  }
  const text = withPlainLines(found.text);
  if (!isOurs(file, text)) return { ...listed, state, documents: [], lineOf: () => null, isJsonPatch: false };
  const read = readDocuments(text);
  if ('documents' in read) {
    const lineOf = lazyLineFinder(text);
    return { ...listed, state, documents: read.documents, lineOf, isJsonPatch: false };
  }
  const patch = readJsonPatch(text);
  if (patch) return { ...listed, state, ...patch, isJsonPatch: true };
  return { ...listed, mistake: { file, ...read }, isLikely: mark.test(text) };
}

/** Reads the files, using cached results for unchanged ones. Files that no longer exist are omitted. */
export type FileReader = (list: readonly ListedFile[], signal: AbortSignal) => Promise<readonly ReadFile[]>;

/** Returns a stamp that changes when the file is written or replaced, or null if the file is gone. */
export async function readChangeStamp(path: string): Promise<string | null> {
  const found = await stat(path).catch(() => null);
  return found && `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
}

export function createFileReader(): FileReader {
  let known = new Map<string, { readonly state: string; readonly read: ReadFile }>();
  return async (list, signal) => {
    const now: typeof known = new Map();
    for (const listed of list) {
      if (signal.aborted) return [];
      const state = await readChangeStamp(listed.path);
      const before = known.get(listed.path);
      const read = state === null || before?.state === state ? before?.read : await readFile(listed, state);
      if (state !== null && read) now.set(listed.path, { state, read });
    }
    known = now;
    return [...now.values()].map(({ read }) => read);
  };
}
