import { closeSync, constants, fchmodSync, fstatSync, fsyncSync, openSync, readSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { getLastValue } from '../domain/base/loaded.ts';
import { parseJsonOrUndefined } from '../domain/base/parse-json.ts';
import {
  type AuditLine,
  type ClusterSelector,
  createMachineFinder,
  listPastChanges,
  type PastChange,
} from '../domain/cluster/history/history.ts';
import { getNodeIdentity } from '../domain/cluster/nodes/machine.ts';
import { isFullVersion } from '../domain/talos/minor-versions.ts';
import { makePrivateFolderSync, writeAll } from '../run-step/durable-files.ts';
import { AppError } from '../text/errors.ts';
import { explainError } from '../text/file-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ClusterState } from './cluster.ts';
import { selectNodes } from './selectors.ts';

/** A record of one change to a cluster, written before or after the change. It never contains a secret. */
export type AuditEntry = Omit<AuditLine, 'at'>;

/** The log of every command that changed something, across all runs and clusters. */
export interface AuditLog {
  /** Writes a line durably. @throws AppError on failure, in which case the change must not be started. */
  readonly note: (entry: AuditEntry) => void;
}

/** O_NOFOLLOW ensures that a symbolic link is never followed. */
const appendFlags = constants.O_RDWR | constants.O_APPEND | constants.O_CREAT | constants.O_NOFOLLOW;

/** The file can end in the middle of a line after a full disk or a power cut. */
function isLastLineTruncated(descriptor: number): boolean {
  const { size } = fstatSync(descriptor);
  const last = Buffer.alloc(1);
  return size > 0 && readSync(descriptor, last, 0, 1, size - 1) === 1 && last.toString() !== '\n';
}

function appendAuditLine(stateFolder: string, file: string, line: string): void {
  makePrivateFolderSync(stateFolder);
  const descriptor = openSync(file, appendFlags, 0o600);
  try {
    fchmodSync(descriptor, 0o600);
    writeAll(descriptor, Buffer.from(`${isLastLineTruncated(descriptor) ? '\n' : ''}${line}\n`));
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * The log is `audit.jsonl` in the state folder, with one JSON object per line. It is reopened for each line so that log
 * rotation works. `now` returns ms since the epoch.
 */
export function openAuditLog(stateFolder: string, now: () => number = Date.now): AuditLog {
  const file = path.join(stateFolder, 'audit.jsonl');
  return {
    note(entry) {
      const line = JSON.stringify({ at: new Date(now()).toISOString(), pid: process.pid, ...entry });
      try {
        appendAuditLine(stateFolder, file, line);
      } catch (error) {
        const text = `the audit log ${file} cannot be written: ${explainError(error)}`;
        throw new AppError('other', text, 'Nothing is changed without it. Free some space, then try again.', error);
      }
    },
  };
}

const auditLineSchema = z.object({
  at: z.iso.datetime().transform((at) => Date.parse(at)),
  cluster: z.string(),
  clusterKey: z.string().optional(),
  node: z.string().nullable(),
  machine: z.string().optional(),
  what: z.array(z.string().transform((word) => sanitizeLine(word))),
  summary: z
    .string()
    .transform((text) => sanitizeLine(text))
    .optional(),
  fromVersion: z.string().refine(isFullVersion).optional().catch(undefined),
  toVersion: z.string().refine(isFullVersion).optional().catch(undefined),
  member: z
    .string()
    .transform((name) => sanitizeLine(name))
    .optional(),
  hosts: z.array(z.string()).optional(),
  outcome: z.string(),
});

/** Only the end of the log is parsed, because it may cover years. */
const maxTailBytes = 512_000;
/** Other clusters may have filled that end, so this much is searched for the cluster's own lines. */
const maxSearchedBytes = 32_000_000;

/** Returns the changes that talos-tui made to the cluster, oldest first. The list is empty if the log is unreadable. */
export function readAuditedChanges(stateFolder: string, cluster: ClusterSelector): readonly PastChange[] {
  const log = readFileTail(path.join(stateFolder, 'audit.jsonl'));
  const tailStart = log.length > maxTailBytes ? log.indexOf('\n', -maxTailBytes) + 1 : 0;
  const lines = [
    ...findLastLinesOf(cluster, log.subarray(0, tailStart)),
    ...log.toString('utf8', tailStart).split('\n'),
  ];
  return listPastChanges(
    lines.flatMap((line) => auditLineSchema.safeParse(parseJsonOrUndefined(line)).data ?? []),
    cluster,
  );
}

function findLastLinesOf({ clusterKey }: ClusterSelector, log: Buffer): readonly string[] {
  const lines: string[] = [];
  let rest = log;
  for (let bytes = 0; clusterKey !== null && bytes < maxTailBytes;) {
    const at = rest.lastIndexOf(clusterKey);
    if (at === -1) break;
    const start = rest.lastIndexOf('\n', at) + 1;
    const line = rest.toString('utf8', start, rest.indexOf('\n', at));
    lines.push(line);
    bytes += line.length;
    rest = rest.subarray(0, start);
  }
  return lines.reverse();
}

function readFileTail(file: string): Buffer {
  let descriptor: number;
  try {
    descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  } catch {
    return Buffer.alloc(0);
  }
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, maxSearchedBytes));
    readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    return bytes;
  } catch {
    return Buffer.alloc(0);
  } finally {
    closeSync(descriptor);
  }
}

/** The name and addresses of a removed etcd member are logged, because its ID means nothing afterwards. */
function getRemovedMemberFields(
  what: readonly string[],
  { etcdMembers }: Pick<ClusterState, 'etcdMembers'>,
): Pick<AuditEntry, 'member' | 'hosts'> {
  const id = what.includes('remove-member') ? what.at(-1) : undefined;
  const member = getLastValue(etcdMembers)?.find((etcdMember) => etcdMember.id === id);
  return member ? { member: member.hostname || (member.hosts[0] ?? member.id), hosts: member.hosts } : {};
}

/** Adds the ids of the cluster and the machine to each entry, because names and addresses are reused. */
export function withAuditIds({ note }: AuditLog, clusterKey: string | null, getState: () => ClusterState): AuditLog {
  return {
    note(entry) {
      const state = getState();
      const node = entry.node === null ? undefined : createMachineFinder(selectNodes(state.nodes))(entry.node);
      const ids = { clusterKey: clusterKey ?? undefined, machine: (node && getNodeIdentity(node)) ?? undefined };
      note({ ...entry, ...ids, ...getRemovedMemberFields(entry.what, state) });
    },
  };
}
