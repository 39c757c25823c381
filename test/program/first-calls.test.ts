import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Settings } from '../../source/config/settings.ts';
import { listStartupCalls, prefetchCalls } from '../../source/program/first-calls.ts';
import type { CallResult, RunnerCall } from '../../source/talosctl/runner.ts';
import { callText } from '../helpers/fake-runner.ts';
import { addresses, type FeedLab, startLab } from '../helpers/feed-lab.ts';

let lab: FeedLab | null = null;
beforeEach(() => vi.useFakeTimers());
afterEach(() => {
  lab?.feed.stop();
  lab = null;
  vi.useRealTimers();
});

it.each([[addresses], [[addresses[1]]]])(
  'listStartupCalls matches the first calls that the engine makes (%j)',
  async (nodes) => {
    const made: string[] = [];
    lab = startLab({
      nodes,
      intercept(call, answer) {
        made.push(callText(call));
        return answer();
      },
    });
    const poll = { probeTimeout: 5000 };
    const settings = { nodes, nodesFrom: 'talosconfig', endpoints: addresses, poll } as unknown as Settings;
    await vi.advanceTimersByTimeAsync(0);
    const first = listStartupCalls(settings).map((call) => callText(call));
    expect(made.sort()).toEqual(first.sort());
  },
);

const call: RunnerCall = { command: ['service'], nodes: ['a', 'b'], endpoint: 'a', timeoutMs: 1000 };
const answer: CallResult = { stdout: 'text', stderr: '', exitCode: 0, durationMs: 1, failure: null };

function startOne() {
  const run = vi.fn((_: RunnerCall) => Promise.resolve(answer));
  return { run, ...prefetchCalls({ run, follow: vi.fn(), stop: vi.fn() }, [call]) };
}

it('a prefetched result is used once, and only for an identical call', async () => {
  const { run, runner, firstAnswer } = startOne();
  expect(run).toHaveBeenCalledTimes(1);
  expect(await firstAnswer).toBe(answer);
  expect(await runner.run({ ...call, nodes: ['b', 'a'] })).toBe(answer);
  expect(run).toHaveBeenCalledTimes(2);
  expect(await runner.run(call)).toBe(answer);
  expect(run).toHaveBeenCalledTimes(2);
  await runner.run(call);
  expect(run).toHaveBeenCalledTimes(3);
});

it('a prefetched call is aborted when its caller aborts', async () => {
  const { run, runner } = startOne();
  const abort = new AbortController();
  void runner.run({ ...call, signal: abort.signal });
  expect(run.mock.calls[0]?.[0].signal?.aborted).toBe(false);
  abort.abort();
  expect(run.mock.calls[0]?.[0].signal?.aborted).toBe(true);
});
