/** The cluster that snapshots belong to. Names may be shared and may change; the CA proves it. */
export interface SnapshotOwner {
  /** For new files; safe as part of a file name. */
  readonly name: string;
  /** From the CA of the talosconfig, see `clusterKeyOf`; null if it has none. */
  readonly key: string | null;
  /** What else a file without a fingerprint may be named after, e.g. the context. */
  readonly aliases: readonly string[];
}

/** The part of the cluster's key that file names have. */
export const fingerprintOf = ({ key }: Pick<SnapshotOwner, 'key'>): string | null => key?.slice(0, 8) ?? null;

function suffixOf(owner: Pick<SnapshotOwner, 'key'>): string {
  const fingerprint = fingerprintOf(owner);
  return fingerprint === null ? '' : `-${fingerprint}`;
}

/** "2026-12-21T08-20-06.123Z": names sort by time. */
const exactTime = (at: number): string => new Date(at).toISOString().replaceAll(':', '-');

const startOf = ({ name }: SnapshotOwner, at: number): string => `etcd-${name}-${exactTime(at).replace(/\.\d+/, '')}`;

/** The changes that save a snapshot first. Its name says so, which tells it from those that users save. */
export type SnapshotOccasion = 'replace' | 'wipe';

/** "etcd-homelab-2026-12-21T08-20-06.123Z-r1199-3fa91c07-before-wipe.db". Several may be saved within a second. */
export const occasionName = (
  owner: SnapshotOwner,
  { at, revision }: { readonly at: number; readonly revision: number },
  before: SnapshotOccasion,
): string => `etcd-${owner.name}-${exactTime(at)}-r${revision}${suffixOf(owner)}-before-${before}.db`;

/** "etcd-homelab-2026-12-21T08-20-06Z-r1199-3fa91c07.db": the only kind of name that `--keep` deletes. */
export const backupName = (
  owner: SnapshotOwner,
  { at, revision }: { readonly at: number; readonly revision: number },
  isEncrypted: boolean,
): string => `${startOf(owner, at)}-r${revision}${suffixOf(owner)}.db${isEncrypted ? '.age' : ''}`;

/** The name of a backup until it is verified and its revision is known. */
export const unfinishedName = (owner: SnapshotOwner, at: number): string =>
  `${startOf(owner, at)}${suffixOf(owner)}.unfinished`;

/** "etcd-homelab-apply-2026-12-21T08-20-06.123Z-3fa91c07.db": a snapshot before a run, or a suggested path. */
export const singleName = (owner: Pick<SnapshotOwner, 'name' | 'key'>, at: number): string =>
  `etcd-${owner.name}-${exactTime(at)}${suffixOf(owner)}.db`;

/** What the name of a file says. */
export interface SnapshotName {
  readonly file: string;
  readonly kind: 'backup' | 'single' | 'unfinished';
  /** The name of the cluster, without the task of a run. */
  readonly cluster: string;
  /** Null if an earlier version wrote the file, or the talosconfig had no CA. */
  readonly fingerprint: string | null;
  /** In ms since the epoch. */
  readonly at: number;
  /** Of etcd; 0 if it is unknown. */
  readonly revision: number;
  readonly before?: SnapshotOccasion;
}

const pattern =
  /^etcd-(.+)-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d(?:\.\d{3})?Z)(?:-r(\d{1,15}))?(?:-([\da-f]{8}))?(?:-before-(replace|wipe))?\.(?:db(?:\.age)?|(unfinished)(?:\..+)?)$/;

/** What a run adds to the name of the cluster: its task, or the version that it upgrades from. */
const ofRun = /-(?:apply|reboot|shutdown|rollback|reset|upgrade|v\d+\.\d+\.\d+[\w.-]*)$/;

/** Null for a name that this program did not make. */
export function readSnapshotName(file: string): SnapshotName | null {
  const [, name, hour, minute, second, revision, fingerprint = null, before, unfinished] = pattern.exec(file) ?? [];
  const at = Date.parse(`${hour}:${minute}:${second}`);
  if (name === undefined || Number.isNaN(at)) return null;
  const kind = unfinished ? 'unfinished' : revision === undefined ? 'single' : 'backup';
  const cluster = kind === 'single' ? name.replace(ofRun, '') : name;
  return {
    file,
    kind,
    cluster,
    fingerprint,
    at,
    revision: Number(revision ?? 0),
    ...((before === 'replace' || before === 'wipe') && { before }),
  };
}

/** Talos calls the context of `config new` "ROLE@CLUSTER", e.g. "etcd:backup@homelab" (v1alpha1_server.go). */
export const withoutRole = (context: string): string => context.replace(/^(?:admin|operator|reader|etcd:backup)@/, '');

/** The same prefix in the names of files that were named after such a context. */
const roleInFile = /^(?:admin|operator|reader|etcd-backup)-/;

/** `likely`: only the name of the cluster matches, and another cluster may have the same one. */
export type Ownership = 'proven' | 'likely' | 'other' | 'unknown';

export function ownershipOf({ cluster, fingerprint }: SnapshotName, owner: SnapshotOwner): Ownership {
  const own = fingerprintOf(owner);
  if (fingerprint !== null && own !== null) return fingerprint === own ? 'proven' : 'other';
  const names = [owner.name, ...owner.aliases];
  return names.includes(cluster) || names.includes(cluster.replace(roleInFile, '')) ? 'likely' : 'unknown';
}
