import { onTestFinished, vi } from 'vitest';
import type { RunEvent, RunState } from '../../../source/domain/run/types.ts';
import { createBackgroundTasks, type EffectContext } from '../../../source/state/run/effect-context.ts';
import type { EffectHandlers } from '../../../source/state/run/effect-handlers.ts';

export const never = new AbortController().signal;
export const passSeconds = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);

/** The clock starts at 0, and runs only in `passSeconds`. */
export function stopClock(): void {
  vi.useFakeTimers({ now: 0, toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
}

/** Returns the result and its second, or "pending" after a minute. */
export async function timeResult<T>(work: Promise<T>): Promise<readonly [T, number] | 'pending'> {
  const passing = passSeconds(60).then(() => 'pending' as const);
  return Promise.race([work.then((result) => [result, Date.now() / 1000] as const), passing]).finally(() => passing);
}

/** Gives one value for each call, and then repeats the last. An error is thrown. */
export const inTurn = <T>(...values: readonly (T | Error)[]) => {
  let calls = 0;
  return async (): Promise<T> => {
    const value = values[Math.min(calls++, values.length - 1)];
    if (value instanceof Error) throw value;
    return value as T;
  };
};

/** What the effects of a run work with, without a cluster or a state machine. It polls every 5 s, for 30 s. */
export function openContext(first: RunState, handlers: Partial<EffectHandlers> = {}, stepHandler: object = {}) {
  stopClock();
  let run = first;
  const events = [] as RunEvent[];
  const messages = [] as string[];
  const tasks = createBackgroundTasks();
  const showMessage = (text: string) => void messages.push(text);
  const context = {
    ...{ tasks, stepHandler, showMessage, state: () => run, dispatch: (event: RunEvent) => events.push(event) },
    tools: {
      handlers,
      now: () => Date.now(),
      limits: { jobWait: 0, members: 5000, patience: 30_000, question: 120_000 },
    },
    reporter: () => ({ notify: showMessage, done() {} }),
  } as unknown as EffectContext;
  function change(patch: Partial<RunState>): void {
    run = { ...run, ...patch };
    tasks.abortStale(run);
  }
  return { context, events, messages, change };
}
