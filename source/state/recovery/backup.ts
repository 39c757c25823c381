import { readdir, rm, stat, statfs } from 'node:fs/promises';
import path from 'node:path';
import { formatBytes } from '../../domain/base/bytes.ts';
import {
  buildBackupFileName,
  buildPreChangeFileName,
  buildUnfinishedFileName,
  getClusterFingerprint,
  type PreChangeSnapshotReason,
  type SnapshotOwner,
} from '../../domain/cluster/etcd/snapshot-names.ts';
import {
  type DatedSnapshot,
  findOutdatedSnapshots,
  isDatedInFuture,
} from '../../domain/cluster/etcd/snapshot-order.ts';
import { type BackupFile, listAbandonedSnapshots, listClusterBackups } from '../../domain/recovery/snapshots.ts';
import type { RunSnapshot } from '../../domain/run/types.ts';
import {
  makePrivateFolderSync,
  pathExistsSync,
  tryReadJson,
  writeTextAtomically,
} from '../../run-step/durable-files.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import { explainError } from '../../text/file-text.ts';
import { readSnapshotRevision } from './etcd-database.ts';
import {
  describeExistingFile,
  describeSnapshotSaveError,
  moveSnapshotIntoPlace,
  type SnapshotFailure,
  type SnapshotJob,
  takeEtcdSnapshot,
  type VerifiedSnapshot,
} from './etcd-snapshot-file.ts';

export interface BackupJob extends Omit<SnapshotJob, 'path'> {
  /** An absolute path to a folder, in which the snapshot is named by date and revision, or to the file itself. */
  readonly target: { readonly folder: string } | { readonly file: string };
  readonly cluster: SnapshotOwner;
  /** The number of this cluster's snapshots to retain in the folder, or null to retain all. */
  readonly keep: number | null;
  /** The kind of change that this snapshot precedes. `keep` counts only snapshots taken before the same kind. */
  readonly before?: PreChangeSnapshotReason | undefined;
  /** Writes an encrypted copy, or is null for no encryption. @throws a file system error. */
  readonly encrypt: ((from: string, to: string, signal: AbortSignal) => Promise<RunSnapshot>) | null;
  /** A folder that only this user can read, so that unencrypted data never reaches the target. */
  readonly privateFolder: string;
  readonly expectedBytes: number | null;
  readonly now: number;
}

export interface CompletedBackup extends VerifiedSnapshot {
  /** The size and hash after decryption, or null if the snapshot is not encrypted. */
  readonly decrypted: Pick<RunSnapshot, 'bytes' | 'sha256'> | null;
  /** The older snapshots that were deleted because of `keep`. */
  readonly deleted: readonly string[];
  /** The snapshots from before etcd was restored or recreated, which are never deleted. */
  readonly earlier: readonly string[];
  /** The snapshots that `keep` ignores because they may be another cluster's. */
  readonly unproven: readonly string[];
  /** Each entry names a file that could not be deleted, and the reason. */
  readonly notDeleted: readonly string[];
}

const getTargetFolder = ({ target }: BackupJob): string =>
  'folder' in target ? target.folder : path.dirname(target.file);

async function removeFiles(folder: string, files: readonly string[]): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const file of files) {
    await rm(path.join(folder, file)).catch((error: Error) => problems.push(`${file}: ${explainError(error)}`));
  }
  return problems;
}

/** Older snapshots are only deleted once the new one has been verified and given its final name. */
async function pruneOldBackups(
  job: BackupJob,
  newest: DatedSnapshot,
): Promise<Pick<CompletedBackup, 'deleted' | 'earlier' | 'unproven' | 'notDeleted'>> {
  const { cluster, keep } = job;
  if (keep === null) return { deleted: [], earlier: [], unproven: [], notDeleted: [] };
  const folder = getTargetFolder(job);
  const others = listClusterBackups(await readdir(folder), cluster).filter(
    ({ kind, file, before }) => kind === 'backup' && before === job.before && file !== newest.file,
  );
  const { expired, earlier } = findOutdatedSnapshots(
    others.filter(({ ownership }) => ownership === 'proven'),
    newest,
    keep,
  );
  const unproven = others.filter(({ ownership }) => ownership !== 'proven').map(({ file }) => file);
  const notDeleted = await removeFiles(folder, expired);
  const deleted = expired.filter((file) => !pathExistsSync(path.join(folder, file)));
  return { deleted, earlier, unproven, notDeleted };
}

async function finalizeBackup(job: BackupJob, plain: VerifiedSnapshot): Promise<CompletedBackup | SnapshotFailure> {
  const { target, cluster, encrypt, now, signal } = job;
  const { info, snapshot } = plain;
  const encrypted = path.join(getTargetFolder(job), `${buildUnfinishedFileName(cluster, now)}.age`);
  try {
    const written = encrypt ? await encrypt(snapshot.path, encrypted, signal) : snapshot;
    const dated = { at: now, revision: info?.revision ?? (await readSnapshotRevision(snapshot.path)) ?? 0 };
    const name = job.before
      ? buildPreChangeFileName(cluster, dated, job.before)
      : buildBackupFileName(cluster, { ...dated, node: job.node }, encrypt !== null);
    const file = 'file' in target ? target.file : path.join(target.folder, name);
    const problem = await moveSnapshotIntoPlace(file, written.path);
    if (problem) return problem;
    const named = { ...written, path: file };
    const decrypted = encrypt && { bytes: snapshot.bytes, sha256: snapshot.sha256 };
    return { snapshot: named, info, decrypted, ...(await pruneOldBackups(job, { ...dated, file: name })) };
  } finally {
    await Promise.all([snapshot.path, encrypted].map((file) => rm(file, { force: true })));
  }
}

