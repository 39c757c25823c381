import { toCanonicalHost } from '../../base/address.ts';
import { minuteMs, parseGoDuration } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import { isControlPlane } from '../../cluster/nodes/node-facts.ts';
import { declareNodeCheck } from '../declaration.ts';
import { asOfReading, type DiagnosedNode, getReadTime, seesLeader } from '../diagnosed-node.ts';
import { type Findings, toLocalClock } from '../finding.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';
import { hasBrokenOff } from '../logs/recurring.ts';

/** A line of etcd's JSON log. A panic is not JSON, so its whole line becomes the message. */
export interface EtcdLogEntry {
  readonly line: string;
  /** The time by our clock in ms since the epoch, or null if the line has no time. */
  readonly at: number | null;
  readonly message: string;
  readonly error: string;
  /** The ID of the other member that the line mentions, if any. */
  readonly peerId: string | null;
  /** The host at the other end of the connection, if the line names it. */
  readonly peerHost: string | null;
  /** A duration in Go's format, or empty if the line has none. */
  readonly took: string;
}

function parseLogFields(line: string): Readonly<Record<string, unknown>> {
  try {
    return line.startsWith('{') ? JSON.parse(line) : { msg: line };
  } catch {
    return { msg: line };
  }
}

/** etcd's log leaves out the leading zeros that talosctl prints. */
export const padMemberId = (id: string): string => id.padStart(16, '0');

function parseEtcdLine(line: string): EtcdLogEntry {
  const fields = parseLogFields(line);
  const text = (name: string): string => (typeof fields[name] === 'string' ? fields[name] : '');
  const error = text('error');
  const id = text('remote-peer-id') || text('peer-id') || text('remote-member-id');
  const peer = text('remote-addr') || /dial tcp (\S+):2380\b/.exec(error)?.[1] || text('address');
  return {
    line,
    at: Date.parse(text('ts')) || null,
    message: text('msg'),
    error,
    peerId: id === '' ? null : padMemberId(id),
    peerHost: peer === '' ? null : toCanonicalHost(peer),
    took: text('took'),
  };
}

const parseEtcdLog = memoizeByLog((lines: readonly string[]) => lines.map(parseEtcdLine));

/** Returns the end of the node's etcd log, oldest first, or an empty list if it was not read. */
export function getEtcdLogEntries({
  node,
  getReading,
}: Pick<DiagnosedNode, 'node' | 'getReading'>): readonly EtcdLogEntry[] {
  const lines = getLastValue(getReading('etcdLog'));
  if (lines === null) return [];
  const entries = parseEtcdLog(lines);
  return node.clockDifferenceMs === 0
    ? entries
    : entries.map((entry) => ({ ...entry, at: toLocalClock(node, entry.at) }));
}

export const getEtcdLogTime = ({ now, getReading }: DiagnosedNode): number => getReadTime(getReading('etcdLog'), now);

export interface EtcdPeerError extends EtcdLogEntry {
  readonly kind: 'unreachable' | 'certificate' | 'other cluster';
  readonly at: number;
}

function classifyPeerError({ message, error }: EtcdLogEntry): EtcdPeerError['kind'] | null {
  if (`${message} ${error}`.includes('cluster ID mismatch')) return 'other cluster';
  const isTlsError = /\b(tls|x509): /.test(error);
  if (message.startsWith('rejected connection')) return isTlsError ? 'certificate' : null;
  if (!/prober detected unhealthy status|failed to reach the peer URL/.test(message)) return null;
  return isTlsError ? 'certificate' : 'unreachable';
}

/** A peer error older than this counts as resolved, because etcd repeats it every few seconds while it lasts. */
const maxPeerErrorAgeMs = 5 * minuteMs;

/** Lists recent peer errors, oldest first, except for peers that have reconnected since. */
export function listCurrentPeerErrors(diagnosed: DiagnosedNode): readonly EtcdPeerError[] {
  const entries = getEtcdLogEntries(diagnosed);
  const readAt = getEtcdLogTime(diagnosed);
  const reconnectIndexByPeer = new Map(
    entries.flatMap(({ message, peerId }, index) =>
      message.includes('peer became active') ? [[peerId, index] as const] : [],
    ),
  );
  return entries.flatMap((entry, index) => {
    const { at, peerId } = entry;
    const kind = classifyPeerError(entry);
    const isResolved =
      at === null || readAt - at > maxPeerErrorAgeMs || index < (reconnectIndexByPeer.get(peerId) ?? -1);
    return kind === null || isResolved ? [] : [{ ...entry, kind, at }];
  });
}

