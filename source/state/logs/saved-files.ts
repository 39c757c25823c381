import { promisify } from 'node:util';
import {
  findContainerFolders,
  listServiceLogFiles,
  podLogsFolder,
  sortContainerFiles,
} from '../../domain/logs/saved-files.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import type { FileEntry } from '../../domain/tabs/files.ts';
import { classifyFailure } from '../../talosctl/failures.ts';
import { parseFolderListing } from '../../talosctl/parse/files.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { raceWithAbort } from '../pause.ts';

export interface NodeFileAccess {
  readonly follow: FailoverChannel['follow'];
  readonly address: string;
  readonly signal: AbortSignal;
}

/** Only `failed` is worth retrying. */
export interface FileProblem {
  readonly kind: 'role' | 'no-file' | 'failed';
  readonly problem: string;
  /** The file itself is the cause of this failure. */
  readonly isLasting?: boolean;
}

/** The kubelet rotates a file at 10 MiB by default. */
export const maxSavedLogBytes = 64 * 1024 * 1024;
const tooLargeText = `larger than ${maxSavedLogBytes / 1024 ** 2} MiB`;
/** Only silence ends a read, because a file takes minutes over a slow link. */
const silenceTimeoutMs = 60_000;

async function collectOutput(
  access: NodeFileAccess,
  command: readonly string[],
  canRestart = true,
): Promise<Buffer | FileProblem> {
  const limit = new AbortController();
  const signal = AbortSignal.any([access.signal, limit.signal]);
  let timer: NodeJS.Timeout | undefined;
  const onWait = (): void => clearTimeout(timer);
  function onStart(): void {
    clearTimeout(timer);
    timer = setTimeout(() => limit.abort(), silenceTimeoutMs);
  }
  const chunks: Buffer[] = [];
  let length = 0;
  function onBytes(chunk: Buffer): void {
    timer?.refresh();
    length += chunk.length;
    if (length > maxSavedLogBytes) limit.abort();
    else chunks.push(Buffer.from(chunk));
  }
  onStart();
  const stream = { command, signal, canRestart, onWait, onStart, onBytes };
  const end = await raceWithAbort(access.follow([access.address], stream), signal);
  clearTimeout(timer);
  const path = command.at(-1);
  if (!end || signal.aborted)
    return {
      kind: 'failed',
      problem: length > maxSavedLogBytes ? `${path} is ${tooLargeText}` : `${path} arrives too slowly`,
      ...(length > maxSavedLogBytes && { isLasting: true }),
    };
  if (end.failure === null && end.exitCode === 0) return Buffer.concat(chunks);
  const { kind, message } = end.failure ?? classifyFailure(end.stderr);
  if (kind === 'jump-host' && canRestart) return collectOutput(access, command, false);
  const problem = `${path} could not be read: ${message}`;
  if (kind === 'permission') return { kind: 'role', problem };
  return { kind: end.stderr.includes(`${path}: no such file or directory`) ? 'no-file' : 'failed', problem };
}

/** Reads a whole log file, and unpacks it if the kubelet has compressed it. */
export async function readSavedFile(access: NodeFileAccess, path: string): Promise<Buffer | FileProblem> {
  const bytes = await collectOutput(access, ['read', path]);
  if ('problem' in bytes || !path.endsWith('.gz')) return bytes;
  const { gunzip } = process.getBuiltinModule('node:zlib');
  return promisify(gunzip)(bytes, { maxOutputLength: maxSavedLogBytes }).catch(
    (): FileProblem => ({
      kind: 'failed',
      problem: `${path} is damaged, or unpacked ${tooLargeText}`,
      isLasting: true,
    }),
  );
}

async function listFolder(access: NodeFileAccess, path: string): Promise<readonly FileEntry[] | FileProblem> {
  const output = await collectOutput(access, ['list', '-l', path]);
  if ('problem' in output) return output.kind === 'no-file' ? [] : output;
  const listing = parseFolderListing(output.toString(), [access.address], () => true, Date.now()).values.get(
    access.address,
  );
  return listing?.entries ?? { kind: 'failed', problem: `${path} could not be listed` };
}

/** Returns the paths of a log's files, newest first. A service's files may not exist. */
export async function listSavedFiles(
  access: NodeFileAccess,
  { kind, name }: LogSource,
): Promise<readonly string[] | FileProblem> {
  // talosctl reads a virtual machine's file itself.
  if (kind === 'vm') return [];
  if (kind !== 'container') return listServiceLogFiles(name);
  const pods = await listFolder(access, podLogsFolder);
  if ('problem' in pods) return pods;
  const paths: string[] = [];
  for (const folder of findContainerFolders(name, pods)) {
    const files = await listFolder(access, folder);
    if ('problem' in files) return files;
    paths.push(...sortContainerFiles(files.map((file) => file.name)).map((file) => `${folder}/${file}`));
  }
  return paths;
}
