import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import { normalizeLineEndings } from '../../talosctl/parse/editable-configuration.ts';
import { includedDotfiles, listFiles } from '../list-files.ts';
import { readChangeStamp } from '../read-files.ts';
import type { FolderFormatDefinition, ParsedToolFolder, TextsByPath } from './form.ts';
import { talhelperFormat } from './talhelper.ts';
import { talmFormat } from './talm.ts';
import { talstomizeFormat } from './talstomize.ts';
import { jinjaFormats } from './templates.ts';
import { topfFormat } from './topf.ts';

/** These formats are recognised without any configuration. */
const folderFormats: readonly FolderFormatDefinition[] = [
  talhelperFormat,
  topfFormat,
  talstomizeFormat,
  talmFormat,
  ...jinjaFormats,
];

const hasFormatMarkers = (names: readonly string[]): boolean =>
  folderFormats.some(({ marks }) => marks.every((pattern) => names.some((name) => pattern.test(name))));

/** Parses the folder with the first format that fits. Returns null if none does. */
export const parseToolFolder = (files: TextsByPath): ParsedToolFolder | null =>
  folderFormats.reduce<ParsedToolFolder | null>((result, { read }) => result ?? read(files), null);

/** Matches the YAML files and the other files that the tools read. */
const toolFilePattern = /\.(?:ya?ml|j2|tpl|just|bak|orig)$|\.ya?ml[~.]|^(?:justfile|Makefile)$/i;

export interface ToolFolderFiles {
  readonly files: TextsByPath;
  /** This hash changes whenever any file in the folder changes. */
  readonly state: string;
}

/** Returns null if the folder is in no known format. File system errors for the folder itself are thrown. */
export async function readToolFolderFiles(folder: string, signal: AbortSignal): Promise<ToolFolderFiles | null> {
  if (!hasFormatMarkers(await readdir(folder).catch(() => []))) return null;
  const list = await listFiles(folder, toolFilePattern, signal);
  if ('problem' in list) return null;
  const files = new Map<string, string>();
  const state = createHash('sha256');
  const candidates = [...includedDotfiles.map((file) => ({ file, path: path.join(folder, file) })), ...list.files];
  for (const file of candidates) {
    if (signal.aborted) return null;
    const result = await readTextFile(file.path);
    if (result === null) continue;
    files.set(file.file.replaceAll(path.sep, '/'), 'text' in result ? normalizeLineEndings(result.text) : '');
    state.update(`${file.path} ${await readChangeStamp(file.path)}\n`);
  }
  return { files, state: state.digest('hex') };
}
