import { describe, expect, it } from 'vitest';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { findLastingBlockers, findNodeBlockers } from '../../../../source/domain/run/drain/storage-wait.ts';
import type { RunPlan } from '../../../../source/domain/run/types.ts';
import type { StorageReading } from '../../../../source/domain/storage/types.ts';
import { ok } from '../../../helpers/nodes.ts';
import { controlPlanes, type InputOptions } from '../../../helpers/plans.ts';
import { acceptedWith, degraded, lastCopy, vault } from '../../../state/run/storage-world.ts';
import { apply, beforeApply, has } from '../apply-lab.ts';
import { powerPlan, reboot, reset, rollback, shutdown } from '../power-lab.ts';
import { recheckOf } from '../preflight/recheck-lab.ts';
import { type Drive, drive, exit, runPlan, upgraded } from '../run-lab.ts';

const storage = acceptedWith(vault());
const isWaiting = (run: Drive): boolean => run.effects().some(({ type }) => type === 'await storage');
const pass = (run: Drive) => run.send({ type: 'storage whole', ticket: run.state().ticket });

function prepared(plan: RunPlan): Drive {
  const run = drive({ ...plan, ...storage });
  run.send({ type: 'prepared', problems: [], snapshot: null, ticket: run.state().ticket });
  return run;
}

const atFirstNode = (plan: RunPlan): boolean => prepared(plan).state().phase === 'between';

const kubelet = (drain: boolean): PowerTask => ({
  ...apply,
  upgrade: { to: 'v1.36.3', part: 'kubelet', drain },
});

describe('the wait for storage', () => {
  it.each([
    ['a reboot', reboot, true],
    ['a rollback', rollback, true],
    ['a reset', reset, true],
    ['a kubelet upgrade with a drain', kubelet(true), true],
    ['a kubelet upgrade without one', kubelet(false), false],
    ['an apply', apply, false],
    ['a shutdown', shutdown, false],
  ] as const)('depends on the task: %s', (_, task, waits) => {
    expect(atFirstNode(powerPlan(task))).toBe(waits);
  });

  it('is skipped when the whole cluster is reset', () => {
    const plan = powerPlan(reset);
    const nodes = plan.nodes.map((node) => ({ ...node, confirmation: 'cluster' as const }));
    expect(atFirstNode({ ...plan, nodes })).toBe(false);
  });

  it('applies to the reboot for a staged configuration', () => {
    const run = prepared(powerPlan(apply));
    run.toQuestion(beforeApply('staged'));
    run.confirm();
    run.end(exit(0), 'not known');
    run.see(has('old', 'new'));
    expect([run.state().action, isWaiting(run)]).toEqual(['reboot', true]);
  });

  it('is repeated when a paused run continues', () => {
    const run = prepared(runPlan());
    pass(run);
    run.send({ type: 'paused' });
    run.send({ type: 'continued' });
    expect(isWaiting(run)).toBe(true);
  });
});

describe('storage blockers', () => {
  const keys = (run: Drive, ...readings: StorageReading[]) =>
    findNodeBlockers(run.state(), { readings, node: 'm1mac' }).map(({ key }) => key);

  it('include a storage system that is unreadable or no longer listed', () => {
    const run = prepared(runPlan());
    expect(keys(run, { id: 'vault', title: 'Vault', problem: 'forbidden' })).toEqual(['vault unreadable']);
    expect(keys(run)).toEqual(['vault unreadable']);
  });

  it('include a drain hazard only if the node is drained', () => {
    const reading = vault({ hazards: [{ ...lastCopy('a', 'm1mac'), when: 'drain' }] });
    expect(keys(prepared(runPlan()), reading)).toHaveLength(1);
    expect(keys(prepared(powerPlan(reboot)), reading)).toEqual([]);
  });

  it("include only the node's own hazards before a repair", () => {
    const run = prepared(runPlan());
    pass(run);
    run.toQuestion();
    run.confirm();
    run.end(exit(0), 'yes');
    run.see({ ...upgraded, servicesDown: ['kubelet'] });
    run.timeIsUp();
    run.choose('rollback');
    expect(isWaiting(run)).toBe(true);
    const hazards = [lastCopy('b', 'm1mac')];
    expect(keys(run, vault({ damages: [degraded('a')], absentNodes: ['m1mac'], hazards }))).toEqual([
      'vault/last/b on m1mac',
    ]);
    expect(findNodeBlockers(run.state(), { problem: 'connection refused' })).toEqual([]);
  });
});

describe('the check before a node', () => {
  const nodes = controlPlanes(3);
  /** The budget `db/primary` holds a pod on this node. */
  function cluster(reading: StorageReading, primary = 'cp-1'): InputOptions {
    const kubernetes = ok({
      nodes: ['cp-1', 'cp-2', 'cp-3'].map((name) => ({ name, cordoned: false, ready: true })),
      evictable: { [primary]: 1 },
      blocked: [{ node: primary, pod: 'db/shop-1', budget: 'db/primary' }],
      storage: [reading],
    });
    return { nodes, cluster: { kubernetes } };
  }
  const lifted = { liftedBudgets: ['db/primary'] };
  const began = cluster(vault(lifted));

  it.each([
    ['a rebuild', vault({ ...lifted, damages: [degraded('a')], hazards: [lastCopy('a', 'cp-2')] })],
    ['a primary that has moved to it', vault(lifted)],
    ['a budget that holds during a rebuild', vault({ healingBudgets: ['db/primary'] })],
    ['a system that cannot be read', { id: 'vault', title: 'Vault', problem: 'forbidden' }],
  ])('does not stop the run for %s', (_, reading) => {
    expect(recheckOf({ began, now: cluster(reading, 'cp-2') }).blocked).toEqual([]);
  });

  it('still stops the run for a disruption budget that the storage system does not manage', () => {
    const { blocked } = recheckOf({ began, now: cluster(vault(), 'cp-2') });
    expect(blocked.join()).toContain('db/primary');
  });
});

it.each([
  ['gate failed', [degraded('photos')], 1],
  ['gate failed', [], 0],
  ['paused', [degraded('photos')], 0],
] as const)('a rebuild blocks going on only after the wait for it has stalled: %s, %#', (type, damages, count) => {
  const run = prepared(runPlan());
  const stopped = run.send({ type, reason: 'no progress', ticket: run.state().ticket }).state;
  const next = run.send({ type: 'continued' }).state;
  expect(findLastingBlockers(stopped, next, { readings: [vault({ damages })], node: 'm1mac' })).toHaveLength(count);
  expect(next.storage?.isStalled).toBeFalsy();
});
