import { rm, stat } from 'node:fs/promises';
import path from 'node:path';
import type { RunSnapshot } from '../../../domain/run/types.ts';
import { readSnapshotName } from '../../../domain/snapshot-names.ts';
import { type DatedSnapshot, outdated } from '../../../domain/snapshot-order.ts';
import { revisionOf } from '../../etcd-database.ts';

/** How many snapshots of runs stay for each cluster. They hold its Secrets, and are not encrypted. */
const kept = 3;

export async function isStillThere({ path: file, bytes }: RunSnapshot): Promise<boolean> {
  try {
    const { size } = await stat(file);
    return size === bytes;
  } catch {
    return false;
  }
}

/** Null if it is gone or was changed, or its place among the others is unknown. */
async function dated(snapshot: RunSnapshot): Promise<DatedSnapshot | null> {
  const name = readSnapshotName(path.basename(snapshot.path));
  const revision = name && (await isStillThere(snapshot)) ? await revisionOf(snapshot.path) : null;
  return name && revision !== null ? { file: snapshot.path, at: name.at, revision } : null;
}

/**
 * Deletes the older snapshots of runs, once the one of a new run is verified. One that cannot be deleted is tried again
 * at the next run.
 *
 * @param ofEndedRuns - as the journals of this cluster name them, which proves whose they are
 * @returns how many were deleted
 */
export async function removeOldSnapshots(newest: RunSnapshot, ofEndedRuns: readonly RunSnapshot[]): Promise<number> {
  const own = await dated(newest);
  if (own === null) return 0;
  // Journals that were copied from another state directory name files that are not ours.
  const beside = ofEndedRuns.filter(
    (one) => one.path !== newest.path && path.dirname(one.path) === path.dirname(newest.path),
  );
  const others = (await Promise.all(beside.map(dated))).filter((one) => one !== null);
  const removed = await Promise.allSettled(outdated(others, own, kept).expired.map((file) => rm(file)));
  return removed.filter(({ status }) => status === 'fulfilled').length;
}
