import { expect, it } from 'vitest';
import { isCalmAnswer } from '../../../../source/domain/base/frame.ts';
import {
  answerWithoutAlarm,
  type FullCheck,
  type HealthyAnswerSources,
} from '../../../../source/domain/problems/explain/healthy-answer.ts';
import type { ClusterProblem } from '../../../../source/domain/problems/problems.ts';

const minute = 60_000;
const now = 1000 * minute;
const checked = (minutesAgo: number, gaps: Partial<FullCheck> = {}) => ({
  fullCheck: { at: now - minutesAgo * minute, unread: [], spared: [], forbidden: [], ...gaps },
});
const forbidden = ['out of memory', 'links'];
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
  ['while it is too early to assess a node', { starting: ['intel'] }, nodes, 'intel just started'],
  ['or several', { starting: ['intel', 'ryzen'] }, nodes, '2 nodes just started'],
  [
    'while an application may fail again',
    { restarted: ['web'] },
    'The nodes are healthy, but web has just restarted.',
    'full check 4 min ago',
  ],
  [
    'or several',
    { restarted: ['web', 'shop'] },
    'The nodes are healthy, but 2 apps have just restarted.',
    'full check 4 min ago',
  ],
  [
    'while an application is briefly down',
    { limit: 'apps down', unready: ['web'] },
    'The nodes are healthy, but web is not up yet.',
    'full check 4 min ago',
  ],
  ['if the check is old', checked(30), nodes, 'full check 30 min ago'],
  ['if 500 nodes need that long', { ...checked(30), nodeCount: 500 }, everything, 'full check 30 min ago'],
  ['if one read has failed', checked(4, { unread: ['kernel'] }), nodes, 'checked 4 min ago; the "kernel" check failed'],
  ['if several have', checked(4, { unread: ['kernel', 'links', 'pods'] }), nodes, 'checked 4 min ago; 3 checks failed'],
  [
    'if a node was spared',
    checked(4, { spared: ['intel'] }),
    nodes,
    'checked 4 min ago; skipped intel, which was busy',
  ],
  ['if several were', checked(4, { spared: ['intel', 'ryzen'] }), nodes, 'checked 4 min ago; skipped 2 busy nodes'],
  [
    'with a limited role',
    { ...checked(4, { forbidden }), roles: ['os:reader'] },
    nodes,
    'checked 4 min ago; os:reader forbids 2 checks',
  ],
  ['with an unknown role', checked(4, { forbidden }), nodes, 'checked 4 min ago; your role forbids 2 checks'],
  [
    'with a limited role and a failure',
    checked(4, { forbidden, unread: ['kernel'] }),
    nodes,
    'checked 4 min ago; the "kernel" check failed',
  ],
  [
    'without Kubernetes',
    { ...checked(4, { unread: ['pods'] }), limit: 'no kubernetes' },
    'The nodes are healthy, but Kubernetes cannot be reached.',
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
  const answer = answerWithoutAlarm({ ...calm, ...sources });
  expect([answer.text, answer.aside, isCalmAnswer(answer)]).toEqual([text, aside, true]);
});

it.each<Partial<HealthyAnswerSources>>([{ isConfirming: true }, { limit: 'no kubernetes' }, { unready: ['web'] }])(
  'is not green with %j',
  (sources) => {
    expect([answerWithoutAlarm(calm).mood, answerWithoutAlarm({ ...calm, ...sources }).mood]).toEqual([
      'healthy',
      'unknown',
    ]);
  },
);
