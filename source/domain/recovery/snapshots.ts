import { joinFirst } from '../base/count-text.ts';
import { dayMs, minuteMs } from '../base/duration.ts';
import { maxRaftLagEntries } from '../cluster/etcd/etcd.ts';
import { type EtcdMemberView, pickMemberToQuery } from '../cluster/etcd/etcd-members.ts';
import {
  getSnapshotOwnership,
  type ParsedSnapshotName,
  parseSnapshotName,
  type SnapshotOwner,
} from '../cluster/etcd/snapshot-names.ts';
import { type DatedSnapshot, isDatedInFuture, sortSnapshotsByAge } from '../cluster/etcd/snapshot-order.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getShortHostname } from '../drift/match-nodes.ts';

// - A snapshot is named `etcd-CLUSTER-2026-12-21T02-30-00Z-r1199-from-10.0.0.1-Hq3v-3fa91c07.db`: the time in UTC, the etcd
//   revision, the node's address and ID, and a fingerprint of the cluster's CA. `--keep` deletes only files whose cluster, node and
//   fingerprint are ours; older names have no node. If the revision went back, it keeps the earlier files, so that a
//   job never replaces good snapshots with those of an empty cluster.
// - Runs keep their newest three snapshots, plus those of unfinished runs. `replace` keeps three
//   (`…-before-replace.db`). A finished restore deletes what earlier restores saved (`…-before-wipe.db`), unless it
//   has a higher revision.

/** Judging by its name, this file is a snapshot of this cluster. */
export interface BackupFile extends ParsedSnapshotName {
  /** Only a proven file is ever deleted. The others are offered for a restore. */
  readonly ownership: 'proven' | 'likely' | 'doubtful';
}

function parseOwnSnapshotFiles(files: readonly string[], owner: SnapshotOwner): readonly BackupFile[] {
  return files.flatMap((file) => {
    const name = parseSnapshotName(file);
    const ownership = name && getSnapshotOwnership(name, owner);
    return name && ownership && ownership !== 'other' && ownership !== 'unknown' ? [{ ...name, ownership }] : [];
  });
}

/** The backups are sorted oldest first. */
export const listClusterBackups = (files: readonly string[], owner: SnapshotOwner): readonly BackupFile[] =>
  parseOwnSnapshotFiles(files, owner)
    .filter(({ kind }) => kind !== 'unfinished')
    .toSorted((file, other) => file.at - other.at);

/** Whether the file looks like a snapshot but its name does not identify a cluster. */
export function isUnattributedSnapshot(file: string, owner: SnapshotOwner): boolean {
  const name = parseSnapshotName(file);
  if (name) return name.kind !== 'unfinished' && getSnapshotOwnership(name, owner) === 'unknown';
  return /^etcd[-.]/.test(file) && !/\.(?:decrypted|unverified|part|log|sha256)$/.test(file);
}

/** Explains why a snapshot may be from another cluster, or returns null. `snapshotNodes` is empty if unknown. */
export function explainForeignSnapshot(snapshotNodes: readonly string[], nodes: readonly NodeRecord[]): string | null {
  const own = nodes.flatMap((node) => getKubernetesName(node) ?? []).map(getShortHostname);
  const isUnknown = snapshotNodes.length === 0 || own.length === 0;
  if (isUnknown || snapshotNodes.some((name) => own.includes(getShortHostname(name)))) return null;
  return `This snapshot has no node of this cluster, but ${joinFirst(snapshotNodes, 3)}: it is probably from another cluster.`;
}

export interface ChosenBackup {
  readonly file: string;
  readonly why: string;
}

/**
 * Picks the newest snapshot and lists every reason to doubt that choice, as only the user knows which is right.
 * @param unknown - the files for which `isUnattributedSnapshot` is true
 */
