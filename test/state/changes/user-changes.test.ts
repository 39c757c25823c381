import { describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { ActionState } from '../../../source/domain/actions/types.ts';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type { RunState, RunTask } from '../../../source/domain/run/types.ts';
import { trackUserChanges } from '../../../source/state/changes/user-changes.ts';
import { fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';

const m1mac = '192.168.1.103';
const intel = '192.168.1.102';

function openLab(task: RunTask = { kind: 'upgrade' }) {
  const { store } = fakeRun();
  const clock = { now: 0 };
  const own = trackUserChanges({ run: store, actions: null, now: () => clock.now });
  const { state } = initRunState({ ...homelabPlan, task });
  const [first, ...others] = state.nodes;
  if (!first) throw new Error('the plan has no node');
  const started: RunState = { ...state, phase: 'working', nodes: [{ ...first, starts: 1 }, ...others] };
  const show = (next: RunState) => store.setState({ kind: 'ours', run: progressOf(next) }, true);
  return { own, clock, started, show };
}

describe('a user action on a node', () => {
  it('defers change reports for that node and etcd until a minute after it ends', () => {
    const { own, clock, started, show } = openLab();
    expect(own.decideReport(m1mac)).toBeNull();
    show(started);
    clock.now = 600_000;
    expect([m1mac, null, intel].map(own.decideReport)).toEqual(['wait', 'wait', null]);
    show({ ...started, at: 1 });
    clock.now += 59_000;
    expect(own.decideReport(m1mac)).toBe('wait');
    clock.now += 1000;
    expect([m1mac, null].map(own.decideReport)).toEqual([null, null]);
  });

  it('drops those change reports if it is a shutdown', () => {
    const { own, started, show } = openLab({ kind: 'shutdown', force: false, overrides: [] });
    show(started);
    expect([m1mac, null, intel].map(own.decideReport)).toEqual(['drop', 'drop', null]);
  });

  it('also defers change reports if it is a service restart', () => {
    const state = {
      plan: { steps: [{ address: intel, about: null }] },
      at: 0,
      progress: [{ state: 'working' }],
      isOver: false,
    } as unknown as ActionState;
    const actions = createStore<ActionState | null>()(() => null);
    const own = trackUserChanges({ run: fakeRun().store, actions, now: () => 0 });
    actions.setState(state, true);
    expect(own.decideReport(intel)).toBe('wait');
  });
});
