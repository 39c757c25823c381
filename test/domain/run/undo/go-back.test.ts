import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../../source/domain/advice/actions.ts';
import type { Difference } from '../../../../source/domain/comparison/findings.ts';
import { listAvailableChoices, toChosenEvent } from '../../../../source/domain/run/choices/choices.ts';
import type { CurrentStep } from '../../../../source/domain/run/kinds/kind.ts';
import { getStepDirection } from '../../../../source/domain/run/machine/direction.ts';
import { getCurrentStep, withNodeState } from '../../../../source/domain/run/machine/transitions.ts';
import { describeDowngradeOption } from '../../../../source/domain/run/report/report.ts';
import { pendingDiagnosis } from '../../../../source/domain/run/stop/diagnosis.ts';
import type { NodeObservation, RunState, WorkloadReport } from '../../../../source/domain/run/types.ts';
import {
  isRollbackOfDowngrade,
  withFailingWorkloads,
  withoutOldDamage,
} from '../../../../source/domain/run/undo/downgrade.ts';
import {
  assessMovedApps,
  forecastMoveBack,
  getPatienceMs,
  isGoingBackUnfinished,
  needsDowngrade,
  planGoBack,
} from '../../../../source/domain/run/undo/go-back.ts';
import { assessDowngrade, getGoBackChoices } from '../../../../source/domain/run/undo/go-back-text.ts';
import { listEmptied, withGoBack } from '../../../../source/domain/run/undo/undo-state.ts';
import { journalEntrySchema } from '../../../../source/state/run/journal-schema.ts';
import {
  afterFirstNode,
  buildPage,
  causeOn,
  diagnosed,
  failedIn,
  failingOn,
  finishNode,
  listItems,
  stopAtGate,
  webKey,
  workersPlan,
} from '../overview-lab.ts';
import { type Drive, exit, newVersion, oldVersion, rolledBack, runNode } from '../run-lab.ts';
import { afterEmptying } from '../state-lab.ts';

const client = failingOn('', { failsOn: undefined, since: 60_000 });
const onNewVersion = { version: newVersion, bootId: 'boot-2', workloads: { broken: [] } };

/** w0 and w1 are upgraded, and the run stops before w2. */
function stopAfterTwo(...differences: readonly Difference[]): Drive {
  const run = afterFirstNode(workersPlan(3));
  run.toQuestion();
  run.confirm();
  finishNode(run);
  return stopAtGate(run, ...differences);
}

const toObservation = (state: WorkloadReport['state'], differences: readonly Difference[] = []): NodeObservation => ({
  ...rolledBack,
  bootId: 'boot-3',
  workloads: {
    state,
    problems: [],
    comparison: { workloads: { back: 16 - differences.length, total: 16 }, differences },
  },
});

function rollBack(run: Drive, observation: NodeObservation): void {
  run.toQuestion(onNewVersion);
  run.confirm();
  run.end(exit(0), 'not known');
  run.see(observation);
}

const getPosition = (run: Drive) => [run.state().phase, run.state().at, run.state().action];
const describeStop = (state: RunState) => {
  const page = buildPage(state);
  return {
    mood: page.answer.mood,
    text: page.answer.text,
    cause: listItems(page, 'cause')[0],
    advice: page.choices.find(({ isRecommended }) => isRecommended)?.choice,
    marks: page.nodes.map(({ mark }) => mark),
  };
};

it.each([
  ['one node is to blame', [failingOn('w0')], { steps: [0], reserve: [1], hasFault: true }],
  ['both are', [failingOn('w0'), failingOn('w1')], { steps: [1, 0], reserve: [], hasFault: true }],
  ['none is', [client], { steps: [1, 0], reserve: [], hasFault: true, since: 60_000 }],
  ['nothing could be read', [{ ...client, subject: { kind: 'unread' } }], null],
  ['the version is only untried', [{ ...client, subject: { kind: 'untried' } }], null],
] as const)('plans which nodes go back if %s', (_, differences, plan) => {
  expect(planGoBack(stopAfterTwo(...differences).state())).toEqual(plan);
});

