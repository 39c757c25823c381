import { randomUUID } from 'node:crypto';
import { chmod, type FileHandle, link, lstat, mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Writes files that only their owner can read (0600). A write is all or nothing, even after a power cut. */

/** Writes the content to the open, empty file. */
type FileContentWriter = (file: FileHandle) => Promise<void>;

/** These codes mean that the file system has no hard links, like FAT and many network file systems. */
const noHardLinkErrorCodes: readonly unknown[] = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'];

/** Creates the directory and its parents, readable only by the owner (0700). @throws a file system error */
export async function makePrivateFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await chmod(folder, 0o700);
}

/**
 * A symbolic link is replaced, not followed.
 * @throws any error of the file system or `writeContent`, leaving the old file unchanged and nothing else behind
 */
export function replaceFileAtomically(path: string, writeContent: FileContentWriter): Promise<void> {
  return writeViaTemporaryFile(path, writeContent, (temporary) => rename(temporary, path));
}

/** Like `replaceFileAtomically`, but fails with EEXIST if the path exists, even as a broken symbolic link. */
export function createFileAtomically(path: string, writeContent: FileContentWriter): Promise<void> {
  return writeViaTemporaryFile(path, writeContent, (temporary) => renameWithoutOverwrite(temporary, path));
}

async function writeViaTemporaryFile(
  path: string,
  writeContent: FileContentWriter,
  putInPlace: (temporary: string) => Promise<void>,
): Promise<void> {
  // The temporary name is random, because the target's name plus a suffix could exceed the length limit.
  const temporary = join(dirname(path), `.talos-tui-${randomUUID()}`);
  const file = await open(temporary, 'wx', 0o600);
  try {
    await writeContent(file);
    await file.sync();
    await file.close();
    await putInPlace(temporary);
  } catch (error) {
    await file.close().catch(() => {});
    await rm(temporary, { force: true });
    throw error;
  }
}

async function renameWithoutOverwrite(temporary: string, path: string): Promise<void> {
  try {
    // Unlike a rename, a link never replaces another file.
    await link(temporary, path);
  } catch (error) {
    if (!noHardLinkErrorCodes.includes((error as NodeJS.ErrnoException).code)) throw error;
    if (await pathExists(path)) throw Object.assign(new Error(`${path} exists`), { code: 'EEXIST' });
    await rename(temporary, path);
    return;
  }
  await rm(temporary);
}

/** A broken symbolic link also counts as existing. */
export async function pathExists(path: string): Promise<boolean> {
  try {
    await lstat(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
