import type { Answer } from '../../domain/base/frame.ts';
import type { FollowedLog } from '../../state/logs/track.ts';
import { describeFollowStatus, formatLineCount } from './title.ts';

interface LogStatus {
  readonly sources: readonly FollowedLog[];
  /** The number of lines that came during the pause, or null if the log is not paused. */
  readonly unseen: number | null;
  /** The result of `describeSilentNodes`. */
  readonly silence: string | null;
}

/** Says whether the lines of the log page are current. */
export function buildLogAnswer(
  { sources, unseen, silence }: LogStatus,
  nodeNames: (address: string) => string,
): Answer {
  if (sources.length === 0) return { mood: 'unknown', text: 'No log is open.' };
  if (silence !== null)
    return { mood: 'failure', text: `Not current: ${silence}.`, aside: unseen === null ? '' : 'paused' };
  if (unseen !== null) {
    const news = unseen === 0 ? '' : `: ${formatLineCount(unseen)} new ${unseen === 1 ? 'line' : 'lines'}`;
    return { mood: 'plain', text: `Paused${news}.`, aside: 'G resumes' };
  }
  const text = `${describeFollowStatus(sources, nodeNames).replace(/^./, (first) => first.toUpperCase())}.`;
  if (sources.some(({ status }) => status === 'waiting')) return { mood: 'warning', text };
  if (sources.some(({ status }) => status === 'starting')) return { mood: 'unknown', text };
  return { mood: 'healthy', text, aside: 'scroll up to stop following' };
}
