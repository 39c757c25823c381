import { expect, it } from 'vitest';
import type { RunPlan } from '../../../../source/domain/run/types.ts';
import { explainSnapshotPause } from '../../../../source/domain/run/undo/missing-snapshot.ts';
import { saying } from '../../../helpers/reasons.ts';
import { drive, runNode, runPlan, step } from '../run-lab.ts';

const problem = 'etcd is down';
const downgrade = { step: { ...step, from: step.to, to: step.from } };
const rollback = { step: null, task: { kind: 'rollback', snapshot: true, overrides: [] } } as const;

/** A run whose snapshot fails this many times. */
function failSnapshot(plan: Partial<RunPlan>, times: number) {
  const run = drive(runPlan(plan));
  for (let done = 0; done < times; done++) {
    run.send({ type: 'continued' });
    const pause = explainSnapshotPause(run.state(), problem);
    const problems = pause === null ? [] : [pause];
    run.send({ type: 'prepared', problems, snapshot: null, snapshotProblem: problem, ticket: run.state().ticket });
  }
  return run;
}

it('keeps an upgrade paused while its snapshot fails', () => {
  expect(failSnapshot({}, 3).state()).toMatchObject({ phase: 'paused', reasons: saying(problem) });
});

it.each([
  ['downgrade', downgrade],
  ['rollback', rollback],
])('pauses a %s once for a failed snapshot, and then warns in the question', (_, plan) => {
  expect(failSnapshot(plan, 1).state()).toMatchObject({
    phase: 'paused',
    reasons: saying(expect.stringMatching(/^etcd is down; if you continue/)),
  });
  const run = failSnapshot(plan, 2);
  run.toQuestion();
  expect(run.state().pendingConfirmation?.warnings).toEqual(['this run has no etcd snapshot: etcd is down']);
});

it('does not warn if the second snapshot succeeds, or before a worker', () => {
  const saved = failSnapshot(downgrade, 1);
  saved.send({ type: 'continued' });
  const snapshot = { path: 'etcd.db', bytes: 1, sha256: '0' };
  saved.send({ type: 'prepared', problems: [], snapshot, ticket: saved.state().ticket });
  const worker = failSnapshot({ ...downgrade, nodes: [runNode('worker', '10.0.0.9', 'worker')] }, 2);
  for (const run of [saved, worker]) {
    run.toQuestion();
    expect(run.state().pendingConfirmation?.warnings).toEqual([]);
  }
});

it('takes no snapshot for a rollback from an older journal', () => {
  expect(drive(runPlan({ step: null, task: { kind: 'rollback', overrides: [] } })).state().phase).toBe('checking');
});
