import { firstLabel } from '../drift/match-nodes.ts';
import { day } from '../duration.ts';
import { inStepEntries } from '../etcd.ts';
import { type MemberView, memberToAsk } from '../etcd-members.ts';
import { kubernetesNameOf } from '../kubernetes-nodes.ts';
import type { NodeRecord } from '../node.ts';
import { ownershipOf, readSnapshotName, type SnapshotName, type SnapshotOwner } from '../snapshot-names.ts';
import { type DatedSnapshot, inOrderOfAge, isInFuture } from '../snapshot-order.ts';
import { joinFirst } from '../words.ts';

/** A snapshot of this cluster, going by its name. */
export interface Backup extends SnapshotName {
  /** False if only the name of the cluster matches. Such a file is offered for a restore, but never deleted. */
  readonly isProven: boolean;
}

function ownFiles(files: readonly string[], owner: SnapshotOwner): readonly Backup[] {
  return files.flatMap((file) => {
    const name = readSnapshotName(file);
    const ownership = name && ownershipOf(name, owner);
    const isProven = ownership === 'proven';
    return name && (isProven || ownership === 'likely') ? [{ ...name, isProven }] : [];
  });
}

/** The snapshots of this cluster among these files, the oldest first. */
export const backupsOf = (files: readonly string[], owner: SnapshotOwner): readonly Backup[] =>
  ownFiles(files, owner)
    .filter(({ kind }) => kind !== 'unfinished')
    .toSorted((one, other) => one.at - other.at);

/** Whether the file looks like a snapshot, while its name does not say of which cluster. */
export function mayBeSnapshot(file: string, owner: SnapshotOwner): boolean {
  const name = readSnapshotName(file);
  if (name) return name.kind !== 'unfinished' && ownershipOf(name, owner) === 'unknown';
  return /^etcd[-.]/.test(file) && !/\.(?:decrypted|unverified|part|log|sha256)$/.test(file);
}

/**
 * Why a snapshot may be of another cluster; null if nothing speaks for that.
 *
 * @param inSnapshot - the names of its nodes; none if they are unknown
 */
export function whyForeign(inSnapshot: readonly string[], nodes: readonly NodeRecord[]): string | null {
  const own = nodes.flatMap((node) => kubernetesNameOf(node) ?? []).map(firstLabel);
  const isUnknown = inSnapshot.length === 0 || own.length === 0;
  if (isUnknown || inSnapshot.some((name) => own.includes(firstLabel(name)))) return null;
  return `This snapshot has no node of this cluster, but ${joinFirst(inSnapshot, 3)}: it is probably from another cluster.`;
}

/** One of several snapshots, and why it was chosen. */
export interface ChosenBackup {
  readonly file: string;
  readonly why: string;
}

/**
 * The newest of the snapshots in a directory, with every reason to doubt that choice: only the user knows which data is wanted.
 *
 * @param unknown - the files for which `mayBeSnapshot` holds
 */
export function chooseBackup(
  own: readonly Backup[],
  unknown: readonly Pick<DatedSnapshot, 'file' | 'at'>[],
  now: number,
): ChosenBackup | null {
  const newest = inOrderOfAge(own, now).at(-1);
  if (!newest) return null;
  const { file, revision } = newest;
  const highest = own.reduce((best, one) => (one.revision > best.revision ? one : best));
  const future = own.filter((one) => isInFuture(one, now)).map((one) => one.file);
  const newer = unknown.filter(({ at }) => at > Math.min(newest.at, now)).toSorted((a, b) => b.at - a.at);
  const which = own.length === 1 ? 'the only snapshot' : `the newest of ${own.length} snapshots`;
  const sentences = [
    `${file} is ${which} of this cluster there${revision === 0 ? '' : `, with revision ${revision}`}.`,
    !newest.isProven && 'Its name has no CA fingerprint, so it may be from another cluster with the same name.',
    revision > 0 &&
      highest.revision > revision &&
      `${highest.file} has a higher revision, ${highest.revision}: etcd was restored or created again after it, or a clock was wrong. If you want its data, name that file.`,
    future.length > 0 && `Dated in the future, so a clock was or is wrong: ${joinFirst(future, 3)}.`,
    newer.length > 0 &&
      `Newer, but from an unknown cluster: ${joinFirst(
        newer.map((one) => one.file),
        3,
      )}. To restore such a file, name it.`,
  ];
  return { file, why: sentences.filter(Boolean).join(' ') };
}

/**
 * The snapshot that was saved before the control planes were wiped, if it has more than the chosen one.
 *
 * @param chosen - its revision; null if that is unknown
 * @param since - when the first one was wiped, in ms since the epoch
 */
export function newerBackup(all: readonly Backup[], chosen: number | null, since: number): Backup | null {
  const saved = all.filter(({ at }) => at > since - day);
  const best = saved.reduce<Backup | null>((one, next) => (next.revision > (one?.revision ?? 0) ? next : one), null);
  return best !== null && best.revision > (chosen ?? 0) ? best : null;
}

/**
 * What earlier restores have saved before their wipes, and is no longer needed once a restore has finished. The files of the
 * last day of saving stay. So does one with a higher revision: that restore took longer, or etcd went back and lacks its data.
 */
export function supersededSaves(all: readonly Backup[], now: number): readonly string[] {
  const saves = all.filter((one) => one.before === 'wipe' && one.isProven && one.revision > 0 && !isInFuture(one, now));
  const since = Math.max(...saves.map(({ at }) => at)) - day;
  const highest = Math.max(...saves.filter(({ at }) => at > since).map(({ revision }) => revision));
  return saves.filter(({ at, revision }) => at <= since && revision <= highest).map(({ file }) => file);
}

/** No snapshot takes this long. */
const longest = 60 * 60_000;

/** What an earlier job has left that was killed. */
export const abandoned = (files: readonly string[], owner: SnapshotOwner, now: number): readonly string[] =>
  ownFiles(files, owner)
    .filter(({ kind, at }) => kind === 'unfinished' && at < now - longest)
    .map(({ file }) => file);

/** True once more than half of the voting members report what they have: the furthest of them has everything. */
export function hasWholeCopy(members: readonly MemberView[]): boolean {
  const voters = members.filter(({ id, role }) => id !== null && role !== 'learner');
  return voters.filter(({ lag }) => lag !== null).length > voters.length / 2;
}

/**
 * Whom to ask for a snapshot, the best first: a healthy member has the newest data, but without quorum each of the others can still
 * save what it has. A learner may lag far behind.
 *
 * @param configured - addresses of the talosconfig: its role may be allowed to save a snapshot, but not to read who the members are
 */
export function snapshotSources(members: readonly MemberView[], configured: readonly string[]): readonly string[] {
  const rank = ({ standing, silentSince, lag }: MemberView): number => {
    if (standing === 'healthy') return 0;
    if (silentSince !== null) return 3;
    return lag === null ? 2 : 1;
  };
  const voters = members.filter(({ role }) => role !== 'learner');
  const inStep = voters.filter(({ lag }) => (lag ?? 0) <= inStepEntries);
  const inOrder = [memberToAsk(inStep, undefined), ...voters.toSorted((a, b) => rank(a) - rank(b))];
  const known = [...new Set(inOrder.flatMap((member) => member?.address ?? []))];
  return known.length === 0 ? configured : known;
}
