import { closeSync, fstatSync, readSync, writeSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { configDescriptorPath } from '../domain/apply/change.ts';
import { removeFolderOnExit } from './cleanup-guard.ts';
import { listTempFolders, tryOpenUnlinkedFile } from './unlinked-file.ts';

/** A child process opens the file by this path, which is its file descriptor 3. */
export const privateFileChildPath = configDescriptorPath;

/** A kubeconfig takes only a few kB. */
const maxFileBytes = 1024 * 1024;
const sizeCheckIntervalMs = 200;

/** A file that a child process can write to. It is unlinked, so no other process can open it. */
interface PrivateOutputFile {
  readonly descriptor: number;
  /** This aborts when the file grows beyond the size limit. */
  readonly overflow: AbortSignal;
  /** Returns the file's content, or null if it exceeds the size limit. */
  read(): string | null;
  close(): void;
}

/** A file that only the child process can read, at the path `privateFileChildPath`. */
interface PrivateInput {
  readonly descriptor: number;
  /** This can be called as soon as the child has started, because the child has its own descriptor. */
  close(): void;
}

/**
 * Returns null if no folder is writable.
 * @throws the file system's error if the text does not fit
 */
export function openPrivateInput(text: string): PrivateInput | null {
  const descriptor = tryOpenUnlinkedFile();
  if (descriptor === null) return null;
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

/** Opens an unlinked file for secret output that must go to a file. Returns null if no folder is writable. */
export function openPrivateOutputFile(): PrivateOutputFile | null {
  const descriptor = tryOpenUnlinkedFile();
  if (descriptor === null) return null;
  const overflow = new AbortController();
  const watch = setInterval(() => {
    if (fstatSync(descriptor).size > maxFileBytes) overflow.abort();
  }, sizeCheckIntervalMs);
  return {
    descriptor,
    overflow: overflow.signal,
    read() {
      const { size } = fstatSync(descriptor);
      if (size > maxFileBytes) return null;
      const bytes = Buffer.alloc(size);
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, size, 0));
    },
    close() {
      clearInterval(watch);
      closeSync(descriptor);
    },
  };
}

async function createPrivateFolder(): Promise<string> {
  let lastError: unknown;
  for (const parent of listTempFolders()) {
    try {
      // Only the current user can access a folder that mkdtemp creates.
      return await mkdtemp(path.join(parent, 'talos-tui-'));
    } catch (error) {
      lastError = error;
    }
  }
  throw lastError;
}

/**
 * Runs `use` with a folder that only this user can read. It is removed afterwards, even if we are killed.
 * @throws the file system's error if the folder cannot be created, and whatever `use` throws
 */
export async function withPrivateFolder<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = await createPrivateFolder();
  removeFolderOnExit(folder);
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
