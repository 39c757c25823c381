import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ContextCheck, ContextEntry } from '../../../source/domain/contexts/types.ts';
import {
  type ContextResolver,
  createContextList,
  maxWatchedContexts,
} from '../../../source/state/contexts/context-list.ts';
import { abortableDelay } from '../../../source/state/pause.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const healthy: ContextCheck = {
  kind: 'checked',
  health: 'healthy',
  summary: 'Everything is healthy.',
  isAlarm: false,
  versions: [],
  kubernetesVersions: [],
};

/** Clusters that take a second to respond. The first one is open. */
function clusters(count: number, hanging: readonly string[] = []) {
  const watched = new Set<string>();
  const entries: readonly ContextEntry[] = Array.from({ length: count }, (_, index) => ({
    name: `cluster-${index}`,
    isCurrent: index === 0,
    endpoints: [],
    nodes: [],
    certificateNotAfter: null,
    production: false,
    readOnly: false,
    problem: null,
    check: { kind: 'checking' },
  }));
  const resolver: ContextResolver = {
    list: async () => entries,
    async watch(name, report, signal) {
      watched.add(name);
      await abortableDelay(1000, signal);
      if (!hanging.includes(name)) report({ check: healthy });
      await abortableDelay(1e9, signal);
      watched.delete(name);
    },
  };
  return { watched, resolver };
}

const kindsOf = (list: ReturnType<typeof createContextList>) => list.getState().entries?.map(({ check }) => check.kind);

it('watches the other clusters only while it is shown, and forgets their verdicts', async () => {
  const { watched, resolver } = clusters(3);
  const list = createContextList(resolver);
  await vi.advanceTimersByTimeAsync(5000);
  expect([...watched]).toEqual([]);
  list.start();
  await vi.advanceTimersByTimeAsync(5000);
  expect(kindsOf(list)).toEqual(['checking', 'checked', 'checked']);
  list.stop();
  await vi.advanceTimersByTimeAsync(0);
  expect([...watched]).toEqual([]);
  list.start();
  expect(kindsOf(list)).toEqual(['checking', 'checking', 'checking']);
  await list.close();
});

it('a cluster that hangs delays no other', async () => {
  const list = createContextList(clusters(6, ['cluster-1', 'cluster-2', 'cluster-3', 'cluster-4']).resolver);
  list.start();
  await vi.advanceTimersByTimeAsync(3000);
  expect(kindsOf(list)?.at(-1)).toBe('checked');
  await list.close();
});

it('watches a kept cluster until it is closed', async () => {
  const { watched, resolver } = clusters(3);
  const list = createContextList(resolver, ['cluster-2']);
  await vi.advanceTimersByTimeAsync(5000);
  list.start();
  list.stop();
  await vi.advanceTimersByTimeAsync(5000);
  expect([[...watched], kindsOf(list)]).toEqual([['cluster-2'], ['checking', 'checking', 'checked']]);
  await list.close();
  expect([...watched]).toEqual([]);
});

it('says which clusters are beyond its limit', async () => {
  const { watched, resolver } = clusters(maxWatchedContexts + 2);
  const list = createContextList(resolver);
  list.start();
  await vi.advanceTimersByTimeAsync(60_000);
  expect([watched.size, kindsOf(list)?.at(-1)]).toEqual([maxWatchedContexts, 'unknown']);
  await list.close();
});

it('shows why a cluster or the talosconfig cannot be read', async () => {
  const { resolver } = clusters(2);
  const list = createContextList({ ...resolver, watch: () => Promise.reject(new Error('no route')) });
  list.start();
  await vi.advanceTimersByTimeAsync(0);
  expect(list.getState().entries?.[1]?.check).toEqual({ kind: 'unknown', reason: 'no route' });
  const unreadable = createContextList({ ...resolver, list: () => Promise.reject(new Error('not YAML')) });
  unreadable.start();
  await vi.advanceTimersByTimeAsync(0);
  expect(unreadable.getState()).toEqual({ entries: null, failure: 'not YAML' });
});
