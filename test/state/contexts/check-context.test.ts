import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ContextCheck } from '../../../source/domain/contexts/types.ts';
import type { Fault } from '../../../source/simulator/practice/practice.ts';
import { checkContext } from '../../../source/state/contexts/context-list.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { simulatedRunner } from '../../helpers/simulated-runner.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const nodes = ['192.168.1.101', '192.168.1.102', '192.168.1.103'];

async function check(...faults: readonly Fault[]): Promise<{ check: ContextCheck; calls: number }> {
  const runner = simulatedRunner();
  for (const fault of faults) runner.fault(fault);
  const client = createTalosClient(runner);
  const checked = checkContext(client, { endpoints: nodes, nodes }, new AbortController().signal);
  await vi.advanceTimersByTimeAsync(60_000);
  return { check: await checked, calls: runner.calls.length };
}

describe('the short check of a cluster', () => {
  it('needs two calls', async () => {
    expect(await check()).toEqual({
      check: { kind: 'checked', health: 'healthy', summary: '3 nodes ready', versions: ['v1.13.1'] },
      calls: 2,
    });
  });

  it('names a node that is down', async () => {
    const { check: result } = await check({ name: 'node-down', node: '192.168.1.103' });
    expect(result).toMatchObject({ health: 'degraded', summary: 'not responding: 192.168.1.103' });
  });

  it('asks the second endpoint if the first is dead', async () => {
    const { check: result } = await check({ name: 'endpoint-dead', node: '192.168.1.101' });
    expect(result).toMatchObject({ kind: 'checked' });
  });

  it('reports unknown, with the reason, if no endpoint responds in time', async () => {
    const { check: result, calls } = await check({ name: 'hang', node: null });
    expect(result).toEqual({ kind: 'unknown', reason: 'no response within 6 s' });
    expect(calls).toBe(2);
  });
});
