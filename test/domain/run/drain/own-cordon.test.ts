import { describe, expect, it } from 'vitest';
import { describeLastUncordon } from '../../../../source/domain/run/drain/cordon-text.ts';
import { isCordonedAsUnfit, isFitForPods } from '../../../../source/domain/run/drain/fitness.ts';
import {
  holdsOwnCordon,
  isCordonedUntilFit,
  listStrandedCordons,
  shouldUncordonBeforeStart,
  shouldUncordonOnAbort,
  shouldUncordonOnQuit,
  withCordonLifted,
  withoutStrandedCordon,
} from '../../../../source/domain/run/drain/own-cordon.ts';
import { buildChoiceTopic } from '../../../../source/domain/run/page/question.ts';
import type { RunPageInput } from '../../../../source/domain/run/page/types.ts';
import type { NodeObservation, RunState } from '../../../../source/domain/run/types.ts';
import { withGoBackStatus } from '../../../../source/domain/run/undo/undo-state.ts';
import { powerPlan, reboot } from '../power-lab.ts';
import { drive, exit, rolledBack, unchanged, upgraded, working } from '../run-lab.ts';

/** A run that has drained its first node. */
function drained({ step = {}, before = {}, node = {}, run = {} }): RunState {
  const state = working().state();
  const nodes = state.nodes.map((old) => ({
    ...old,
    before: { ...old.before, isDrainedFirst: true, ...before },
    ...node,
  }));
  return { ...state, nodes, step: { ...state.step, isStarted: true, ...step }, ...run } as RunState;
}

const unfit = { ...upgraded, member: 'behind', cordoned: true } as const;
const emptied = { undo: { pods: { emptied: ['10.0.0.3'] } } };
const failed = { end: { kind: 'code', code: 1 } };
const byTalosctl = { command: ['upgrade', '--drain-timeout', '300s'] };
const byRun = { ...byTalosctl, drainByRun: 'all' };
const awaiting = (needUncordon: boolean, awaited = ['kube-system/cilium']) =>
  ({ workloads: { state: 'starting', problems: [], agents: { awaited, needUncordon } } }) as const;

/** A second attempt without a drain. */
function repairing(first: Parameters<typeof drained>[0], step = {}): RunState {
  const { step: firstStep, nodes } = drained(first);
  return drained({ step: { ...step, prior: { step: firstStep, node: nodes[0] } }, before: { isDrainedFirst: false } });
}

it.each([
  [{}, true],
  [{ run: { step: null } }, false],
  [{ run: emptied }, false],
  [{ run: emptied, step: { action: 'rollback' } }, true],
  [{ run: emptied, step: { action: 'rollback', isStarted: false } }, false],
  [{ run: emptied, step: { action: 'rollback', isCordonLifted: true } }, false],
  [{ run: emptied, step: { action: 'rollback' }, before: { cordoned: true } }, false],
  [{ step: { isCordonLifted: true } }, false],
  [{ step: { action: 'apply' } }, false],
  [{ before: { cordoned: true } }, false],
  [{ before: { isDrainedFirst: false } }, false],
  [{ node: { before: null } }, false],
])('with %j, the run holds a cordon: %s', (change, holds) => {
  expect(holdsOwnCordon(drained(change))).toBe(holds);
});

it.each([
  ['has left it', { node: { observation: unfit } }, true],
  ['has lifted it', { step: { isCordonLifted: true } }, false],
  ['has seen it lifted', { node: { observation: upgraded } }, false],
])('a repair holds the cordon only if the first attempt has left it: that one %s', (_, first, holds) => {
  expect(isCordonedUntilFit(repairing(first, { isStarted: false }))).toBe(holds);
});

it.each([
  [{ command: byRun }, true],
  [{ command: byRun, isCordonLifted: true }, false],
  [{ command: byTalosctl }, false],
  [{ command: byTalosctl, isStarted: false }, true],
  [{ command: byTalosctl, ...failed }, true],
  [{ command: { command: ['upgrade'] } }, true],
])('in the step %j, a quit stays for the uncordon: %s', (step, stays) => {
  expect(shouldUncordonOnQuit(drained({ step }))).toBe(stays);
});

