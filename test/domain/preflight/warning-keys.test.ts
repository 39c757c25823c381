import { expect, it } from 'vitest';
import type { DoctorFinding } from '../../../source/domain/doctor/finding.ts';
import { createGroupFinding } from '../../../source/domain/preflight/answers.ts';
import { makeFinding, makeWarning } from '../../../source/domain/preflight/finding.ts';
import { foldWarnings } from '../../../source/domain/preflight/fold-warnings.ts';
import { listProblemTopics } from '../../../source/domain/preflight/problems.ts';
import type { Finding } from '../../../source/domain/preflight/survey.ts';
import { isGrave, isWarningSeen, type Topics } from '../../../source/domain/preflight/warning-keys.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const fold = (findings: readonly Finding[], id = 'space') => foldWarnings([{ id, findings }], []);
const warn = (topics: Topics, reason = 'x', address = 'a') => makeWarning(topics, reason, null, { address });

function isSeenAfter(shown: Finding, now: Finding, check?: string): readonly boolean[] {
  const seen = fold([shown]).flatMap(({ keys }) => keys);
  return fold([now], check).map((one) => isWarningSeen(one, seen));
}

it.each<[string, Finding, Finding, boolean]>([
  ['gained its time', warn('full'), warn('full', 'x (as of 10:02)'), true],
  ['has another number', warn('full', '9 MB free'), warn('full', '8 MB free'), true],
  ['has grown', warn({ id: 'full', extent: 1 }), warn({ id: 'full', extent: 4 }, 'x (3 more)'), false],
  ['has shrunk', warn({ id: 'full', extent: 4 }), warn({ id: 'full', extent: 1 }), true],
  ['lists one more pod', warn(['db']), warn(['db', 'web']), false],
  ['lists one pod less', warn(['db', 'web']), warn(['web']), true],
  ['has the same text for another topic', warn('full'), warn('slow'), false],
  ['has the same text for another node', warn('full'), warn('full', 'x', 'b'), false],
  ['is about the cluster', warn({ id: 'etcd', nodes: [] }), warn({ id: 'etcd', nodes: [] }, 'x', 'b'), true],
  ['has no topic', warn([]), warn([]), false],
])('decides whether the user has seen a warning that %s', (_, shown, now, isSeen) => {
  expect(isSeenAfter(shown, now)).toEqual([isSeen]);
});

it('tells the same topic of two checks apart', () => {
  expect(isSeenAfter(warn('full'), warn('full'), 'storage')).toEqual([false]);
});

it.each<[string, Partial<DoctorFinding>, boolean]>([
  ['gained its time', { text: 'x (as of 10:02)' }, true],
  ['is milder', { severity: 'notice' }, true],
  ['has as many pods with other names', { pods: ['apps/web-2'] }, true],
  ['is more severe', { severity: 'bad' }, false],
  ['has more pods', { pods: ['apps/web-1', 'apps/web-2'] }, false],
  ['concerns more nodes', { concerns: ['a', 'b'] }, false],
  ['has another variant', { variant: 'db' }, false],
])('decides whether the user has seen a problem of the doctor that %s', (_, change, isSeen) => {
  const problem: DoctorFinding = {
    name: 'route',
    key: 'route',
    node: null,
    severity: 'warning',
    text: 'x',
    next: '',
    pods: ['apps/web-1'],
    concerns: ['a'],
  };
  const toWarning = (one: DoctorFinding) => warn(listProblemTopics(one), one.text);
  expect(isSeenAfter(toWarning(problem), toWarning({ ...problem, ...change }))).toEqual([isSeen]);
});

it('counts a blocker as a warning with its key only once it is overridden', () => {
  const blocker = makeFinding('blocked', 'x', null, { address: 'a', key: 'budget/db' });
  expect(fold([blocker])).toEqual([]);
  expect(fold([{ ...blocker, isOverridden: true }])).toEqual([
    { text: 'x', keys: [{ id: 'space/budget/db', node: 'a', extent: 0 }] },
  ]);
});

const onNodes = (...names: string[]) =>
  createGroupFinding(
    names.map((name) => ({ name, address: name })),
    (list) => makeWarning('full', `${list}: full`, null),
  );

const rebooted = (name: string) => ({ ...warn('boot', `${name} rebooted 1m ago`, name), common: 'rebooted' });

it.each<[string, readonly Finding[], readonly string[]]>([
  ['differ only in their nodes', [...onNodes('n1', 'n2'), ...onNodes('n3')], ['n1, n2, n3: full']],
  ['have other numbers', [warn('full', 'n1: 9 MB', 'n1'), warn('full', 'n2: 8 MB', 'n2')], ['n1: 9 MB', 'n2: 8 MB']],
  ['say what they have in common', [rebooted('n1'), rebooted('n2')], ['n1, n2 rebooted']],
  ['are alone', [rebooted('n1')], ['n1 rebooted 1m ago']],
  ['are about the cluster', [makeWarning('a', 'slow', null), makeWarning('b', 'slow', null)], ['slow']],
])('shows warnings that %s in as few true lines as it can', (_, findings, texts) => {
  expect(fold(findings).map(({ text }) => text)).toEqual(texts);
});

it('names the nodes of a shared warning, and leaves out the cluster', () => {
  const findings = [
    warn(['full', { id: 'full', nodes: [] }], 'intel: full', homelabNode('intel').address),
    warn('full', 'm1mac: full', homelabNode('m1mac').address),
  ];
  const folded = foldWarnings([{ id: 'space', findings }], [homelabNode('intel'), homelabNode('m1mac')]);
  expect(folded.map(({ text }) => text)).toEqual(['intel, m1mac: full']);
});

it.each([
  ['extensions/nut-client/device', true],
  ['boot-loader/boot-default/default unknown/v1.13.3', true],
  ['other-upgrade/upgrader/tuppr/talos/v1.13.3', true],
  ['kubernetes/undrained-pods', true],
  ['endpoint/only-endpoint', true],
  ['nodes/pending/staged', true],
  ['endpoint/tunnel', false],
  ['other-upgrade/recent-reboot', false],
  ['images/schematic', false],
])('says whether the warning %s is about an outage, the quorum or data', (id, isRisk) => {
  expect(isGrave(id)).toBe(isRisk);
});
