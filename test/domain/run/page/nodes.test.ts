import { describe, expect, it } from 'vitest';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { getAutoConfirmation } from '../../../../source/domain/run/machine/confirmation.ts';
import { describeOutcome } from '../../../../source/domain/run/overview/run-text.ts';
import type { RunPageInput } from '../../../../source/domain/run/page/types.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import type { KubernetesPart } from '../../../../source/domain/upgrade-k8s/pods.ts';
import { byCheck, disturbedBy } from '../../../helpers/reasons.ts';
import { beforeApply, has } from '../apply-lab.ts';
import { afterFirstNode, buildPage, failingOn, finishNode, stopAtGate, workersPlan } from '../overview-lab.ts';
import { stepsPlan } from '../power-lab.ts';
import { type Drive, drive, exit, rolledBack, runNode, runPlan, silent, unchanged, working } from '../run-lab.ts';
import { afterEmptying, runWith, whileMovingBack } from '../state-lab.ts';

const marksOf = (state: RunState, facts: Partial<RunPageInput> = {}) =>
  buildPage(state, facts).nodes.map(({ mark }) => mark);
const listNumbers = (text: string | null | undefined) => text?.match(/\d+/g)?.map(Number) ?? [];

function failFirstNode(seen = silent): Drive {
  return working((run) => {
    run.end(exit(1), 'no');
    run.see(seen);
    run.timeIsUp();
  });
}

describe('the steps of a node', () => {
  const listLastSteps = (run: Drive) => buildPage(run.state()).nodes.map(({ stepStates }) => stepStates.at(-1));

  it('end with a verification that has failed, once pods fail there', () => {
    expect(listLastSteps(afterFirstNode())).toEqual(['done', 'waiting', 'waiting']);
    expect(listLastSteps(stopAtGate(afterFirstNode(), failingOn('m1mac')))).toEqual(['failed', 'waiting', 'waiting']);
  });

  it('stay done if the difference is about no node', () => {
    const run = stopAtGate(afterFirstNode(), failingOn('m1mac', { failsOn: undefined }));
    expect(listLastSteps(run)).toEqual(['done', 'waiting', 'waiting']);
  });
});

describe('the mark of a node', () => {
  it('follows its step while all goes well', () => {
    const run = afterFirstNode();
    expect(marksOf(run.state())).toEqual(['done', 'current', 'waiting']);
    run.toQuestion();
    run.choose('skip');
    run.toQuestion();
    run.confirm();
    expect(marksOf(run.state())).toEqual(['done', 'skipped', 'current']);
  });

  it('is faulty for the upgraded node on which pods fail, and not for the untouched one', () => {
    const run = stopAtGate(afterFirstNode(), failingOn('m1mac'));
    expect(marksOf(run.state())).toEqual(['faulty', 'waiting', 'waiting']);
    run.choose('abort');
    expect(marksOf(run.state())).toEqual(['faulty', 'waiting', 'waiting']);
  });

  it('stays done if the difference is about no node', () => {
    const run = stopAtGate(afterFirstNode(), failingOn('m1mac', { failsOn: undefined }));
    expect(marksOf(run.state())).toEqual(['done', 'current', 'waiting']);
  });

  it('is faulty if its own step has failed, but not after the run if that has changed nothing', () => {
    expect(marksOf(failFirstNode().state())[0]).toBe('faulty');
    const run = failFirstNode(unchanged);
    expect(marksOf(run.state())[0]).toBe('faulty');
    run.choose('abort');
    expect(marksOf(run.state())[0]).toBe('waiting');
  });

  it.each([
    ['on its way', ['etcd has lost a member'], 'current'],
    ['left cordoned', ['etcd has lost a member'], 'current'],
    ['left cordoned', [], 'faulty'],
    ['does not answer', ['etcd has lost a member'], 'faulty'],
  ] as const)('in the condition "%s", interrupted by %j, is %s', (condition, reasons, mark) => {
    const state = runWith(runPlan(), [{ state: 'failed', starts: 1, condition }], {
      phase: 'failed',
      reasons: byCheck(...reasons),
    });
    expect(marksOf(state)[0]).toBe(mark);
  });

  it('tells a rollback that the user chose from one that Talos made', () => {
    const state = failFirstNode(rolledBack).state();
    const step = state.step && { ...state.step, action: 'rollback' as const };
    expect(marksOf(state)[0]).toBe('faulty');
    expect(marksOf({ ...state, step })[0]).toBe('rolled back');
  });

  it('is not faulty if the user has stopped talosctl', () => {
    const run = working((one) => {
      one.choose('end talosctl');
      one.end(exit(1), 'yes');
      one.see(unchanged);
      one.timeIsUp();
    });
    expect(run.state().nodes[0]?.condition).toBe('installed, not rebooted');
    expect(marksOf(run.state())[0]).toBe('current');
  });

  it('shows what the live view finds, but only at a stop', () => {
    const nodeProblems = new Map(['10.0.0.3', '10.0.0.4'].map((address) => [address, 'not responding']));
    const run = afterFirstNode();
    expect(marksOf(run.state(), { nodeProblems })).toEqual(['done', 'current', 'waiting']);
    run.send(disturbedBy('pi is not responding'));
    expect(buildPage(run.state(), { nodeProblems }).nodes).toMatchObject([
      { mark: 'faulty', status: 'not responding' },
      { mark: 'current' },
      { mark: 'faulty', status: 'not responding' },
    ]);
  });

  it('names the failing pods of a degraded node, but not those of a silent one', () => {
    const comparison = { workloads: null, differences: [failingOn('m1mac')] };
    const statusOf = (condition: 'not well' | 'does not answer', more: Partial<RunState>) =>
      buildPage(runWith(runPlan(), [{ state: 'failed', starts: 1, condition }], more)).nodes[0]?.status;
    const podsFail = buildPage(stopAtGate(afterFirstNode(), failingOn('m1mac')).state()).nodes[0]?.status;
    expect(statusOf('not well', { phase: 'failed', comparison })).toBe(podsFail);
    expect(statusOf('not well', { phase: 'ended', comparison })).toBe(podsFail);
    expect(statusOf('does not answer', { phase: 'failed', comparison })).not.toBe(podsFail);
  });

  it('is not faulty while an emptied node is in progress again', () => {
    const own = { state: 'working', starts: 2, condition: 'not well' } as const;
    expect(marksOf(runWith(runPlan(), [own], { phase: 'working', ...afterEmptying('10.0.0.3') }))[0]).toBe('current');
  });

  it('is listed for a node from an earlier run only if that has a fault', () => {
    const earlier = { ...runNode('old', '10.0.0.8'), kubernetesName: 'old', bootedAt: null, takesPods: true };
    const run = afterFirstNode(runPlan({ upgradedBefore: [earlier] }));
    expect(marksOf(run.state())).toEqual(['done', 'current', 'waiting']);
    stopAtGate(run, failingOn('old'));
    expect(buildPage(run.state()).nodes[0]).toMatchObject({ node: earlier, at: null, mark: 'faulty' });
  });
});

