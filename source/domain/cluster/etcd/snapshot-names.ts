/** The cluster that a snapshot belongs to. Clusters can share their CA, name or addresses, so none alone is proof. */
export interface SnapshotOwner {
  /** This name is used for new files and is safe in a file name. */
  readonly name: string;
  /** This is derived from the talosconfig's CA (see `computeClusterKey`), and is null if there is no CA. */
  readonly key: string | null;
  /** A file may also be named after one of these, e.g. the context. */
  readonly aliases: readonly string[];
  /** Every known address of its machines and endpoints. */
  readonly addresses: readonly string[];
  /** The known node IDs, by address. The role os:etcd:backup cannot read any. */
  readonly nodeIds?: Readonly<Record<string, string>>;
}

/** The fingerprint is the part of the cluster's key that appears in file names. */
export const getClusterFingerprint = ({ key }: Pick<SnapshotOwner, 'key'>): string | null => key?.slice(0, 8) ?? null;

function formatFingerprintSuffix(owner: Pick<SnapshotOwner, 'key'>): string {
  const fingerprint = getClusterFingerprint(owner);
  return fingerprint === null ? '' : `-${fingerprint}`;
}

/** Returns e.g. "2026-12-21T08-20-06.123Z", so that names sort by time. */
const formatFileTimestamp = (at: number): string => new Date(at).toISOString().replaceAll(':', '-');

const formatBackupPrefix = ({ name }: SnapshotOwner, at: number): string =>
  `etcd-${name}-${formatFileTimestamp(at).replace(/\.\d+/, '')}`;

/** A snapshot is saved before these changes. Its file name includes the reason, to tell it from the user's snapshots. */
export type PreChangeSnapshotReason = 'replace' | 'wipe';

/**
 * Returns e.g. "etcd-homelab-2026-12-21T08-20-06.123Z-r1199-3fa91c07-before-wipe.db". The time has milliseconds because
 * several may be saved within a second.
 */
export const buildPreChangeFileName = (
  owner: SnapshotOwner,
  { at, revision }: { readonly at: number; readonly revision: number },
  before: PreChangeSnapshotReason,
): string =>
  `etcd-${owner.name}-${formatFileTimestamp(at)}-r${revision}${formatFingerprintSuffix(owner)}-before-${before}.db`;

const formatSource = (address: string): string => address.toLowerCase().replace(/[^\w.]/g, '_');

/** Four characters of a node ID tell apart the machines that have had one address. */
function findShortNodeId({ nodeIds = {} }: SnapshotOwner, source: string): string | null {
  const [, id] = Object.entries(nodeIds).find(([address]) => formatSource(address) === source) ?? [];
  return id?.match(/[\da-z]{4}/i)?.[0] ?? null;
}

const formatOrigin = (owner: SnapshotOwner, source: string): string =>
  ['-from', source, findShortNodeId(owner, source) ?? []].flat().join('-');

/**
 * Returns e.g. "etcd-homelab-2026-12-21T08-20-06Z-r1199-from-10.0.0.1-Hq3v-3fa91c07.db". `--keep` deletes only such files.
 * They name the node that they came from, because their folder may be shared with other clusters.
 */
export const buildBackupFileName = (
  owner: SnapshotOwner,
  { at, revision, node }: { readonly at: number; readonly revision: number; readonly node: string },
  isEncrypted: boolean,
): string =>
  `${formatBackupPrefix(owner, at)}-r${revision}${formatOrigin(owner, formatSource(node))}${formatFingerprintSuffix(owner)}.db${isEncrypted ? '.age' : ''}`;

/** A backup has this name until it is verified and its revision is known. */
export const buildUnfinishedFileName = (owner: SnapshotOwner, at: number): string =>
  `${formatBackupPrefix(owner, at)}${formatFingerprintSuffix(owner)}.unfinished`;

/** Returns e.g. "etcd-homelab-apply-2026-12-21T08-20-06.123Z-3fa91c07.db", for a run or as a suggested path. */
export const buildOneOffFileName = (owner: Pick<SnapshotOwner, 'name' | 'key'>, at: number): string =>
  `etcd-${owner.name}-${formatFileTimestamp(at)}${formatFingerprintSuffix(owner)}.db`;

