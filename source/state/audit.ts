import { closeSync, constants, fchmodSync, fstatSync, fsyncSync, openSync, readSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import type { PastChange } from '../domain/doctor/history.ts';
import { lastValue } from '../domain/loaded.ts';
import { makePrivateFolderSync, writeAll } from '../run-step/durable.ts';
import { AppError } from '../text/errors.ts';
import { whyFailed } from '../text/file-words.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { ClusterState } from './cluster.ts';

/** One change to a cluster, before or after it was made. */
export interface AuditEntry {
  /** The cluster's id or name, or the context if both are unknown. */
  readonly cluster: string;
  /** null if it does not concern a single node. */
  readonly node: string | null;
  /** The words of the command, the program first; without secrets. */
  readonly what: readonly string[];
  /** The host name of the etcd member that is removed. */
  readonly member?: string;
  /** Its addresses. */
  readonly hosts?: readonly string[];
  /** "begun", or how it ended. */
  readonly outcome: string;
}

/** The log of every command that changed something, of all runs and all clusters. */
export interface Audit {
  /**
   * Writes a line for good.
   *
   * @throws AppError when it cannot; what is not noted must not be begun
   */
  readonly note: (entry: AuditEntry) => void;
}

/** Never follows a symbolic link. */
const appending = constants.O_RDWR | constants.O_APPEND | constants.O_CREAT | constants.O_NOFOLLOW;

/** True if the file ends in the middle of a line, after a full disk or a power cut. */
function isCut(descriptor: number): boolean {
  const { size } = fstatSync(descriptor);
  const last = Buffer.alloc(1);
  return size > 0 && readSync(descriptor, last, 0, 1, size - 1) === 1 && last.toString() !== '\n';
}

function append(stateFolder: string, file: string, line: string): void {
  makePrivateFolderSync(stateFolder);
  const descriptor = openSync(file, appending, 0o600);
  try {
    fchmodSync(descriptor, 0o600);
    writeAll(descriptor, Buffer.from(`${isCut(descriptor) ? '\n' : ''}${line}\n`));
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * `audit.jsonl` in the state folder: one JSON object a line. It is opened for each line, so that log rotation
 * works.
 *
 * @param now - in ms since 1970
 */
export function openAudit(stateFolder: string, now: () => number = Date.now): Audit {
  const file = path.join(stateFolder, 'audit.jsonl');
  return {
    note(entry) {
      const line = JSON.stringify({ at: new Date(now()).toISOString(), pid: process.pid, ...entry });
      try {
        append(stateFolder, file, line);
      } catch (error) {
        const words = `the audit log ${file} cannot be written: ${whyFailed(error)}`;
        throw new AppError(
          'other',
          words,
          'Nothing is changed without it. Free some space, then try again.',
          error,
        );
      }
    },
  };
}

const lineSchema = z.object({
  at: z.iso.datetime().transform((at) => Date.parse(at)),
  cluster: z.string(),
  node: z.string().nullable(),
  what: z.array(z.string()),
  member: z.string().optional(),
  hosts: z.array(z.string()).optional(),
  outcome: z.string(),
});

/** The newest part of a log that may be years old. */
const readBytes = 512_000;

/** The program and whom it asks. */
const isAddressing = /^(?:-[en]|--nodes|--endpoints)$/;

/** What the requests to the Kubernetes API do, which have no command. */
const requests: readonly (readonly [RegExp, string])[] = [
  [/^DELETE \/api\/v1\/nodes\/(\S+)$/, 'Node object $1 deleted'],
  [/^PATCH \/api\/v1\/nodes\/\S+ .*"unschedulable":true.*$/, 'cordoned'],
  [/^PATCH \/api\/v1\/nodes\/\S+ .*"unschedulable":null.*$/, 'uncordoned'],
  [/^POST \/api\/v1\/namespaces\/(\S+)\/pods\/(\S+)\/eviction$/, 'pod $1/$2 evicted'],
];

function wordsOf(what: readonly string[]): string {
  const request = what.join(' ');
  const found = requests.find(([pattern]) => pattern.test(request));
  return found ? request.replace(...found) : commandIn(what);
}

/** "upgrade --image …" of ["talosctl", "-e", ENDPOINT, "-n", NODE, "upgrade", …]. */
const commandIn = (what: readonly string[]): string =>
  what
    .slice(1)
    .filter((word, at, words) => !isAddressing.test(word) && !isAddressing.test(words[at - 1] ?? ''))
    .join(' ');

/** What was changed in this cluster with this program, oldest first; empty if the log cannot be read. */
export function readChanges(stateFolder: string, cluster: string): readonly PastChange[] {
  const changes: PastChange[] = [];
  for (const line of readEnd(path.join(stateFolder, 'audit.jsonl')).split('\n')) {
    const entry = lineSchema.safeParse(parsed(line)).data;
    if (entry?.cluster !== cluster) continue;
    const { at, node, outcome, hosts } = entry;
    const member = entry.member === undefined ? '' : ` (${entry.member})`;
    const what = sanitizeLine(`${wordsOf(entry.what)}${member}`);
    if (outcome === 'begun') changes.push({ at, node, what, ...(hosts && { removed: hosts }) });
    const code = /^exit code (\d+)/.exec(outcome)?.[1];
    if (code === undefined) continue;
    const begun = changes.findLastIndex((change) => change.node === node && change.what === what);
    const change = changes[begun];
    if (change)
      changes[begun] = { ...change, ...(code === '0' ? { hasSucceeded: true } : { hasFailed: true }) };
  }
  return changes;
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return null;
  }
}

function readEnd(file: string): string {
  let descriptor: number;
  try {
    descriptor = openSync(file, constants.O_RDONLY | constants.O_NOFOLLOW);
  } catch {
    return '';
  }
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, readBytes));
    readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString();
  } finally {
    closeSync(descriptor);
  }
}

/** The name and the addresses of the etcd member that a command removes, because its id means nothing afterwards. */
export function removedMember(
  what: readonly string[],
  { etcdMembers }: Pick<ClusterState, 'etcdMembers'>,
): Pick<AuditEntry, 'member' | 'hosts'> {
  const id = what.includes('remove-member') ? what.at(-1) : undefined;
  const member = lastValue(etcdMembers)?.find((one) => one.id === id);
  return member ? { member: member.hostname || (member.hosts[0] ?? member.id), hosts: member.hosts } : {};
}
