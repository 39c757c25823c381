import type { Answer } from '../base/frame.ts';
import type { ClusterProblem } from './problems.ts';

export interface HealthyAnswerSources {
  readonly problems: readonly ClusterProblem[];
  /** Only the nodes can be called healthy without Kubernetes, or while an application is briefly down. */
  readonly limit: 'no kubernetes' | 'apps unseen' | 'apps down' | null;
  /** The age of the data, if it is late. */
  readonly age: string | null;
  readonly releaseNews: string | null;
}

const textsByLimit = {
  'no kubernetes': 'Kubernetes is not reached',
  'apps unseen': 'the apps are not seen',
  'apps down': 'not every app is up',
} as const;

export function answerWithoutAlarm({ problems, limit, age, releaseNews }: HealthyAnswerSources): Answer {
  if (age !== null) return { mood: 'unknown', text: `The nodes were healthy ${age} ago.` };
  const aside = problems.length > 0 ? `${problems.length} muted` : releaseNews;
  const all = problems.length > 0 ? 'Everything that is not muted is healthy.' : 'Everything is healthy.';
  const text = limit ? `The nodes are healthy, but ${textsByLimit[limit]}.` : all;
  return { mood: 'healthy', text, ...(aside && { aside }) };
}
