import { firstLabel } from '../drift/match-nodes.ts';
import { inStepEntries } from '../etcd.ts';
import { type MemberView, memberToAsk } from '../etcd-members.ts';
import { kubernetesNameOf } from '../kubernetes-nodes.ts';
import type { NodeRecord } from '../node.ts';

/** A snapshot that a scheduled job has written, as its name tells. */
export interface Backup {
  /** The name of the file, without its folder. */
  readonly file: string;
  /** In ms since the epoch. */
  readonly at: number;
  /** Of etcd; 0 if talosctl did not report one. */
  readonly revision: number;
}

/** "2026-12-21T08-20-06Z": names sort by time. */
const timeText = (at: number): string => new Date(at).toISOString().replaceAll(':', '-').replace(/\.\d+/, '');

const startOf = (cluster: string, at: number): string => `etcd-${cluster}-${timeText(at)}`;

/**
 * "etcd-homelab-2026-12-21T08-20-06Z-r1199.db". Snapshots of runs and those with a typed name have no revision in it.
 *
 * @param cluster - safe as part of a file name
 */
export const backupName = (
  cluster: string,
  { at, revision }: Omit<Backup, 'file'>,
  isEncrypted: boolean,
): string => `${startOf(cluster, at)}-r${revision}.db${isEncrypted ? '.age' : ''}`;

/** What it is called until its revision is known and it is verified. */
export const unfinishedName = (cluster: string, at: number): string => `${startOf(cluster, at)}.unfinished`;

const pattern =
  /^etcd-(.+)-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\dZ)(?:-r(\d{1,15})\.db(?:\.age)?|\.unfinished(?:\..+)?)$/;

function timeOf(
  file: string,
  cluster: string,
): { readonly at: number; readonly revision: string | undefined } | null {
  const [, name, hour, minute, second, revision] = pattern.exec(file) ?? [];
  const at = Date.parse(`${hour}:${minute}:${second}`);
  return name === cluster && !Number.isNaN(at) ? { at, revision } : null;
}

/** The snapshots of this cluster among these files, the oldest first. */
export function backupsOf(files: readonly string[], cluster: string): readonly Backup[] {
  const found = files.flatMap((file) => {
    const time = timeOf(file, cluster);
    return time?.revision === undefined ? [] : [{ file, at: time.at, revision: Number(time.revision) }];
  });
  return found.sort((one, other) => one.at - other.at);
}

/** The revision in the name of a snapshot of whatever cluster; null if it has none. */
export function revisionIn(file: string): number | null {
  const revision = Number(pattern.exec(file)?.[5] ?? 0);
  return revision === 0 ? null : revision;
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
  const more = inSnapshot.length > 3 ? ` and ${inSnapshot.length - 3} more` : '';
  const names = `${inSnapshot.slice(0, 3).join(', ')}${more}`;
  return `This snapshot has no node of this cluster, but ${names}: it is probably of another cluster.`;
}

/** One of several snapshots, and why it was chosen. */
export interface ChosenBackup {
  readonly file: string;
  readonly why: string;
}

/**
 * The newest of the snapshots in a folder. Revisions only grow: if an older one has a higher revision, etcd was restored or is a new
 * one since, and only the user knows which data are wanted.
 *
 * @param all - the oldest first
 */
export function newestBackup(all: readonly Backup[]): ChosenBackup | null {
  const newest = all.at(-1);
  if (!newest) return null;
  const highest = all.reduce((best, one) => (one.revision > best.revision ? one : best));
  const others =
    highest.revision > newest.revision
      ? ` ${highest.file} has a higher revision, ${highest.revision}: etcd was restored or created again after it. If you want its data, name that file.`
      : '';
  return {
    file: newest.file,
    why: `${newest.file} is ${all.length === 1 ? 'the only snapshot there' : `the newest of ${all.length} snapshots`}, with revision ${newest.revision}.${others}`,
  };
}

/**
 * The snapshot that was saved before the control planes were wiped, if it has more than the chosen one.
 *
 * @param chosen - its revision; null if that is unknown
 * @param since - when the first one was wiped, in ms since the epoch
 */
export function newerBackup(all: readonly Backup[], chosen: number | null, since: number): Backup | null {
  const saved = all.filter(({ at }) => at > since - day);
  const best = saved.reduce<Backup | null>(
    (one, next) => (next.revision > (one?.revision ?? 0) ? next : one),
    null,
  );
  return best !== null && best.revision > (chosen ?? 0) ? best : null;
}

const day = 24 * 60 * 60_000;

/** No snapshot takes this long. */
const longest = 60 * 60_000;

/** What an earlier job has left that was killed. */
export const abandoned = (files: readonly string[], cluster: string, now: number): readonly string[] =>
  files.filter((file) => {
    const time = timeOf(file, cluster);
    return time !== null && time.revision === undefined && time.at < now - longest;
  });

export interface Outdated {
  /** To be deleted. */
  readonly expired: readonly string[];
  /** From before etcd was restored or created again: only the user can say whether they are still needed. */
  readonly earlier: readonly string[];
}

/**
 * What `--keep` deletes once a new snapshot is verified. Revisions only grow. If they went back, etcd was restored, or is a new
 * and perhaps empty one: the job must not replace the last good snapshots by those of a cluster that has lost everything.
 *
 * @param all - the oldest first
 * @param newest - the file that was just written; it stays, whatever the clock said
 */
export function outdated(all: readonly Backup[], newest: string, keep: number): Outdated {
  const own = all.find(({ file }) => file === newest);
  const others = all.filter((one) => one !== own);
  const inOrder = own ? [...others, own] : others;
  const next = inOrder.findLastIndex(
    ({ revision }, at) => revision > 0 && revision > (inOrder[at + 1]?.revision || Number.POSITIVE_INFINITY),
  );
  const earlier = inOrder.slice(0, next + 1);
  const sinceThen = inOrder.slice(next + 1);
  return {
    expired: sinceThen.slice(0, Math.max(0, sinceThen.length - keep)).map(({ file }) => file),
    earlier: earlier.map(({ file }) => file),
  };
}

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
export function snapshotSources(
  members: readonly MemberView[],
  configured: readonly string[],
): readonly string[] {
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
