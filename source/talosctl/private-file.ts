import { closeSync, fstatSync, mkdirSync, mkdtempSync, readSync, writeSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import path from 'node:path';
import { configDescriptorPath } from '../domain/apply/change.ts';
import type { Failure } from '../domain/base/failure.ts';
import { getXdgStateFolder } from '../text/user-folders.ts';
import { removeOnExit } from './cleanup-guard.ts';
import { listMemoryFolders, tryOpenUnlinkedFile } from './unlinked-file.ts';

/** A child process opens the file by this path, which is its file descriptor 3. */
export const privateFileChildPath = configDescriptorPath;

/** A kubeconfig takes only a few kB. */
export const maxWrittenFileBytes = 1024 * 1024;

export const fileLimitFailure: Failure = {
  kind: 'output-limit',
  message: `talosctl wrote a file of more than ${maxWrittenFileBytes / 1024 / 1024} MiB`,
  hint: null,
};
const sizeCheckIntervalMs = 200;

/**
 * A file that only the child process can read, at the path `privateFileChildPath`.
 * Returns null if no folder is writable.
 * @throws the file system's error if the text does not fit
 */
export function openPrivateInput(text: string) {
  const descriptor = tryOpenUnlinkedFile();
  if (descriptor === null) return null;
  /** This can be called as soon as the child has started, because the child has its own descriptor. */
  const close = (): void => closeSync(descriptor);
  const bytes = Buffer.from(text);
  try {
    // Positional writes leave the file offset at 0, so the child reads from the start.
    for (let at = 0; at < bytes.length;) at += writeSync(descriptor, bytes, at, bytes.length - at, at);
  } catch (error) {
    close();
    throw error;
  }
  return { descriptor, close };
}

/**
 * A file that a child process can write to. It is unlinked, so no other process can open it.
 * Opens an unlinked file for secret output that must go to a file. Returns null if no folder is writable.
 */
export function openPrivateOutputFile() {
  const descriptor = tryOpenUnlinkedFile();
  if (descriptor === null) return null;
  const overflow = new AbortController();
  const watch = setInterval(() => {
    if (fstatSync(descriptor).size > maxWrittenFileBytes) overflow.abort();
  }, sizeCheckIntervalMs);
  return {
    descriptor,
    /** This aborts when the file grows beyond the size limit. */
    overflow: overflow.signal,
    /** Returns the file's content, or null if it exceeds the size limit. */
    read(): string | null {
      const { size } = fstatSync(descriptor);
      if (size > maxWrittenFileBytes) return null;
      const bytes = Buffer.alloc(size);
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, size, 0));
    },
    close(): void {
      clearInterval(watch);
      closeSync(descriptor);
    },
  };
}

/** Only the current user can access a folder that mkdtemp creates. */
function createPrivateFolder(): string {
  for (const parent of listMemoryFolders()) {
    try {
      return mkdtempSync(path.join(parent, 'talos-tui-'));
    } catch {
      // The folder does not exist, or belongs to another user.
    }
  }
  const parent = path.join(getXdgStateFolder({ environment: process.env, homeDirectory: homedir() }), 'tmp');
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  return mkdtempSync(path.join(parent, 'talos-tui-'));
}

/**
 * Creates a private folder for secrets: in memory, or else in the state folder, because TMPDIR may be anywhere. It is
 * removed when we exit, even if we are killed.
 * @throws the file system's error
 */
export function makeTemporaryFolder(): string {
  const folder = createPrivateFolder();
  removeOnExit(folder);
  return folder;
}

/**
 * Runs `use` with a folder that only this user can read. It is removed afterwards, even if we are killed.
 * @throws the file system's error if the folder cannot be created, and whatever `use` throws
 */
export async function withPrivateFolder<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = makeTemporaryFolder();
  try {
    return await use(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Writes a secret text to a file for talosctl to read, and removes the file after `use`. */
export const withPrivateFile = <T>(name: string, text: string, use: (file: string) => Promise<T>): Promise<T> =>
  withPrivateFolder(async (folder) => {
    const file = path.join(folder, name);
    await writeFile(file, text, { mode: 0o600, flag: 'wx' });
    return use(file);
  });
