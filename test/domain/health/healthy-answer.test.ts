import { expect, it } from 'vitest';
import { answerWithoutAlarm, type HealthyAnswerSources } from '../../../source/domain/health/healthy-answer.ts';
import type { ClusterProblem } from '../../../source/domain/health/problems.ts';

const minute = 60_000;
const now = 1000 * minute;
const checked = (minutesAgo: number, ...unread: string[]) => ({ fullCheck: { at: now - minutesAgo * minute, unread } });
const calm = { problems: [], limit: null, age: null, isConfirming: false, nodeCount: 3, now, ...checked(4) };
const problems = [{ excuse: 'muted' } as ClusterProblem];
const everything = 'Everything is healthy.';
const nodes = 'The nodes are healthy.';

it.each<[string, Partial<HealthyAnswerSources>, string, string]>([
  ['after a full check', {}, everything, 'full check 4 min ago'],
  ['right after it', checked(0.5), everything, 'full check just now'],
  ['a minute after it', checked(1), everything, 'full check 1 min ago'],
  ['before the first', { fullCheck: null }, nodes, 'checking the rest'],
  ['while a finding is being confirmed', { isConfirming: true }, nodes, 'checking a possible problem'],
  ['if the check is old', checked(30), nodes, 'full check 30 min ago'],
  ['if 500 nodes need that long', { ...checked(30), nodeCount: 500 }, everything, 'full check 30 min ago'],
  ['if one read has failed', checked(4, 'kernel'), nodes, 'checked 4 min ago, except kernel'],
  ['if several have', checked(4, 'kernel', 'links', 'pods'), nodes, 'checked 4 min ago, except kernel +2'],
  [
    'without Kubernetes',
    { ...checked(4, 'pods'), limit: 'no kubernetes' },
    'The nodes are healthy, but Kubernetes is not reached.',
    'checked 4 min ago',
  ],
  ['with a muted problem', { problems }, 'Everything that is not muted is healthy.', '1 muted · full check 4 min ago'],
  [
    'with one before the first check',
    { problems, fullCheck: null },
    'Only muted problems were found.',
    '1 muted · checking the rest',
  ],
])('claims only what was read %s', (_, sources, text, aside) => {
  expect(answerWithoutAlarm({ ...calm, ...sources })).toEqual({ mood: 'healthy', text, aside });
});
