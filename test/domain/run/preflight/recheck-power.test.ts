import { describe, expect, it } from 'vitest';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { buildPowerPlan } from '../../../../source/domain/power/make-power-plan.ts';
import type { PowerOverride, PowerTask } from '../../../../source/domain/power/types.ts';
import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { buildPowerRunPlan } from '../../../../source/domain/run/plan-run.ts';
import { recheckStep } from '../../../../source/domain/run/preflight/recheck.ts';
import type { RecheckResult } from '../../../../source/domain/run/preflight/recheck-repair.ts';
import type { RunNodeState } from '../../../../source/domain/run/types.ts';
import { controlPlanes, type InputOptions, makeInput, workers } from '../../../helpers/plans.ts';
import { reboot, reset, shutdown } from '../power-lab.ts';
import { before, silent } from '../run-lab.ts';
import { nodeNamed, options } from './recheck-lab.ts';

const unavailable = { kind: 'unavailable' as const, message: 'no route to host', hint: null };

interface Scene {
  readonly task: PowerTask;
  readonly addresses: readonly string[];
  readonly overrides?: readonly PowerOverride[];
  readonly began: InputOptions;
  readonly now?: InputOptions;
  readonly name: string;
  /** By name: what has happened to nodes of the run. */
  readonly states?: Readonly<Record<string, Partial<RunNodeState>>>;
}

function recheckOf({ task, addresses, overrides = [], began, now = began, name, states = {} }: Scene): RecheckResult {
  const input = makeInput(began);
  const page = buildPowerPlan(input, { task, addresses, overrides });
  const plan = buildPowerRunPlan(page, input, options);
  if (!plan) throw new Error(`no run: ${JSON.stringify(page.checks.filter(({ status }) => status !== 'passed'))}`);
  const { state } = initRunState(plan);
  const nodes = state.nodes.map((own, index) => ({ ...own, ...states[plan.nodes[index]?.name ?? ''] }));
  const run = { ...state, nodes, at: plan.nodes.indexOf(nodeNamed(plan, name)) };
  return recheckStep(run, task.kind, makeInput(now), 'boot-1');
}

/** What was read of them once is left; now they do not answer. */
function away(nodes: readonly NodeRecord[], ...names: readonly string[]): readonly NodeRecord[] {
  return nodes.map((node) => {
    const { hostname, etcdStatus } = node.facts;
    if (hostname.status !== 'ok' || !names.includes(hostname.value)) return node;
    const stale =
      etcdStatus.status === 'ok' ? { ...etcdStatus, status: 'stale' as const, error: unavailable } : etcdStatus;
    return {
      ...node,
      contact: { state: 'failing' as const, failures: 3, error: unavailable, since: 0 },
      facts: { ...node.facts, etcdStatus: stale },
    };
  });
}

const memberId = (index: number) => `c${index}`.padStart(16, '0');
const wasShutDown = (index: number): Partial<RunNodeState> => ({
  state: 'done',
  starts: 1,
  confirmations: 1,
  condition: 'shut down',
  before: { ...before, memberId: memberId(index) },
  observation: silent,
});

describe('the recheck while data is still loading', () => {
  it('blocks until every control plane has reported its etcd status', () => {
    const began = { nodes: controlPlanes(3) };
    const unread = controlPlanes(3).map((node, index) =>
      index === 2 ? { ...node, facts: { ...node.facts, etcdStatus: { status: 'loading' as const } } } : node,
    );
    const scene = { task: reboot, addresses: ['10.0.0.2'], began, name: 'cp-2' };
    expect(recheckOf(scene).blocked).toEqual([]);
    expect(recheckOf({ ...scene, now: { nodes: unread } }).blocked).toEqual(['still reading etcd status and members']);
  });

  it('warns instead of waiting if Kubernetes has not responded', () => {
    const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
    const now = { nodes: controlPlanes(3), cluster: { kubernetes: { status: 'loading' as const } } };
    const { blocked, found } = recheckOf({ ...scene, now });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('its pods are unknown, because Kubernetes has not responded yet');
  });

  it('blocks a node whose last request failed', () => {
    const nodes = controlPlanes(3).map((node, index) =>
      index === 1
        ? { ...node, contact: { state: 'failing' as const, failures: 1, error: unavailable, since: 0 } }
        : node,
    );
    const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
    expect(recheckOf({ ...scene, now: { nodes } }).blocked).toEqual(['still reading cp-2']);
  });
});

