import { describe, expect, it } from 'vitest';
import type { ReportedProblemKind } from '../../../../source/domain/run/machine/progress.ts';
import { withNodeState } from '../../../../source/domain/run/machine/transitions.ts';
import { isAwaitingDiagnosis, needsDiagnosis } from '../../../../source/domain/run/stop/diagnosis.ts';
import { isGoingOn, isUndoing, listRemedies } from '../../../../source/domain/run/stop/remedies.ts';
import {
  listBudgetBlockers,
  listRetryBlockers,
  listStartBlockers,
} from '../../../../source/domain/run/stop/remedy-blockers.ts';
import type { NodeCondition, RunNodeState, RunState } from '../../../../source/domain/run/types.ts';
import { applyPlan } from '../apply-lab.ts';
import {
  afterFirstNode,
  causeOn,
  comparing,
  diagnosed,
  failedIn,
  failingOn,
  reportedWith,
  stopAtGate,
} from '../overview-lab.ts';
import { powerPlan, reset } from '../power-lab.ts';
import { exit, rolledBack, runPlan, unchanged } from '../run-lab.ts';

const list = (state: RunState, hadUnrelatedCause = false) =>
  listRemedies(state, { cause: null, hadUnrelatedCause }, null);
const stopFor = (more = {}) => stopAtGate(afterFirstNode(), failingOn('m1mac', more)).state();

it('never falls back on going on while the version is suspect, unless another cause may explain the damage', () => {
  expect(list(stopFor())).toEqual(['move back', 'rollback']);
  expect(list(stopFor(), true)).toEqual(['continue', 'move back', 'rollback']);
});

it('advises neither a move nor another upgrade for a broken machine, unless an application fails', () => {
  const run = afterFirstNode();
  run.toQuestion();
  run.confirm();
  run.end(exit(1), 'yes');
  const installed = withNodeState(run.state(), { state: 'failed', condition: 'installed, not rebooted' });
  const advise = (more = {}) =>
    listRemedies(
      { ...installed, phase: 'failed', ...comparing(failingOn('m1mac', more)) },
      { cause: causeOn('m1mac') },
      null,
    );
  expect(advise()).toEqual(['move back', 'reboot']);
  expect(advise({ subject: { kind: 'service' } })).toEqual(['abort']);
});

it('only moves the pods if they may still recover, and undoes nothing for what could not be read', () => {
  const settling = failingOn('m1mac', { verdict: 'settling' });
  expect(list(failedIn('not well', {}, comparing(settling)))).toEqual(['move back']);
  expect(list(stopFor({ subject: { kind: 'unread' } }))).toEqual(['continue']);
});

it("compares again instead of undoing while the old nodes' API servers could not be read either", () => {
  const state = stopAtGate(
    afterFirstNode(),
    failingOn('m1mac'),
    failingOn('m1mac', { subject: { kind: 'unread' } }),
  ).state();
  const unread = { ...state, comparison: { ...state.comparison, workloads: null } } as RunState;
  const workers = state.plan.nodes.map((node, at) => (at === 0 ? node : { ...node, role: 'worker' as const }));
  expect(list(unread)).toEqual(['continue']);
  expect(list({ ...unread, plan: { ...state.plan, nodes: workers, controlPlanesStaying: 0 } })).toContain('rollback');
});

it('falls back on the move if a rollback is needed too, and the move restores something', () => {
  const agent = failingOn('m1mac', { subject: { kind: 'DaemonSet pod', app: 'apps/agent' } });
  expect(list(stopAtGate(afterFirstNode(), agent, failingOn('m1mac')).state())).toEqual(['rollback', 'move back']);
});

it('rolls back the next node if a fault remains after a rollback, and otherwise ends the run', () => {
  const done = afterFirstNode().state();
  const stopped = failedIn('rolled back', { observation: rolledBack }, {}, { action: 'rollback' });
  const nodes = [done.nodes[0], stopped.nodes[0], done.nodes[2]].flatMap((one) => one ?? []);
  const state = { ...stopped, at: 1, nodes };
  expect(list(state)).toEqual(['abort']);
  expect(list({ ...state, ...comparing(failingOn('m1mac')) })).toEqual(['rollback']);
});

it('tells going on from going back', () => {
  const choices = ['watch', 'retry', 'continue', 'keep', 'move back', 'rollback', 'go back', 'uncordon'] as const;
  expect(choices.filter(isGoingOn)).toEqual(choices.slice(0, 4));
  expect(choices.filter(isUndoing)).toEqual(choices.slice(4, 7));
});

it('awaits a diagnosis from the start of a stop until its first result', () => {
  const states = [afterFirstNode().state(), stopFor(), diagnosed(stopFor())];
  expect(states.map(isAwaitingDiagnosis)).toEqual([false, true, false]);
  expect(needsDiagnosis({ ...stopFor(), disturbances: [] })).toBe(true);
});

