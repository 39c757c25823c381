import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync } from 'node:fs';
import { link, open, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { minuteMs } from '../../domain/base/duration.ts';
import type { RunSnapshot } from '../../domain/run/types.ts';
import { pathExistsSync, syncFolder } from '../../run-step/durable-files.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import type { Reading, RequestOptions } from '../../talosctl/reading.ts';
import type { SavedSnapshot, SnapshotInfo } from '../../talosctl/run-client.ts';
import { explainError } from '../../text/file-text.ts';
import { type DatabaseIntegrity, inspectEtcdDatabase } from './etcd-database.ts';

const snapshotTimeoutMs = 10 * minuteMs;

/** etcd appends the SHA-256 of the database, so that a snapshot can be verified before a restore. */
const checksumBytes = 32;

/** A database's size is a multiple of this. talosctl makes the same check (cmd/talos/etcd.go). */
const pageBytes = 512;

export interface SnapshotJob {
  /** The control plane to take the snapshot from, as passed to `-n`. */
  readonly node: string;
  /** The path is absolute. */
  readonly path: string;
  readonly signal: AbortSignal;
  take(path: string, limits: Pick<RequestOptions, 'timeoutMs' | 'signal'>): Promise<Reading<SavedSnapshot>>;
}

export interface VerifiedSnapshot {
  readonly snapshot: RunSnapshot;
  /** What talosctl reported about the snapshot, or null if it reported nothing. */
  readonly info: SnapshotInfo | null;
}

export interface SnapshotFailure {
  readonly problem: string;
  /** Set if the problem is the target path rather than the cluster. */
  readonly isRefused?: true;
  /** Set if this computer could not write the file. */
  readonly writeError?: unknown;
  /** talosctl's error, if the node sent no snapshot. */
  readonly nodeError?: string;
}

/** Creates the folder if needed, private to the user. Returns the reason the path is unusable, or null. */
async function prepareSnapshotPath(file: string, unverified: string): Promise<string | null> {
  try {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    if (pathExistsSync(file)) return describeExistingFile(file);
    if (pathExistsSync(unverified)) {
      return `${unverified} exists: another snapshot is in progress, or one was interrupted`;
    }
    return null;
  } catch (error) {
    return describeSnapshotSaveError(file, error);
  }
}

export function describeExistingFile(file: string): string {
  return `the file already exists: ${file}`;
}

export function describeSnapshotSaveError(file: string, error: unknown): string {
  return `the etcd snapshot ${file} cannot be saved: ${explainError(error)}`;
}

/** Makes the file private and flushes it to disk. Returns its size, or null if it does not exist. */
async function makePrivateAndSync(file: string): Promise<number | null> {
  await using handle = await open(file, 'r+').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });
  if (handle === null) return null;
  await handle.chmod(0o600);
  await handle.sync();
  return (await handle.stat()).size;
}

interface SnapshotDigests {
  /** The hexadecimal SHA-256 of the whole file. */
  readonly whole: string;
  /** True if the checksum at the end of the file matches everything before it. */
  readonly isValid: boolean;
}

async function computeDigests(file: string, bytes: number, signal: AbortSignal): Promise<SnapshotDigests> {
  const whole = createHash('sha256');
  const database = createHash('sha256');
  const end = bytes - checksumBytes;
  const checksum: Buffer[] = [];
  let at = 0;
  for await (const chunk of createReadStream(file, { signal })) {
    const data = chunk as Buffer;
    whole.update(data);
    const databaseBytes = Math.max(0, Math.min(data.length, end - at));
    database.update(data.subarray(0, databaseBytes));
    checksum.push(data.subarray(databaseBytes));
    at += data.length;
  }
  return { whole: whole.digest('hex'), isValid: database.digest().equals(Buffer.concat(checksum)) };
}

/** Verifies the trailing checksum of the snapshot at `at`. `file` is the name shown to the user. */
async function verifyChecksum(
  file: string,
  at: string,
  bytes: number,
  signal: AbortSignal,
): Promise<SnapshotDigests | { readonly problem: string }> {
  if (bytes % pageBytes !== checksumBytes) {
    return { problem: `the etcd snapshot ${file} is incomplete: the checksum at its end is missing` };
  }
  const digests = await computeDigests(at, bytes, signal);
  return digests.isValid
    ? digests
    : { problem: `the etcd snapshot ${file} is damaged: the checksum at its end does not match` };
}

export interface RestorableSnapshot {
  /** True if the file has no trailing checksum, like a database copied from a member's disk. */
  readonly isCopy: boolean;
  readonly revision: number;
}

export interface UnrestorableSnapshot {
  readonly kind: Exclude<DatabaseIntegrity['kind'], 'complete'>;
  readonly problem: string;
}