it('takes all suspects back with one choice, without waiting for pods in between, and names the likely cause', () => {
  const run = stopAfterTwo(client);
  expect(buildPage(run.state()).choices[0]).toMatchObject({
    choice: 'rollback',
    goal: `roll back to ${oldVersion}`,
    cost: 'w1, w0 reboot',
  });
  run.choose('rollback');
  rollBack(run, toObservation('starting', [client]));
  expect(getPosition(run)).toEqual(['checking', 0, 'rollback']);
  rollBack(run, toObservation('steady'));
  expect(describeStop(run.state())).toEqual({
    mood: 'done',
    text: `w0 is back on ${oldVersion}, and the apps work again.`,
    cause: `probably ${newVersion}, because undoing it has helped`,
    advice: 'abort',
    marks: ['rolled back', 'rolled back', 'waiting'],
  });
  expect(describeDowngradeOption(run.state())).toEqual([]);
});

const getDirections = ({ nodes }: RunState) => nodes.map(({ direction }) => `${direction.from} ${direction.to}`);
const forward = `${oldVersion} ${newVersion}`;
const backward = `${newVersion} ${oldVersion}`;

it('reverses the direction of a node from the check of its rollback on, and restores it for a retry', () => {
  const run = stopAfterTwo(failingOn('w1'));
  const getShown = () => getStepDirection(run.state(), getCurrentStep(run.state()) as CurrentStep, run.state().at);
  run.choose('rollback');
  expect([getShown(), getDirections(run.state())[1]]).toEqual([{ from: newVersion, to: oldVersion }, forward]);
  rollBack(run, toObservation('steady'));
  expect(getDirections(run.state())).toEqual([forward, backward, forward]);
  run.choose('retry');
  expect(getShown()).toEqual({ from: oldVersion, to: newVersion });
});

it.each(['is blocked', 'does not start'])('still counts a verified node as done if its rollback %s', (how) => {
  const run = stopAfterTwo(failingOn('w1'));
  const about = () => ({ address: '10.0.1.1', ticket: run.state().ticket });
  run.choose('rollback');
  if (how === 'is blocked') run.send({ type: 'checked', blocked: ['why'], found: null, ...about() });
  else {
    run.toQuestion(onNewVersion);
    run.send({ type: 'confirmed', typed: 'y', ...about() });
    run.send({ type: 'not started', reason: 'why', ...about() });
  }
  expect([run.state().phase, run.state().nodes[1]?.state, getDirections(run.state())[1]]).toEqual([
    'failed',
    'done',
    forward,
  ]);
  expect(describeStop(run.state()).text).toBe('Stopped: the rollback of w1 cannot start.');
});

it('leaves the other upgraded nodes alone if everything works again, but still offers them', () => {
  const run = stopAfterTwo(failingOn('w1'));
  run.choose('rollback');
  rollBack(run, toObservation('starting', [client]));
  expect(getPosition(run)).toEqual(['working', 1, 'rollback']);
  run.see(toObservation('steady'));
  expect([describeStop(run.state()).advice, planGoBack(run.state())?.steps]).toEqual(['abort', [0]]);
  expect(describeDowngradeOption(run.state())).toEqual([
    `To go back to ${oldVersion}, run: talos-tui upgrade --to ${oldVersion}`,
  ]);
});

it('goes on with the other upgraded nodes while something fails, and then doubts the version', () => {
  const run = stopAfterTwo(failingOn('w1'));
  run.choose('rollback');
  rollBack(run, toObservation('broken', [client]));
  expect(getPosition(run)).toEqual(['checking', 0, 'rollback']);
  rollBack(run, toObservation('broken', [client]));
  expect(describeStop(run.state())).toMatchObject({
    mood: 'failure',
    text: `w0 is back on ${oldVersion}, but a problem remains.`,
    cause: `apps/web still fails, so ${newVersion} may not be the cause`,
  });
});

