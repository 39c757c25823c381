import { randomUUID } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { configurationFile } from '../domain/apply/change.ts';
import { guardFolder } from './guard.ts';

/** How a child calls the file: its file descriptor 3, the first after the standard streams. */
export const fileArgument = configurationFile;

/** A kubeconfig has some kB. In bytes. */
const limit = 1024 * 1024;
/** How often the file's size is looked at while the child runs, in ms. */
const lookMs = 200;

/** A file that a child may write to and nobody else can open: it has no name any more. */
interface PrivateFile {
  readonly descriptor: number;
  /** Aborted when more was written than is read. */
  readonly overflow: AbortSignal;
  /** What was written; null when it is too much. */
  read(): string | null;
  close(): void;
}

/** In memory rather than on a disk, where there is such a place. */
function privatePlaces(): readonly string[] {
  const runtime = process.env.XDG_RUNTIME_DIR;
  return [...(runtime && path.isAbsolute(runtime) ? [runtime] : []), '/dev/shm', tmpdir()];
}

function openNameless(folder: string): number {
  const name = path.join(folder, `talos-tui-${randomUUID()}`);
  const descriptor = openSync(name, 'wx+', 0o600);
  try {
    unlinkSync(name);
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
  return descriptor;
}

function openSomewhere(): number | null {
  for (const folder of privatePlaces()) {
    try {
      return openNameless(folder);
    } catch {
      // It does not exist, or belongs to another user.
    }
  }
  return null;
}

/** A text for a child to read as `fileArgument`. Nobody else can. */
interface PrivateInput {
  readonly descriptor: number;
  /** As soon as the child has been started: it has the file open itself. */
  close(): void;
}

/** Null when no folder can be written to. @throws what the file system says if the text does not fit */
export function openPrivateInput(text: string): PrivateInput | null {
  const descriptor = openSomewhere();
  if (descriptor === null) return null;
  const close = (): void => closeSync(descriptor);
  const bytes = Buffer.from(text);
  try {
    // Written by position: the child begins to read at the start.
    for (let at = 0; at < bytes.length; ) at += writeSync(descriptor, bytes, at, bytes.length - at, at);
  } catch (error) {
    close();
    throw error;
  }
  return { descriptor, close };
}

/** For what only a file can take, though it may stand in none. Null when no folder can be written to. */
export function openPrivateFile(): PrivateFile | null {
  const descriptor = openSomewhere();
  if (descriptor === null) return null;
  const overflow = new AbortController();
  const watch = setInterval(() => {
    if (fstatSync(descriptor).size > limit) overflow.abort();
  }, lookMs);
  return {
    descriptor,
    overflow: overflow.signal,
    read() {
      const { size } = fstatSync(descriptor);
      if (size > limit) return null;
      const bytes = Buffer.alloc(size);
      return bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, size, 0));
    },
    close() {
      clearInterval(watch);
      closeSync(descriptor);
    },
  };
}

async function makeFolder(): Promise<string> {
  let why: unknown;
  for (const place of privatePlaces()) {
    try {
      // Only its user may look into it.
      return await mkdtemp(path.join(place, 'talos-tui-'));
    } catch (error) {
      why = error;
    }
  }
  throw why;
}

/**
 * Has a folder for what programs write with secrets in it: nobody else can read it, and it is gone afterwards, also when we are
 * killed.
 *
 * @throws what the file system says if there is no place for it, and what `use` throws
 */
export async function inPrivateFolder<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = await makeFolder();
  guardFolder(folder);
  try {
    return await use(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Writes a secret text for talosctl to read; the file is gone after its use. */
export const withPrivateFile = <T>(name: string, text: string, use: (file: string) => Promise<T>): Promise<T> =>
  inPrivateFolder(async (folder) => {
    const file = path.join(folder, name);
    await writeFile(file, text, { mode: 0o600, flag: 'wx' });
    return use(file);
  });
