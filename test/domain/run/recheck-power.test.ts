import { describe, expect, it } from 'vitest';
import { summarizeEtcd } from '../../../source/domain/etcd.ts';
import type { NodeRecord } from '../../../source/domain/node.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerOverride, PowerTask } from '../../../source/domain/power/types.ts';
import { buildPowerRunPlan } from '../../../source/domain/run/plan-run.ts';
import { recheckStep } from '../../../source/domain/run/recheck.ts';
import type { RecheckResult } from '../../../source/domain/run/recheck-power.ts';
import { initRunState } from '../../../source/domain/run/state-machine.ts';
import type { RunNodeState } from '../../../source/domain/run/types.ts';
import { controlPlanes, type InputOptions, makeInput, workers } from '../../helpers/plans.ts';
import { reboot, reset, shutdown } from './power-lab.ts';
import { nodeNamed, options } from './recheck-lab.ts';
import { before, silent } from './run-lab.ts';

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

describe('what was not read yet has not passed', () => {
  it('blocks while a control plane may still tell its etcd for the first time', () => {
    const began = { nodes: controlPlanes(3) };
    const unread = controlPlanes(3).map((node, index) =>
      index === 2 ? { ...node, facts: { ...node.facts, etcdStatus: { status: 'loading' as const } } } : node,
    );
    const scene = { task: reboot, addresses: ['10.0.0.2'], began, name: 'cp-2' };
    expect(recheckOf(scene).blocked).toEqual([]);
    expect(recheckOf({ ...scene, now: { nodes: unread } }).blocked).toEqual(['still reading etcd status and members']);
  });

  it('does not wait for a Kubernetes that tells nothing', () => {
    const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
    const now = { nodes: controlPlanes(3), cluster: { kubernetes: { status: 'loading' as const } } };
    const { blocked, found } = recheckOf({ ...scene, now });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('its pods are unknown, because Kubernetes has not responded yet');
  });

  it('blocks a node that did not answer just now', () => {
    const nodes = controlPlanes(3).map((node, index) =>
      index === 1
        ? { ...node, contact: { state: 'failing' as const, failures: 1, error: unavailable, since: 0 } }
        : node,
    );
    const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
    expect(recheckOf({ ...scene, now: { nodes } }).blocked).toEqual(['still reading cp-2']);
  });
});

it('tells what happens to the node apart from what stays up meanwhile', () => {
  const scene = { task: reset, addresses: ['10.0.0.2'], began: { nodes: controlPlanes(3) }, name: 'cp-2' };
  const { found } = recheckOf(scene);
  expect(found?.does).toContain('This cannot be undone.');
  expect(found?.meanwhile).toEqual(['etcd 2/3, can lose 0', '2 of 3 control planes']);
});

describe('all nodes are to be shut down', () => {
  const nodes = [...controlPlanes(3), ...workers(1)];
  const addresses = nodes.map(({ address }) => address);
  const breakQuorum: PowerOverride = { check: 'quorum', address: '10.0.0.3' };
  const scene = { task: shutdown, addresses, overrides: [breakQuorum], began: { nodes } };

  it('the second control plane goes, for what the first has left was known when it was overridden', () => {
    const states = {
      'w-1': { ...wasShutDown(9), before: { ...before, memberId: null } },
      'cp-2': wasShutDown(2),
    };
    const now = { nodes: away(nodes, 'w-1', 'cp-2') };
    const { blocked, found } = recheckOf({ ...scene, now, states, name: 'cp-3' });
    expect(blocked).toEqual([]);
    expect(found?.warnings).toContain('etcd would have no quorum without cp-3: 1 of 3 members healthy, 2 needed');
  });

  it('the last one goes, although etcd stands still and tells nothing', () => {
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

  it('a member that was lost otherwise stands in the way all the same', () => {
    const now = { nodes: away(nodes, 'cp-1') };
    const { blocked } = recheckOf({ ...scene, now, name: 'cp-2' });
    expect(blocked.join()).toContain('etcd member cp-1 is not responding');
    expect(blocked.join()).toContain('etcd would have no quorum without cp-2');
  });

  it('one that was confirmed and stayed up is no member that is away', () => {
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

describe('control planes that are reset one after another', () => {
  const nodes = controlPlanes(3);
  const scene = { task: reset, addresses: ['10.0.0.2'], began: { nodes }, name: 'cp-2' };

  it('blocks what has become the last one since, until the name of the cluster is asked for', () => {
    const now = { nodes: nodes.filter(({ address }) => address === '10.0.0.2') };
    expect(recheckOf({ ...scene, now }).blocked.join()).toContain('cp-2 is now the last control plane');
  });

  it('counts a member that has not left, although it was to leave', () => {
    const both = { ...scene, addresses: ['10.0.0.2', '10.0.0.3'], name: 'cp-3' };
    const stays: Partial<RunNodeState> = { ...wasShutDown(2), state: 'skipped', condition: 'not well' };
    const now = { nodes: away(nodes, 'cp-2') };
    expect(recheckOf({ ...both, now, states: { 'cp-2': stays } }).blocked.join()).toContain(
      'etcd would have no quorum without cp-3',
    );
  });

  it('the third of three has no others left: a list that cannot be read is what the run has made', () => {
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

it('needs a list of members that is read now', () => {
  const nodes = controlPlanes(3);
  const etcd = summarizeEtcd(nodes, { status: 'failed', error: unavailable, at: 0 });
  const scene = { task: reboot, addresses: ['10.0.0.2'], began: { nodes }, name: 'cp-2' };
  expect(recheckOf({ ...scene, now: { nodes, etcd } }).blocked.join()).toContain('the etcd member list is unknown');
});