function describeBadDatabase(
  state: Exclude<DatabaseIntegrity, { kind: 'complete' }>,
  name: string,
  bytes: number,
): string {
  switch (state.kind) {
    case 'other':
      return `${name} is not an etcd snapshot`;
    case 'truncated':
      return `the etcd snapshot ${name} is incomplete: it has only ${bytes}${state.expectedBytes === null ? '' : ` of at least ${state.expectedBytes}`} bytes; copy it again, or use an older one`;
    case 'damaged':
      return `the etcd snapshot ${name} is damaged: parts of its database cannot be read; use another one`;
    case 'empty':
      return `the etcd snapshot ${name} has no keys: it is from a new, empty etcd; use an older one`;
  }
}

/**
 * Checks that etcd can be restored from this file. talosctl would only notice a bad file after the control planes
 * are wiped. `name` replaces the path in messages, for a decrypted copy. File system errors are thrown.
 */
export async function checkRestorable(
  file: string,
  signal: AbortSignal,
  name = file,
): Promise<RestorableSnapshot | UnrestorableSnapshot> {
  const { size } = await stat(file);
  const isCopy = size % pageBytes === 0;
  const state = await inspectEtcdDatabase(file, isCopy);
  if (state.kind !== 'complete') return { kind: state.kind, problem: describeBadDatabase(state, name, size) };
  const result = isCopy ? null : await verifyChecksum(name, file, size, signal);
  if (result && 'problem' in result) {
    return { kind: size % pageBytes === checksumBytes ? 'damaged' : 'truncated', problem: result.problem };
  }
  return { isCopy, revision: state.revision };
}

/** The data is still at `unverified`, while messages show the final path. */
async function verifySavedSnapshot(
  { path: file, signal }: SnapshotJob,
  unverified: string,
  { bytes: reportedBytes, info }: SavedSnapshot,
): Promise<VerifiedSnapshot | SnapshotFailure> {
  const bytes = await makePrivateAndSync(unverified);
  if (bytes === null) return { problem: `talosctl wrote no etcd snapshot to ${file}` };
  if (bytes === 0) return { problem: `the etcd snapshot ${file} is empty` };
  if (reportedBytes !== null && reportedBytes !== bytes) {
    return { problem: `the etcd snapshot ${file} has ${bytes} bytes, but talosctl reports ${reportedBytes}` };
  }
  const result = await verifyChecksum(file, unverified, bytes, signal);
  if ('problem' in result) return result;
  return { snapshot: { path: file, bytes, sha256: result.whole }, info };
}

/** File systems without hard links (FAT and many network file systems) fail with these codes. */
const noHardLinkErrorCodes: readonly unknown[] = ['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS'];

/** The final name is given with a hard link, because a link, unlike a rename, never replaces a file. */
export async function moveSnapshotIntoPlace(file: string, unverified: string): Promise<SnapshotFailure | null> {
  try {
    await link(unverified, file);
    await rm(unverified);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const hasNoLinks = noHardLinkErrorCodes.includes(code);
    if (code === 'EEXIST' || (hasNoLinks && pathExistsSync(file)))
      return { problem: describeExistingFile(file), isRefused: true };
    if (!hasNoLinks) throw error;
    await rename(unverified, file);
  }
  syncFolder(path.dirname(file));
  return null;
}

/** This matches the end of talosctl's error message when it cannot write the file. */
const localWriteErrorPattern = /\.unverified(?:\.part)?: ([^:]+)$/;

async function saveAndVerify(job: SnapshotJob, unverified: string): Promise<VerifiedSnapshot | SnapshotFailure> {
  const { node, signal } = job;
  const { values, errors } = await job.take(unverified, { timeoutMs: snapshotTimeoutMs, signal });
  const saved = values.get(node);
  if (saved === undefined) {
    const reason = errors.get(node)?.message ?? 'talosctl gave no reason';
    const local = localWriteErrorPattern.exec(reason)?.[1];
    const problem = `could not take an etcd snapshot from ${node}: ${reason}`;
    return local === undefined ? { problem, nodeError: reason } : { problem, writeError: new Error(local) };
  }
  const result = await verifySavedSnapshot(job, unverified, saved);
  return 'snapshot' in result ? ((await moveSnapshotIntoPlace(job.path, unverified)) ?? result) : result;
}

/**
 * Saves an etcd snapshot to a new file that only the user can read. The file gets its name only once its size matches
 * talosctl's report and etcd's checksum is valid. A failure leaves no file.
 */
export async function takeEtcdSnapshot(job: SnapshotJob): Promise<VerifiedSnapshot | SnapshotFailure> {
  const unverified = `${job.path}.unverified`;
  const refused = await prepareSnapshotPath(job.path, unverified);
  if (refused !== null) return { problem: refused, isRefused: true };
  // talosctl's own temporary file is removed too, because half a snapshot is worse than none.
  const temporaryFiles = [unverified, `${unverified}.part`];
  for (const file of temporaryFiles) removeOnExit(file);
  try {
    return await saveAndVerify(job, unverified);
  } catch (error) {
    return { problem: describeSnapshotSaveError(job.path, error), writeError: error };
  } finally {
    await Promise.all(temporaryFiles.map((file) => rm(file, { force: true })));
  }
}
