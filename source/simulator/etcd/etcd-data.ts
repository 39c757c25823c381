import type { RecordedAction, TimeInterval } from '../cluster/actions.ts';
import type { Scenario } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { sha256 } from '../output/checksums.ts';

/** Holds only the etcd data whose restore has a visible effect in Kubernetes. */
export interface SimulatedEtcdData {
  /** When the data was captured, in ms since the epoch. */
  readonly at: number;
  readonly revision: number;
  /** Lists the addresses of the cordoned nodes. */
  readonly cordoned: readonly string[];
  /** Lists the addresses of the machines whose Node objects were deleted. */
  readonly deleted: readonly string[];
  readonly hostnames: readonly string[];
}

/** This value comes from the recordings. */
const initialRevision = 1199;

/** With `life` on, the cluster gets a new revision at this interval. */
const revisionIntervalMs = 5000;

/** A member that is far behind lacks this many revisions. */
const laggingRevisionCount = 400;

const isEtcdWrite = (action: RecordedAction): boolean =>
  'nodeDeleted' in action ||
  'evicted' in action ||
  ('fault' in action && action.fault === 'cordoned') ||
  ('clear' in action && action.clear === 'cordoned');

/**
 * The revision grows only while there is a leader. It starts from the snapshot's after a restore, or from 1 in a newly
 * bootstrapped etcd.
 */
export function getRevisionAt(
  { startedAt, hasVaryingLoad }: Scenario,
  actions: readonly RecordedAction[],
  leaderless: readonly TimeInterval[],
  now: number,
): number {
  const first = actions.findLast((action) => 'bootstrapped' in action && action.at <= now);
  const since = first?.at ?? startedAt;
  const from = first && 'bootstrapped' in first ? (first.restored ?? 1) : initialRevision;
  const writeCount = actions.filter((action) => isEtcdWrite(action) && action.at > since && action.at <= now).length;
  const idle = leaderless.map(({ from: start, to }) => Math.min(to, now) - Math.max(start, since));
  const msWithLeader = now - since - idle.reduce((sum, idleMs) => sum + Math.max(0, idleMs), 0);
  return from + writeCount + (hasVaryingLoad ? Math.floor(msWithLeader / revisionIntervalMs) : 0);
}

export function getMemberEtcdData(
  { nodes, now, etcd, scenario, actions }: World,
  { raftLag }: NodeState,
): SimulatedEtcdData {
  const revision = getRevisionAt(scenario, actions, etcd.leaderless, now);
  const addresses = (predicate: (state: NodeState) => boolean): readonly string[] =>
    nodes.filter(predicate).map(({ node }) => node.address);
  return {
    at: now,
    revision: raftLag === 0 ? revision : Math.max(1, revision - laggingRevisionCount),
    cordoned: addresses(({ cordoned }) => cordoned),
    deleted: addresses(({ nodeDeleted }) => nodeDeleted),
    hostnames: nodes.map(({ node }) => node.hostname),
  };
}

/** This size includes the checksum, and matches the recordings. */
const snapshotBytes = 65_568;
const checksumBytes = 32;

/** This marks a file as a bbolt database. The simulator stores its own data at `payloadOffset`. */
const boltMagic = { at: 16, bytes: Buffer.from('edda0ced', 'hex') } as const;
const payloadOffset = 4096;

const pageBytes = 4096;
/** `parts` is the page with the bucket names, and `changes` is the page with the newest change. */
const boltPageIds = { parts: 14, changes: 15 } as const;

function writeLeafPage(database: Buffer, id: number, key: Buffer, value: Buffer): void {
  const head = Buffer.alloc(32);
  head.writeUInt32LE(id);
  head.writeUInt16LE(2, 8);
  head.writeUInt16LE(1, 10);
  head.writeUInt32LE(16, 20);
  head.writeUInt32LE(key.length, 24);
  head.writeUInt32LE(value.length, 28);
  Buffer.concat([head, key, value]).copy(database, id * pageBytes);
}

/** Writes just enough for a bbolt reader to find the database size and the newest revision. */
function writeBoltPages(database: Buffer, revision: number): void {
  database.fill(0, 0, 80);
  boltMagic.bytes.copy(database, boltMagic.at);
  database.writeUInt32LE(pageBytes, 24);
  database.writeUInt32LE(boltPageIds.parts, 32);
  database.writeUInt32LE(database.length / pageBytes, 56);
  // The checksum of the meta page is FNV-1a.
  let sum = 0xcbf29ce484222325n;
  for (const byte of database.subarray(boltMagic.at, 72))
    sum = BigInt.asUintN(64, (sum ^ BigInt(byte)) * 0x100000001b3n);
  database.writeBigUInt64LE(sum, 72);
  const bucket = Buffer.alloc(16);
  bucket.writeUInt32LE(boltPageIds.changes);
  writeLeafPage(database, boltPageIds.parts, Buffer.from('key'), bucket);
  const key = Buffer.alloc(17);
  key.writeBigUInt64BE(BigInt(revision));
  writeLeafPage(database, boltPageIds.changes, key, Buffer.from('{}'));
}

/** Builds the file that `etcd snapshot` writes. A real etcd could not read it. */
export function buildSnapshotFile(data: SimulatedEtcdData): Buffer {
  const database = Buffer.alloc(snapshotBytes - checksumBytes, '.');
  writeBoltPages(database, data.revision);
  // Kubernetes stores its nodes under such keys.
  const keys = data.hostnames.map((name) => `/registry/minions/${name}\n`);
  database.write([`${JSON.stringify(data)}\n`, ...keys].join(''), payloadOffset);
  return Buffer.concat([database, sha256(database)]);
}

/** The recorded hash of the initial revision. */
const initialSnapshotHash = 'c608b7a3';

function getSnapshotHash({ at: _, hostnames: __, ...data }: SimulatedEtcdData): string {
  const isFirst = data.revision === initialRevision && data.cordoned.length + data.deleted.length === 0;
  return isFirst ? initialSnapshotHash : sha256(JSON.stringify(data)).toString('hex', 0, 4);
}

export const formatSnapshotInfo = (data: SimulatedEtcdData, keys = 201): string =>
  `hash ${getSnapshotHash(data)}, revision ${data.revision}, total keys ${keys}, total size 45056`;

/**
 * Reads the simulator's data from a snapshot. A real cluster's snapshot has none, so it gives empty data.
 * @returns talosctl's error if the file is not an etcd database, e.g. because it is encrypted
 */
export function parseSimulatedSnapshot(file: Buffer): SimulatedEtcdData | { readonly problem: string } {
  if (file.length > 0 && file.length < payloadOffset * 2) return { problem: `file size too small ${file.length}` };
  if (!file.subarray(boltMagic.at, boltMagic.at + boltMagic.bytes.length).equals(boltMagic.bytes)) {
    return { problem: 'invalid database' };
  }
  try {
    const text = file.toString('latin1', payloadOffset, file.indexOf('\n', payloadOffset));
    return JSON.parse(text) as SimulatedEtcdData;
  } catch {
    return { at: 0, revision: initialRevision, cordoned: [], deleted: [], hostnames: [] };
  }
}

/** The checksum is verified by the node, not by talosctl. A database copied from a disk has none. */
export function hasValidChecksum(file: Buffer): boolean {
  const end = file.length - checksumBytes;
  return sha256(file.subarray(0, end)).equals(file.subarray(end));
}
