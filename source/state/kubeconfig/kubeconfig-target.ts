import { constants } from 'node:fs';
import { type FileHandle, lstat, open, realpath, rm } from 'node:fs/promises';
import path from 'node:path';
import { makePrivateFolderSync, syncFolder } from '../../run-step/durable-files.ts';
import { decodeText } from '../../text/decode.ts';
import { AppError } from '../../text/errors.ts';

export interface KubeconfigTarget {
  /** The real path, which differs from the entered one if that is a symbolic link. */
  readonly path: string;
  /** Null if the file does not exist. */
  readonly text: string | null;
  /** The raw content for the backup, since the file may be UTF-16. It is empty if the file does not exist. */
  readonly bytes: Uint8Array;
  readonly owner: { readonly uid: number; readonly gid: number } | null;
}

/** Writes files atomically and readable only by their owner (see config/private-file.ts). */
export interface AtomicFileWriters {
  readonly createFile: (path: string, fill: (file: FileHandle) => Promise<void>) => Promise<void>;
  readonly replaceFile: (path: string, fill: (file: FileHandle) => Promise<void>) => Promise<void>;
  /** Saves the old content in the state folder, and returns the path of the copy. */
  readonly saveBackup: (original: string, content: Uint8Array) => Promise<string>;
}

/** This is enough for hundreds of clusters. */
export const maxKubeconfigBytes = 4 * 1024 * 1024;

const chooseOtherFileHint = 'the file was not changed; choose another one';

function createFileError(message: string, hint: string = chooseOtherFileHint): AppError {
  return new AppError('configuration', message, hint);
}

/** Returns null if nothing exists at the path. */
async function resolveRealPath(filePath: string): Promise<string | null> {
  try {
    const stats = await lstat(filePath);
    if (!stats.isSymbolicLink()) return filePath;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  try {
    return await realpath(filePath);
  } catch {
    throw createFileError('the file is a broken symbolic link');
  }
}

function decodeFileText(bytes: Uint8Array): string {
  const decoded = decodeText(bytes);
  if ('text' in decoded) return decoded.text;
  throw createFileError(`the existing file cannot be read: ${decoded.problem}`);
}

/**
 * Reads the existing file. Symbolic links are followed, because people often keep these files elsewhere.
 * @throws AppError `configuration` if it is not a regular file or is too large, or a file system error.
 */
export async function readTargetFile(filePath: string): Promise<KubeconfigTarget> {
  const realPath = await resolveRealPath(filePath);
  if (realPath === null) return { path: filePath, text: null, bytes: new Uint8Array(), owner: null };
  // O_NONBLOCK is needed because opening a pipe would otherwise wait for its other end.
  const file = await open(realPath, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW);
  try {
    const stats = await file.stat();
    const { uid, gid, size } = stats;
    if (stats.isDirectory()) throw createFileError('the path is a directory', 'choose a file in it');
    if (!stats.isFile()) throw createFileError('the path is not a regular file');
    if (size > maxKubeconfigBytes) throw createFileError('the existing file is larger than 4 MiB');
    const bytes = await file.readFile();
    return { path: realPath, text: decodeFileText(bytes), bytes, owner: { uid, gid } };
  } finally {
    await file.close();
  }
}

/** Locks the file in the same way as kubectl and similar tools (client-go, `lockFile` in tools/clientcmd). */
async function withKubectlLock<T>(file: string, work: () => Promise<T>): Promise<T> {
  const lock = `${file}.lock`;
  try {
    await (await open(lock, 'wx', 0o600)).close();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    const hint = `try again; if no kubectl is running, remove ${lock}`;
    throw createFileError('another program is changing this file', hint);
  }
  try {
    return await work();
  } finally {
    await rm(lock, { force: true });
  }
}

/** @throws a file system error if the file belonged to another user and that owner cannot be restored. */
async function writeWithOwner(file: FileHandle, content: string, owner: KubeconfigTarget['owner']): Promise<void> {
  await file.writeFile(content);
  const own = await file.stat();
  if (owner && owner.uid !== own.uid) await file.chown(owner.uid, owner.gid);
}

export interface TargetWriteOptions {
  readonly writers: AtomicFileWriters;
  readonly needsBackup: boolean;
}

/**
 * Replaces the file atomically, and returns the path of the backup or null if there is none.
 * @throws AppError `configuration` if the file has changed since it was read, or a file system error.
 */
export async function writeTargetFile(
  target: KubeconfigTarget,
  text: string,
  { writers, needsBackup }: TargetWriteOptions,
): Promise<string | null> {
  const folder = path.dirname(target.path);
  makePrivateFolderSync(folder);
  return withKubectlLock(target.path, async () => {
    const now = await readTargetFile(target.path);
    if (now.text !== target.text) {
      throw createFileError('the file has changed since it was checked', 'the file was not changed; check it again');
    }
    const isNew = target.text === null;
    const backup = needsBackup && !isNew ? await writers.saveBackup(target.path, target.bytes) : null;
    const put = isNew ? writers.createFile : writers.replaceFile;
    await put(target.path, (file) => writeWithOwner(file, text, target.owner));
    syncFolder(folder);
    return backup;
  });
}
