import { createHash, randomUUID } from 'node:crypto';
import { linkSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { makePrivateFolderSync, syncFolder, tryReadJson, writeJsonAtomically } from '../../run-step/durable-files.ts';
import {
  getProcessIdentity,
  getProcessStatus,
  type ProcessIdentity,
  parseProcessIdentity,
} from '../../run-step/process-identity.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeText } from '../../text/sanitize.ts';

/** This lock guards changes to a cluster, on this machine and wherever the state directory is shared. */
export type ClusterLock =
  | { readonly kind: 'ours'; readonly release: () => void }
  /** `text` describes the holder in a sentence. */
  | { readonly kind: 'taken'; readonly by: ProcessIdentity | null; readonly text: string };

/**
 * A lock is a series of numbered files. The highest-numbered file holds the lock until its process is gone or it
 * says `released`. A new owner creates the next number, which only one process can do, and removes the lower ones.
 * The highest file is never removed, so a process with an outdated view cannot take a lock that is now another's.
 */
interface LockFiles {
  readonly folder: string;
  readonly file: (number: number) => string;
  readonly numbers: () => readonly number[];
}

function openLockFiles(stateFolder: string, clusterId: string): LockFiles {
  const folder = path.join(stateFolder, 'locks');
  makePrivateFolderSync(folder);
  // The cluster ID is hashed because it is external data, and may be any text of any length.
  const name = createHash('sha256').update(clusterId).digest('hex').slice(0, 32);
  return {
    folder,
    file: (number) => path.join(folder, `${name}.${number}`),
    numbers: () =>
      readdirSync(folder)
        .filter((file) => file.startsWith(`${name}.`) && /\.\d+$/.test(file))
        .map((file) => Number(file.slice(name.length + 1))),
  };
}

const getHighestLockNumber = (files: LockFiles): number => Math.max(0, ...files.numbers());

function findLockHolder(files: LockFiles, number: number): Extract<ClusterLock, { kind: 'taken' }> | null {
  if (number === 0) return null;
  const content = tryReadJson(files.file(number)) as { released?: unknown; since?: unknown } | null;
  if (content?.released === true) return null;
  const by = parseProcessIdentity(content);
  const file = files.file(number);
  if (by === null) return { kind: 'taken', by, text: `${file} is damaged; remove it while no talos-tui is running` };
  const presence = getProcessStatus(by);
  if (presence === 'gone') return null;
  const time = typeof content?.since === 'string' ? content.since.slice(0, 16).replace('T', ' ') : null;
  const since = time === null ? '' : `, since ${time} UTC`;
  // The text after the slash only distinguishes machines that share a host name.
  const holder = `talos-tui with pid ${by.pid} on ${by.host.split('/', 1)[0]}`;
  const remoteHint = `; it runs on another machine: once it is gone, remove ${file}`;
  const message = sanitizeText(
    `${holder} is already changing this cluster${since}${presence === 'elsewhere' ? remoteHint : ''}`,
  );
  return { kind: 'taken', by, text: message };
}

export function isLockedByOtherProcess(stateFolder: string, clusterId: string): boolean {
  const files = openLockFiles(stateFolder, clusterId);
  const by = findLockHolder(files, getHighestLockNumber(files))?.by;
  return by != null && by.pid !== process.pid;
}

/** Returns false if another process has created this number first. */
function tryClaimNumber(files: LockFiles, number: number, content: unknown): boolean {
  const temporary = path.join(files.folder, `.${randomUUID()}`);
  writeJsonAtomically(temporary, content);
  try {
    // Unlike a rename, a hard link never replaces an existing file, and its content is complete at once.
    linkSync(temporary, files.file(number));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
  syncFolder(files.folder);
  return getHighestLockNumber(files) === number;
}

/**
 * Makes this process the only one that changes the cluster, taking over the lock of a dead process. `now` is in ms
 * since the epoch.
 * @throws AppError if the lock cannot be written, in which case nothing may be changed
 */
export function lockCluster(stateFolder: string, clusterId: string, now: number): ClusterLock {
  try {
    return acquireLock(openLockFiles(stateFolder, clusterId), now);
  } catch (error) {
    const message = `cannot write a lock in ${stateFolder}: ${explainError(error)}`;
    throw new AppError('other', message, 'Without it two runs could change the cluster at once.', error);
  }
}

function acquireLock(files: LockFiles, now: number): ClusterLock {
  const last = getHighestLockNumber(files);
  const held = findLockHolder(files, last);
  if (held !== null) return held;
  const number = last + 1;
  const content = { ...getProcessIdentity(process.pid), since: new Date(now).toISOString() };
  // If another process won the race, the next attempt finds out which one.
  if (!tryClaimNumber(files, number, content)) return acquireLock(files, now);
  for (const lower of files.numbers().filter((other) => other < number)) rmSync(files.file(lower), { force: true });
  return { kind: 'ours', release: () => writeJsonAtomically(files.file(number), { released: true }) };
}
