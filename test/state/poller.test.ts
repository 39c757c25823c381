import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createPoller, type PollerOptions } from '../../source/state/poller.ts';

beforeEach(() => vi.useFakeTimers({ now: 0 }));
afterEach(() => vi.useRealTimers());

/** Each read takes a second. */
function openPoller(options: Partial<PollerOptions> = {}) {
  const starts: number[] = [];
  const read = (): Promise<void> => {
    starts.push(Date.now());
    return new Promise((resolve) => setTimeout(resolve, 1000));
  };
  const { signal } = new AbortController();
  return { starts, ...createPoller({ signal, read, getIntervalMs: () => 10_000, ...options }) };
}

it('reads once more after any number of refreshes during a read, and then polls', async () => {
  const { refresh, starts } = openPoller();
  void refresh();
  void refresh();
  const endedAt = refresh().then(Date.now);
  await vi.advanceTimersByTimeAsync(15_000);
  expect(starts).toEqual([0, 1000, 12_000]);
  expect(await endedAt).toBe(2000);
});

it('keeps the earliest time that was requested, also during a read', async () => {
  const { refresh, refreshWithin, starts } = openPoller();
  void refresh();
  for (const delayMs of [5000, 3000, 4000]) refreshWithin(delayMs);
  await vi.advanceTimersByTimeAsync(12_000);
  expect(starts).toEqual([0, 3000]);
});

it('puts off a poll while it is paused, but not a refresh', async () => {
  const { refresh, starts } = openPoller({ isPaused: () => Date.now() < 20_000 });
  void refresh();
  await vi.advanceTimersByTimeAsync(25_000);
  expect(starts).toEqual([0, 21_000]);
});

it('drops the next read when it is stopped', async () => {
  const stopped = new AbortController();
  const { refresh, starts } = openPoller({ signal: stopped.signal });
  void refresh();
  void refresh();
  stopped.abort();
  await vi.advanceTimersByTimeAsync(2000);
  expect(starts).toEqual([0]);
  expect(vi.getTimerCount()).toBe(0);
});
