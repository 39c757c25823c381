import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createReadPace } from '../../source/talosctl/read-pace.ts';
import { createReadQueue } from '../../source/talosctl/read-queue.ts';
import { type CallResult, type RunnerCall, toTerminationFailure } from '../../source/talosctl/runner.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

function openQueue(getMs: (call: RunnerCall) => number, minTimeoutMs = 5000) {
  const started: RunnerCall[] = [];
  const load = { now: 0, max: 0 };
  async function run(call: RunnerCall): Promise<CallResult> {
    const stdout = String(started.push(call));
    load.max = Math.max(load.max, ++load.now);
    const durationMs = Math.min(getMs(call), call.timeoutMs);
    await new Promise((resolve) => setTimeout(resolve, durationMs));
    load.now--;
    const failure = durationMs === call.timeoutMs ? toTerminationFailure('timeout', durationMs) : null;
    return { stdout, stderr: '', exitCode: failure ? null : 0, durationMs, failure };
  }
  const pace = createReadPace(minTimeoutMs, 2);
  const queue = createReadQueue({ run, follow: vi.fn(), stop: vi.fn() }, pace);
  const get = (type: string, options: Partial<RunnerCall> = {}) =>
    queue.run({ command: ['get', type], nodes: ['a'], endpoint: 'a', timeoutMs: 1000, ...options });
  const fill = (count: number, options: Partial<RunnerCall> = {}) =>
    Array.from({ length: count }, (_, index) => get(`type${index}`, options));
  return { pace, get, fill, started, load, types: () => started.map(({ command }) => command[1]) };
}

describe('the queue of reads', () => {
  it.each([
    [6, 1000],
    [4, 3000],
    [3, 7000],
    [2, 14_000],
  ])('runs %i reads at once if each takes %i ms', async (calls, ms) => {
    const { get, fill, load } = openQueue(() => ms);
    await Promise.all([get('first'), pass(ms)]);
    const reads = fill(20);
    await pass(20 * ms);
    expect(load.max).toBe(calls);
    expect((await Promise.all(reads)).filter(({ failure }) => failure)).toEqual([]);
  });

  it('starts a read every 80 ms on two cores while the user types, but a guard at once', async () => {
    const { pace, get, fill, types } = openQueue(() => 900);
    pace.noteKeyPress();
    fill(4);
    await pass(100);
    void get('guard', { priority: 'guard' });
    expect(types()).toEqual(['type0', 'type1', 'guard']);
    await pass(160);
    expect(types()).toEqual(['type0', 'type1', 'guard', 'type2', 'type3']);
  });

  it('starts reads at once again half a second after the last key', async () => {
    const { pace, fill, started } = openQueue(() => 900);
    pace.noteKeyPress();
    await pass(500);
    fill(4);
    expect(started).toHaveLength(4);
  });

  it('starts guards first, then reads for the screen, then polls', async () => {
    const { get, fill, types } = openQueue(() => 100);
    fill(6);
    for (const priority of ['background', 'screen', 'guard'] as const) void get(priority, { priority });
    await pass(200);
    expect(types().slice(6)).toEqual(['guard', 'screen', 'background']);
  });

  it('joins identical waiting reads, and keeps the read if only one caller cancels', async () => {
    const { get, fill } = openQueue(() => 100);
    const abort = new AbortController();
    fill(6);
    const reads = [get('x', { signal: abort.signal }), get('x'), get('x')];
    abort.abort();
    await pass(200);
    expect((await Promise.all(reads)).map(({ failure, stdout }) => failure?.kind ?? stdout)).toEqual([
      'cancelled',
      '7',
      '7',
    ]);
  });

  it('reuses an earlier read only for a caller that accepts its age', async () => {
    const { get } = openQueue(() => 100);
    const reads = [get('x', { maxAgeMs: 1000 })];
    await pass(500);
    reads.push(get('x', { maxAgeMs: 1000 }), get('x', { maxAgeMs: 400 }), get('x', { priority: 'guard' }));
    await pass(500);
    expect((await Promise.all(reads)).map(({ stdout }) => stdout)).toEqual(['1', '1', '2', '3']);
  });

  it('reads a healthy node while many reads hang on a dead one', async () => {
    const { get, fill, types } = openQueue(({ nodes }) => (nodes.includes('dead') ? Number.POSITIVE_INFINITY : 100));
    fill(30, { nodes: ['a', 'dead'] });
    void get('healthy');
    await pass(1500);
    expect(types().slice(6)).toEqual(['healthy']);
  });

  it('starts a mutating command immediately, with its own timeout', () => {
    const { get, fill, started } = openQueue(() => 100);
    fill(10);
    void get('', { command: ['reboot'] });
    expect(started.at(-1)).toMatchObject({ command: ['reboot'], timeoutMs: 1000 });
  });
});

describe('the timeout of a read', () => {
  it('is long until the first response, doubles after a timeout, and then follows the latency', async () => {
    const latencies = [100, 100, 7000, 7000, 7000];
    const { get, started } = openQueue(() => latencies.shift() ?? 0);
    while (latencies.length > 0) await Promise.all([get('x'), pass(10_000)]);
    expect(started.map(({ timeoutMs }) => timeoutMs)).toEqual([15_000, 5000, 5000, 10_000, 28_000]);
  });

  it('is never shorter than poll.probeTimeout', async () => {
    const { fill, started } = openQueue(() => 100, 60_000);
    await Promise.all([...fill(8), pass(200)]);
    expect(new Set(started.map(({ timeoutMs }) => timeoutMs))).toEqual(new Set([60_000]));
  });
});

it('starts no stopwatch while a read waits in the runner', async () => {
  const calls: RunnerCall[] = [];
  const run = (call: RunnerCall) => new Promise<CallResult>(() => calls.push(call));
  const queue = createReadQueue({ reportsStart: true, run, follow: vi.fn(), stop: vi.fn() }, createReadPace(5000));
  const onStart = vi.fn();
  const call = { command: ['get', 'x'], nodes: ['a'], endpoint: 'a', timeoutMs: 1000, maxAgeMs: 1000, onStart };
  void queue.run(call);
  void queue.run(call);
  await pass(60_000);
  expect(onStart).toHaveBeenCalledTimes(0);
  calls[0]?.onStart?.();
  expect(onStart).toHaveBeenCalledTimes(2);
});
