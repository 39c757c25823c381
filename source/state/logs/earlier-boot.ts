import type { LogSource } from '../../domain/logs/source.ts';
import { findBootLogAt, splitBoots } from '../../domain/timeline/boot-log.ts';
import type { Channel } from '../channel.ts';
import { pause } from '../pause.ts';
import { safeLogLine } from './intake.ts';
import { type KeptLogProblem, readKeptLog } from './kept-log.ts';
import type { Track } from './track.ts';

/** Returns the sanitised kernel messages of the boot that the source names. */
export async function readEarlierBoot(
  follow: Channel['follow'],
  { address, moment }: LogSource,
  signal: AbortSignal,
): Promise<{ readonly lines: readonly string[] } | KeptLogProblem> {
  // The whole file is read, because the requested boot started at an unknown time before `moment`.
  const kept = await readKeptLog(follow, address, { signal, since: moment ? 0 : undefined });
  if ('problem' in kept) return kept;
  const boot = findBootLogAt(splitBoots(kept.text), moment);
  if (boot) return { lines: boot.lines.map(({ text }) => safeLogLine(text)) };
  return {
    kind: 'no-file',
    problem: `the kept kernel log has no ${moment ? 'boot of that time' : 'earlier boot'}`,
  };
}

const retryMs = 5000;

/** Reads an earlier boot into its log once. It only retries while the node is not responding. */
export async function showEarlierBoot(track: Track, follow: Channel['follow'], signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const read = await readEarlierBoot(follow, track.source, signal);
    if (signal.aborted) return;
    if ('lines' in read) track.fill(read.lines);
    if ('lines' in read || read.kind !== 'failed') return track.end('lines' in read ? null : read.problem);
    track.interrupt(`${read.problem}; trying again`);
    await pause(retryMs, signal);
  }
}
