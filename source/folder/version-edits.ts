import { readFile, realpath } from 'node:fs/promises';
import path from 'node:path';
import { applyToContent, type VersionLine } from '../domain/drift/version-lines/judge.ts';
import { isEncrypted, lineEndPattern } from '../domain/drift/version-lines/read-file.ts';
import { detectEncoding } from './version-search.ts';
import { replaceFileContents } from './write.ts';

async function planFileChange(folder: string, file: string, changes: readonly VersionLine[]) {
  const at = path.join(folder, file);
  const before = await readFile(at);
  const encoding = detectEncoding(before);
  const text = before.toString(encoding);
  const parts = text.split(lineEndPattern);
  const isSame = changes.every(({ line, content }) => parts[2 * (line - 1)] === content);
  if (!isSame || isEncrypted(text) || (await realpath(at)) !== at)
    throw new Error(`${file} was changed since: check the lines again`);
  for (const [line, same] of Map.groupBy(changes, (change) => change.line))
    parts[2 * (line - 1)] = applyToContent(same[0]?.content ?? '', same);
  return { path: at, before, after: Buffer.from(parts.join(''), encoding) };
}

/**
 * Writes these changes and no other byte, into all of their files or none. Returns the files.
 * @throws a file system error, or an Error if a line is no longer as it was shown
 */
export async function writeVersionLines(folder: string, changes: readonly VersionLine[]): Promise<readonly string[]> {
  const real = await realpath(folder);
  const byFile = Map.groupBy(changes, ({ file }) => file);
  await replaceFileContents(await Array.fromAsync(byFile, ([file, own]) => planFileChange(real, file, own)));
  return [...byFile.keys()];
}