it('does not blame the version if things recover only after the verdict', () => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), client);
  run.choose('rollback');
  rollBack(run, toObservation('broken', [client]));
  run.see(toObservation('steady'));
  expect(describeStop(run.state())).toMatchObject({
    mood: 'done',
    cause: `perhaps not ${newVersion}, because the rollback alone did not help`,
  });
});

it('blames the version if things recover after the user has stopped waiting', () => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), client);
  run.choose('rollback');
  rollBack(run, toObservation('starting', [{ ...client, verdict: 'settling' }]));
  run.choose('stop waiting');
  run.see(toObservation('steady'));
  expect(describeStop(run.state()).cause).toBe(`probably ${newVersion}, because undoing it has helped`);
});

const withoutKubelet = (observation: NodeObservation): NodeObservation => ({
  ...observation,
  servicesDown: ['kubelet'],
});

it('gives a kubelet the patience of an upgrade, and the pods their back-off once it has started', () => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), client);
  const starting = toObservation('starting', [{ ...client, verdict: 'settling' }]);
  const getProgress = () => [getPatienceMs(run.state(), 60_000) / 60_000, buildPage(run.state()).nodes[0]?.status];
  run.choose('rollback');
  rollBack(run, withoutKubelet(starting));
  expect(getProgress()).toEqual([1, 'starting']);
  run.see(starting);
  expect(getProgress()).toEqual([6, 'being verified']);
});

it.each([
  [
    'the same cause',
    1,
    'service:kubelet',
    `It fails on ${oldVersion} too, so ${newVersion} is probably not the cause.`,
  ],
  [
    'the same cause beside a new node',
    2,
    'service:kubelet',
    `It fails on ${oldVersion} too, but w0 still runs ${newVersion}.`,
  ],
  ['another cause', 1, 'service:etcd', null],
])('says whether a rollback has helped if the doctor finds %s', (_, count, key, text) => {
  const name = `w${count - 1}`;
  const run = count === 1 ? stopAtGate(afterFirstNode(workersPlan(2)), failingOn(name)) : stopAfterTwo(failingOn(name));
  const diagnosis = { cause: causeOn(name), remedy: 'rollback', status: 'ready', blockers: [] } as const;
  run.send({ type: 'diagnosed', ticket: run.state().ticket, diagnosis });
  run.choose('rollback');
  rollBack(run, withoutKubelet(toObservation('broken', [failingOn(name)])));
  const page = buildPage(diagnosed(run.state(), { cause: causeOn(name, { key }) }));
  expect(page.answer.text).toBe(`${text ? 'The rollback did not help' : 'Stopped'}: a health check fails on ${name}.`);
  const inspection = `Read the log of ${name}, ask the doctor, or share a report.`;
  expect(listItems(page, 'what to do').includes(inspection)).toBe(text !== null);
  if (text) expect(listItems(page, 'now')[0]).toBe(text);
});

it('knows the cause again after a rollback that was chosen while the stop was being diagnosed anew', () => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), failingOn('w0'));
  for (const cause of [causeOn('w0'), null])
    run.send({ type: 'diagnosed', ticket: run.state().ticket, diagnosis: { ...pendingDiagnosis, cause } });
  run.choose('rollback');
  rollBack(run, withoutKubelet(toObservation('broken', [failingOn('w0')])));
  expect(buildPage(diagnosed(run.state(), { cause: causeOn('w0') })).answer.text).toMatch(/^The rollback did not help/);
});

it('proves nothing while the applications cannot be read', () => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), client);
  run.choose('rollback');
  rollBack(run, toObservation('broken', [{ ...client, subject: { kind: 'unread' } }]));
  expect(describeStop(run.state()).cause).not.toContain(newVersion);
});

it('stops between two nodes for a pause, and recommends the rest', () => {
  const run = stopAfterTwo(client);
  run.choose('rollback');
  run.toQuestion(onNewVersion);
  run.confirm();
  run.send({ type: 'paused' });
  run.end(exit(0), 'not known');
  run.see(toObservation('broken', [client]));
  expect(describeStop(run.state())).toMatchObject({
    cause: `apps/web still fails, and w0 still runs ${newVersion}`,
    advice: 'rollback',
  });
});

