import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ContextCheck, ContextEntry } from '../../../source/domain/contexts/types.ts';
import { type ContextResolver, createContextList } from '../../../source/state/contexts/context-list.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const healthy: ContextCheck = { kind: 'checked', health: 'healthy', summary: '3 nodes ready', versions: [] };

/** Clusters that take a second to respond. */
function clusters(count: number) {
  const asked = { now: 0, max: 0, all: 0 };
  const runCheck = async (signal: AbortSignal): Promise<ContextCheck> => {
    asked.all += 1;
    asked.now += 1;
    asked.max = Math.max(asked.max, asked.now);
    await new Promise((resolve) => setTimeout(resolve, 1000));
    asked.now -= 1;
    return signal.aborted ? { kind: 'unknown', reason: 'canceled' } : healthy;
  };
  const entries: readonly ContextEntry[] = Array.from({ length: count }, (_, index) => ({
    name: `cluster-${index}`,
    isCurrent: false,
    endpoints: [],
    nodes: [],
    certificateNotAfter: null,
    production: false,
    readOnly: false,
    problem: null,
    check: { kind: 'checking' },
  }));
  const finder: ContextResolver = { list: async () => entries, find: async (entry) => ({ entry, runCheck }) };
  return { asked, entries, finder };
}

const checksOf = (list: ReturnType<typeof createContextList>) =>
  list.getState().entries?.map(({ check }) => check.kind);

describe('the list of contexts', () => {
  it('reads nothing before it is started, and checks three clusters at once', async () => {
    const { asked, finder } = clusters(7);
    const list = createContextList(finder);
    await vi.advanceTimersByTimeAsync(5000);
    expect(asked.all).toBe(0);
    list.start();
    await vi.advanceTimersByTimeAsync(1500);
    expect(checksOf(list)).toEqual([...Array(3).fill('checked'), ...Array(4).fill('checking')]);
    await vi.advanceTimersByTimeAsync(2000);
    expect(checksOf(list)).toEqual(Array(7).fill('checked'));
    expect(asked.max).toBe(3);
    list.stop();
  });

  it('checks again every minute, until it is stopped', async () => {
    const { asked, finder } = clusters(1);
    const list = createContextList(finder);
    list.start();
    await vi.advanceTimersByTimeAsync(62_500);
    expect(asked.all).toBe(2);
    expect(checksOf(list)).toEqual(['checked']);
    list.stop();
    await vi.advanceTimersByTimeAsync(600_000);
    expect(asked.all).toBe(2);
  });

  it('keeps the list, and says why, if the talosconfig cannot be read any more', async () => {
    const { entries, finder } = clusters(1);
    const read = vi.fn<ContextResolver['list']>();
    read.mockResolvedValueOnce(entries).mockRejectedValue(new Error('The talosconfig is not valid YAML.'));
    const list = createContextList({ ...finder, list: read });
    list.start();
    await vi.advanceTimersByTimeAsync(62_500);
    expect(list.getState()).toMatchObject({
      failure: 'The talosconfig is not valid YAML.',
      entries: [{ name: 'cluster-0' }],
    });
    list.stop();
  });
});
