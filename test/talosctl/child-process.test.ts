import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { startWatchdog } from '../../source/talosctl/child-process.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @returns after how many ms a child that says nothing is ended, with a limit of 5 s */
async function endsAfter(starved: () => number): Promise<number> {
  const startedAt = Date.now();
  const end = vi.fn();
  startWatchdog({ pid: undefined, stdout: null, stderr: null, end }, 5000, new AbortController().signal, starved);
  while (end.mock.calls.length === 0) await vi.advanceTimersByTimeAsync(100);
  return Date.now() - startedAt;
}

it('time that talosctl spends starved of CPU does not count toward its timeout', async () => {
  const startedAt = Date.now();
  expect(await endsAfter(() => 20)).toBe(5000);
  expect(await endsAfter(() => 3000)).toBe(8000);
  // It goes on: no answer is waited for longer than five times the limit.
  expect(await endsAfter(() => Date.now() - startedAt)).toBe(25_000);
});