it('never takes a second node down while the first is not healthy', () => {
  const run = stopAfterTwo(client);
  run.choose('rollback');
  rollBack(run, { ...toObservation('starting'), kubernetesReady: false });
  expect(getPosition(run)).toEqual(['working', 1, 'rollback']);
});

it.each([
  ['its pods were moved back', true, ['grace', 'uncordon']],
  ['an administrator has cordoned it', false, ['grace']],
])('uncordons a verified node after its rollback only if %s is the reason', (_, isMoved, effects) => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), failingOn('w0'));
  if (isMoved) {
    run.choose('move back');
    run.send({ type: 'moved back', problem: null, uncordoned: [], ticket: run.state().ticket });
  }
  run.choose('rollback');
  rollBack(run, { ...toObservation('starting'), cordoned: true });
  expect(run.effects().map(({ type }) => type)).toEqual(effects);
});

it('counts the other upgraded nodes as cordoned during a move', () => {
  const run = stopAfterTwo(failingOn('w1'));
  expect(toChosenEvent(run.state(), '', 'move back').avoided).toEqual(['10.0.1.0']);
  run.choose('move back');
  expect(listEmptied(run.state())).toEqual(['10.0.1.1', '10.0.1.0']);
});

it('replays "rollback earlier" from an older journal as the rollback of one node', () => {
  const run = stopAfterTwo(failingOn('w0'), failingOn('w1'));
  const event = { type: 'chosen', address: '10.0.1.2', choice: 'rollback earlier' };
  run.send(journalEntrySchema.parse({ at: '2026-12-01T00:00:00.000Z', event }).event);
  rollBack(run, toObservation('steady'));
  expect([...getPosition(run), listAvailableChoices(run.state()).includes('abort')]).toEqual([
    'failed',
    1,
    'rollback',
    true,
  ]);
});

it('outlasts the back-off of a crash loop only before the last word on a version', () => {
  const [last, notLast] = [client, failingOn('w1')].map((fault) => stopAfterTwo(fault));
  const before = last?.state();
  for (const run of [last, notLast]) run?.choose('rollback');
  const states = [before, last?.state(), notLast?.state(), toDowngrade(), toDowngrade({ finalProblems: [] })];
  expect(states.map((state) => state && getPatienceMs(state, 60_000) / 60_000)).toEqual([1, 6, 1, 1, 6]);
});

function toDowngrade(more: Partial<RunState> = {}): RunState {
  const state = afterFirstNode(workersPlan(1)).state();
  const step = { kind: 'talos', from: newVersion, to: oldVersion, why: 'target', etcd: null } as const;
  return { ...state, plan: { ...state.plan, step, failing: [webKey] }, ...more };
}

it.each([
  ['is on other nodes', { key: 'other' }, undefined, 'note'],
  ['was there before', { failsOn: ['w0'] }, undefined, 'note'],
  ['is new on a node that has gone back', { key: 'other', failsOn: ['w0'] }, undefined, 'stop'],
  ['is that nothing can be read', { key: 'other', subject: { kind: 'unread' } }, undefined, 'stop'],
  ['is left at the final check', {}, [], 'stop'],
] as const)('in a downgrade, judges a fault that %s', (_, about, finalProblems, verdict) => {
  const findings = [{ ...client, verdict: 'stop', ...about }] as const;
  expect(withoutOldDamage({ workloads: null, findings }, toDowngrade({ finalProblems })).findings).toMatchObject([
    { verdict },
  ]);
  expect(withoutOldDamage({ workloads: null, findings }, afterFirstNode().state()).findings).toEqual(findings);
});

