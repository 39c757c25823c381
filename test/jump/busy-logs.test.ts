import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { withBusyLogsApart } from '../../source/jump/busy-logs.ts';
import { abortableDelay } from '../../source/state/pause.ts';
import { type CallResult, cancelledFailure, toTerminationFailure } from '../../source/talosctl/runner.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const followed = ['logs', 'etcd', '-f', '--tail', '500'];
const result: CallResult = { stdout: '', stderr: '', exitCode: 0, durationMs: 0, failure: null };

function open({ pingMs = 4000, bytesPerSecond = 16_000, canLogIn = true }) {
  const createRunner = () => ({
    run: vi.fn(async () => result),
    stop: vi.fn(async () => {}),
    follow: vi.fn(async ({ signal, onBytes }) => {
      while (!signal.aborted) {
        onBytes(Buffer.alloc(bytesPerSecond));
        await abortableDelay(1000, signal);
      }
      return { ...result, exitCode: null, failure: cancelledFailure };
    }),
  });
  const main = createRunner();
  const second = createRunner();
  const link = { check: (signal: AbortSignal) => abortableDelay(pingMs, signal) };
  const runner = withBusyLogsApart(main, link, async () => (canLogIn ? second : null));
  /** Returns the kind of failure that has ended the stream within this time. */
  async function follow(command: string[], ms: number, canRestart = false) {
    const { signal } = new AbortController();
    let ending = 'running';
    void runner.follow({ command, endpoint: 'a', nodes: ['a'], signal, canRestart, onBytes() {} }).then((end) => {
      ending = end.failure?.kind ?? 'ended';
    });
    await vi.advanceTimersByTimeAsync(ms);
    return ending;
  }
  return { runner, main, second, follow };
}

it('moves a log that fills the link to the second connection, with its other reads', async () => {
  const { follow, second, runner } = open({});
  expect(await follow(followed, 6000)).toBe('jump-host');
  await vi.advanceTimersByTimeAsync(8000);
  const probe = ['logs', 'etcd', '--tail', '1'];
  for (const command of [followed, probe, ['logs', 'kubelet', '-f']]) await follow(command, 0);
  expect(second.follow.mock.calls.map(([{ command }]) => command)).toEqual([followed, probe]);
  await runner.stop();
  expect(second.stop).toHaveBeenCalled();
});

it.each([
  ['a busy log on a fast link', { pingMs: 900, bytesPerSecond: 1_000_000 }],
  ['a quiet log on a slow link', { bytesPerSecond: 1000 }],
])('leaves %s where it is', async (_, link) => {
  expect(await open(link).follow(followed, 120_000)).toBe('running');
});

it('makes a busy log take turns if no second login is possible', async () => {
  const { follow, main } = open({ canLogIn: false });
  expect(await follow(followed, 6000)).toBe('jump-host');
  await follow(followed, 20_000);
  expect(main.follow).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(main.follow.mock.calls[1]?.[0].command).toEqual(followed.with(-1, '100'));
});

it.each([
  ['jump-host', true],
  ['running', false],
])('leaves the read of a large file as %s if canRestart is %s', async (ending, canRestart) => {
  expect(await open({}).follow(['read', '/var/log/etcd.log'], 60_000, canRestart)).toBe(ending);
});

it.each([
  ['version', 20_000, 2],
  ['version', 100, 1],
  ['reboot', 20_000, 1],
])('after a timeout of %s, with pings of %i ms, has sent it %i times', async (name, pingMs, times) => {
  const { follow, main, runner } = open({ pingMs, canLogIn: false });
  await follow(followed, 6000);
  main.run.mockResolvedValueOnce({ ...result, exitCode: null, failure: toTerminationFailure('timeout', 1000) });
  void runner.run({ command: [name], endpoint: 'a', nodes: ['a'], timeoutMs: 1000 });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(main.run).toHaveBeenCalledTimes(times);
});
