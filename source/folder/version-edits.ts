import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { FolderLocation, PendingVersionEdits, VersionEdit } from '../domain/drift/drift-state.ts';
import { parseVariables } from './forms/fill-template.ts';
import { replaceFileContents } from './write.ts';

export interface VersionUpdate {
  /** The location has the file's full path. */
  readonly place: FolderLocation;
  /** `from` and `to` are versions without a "v", or schematic IDs. */
  readonly from: string;
  readonly to: string;
}

/** These files define the variables that templates use. */
const variableFileNames = ['.env', 'talenv.yaml', 'talenv.yml'];

/** Returns the line with the new version, or null if it lacks the old version or is pinned to a digest. */
function replaceVersion(line: string, { from, to }: VersionUpdate): string | null {
  const old = new RegExp(`(?<![\\d.])${from.replaceAll('.', '\\.')}(?![\\d.-]*\\d)`);
  return old.test(line) && !line.includes('@sha256:') ? line.replace(old, to) : null;
}

/** The capture group makes `split` keep the line endings: its result alternates between lines and endings. */
const lineEndPattern = /(\r\n|\n|\r)/;

/** Reads each file once. A file that is not UTF-8 is treated as empty, because editing it would lose bytes. */
function createTextCache(folder: string) {
  const known = new Map<string, string>();
  return {
    known,
    async lines(file: string): Promise<readonly string[]> {
      const relativePath = path.relative(folder, file);
      const bytes = known.has(relativePath) ? null : await readFile(file).catch(() => null);
      const text = known.getOrInsertComputed(relativePath, () => (bytes && isUtf8(bytes) ? bytes.toString() : ''));
      return text.split(lineEndPattern).filter((_, index) => index % 2 === 0);
    },
  };
}

/** Finds the lines that need a newer version. Files signed by SOPS are left alone. */
export async function findVersionEdits(
  folder: string,
  versions: readonly VersionUpdate[],
): Promise<PendingVersionEdits> {
  const texts = createTextCache(folder);
  const edits = new Map<string, VersionEdit>();

  async function tryAt(location: FolderLocation, version: VersionUpdate): Promise<boolean> {
    const lines = await texts.lines(location.file);
    const before = lines[location.line - 1] ?? '';
    const file = path.relative(folder, location.file);
    const key = `${file}:${location.line}`;
    if (lines.some((line) => line.startsWith('sops:')) || replaceVersion(before, version) === null) return false;
    // A line with an image may get both a new version and a new schematic.
    const soFar = edits.get(key)?.after ?? before;
    edits.set(key, { file, line: location.line, before, after: replaceVersion(soFar, version) ?? soFar });
    return true;
  }

  /** Handles a template that uses a variable instead of the version itself. */
  async function tryVariables(version: VersionUpdate): Promise<void> {
    const lines = await texts.lines(version.place.file);
    const names = new Set((lines[version.place.line - 1] ?? '').match(/\w+/g));
    for (const name of variableFileNames) {
      const file = path.join(folder, name);
      const variables = parseVariables((await texts.lines(file)).join('\n'));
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
 * Writes only the lines that were shown to the user, and returns the files that were written.
 * @throws a file system error, or an Error if a file has changed since it was read (nothing is written then)
 */
export async function writeVersionEdits({ folder, edits, texts }: PendingVersionEdits): Promise<readonly string[]> {
  const changes = Object.entries(texts).map(([file, before]) => {
    const parts = before.split(lineEndPattern);
    for (const edit of edits.filter((one) => one.file === file)) parts[2 * (edit.line - 1)] = edit.after;
    return { path: path.join(folder, file), before, after: parts.join('') };
  });
  for (const { path: file, before } of changes) {
    if ((await readFile(file, 'utf8')) !== before) {
      throw new Error(`${path.relative(folder, file)} was changed since: check the lines again`);
    }
  }
  await replaceFileContents(changes);
  return Object.keys(texts);
}