describe('the progress', () => {
  const minutes = (...all: readonly number[]) =>
    all.map((one) => ({ startedAt: 300_000, endedAt: 300_000 + one * 60_000 }));
  const done = { state: 'done', starts: 1 } as const;
  const afterDone = (count: number, more: Partial<RunState> = {}, soak = 0) =>
    runWith(workersPlan(count + 3, { soak }), [...Array(count).fill(done), {}], { phase: 'checking', ...more });
  const getMinutesLeft = (state: RunState, turns: RunPageInput['turns'], now = 0) =>
    listNumbers(buildPage(state, { turns }, now).progress[1])[0];

  it('counts the nodes that are done, unless there is only one or the run has ended', () => {
    expect(buildPage(afterDone(2)).progress.map(listNumbers)).toEqual([[2, 5]]);
    expect(buildPage(afterDone(2, { phase: 'ended' })).progress).toEqual([]);
    expect(buildPage(drive(workersPlan(1)).state()).progress).toEqual([]);
  });

  it('estimates from the median of the last five nodes, and adds the soak times', () => {
    expect(getMinutesLeft(afterDone(3), minutes(10, 2, 3))).toBe(9);
    expect(getMinutesLeft(afterDone(2), minutes(10, 2))).toBe(18);
    expect(getMinutesLeft(afterDone(8), minutes(9, 9, 9, 9, 9, 2, 2, 2))).toBe(6);
    expect(getMinutesLeft(afterDone(1, {}, 120), minutes(3))).toBe(13);
  });

  it('ignores the times of a step that is not done, or that lacks one', () => {
    expect(getMinutesLeft(afterDone(1), minutes(3, 1))).toBe(9);
    const turns = [{ startedAt: null, endedAt: 5 }, { startedAt: 5, endedAt: null }, ...minutes(3)];
    expect(getMinutesLeft(afterDone(3), turns)).toBe(9);
  });

  it('counts down during a step, but no further than to its usual end', () => {
    const turns = [...minutes(4), { startedAt: 600_000, endedAt: null }];
    const state = runWith(workersPlan(4), [done, { state: 'working', starts: 1 }], { phase: 'working' });
    const plan = { ...state.plan, soak: 0 };
    expect([660_000, 9_000_000].map((now) => getMinutesLeft({ ...state, plan }, turns, now))).toEqual([11, 8]);
    expect(getMinutesLeft(afterDone(1), turns, 660_000)).toBe(12);
  });

  it.each<Partial<RunState>>([
    { phase: 'paused' },
    { phase: 'failed' },
    whileMovingBack,
    { action: 'rollback' },
    afterEmptying('10.0.1.0'),
  ])('has no estimate with %j', (more) => {
    expect(getMinutesLeft(afterDone(1, more), minutes(3))).toBeUndefined();
  });

  it('has no estimate once every node has had its turn', () => {
    expect(getMinutesLeft(runWith(workersPlan(2), [done, done]), minutes(3, 3))).toBeUndefined();
  });
});

