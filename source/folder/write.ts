import { readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { createFile, isThere, replaceFile } from '../config/private-file.ts';
import type { ConvertedFile } from '../domain/convert/conversion.ts';
import type { RunProgram } from '../talosctl/child.ts';
import { AppError } from '../text/errors.ts';

type Change = NonNullable<ConvertedFile['change']>;

const timeoutMs = 10_000;

/** Not read as a configuration by us, nor by talosctl for a folder. */
const copyOf = (file: string): string => `${file}.before-convert`;

/** The files whose text is not in the last commit: they are ignored, new or changed, or there is no repository. */
export async function uncommitted(
  changes: readonly Change[],
  run: RunProgram,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { path: file, before } of changes) {
    // `git status` is silent about links elsewhere, other repositories, and whatever its settings hide.
    const words = ['cat-file', '--filters', `HEAD:./${path.basename(file)}`];
    const folder = path.dirname(file);
    const { exitCode, stdout } = await run({ file: 'git', arguments: words, folder, timeoutMs, signal });
    if (exitCode !== 0 || stdout !== before) found.push(file);
  }
  return found;
}

async function put(file: string, text: string): Promise<void> {
  // A link stays one.
  const real = await realpath(file);
  const { mode, uid, gid } = await stat(real);
  await replaceFile(real, async (handle) => {
    await handle.writeFile(text);
    // With sudo, it still belongs to its user. Others may not be allowed to give it away.
    await handle.chown(uid, gid).catch(() => {});
    await handle.chmod(mode & 0o777);
  });
}

/** Gives the files their new texts, all or none. @throws what the file system says */
export async function replaceTexts(changes: readonly Change[]): Promise<void> {
  const done: Change[] = [];
  try {
    for (const change of changes) {
      await put(change.path, change.after);
      done.push(change);
    }
  } catch (error) {
    await Promise.allSettled(done.map(({ path: file, before }) => put(file, before)));
    throw error;
  }
}

/** The first free name for a copy. */
async function freeName(file: string): Promise<string> {
  const name = copyOf(file);
  for (let count = 1; ; count++) {
    const one = count === 1 ? name : `${name}-${count}`;
    if (!(await isThere(one))) return one;
  }
}

/**
 * Writes the files, all or none.
 *
 * @param copied - files that get a copy of their old text beside them
 * @returns the copies
 * @throws AppError if a file has changed since it was read, and what the file system says
 */
export async function writeChanges(changes: readonly Change[], copied: readonly string[]): Promise<readonly string[]> {
  for (const { path: file, before } of changes) {
    if ((await readFile(file, 'utf8')) === before) continue;
    const message = `${path.basename(file)} has changed since it was read, so nothing was written.`;
    throw new AppError('configuration', message, 'Run talos-tui convert again.');
  }
  const copies: string[] = [];
  for (const { path: file, before } of changes) {
    if (!copied.includes(file)) continue;
    const copy = await freeName(file);
    await createFile(copy, (handle) => handle.writeFile(before));
    copies.push(copy);
  }
  await replaceTexts(changes);
  return copies;
}
