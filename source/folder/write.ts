import { readFile, realpath, stat } from 'node:fs/promises';
import path from 'node:path';
import { saveBackup } from '../config/backups.ts';
import { replaceFileAtomically } from '../config/private-file.ts';
import type { ConvertedFile } from '../domain/convert/conversion.ts';
import type { ProgramRunner } from '../talosctl/child-process.ts';
import { AppError } from '../text/errors.ts';

type FileChange = NonNullable<ConvertedFile['change']>;

interface ContentChange {
  readonly path: string;
  readonly before: string | Uint8Array;
  readonly after: string | Uint8Array;
}

const gitTimeoutMs = 10_000;

/** Finds the files that differ from the last commit: they are ignored, new, changed or not in a repository. */
export async function findUncommittedFiles(
  changes: readonly FileChange[],
  run: ProgramRunner,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const uncommittedFiles: string[] = [];
  for (const { path: file, before } of changes) {
    // `git status` is not used, as it misses symlink targets, other repositories and files hidden by settings.
    const args = ['cat-file', '--filters', `HEAD:./${path.basename(file)}`];
    const folder = path.dirname(file);
    const { exitCode, stdout } = await run({ file: 'git', arguments: args, folder, timeoutMs: gitTimeoutMs, signal });
    if (exitCode !== 0 || stdout !== before) uncommittedFiles.push(file);
  }
  return uncommittedFiles;
}

async function overwriteFile(file: string, content: string | Uint8Array): Promise<void> {
  // Writing to the link's target keeps a symbolic link intact.
  const real = await realpath(file);
  const { mode, uid, gid } = await stat(real);
  await replaceFileAtomically(real, async (handle) => {
    await handle.writeFile(content);
    // This keeps the file's owner under sudo. Without root, chown may be refused, so a failure is ignored.
    await handle.chown(uid, gid).catch(() => {});
    await handle.chmod(mode & 0o777);
  });
}

/** Replaces the contents of all the files or of none. File system errors are thrown. */
export async function replaceFileContents(changes: readonly ContentChange[]): Promise<void> {
  const done: ContentChange[] = [];
  try {
    for (const change of changes) {
      await overwriteFile(change.path, change.after);
      done.push(change);
    }
  } catch (error) {
    await Promise.allSettled(done.map(({ path: file, before }) => overwriteFile(file, before)));
    throw error;
  }
}

/**
 * Writes all the files or none, and returns the paths of the backups.
 * @param copied - the files whose old text is backed up in the state folder
 * @throws AppError if a file has changed since it was read, or a file system error
 */
export async function writeConvertedFiles(
  changes: readonly FileChange[],
  copied: readonly string[],
  stateFolder: string,
): Promise<readonly string[]> {
  for (const { path: file, before } of changes) {
    if ((await readFile(file, 'utf8')) === before) continue;
    const message = `${path.basename(file)} has changed since it was read, so nothing was written.`;
    throw new AppError('configuration', message, 'Run talos-tui convert again.');
  }
  const copies: string[] = [];
  for (const { path: file, before } of changes) {
    if (copied.includes(file)) copies.push(await saveBackup(stateFolder, file, before));
  }
  await replaceFileContents(changes);
  return copies;
}
