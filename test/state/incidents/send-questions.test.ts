import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { initRunState } from '../../../source/domain/run/machine/state-machine.ts';
import type { RunPhase, RunState } from '../../../source/domain/run/types.ts';
import { remindOfUnansweredQuestions } from '../../../source/state/incidents/send-questions.ts';
import { fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';

beforeEach(() => vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => vi.useRealTimers());

function openLab(failureCount = 0) {
  const { store } = fakeRun();
  const reported: string[] = [];
  let typedAt = 0;
  remindOfUnansweredQuestions({
    run: store,
    awayMs: () => Date.now() - typedAt,
    timeoutMs: 10_000,
    send: async (text) => reported.push(text) > failureCount,
  });
  const { state } = initRunState(homelabPlan);
  return {
    told: reported,
    show: (phase: RunPhase, patch: Partial<RunState> = {}) =>
      store.setState({ kind: 'ours', run: progressOf({ ...state, phase, ...patch }) }, true),
    type() {
      typedAt = Date.now();
    },
  };
}

it('notifies once about a pending confirmation', () => {
  const { show, told: reported } = openLab();
  show('confirming');
  vi.advanceTimersByTime(9000);
  show('confirming', { ticket: 7 });
  expect(reported).toEqual([]);
  vi.advanceTimersByTime(600_000);
  expect(reported).toEqual(['upgrade of m1mac waits for your confirmation']);
});

it('does not notify while the user is typing an answer', () => {
  const { show, told: reported, type } = openLab();
  show('confirming');
  vi.advanceTimersByTime(8000);
  type();
  vi.advanceTimersByTime(9000);
  expect(reported).toEqual([]);
  show('working');
  vi.advanceTimersByTime(600_000);
  expect(reported).toEqual([]);
});

it('notifies once the user stops typing without finishing the answer', () => {
  const { show, told: reported, type } = openLab();
  show('failed');
  vi.advanceTimersByTime(8000);
  type();
  vi.advanceTimersByTime(10_000);
  expect(reported).toEqual(['upgrade of m1mac failed; choose what to do next']);
});

it('tries again with growing pauses until the question is delivered', async () => {
  const { show, told } = openLab(2);
  show('failed');
  await vi.advanceTimersByTimeAsync(39_000);
  expect(told).toHaveLength(2);
  await vi.advanceTimersByTimeAsync(600_000);
  expect(told).toHaveLength(3);
});

it('gives up a question that was answered meanwhile', async () => {
  const { show, told } = openLab(9);
  show('failed');
  await vi.advanceTimersByTimeAsync(11_000);
  show('working');
  await vi.advanceTimersByTimeAsync(600_000);
  expect(told).toHaveLength(1);
});