export interface ParsedSnapshotName {
  readonly file: string;
  readonly kind: 'backup' | 'single' | 'unfinished';
  /** The name of the cluster, without the suffix that a run adds. */
  readonly cluster: string;
  /** Null if an earlier version wrote the file or the talosconfig had no CA. */
  readonly fingerprint: string | null;
  /** The node that it came from. Null if an earlier version wrote the file, or if it is no backup. */
  readonly source: string | null;
  /** A part of that node's ID, if it was known. */
  readonly nodeId: string | null;
  /** The time is in ms since the epoch. */
  readonly at: number;
  /** The etcd revision, or 0 if it is unknown. */
  readonly revision: number;
  readonly before?: PreChangeSnapshotReason;
}

const snapshotNamePattern =
  /^etcd-(.+)-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d(?:\.\d{3})?Z)(?:-r(\d{1,15}))?(?:-from-([\w.]+)(?:-([\dA-Za-z]{4}))?)?(?:-([\da-f]{8}))?(?:-before-(replace|wipe))?\.(?:db(?:\.age)?|(unfinished)(?:\..+)?)$/;

/** A run appends its task, or the version that it upgrades from, to the cluster's name. */
const runSuffixPattern = /-(?:apply|reboot|shutdown|rollback|reset|upgrade|v\d+\.\d+\.\d+[\w.-]*)$/;

/** Returns null for a name that talos-tui did not generate. */
export function parseSnapshotName(file: string): ParsedSnapshotName | null {
  const [, name, hour, minute, second, revision, source = null, nodeId = null, fingerprint = null, before, unfinished] =
    snapshotNamePattern.exec(file) ?? [];
  const at = Date.parse(`${hour}:${minute}:${second}`);
  if (name === undefined || Number.isNaN(at)) return null;
  const kind = unfinished ? 'unfinished' : revision === undefined ? 'single' : 'backup';
  const cluster = kind === 'single' ? name.replace(runSuffixPattern, '') : name;
  return {
    file,
    kind,
    cluster,
    fingerprint,
    source,
    nodeId,
    at,
    revision: Number(revision ?? 0),
    ...((before === 'replace' || before === 'wipe') && { before }),
  };
}

/** `talosctl config new` names its context "ROLE@CLUSTER", e.g. "etcd:backup@homelab" (v1alpha1_server.go). */
export const withoutRolePrefix = (context: string): string =>
  context.replace(/^(?:admin|operator|reader|etcd:backup)@/, '');

/** This matches the role prefix in files that were named after a "ROLE@CLUSTER" context. */
const fileRolePrefixPattern = /^(?:admin|operator|reader|etcd-backup)-/;

/**
 * - `likely`: nothing speaks against it, but the CA or the node's ID cannot be compared.
 * - `doubtful`: the CA matches, but the name or the node does not. The cluster may have been renamed, or have lost that
 *   node; or another cluster was made from the same secrets.
 */
export type SnapshotOwnership = 'proven' | 'likely' | 'doubtful' | 'other' | 'unknown';

/** An older name has no node, so nothing speaks against ours. */
function judgeSource({ source, nodeId }: ParsedSnapshotName, owner: SnapshotOwner): 'proven' | 'likely' | 'other' {
  if (source === null) return 'proven';
  if (!owner.addresses.some((address) => formatSource(address) === source)) return 'other';
  if (nodeId === null || Object.keys(owner.nodeIds ?? {}).length === 0) return 'proven';
  const ownId = findShortNodeId(owner, source);
  if (ownId === null) return 'likely';
  return ownId === nodeId ? 'proven' : 'other';
}

export function getSnapshotOwnership(name: ParsedSnapshotName, owner: SnapshotOwner): SnapshotOwnership {
  const { cluster, fingerprint } = name;
  const own = getClusterFingerprint(owner);
  const names = [owner.name, ...owner.aliases];
  const hasOwnName = names.includes(cluster) || names.includes(cluster.replace(fileRolePrefixPattern, ''));
  if (fingerprint === null || own === null) return hasOwnName ? 'likely' : 'unknown';
  const bySource = judgeSource(name, owner);
  if (fingerprint !== own || (bySource === 'other' && !hasOwnName)) return 'other';
  return bySource === 'other' || !hasOwnName ? 'doubtful' : bySource;
}
