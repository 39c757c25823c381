import { expect, it } from 'vitest';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { describeOtherCordons } from '../../../../source/domain/run/recheck/leftovers.ts';
import { listFollowUpSteps } from '../../../../source/domain/run/report/follow-ups.ts';
import type { RunPlan } from '../../../../source/domain/run/types.ts';
import { powerPlan, reset } from '../power-lab.ts';
import { drive, exit, silent } from '../run-lab.ts';

/** talosctl has ended its reset of m1mac, which is silent and still listed in etcd. */
function resetFirstNode(task: PowerTask, exitCode: number, patch: Partial<RunPlan> = {}) {
  const run = drive(powerPlan(task, patch));
  run.toQuestion();
  run.confirm();
  run.end(exit(exitCode), 'not known');
  run.see({ ...silent, member: 'behind' });
  return run.state();
}

const forced = { ...reset, graceful: false } as PowerTask;
const removal =
  'The etcd member of m1mac stays. Remove it from another control plane: talosctl etcd remove-member 0000000000000001 (e, then x).';

it('says how to remove a member that a graceful reset has left behind', () => {
  expect(listFollowUpSteps(resetFirstNode(reset, 0))).toEqual([removal]);
});

it('makes a step conditional if talosctl has not reported the wipe', () => {
  const afterwards = [{ address: '10.0.0.3', words: 'Delete its Node.' }];
  expect(listFollowUpSteps(resetFirstNode(forced, 1, { afterwards }))).toEqual([
    'This applies only if m1mac was wiped, so check that first. Delete its Node.',
  ]);
});

it('does not call the cluster gone before its last control plane is reset, and names what the others have left', () => {
  const nodes = powerPlan(forced).nodes.map((node) =>
    node.name === 'intel' ? { ...node, confirmation: 'cluster' as const } : node,
  );
  const afterwards = [{ address: null, words: 'The cluster is gone.' }];
  expect(listFollowUpSteps(resetFirstNode(forced, 0, { nodes, afterwards }))).toEqual([
    removal,
    'The Node object m1mac stays in Kubernetes. Delete it: kubectl delete node m1mac, or D in the node list.',
  ]);
});

it('does not blame others for the cordon that Talos has set in an unfinished reset', () => {
  const state = resetFirstNode(reset, 1);
  const lifted = { ...state, step: state.step && { ...state.step, isCordonLifted: true } };
  expect(describeOtherCordons(lifted, [{ address: '10.0.0.3', name: 'm1mac' }], [])).toEqual([
    'm1mac is cordoned, by this run: kubectl uncordon m1mac',
  ]);
});
