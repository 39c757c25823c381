import { splitKernelLogByBoot } from '../../domain/timeline/boot-log.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { readSavedFile } from './saved-files.ts';

// Earlier boots come from `/var/log/kernel.log` (`state/logs/saved-kernel-log.ts`), which is read once per boot; with
// more than 30 nodes, only after a reboot. If several are due, one listing shows which machines have it.
// `domain/timeline/boot-log.ts` splits it into boots and corrects a clock that was set late, and `boots.ts` finds
// their reasons. Talos 1.14 logs no upgrade there, so a changed version reveals it.

export const savedKernelLogFile = { directory: '/var/log', name: 'kernel.log' } as const;
const kernelLogPath = `${savedKernelLogFile.directory}/${savedKernelLogFile.name}`;

/** The reason why earlier boots cannot be read. Only `failed` is worth retrying. */
export interface SavedLogProblem {
  readonly kind: 'old-talos' | 'role' | 'no-file' | 'failed';
  /** The message does not include the node's name. */
  readonly problem: string;
}

export const noSavedLogProblem: SavedLogProblem = {
  kind: 'no-file',
  problem: `${kernelLogPath} does not exist; Talos 1.12 and newer keep earlier boots there`,
};

type SavedLogResult = { readonly text: string } | SavedLogProblem;

async function readLogFile(
  follow: FailoverChannel['follow'],
  address: string,
  file: string,
  signal: AbortSignal,
): Promise<SavedLogResult> {
  const read = await readSavedFile({ follow, address, signal }, file);
  if (!('problem' in read)) return { text: read.toString() };
  if (read.kind === 'role')
    return { kind: 'role', problem: 'reading the kernel log of earlier boots requires the role os:admin' };
  return read.kind === 'no-file' ? noSavedLogProblem : read;
}

/**
 * Reads the kernel log that a machine saves across boots. Talos rotates the file at 5 MiB. The older file is read too
 * if the newer one has no complete earlier boot or does not go back to `since`.
 */
export async function readSavedKernelLog(
  follow: FailoverChannel['follow'],
  address: string,
  { signal, since = Infinity }: { readonly signal: AbortSignal; readonly since?: number | undefined },
): Promise<SavedLogResult> {
  const newer = await readLogFile(follow, address, kernelLogPath, signal);
  if ('problem' in newer && newer.kind !== 'no-file') return newer;
  const text = 'text' in newer ? newer.text : '';
  const [first, ...later] = splitKernelLogByBoot(text);
  const firstLineAt = first?.lines.find(({ at }) => at !== null)?.at ?? Infinity;
  if (first?.hasStart || (later.length >= 2 && firstLineAt <= since)) return newer;
  const older = await readLogFile(follow, address, `${kernelLogPath}.1`, signal);
  if ('text' in older) return { text: `${older.text}\n${text}` };
  return older.kind === 'no-file' ? newer : older;
}
