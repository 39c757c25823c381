import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../../source/domain/advice/actions.ts';
import { formatMemberRemoval } from '../../../../source/domain/power/after-reset.ts';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { describeOtherCordons } from '../../../../source/domain/run/preflight/leftovers.ts';
import { listFollowUpSteps } from '../../../../source/domain/run/report/follow-ups.ts';
import type { RunNodeState, RunPlan } from '../../../../source/domain/run/types.ts';
import { powerPlan, reset, shutdown } from '../power-lab.ts';
import { before, drive, exit, rolledBack, silent, unchanged } from '../run-lab.ts';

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
const removal = 'The etcd member of m1mac stays. Remove it: talos-tui fix remove-member 0000000000000001 (e, then x).';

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
    'The Node object m1mac stays in Kubernetes. Delete it: talos-tui fix delete-node m1mac, or D in the node list.',
  ]);
});

it('does not blame others for the cordon that Talos has set in an unfinished reset', () => {
  const state = resetFirstNode(reset, 1);
  const lifted = { ...state, step: state.step && { ...state.step, isCordonLifted: true } };
  expect(describeOtherCordons(lifted, [{ address: '10.0.0.3', name: 'm1mac' }], [])).toEqual([
    'm1mac is cordoned, by this run: kubectl uncordon m1mac',
  ]);
});

const inDoubt = 'This applies only if m1mac was wiped, so check that first. ';
const ifListed = `If etcd still lists the old member of m1mac, remove it: ${formatMemberRemoval('0000000000000001', formatUnboundStep)}.`;
const back = { ...rolledBack, member: 'behind' } as const;

function listSteps(task: PowerTask, own: Partial<RunNodeState>, patch: Partial<RunPlan> = {}) {
  const state = resetFirstNode(task, 0, patch);
  return listFollowUpSteps({ ...state, nodes: state.nodes.map((node, at) => (at === 0 ? { ...node, ...own } : node)) });
}

it.each<[string, PowerTask, Partial<RunNodeState>, readonly string[]]>([
  ['is done', reset, { condition: 'reset', observation: { ...silent, member: 'gone' } }, []],
  ['is untouched', reset, { condition: 'untouched' }, []],
  ['has not begun', reset, { starts: 0 }, []],
  ['is away, with an unknown member', reset, { observation: { ...silent, member: 'not known' } }, [ifListed]],
  ['is back, with an unhealthy member', reset, { observation: back }, [ifListed]],
  ['is back, with a healthy member', reset, { observation: rolledBack }, []],
  ['has not rebooted', reset, { observation: unchanged }, [inDoubt + ifListed]],
  ['was not seen again', reset, { observation: null }, [inDoubt + ifListed]],
  ['had no member', reset, { before: { ...before, memberId: null }, observation: back }, []],
  ['was not meant to leave etcd', forced, { observation: back }, []],
  ['keeps its etcd data', { ...reset, labels: ['STATE'] } as PowerTask, { observation: back }, []],
])('advises on the old member of a node that %s', (_, task, own, steps) => {
  expect(listSteps(task, own)).toEqual(steps);
});

it.each([forced, shutdown])('lists only the steps for the cluster and for changed nodes after a $kind', (task) => {
  const afterwards = [null, '10.0.0.3', '10.0.0.2'].map((address) => ({ address, words: `for ${address}` }));
  expect(listSteps(task, {}, { afterwards })).toEqual(['for null', 'for 10.0.0.3']);
  expect(listSteps(task, { condition: 'untouched' }, { afterwards })).toEqual([]);
});

it('calls the cluster gone once its last control plane is reset', () => {
  const nodes = powerPlan(forced).nodes.map((node, at) =>
    at === 0 ? { ...node, confirmation: 'cluster' as const } : node,
  );
  const afterwards = [{ address: null, words: 'The cluster is gone.' }];
  expect(listSteps(forced, {}, { nodes, afterwards })).toEqual(['The cluster is gone.']);
});
