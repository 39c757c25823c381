import { formatNameList } from '../../domain/base/count-text.ts';
import type { Answer } from '../../domain/base/frame.ts';
import { formatSelection } from '../../domain/logs/container-selection.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import { getFollowedLogLabels } from './source-names.ts';
import { describeFollowStatus, describeLag, formatLineCount } from './title.ts';

interface LogStatus extends Pick<LogState, 'sources' | 'waiting' | 'unlisted' | 'lag' | 'kubernetesProblem'> {
  readonly hasSelection?: boolean;
  /** The number of lines that came during the pause, or null if the log is not paused. */
  readonly unseen: number | null;
  /** The result of `describeSilentNodes`. */
  readonly silence: string | null;
}

function explainMissingLines(
  { sources, lag, waiting = [], unlisted = [] }: LogStatus,
  nodeNames: (address: string) => string,
): Answer | null {
  if (lag) {
    const name = getFollowedLogLabels(sources)(nodeNames).get(getLogSourceKey(lag.source))?.text ?? lag.source.name;
    return { mood: 'warning', text: `Following, but ${name} is ${describeLag(lag)}.` };
  }
  if (unlisted.length > 0)
    return {
      mood: 'warning',
      text: `Pods may be missing: cannot list those on ${formatNameList(unlisted.map(nodeNames))}.`,
    };
  if (waiting.length > 0)
    return {
      mood: 'unknown',
      text: `Waiting for a container of ${formatNameList(waiting.map(formatSelection))} to start.`,
    };
  return null;
}

/** Says whether the lines of the log page are current. */
export function buildLogAnswer(log: LogStatus, nodeNames: (address: string) => string): Answer {
  const { sources, unseen, silence, hasSelection } = log;
  if (sources.length === 0 && !hasSelection) return { mood: 'unknown', text: 'No log is open.' };
  if (silence !== null)
    return { mood: 'failure', text: `Not current: ${silence}.`, aside: unseen === null ? '' : 'paused' };
  if (unseen !== null) {
    const news = unseen === 0 ? '' : `: ${formatLineCount(unseen)} new ${unseen === 1 ? 'line' : 'lines'}`;
    return { mood: 'plain', text: `Paused${news}.`, aside: 'G resumes' };
  }
  return explainMissingLines(log, nodeNames) ?? describeStreams(log, nodeNames);
}

function describeStreams({ sources, kubernetesProblem }: LogStatus, nodeNames: (address: string) => string): Answer {
  if (sources.length === 0) return { mood: 'unknown', text: 'Opening.' };
  if (sources.every(({ status }) => status === 'ended')) return { mood: 'plain', text: 'The log has ended.' };
  const text = `${describeFollowStatus(sources, nodeNames).replace(/^./, (first) => first.toUpperCase())}.`;
  if (sources.some(({ status }) => status === 'waiting' || status === 'refused')) return { mood: 'warning', text };
  if (sources.some(({ status }) => status === 'starting')) return { mood: 'unknown', text };
  if (kubernetesProblem) return { mood: 'healthy', text, aside: 'pods chosen by name: cannot read Kubernetes' };
  return { mood: 'healthy', text, aside: 'scroll up to stop following' };
}