export function chooseBackup(
  all: readonly BackupFile[],
  unknown: readonly Pick<DatedSnapshot, 'file' | 'at'>[],
  now: number,
): ChosenBackup | null {
  const doubtful = all.filter(({ ownership }) => ownership === 'doubtful');
  const hasProven = all.some(({ ownership }) => ownership === 'proven');
  const own = hasProven ? all.filter((backup) => !doubtful.includes(backup)) : all;
  const newest = sortSnapshotsByAge(own, now).at(-1);
  if (!newest) return null;
  const { file, revision } = newest;
  const highest = all.reduce((best, backupFile) => (backupFile.revision > best.revision ? backupFile : best));
  const future = own.filter((backupFile) => isDatedInFuture(backupFile, now)).map((backupFile) => backupFile.file);
  const passedOver = [...unknown, ...(hasProven ? doubtful : [])];
  const newer = passedOver.filter(({ at }) => at > Math.min(newest.at, now)).toSorted((a, b) => b.at - a.at);
  const which = own.length === 1 ? 'the only snapshot' : `the newest of ${own.length} snapshots`;
  const sentences = [
    `${file} is ${which} of this cluster there${revision === 0 ? '' : `, with revision ${revision}`}.`,
    newest.ownership === 'likely' &&
      newest.nodeId === null &&
      'Its name has no CA fingerprint, so it may be from another cluster with the same name.',
    newest.ownership === 'doubtful' &&
      'Its name has another cluster or node, so it may be from another cluster with the same secrets.',
    revision > 0 &&
      highest.revision > revision &&
      `${highest.file} has a higher revision, ${highest.revision}: ${own.includes(highest) ? '' : 'it is from another cluster, or '}etcd was restored or created again after it, or a clock was wrong. If you want its data, name that file.`,
    future.length > 0 && `Dated in the future, so a clock was or is wrong: ${joinFirst(future, 3)}.`,
    newer.length > 0 &&
      `Newer, but from an unknown cluster: ${joinFirst(
        newer.map((snapshot) => snapshot.file),
        3,
      )}. To restore such a file, name it.`,
  ];
  return { file, why: sentences.filter(Boolean).join(' ') };
}

/**
 * Returns the snapshot saved before the wipes, if its revision is higher than `chosen` (null if unknown).
 * @param since - when the first control plane was wiped, in ms since the epoch
 */
export function findNewerBackup(all: readonly BackupFile[], chosen: number | null, since: number): BackupFile | null {
  const saved = all.filter(({ at }) => at > since - dayMs);
  const best = saved.reduce<BackupFile | null>(
    (file, next) => (next.revision > (file?.revision ?? 0) ? next : file),
    null,
  );
  return best !== null && best.revision > (chosen ?? 0) ? best : null;
}

/**
 * Lists the pre-wipe snapshots that can be deleted once a restore has finished. Those within a day of the last one are
 * kept. So is an older one with a higher revision, because it may hold data that the restored etcd lacks.
 */
export function listSupersededSaves(all: readonly BackupFile[], now: number): readonly string[] {
  const saves = all.filter(
    (file) => file.before === 'wipe' && file.ownership === 'proven' && file.revision > 0 && !isDatedInFuture(file, now),
  );
  const since = Math.max(...saves.map(({ at }) => at)) - dayMs;
  const highest = Math.max(...saves.filter(({ at }) => at > since).map(({ revision }) => revision));
  return saves.filter(({ at, revision }) => at <= since && revision <= highest).map(({ file }) => file);
}

const maxSnapshotDurationMs = 60 * minuteMs;

/** Lists the unfinished files left behind by snapshot jobs that were killed. */
export const listAbandonedSnapshots = (
  files: readonly string[],
  owner: SnapshotOwner,
  now: number,
): readonly string[] =>
  parseOwnSnapshotFiles(files, owner)
    .filter(
      ({ kind, ownership, at }) =>
        kind === 'unfinished' && ownership !== 'doubtful' && at < now - maxSnapshotDurationMs,
    )
    .map(({ file }) => file);

/** Once more than half of the voters report their position, the one furthest ahead has all the data. */
export function hasUpToDateMember(members: readonly EtcdMemberView[]): boolean {
  const voters = members.filter(({ id, role }) => id !== null && role !== 'learner');
  return voters.filter(({ lag }) => lag !== null).length > voters.length / 2;
}

/**
 * Lists the addresses to take a snapshot from, best first. A healthy member has the newest data, but without quorum any
 * voter can still save what it has. Learners are excluded because they may lag far behind.
 * @param configured - the talosconfig's addresses, used if its role may take snapshots but not list the members
 */
export function rankSnapshotSources(
  members: readonly EtcdMemberView[],
  configured: readonly string[],
): readonly string[] {
  const rank = ({ health, silentSince, lag }: EtcdMemberView): number => {
    if (health === 'healthy') return 0;
    if (silentSince !== null) return 3;
    return lag === null ? 2 : 1;
  };
  const voters = members.filter(({ role }) => role !== 'learner');
  const inStep = voters.filter(({ lag }) => (lag ?? 0) <= maxRaftLagEntries);
  const inOrder = [pickMemberToQuery(inStep, undefined), ...voters.toSorted((a, b) => rank(a) - rank(b))];
  const known = [...new Set(inOrder.flatMap((member) => member?.address ?? []))];
  return known.length === 0 ? configured : known;
}
