import { expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { RunPhase } from '../../../source/domain/run/types.ts';
import { stayAwakeDuringSteps } from '../../../source/program/run/stay-awake.ts';
import type { RunView } from '../../../source/state/run/run-view.ts';

it('holds one inhibitor while a step of our own run works', () => {
  const runner = createStore<RunView>(() => ({ kind: 'none' }));
  const release = vi.fn();
  const hold = vi.fn(() => release);
  const stop = stayAwakeDuringSteps(runner, hold);
  function countHeld(phase: RunPhase, kind = 'ours'): number {
    runner.setState({ kind, run: { state: { phase } } } as RunView, true);
    return hold.mock.calls.length - release.mock.calls.length;
  }
  expect(countHeld('working', 'theirs')).toBe(0);
  const phases = ['confirming', 'working', 'working', 'between', 'working', 'failed', 'working'] as const;
  expect(phases.map((phase) => countHeld(phase))).toEqual([0, 1, 1, 0, 1, 0, 1]);
  stop();
  expect(countHeld('working')).toBe(0);
});
