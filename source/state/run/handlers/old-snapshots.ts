import { rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { parseSnapshotName } from '../../../domain/cluster/etcd/snapshot-names.ts';
import { type DatedSnapshot, findOutdatedSnapshots } from '../../../domain/cluster/etcd/snapshot-order.ts';
import type { RunSnapshot } from '../../../domain/run/types.ts';
import { readSnapshotRevision } from '../../recovery/etcd-database.ts';

/** Few run snapshots are retained per cluster, because they hold its Secrets unencrypted. */
const maxRetainedSnapshots = 3;

export async function isSnapshotIntact({ path: file, bytes }: RunSnapshot): Promise<boolean> {
  try {
    const { size } = await stat(file);
    return size === bytes;
  } catch {
    return false;
  }
}

/** Returns null if the file is gone or has changed, or if its time or revision is unknown. */
async function toDatedSnapshot(snapshot: RunSnapshot): Promise<DatedSnapshot | null> {
  const name = parseSnapshotName(path.basename(snapshot.path));
  const revision = name && (await isSnapshotIntact(snapshot)) ? await readSnapshotRevision(snapshot.path) : null;
  return name && revision !== null ? { file: snapshot.path, at: name.at, revision } : null;
}

/**
 * Deletes older run snapshots once the newest is verified, and returns how many were deleted. A failed deletion is
 * retried at the next run. `endedRunSnapshots` must come from this cluster's journals, so that no other cluster's
 * snapshot is deleted.
 */
export async function removeOldSnapshots(
  newest: RunSnapshot,
  endedRunSnapshots: readonly RunSnapshot[],
): Promise<number> {
  const own = await toDatedSnapshot(newest);
  if (own === null) return 0;
  // Journals copied from another state directory name files that are not ours.
  const siblings = endedRunSnapshots.filter(
    (snapshot) => snapshot.path !== newest.path && path.dirname(snapshot.path) === path.dirname(newest.path),
  );
  const others = (await Promise.all(siblings.map(toDatedSnapshot))).filter((snapshot) => snapshot !== null);
  const removed = await Promise.allSettled(
    findOutdatedSnapshots(others, own, maxRetainedSnapshots).expired.map((file) => rm(file)),
  );
  return removed.filter(({ status }) => status === 'fulfilled').length;
}
