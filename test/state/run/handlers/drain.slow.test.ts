import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RunPlanNode, StepAttempt } from '../../../../source/domain/run/types.ts';
import { createMemoryRecord } from '../../../../source/state/drain/change-keeper.ts';
import type { HandlerOptions } from '../../../../source/state/run/effect-handlers.ts';
import { before } from '../../../domain/run/run-lab.ts';
import { withoutInstall } from '../../../helpers/drain-callbacks.ts';
import { permit } from '../../../helpers/gate.ts';
import { passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

/** Drains the first node before its new kubelet. */
async function drain(evictPods: HandlerOptions['evictPods'], cordoned = false) {
  const lab = await startHandlerLab({ evictPods });
  const begun = lab.begin({
    task: {
      kind: 'apply',
      source: 'upgrade',
      trial: 300,
      kubernetes: true,
      upgrade: { to: 'v1.35.8', part: 'kubelet', drain: true },
      overrides: [],
    },
  });
  const state = {
    ...begun,
    nodes: begun.nodes.map((node) => ({ ...node, before: { ...before, cordoned } })),
  };
  const [node] = state.plan.nodes;
  if (!node) throw new Error('no node');
  const reason = await passUntil(
    lab.handlers.drain(
      state,
      node,
      {
        permit,
        record: createMemoryRecord(),
        notify: lab.notify,
        warn: () => {},
        blocker: async () => null,
        ...withoutInstall,
        awaitMoved: async () => null,
      },
      new AbortController().signal,
    ),
    1000,
  );
  return { reason, cordons: lab.setCordon.mock.calls.map(([, , isCordoned]) => isCordoned) };
}

it('a node stays cordoned for its step once its pods are gone', async () => {
  const left = [[{ pod: 'default/web-1', uid: '1', refusal: null }], []];
  expect(await drain(async () => left.shift() ?? [])).toEqual({ reason: null, cordons: [true] });
});

it('a pod that cannot be evicted keeps the step from starting', async () => {
  const { reason, cordons } = await drain(async () => [{ pod: 'default/db-0', uid: '1', refusal: 'its budget' }]);
  expect(reason).toMatch(/not drained after 5 min: .*default\/db-0 cannot be evicted: its budget$/);
  expect(cordons).toEqual([true]);
});

it('a node that the user has cordoned is drained too', async () => {
  const { reason, cordons } = await drain(async () => [{ pod: 'default/db-0', uid: '1', refusal: 'its budget' }], true);
  expect(reason).toContain('default/db-0 cannot be evicted');
  expect(cordons).toEqual([true]);
});

describe('a drain with a forecast', () => {
  const forecast = (
    [
      ['db', 'down', 'stays'],
      ['wiki', 'restarts elsewhere', 'moves'],
      ['web', 'keeps running', 'moves'],
    ] as const
  ).map(([name, outcome, fate]) => ({ key: name, outcome, reason: null, pods: [{ name: `shop/${name}`, fate }] }));

  /** Lists the evictions and the waits. Each evicted pod comes back with another uid. */
  async function drainFor(command: readonly string[], objection: string | null = null) {
    const steps: string[] = [];
    const pods = ['db', 'wiki', 'web'].map((name) => ({
      namespace: 'shop',
      name,
      uid: '1',
      controller: 'StatefulSet',
      isTerminating: false,
    }));
    const lab = await startHandlerLab({
      evictPods: async (_access, _node, _before, select) =>
        (select?.(pods) ?? []).map((pod) => {
          steps.push(pod.name);
          Object.assign(pod, { uid: `${pod.uid}1` });
          return { pod: pod.name, uid: '1', refusal: null };
        }),
    });
    const begun = lab.begin();
    const node = begun.plan.nodes[0] as RunPlanNode;
    const state = {
      ...begun,
      step: { action: command[0], command: { ...node.command, command } } as StepAttempt,
      nodes: begun.nodes.map((one) => ({ ...one, before: { ...before, isDrainedFirst: true, forecast } })),
    };
    async function awaitMoved(isAll: boolean) {
      steps.push(isAll ? 'wait for all' : 'wait');
      return objection;
    }
    const callbacks = {
      permit,
      record: createMemoryRecord(),
      notify: lab.notify,
      warn: () => {},
      blocker: async () => null,
      ...withoutInstall,
      awaitMoved,
    };
    const reason = await passUntil(lab.handlers.drain(state, node, callbacks, new AbortController().signal), 1000);
    return [...steps, reason];
  }

  it('evicts each pod once, and what cannot move after the others run', async () => {
    expect(await drainFor(['upgrade', '--wait'])).toEqual(['web', 'wait', 'wiki', 'wait for all', 'db', null]);
  });

  it('leaves what cannot move to a talosctl that installs first', async () => {
    const command = ['upgrade', '--progress', 'plain', '--drain-timeout', '300s'];
    expect(await drainFor(command)).toEqual(['web', 'wait', 'wiki', 'wait for all', null]);
  });

  it('touches no single replica if a spare one does not start', async () => {
    expect(await drainFor(['upgrade', '--wait'], 'web crashes')).toEqual(['web', 'wait', 'intel: web crashes']);
  });
});