describe('a disruption budget that allows no eviction', () => {
  const refused = [
    { node: 'm1mac', pod: 'apps/db-0', budget: 'apps/db' },
    { node: 'm1mac', pod: 'apps/leader-0', budget: 'apps/leader', hasStandby: true as const },
  ];
  const sentence = 'the disruption budget apps/db does not allow apps/db-0 to stop';
  const withCommand = (...command: string[]) =>
    runPlan({ nodes: runPlan().nodes.map((node) => ({ ...node, command: { ...node.command, command } })) });
  const drained = withCommand('upgrade', '--drain-timeout', '5m');
  const installed = 'installed, not rebooted';

  it.each([
    ['the reboot that would get past it', installed, { action: 'reboot', plan: drained }, false, [sentence]],
    ['a step that the run drains first', 'untouched', { plan: drained }, true, [sentence]],
    ['no other upgrade', 'untouched', { plan: drained }, false, []],
    ['no rollback', installed, { action: 'rollback', plan: drained }, false, []],
    ['no reboot of a node that has booted', 'not well', { action: 'reboot', plan: drained }, false, []],
    ['no reboot if no drain was planned', installed, { action: 'reboot', plan: withCommand('upgrade') }, false, []],
  ] as const)('blocks %s', (_, condition, more, isDrainedFirst, expected) => {
    expect(listBudgetBlockers(failedIn(condition, {}, more), isDrainedFirst, refused)).toEqual(expected);
  });
});

const reported = (kind: ReportedProblemKind) => {
  const { problems, ...rest } = reportedWith('refused');
  return { ...rest, problems: problems.map((problem) => ({ ...problem, kind, isRefusal: kind === 'other' })) };
};

describe('a new configuration', () => {
  const stop = (condition: NodeCondition, own: Partial<RunNodeState> = {}) =>
    failedIn(condition, { observation: unchanged, ...own }, { plan: applyPlan(), action: 'apply' });

  it('is not applied again while it is staged', () => {
    expect(list(stop('staged'))).toEqual(['reboot']);
  });

  it('is not applied again if only the cordon is left', () => {
    expect(list(stop('left cordoned'))).not.toContain('retry');
    expect(list(stop('untouched'))).toContain('retry');
  });

  it.each([
    ['connection', ['retry']],
    ['other', []],
  ] as const)('is applied again unless the node has refused it (%s)', (kind, remedies) => {
    expect(listRemedies(stop('untouched'), { cause: null }, reported(kind))).toEqual(remedies);
  });

  it('is not tried again on a node that is unhealthy although it has reverted', () => {
    const observation = { ...unchanged, member: 'gone' } as const;
    expect(listRetryBlockers(stop('reverted', { observation }))).toEqual([
      'm1mac is not healthy: its etcd member is gone',
    ]);
    expect(listRetryBlockers(stop('reverted'))).toEqual([]);
    expect(listRetryBlockers(stop('reverted', { observation: null }))).toEqual([]);
    expect(listRetryBlockers(stop('untouched', { observation }))).toEqual([]);
  });
});

it('tries an upgrade again after an error of an unknown kind', () => {
  expect(listRemedies(failedIn('untouched', { observation: unchanged }), { cause: null }, reported('other'))).toEqual([
    'retry',
  ]);
});

it('tries a reset again after a lost connection, but not after the node has refused it', () => {
  const stop = failedIn('untouched', { observation: unchanged }, { plan: powerPlan(reset), action: 'reset' });
  expect(listRemedies(stop, { cause: null }, reported('connection'))).toEqual(['retry']);
  expect(listRemedies(stop, { cause: null }, reported('other'))).toEqual([]);
});

it('has no reboot while the cause of the stop keeps a moved pod from starting', () => {
  const failing = failedIn('installed, not rebooted', {}, comparing(failingOn('intel')));
  const temporary = { nodes: [], pods: [{ name: 'apps/web-1', workload: 'Deployment apps/web', hash: 'a' }] };
  const cause = causeOn('intel', { isUnrelated: true });
  expect(listRemedies({ ...failing, temporary }, { cause }, null)).toEqual([]);
  expect(listRemedies(failing, { cause }, null)).toEqual(['reboot']);
  expect(list({ ...failing, temporary }, true)).toContain('reboot');
});

it.each([
  ['continue', 'ryzen', ['ryzen is still starting']],
  ['reboot', 'ryzen', ['ryzen is still starting']],
  ['rollback', 'ryzen', []],
  ['continue', 'm1mac', []],
] as const)('after ryzen has stopped the run, "%s" waits for a starting %s with %j', (choice, name, blockers) => {
  const disturbances = [{ origin: 'cluster', key: null, node: 'ryzen', text: 'ryzen stopped responding' }] as const;
  const state = { ...afterFirstNode().state(), disturbances };
  expect(listStartBlockers(state, { starting: [name] }, choice)).toEqual(blockers);
});