/** etcd counts as slow only after repeated pauses. Single ones are normal, e.g. during a snapshot or defragmentation. */
const slowThresholds = { tookMs: 500, pauses: 5, withinMs: 10 * minuteMs };
/** A write that takes this long makes requests time out, so it only has to happen twice. */
const stallThresholds = { tookMs: 5000, pauses: 2 };

/** Most lines have no duration. */
const parseDurationMs = (text: string): number => parseGoDuration(text) ?? 0;

const isSlowWrite = ({ message }: EtcdLogEntry): boolean => message.includes('slow fdatasync');

/** A slow request that falls within this time of an election is attributed to the election. */
const electionGraceMs = 2000;

const listElectionTimes = (diagnosed: DiagnosedNode): readonly number[] =>
  getEtcdLogEntries(diagnosed).flatMap(({ message, at }) => (message.includes('elected leader') ? (at ?? []) : []));

/** Ignores requests that waited for a leader or other members, because they say nothing about the disk. */
function listSlowEntries(diagnosed: DiagnosedNode): readonly EtcdLogEntry[] {
  const { node, now, etcd } = diagnosed;
  const entries = getEtcdLogEntries(diagnosed);
  const hasLeader = seesLeader(node) && etcd.quorum?.held !== false;
  const isConnected = hasLeader && listCurrentPeerErrors(diagnosed).length === 0;
  const elections = listElectionTimes(diagnosed);
  return entries.flatMap((entry) => {
    const { at, message } = entry;
    const took = parseDurationMs(entry.took);
    if (at === null || now - at >= slowThresholds.withinMs || took < slowThresholds.tookMs) return [];
    const hasWaited = elections.some((election) => election >= at - took - electionGraceMs && election <= at + took);
    return isSlowWrite(entry) || (message.includes('took too long') && isConnected && !hasWaited) ? [entry] : [];
  });
}

/** Every request that waits during a pause logs a line, so overlapping requests count as one pause. */
function countPauses(entries: readonly EtcdLogEntry[]): number {
  const ends: number[] = [];
  for (const { at, took } of entries.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    if ((at ?? 0) - parseDurationMs(took) >= (ends.at(-1) ?? 0)) ends.push(at ?? 0);
  }
  return ends.length;
}

function findSlownessProblems(diagnosed: DiagnosedNode): Findings {
  const all = listSlowEntries(diagnosed);
  const writes = all.filter(isSlowWrite);
  const stalls = writes.filter(({ took }) => parseDurationMs(took) >= stallThresholds.tookMs);
  // A busy processor and a slow network delay requests too, so only slow writes are the disk's fault.
  const isDisk = countPauses(writes) >= slowThresholds.pauses || countPauses(stalls) >= stallThresholds.pauses;
  const entries = isDisk ? writes : all;
  const [slowest] = entries.toSorted((a, b) => parseDurationMs(b.took) - parseDurationMs(a.took));
  if (!slowest || (!isDisk && countPauses(entries) < slowThresholds.pauses)) return [];
  // Repeated elections turn the notice into a warning, because each one stops all requests.
  const elections = listElectionTimes(diagnosed).filter((at) => diagnosed.now - at < slowThresholds.withinMs);
  const times = entries.flatMap(({ at }) => at ?? []);
  return {
    name: 'etcd-slow',
    key: 'etcd:slow',
    severity: isDisk || elections.length > 1 ? 'warning' : 'notice',
    ...(hasBrokenOff(times, diagnosed.now) && { isOver: true }),
    text: isDisk ? 'its disk is too slow for etcd' : 'etcd keeps responding slowly',
    next: isDisk
      ? 'Move pods that write a lot to another disk. If there are none, give etcd a faster disk.'
      : 'Check the load on the processors and disks of the control planes, and the network between them.',
    opens: { log: 'etcd' },
    evidenceLogs: [],
    since: entries[0]?.at ?? null,
    evidence: [
      { label: 'etcd log', text: `${slowest.message}: ${slowest.took}` },
      { label: 'etcd log', text: `${countPauses(entries)} pauses of over ${slowThresholds.tookMs} ms` },
    ],
  };
}

export const etcdSpeedCheck = declareNodeCheck({
  name: 'speed of etcd',
  command: 'logs etcd',
  reading: 'etcdLog',
  from: isControlPlane,
  appliesTo: ({ member }) => member !== undefined,
  findings: (_, diagnosed) => findSlownessProblems(asOfReading(diagnosed, diagnosed.getReading('etcdLog'))),
  summary: () => 'fast enough',
});