it.each([
  [{ state: 'working', condition: 'not well' }, {}, true, true],
  [{ state: 'failed', condition: 'not well' }, {}, true, false],
  [{ state: 'failed', condition: 'not as planned' }, {}, false, false],
  [{ state: 'failed', condition: 'rolled back' }, {}, true, true],
])('for a node in %j with %j, a quit stays: %s, and an abort: %s', (node, run, onQuit, onAbort) => {
  const state = drained({ step: { command: byRun }, node, run });
  expect(shouldUncordonOnQuit(state)).toBe(onQuit);
  expect(shouldUncordonOnAbort(state)).toBe(onAbort);
});

it.each([
  ['upgrade', true],
  ['rollback', false],
])('if its %s has left a node on the old version, a downgrade first waits to uncordon it: %s', (action, waits) => {
  const node = { state: 'failed', condition: 'rolled back' };
  const state = drained({ step: { command: byRun, action }, node, run: { phase: 'failed' } });
  expect(shouldUncordonOnAbort(withGoBackStatus(state, 'downgrade chosen'))).toBe(waits);
  const question = buildChoiceTopic({ state, reported: null } as RunPageInput, 'go back');
  expect(question.facts.flatMap(({ items }) => items).includes(describeLastUncordon(state))).toBe(waits);
});

it.each([
  ['shutdown', true],
  ['reset', true],
  ['reboot', false],
] as const)('before a %s, the node is uncordoned: %s', (action, uncordons) => {
  expect(shouldUncordonBeforeStart({ action })).toBe(uncordons);
});

const notReady = { ready: false, unmet: ['nodeReady'], kubernetesReady: false };

it.each<[string, boolean, Partial<NodeObservation>]>([
  ['runs the planned version', true, {}],
  ['runs the previous version again', true, { version: unchanged.version }],
  ['runs a third version', false, { version: 'v1.2.3' }],
  ['has not rebooted', false, unchanged],
  ['may not have rebooted', false, { ...unchanged, bootId: null, bootMarker: null }],
  ['lacks etcd', false, unfit],
  ['lacks etcd on the previous version', false, { ...unfit, version: unchanged.version }],
  ['has unknown services', false, { servicesDown: null }],
  ['is not Ready', false, notReady],
  ['has its network agents', true, awaiting(false, [])],
  ['lacks a network agent', false, awaiting(false)],
  ['is not Ready, because the cordon starves its network agent', true, { ...notReady, ...awaiting(true) }],
  ['also lacks a static pod', false, { ...notReady, unmet: ['nodeReady', 'staticPods'], ...awaiting(true) }],
])('a node that %s is fit: %s', (_, isFit, seen) => {
  const observation = { ...upgraded, ...seen, cordoned: true };
  expect(isFitForPods(drained({}), observation)).toBe(isFit);
  expect(isCordonedAsUnfit(drained({ node: { observation } }))).toBe(!isFit);
});

it.each([
  ['talosctl has failed', true, drained({ step: failed })],
  ['a check has refused the reboot', true, drained({ step: { withheldReboot: 'refused' } })],
  ['talosctl has succeeded', false, drained({ step: { end: { kind: 'code', code: 0 } } })],
  ['talosctl has vanished', false, drained({ step: { end: { kind: 'unknown' } } })],
  ['its pods were moved back', false, drained({ step: failed, run: emptied })],
  ['its repair has failed', true, repairing({ node: { observation: unfit } }, failed)],
  [
    'it lacked an agent before its repair',
    false,
    repairing({ node: { observation: { ...unfit, ...awaiting(false) } } }, failed),
  ],
  ['it had the wrong system before its repair', false, repairing({ node: { condition: 'not as planned' } }, failed)],
])('if %s, a healthy node that has not rebooted is fit: %s', (_, isFit, run) => {
  expect(isFitForPods(run, { ...unchanged, cordoned: true })).toBe(isFit);
});

it.each([
  ['the version that it was to leave', true, unchanged.version],
  ['a third version', false, 'v1.2.3'],
])('after a downgrade’s rollback, a healthy node with %s is fit: %s', (_, isFit, version) => {
  const run = drained({
    step: { action: 'rollback' },
    run: { plan: { ...drained({}).plan, task: { kind: 'rollback' } } },
  });
  expect(isFitForPods(run, { ...upgraded, version })).toBe(isFit);
});

