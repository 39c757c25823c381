import { formatExactTimeSince } from '../../base/age.ts';
import { pluralize } from '../../base/count-text.ts';
import { minuteMs, secondMs } from '../../base/duration.ts';
import type { Answer } from '../../base/frame.ts';
import type { ClusterProblem } from '../problems.ts';

/** Every node that responds has been checked in its current boot. */
export interface FullCheck {
  /** When the oldest of those checks ended, in ms since the epoch. */
  readonly at: number;
  /** The names of the checks that have failed. */
  readonly unread: readonly string[];
  /** The names of the nodes that it has left out, because they struggled. */
  readonly spared: readonly string[];
  /** The names of the checks that the talosconfig's role does not allow. */
  readonly forbidden: readonly string[];
}

export interface HealthyAnswerSources {
  readonly problems: readonly ClusterProblem[];
  /** Only the nodes can be called healthy without Kubernetes, or while an application is briefly down. */
  readonly limit: 'no kubernetes' | 'no node list' | 'apps unseen' | 'apps down' | null;
  /** The names of the applications that are not up. */
  readonly unready?: readonly string[];
  /** The names of the applications that have just been restarted, and may fail again. */
  readonly restarted?: readonly string[];
  /** The age of the data, if it is late. */
  readonly age: string | null;
  /** Says which run has stopped, if one has. */
  readonly stoppedRun?: string | null;
  readonly fullCheck: FullCheck | null;
  /** The names of the nodes that the doctor finds too early to assess. */
  readonly starting?: readonly string[];
  /** The roles of the talosconfig, such as `os:reader`, if they are known. */
  readonly roles?: readonly string[] | null;
  /** A round has found something that is not confirmed yet. */
  readonly isConfirming: boolean;
  readonly nodeCount: number;
  readonly now: number;
}

const textsByLimit = {
  'no node list': 'their Node objects cannot be read',
  'no kubernetes': 'Kubernetes cannot be reached',
  'apps unseen': 'the apps are not seen',
} as const;

/** About two rounds. A sleep or a long run makes the last check older than this. */
const getMaxCheckAgeMs = (nodeCount: number): number => 20 * minuteMs + nodeCount * 4 * secondMs;

/** There is room for one gap. What a role forbids comes last, because it never changes. */
function describeGap({ unread, spared, forbidden }: FullCheck, roles: HealthyAnswerSources['roles']): string | null {
  if (unread.length === 1) return `the "${unread[0]}" check failed`;
  if (unread.length > 1) return `${unread.length} checks failed`;
  if (spared.length === 1) return `skipped ${spared[0]}, which was busy`;
  if (spared.length > 1) return `skipped ${spared.length} busy nodes`;
  if (forbidden.length === 0) return null;
  return `${roles?.length === 1 ? roles[0] : 'your role'} forbids ${pluralize(forbidden.length, 'check')}`;
}

function describeCoverage(sources: HealthyAnswerSources) {
  const { fullCheck, isConfirming, starting = [], nodeCount, now, limit, roles } = sources;
  if (isConfirming) return { isComplete: false, text: 'checking a possible problem' };
  if (!fullCheck) return { isComplete: false, text: 'checking the rest' };
  if (starting.length > 0) {
    const nodes = starting.length === 1 ? starting[0] : pluralize(starting.length, 'node');
    return { isComplete: false, text: `${nodes} just started` };
  }
  const ageMs = now - fullCheck.at;
  const age = ageMs < minuteMs ? 'just now' : `${formatExactTimeSince(fullCheck.at, now)} ago`;
  const gap = describeGap(fullCheck, roles);
  if (gap === null) return { isComplete: ageMs <= getMaxCheckAgeMs(nodeCount), text: `full check ${age}` };
  // The sentence names that limit, and leaves no room for more.
  if (limit) return { isComplete: false, text: `checked ${age}` };
  return { isComplete: false, text: `checked ${age}; ${gap}` };
}

function describeHealth(sources: HealthyAnswerSources, isComplete: boolean): string {
  const { problems, limit, unready = [], restarted = [] } = sources;
  if (limit && limit !== 'apps down') return `The nodes are healthy, but ${textsByLimit[limit]}.`;
  // A muted application is not up either.
  if (unready.length > 0 && problems.length === 0) {
    const apps = unready.length === 1 ? `${unready[0]} is` : `${unready.length} apps are`;
    return `The nodes are healthy, but ${apps} not up yet.`;
  }
  if (restarted.length > 0) {
    const apps = restarted.length === 1 ? `${restarted[0]} has` : `${restarted.length} apps have`;
    return `The nodes are healthy, but ${apps} just restarted.`;
  }
  if (problems.length > 0)
    return isComplete ? 'Everything that is not muted is healthy.' : 'Only muted problems were found.';
  return isComplete ? 'Everything is healthy.' : 'The nodes are healthy.';
}

/** Claims no more than was read. */
export function answerWithoutAlarm(sources: HealthyAnswerSources): Answer {
  const { problems, age, stoppedRun } = sources;
  if (stoppedRun) return { mood: 'warning', text: stoppedRun };
  if (age !== null) return { mood: 'unknown', text: `The nodes were healthy ${age} ago.` };
  const coverage = describeCoverage(sources);
  const aside = problems.length > 0 ? `${problems.length} muted · ${coverage.text}` : coverage.text;
  const { limit, unready = [], isConfirming } = sources;
  const hasDoubt =
    isConfirming || (limit !== null && limit !== 'apps down') || (unready.length > 0 && problems.length === 0);
  const text = describeHealth(sources, coverage.isComplete);
  return hasDoubt ? { mood: 'unknown', isOnlyDoubt: true, text, aside } : { mood: 'healthy', text, aside };
}