it('lists the effects on the node separately from what stays available', () => {
  const scene = { task: reset, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
  const { found } = recheckOf(scene);
  expect(found?.does).toContain('This cannot be undone.');
  // Its member leaves etcd, so "2 of 3" would be wrong.
  expect(found?.meanwhile).toEqual([]);
  const forced = recheckOf({ ...scene, task: { ...reset, graceful: false } as typeof reset });
  expect(forced.found?.meanwhile).toEqual(['etcd keeps quorum (2 of 3), with none to spare']);
});

describe('when shutting down all nodes, the recheck', () => {
  const nodes = [...controlPlanes(3), ...workers(1)];
  const addresses = nodes.map(({ address }) => address);
  const breakQuorum: PowerOverride = { check: 'quorum', address: '10.0.0.3' };
  const scene = { task: shutdown, addresses, overrides: [breakQuorum], began: { nodes } };

  it('allows the second control plane if the quorum loss was overridden in the plan', () => {
    const states = {
      'w-1': { ...wasShutDown(9), before: { ...before, memberId: null } },
      'cp-2': wasShutDown(2),
    };
    const now = { nodes: away(nodes, 'w-1', 'cp-2') };
    const { blocked, found } = recheckOf({ ...scene, now, states, name: 'cp-3' });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('etcd would have no quorum without cp-3: 1 of 3 members healthy, 2 needed');
  });

  it('allows the last control plane even though etcd has no leader or member list', () => {
    const left = away(nodes, 'w-1', 'cp-2', 'cp-3').map((node) => {
      const { etcdStatus } = node.facts;
      return node.address === '10.0.0.1' && etcdStatus.status === 'ok'
        ? {
            ...node,
            facts: {
              ...node.facts,
              etcdStatus: { ...etcdStatus, value: { ...etcdStatus.value, leaderId: null } },
            },
          }
        : node;
    });
    const states = { 'cp-2': wasShutDown(2), 'cp-3': wasShutDown(3) };
    expect(recheckOf({ ...scene, now: { nodes: left }, states, name: 'cp-1' }).blocked).toEqual([]);
    const etcd = summarizeEtcd(left, { status: 'failed', error: unavailable, at: 0 });
    expect(recheckOf({ ...scene, now: { nodes: left, etcd }, states, name: 'cp-1' }).blocked).toEqual([]);
  });

  it('still blocks if a member went down for another reason', () => {
    const now = { nodes: away(nodes, 'cp-1') };
    const { blocked } = recheckOf({ ...scene, now, name: 'cp-2' });
    expect(blocked.join()).toContain('etcd member cp-1 is not responding');
    expect(blocked.join()).toContain('etcd would have no quorum without cp-2');
  });

  it('does not count a skipped node that stayed up as shut down', () => {
    const states = {
      'cp-2': { ...wasShutDown(2), state: 'skipped' as const, condition: 'untouched' as const },
    };
    const now = { nodes: away(nodes, 'cp-1') };
    const one = { ...scene, overrides: [breakQuorum] };
    expect(recheckOf({ ...one, now, states, name: 'cp-3' }).blocked.join()).toContain(
      'etcd member cp-1 is not responding',
    );
  });
});

describe('when resetting control planes one by one, the recheck', () => {
  const nodes = controlPlanes(3);
  const scene = { task: reset, addresses: ['10.0.0.2'], began: { nodes }, name: 'cp-2' };

  it('blocks a node that has become the last control plane since planning', () => {
    const now = { nodes: nodes.filter(({ address }) => address === '10.0.0.2') };
    expect(recheckOf({ ...scene, now }).blocked.join()).toContain('cp-2 is now the last control plane');
  });

  it('counts a member that failed to leave etcd', () => {
    const both = { ...scene, addresses: ['10.0.0.2', '10.0.0.3'], name: 'cp-3' };
    const stays: Partial<RunNodeState> = { ...wasShutDown(2), state: 'skipped', condition: 'not well' };
    const now = { nodes: away(nodes, 'cp-2') };
    expect(recheckOf({ ...both, now, states: { 'cp-2': stays } }).blocked.join()).toContain(
      'etcd would have no quorum without cp-3',
    );
  });

  it('allows the last of three even though the earlier resets made the member list unreadable', () => {
    const hard = { ...reset, graceful: false } as PowerTask;
    const all = nodes.map(({ address }) => address);
    const overrides: readonly PowerOverride[] = [{ check: 'quorum', address: '10.0.0.3' }];
    const left = away(nodes, 'cp-2', 'cp-3');
    const states = { 'cp-2': wasShutDown(2), 'cp-3': wasShutDown(3) };
    const etcd = summarizeEtcd(left, { status: 'failed', error: unavailable, at: 0 });
    const at = { task: hard, addresses: all, overrides, began: { nodes }, name: 'cp-1' };
    expect(recheckOf({ ...at, now: { nodes: left, etcd }, states }).blocked).toEqual([]);
  });
});

it('blocks if the etcd member list can no longer be read', () => {
  const nodes = controlPlanes(3);
  const etcd = summarizeEtcd(nodes, { status: 'failed', error: unavailable, at: 0 });
  const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes }, name: 'cp-2' };
  expect(recheckOf({ ...scene, now: { nodes, etcd } }).blocked.join()).toContain('the etcd member list is unknown');
});
