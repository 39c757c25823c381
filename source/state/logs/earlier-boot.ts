import type { LogSource } from '../../domain/logs/source.ts';
import { findBootLogAt, splitKernelLogByBoot } from '../../domain/timeline/boot-log.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { abortableDelay } from '../pause.ts';
import { sanitizeLogLine } from './output-parser.ts';
import { readSavedKernelLog, type SavedLogProblem } from './saved-kernel-log.ts';
import type { LogTrack } from './track.ts';

/** Returns the sanitised kernel messages of the boot that the source names. */
export async function readEarlierBootLog(
  follow: FailoverChannel['follow'],
  { address, moment }: LogSource,
  signal: AbortSignal,
): Promise<{ readonly lines: readonly string[] } | SavedLogProblem> {
  // The whole file is read, because the requested boot started at an unknown time before `moment`.
  const saved = await readSavedKernelLog(follow, address, { signal, since: moment ? 0 : undefined });
  if ('problem' in saved) return saved;
  const boot = findBootLogAt(splitKernelLogByBoot(saved.text), moment);
  if (boot) return { lines: boot.lines.map(({ text }) => sanitizeLogLine(text)) };
  return {
    kind: 'no-file',
    problem: `the kept kernel log has no ${moment ? 'boot of that time' : 'earlier boot'}`,
  };
}

const retryDelayMs = 5000;

/** Reads an earlier boot into its log once. It only retries while the node is not responding. */
export async function loadEarlierBootLog(
  track: LogTrack,
  follow: FailoverChannel['follow'],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const read = await readEarlierBootLog(follow, track.source, signal);
    if (signal.aborted) return;
    if ('lines' in read) track.fill(read.lines);
    if ('lines' in read || read.kind !== 'failed') return track.end('lines' in read ? null : read.problem);
    track.interrupt(`${read.problem}; trying again`);
    await abortableDelay(retryDelayMs, signal);
  }
}