/** Node.js and talosctl both pass on the operating system's message. */
const isDiskFullError = (error: unknown): boolean => /no space left|quota exceeded|EDQUOT/i.test(String(error));

/** Describes how much space the snapshot needs, or returns '' if that is unknown. */
async function describeMissingSpace({ expectedBytes, encrypt, privateFolder }: BackupJob, folder: string) {
  if (expectedBytes === null) return '';
  // The plain and the encrypted file briefly exist at the same time.
  const isTwice = encrypt !== null && (await stat(folder)).dev === (await stat(privateFolder)).dev;
  const needed = expectedBytes * (isTwice ? 2 : 1);
  const { bavail, bsize } = await statfs(folder);
  const free = bavail * bsize;
  // Free space is mentioned only if it is too small. With a quota, a write can fail although the disk has room.
  const left = free < needed ? `, and ${formatBytes(free)} are free` : '';
  return `: the snapshot needs about ${formatBytes(needed)}${left}`;
}

/** The folder is at fault, so trying another control plane would not help. */
async function toFolderWriteFailure(job: BackupJob, folder: string, error: unknown): Promise<SnapshotFailure> {
  const { target } = job;
  if (isDiskFullError(error)) {
    return {
      problem: `the disk of ${folder} is full${await describeMissingSpace(job, folder).catch(() => '')}`,
      isRefused: true,
    };
  }
  const failedPath = (error as NodeJS.ErrnoException).path ?? ('file' in target ? target.file : folder);
  return { problem: describeSnapshotSaveError(failedPath, error), isRefused: true };
}

/**
 * Takes an etcd snapshot for a scheduled job, verifies it, encrypts it if requested, and only then deletes the job's
 * older ones. A failure leaves no file and deletes none.
 */
export async function takeBackup(job: BackupJob): Promise<CompletedBackup | SnapshotFailure> {
  const { target, cluster, encrypt, privateFolder, now } = job;
  const folder = getTargetFolder(job);
  const at = encrypt ? privateFolder : folder;
  try {
    if ('file' in target && pathExistsSync(target.file))
      return { problem: describeExistingFile(target.file), isRefused: true };
    for (const privateFolder of new Set([folder, at])) {
      makePrivateFolderSync(privateFolder);
      await removeFiles(privateFolder, listAbandonedSnapshots(await readdir(privateFolder), cluster, now));
    }
    const unfinished = path.join(at, buildUnfinishedFileName(cluster, now));
    removeOnExit(unfinished);
    const taken = await takeEtcdSnapshot({ ...job, path: unfinished });
    if ('snapshot' in taken) return await finalizeBackup(job, taken);
    return 'writeError' in taken ? await toFolderWriteFailure(job, at, taken.writeError) : taken;
  } catch (error) {
    return toFolderWriteFailure(job, folder, error);
  }
}

/** Where and when the newest snapshot was saved. */
export interface NewestBackup {
  readonly path: string;
  /** The time is in ms since the epoch. */
  readonly at: number;
}

type BackupNoteLocation = Pick<BackupJob, 'privateFolder' | 'cluster'>;

/** `name` can be overridden because earlier versions named the note after the cluster. */
const getNotePath = (
  { privateFolder, cluster }: BackupNoteLocation,
  name = getClusterFingerprint(cluster) ?? cluster.name,
): string => path.join(privateFolder, `newest-${name}.json`);

/** Records the newest snapshot for the live view, which does not know the job's folder. @throws a file system error. */
export function saveNewestBackupNote(job: BackupNoteLocation, newest: NewestBackup): void {
  makePrivateFolderSync(job.privateFolder);
  writeTextAtomically(getNotePath(job), JSON.stringify(newest));
}

function readNewestBackupNote(job: BackupNoteLocation): NewestBackup | null {
  const note = tryReadJson(getNotePath(job)) ?? tryReadJson(getNotePath(job, job.cluster.name)) ?? {};
  const { path: noted, at } = note as Partial<NewestBackup>;
  return typeof noted === 'string' && typeof at === 'number' ? { path: noted, at } : null;
}

/**
 * Returns the newest snapshot that still exists, or null. Searches the private folder, where runs save snapshots,
 * and the folder of the last recorded backup, to which a job on another machine may also write.
 */
export async function findNewestBackup(job: BackupNoteLocation, now: number): Promise<NewestBackup | null> {
  const noted = readNewestBackupNote(job);
  const candidates: NewestBackup[] = [];
  for (const folder of new Set([job.privateFolder, ...(noted ? [path.dirname(noted.path)] : [])])) {
    const files = await readdir(folder).catch(() => []);
    if (noted && files.some((file) => path.join(folder, file) === noted.path)) candidates.push(noted);
    // Only a shared folder can have the snapshots of a cluster with the same secrets.
    const isOwn = ({ ownership }: BackupFile): boolean => folder === job.privateFolder || ownership !== 'doubtful';
    const own = listClusterBackups(files, job.cluster).filter(isOwn);
    candidates.push(...own.map(({ file, at }) => ({ path: path.join(folder, file), at })));
  }
  // Snapshots dated in the future are ignored, because they would hide that a backup job has stopped.
  return (
    candidates
      .filter((backup) => !isDatedInFuture(backup, now))
      .toSorted((a, b) => a.at - b.at)
      .at(-1) ?? null
  );
}