it('adds what has failed since the upgrade to the baseline of a downgrade', () => {
  const states = [toDowngrade(), toDowngrade({ workloadBaseline: { [webKey]: 3 } }), afterFirstNode().state()];
  expect(states.map((state) => withFailingWorkloads(state).workloadBaseline)).toEqual([
    { [webKey]: 1 },
    { [webKey]: 3 },
    undefined,
  ]);
});

it.each([
  [{ kind: 'rollback', overrides: [] }, oldVersion, true],
  [{ kind: 'rollback', overrides: [] }, newVersion, false],
  [undefined, oldVersion, false],
] as const)('tells whether the task %j to %s is part of a downgrade', (task, toVersion, isIt) => {
  expect(isRollbackOfDowngrade({ ...runNode('w0', ''), fromVersion: newVersion, toVersion, task })).toBe(isIt);
});

it('remembers the fault and the other suspects if the first check blocks', () => {
  const run = stopAfterTwo(client, { ...client, since: 90_000 });
  run.choose('rollback');
  run.send({ type: 'checked', blocked: ['quorum'], found: null, address: '10.0.1.1', ticket: run.state().ticket });
  expect(planGoBack(run.state())).toEqual({ steps: [1, 0], reserve: [], hasFault: true, since: 60_000 });
});

it('draws no conclusion from the rollback of a node that merely lacks its image', () => {
  expect(planGoBack(failedIn('not as planned'))).toEqual({ steps: [0], reserve: [], hasFault: false });
});

it('offers no way back while the run goes on, or while the current node is half done', () => {
  const stopped = stopAfterTwo(client).state();
  const halfDone = withNodeState(stopped, { starts: 1, state: 'failed', condition: 'installed, not rebooted' });
  expect([planGoBack({ ...stopped, phase: 'confirming' }), planGoBack({ ...halfDone, phase: 'failed' })]).toEqual([
    null,
    null,
  ]);
});

it('takes three suspects back in turn', () => {
  const run = afterFirstNode(workersPlan(4));
  for (const _ of [1, 2]) {
    run.toQuestion();
    run.confirm();
    finishNode(run);
  }
  stopAtGate(run, client).choose('rollback');
  const visited = [2, 1, 0].map(() => {
    const { at } = run.state();
    rollBack(run, toObservation('steady'));
    return at;
  });
  expect([visited, run.state().phase]).toEqual([[2, 1, 0], 'failed']);
});

const tied = [
  { key: 'StatefulSet apps/db', outcome: 'down', reason: null, pods: [{ name: 'db-0', fate: 'stays' }] },
] as const;
const crash = (app: string) => failingOn('w0', { key: app, subject: { kind: 'pods', app } });

it.each([
  ['a free workload', [crash('apps/web')], { restores: true, leaves: [] }],
  ['a tied one', [crash('apps/db')], { restores: false, leaves: ['apps/db'] }],
  ['both', [crash('apps/web'), crash('apps/db')], { restores: true, leaves: ['apps/db'] }],
  ['a DaemonSet', [crash('ops/agent')], { restores: true, leaves: ['apps/db', 'ops/agent'] }],
  [
    'a free workload, beside a note',
    [crash('apps/web'), { ...client, verdict: 'fine' }],
    { restores: true, leaves: [] },
  ],
] as const)('forecasts a move back for crashes of %s', (_, differences, forecast) => {
  const items = [
    { kind: 'DaemonSet pod', id: 'ops/agent' },
    { kind: 'service', id: 'apps/web' },
  ] as const;
  const baseline = { kubernetesName: 'w0', kernel: null, extensions: null, items, sources: [], kernelPatterns: null };
  const state = stopAtGate(afterFirstNode(workersPlan(2), { forecast: tied }), ...differences).state();
  const nodes = state.nodes.map((own) => ({
    ...own,
    before: own.before && { ...own.before, workloads: { broken: [], baseline } },
  }));
  expect(forecastMoveBack({ ...state, nodes })).toEqual(forecast);
});

