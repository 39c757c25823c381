import { describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { ActionState } from '../../../source/domain/actions/types.ts';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type { RunState, RunTask } from '../../../source/domain/run/types.ts';
import { trackOwnWork } from '../../../source/state/incidents/own-work.ts';
import { fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';

const m1mac = '192.168.1.103';
const intel = '192.168.1.102';

function openLab(task: RunTask = { kind: 'upgrade' }) {
  const { store } = fakeRun();
  const clock = { now: 0 };
  const own = trackOwnWork({ run: store, actions: null, now: () => clock.now });
  const { state } = initRunState({ ...homelabPlan, task });
  const [first, ...others] = state.nodes;
  if (!first) throw new Error('the plan has no node');
  const started: RunState = { ...state, phase: 'working', nodes: [{ ...first, starts: 1 }, ...others] };
  const show = (next: RunState) => store.setState({ kind: 'ours', run: progressOf(next) }, true);
  return { own, clock, started, show };
}

describe('a user action on a node', () => {
  it('counts for that node and the cluster until a minute after it ends', () => {
    const { own, clock, started, show } = openLab();
    expect(own.find(m1mac)).toBeNull();
    show(started);
    clock.now = 600_000;
    expect([m1mac, null, intel].map(own.find)).toEqual(['passing', 'passing', null]);
    show({ ...started, at: 1 });
    clock.now += 59_000;
    expect(own.find(m1mac)).toBe('passing');
    clock.now += 1000;
    expect([m1mac, null].map(own.find)).toEqual([null, null]);
  });

  it('is lasting if it is a shutdown', () => {
    const { own, started, show } = openLab({ kind: 'shutdown', force: false, overrides: [] });
    show(started);
    expect([m1mac, null, intel].map(own.find)).toEqual(['lasting', 'lasting', null]);
  });

  it('may be a service restart', () => {
    const state = {
      plan: { steps: [{ address: intel, about: null }] },
      at: 0,
      progress: [{ state: 'working' }],
      isOver: false,
    } as unknown as ActionState;
    const actions = createStore<ActionState | null>()(() => null);
    const own = trackOwnWork({ run: fakeRun().store, actions, now: () => 0 });
    actions.setState(state, true);
    expect(own.find(intel)).toBe('passing');
  });
});
