import { isIP } from 'node:net';
import { parseSize } from '../../domain/base/bytes.ts';
import type { EtcdMember } from '../../domain/cluster/etcd/etcd.ts';
import type { EtcdStatus } from '../../domain/cluster/nodes/node.ts';
import { sanitizeLine, sanitizeMessage } from '../../text/sanitize.ts';
import type { TalosctlRow } from './table.ts';

const hexIdPattern = /^[0-9a-f]{1,16}$/;
const alarmPattern = /(?:memberID:(\d+) +)?\balarm:([A-Z]+)\s*/g;
const zeroIdPattern = /^0+$/;
const isBooleanCell = (cell: string | undefined): boolean => cell === 'true' || cell === 'false';

/** Formats a member ID as talosctl prints it, with sixteen lower-case hexadecimal digits. */
export function normalizeMemberId(id: string): string {
  return id.toLowerCase().padStart(16, '0');
}

/**
 * The ERRORS cell has alarms as `memberID:DECIMAL alarm:NAME`, and other errors as free text. A member also reports the
 * alarms of others, so each alarm names its member (status handler of etcd 3.5 and 3.6). The member ID 0 is omitted
 * from the text; see `isClusterWideAlarm`. Since etcd 3.7, a build may put two spaces between the fields (protobuf-go,
 * internal/detrand).
 */
export function parseErrorsCell(cell: string): Pick<EtcdStatus, 'alarms' | 'errors'> {
  const alarms = [...cell.matchAll(alarmPattern)].map((match) => ({
    memberId: normalizeMemberId(BigInt(match[1] ?? '0').toString(16)),
    alarm: match[2] ?? '',
  }));
  const rest = sanitizeMessage(cell.replace(alarmPattern, '')).replace(/^[,; ]+|[,; ]+$/g, '');
  return { alarms, errors: rest === '' ? [] : [rest] };
}

/** talosctl prints sizes like "5.9 kB". Any other cell was cut or belongs to another column. */
const sizeCellPattern = /^[\d.]+ [kMGTPE]?B$/;

export const parseHumanSize = (cell: string): number | null => (sizeCellPattern.test(cell) ? parseSize(cell) : null);

/**
 * Parses "59 MB" and "21 MB (36.16%)". The bytes in use are computed from the percentage, because it has two more
 * digits than the rounded sizes. For an empty database, the percentage is NaN.
 */
function parseDatabaseSizes(row: TalosctlRow): Pick<EtcdStatus, 'dbBytes' | 'inUseBytes'> {
  const dbBytes = parseHumanSize(row['DB SIZE'] ?? '');
  const [, amount = '', share] = /^([^(]*?)(?: \((?:(\d+(?:\.\d+)?)|NaN)%\))?$/.exec(row['IN USE'] ?? '') ?? [];
  const exact = dbBytes !== null && share !== undefined ? Math.round((dbBytes * Number(share)) / 100) : null;
  return { dbBytes, inUseBytes: exact ?? parseHumanSize(amount) };
}

function parseCountCell(cell: string | undefined): number | null {
  return cell !== undefined && /^\d{1,15}$/.test(cell) ? Number(cell) : null;
}

function parseVersionCell(cell: string | undefined): string | null {
  return sanitizeLine(cell ?? '') || null;
}

export function parseEtcdStatusRow(row: TalosctlRow): EtcdStatus | null {
  const memberId = row.MEMBER ?? '';
  const leader = row.LEADER ?? '';
  const raftTerm = Number(row['RAFT TERM']);
  const raftAppliedIndex = Number(row['RAFT APPLIED INDEX']);
  if (
    !hexIdPattern.test(memberId) ||
    !hexIdPattern.test(leader) ||
    !Number.isSafeInteger(raftTerm + raftAppliedIndex)
  ) {
    return null;
  }
  // A row without these columns is rejected, because it would wrongly look like a voter without alarms.
  if (!isBooleanCell(row.LEARNER) || row.ERRORS === undefined) return null;
  return {
    memberId: normalizeMemberId(memberId),
    leaderId: zeroIdPattern.test(leader) ? null : normalizeMemberId(leader),
    learner: row.LEARNER === 'true',
    raftTerm,
    raftIndex: parseCountCell(row['RAFT INDEX']),
    raftAppliedIndex,
    ...parseDatabaseSizes(row),
    protocolVersion: parseVersionCell(row.PROTOCOL),
    storageVersion: parseVersionCell(row.STORAGE),
    ...parseErrorsCell(row.ERRORS),
  };
}

/** Parses a row of `talosctl etcd members`, or returns null if invalid. An unstarted member has no name. */
export function parseEtcdMemberRow(row: TalosctlRow): EtcdMember | null {
  const id = row.ID ?? '';
  if (!hexIdPattern.test(id) || !isBooleanCell(row.LEARNER)) return null;
  return {
    id: normalizeMemberId(id),
    hostname: sanitizeLine(row.HOSTNAME ?? ''),
    hosts: parseUrlHosts(row['PEER URLS']),
    clientHosts: parseUrlHosts(row['CLIENT URLS']),
    learner: row.LEARNER === 'true',
  };
}

function parseUrlHosts(urls = ''): readonly string[] {
  return urls
    .split(',')
    .map(parseSafeHost)
    .filter((host) => host !== null);
}

/** Only an IP address or a plain name is accepted, because the host may be passed to talosctl's `-n`. */
function parseSafeHost(url: string): string | null {
  if (!URL.canParse(url)) return null;
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  return isIP(host) !== 0 || /^[a-z0-9][a-z0-9.-]*$/.test(host) ? host : null;
}
