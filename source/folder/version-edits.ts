import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { FolderPlace, VersionEdit, VersionEdits } from '../domain/drift/drift-state.ts';
import { variablesOf } from './forms/fill.ts';
import { replaceTexts } from './write.ts';

/** A version that the folder has, and the one that runs. */
export interface NewVersion {
  /** With the whole path of the file. */
  readonly place: FolderPlace;
  /** Versions without a "v", or the ids of schematics. */
  readonly from: string;
  readonly to: string;
}

/** Files with variables that templates use. */
const variableFiles = ['.env', 'talenv.yaml', 'talenv.yml'];

/** The line with the new version; null if it does not have the old one, or is pinned to a digest. */
function changed(line: string, { from, to }: NewVersion): string | null {
  const old = new RegExp(`(?<![\\d.])${from.replaceAll('.', '\\.')}(?![\\d.-]*\\d)`);
  return old.test(line) && !line.includes('@sha256:') ? line.replace(old, to) : null;
}

/** In parentheses, so that `split` keeps the ends: each line is followed by its own. */
const lineEnd = /(\r\n|\n|\r)/;

/** Reads each file once, with all its bytes. One that is no UTF-8 would lose some, so it has no lines. */
function createTexts(folder: string) {
  const known = new Map<string, string>();
  return {
    known,
    async lines(file: string): Promise<readonly string[]> {
      const below = path.relative(folder, file);
      const bytes = known.has(below) ? null : await readFile(file).catch(() => null);
      const text = known.get(below) ?? (bytes && isUtf8(bytes) ? bytes.toString() : '');
      known.set(below, text);
      return text.split(lineEnd).filter((_, index) => index % 2 === 0);
    },
  };
}

/** The lines that need a newer version. Files signed by SOPS are not changed. */
export async function findEdits(folder: string, versions: readonly NewVersion[]): Promise<VersionEdits> {
  const texts = createTexts(folder);
  const edits = new Map<string, VersionEdit>();

  async function tryAt(place: FolderPlace, version: NewVersion): Promise<boolean> {
    const lines = await texts.lines(place.file);
    const before = lines[place.line - 1] ?? '';
    const file = path.relative(folder, place.file);
    const key = `${file}:${place.line}`;
    if (lines.some((line) => line.startsWith('sops:')) || changed(before, version) === null) return false;
    // The line of an image may get both a version and a schematic.
    const soFar = edits.get(key)?.after ?? before;
    edits.set(key, { file, line: place.line, before, after: changed(soFar, version) ?? soFar });
    return true;
  }

  /** A template names a variable instead of the version. */
  async function tryVariables(version: NewVersion): Promise<void> {
    const lines = await texts.lines(version.place.file);
    const names = new Set((lines[version.place.line - 1] ?? '').match(/\w+/g));
    for (const name of variableFiles) {
      const file = path.join(folder, name);
      const variables = variablesOf((await texts.lines(file)).join('\n'));
      for (const [variable, { line }] of variables) {
        if (names.has(variable)) await tryAt({ file, line }, version);
      }
    }
  }

  for (const version of versions) {
    if (!(await tryAt(version.place, version))) await tryVariables(version);
  }
  const files = new Set([...edits.values()].map(({ file }) => file));
  return {
    folder,
    edits: [...edits.values()],
    texts: Object.fromEntries([...texts.known].filter(([file]) => files.has(file))),
  };
}

/**
 * Writes the lines that were shown; all else stays as it is.
 *
 * @returns the files that were written
 * @throws what the file system says, and an Error if a file has changed since: then nothing of it is written
 */
export async function writeEdits({ folder, edits, texts }: VersionEdits): Promise<readonly string[]> {
  const changes = Object.entries(texts).map(([file, before]) => {
    const parts = before.split(lineEnd);
    for (const edit of edits.filter((one) => one.file === file)) parts[2 * (edit.line - 1)] = edit.after;
    return { path: path.join(folder, file), before, after: parts.join('') };
  });
  for (const { path: file, before } of changes) {
    if ((await readFile(file, 'utf8')) !== before) {
      throw new Error(`${path.relative(folder, file)} was changed since: check the lines again`);
    }
  }
  await replaceTexts(changes);
  return Object.keys(texts);
}
