import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { HandlerOptions } from '../../../../source/state/run/effect-handlers.ts';
import { before } from '../../../domain/run/run-lab.ts';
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
      { notify: lab.notify, warn: () => {}, blocker: async () => null },
      new AbortController().signal,
    ),
    1000,
  );
  return { reason, cordons: lab.setCordon.mock.calls.map(([, , isCordoned]) => isCordoned) };
}

it('a node stays cordoned for its step once its pods are gone', async () => {
  const left = [[{ pod: 'default/web-1', refusal: null }], []];
  expect(await drain(async () => left.shift() ?? [])).toEqual({ reason: null, cordons: [true] });
});

it('a pod that cannot be evicted keeps the step from starting', async () => {
  const { reason, cordons } = await drain(async () => [{ pod: 'default/db-0', refusal: 'its budget' }]);
  expect(reason).toMatch(/not drained after 5 min: .*default\/db-0 cannot be evicted: its budget$/);
  expect(cordons).toEqual([true]);
});

it('an already cordoned node is not cordoned again', async () => {
  expect(await drain(async () => [], true)).toEqual({ reason: null, cordons: [] });
});
