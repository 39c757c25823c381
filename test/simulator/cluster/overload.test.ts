import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { listHealthTimeouts } from '../../../source/simulator/cluster/health-timeouts.ts';
import { addresses } from '../../helpers/feed-lab.ts';
import { simulatedRunner } from '../../helpers/simulated-runner.ts';

const [ryzen, intel, m1mac] = addresses;
const image = 'ghcr.io/siderolabs/installer:v1.13.3';
const status = 'get machinestatus -o json';

beforeEach(() => void vi.useFakeTimers({ now: Date.UTC(2026, 11, 21, 12) }));
afterEach(() => void vi.useRealTimers());

function openCluster(node: string | null = null) {
  const runner = simulatedRunner({ faults: [{ name: 'overloaded', node }] });
  const call = (line: string, endpoint: string, nodes: readonly string[] = [endpoint]) =>
    runner.run({ command: line.split(' '), endpoint, nodes, timeoutMs: 3_600_000 });
  const countFailures = (address: string) =>
    listHealthTimeouts(runner.world().actions).filter((one) => one.node === address).length;
  return { runner, call, countFailures };
}

async function finish<T>(work: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync();
  return work;
}

it('slows calls down only if they share a machine', async () => {
  const { call } = openCluster();
  const timeMs = async (endpoints: readonly string[]) =>
    (await finish(Promise.all(endpoints.map((one) => call(status, one)))))[0]?.durationMs ?? 0;
  const aloneMs = await timeMs([intel]);
  expect(await timeMs([...addresses, ...addresses])).toBe(aloneMs);
  expect(await timeMs(Array(6).fill(intel))).toBeGreaterThan(2 * aloneMs);
});

it('slows a call through an overloaded endpoint, and no call that avoids it', async () => {
  const { call } = openCluster(intel);
  expect((await finish(call(status, intel, [m1mac]))).durationMs).toBeGreaterThan(1000);
  expect((await finish(call(status, ryzen, [m1mac]))).durationMs).toBeLessThan(100);
});

it('fails about five health checks a minute on a busy endpoint, and about one behind it', async () => {
  const { call, countFailures } = openCluster();
  const end = Date.now() + 600_000;
  async function keepReading(): Promise<void> {
    while (Date.now() < end) await call(status, intel, addresses);
  }
  await finish(Promise.all([keepReading(), keepReading(), keepReading()]));
  expect(countFailures(intel)).toSatisfy((count: number) => count >= 35 && count <= 75);
  expect(countFailures(m1mac)).toSatisfy((count: number) => count >= 1 && count <= 20);
});

it('sends no event while idle, and reports a timeout and its end', async () => {
  const { runner, call } = openCluster();
  let events = '';
  const onBytes = (bytes: Uint8Array): void => {
    events += Buffer.from(bytes);
  };
  const { signal } = new AbortController();
  void runner.follow({ command: ['events'], endpoint: intel, nodes: [intel], signal, onBytes });
  await vi.advanceTimersByTimeAsync(300_000);
  expect(events).toBe('');
  runner.record({ at: Date.now(), node: intel, timedOut: 'cri', lasts: 5000 });
  const services = call('service', intel);
  const machine = call(status, intel);
  await vi.advanceTimersByTimeAsync(6000);
  expect((await services).stdout).toMatch(/cri +Running +Fail .*DeadlineExceeded/);
  expect((await machine).stdout).toContain('cri not healthy');
  expect(events).toMatch(/cri +RUNNING: Health check failed: rpc.*\[services\].*check successful.*ready: true/s);
  await runner.stop();
});

it('does not heal a crashed kubelet when its timeout ends', async () => {
  const { runner, call } = openCluster();
  runner.record({ at: Date.now(), node: intel, timedOut: 'kubelet', lasts: 5000 });
  runner.fault({ name: 'service-failed', node: intel });
  await vi.advanceTimersByTimeAsync(6000);
  expect((await finish(call('service', intel))).stdout).toMatch(/kubelet +Waiting +Fail/);
});

it('takes five minutes to pull and six more to upgrade, and fails health checks meanwhile', async () => {
  const { call, countFailures } = openCluster();
  for (const [line, minutes] of [
    [`image pull --namespace system ${image}`, 5],
    [`upgrade --image ${image}`, 6],
  ] as const) {
    const before = countFailures(intel);
    const { durationMs, exitCode } = await finish(call(line, ryzen, [intel]));
    expect([exitCode, Math.round(durationMs / 60_000)]).toEqual([0, minutes]);
    expect(countFailures(intel)).toBeGreaterThan(before);
  }
});
