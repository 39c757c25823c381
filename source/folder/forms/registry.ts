import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import { withPlainLines } from '../../talosctl/parse/editable-configuration.ts';
import { hiddenFiles, listFiles } from '../list-files.ts';
import { readChangeStamp } from '../read-files.ts';
import type { FolderForm, FormDefinition, FormFiles } from './form.ts';
import { talhelper } from './talhelper.ts';
import { talm } from './talm.ts';
import { talstomize } from './talstomize.ts';
import { templates } from './templates.ts';
import { topf } from './topf.ts';

/** These formats are recognised without any configuration. */
const forms: readonly FormDefinition[] = [talhelper, topf, talstomize, talm, ...templates];

/** Returns true if a folder with these top-level names may be in one of the formats. */
const hasFormMarks = (names: readonly string[]): boolean =>
  forms.some(({ marks }) => marks.every((mark) => names.some((name) => mark.test(name))));

/** Parses the folder with the first format that fits. Returns null if none does. */
export const readForm = (files: FormFiles): FolderForm | null =>
  forms.reduce<FolderForm | null>((result, { read }) => result ?? read(files), null);

/** Matches the YAML files and the other files that the tools read. */
const wanted = /\.(?:ya?ml|j2|tpl|just|bak|orig)$|\.ya?ml[~.]|^(?:justfile|Makefile)$/i;

export interface ReadFormFiles {
  readonly files: FormFiles;
  /** This hash changes whenever any file in the folder changes. */
  readonly state: string;
}

/** Returns null if the folder is in no known format. File system errors for the folder itself are thrown. */
export async function readFormFiles(folder: string, signal: AbortSignal): Promise<ReadFormFiles | null> {
  if (!hasFormMarks(await readdir(folder).catch(() => []))) return null;
  const list = await listFiles(folder, wanted, signal);
  if ('problem' in list) return null;
  const files = new Map<string, string>();
  const state = createHash('sha256');
  const listed = [...hiddenFiles.map((file) => ({ file, path: path.join(folder, file) })), ...list.files];
  for (const one of listed) {
    if (signal.aborted) return null;
    const result = await readTextFile(one.path);
    if (result === null) continue;
    files.set(one.file.replaceAll(path.sep, '/'), 'text' in result ? withPlainLines(result.text) : '');
    state.update(`${one.path} ${await readChangeStamp(one.path)}\n`);
  }
  return { files, state: state.digest('hex') };
}