describe('the line of a row', () => {
  const countUnasked = (run: Drive, facts: Partial<RunPageInput> = {}) =>
    listNumbers(buildPage(run.state(), facts).row)[0];

  /** Fails unless the run would confirm the question itself. */
  function confirmUnasked(run: Drive): void {
    run.send(getAutoConfirmation(run.state(), true) ?? expect.unreachable());
  }

  function inRow(): Drive {
    const run = afterFirstNode(workersPlan(4));
    run.toQuestion();
    expect(countUnasked(run)).toBeUndefined();
    run.choose('all workers');
    confirmUnasked(run);
    return run;
  }

  it('counts the workers that have not begun, until the last one does', () => {
    const run = inRow();
    for (const count of [2, 1]) {
      expect(countUnasked(run)).toBe(count);
      finishNode(run);
      expect(countUnasked(run)).toBe(count);
      run.toQuestion();
      confirmUnasked(run);
    }
    expect(buildPage(run.state()).row).toBeNull();
  });

  it('changes the status of the workers that follow, and of no other node', () => {
    const run = inRow();
    const listChanged = ({ plan, nodes, ...rest }: RunState) => {
      const last = runNode('cp', '10.0.0.7');
      const state = { ...rest, plan: { ...plan, nodes: [...plan.nodes, last] }, nodes: [...nodes, ...nodes.slice(-1)] };
      const usual = buildPage({ ...state, row: undefined }).nodes;
      return buildPage(state).nodes.flatMap(({ status, node }, at) => (status === usual[at]?.status ? [] : node.name));
    };
    expect(listChanged(run.state())).toEqual(['w2', 'w3']);
    expect(buildPage(run.state()).nodes[3]?.status).toContain('confirmed');
    finishNode(run);
    expect(listChanged(run.state())).toEqual(['w3']);
  });

  it.each<[string, (run: Drive) => void]>([
    ['a pause is wanted', (run) => run.send({ type: 'paused' })],
    ['the run is aborted', (run) => run.choose('abort')],
    ['a worker fails', (run) => run.timeIsUp()],
    ['talos-tui is restarted', (run) => run.send({ type: 'resumed' })],
  ])('goes when %s', (_, act) => {
    const run = inRow();
    act(run);
    expect(buildPage(run.state()).row).toBeNull();
  });

  function upgradeKubernetes(part: KubernetesPart): Drive {
    const upgrade = { to: 'v1.36.3', part };
    const task: PowerTask = { kind: 'apply', source: 'upgrade', trial: 300, kubernetes: true, upgrade };
    const run = drive(stepsPlan(['m1mac', 'intel'].map((name) => [name, task])));
    expect(countUnasked(run)).toBeUndefined();
    run.toQuestion(beforeApply('trial'));
    expect(countUnasked(run)).toBeUndefined();
    run.confirm();
    return run;
  }

  it('stays through the checks of a Kubernetes upgrade, until its last unasked step begins', () => {
    const run = upgradeKubernetes('kube-apiserver');
    for (const disk of ['old', 'new']) {
      expect(countUnasked(run)).toBe(1);
      run.end(exit(0), 'not known');
      run.see({ ...has('new', disk), lacks: [] });
      expect(run.state().phase).not.toBe('working');
      expect(countUnasked(run)).toBe(1);
      run.toQuestion(beforeApply('trial'));
      confirmUnasked(run);
    }
    expect(run.state()).toMatchObject({ at: 1, phase: 'working' });
    expect(countUnasked(run)).toBeUndefined();
  });

  it('is absent if each kubelet asks, or a resumed run will ask again', () => {
    expect(countUnasked(upgradeKubernetes('kubelet'))).toBeUndefined();
    expect(countUnasked(upgradeKubernetes('kube-apiserver'), { isUserPresent: false })).toBeUndefined();
  });
});

describe('the headline of an ended run', () => {
  it('is a success, a problem if the final check found one, and no problem after an abort', () => {
    const complete = afterFirstNode(workersPlan(1)).state();
    const aborted = working((run) => run.choose('abort')).state();
    const states = [complete, { ...complete, finalProblems: ['etcd is unhealthy'] }, aborted];
    expect(states.map((state) => buildPage(state).answer.mood)).toEqual(['done', 'failure', 'plain']);
  });

  it('leaves out what the run has left behind, but keeps other reasons', () => {
    const state = working((run) => run.choose('abort')).state();
    const text = describeOutcome({ ...state, reasons: [...state.reasons, ...byCheck('the disk is full')] });
    expect(text).toContain('the disk is full');
    expect(text).not.toContain(state.reasons[0]?.text ?? '');
  });
});
