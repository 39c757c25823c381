import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { parseSnapshotName, type SnapshotOwner } from '../../domain/cluster/etcd/snapshot-names.ts';
import {
  type ChosenBackup,
  chooseBackup,
  isUnattributedSnapshot,
  listClusterBackups,
} from '../../domain/recovery/snapshots.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { readSnapshotRevision } from './etcd-database.ts';

/** The time in the name is preferred, because copying a file may change its modification time. */
async function getSnapshotTime(folder: string, file: string): Promise<number> {
  return parseSnapshotName(file)?.at ?? (await stat(path.join(folder, file)).catch(() => null))?.mtimeMs ?? 0;
}

/** Picks one of this cluster's snapshots in the folder. @throws a file system error. */
export async function chooseSnapshotToRestore(
  folder: string,
  owner: SnapshotOwner,
  now: number,
): Promise<ChosenBackup | { readonly problem: string }> {
  const files = await readdir(folder);
  const own = [];
  for (const file of listClusterBackups(files, owner)) {
    own.push({ ...file, revision: file.revision || ((await readSnapshotRevision(path.join(folder, file.file))) ?? 0) });
  }
  const unknown = await Promise.all(
    files
      .filter((file) => isUnattributedSnapshot(file, owner))
      .map(async (file) => ({ file: sanitizeLine(file), at: await getSnapshotTime(folder, file) })),
  );
  const chosen = chooseBackup(own, unknown, now);
  if (chosen) return { ...chosen, why: sanitizeLine(chosen.why) };
  const others = files.some((file) => file.startsWith('etcd-'))
    ? ', only files from another cluster, from an earlier CA or with other names'
    : '';
  return { problem: `${folder} has no snapshot of this cluster${others}; name the file itself` };
}