it('names the likely cause after a downgrade only if something had failed', () => {
  const state = toDowngrade({ comparison: { workloads: { back: 16, total: 16 }, differences: [] } });
  expect(assessDowngrade(state, 360_000)).toEqual({
    version: newVersion,
    isLikelyCause: true,
    text: `all 16 applications work again after 6 min, so ${newVersion} is the likely cause`,
  });
  expect(assessDowngrade({ ...state, plan: { ...state.plan, failing: [] } }, 0)).toBeNull();
});

it('recommends a downgrade if the check finds that only an installation takes the node back', () => {
  const run = stopAfterTwo(client);
  const check = (needsInstall?: true) => {
    run.choose('rollback');
    const { ticket } = run.state();
    run.send({ type: 'checked', blocked: ['why'], found: null, address: '10.0.1.1', ticket, needsInstall });
    return describeStop(run.state()).advice;
  };
  expect([check(true), check(), check(true)]).toEqual(['go back', 'rollback', 'go back']);
  expect(needsDowngrade({ ...run.state(), action: 'upgrade' })).toBe(false);
  run.choose('go back');
  expect(run.state()).toMatchObject({
    phase: 'ended',
    outcome: 'aborted',
    undo: { nodes: { status: 'downgrade chosen' } },
  });
});

it('needs a downgrade if no rollback can reach the suspects, unless the current node is half done', () => {
  const stopped = stopAfterTwo(client).state();
  const nodes = stopped.plan.nodes.map((node) => ({ ...node, role: 'controlplane' as const }));
  const stuck = { ...stopped, plan: { ...stopped.plan, nodes, etcdMinor: 'not known' as const } };
  const halfDone = withNodeState(stuck, { starts: 1, state: 'failed', condition: 'installed, not rebooted' });
  const calm = { ...stuck, comparison: undefined };
  expect([stopped, stuck, halfDone, calm, { ...stuck, at: 9 }].map(needsDowngrade)).toEqual([
    false,
    true,
    false,
    false,
    false,
  ]);
  expect(describeStop(stuck).advice).toBe('go back');
});

it('plans the downgrade without the order, the exclusions and the overrides of the upgrade', () => {
  const stopped = stopAfterTwo(client).state();
  const overrides = [{ check: 'drain', address: '10.0.1.0' }] as const;
  const choices = { ...stopped.plan.choices, leftOut: ['a'], sequence: ['b'], canary: 'b', overrides, drainTimeout: 7 };
  expect(getGoBackChoices({ ...stopped, plan: { ...stopped.plan, choices } })).toMatchObject({
    ...{ target: { version: oldVersion, image: null }, drainTimeout: 7 },
    ...{ leftOut: [], sequence: [], canary: null, overrides: [] },
  });
  expect(listAvailableChoices({ ...stopped, phase: 'confirming' })).not.toContain('go back');
});

it.each([
  [[], 'done', `probably ${newVersion}, because undoing it has helped`],
  [['apps/web'], 'failure', `apps/web still fails, and w0 still runs ${newVersion}`],
])('says after a move that %j fail', (failing, mood, text) => {
  const run = stopAtGate(afterFirstNode(workersPlan(2)), failingOn('w0'));
  run.choose('move back');
  const recovery = { total: 16, failing, tookMs: 120_000 };
  run.send({ type: 'moved back', problem: null, uncordoned: [], recovery, ticket: run.state().ticket });
  expect(describeStop(run.state())).toMatchObject({
    mood,
    text: expect.stringMatching(/^The pods have left w0/),
    cause: text,
  });
});

