import { minuteMs } from '../../domain/base/duration.ts';
import { isSameLogLine, parseCriPrefix } from '../../domain/logs/cri.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { isContainerGone } from './log-interruptions.ts';
import type { NodeLister } from './node-listings.ts';
import { readLogTail } from './recover.ts';
import { listRotatedFiles, type RotatedFile, readRotatedFile } from './rotated-files.ts';
import type { LogTrack } from './track.ts';

export interface CatchUpOptions {
  readonly track: LogTrack;
  readonly follow: FailoverChannel['follow'];
  readonly lister: NodeLister;
  /** The stream was open and silent, so it has sent all of the file that it was on. */
  readonly wasDrained: boolean;
  readonly signal: AbortSignal;
}

/** `gone`: the kubelet has removed the log. */
type CatchUpResult = 'done' | 'gone' | 'failed';

const shortTailLines = 200;
const rotationPrecisionMs = 1000;

/** The runtime's time, in nanoseconds, makes a line unique. Returns NaN for a line without it. */
const getRuntimeTime = (text: string | null): number => parseCriPrefix(text ?? '')?.time ?? Number.NaN;

const getLastKnownLine = (track: LogTrack): string | null => track.known().at(-1)?.key ?? null;

export const hasRuntimeTimes = (track: LogTrack): boolean => !Number.isNaN(getRuntimeTime(getLastKnownLine(track)));

/** Returns the index after the line `last`, or 0 if it is not among the lines. */
const findNextIndex = (lines: readonly string[], last: string | null): number =>
  last === null ? 0 : lines.findLastIndex((line) => isSameLogLine(line, last)) + 1;

/** Adds the files' lines after `last`, up to the file that begins with `next`. */
async function readBetween(
  { track, follow, signal }: CatchUpOptions,
  files: readonly RotatedFile[],
  last: string,
  next: string | undefined,
): Promise<'whole' | 'apart' | 'unreadable'> {
  let run: string | undefined;
  for (const file of files) {
    if (file.run !== (run ?? file.run)) continue;
    const lines = await readRotatedFile(follow, track.source.address, file, signal);
    if (lines === null) return 'unreadable';
    // The file that was read as the current one may have been rotated since.
    if (lines[0] === (next ?? null)) break;
    const from = findNextIndex(lines, last);
    if (from > 0) run = file.run;
    if (run) track.fill(lines.slice(from));
  }
  return run ? 'whole' : 'apart';
}

/** Adds what the rotated files have after the line `last`, and marks a gap where that cannot be read. */
async function addRotatedLines(options: CatchUpOptions, last: string, next: string | undefined): Promise<void> {
  const { track, lister, wasDrained, signal } = options;
  track.rotated();
  const lastAt = getRuntimeTime(last) || Date.now();
  const all = (await listRotatedFiles(lister, track.source, signal)) ?? [];
  const files = all.filter(({ rotatedAt }) => rotatedAt + 2 * rotationPrecisionMs > lastAt);
  const isOnlyFileDrained = wasDrained && files.length === 1;
  // A stream that was still sending at the rotation was alive, which saves reading 10 MiB again.
  if (isOnlyFileDrained && files.every(({ rotatedAt }) => rotatedAt - rotationPrecisionMs <= lastAt)) return;
  const result = await readBetween(options, files, last, next);
  const isWhole = result === 'whole' || (result === 'unreadable' && isOnlyFileDrained);
  if (!isWhole && !signal.aborted) track.markMissing(lastAt);
}

/**
 * Adds what a container has written since the last stored line. Talos' stream stays on a file that the kubelet has
 * renamed (pkg/follow), and a new stream has only the new file.
 */
export async function catchUpContainer(options: CatchUpOptions): Promise<CatchUpResult> {
  const { track, signal } = options;
  const last = getLastKnownLine(track);
  let isGone = false;
  const follow: FailoverChannel['follow'] = async (nodes, stream) => {
    const end = await options.follow(nodes, stream);
    isGone = isContainerGone(end);
    return end;
  };
  let texts: readonly string[] = [];
  for (const tail of last === null ? [track.requestedTail()] : [shortTailLines, -1]) {
    const { lines, printed, outcome } = await readLogTail(follow, [track.source], tail, defaultCallTimeoutMs, signal);
    if (outcome !== 'whole') return isGone ? 'gone' : 'failed';
    texts = lines[0] ?? [];
    if (findNextIndex(texts, last) > 0 || printed < tail) break;
  }
  const from = findNextIndex(texts, last);
  if (last !== null && from === 0) await addRotatedLines(options, last, texts[0]);
  if (signal.aborted) return 'failed';
  track.fill(texts.slice(from));
  return 'done';
}

/** A container whose node could not be listed at first counts as new, but may have days of files. */
const maxFirstFileAgeMs = 10 * minuteMs;

/** Adds the files that were rotated before a new container was found. It must be its pod's last run. */
export async function addFirstFiles({
  track,
  follow,
  lister,
  signal,
}: Omit<CatchUpOptions, 'wasDrained'>): Promise<void> {
  for (const file of (await listRotatedFiles(lister, track.source, signal)) ?? []) {
    if (!file.isOfLastRun || file.rotatedAt < Date.now() - maxFirstFileAgeMs) continue;
    const lines = await readRotatedFile(follow, track.source.address, file, signal);
    if (lines === null) track.markMissing(file.rotatedAt);
    else track.fill(lines);
  }
}
