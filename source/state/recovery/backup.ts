import { readdir, rm, stat, statfs } from 'node:fs/promises';
import path from 'node:path';
import { bytesText } from '../../domain/bytes.ts';
import { abandoned, backupsOf } from '../../domain/recovery/snapshots.ts';
import type { RunSnapshot } from '../../domain/run/types.ts';
import {
  backupName,
  fingerprintOf,
  occasionName,
  type SnapshotOccasion,
  type SnapshotOwner,
  unfinishedName,
} from '../../domain/snapshot-names.ts';
import { type DatedSnapshot, isInFuture, outdated } from '../../domain/snapshot-order.ts';
import { isThereSync, makePrivateFolderSync, readJson, writeText } from '../../run-step/durable.ts';
import { whyFailed } from '../../text/file-words.ts';
import { revisionOf } from '../etcd-database.ts';
import {
  alreadyThere,
  cannotBeKept,
  keepSnapshot as giveName,
  type NotTaken,
  type SnapshotJob,
  takeSnapshot,
  type VerifiedSnapshot,
} from '../snapshot-file.ts';

export interface BackupJob extends Omit<SnapshotJob, 'path'> {
  /** Absolute: a folder, where the snapshot gets a name with date and revision; or the file itself. */
  readonly target: { readonly folder: string } | { readonly file: string };
  readonly cluster: SnapshotOwner;
  /** How many snapshots of this cluster stay in the folder; null: all. */
  readonly keep: number | null;
  /** The change that it is saved for. `keep` counts only the snapshots of the same occasion. */
  readonly before?: SnapshotOccasion | undefined;
  /** Writes an encrypted copy; null: it is not encrypted. @throws what the file system says */
  readonly encrypt: ((from: string, to: string, signal: AbortSignal) => Promise<RunSnapshot>) | null;
  /** Private to this user: what is not encrypted yet does not reach the target. */
  readonly privateFolder: string;
  /** How large the database is; null if unknown. */
  readonly expectedBytes: number | null;
  readonly now: number;
}

export interface TakenBackup extends VerifiedSnapshot {
  /** What it is after decryption; null if it is not encrypted. */
  readonly decrypted: Pick<RunSnapshot, 'bytes' | 'sha256'> | null;
  /** Older ones that `keep` has deleted. */
  readonly deleted: readonly string[];
  /** Older ones from before etcd was restored or created again, which are never deleted. */
  readonly earlier: readonly string[];
  /** Those that `keep` leaves alone, because only the name of the cluster matches. */
  readonly unproven: readonly string[];
  /** What could not be deleted, and why. */
  readonly notDeleted: readonly string[];
}

const folderOf = ({ target }: BackupJob): string => ('folder' in target ? target.folder : path.dirname(target.file));

async function removeAll(folder: string, files: readonly string[]): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const file of files) {
    await rm(path.join(folder, file)).catch((error: Error) => problems.push(`${file}: ${whyFailed(error)}`));
  }
  return problems;
}

/** Deletes older snapshots: only now, because the new one is verified and has its name. */
async function tidy(
  job: BackupJob,
  newest: DatedSnapshot,
): Promise<Pick<TakenBackup, 'deleted' | 'earlier' | 'unproven' | 'notDeleted'>> {
  const { cluster, keep } = job;
  if (keep === null) return { deleted: [], earlier: [], unproven: [], notDeleted: [] };
  const folder = folderOf(job);
  const others = backupsOf(await readdir(folder), cluster).filter(
    ({ kind, file, before }) => kind === 'backup' && before === job.before && file !== newest.file,
  );
  const { expired, earlier } = outdated(
    others.filter(({ isProven }) => isProven),
    newest,
    keep,
  );
  const unproven = others.filter(({ isProven }) => !isProven).map(({ file }) => file);
  const notDeleted = await removeAll(folder, expired);
  const deleted = expired.filter((file) => !isThereSync(path.join(folder, file)));
  return { deleted, earlier, unproven, notDeleted };
}

async function finished(job: BackupJob, plain: VerifiedSnapshot): Promise<TakenBackup | NotTaken> {
  const { target, cluster, encrypt, now, signal } = job;
  const { info, snapshot } = plain;
  const encrypted = path.join(folderOf(job), `${unfinishedName(cluster, now)}.age`);
  try {
    const written = encrypt ? await encrypt(snapshot.path, encrypted, signal) : snapshot;
    const dated = { at: now, revision: info?.revision ?? (await revisionOf(snapshot.path)) ?? 0 };
    const name = job.before ? occasionName(cluster, dated, job.before) : backupName(cluster, dated, encrypt !== null);
    const file = 'file' in target ? target.file : path.join(target.folder, name);
    const problem = await giveName(file, written.path);
    if (problem) return problem;
    const named = { ...written, path: file };
    const decrypted = encrypt && { bytes: snapshot.bytes, sha256: snapshot.sha256 };
    return { snapshot: named, info, decrypted, ...(await tidy(job, { ...dated, file: name })) };
  } finally {
    await Promise.all([snapshot.path, encrypted].map((file) => rm(file, { force: true })));
  }
}