it('needs no etcd on a worker', () => {
  const { plan } = drained({});
  const run = drained({ run: { plan: { ...plan, nodes: plan.nodes.map((node) => ({ ...node, role: 'worker' })) } } });
  expect(isFitForPods(run, { ...upgraded, member: null })).toBe(true);
});

it('does not take somebody else’s reboot during the drain for its own', () => {
  expect(isFitForPods(drained({ step: { isStarted: false } }), upgraded)).toBe(false);
});

it.each([
  ['has not been seen since', true, drained({ node: { observation: null } })],
  ['is still being drained', false, drained({ step: { isStarted: false } })],
  ['was uncordoned by the run', false, withCordonLifted(drained({ node: { observation: unfit } }))],
  ['was uncordoned by somebody else', false, drained({ node: { observation: { ...unfit, cordoned: false } } })],
])('a node that %s is cordoned as unfit: %s', (_, isCordoned, run) => {
  expect(isCordonedAsUnfit(run)).toBe(isCordoned);
});

/** A run with one step for each of these addresses. */
const withSteps = (phase: string, at: number, steps: readonly [string, object][], more = {}) =>
  ({
    phase,
    at,
    plan: { nodes: steps.map(([address]) => ({ address })) },
    nodes: steps.map(([, own]) => ({ starts: 0, ...own })),
    ...more,
  }) as unknown as RunState;
const stranded = { mayBeCordoned: true };
const listStranded = (run: RunState) => listStrandedCordons(run).map(({ address }) => address);

it.each([
  ['failed', 0, ['a']],
  ['paused', 0, ['a']],
  ['checking', 0, []],
  ['confirming', 0, []],
  ['working', 0, []],
  ['working', 1, ['a']],
  ['ended', 1, []],
])('lifts the cordon of a drain that was called off, unless its node is next: %s at step %i', (phase, at, expected) => {
  const steps: [string, object][] = [
    ['a', stranded],
    ['b', {}],
  ];
  expect(listStranded(withSteps(phase, at, steps))).toEqual(expected);
});

it('leaves that cordon to a later step of the same node, and to a move back', () => {
  const withLater = (address: string) =>
    withSteps('failed', 1, [
      ['a', stranded],
      [address, { starts: 1 }],
    ]);
  expect(listStranded(withLater('a'))).toEqual([]);
  expect(listStranded(withLater('b'))).toEqual(['a']);
  expect(listStranded(withSteps('failed', 0, [['10.0.0.3', stranded]], emptied))).toEqual([]);
});

describe('a drain that is called off after an earlier command of its node', () => {
  function callOffReboot(isFirstDrained: boolean) {
    const run = drive(powerPlan(reboot));
    const confirmDrain = (isDrainedFirst: boolean) => {
      run.toQuestion({ cordoned: false, isDrainedFirst });
      run.confirm();
    };
    confirmDrain(isFirstDrained);
    run.end(exit(0), 'not known');
    run.see({ ...rolledBack, kubernetesReady: false, cordoned: isFirstDrained });
    run.timeIsUp();
    run.choose('retry');
    confirmDrain(true);
    const ticket = run.state().step?.ticket ?? 0;
    run.send({ type: 'not started', ticket, address: '10.0.0.3', reason: 'no API', isUndoFailed: true });
    return { run, confirmDrain };
  }

  it('has its cordon lifted, until the next command takes that over', () => {
    const { run, confirmDrain } = callOffReboot(false);
    expect(listStranded(run.state())).toEqual(['10.0.0.3']);
    run.choose('retry');
    confirmDrain(true);
    run.end(exit(1), 'not known');
    run.timeIsUp();
    expect([run.state().phase, listStranded(run.state())]).toEqual(['failed', []]);
  });

  it('keeps a cordon under which the node has gone down', () => {
    const { run } = callOffReboot(true);
    expect([run.state().phase, listStranded(run.state())]).toEqual(['failed', []]);
  });
});

it('forgets only the cordon that has been lifted', () => {
  const run = withSteps('paused', 1, [
    ['a', stranded],
    ['b', stranded],
  ]);
  expect(listStranded(withoutStrandedCordon(run, 'a'))).toEqual(['b']);
});
