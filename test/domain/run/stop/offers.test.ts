import { expect, it } from 'vitest';
import { toWorkloadSubject } from '../../../../source/domain/comparison/findings.ts';
import type { PodFate } from '../../../../source/domain/forecast/types.ts';
import { describeRunChoice, listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import type { ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import { listOffers, listPageChoices } from '../../../../source/domain/run/stop/offers.ts';
import { listRemedies } from '../../../../source/domain/run/stop/remedies.ts';
import type { NodeCondition, RunState } from '../../../../source/domain/run/types.ts';
import { applyPlan } from '../apply-lab.ts';
import {
  afterFirstNode,
  buildPage,
  causeOn,
  comparing,
  diagnosed,
  failedIn,
  failingOn,
  listItems,
  stopAtGate,
  webKey,
} from '../overview-lab.ts';
import { before, rolledBack, runPlan, unchanged, working } from '../run-lab.ts';

const findRecommended = (state: RunState, found = {}) =>
  listOffers(diagnosed(state, found), null).find(({ isRecommended }) => isRecommended)?.choice;
const listInSight = (state: RunState) => listPageChoices(diagnosed(state), null).choices.map(({ choice }) => choice);

const workload = (key: string, ...fates: readonly PodFate[]) => ({
  key,
  outcome: 'down' as const,
  reason: null,
  pods: fates.map((fate, at) => ({ name: `apps/pod-${at}`, fate })),
});

it.each([
  ['untouched', 'retry'],
  ['installed, not rebooted', 'reboot'],
  ['left cordoned', 'uncordon'],
  ['not as planned', 'rollback'],
  ['upgraded', 'watch'],
] as const)('for a node in the condition "%s", recommends "%s"', (condition, choice) => {
  const state = failedIn(condition, condition === 'untouched' ? { observation: unchanged } : {});
  expect(findRecommended(state)).toBe(choice);
  expect(listInSight(state)[0]).toBe(choice);
});

it.each([
  ['configuration', false],
  ['install', false],
  ['permission', false],
  ['connection', true],
] as const)('after a problem of the kind "%s", offers a retry; recommended: %s', (kind, isRecommended) => {
  const reported: ReportedProgress = {
    generation: 'client-driven',
    steps: [],
    evictions: [],
    problems: [{ kind, message: '', hint: null, isRefusal: false }],
    isPostCheckPassed: false,
    isSequenceDone: false,
  };
  const offers = listOffers(diagnosed(failedIn('untouched', { observation: unchanged }), {}, reported), reported);
  expect(offers.find(({ choice }) => choice === 'retry')).toMatchObject({ isRecommended });
  expect(listOffers(diagnosed(failedIn('left cordoned', {})), reported)[0]).toMatchObject({
    choice: 'uncordon',
    isRecommended: true,
  });
});

it.each([
  ['worse', 'rollback'],
  ['settling', undefined],
] as const)('for a degraded node whose difference is %s, recommends "%s"', (verdict, choice) => {
  const disk = failingOn('m1mac', { key: 'disk', node: 'm1mac', failsOn: undefined, verdict });
  expect(findRecommended(failedIn('not well', {}, comparing(disk)))).toBe(choice);
  expect(findRecommended(failedIn('left cordoned', {}, comparing(disk)))).toBe('uncordon');
});

const dbKey = 'StatefulSet apps/db';
const [web, db] = [webKey, dbKey].map((key) => failingOn('m1mac', { key, subject: toWorkloadSubject(key) }));
const tiedWeb = workload(webKey, 'stays');

it.each([
  ['can move', [workload(webKey, 'moves')], [web], 'move back'],
  ['are tied to it', [tiedWeb, workload(dbKey, 'moves')], [web], 'rollback'],
  ['are partly tied to it', [workload(webKey, 'stays', 'moves')], [web], 'move back'],
  ['belong to a tied and a free workload', [tiedWeb, workload(dbKey, 'moves')], [web, db], 'rollback'],
  ['are tied, and another is fine', [tiedWeb, workload(dbKey, 'moves')], [web, { ...db, verdict: 'fine' }], 'rollback'],
  ['are tied, and a signal names no workload', [tiedWeb], [web, { ...db, key: 'crashes' }], 'rollback'],
  ['have no forecast', [], [web], 'move back'],
] as const)('if the pods that fail on an earlier node %s, recommends what can help', (_, forecast, found, choice) => {
  const run = afterFirstNode(undefined, { forecast });
  stopAtGate(run, ...found.map((one) => failingOn('m1mac', one)));
  expect(findRecommended(run.state())).toBe(choice);
});

it.each([
  [
    'a DaemonSet fails',
    [],
    { subject: { kind: 'DaemonSet pod', app: 'kube-system/kube-proxy' } },
    'kube-system/kube-proxy',
  ],
  [
    'its network fails and a pod is tied to it',
    [tiedWeb],
    { subject: { kind: 'pod network' }, node: 'm1mac' },
    'apps/web',
  ],
] as const)('recommends the rollback if %s, and says what a move leaves down', (_, forecast, fault, app) => {
  const run = stopAtGate(afterFirstNode(undefined, { forecast }), failingOn('m1mac', fault));
  expect(
    listOffers(diagnosed(run.state()), null).filter(({ choice }) => ['rollback', 'move back'].includes(choice)),
  ).toMatchObject([
    { choice: 'rollback', isRecommended: true },
    { choice: 'move back', isRecommended: false },
  ]);
  expect(describeRunChoice('move back', run.state())).toContain(`That does not help ${app}, which cannot move.`);
});

it('recommends the move if the network of a node fails and all its pods can move', () => {
  const fault = failingOn('m1mac', { subject: { kind: 'pod network' }, node: 'm1mac', failsOn: undefined });
  const run = stopAtGate(afterFirstNode(undefined, { forecast: [workload(webKey, 'moves')] }), fault);
  expect(findRecommended(run.state())).toBe('move back');
});

it.each([
  ['something fails and no node is to blame', 'same', 'workload', 'rollback'],
  ['something fails and no rollback is possible', 'not known', 'workload', 'go back'],
  ['the cluster cannot be read', 'same', 'unread', 'continue'],
] as const)('if %s, with the etcd minor %s and the subject %s, recommends "%s"', (_, etcdMinor, kind, choice) => {
  const run = stopAtGate(
    afterFirstNode(runPlan({ etcdMinor })),
    failingOn('', { failsOn: undefined, subject: { kind } }),
  );
  expect(findRecommended(run.state())).toBe(choice);
});

it('never recommends moving tied pods, even if no rollback is possible', () => {
  const state = failedIn('not well', { before: { ...before, forecast: [tiedWeb] } }, comparing(failingOn('m1mac')));
  expect(findRecommended(state)).toBe('rollback');
  const plan = { ...state.plan, etcdMinor: 'not known' as const };
  expect(listAvailableChoices({ ...state, plan })).toContain('move back');
  expect(findRecommended({ ...state, plan })).toBe('go back');
});

it('recommends the rollback once the pods have moved back', () => {
  const run = stopAtGate(afterFirstNode(), failingOn('m1mac'));
  run.choose('move back');
  run.send({ type: 'moved back', problem: null, uncordoned: [], ticket: run.state().ticket });
  expect(findRecommended(run.state())).toBe('rollback');
});

it('recommends the rollback again if its check has blocked it', () => {
  const run = stopAtGate(afterFirstNode(), failingOn('m1mac'));
  run.choose('rollback');
  run.send({ type: 'checked', blocked: ['quorum'], found: null, address: '10.0.0.3', ticket: run.state().ticket });
  expect(findRecommended(run.state())).toBe('rollback');
});

it('recommends the end of the run, not a retry, after a rollback', () => {
  const own = { observation: rolledBack };
  expect(findRecommended(failedIn('rolled back', own, {}, { action: 'rollback' }))).toBe('abort');
  expect(findRecommended(failedIn('rolled back', own))).toBe('abort');
  const more = { plan: applyPlan() };
  expect(findRecommended(failedIn('reverted', {}, more, { isRevertChosen: true }))).toBe('abort');
  expect(findRecommended(failedIn('reverted', { needsReboot: true }, more, { isRevertChosen: true }))).toBe('reboot');
  expect(findRecommended(failedIn('does not answer', {}, more, { isRevertChosen: true }))).toBeUndefined();
});

it('recommends another trial of a configuration only if something else has spoilt the first', () => {
  const state = failedIn('reverted', {}, { plan: applyPlan() });
  expect(findRecommended(state)).toBeUndefined();
  expect(findRecommended(state, { hadUnrelatedCause: true })).toBe('retry');
});

it('lists continuing first in a pause of the user, and recommends nothing there or while the run goes on', () => {
  const run = afterFirstNode();
  run.send({ type: 'paused' });
  expect(listInSight(run.state())).toEqual(['continue', 'abort', 'skip']);
  expect(findRecommended(run.state())).toBeUndefined();
  expect(listOffers(working().state(), null)).toMatchObject([
    { choice: 'end talosctl', isRecommended: false },
    { choice: 'abort', isRecommended: false },
  ]);
});

it('describes each choice with its own text', () => {
  const run = afterFirstNode();
  run.send({ type: 'paused' });
  const { choices, otherChoices } = listPageChoices(run.state(), null);
  expect(new Set([...choices, ...otherChoices].map(({ goal }) => goal)).size).toBe(4);
});

it('lists every open choice once, with only the first three in sight', () => {
  const state = failedIn('not well', {}, comparing(failingOn('m1mac')));
  const choices = listOffers(state, null).map(({ choice }) => choice);
  expect(choices.toSorted()).toEqual(listAvailableChoices(state).toSorted());
  expect(listInSight(state)).toEqual(['move back', 'rollback', 'accept']);
});

it('ranks accepting before the end of the run only if it can finish the node', () => {
  const isAcceptFirst = (state: RunState): boolean => {
    const choices = listOffers(state, null).map(({ choice }) => choice);
    expect(choices).toContain('accept');
    return choices.indexOf('accept') < choices.indexOf('abort');
  };
  const found = comparing(failingOn('m1mac'));
  expect(isAcceptFirst(failedIn('untouched', { observation: unchanged }, found))).toBe(true);
  expect(isAcceptFirst(failedIn('does not answer', {}, found))).toBe(false);
});

it.each(['does not answer', 'on its way', 'not well'] as const)(
  'recommends nothing for a node in the condition "%s", because waiting again changes nothing',
  (condition) => {
    expect(findRecommended(failedIn(condition))).toBeUndefined();
    expect(listAvailableChoices(failedIn(condition))).toContain('watch');
  },
);

it.each(['checking', 'passing', 'blocked', 'failed'] as const)('recommends no remedy that is %s', (status) => {
  expect(findRecommended(failedIn('left cordoned'), { status })).toBeUndefined();
});

it('recommends nothing before the diagnosis, and nothing that the run has moved past since', () => {
  expect(listOffers(failedIn('left cordoned'), null).some(({ isRecommended }) => isRecommended)).toBe(false);
  expect(findRecommended(failedIn('not as planned'), { remedy: 'abort' })).toBeUndefined();
});

it('recommends the rollback before the move if the doctor finds the new node itself broken', () => {
  const state = failedIn('not well', {}, comparing(failingOn('m1mac')));
  expect(findRecommended(state)).toBe('move back');
  expect(findRecommended(state, { cause: causeOn('m1mac') })).toBe('rollback');
  expect(findRecommended(failedIn('not well'), { cause: causeOn('m1mac') })).toBe('rollback');
});

it('neither recommends going back nor puts it in sight while the cause has nothing to do with the version', () => {
  const found = { cause: causeOn('ryzen', { isUnrelated: true }) };
  const state = stopAtGate(afterFirstNode(), failingOn('m1mac')).state();
  expect(listPageChoices(diagnosed(state, found), null).choices).toMatchObject(
    ['continue', 'accept', 'abort'].map((choice) => ({ choice, isRecommended: false })),
  );
  expect(findRecommended(failedIn('left cordoned'), found)).toBe('uncordon');
  expect(findRecommended(failedIn('installed, not rebooted'), found)).toBe('reboot');
  expect(findRecommended(failedIn('rolled back', { observation: rolledBack }), found)).toBeUndefined();
});

it('recommends going on first once an unrelated cause has ended, unless the new version did not boot', () => {
  const found = { hadUnrelatedCause: true };
  expect(findRecommended(stopAtGate(afterFirstNode(), failingOn('m1mac')).state(), found)).toBe('continue');
  expect(findRecommended(failedIn('rolled back', { observation: rolledBack }), found)).toBe('abort');
});

it('does not recommend going on while the doctor finds a cause', () => {
  expect(
    findRecommended(failedIn('untouched', { observation: unchanged }), { cause: causeOn('m1mac') }),
  ).toBeUndefined();
});

it('recommends ending a talosctl that only waits, if it keeps a remedy from starting', () => {
  const running = (condition: NodeCondition, own = {}) => failedIn(condition, own, {}, { end: null });
  const cause = causeOn('m1mac');
  expect(findRecommended(running('not well'), { cause })).toBe('end talosctl');
  expect(findRecommended(running('left cordoned'))).toBe('end talosctl');
  expect(findRecommended(running('upgraded'))).toBe('watch');
  expect(findRecommended(running('not well'))).toBeUndefined();
  expect(findRecommended(running('not well', { observation: unchanged }), { cause })).toBeUndefined();
  expect(findRecommended(running('installed, not rebooted', { observation: unchanged }))).toBeUndefined();
});

it('recommends keeping a healthy trial that something else has interrupted', () => {
  expect(findRecommended(failedIn('on trial', {}, { plan: applyPlan() }))).toBe('keep');
});

it('recommends neither another move nor the uncordon if a problem remains on a node whose pods have left', () => {
  const state = failedIn('left cordoned', {}, comparing(failingOn('m1mac')));
  const moved: RunState = {
    ...state,
    undo: { pods: { status: 'moved', emptied: ['10.0.0.3'], ticket: state.ticket } },
  };
  expect(listRemedies(moved, { cause: null }, null)).toEqual(['rollback']);
  expect(buildPage(moved).answer.text).toBe('Stopped: the pods have left m1mac, but a problem remains.');
  expect(listItems(buildPage(moved), 'cause')).toEqual(['apps/web on m1mac: OOMKilled']);
});

it('recommends no retry for a version that has not been tried', () => {
  const untried = failingOn('', { key: 'untried', failsOn: undefined, subject: { kind: 'untried' } });
  expect(findRecommended(stopAtGate(afterFirstNode(), untried).state())).toBeUndefined();
});

it('does not blame the version for its API server if those of the old nodes cannot be read either', () => {
  const server = failingOn('m1mac', { subject: { kind: 'static pod' }, node: 'm1mac', failsOn: undefined });
  const unread = failingOn('', { key: 'unread', subject: { kind: 'unread' }, failsOn: undefined });
  const state = failedIn('not well', {}, comparing(server, unread));
  expect(findRecommended(state)).toBeUndefined();
  expect(findRecommended(failedIn('not well', {}, comparing(server)))).toBe('rollback');
  const nodes = state.plan.nodes.map((node, at) => (at === 0 ? node : { ...node, role: 'worker' as const }));
  expect(findRecommended({ ...state, plan: { ...state.plan, nodes } })).toBe('rollback');
});
