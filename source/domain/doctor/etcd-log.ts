import { toCanonicalHost } from '../address.ts';
import { minuteMs } from '../duration.ts';
import { getLastValue } from '../loaded.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import { toLocalClock } from './finding.ts';
import { memoizeByLog } from './kernel-log.ts';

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
  getDetail,
}: Pick<DiagnosedNode, 'node' | 'getDetail'>): readonly EtcdLogEntry[] {
  const lines = getLastValue(getDetail('etcdLog'));
  if (lines === null) return [];
  const entries = parseEtcdLog(lines);
  return node.clockDifferenceMs === 0
    ? entries
    : entries.map((entry) => ({ ...entry, at: toLocalClock(node, entry.at) }));
}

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
  const reconnectIndexByPeer = new Map(
    entries.flatMap(({ message, peerId }, index) =>
      message.includes('peer became active') ? [[peerId, index] as const] : [],
    ),
  );
  return entries.flatMap((entry, index) => {
    const { at, peerId } = entry;
    const kind = classifyPeerError(entry);
    const isResolved =
      at === null || diagnosed.now - at > maxPeerErrorAgeMs || index < (reconnectIndexByPeer.get(peerId) ?? -1);
    return kind === null || isResolved ? [] : [{ ...entry, kind, at }];
  });
}
