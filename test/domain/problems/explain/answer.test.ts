import { expect, it } from 'vitest';
import { answerForCluster } from '../../../../source/domain/problems/explain/answer.ts';
import type { HealthyAnswerSources } from '../../../../source/domain/problems/explain/healthy-answer.ts';
import type { ClusterProblem } from '../../../../source/domain/problems/problems.ts';
import { selectProblems } from '../../../../source/state/problems.ts';
import { clusterOf } from '../../../helpers/cluster.ts';
import { failingContact, homelabNode } from '../../../helpers/nodes.ts';
import { problemOn } from '../../../helpers/problems.ts';

const state = clusterOf([
  homelabNode('ryzen'),
  homelabNode('intel', {}, { contact: failingContact(2) }),
  homelabNode('m1mac'),
]);
const [down = expect.unreachable()] = selectProblems(state);
const taking = (...apps: string[]): ClusterProblem => ({ ...down, takesDown: { apps, data: [] } });
const on = (name: string): ClusterProblem => ({ ...down, subject: { kind: 'node', address: name, name } });
const noQuorum = problemOn('', 'etcd-quorum', { subject: { kind: 'etcd' }, short: 'etcd has no quorum' });
const clock = problemOn('intel', 'clock', { short: 'its clock is 2 h behind, and its time server does not respond' });
const disk = problemOn('ryzen', 'disk-full', { short: '/var is 100 % full' });
const others = ['memory', 'dns', 'route'] as const;
const calm = {
  problems: [],
  limit: null,
  age: null,
  fullCheck: { at: 0, unread: [], spared: [], forbidden: [] },
  isConfirming: false,
  nodeCount: 3,
  now: 0,
};

it.each<[string, string, Partial<HealthyAnswerSources>]>([
  ['Everything is healthy.', 'healthy', {}],
  ['The nodes are healthy, but Kubernetes cannot be reached.', 'unknown', { limit: 'no kubernetes' }],
  ['The nodes were healthy 5 min ago.', 'unknown', { age: '5 min' }],
  ['Everything that is not muted is healthy.', 'healthy', { problems: [{ ...down, excuse: 'muted' }] }],
  ['intel is not responding.', 'failure', { problems: [down] }],
  ['intel is not responding, and jellyfin is down.', 'failure', { problems: [taking('media/jellyfin')] }],
  ['intel is not responding, and a/db and b/db are down.', 'failure', { problems: [taking('a/db', 'b/db')] }],
  ['etcd has no quorum; intel is not responding, and db is down.', 'failure', { problems: [taking('a/db'), noQuorum] }],
  ['intel is not responding; ryzen: /var is 100 % full.', 'failure', { problems: [down, disk] }],
  ['intel: clock problem; ryzen: low disk space.', 'warning', { problems: [clock, disk] }],
  [
    'intel: clock problem; ryzen: low disk space; m1mac: memory; dns; route.',
    'warning',
    { problems: [clock, disk, ...others.map((name) => problemOn('m1mac', name))] },
  ],
  [
    'intel: clock problem; ryzen: low disk space; 3 more problems.',
    'warning',
    { problems: [clock, disk, ...others.map((name) => problemOn(`worker-with-${name}`, name))] },
  ],
  [
    'intel is not responding; 2 more problems.',
    'failure',
    {
      problems: [down, ...['clock', 'disk-full'].map((name) => problemOn(`${'w'.repeat(50)}-${name}`, name as never))],
    },
  ],
  [
    'The CronJob backup is failing.',
    'warning',
    {
      problems: [
        {
          ...problemOn('', 'application'),
          subject: { kind: 'app', name: 'a/backup' },
          short: 'failing',
          isRecurring: true,
        },
      ],
    },
  ],
  ['a and b are not responding.', 'failure', { problems: ['a', 'b'].map(on) }],
  ['3 nodes are not responding.', 'failure', { problems: ['a', 'b', 'c'].map(on) }],
])('answers: %s', (text, mood, sources) => {
  expect(answerForCluster({ ...calm, ...sources })).toMatchObject({ text, mood });
});

it("names the upgrade that has broken an application beside a node's problem, and only once", () => {
  const short = 'down since ryzen got v1.14.9';
  const app: ClusterProblem = { ...taking('a/db'), subject: { kind: 'app', name: 'a/db' }, short, since: null };
  const getAside = (...problems: ClusterProblem[]) => answerForCluster({ ...calm, problems }).aside;
  expect(getAside(down, { ...app, isSinceUpgrade: true })).toBe(`db is ${short}`);
  expect(getAside(down, app)).toBe(getAside(down));
  expect(getAside({ ...app, isSinceUpgrade: true })).toBeUndefined();
});

it('does not call a node silent that is known to be in maintenance mode', () => {
  const intel = homelabNode('intel', {}, { contact: failingContact(2), isInMaintenance: true });
  const problems = selectProblems(clusterOf([homelabNode('ryzen'), intel, homelabNode('m1mac')]));
  expect(answerForCluster({ ...calm, problems }).text).toBe('intel is in maintenance mode.');
});

it('does not say that a silent node is in maintenance mode because another one is', () => {
  const intel = homelabNode('intel', {}, { contact: failingContact(2), isInMaintenance: true });
  const worker = homelabNode('m1mac', { machineType: 'worker', etcdMemberId: null }, { contact: failingContact(2) });
  const problems = selectProblems(clusterOf([homelabNode('ryzen'), intel, worker]));
  const nodeProblems = problems.flatMap((problem) => (problem.subject.kind === 'node' ? problem : []));
  expect(answerForCluster({ ...calm, problems: nodeProblems }).text).toBe(
    'intel is in maintenance mode; m1mac is not responding.',
  );
});