it.each([
  ['all are ready', 'apps/web', [], { failing: [] }, []],
  ['a moved one is not', 'apps/web', ['apps/web'], { failing: ['apps/web'] }, ['apps/web']],
  ['one that had to stay is not', 'apps/db', ['apps/db'], { failing: ['apps/db'] }, []],
  ['one that had to stay is ready', 'apps/db', [], null, []],
])('after a move, assesses the applications if %s', (_, crashed, down, recovery, awaited) => {
  const state = stopAtGate(afterFirstNode(workersPlan(2), { forecast: tied }), {
    ...crash(crashed),
    since: 1000,
  }).state();
  const toFinding = (app: string, extent = 1) => ({ ...crash(app), verdict: 'note' as const, extent });
  const findings = [...down.map((app) => toFinding(app)), toFinding('apps/new'), toFinding('apps/fine', 0)];
  const stopped = { ...state, workloadBaseline: { 'apps/web': 1, 'apps/db': 1, 'apps/fine': 1 } };
  expect(assessMovedApps(stopped, { workloads: { back: 1, total: 3 }, findings }, 5000)).toEqual({
    apps: recovery && { ...recovery, total: 3, tookMs: 4000 },
    awaited,
  });
  expect(assessMovedApps(stopped, { workloads: null, findings }, 0)).toEqual({ apps: null, awaited: [] });
  expect(assessMovedApps(stopped, null, 0).apps).toBeNull();
});

it('draws no conclusion from a move if no application had failed', () => {
  const service = failingOn('w0', { subject: { kind: 'service' } });
  const stopped = stopAtGate(afterFirstNode(workersPlan(2)), service).state();
  expect(assessMovedApps(stopped, { workloads: { back: 3, total: 3 }, findings: [] }, 0).apps).toBeNull();
});

it('calls going back unfinished while a fault, a suspect or an emptied node is left', () => {
  const calm = stopAfterTwo().state();
  const pending = withGoBack(calm, { status: 'rolling back', plan: { steps: [0], reserve: [], hasFault: true } });
  const emptied = { ...calm, ...afterEmptying('10.0.1.0') };
  const states = [
    ...[stopAfterTwo(client).state(), pending, emptied],
    ...[calm, { ...emptied, at: 0 }, { ...withNodeState({ ...emptied, at: 0 }, { condition: 'rolled back' }), at: 2 }],
  ];
  expect(states.map(isGoingBackUnfinished)).toEqual([true, true, true, false, false, false]);
});

it('takes a verified node back before one that has failed, and remembers a fault whose pods have moved', () => {
  const stopped = stopAfterTwo(client).state();
  const failed = { ...withNodeState({ ...stopped, at: 1 }, { state: 'failed' }), at: 2 };
  expect(planGoBack(failed)?.steps).toEqual([0, 1]);
  expect(planGoBack({ ...stopAfterTwo().state(), ...afterEmptying('10.0.1.0') })).toEqual({
    steps: [0],
    reserve: [1],
    hasFault: true,
  });
  expect(planGoBack({ ...stopped, phase: 'confirming', ...afterEmptying('10.0.1.0') })).toBeNull();
});

it('needs a downgrade, and no rollback, if a node from an earlier run is to blame', () => {
  const stopped = stopAfterTwo(failingOn('old')).state();
  const old = { ...runNode('old', '10.0.9.9'), kubernetesName: 'old', bootedAt: null, takesPods: true };
  const state = { ...stopped, plan: { ...stopped.plan, upgradedBefore: [old] } };
  const emptied = { ...state, comparison: undefined, ...afterEmptying(old.address) };
  expect([planGoBack(state), needsDowngrade(emptied), describeStop(emptied).advice]).toEqual([null, true, 'go back']);
});

it('says that going back needs a downgrade of etcd once every control plane has a newer one', () => {
  const { plan, nodes } = stopAfterTwo(failingOn('w1')).state();
  const done = nodes.map((one) => ({ ...one, state: 'done' as const }));
  const describeWith = (etcd: { from: string; to: string } | null, controlPlanesStaying = 0) =>
    describeDowngradeOption({
      advise: formatUnboundStep,
      plan: { ...plan, controlPlanesStaying, step: plan.step && { ...plan.step, etcd } },
      nodes: done,
    }).join('\n');
  expect(describeWith({ from: '3.6', to: '3.7' })).toMatch(/^To go back.*\netcd .* downgraded first/);
  expect(describeWith({ from: '3.6', to: '3.7' }, 1)).not.toContain('etcd');
  expect(describeWith(null)).not.toContain('etcd');
});
