import { createHash, randomUUID } from 'node:crypto';
import { linkSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { makePrivateFolderSync, readJson, syncFolder, writeJson } from '../../run-step/durable.ts';
import { type ProcessIdentity, presenceOf, processIdentityOf, toIdentity } from '../../run-step/process-identity.ts';
import { AppError } from '../../text/errors.ts';
import { whyFailed } from '../../text/file-words.ts';
import { sanitizeText } from '../../text/sanitize.ts';

/** The lock for changing a cluster. It works on this machine, and wherever the state directory is shared. */
export type ClusterLock =
  | { readonly kind: 'ours'; readonly release: () => void }
  /** `words` describes the holder in a sentence. */
  | { readonly kind: 'taken'; readonly by: ProcessIdentity | null; readonly words: string };

/**
 * A lock is a row of numbered files: the highest one holds, until its process is gone or it says `released`. A new
 * owner makes the next number, which only one can, and clears away the lower ones. The highest is never removed: so
 * nobody who has looked too early can take what was given to somebody else meanwhile.
 */
interface Row {
  readonly folder: string;
  readonly file: (number: number) => string;
  /** 0 when there is none. */
  readonly numbers: () => readonly number[];
}

function rowOf(stateFolder: string, clusterId: string): Row {
  const folder = path.join(stateFolder, 'locks');
  makePrivateFolderSync(folder);
  // The cluster id is external data: any text of any length.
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

const highest = (row: Row): number => Math.max(0, ...row.numbers());

/** Who holds the lock of the highest number; null if nobody does. */
function holds(row: Row, number: number): Extract<ClusterLock, { kind: 'taken' }> | null {
  if (number === 0) return null;
  const content = readJson(row.file(number)) as { released?: unknown; since?: unknown } | null;
  if (content?.released === true) return null;
  const by = toIdentity(content);
  const file = row.file(number);
  if (by === null) return { kind: 'taken', by, words: `${file} is damaged; remove it while no talos-tui is running` };
  const presence = presenceOf(by);
  if (presence === 'gone') return null;
  const time = typeof content?.since === 'string' ? content.since.slice(0, 16).replace('T', ' ') : null;
  const since = time === null ? '' : `, since ${time} UTC`;
  // What follows the name of the machine only tells it from others with this name.
  const holder = `talos-tui with pid ${by.pid} on ${by.host.split('/', 1)[0]}`;
  const away = `; it runs on another machine: once it is gone, remove ${file}`;
  const words = sanitizeText(
    `${holder} is already changing this cluster${since}${presence === 'elsewhere' ? away : ''}`,
  );
  return { kind: 'taken', by, words };
}

/** Whether another process holds the lock of this cluster. */
export function isTaken(stateFolder: string, clusterId: string): boolean {
  const row = rowOf(stateFolder, clusterId);
  const by = holds(row, highest(row))?.by;
  return by != null && by.pid !== process.pid;
}

/** @returns false when somebody else has made this number first */
function claim(row: Row, number: number, content: unknown): boolean {
  const temporary = path.join(row.folder, `.${randomUUID()}`);
  writeJson(temporary, content);
  try {
    // Unlike a renaming, a link never takes the place of another file; and it is whole at once.
    linkSync(temporary, row.file(number));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
  syncFolder(row.folder);
  return highest(row) === number;
}

/**
 * Makes this process the only one that changes the cluster. Takes over the lock of a dead process.
 *
 * @param now in ms since 1970
 * @throws AppError when locks cannot be kept there; nothing may be changed then
 */
export function lockCluster(stateFolder: string, clusterId: string, now: number): ClusterLock {
  try {
    return take(rowOf(stateFolder, clusterId), now);
  } catch (error) {
    const words = `cannot write a lock in ${stateFolder}: ${whyFailed(error)}`;
    throw new AppError('other', words, 'Without it two runs could change the cluster at once.', error);
  }
}

function take(row: Row, now: number): ClusterLock {
  const last = highest(row);
  const held = holds(row, last);
  if (held !== null) return held;
  const number = last + 1;
  const content = { ...processIdentityOf(process.pid), since: new Date(now).toISOString() };
  // Lost the race; the next try shows the winner.
  if (!claim(row, number, content)) return take(row, now);
  for (const lower of row.numbers().filter((other) => other < number)) rmSync(row.file(lower), { force: true });
  return { kind: 'ours', release: () => writeJson(row.file(number), { released: true }) };
}
