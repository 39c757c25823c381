import { describe, expect, it } from 'vitest';
import type { PowerOverride, PowerTask } from '../../../../source/domain/power/types.ts';
import type { PlanInput } from '../../../../source/domain/preflight/plan.ts';
import type { ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import {
  findApiServerBlocker,
  findQuorumBlocker,
  getNextQuorumRound,
  getQuorumTimeouts,
  getStopOpportunity,
  isMemberListRequired,
  isQuorumLossAccepted,
  isStepStoppingApiServer,
  listNodesTakenDown,
  type QuorumRound,
} from '../../../../source/domain/run/preflight/etcd.ts';
import type { RunNodeState, RunPlanNode, RunState } from '../../../../source/domain/run/types.ts';
import { failingContact } from '../../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../../helpers/plans.ts';
import { powerPlan, reboot, shutdown } from '../power-lab.ts';
import { before, runNode, runPlan } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const first = runNode('cp-1', '10.0.0.1');
const second = runNode('cp-2', '10.0.0.2');
const third = runNode('cp-3', '10.0.0.3');
const worker = runNode('w-1', '10.0.1.1', 'worker');
const nodes = [first, second, third];
const memberId = '00000000000000c1';
const off: Partial<RunNodeState> = {
  state: 'done',
  starts: 1,
  condition: 'shut down',
  before: { ...before, memberId },
};
const planOf = (task: PowerTask, ...overrides: PowerOverride[]) =>
  powerPlan(task, { nodes, task: { ...task, overrides } });
const override = (check: PowerOverride['check'], { address } = second, more = {}) =>
  ({ check, address, ...more }) as PowerOverride;
const without = (...silent: number[]) =>
  makeInput({
    nodes: [...controlPlanes(3), ...workers(1)].map((node, index) =>
      silent.includes(index + 1) ? { ...node, contact: failingContact(4) } : node,
    ),
  });

it.each([
  ['later', 'client-driven', { install: 'running', drain: 'waiting', reboot: 'waiting' }, undefined],
  ['now', 'client-driven', { install: 'running', drain: 'waiting', reboot: 'waiting' }, true],
  ['now', 'client-driven', { install: 'running', reboot: 'waiting' }, false],
  ['now', 'client-driven', { install: 'done', drain: 'running', reboot: 'waiting' }, false],
  ['no', 'client-driven', { reboot: 'running' }, false],
  ['no', 'legacy', { reboot: 'waiting' }, false],
  ['later', null, {}, false],
])('can talosctl be stopped? %s, if it is %s at %j (node empty: %s)', (expected, generation, states, isEmpty) => {
  const steps = Object.entries(states).map(([name, state]) => ({ name, state }));
  expect(getStopOpportunity(generation ? ({ generation, steps } as unknown as ReportedProgress) : null, isEmpty)).toBe(
    expected,
  );
});

it('the loss of quorum is accepted only from the step that has the override', () => {
  const withOverrides = (...overrides: PowerOverride[]) => ({ ...second, task: { ...shutdown, overrides } });
  const plan = powerPlan(shutdown, {
    nodes: [withOverrides(override('etcd')), withOverrides(override('etcd'), override('quorum')), third],
  });
  expect([0, 1, 2].map((at) => isQuorumLossAccepted(runWith(plan, [], { at })))).toEqual([false, true, true]);
  expect(isQuorumLossAccepted(runWith(runPlan()))).toBe(false);
});

describe('a node counts as taken down', () => {
  const { etcd } = without(1);

  it.each<[Partial<RunNodeState>, number]>([
    [{}, 1],
    [{ state: 'skipped' }, 1],
    [{ before: null }, 1],
    [{ state: 'failed' }, 0],
    [{ starts: 0 }, 0],
    [{ condition: 'untouched' }, 0],
  ])('after a shutdown with %j: %i', (patch, count) => {
    expect(listNodesTakenDown(runWith(planOf(shutdown), [{ ...off, ...patch }, {}]), etcd)).toHaveLength(count);
  });

  it('neither after a reboot nor in its own turn', () => {
    expect(listNodesTakenDown(runWith(planOf(reboot), [off, {}]), etcd)).toEqual([]);
    expect(listNodesTakenDown(runWith(planOf(shutdown), [off]), etcd)).toEqual([]);
  });

  it('once, also after the last step and without a list of members', () => {
    const run = runWith(powerPlan(shutdown, { nodes: [first, first, second] }), [off, off, off, {}]);
    expect(listNodesTakenDown(run, { ...etcd, members: null })).toEqual(
      [first, second].map(({ address }) => ({ address, memberId })),
    );
  });

  it('until its member is healthy, with another id or address', () => {
    const moved = powerPlan(shutdown, { nodes: [{ ...first, address: '10.0.0.9' }, second] });
    expect(listNodesTakenDown(runWith(moved, [off, {}]), without().etcd)).toEqual([]);
    expect(listNodesTakenDown(runWith(planOf(shutdown), [{ ...off, before }, {}]), without().etcd)).toEqual([]);
  });
});

it.each([
  ['its quorum', false, override('quorum')],
  ['the quorum of a node that is off', false, override('quorum', first)],
  ['the quorum of a later node', true, override('quorum', third)],
  ['an unknown etcd', false, override('etcd')],
  ['an unknown etcd for another node', true, override('etcd', first)],
  ['one member', true, override('etcd', second, { key: 'etcd-member/1' })],
  ['another check', true, override('api-servers')],
])('after overriding %s, the members must be read: %s', (_, expected, one) => {
  const run = runWith(planOf(shutdown, override('etcd', third), one), [off, {}]);
  expect(isMemberListRequired(run, second, without(1).etcd)).toBe(expected);
});

describe('the last check of the quorum', () => {
  const upgrade = runWith(runPlan({ nodes }));
  const check = (run: RunState, node: RunPlanNode, input: PlanInput, asked = 2, received = 2) =>
    findQuorumBlocker(run, node, input, { asked, received });

  it('blocks any task on a control plane if no other member responds, but not if one does or none was asked', () => {
    const input = { ...without(), etcd: { ...without().etcd, members: null } };
    const rebooting = runWith(planOf(reboot));
    expect(check(rebooting, second, input, 2, 0)).toMatch(/^no other etcd member responds/);
    expect(check(rebooting, second, input, 2, 1)).toBeNull();
    expect(check(rebooting, second, input, 0, 0)).toBeNull();
    expect(check(rebooting, worker, input, 3, 0)).toBeNull();
  });

  it('passes if the others keep it', () => {
    expect(check(upgrade, second, without(2))).toBeNull();
    expect(check(upgrade, worker, without(2))).toBeNull();
  });

  it('names the other members that are missing', () => {
    const input = without();
    const members =
      input.etcd.members?.map((one) => (one.name === 'cp-1' ? one : { ...one, healthy: false, reason: 'is behind' })) ??
      null;
    expect(check(upgrade, second, { ...input, etcd: { ...input.etcd, members } })).toMatch(
      /^cp-3 is behind, so etcd would/,
    );
    expect(check(upgrade, second, makeInput({ nodes: controlPlanes(2) }))).toMatch(/^etcd would have no quorum/);
  });

  it('names a member that has no vote', () => {
    const input = without();
    const members = input.etcd.members?.map((member) => ({ ...member, learner: member.name === 'cp-3' })) ?? null;
    expect(check(upgrade, second, { ...input, etcd: { ...input.etcd, members } })).toMatch(
      /^cp-3 is a learner without a vote, so etcd would/,
    );
  });

  it('blocks a node that has left the cluster', () => {
    expect(check(upgrade, second, makeInput())).toContain('not a node of this cluster');
  });

  it('blocks only the upgrade of a control plane if etcd is unknown', () => {
    const input = { ...without(), etcd: { ...without().etcd, members: null } };
    expect(check(upgrade, second, input)).toEqual(expect.any(String));
    expect(check(upgrade, worker, input)).toBeNull();
    expect(check(runWith(planOf(reboot)), second, input)).toBeNull();
  });
});

describe('the API server', () => {
  const restarting = (pods?: readonly 'control plane'[]) =>
    ({ ...before, configuration: { method: 'staged', from: 'a', to: 'b', pods } }) as const;

  it.each([
    [true, 'reboot', first, before],
    [false, 'reboot', worker, before],
    [true, 'apply', first, restarting(['control plane'])],
    [false, 'keep', first, restarting(['control plane'])],
    [false, 'apply', first, restarting()],
    [false, 'apply', first, before],
    [false, 'apply', first, null],
  ] as const)('stops (%s) in this %s', (expected, action, node, found) => {
    expect(isStepStoppingApiServer(runWith(runPlan(), [{ before: found }], { action }), node)).toBe(expected);
  });

  it.each([
    [true, []],
    [true, [override('api-servers', third)]],
    [true, [override('etcd', second, { key: 'etcd-member/1' })]],
    [false, [override('api-servers')]],
    [false, [override('quorum')]],
  ])('that is the last one blocks (%s) with the overrides %j', (isBlocked, overrides) => {
    const servers = nodes.map(
      (node) => ({ ...node, state: node === third ? 'down' : 'serving', reason: null }) as const,
    );
    const run = runWith(planOf(shutdown, ...overrides), [off, {}]);
    expect(findApiServerBlocker(run, second, without(1).etcd, servers) !== null).toBe(isBlocked);
  });
});

it.each<[QuorumRound, boolean, number, QuorumRound | null]>([
  ['first', false, 30_000, 'first'],
  ['first', true, 20_000, 'second'],
  ['first', true, 20_001, null],
  ['second', true, 0, null],
  ['second', false, 0, 'first'],
])('after a %s round that found a risk: %s in %i ms, the next is %s', (round, isAtRisk, tookMs, next) => {
  expect(getNextQuorumRound(round, isAtRisk, tookMs)).toBe(next);
});

it.each([
  ['first', 8000, 8000, 8000],
  ['first', 8001, 15_000, 20_000],
  ['second', 8001, null, 15_000],
] as const)('a %s round, with reads of up to %i ms, waits %s ms and then %i', (round, patienceMs, together, apart) => {
  expect(getQuorumTimeouts(round, patienceMs)).toEqual({ together, apart });
});
