import { splitBoots } from '../../domain/timeline/boot-log.ts';
import { classifyFailure } from '../../talosctl/failures.ts';
import type { Channel } from '../channel.ts';
import { takeFile } from '../take-file.ts';

export const keptLog = { directory: '/var/log', name: 'kernel.log' } as const;
const path = `${keptLog.directory}/${keptLog.name}`;

/** The reason why earlier boots cannot be read. Only `failed` is worth retrying. */
export interface KeptLogProblem {
  readonly kind: 'old-talos' | 'role' | 'no-file' | 'failed';
  /** The message does not include the node's name. */
  readonly problem: string;
}

export const noKeptLog: KeptLogProblem = {
  kind: 'no-file',
  problem: `${path} does not exist; Talos 1.12 and newer keep earlier boots there`,
};

type Kept = { readonly text: string } | KeptLogProblem;

async function readOne(follow: Channel['follow'], address: string, file: string, signal: AbortSignal): Promise<Kept> {
  const { bytes, cut, end } = await takeFile(follow, address, file, signal);
  // A truncated read is useless, because the end of the file is what matters.
  if (cut !== null) return { kind: 'failed', problem: `${file} is too large or arrives too slowly` };
  if (end.failure === null && end.exitCode === 0) return { text: bytes.toString() };
  const { kind, message } = end.failure ?? classifyFailure(end.stderr);
  if (kind === 'permission') {
    return { kind: 'role', problem: 'reading the kernel log of earlier boots requires the role os:admin' };
  }
  if (end.failure === null && end.stderr.includes(`${file}: no such file or directory`)) return noKeptLog;
  return { kind: 'failed', problem: `${file} could not be read: ${message}` };
}

/**
 * Reads the kernel log that a machine saves across boots. Talos rotates the file at 5 MiB. The older file is read too
 * if the newer one has no complete earlier boot or does not go back to `since`.
 */
export async function readKeptLog(
  follow: Channel['follow'],
  address: string,
  { signal, since = Infinity }: { readonly signal: AbortSignal; readonly since?: number | undefined },
): Promise<Kept> {
  const newer = await readOne(follow, address, path, signal);
  if ('problem' in newer && newer.kind !== 'no-file') return newer;
  const text = 'text' in newer ? newer.text : '';
  const [first, ...later] = splitBoots(text);
  const begins = first?.lines.find(({ at }) => at !== null)?.at ?? Infinity;
  if (first?.hasStart || (later.length >= 2 && begins <= since)) return newer;
  const older = await readOne(follow, address, `${path}.1`, signal);
  if ('text' in older) return { text: `${older.text}\n${text}` };
  return older.kind === 'no-file' ? newer : older;
}