/** In the words of Node.js and of talosctl, which are those of the operating system. */
const isFull = (error: unknown): boolean => /no space left|quota exceeded|EDQUOT/i.test(String(error));

/** What is missing on a full disk; nothing if that is unknown. */
async function missingSpace({ expectedBytes, encrypt, privateFolder }: BackupJob, folder: string) {
  if (expectedBytes === null) return '';
  // For a moment, both files are there.
  const isTwice = encrypt !== null && (await stat(folder)).dev === (await stat(privateFolder)).dev;
  const needed = expectedBytes * (isTwice ? 2 : 1);
  const { bavail, bsize } = await statfs(folder);
  const free = bavail * bsize;
  // A quota leaves space that cannot be used.
  const left = free < needed ? `, and ${bytesText(free)} are free` : '';
  return `: the snapshot needs about ${bytesText(needed)}${left}`;
}

/** Nothing can be saved in this folder, from whatever control plane. */
async function notHere(job: BackupJob, folder: string, error: unknown): Promise<NotTaken> {
  const { target } = job;
  if (isFull(error)) {
    return {
      problem: `the disk of ${folder} is full${await missingSpace(job, folder).catch(() => '')}`,
      isRefused: true,
    };
  }
  const place = (error as NodeJS.ErrnoException).path ?? ('file' in target ? target.file : folder);
  return { problem: cannotBeKept(place, error), isRefused: true };
}

/**
 * Takes a snapshot of etcd for a scheduled job: verifies it, then encrypts it if wanted, and only then deletes older ones of
 * its own. A failed one leaves no file, and deletes none.
 */
export async function takeBackup(job: BackupJob): Promise<TakenBackup | NotTaken> {
  const { target, cluster, encrypt, privateFolder, now } = job;
  const folder = folderOf(job);
  const at = encrypt ? privateFolder : folder;
  try {
    if ('file' in target && isThereSync(target.file)) return { problem: alreadyThere(target.file), isRefused: true };
    for (const one of new Set([folder, at])) {
      makePrivateFolderSync(one);
      await removeAll(one, abandoned(await readdir(one), cluster, now));
    }
    const taken = await takeSnapshot({ ...job, path: path.join(at, unfinishedName(cluster, now)) });
    if ('snapshot' in taken) return await finished(job, taken);
    return 'writeError' in taken ? await notHere(job, at, taken.writeError) : taken;
  } catch (error) {
    return notHere(job, folder, error);
  }
}

/** Where and when the newest snapshot was saved. */
export interface NewestBackup {
  readonly path: string;
  /** In ms since the epoch. */
  readonly at: number;
}

type NotePlace = Pick<BackupJob, 'privateFolder' | 'cluster'>;

/** Earlier versions named the note after the cluster. */
const noteOf = ({ privateFolder, cluster }: NotePlace, name = fingerprintOf(cluster) ?? cluster.name): string =>
  path.join(privateFolder, `newest-${name}.json`);

/** Notes it for the live view, which does not know where jobs save theirs. @throws what the file system says */
export function noteNewest(job: NotePlace, newest: NewestBackup): void {
  makePrivateFolderSync(job.privateFolder);
  writeText(noteOf(job), JSON.stringify(newest));
}

function readNote(job: NotePlace): NewestBackup | null {
  const note = readJson(noteOf(job)) ?? readJson(noteOf(job, job.cluster.name)) ?? {};
  const { path: noted, at } = note as Partial<NewestBackup>;
  return typeof noted === 'string' && typeof at === 'number' ? { path: noted, at } : null;
}

/**
 * The newest snapshot that is still there; null if none is known. Runs save theirs in the private folder, and a job on another
 * machine may write to the folder of the noted one.
 */
export async function findNewest(job: NotePlace, now: number): Promise<NewestBackup | null> {
  const noted = readNote(job);
  const found: NewestBackup[] = [];
  for (const folder of new Set([job.privateFolder, ...(noted ? [path.dirname(noted.path)] : [])])) {
    const files = await readdir(folder).catch(() => []);
    if (noted && files.some((file) => path.join(folder, file) === noted.path)) found.push(noted);
    found.push(...backupsOf(files, job.cluster).map(({ file, at }) => ({ path: path.join(folder, file), at })));
  }
  // A date in the future would hide a job that has stopped.
  return (
    found
      .filter((one) => !isInFuture(one, now))
      .toSorted((a, b) => a.at - b.at)
      .at(-1) ?? null
  );
}
