import {
  closeSync,
  constants,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import path from 'node:path';

/** Writes small private files (0600), mostly JSON, that are complete or absent even after a power cut. */

/** This much disk space is reserved for a file before its content is known. */
const reservedFileBytes = 1024;

/** Makes new and renamed entries in the folder survive a power cut. @throws any file system error */
export function syncFolder(folder: string): void {
  const descriptor = openSync(folder, constants.O_RDONLY);
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Creates the folder and its parents with mode 0700. @throws any file system error */
export function makePrivateFolderSync(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

/** A broken symbolic link counts as existing. @throws any file system error */
export function pathExistsSync(file: string): boolean {
  return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
}

/** Loops because a single write may be partial. @throws any file system error */
export function writeAll(descriptor: number, content: Uint8Array, position: number | null = null): void {
  let written = 0;
  while (written < content.length) {
    const at = position === null ? null : position + written;
    written += writeSync(descriptor, content, written, content.length - written, at);
  }
}

/**
 * Reserves space for a small file now, so that it can be written even if the disk fills up. Returns a function, to be
 * called once, that writes the value and moves the file into place.
 * @throws any file system error
 */
export function reserveJsonFile(file: string): (value: unknown) => void {
  const temporary = `${file}.new`;
  // A second writer of the same file fails here.
  const descriptor = openSync(temporary, 'wx', 0o600);
  try {
    writeAll(descriptor, Buffer.alloc(reservedFileBytes, ' '), 0);
    fsyncSync(descriptor);
  } catch (error) {
    closeSync(descriptor);
    rmSync(temporary, { force: true });
    throw error;
  }
  return (value) => {
    try {
      // The remaining padding is harmless, because JSON allows trailing spaces.
      writeAll(descriptor, Buffer.from(JSON.stringify(value)), 0);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    renameSync(temporary, file);
    syncFolder(path.dirname(file));
  };
}

/** @throws any file system error */
export function writeJsonAtomically(file: string, value: unknown): void {
  reserveJsonFile(file)(value);
}

/** Replaces the file with text of any length. @throws any file system error */
export function writeTextAtomically(file: string, text: string): void {
  const temporary = `${file}.new`;
  // The path is cleared first, as it may hold a file left by a killed process, or a link that someone planted.
  rmSync(temporary, { force: true });
  const descriptor = openSync(temporary, 'wx', 0o600);
  try {
    writeAll(descriptor, Buffer.from(text));
    fsyncSync(descriptor);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  } finally {
    closeSync(descriptor);
  }
  renameSync(temporary, file);
  syncFolder(path.dirname(file));
}

/** Returns the unvalidated content, or null if the file is missing or is not JSON. */
export function tryReadJson(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}

/** Returns false if the file is gone because another process moved it first. @throws other file system errors */
export function moveFile(from: string, to: string): boolean {
  try {
    renameSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
  syncFolder(path.dirname(to));
  return true;
}
