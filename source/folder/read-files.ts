import { stat } from 'node:fs/promises';
import { readTextFile } from '../config/read-file.ts';
import type { FolderFileError } from '../domain/drift/drift-state.ts';
import { lazyLineFinder, parseConfigDocuments } from '../talosctl/parse/configuration-documents.ts';
import { normalizeLineEndings } from '../talosctl/parse/editable-configuration.ts';
import type { ListedFile, ParsedFile } from './list-files.ts';
import { parsePatchTarget, readJsonPatch } from './patches.ts';

export interface UnreadableFile extends ListedFile {
  readonly fileError: FolderFileError;
  /** True if the file looks like a complete configuration rather than, say, a template. */
  readonly isLikely: boolean;
}

export type FileReadResult = ParsedFile | UnreadableFile;

export const isParsedFile = (file: FileReadResult): file is ParsedFile => 'documents' in file;

/** Matches the top-level keys of a machine configuration. */
const machineConfigPattern = /^(?:machine|cluster):|^["']?version["']?: *["']?v1alpha1\b/m;

/** The folder may be a whole repository, where most files are for Kubernetes and some are slow to parse. */
const mayBeTalosFile = (file: string, text: string): boolean =>
  !/[\\/]/.test(file) ||
  parsePatchTarget(file) !== undefined ||
  /machine|^cluster:|["/]cluster["/]|apiVersion: *["']?v1alpha1/m.test(text);

async function readConfigFile(listedFile: ListedFile, state: string, canSkip = true): Promise<FileReadResult | null> {
  const { file, path } = listedFile;
  const found = await readTextFile(path);
  if (found === null) return null;
  if ('problem' in found) {
    return { ...listedFile, fileError: { file, line: null, reason: found.problem }, isLikely: true };
  }
  const text = normalizeLineEndings(found.text);
  if (canSkip && !mayBeTalosFile(file, text))
    return { ...listedFile, state, documents: [], lineOf: () => null, isJsonPatch: false, isSkipped: true };
  const read = parseConfigDocuments(text);
  if ('documents' in read) {
    const lineOf = lazyLineFinder(text);
    return { ...listedFile, state, documents: read.documents, lineOf, isJsonPatch: false };
  }
  const patch = readJsonPatch(text);
  if (patch) return { ...listedFile, state, ...patch, isJsonPatch: true };
  return { ...listedFile, fileError: { file, ...read }, isLikely: machineConfigPattern.test(text) };
}

const parsedBySkippedFile = new WeakMap<ParsedFile, FileReadResult>();

export async function parseIfSkipped(readFile: FileReadResult): Promise<FileReadResult> {
  if (!isParsedFile(readFile) || !readFile.isSkipped) return readFile;
  const { file, path, state } = readFile;
  const parsed = parsedBySkippedFile.get(readFile) ?? (await readConfigFile({ file, path }, state, false)) ?? readFile;
  parsedBySkippedFile.set(readFile, parsed);
  return parsed;
}

/** Reads the files, using cached results for unchanged ones. Files that no longer exist are omitted. */
export type FileReader = (list: readonly ListedFile[], signal: AbortSignal) => Promise<readonly FileReadResult[]>;

/** Returns a stamp that changes when the file is written or replaced, or null if the file is gone. */
export async function readChangeStamp(path: string): Promise<string | null> {
  const found = await stat(path).catch(() => null);
  return found && `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
}

export function createFileReader(): FileReader {
  let cache = new Map<string, { readonly state: string; readonly read: FileReadResult }>();
  return async (list, signal) => {
    const current: typeof cache = new Map();
    for (const listedFile of list) {
      if (signal.aborted) return [];
      const state = await readChangeStamp(listedFile.path);
      const before = cache.get(listedFile.path);
      const read = state === null || before?.state === state ? before?.read : await readConfigFile(listedFile, state);
      if (state !== null && read) current.set(listedFile.path, { state, read });
    }
    cache = current;
    return [...current.values()].map(({ read }) => read);
  };
}
