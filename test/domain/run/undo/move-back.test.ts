import { describe, expect, it } from 'vitest';
import type { Comparison } from '../../../../source/domain/comparison/findings.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { replayRunEvent } from '../../../../source/domain/run/machine/state-machine.ts';
import { listOffers } from '../../../../source/domain/run/stop/offers.ts';
import { planGoBack } from '../../../../source/domain/run/undo/go-back.ts';
import { canAnyPodMove, planMoveBack } from '../../../../source/domain/run/undo/move-back.ts';
import { describeEmptiedCordons } from '../../../../source/domain/run/undo/move-back-text.ts';
import { placementWithPending } from '../../../helpers/workloads.ts';
import { buildPage, diagnosed } from '../overview-lab.ts';
import { type Drive, exit, nodesOfLab, runPlan, upgraded, working } from '../run-lab.ts';

const failingOn = (name: string): Comparison => ({
  workloads: null,
  differences: [
    {
      key: 'Deployment shop/web',
      subject: { kind: 'workload' },
      node: null,
      verdict: 'worse',
      text: 'crashes',
      extent: 1,
      failsOn: [name],
    },
  ],
});

const choicesOf = (run: Drive) => listAvailableChoices(run.state());

const afterFirstNode = (plan = runPlan()) =>
  working((run) => {
    run.end(exit(0), 'yes');
    run.see(upgraded);
  }, plan);

describe('a stop while the second node is verified', () => {
  function stop(name: string, seen = upgraded, plan = runPlan()) {
    const run = afterFirstNode(plan);
    run.toQuestion({ workloads: { broken: [] } });
    run.confirm();
    run.end(exit(0), 'yes');
    run.see({ ...seen, workloads: { state: 'broken', problems: ['crashes'], comparison: failingOn(name) } });
    return run;
  }

  it('blames the first if the pods fail there, and offers to roll it back', () => {
    const run = stop('m1mac');
    expect(buildPage(run.state()).answer.text).toContain('m1mac has a new problem');
    expect(planGoBack(run.state())).toMatchObject({ steps: [0], reserve: [1] });
  });

  it('offers its own rollback if the pods fail on it, or if it is unwell too', () => {
    expect(choicesOf(stop('intel'))).toContain('rollback');
    expect(choicesOf(stop('m1mac', { ...upgraded, servicesDown: ['kubelet'] }))).toContain('rollback');
  });

  it('gives no rollback command if the old etcd could not start', () => {
    expect(describeEmptiedCordons(stop('m1mac', upgraded, runPlan({ etcdMinor: 'changes' })).state())).toEqual([]);
  });

  it('offers to move the pods back only while an old node is left', () => {
    expect(choicesOf(stop('m1mac'))).toContain('move back');
    expect(choicesOf(stop('m1mac', upgraded, runPlan({ nodes: nodesOfLab.slice(0, 2) })))).not.toContain('move back');
  });
});

it.each([
  [false, ['intel']],
  [true, []],
])('moving back leaves an earlier cordon (%s) on the old node', (cordoned, names) => {
  const run = afterFirstNode();
  run.toQuestion({ isDrainedFirst: true, cordoned });
  run.confirm();
  run.send({ type: 'compared', comparison: failingOn('m1mac') });
  run.send({ type: 'not started', reason: 'crashes', address: '10.0.0.2', ticket: run.state().ticket });
  expect(planMoveBack(run.state())?.uncordon.map(({ name }) => name)).toEqual(names);
});

it('the watch of moved pods can be skipped only while it runs', () => {
  const run = working();
  run.choose('skip watch');
  expect(run.state().podWatch).toBeUndefined();
  run.send({ type: 'pod watch', status: 'running' });
  run.choose('skip watch');
  expect(run.state()).toMatchObject({ phase: 'working', podWatch: 'done' });
});

it.each([
  [undefined, true],
  ['old', false],
])('with a taint on %s, a pod can move back: %s', (tainted, canMove) => {
  const { nodes, pods } = placementWithPending('Deployment shop/web', ['blamed', 'new', 'old'], undefined, tainted);
  expect(canAnyPodMove({ nodes, pods: pods.map((pod) => ({ ...pod, node: 'blamed' })) }, ['blamed'], ['new'])).toBe(
    canMove,
  );
});

it.each([
  ['crashes; crashes', ['judge', 'judge']],
  ['other; whole', ['check']],
])('tells from the text "%s" in an old journal who has refused a start', (reason, origins) => {
  const comparison = { workloads: null, differences: ['a', 'b'].flatMap((name) => failingOn(name).differences) };
  const state = { ...afterFirstNode().state(), phase: 'checking' as const, comparison };
  const about = { ticket: state.ticket, address: state.plan.nodes[state.at]?.address ?? '' };
  const { reasons } = replayRunEvent(state, { type: 'checked', blocked: [reason], found: null, ...about }).state;
  expect(reasons.map(({ origin }) => origin)).toEqual(origins);
});

it.each([
  [['stays'], 'rollback'],
  [['stays', 'moves'], 'move back'],
  [[], 'move back'],
] as const)('if the failing pods were forecast as %j, it recommends: %s', (fates, choice) => {
  const run = afterFirstNode();
  const pods = fates.map((fate) => ({ name: 'shop/web', fate }));
  const forecast = [{ key: 'Deployment shop/web', outcome: 'keeps running', reason: null, pods }] as const;
  run.toQuestion({ workloads: { broken: [] }, forecast });
  run.confirm();
  run.end(exit(0), 'yes');
  run.see({ ...upgraded, workloads: { state: 'broken', problems: ['crashes'], comparison: failingOn('intel') } });
  expect(listOffers(diagnosed(run.state()), null).find((one) => one.isRecommended)?.choice).toBe(choice);
});
