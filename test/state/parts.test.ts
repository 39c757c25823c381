import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { maxNodesPerCall, planBatches } from '../../source/state/batches.ts';
import { createPollScheduler } from '../../source/state/feed/poll-scheduler.ts';
import { createArrivalBatcher } from '../../source/state/reader/arrivals.ts';
import { createLatencyTracker } from '../../source/state/reader/batch-pace.ts';
import { createEndpointSelector } from '../../source/state/reader/endpoints.ts';
import { getRetryDelayMs, toFailingContact, toWaitingContact } from '../../source/state/reader/probes.ts';
import { answeringContact } from '../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

describe('batches', () => {
  const node = (address: string, slow = false) => ({ address, slow });

  it('isolate slow nodes and respect the size limit', () => {
    const nodes = [node('a'), node('b', true), node('c')];
    expect(planBatches(nodes, 25)).toEqual([['a', 'c'], ['b']]);
    const many = Array.from({ length: 51 }, (_, index) => node(String(index)));
    expect(planBatches(many, 25).map((batch) => batch.length)).toEqual([25, 25, 1]);
    expect(planBatches(many, maxNodesPerCall).map((batch) => batch.length)).toEqual([51]);
    expect(planBatches([], 25)).toEqual([]);
  });

  it('share a few processes if nearly all nodes are slow', () => {
    const slow = Array.from({ length: 20 }, (_, index) => node(String(index), true));
    expect(planBatches([...slow, node('a')], 25).map((batch) => batch.length)).toEqual([1, 3, 3, 3, 3, 3, 3, 2]);
  });
});

describe("a node's contact state", () => {
  const error = { kind: 'refused', message: 'refused', hint: null } as const;

  it('counts failures and keeps the time of the first one', () => {
    const once = toFailingContact(answeringContact, error, 100);
    expect(once).toEqual({ state: 'failing', failures: 1, error, since: 100 });
    expect(toFailingContact(once, error, 200)).toMatchObject({ failures: 2, since: 100 });
  });

  it('does not count waiting as a failure, or let it hide one', () => {
    const waiting = toWaitingContact(answeringContact, 100);
    expect(waiting).toMatchObject({ state: 'waiting', failures: 0, since: 100 });
    expect(toWaitingContact(waiting, 200)).toBe(waiting);
    const failing = toFailingContact(answeringContact, error, 100);
    expect(toWaitingContact(failing, 200)).toBe(failing);
    expect(toFailingContact(waiting, error, 300)).toMatchObject({ failures: 1, since: 100 });
  });

  it.each([
    [1, 1000],
    [2, 2000],
    [4, 8000],
    [5, 15_000],
    [20, 15_000],
    [21, 60_000],
    [5000, 60_000],
  ])('after %i failures has a retry delay of %i ms, with a jitter of one fifth', (failures, ms) => {
    expect(getRetryDelayMs(failures, 1, () => 0.5)).toBe(ms);
    expect(getRetryDelayMs(failures, 8, () => 0)).toBe(ms * 0.8);
    expect(getRetryDelayMs(failures, 8, () => 0.999_999)).toBeLessThanOrEqual(ms * 1.2);
    const max = failures > 20 ? 480_000 : 120_000;
    expect(getRetryDelayMs(failures, 64, () => 0.5)).toBe(Math.min(1000 * 2 ** Math.min(20, failures - 1), max));
  });
});

describe('a rebooting node', () => {
  it('is probed every few seconds for several minutes', () => {
    const delay = (failures: number) => getRetryDelayMs(failures, 1, () => 0.5, true);
    expect([1, 3, 4, 80, 81].map(delay)).toEqual([1000, 4000, 4000, 4000, 60_000]);
  });
});

describe('the endpoint selector', () => {
  it('reaches each endpoint directly until one responds, then routes everything through it', () => {
    const endpoints = createEndpointSelector(['a', 'b']);
    expect([endpoints.for('b'), endpoints.for('x'), endpoints.current()]).toEqual(['b', 'a', null]);
    endpoints.recordResponse('b', 1);
    expect([endpoints.for('a'), endpoints.for('x'), endpoints.current()]).toEqual(['b', 'b', 'b']);
    endpoints.recordResponse('a', 5000);
    expect(endpoints.current()).toBe('b');
  });

  it('prefers the first listed endpoint that responds at startup, not the fastest', () => {
    const endpoints = createEndpointSelector(['a', 'b', 'c']);
    endpoints.recordResponse('b', 1);
    endpoints.recordResponse('c', 2);
    endpoints.recordResponse('a', 900);
    expect(endpoints.current()).toBe('a');
    // Not so after a failure: it would go to and fro.
    endpoints.failed('a');
    endpoints.recordResponse('b', 1000);
    endpoints.recordResponse('a', 1100);
    expect(endpoints.current()).toBe('b');
  });

  it('moves to the next endpoint on failure, and wraps around', () => {
    const endpoints = createEndpointSelector(['a', 'b', 'c']);
    endpoints.recordResponse('a', 1);
    endpoints.failed('a');
    expect(endpoints.for('x')).toBe('b');
    endpoints.failed('b');
    endpoints.failed('c');
    expect(endpoints.for('x')).toBe('a');
    expect(endpoints.alternatives('x', 'b')).toEqual(['c', 'a']);
    expect(endpoints.alternatives('a', 'b')).toEqual(['a', 'c']);
  });

  it('keeps the current endpoint when another one fails', () => {
    const endpoints = createEndpointSelector(['a', 'b']);
    endpoints.recordResponse('a', 5);
    endpoints.failed('b');
    expect(endpoints.current()).toBe('a');
    expect([endpoints.answeredSince('a', 5), endpoints.answeredSince('a', 6), endpoints.answeredSince('b', 0)]).toEqual(
      [true, false, false],
    );
  });
});

describe('the latency tracker', () => {
  it('derives the slow threshold from the median, so a few slow nodes do not change it', () => {
    const pace = createLatencyTracker();
    expect([pace.slowRequestMs(), pace.slowBatchMs('services', 3)]).toEqual([1500, 2000]);
    for (let i = 0; i < 20; i++) pace.recordResponse(100);
    for (let i = 0; i < 5; i++) pace.recordResponse(9000);
    expect(pace.slowRequestMs()).toBe(1500);
    for (let i = 0; i < 25; i++) pace.recordResponse(3000);
    expect([pace.slowRequestMs(), pace.slowBatchMs('services', 3)]).toEqual([9000, 12_000]);
  });

  it('learns a separate slow threshold for each kind of batch', () => {
    const pace = createLatencyTracker();
    pace.recordBatch('services', 3000, 3);
    expect([pace.slowBatchMs('services', 3), pace.slowBatchMs('memory', 3)]).toEqual([9000, 2000]);
    pace.recordBatch('get memory', 1000, 10);
    expect([pace.slowBatchMs('get memory', 10), pace.slowBatchMs('get kubernetes', 100)]).toEqual([3000, 30_000]);
  });

  it('sizes a poll by how many nodes can be read in 15 s', () => {
    const pace = createLatencyTracker();
    expect(pace.nodesPerPoll()).toBe(1000);
    pace.recordBatch('get memory', 750, 25);
    expect(pace.nodesPerPoll()).toBe(500);
    for (let i = 0; i < 25; i++) pace.recordBatch('get memory', 25_000, 25);
    expect(pace.nodesPerPoll()).toBe(15);
  });

  it('sizes a get by latency, but keeps it large enough to be worth starting talosctl', () => {
    const nodesAt = (durationMs: number, nodes: number) => {
      const pace = createLatencyTracker();
      pace.recordBatch('get kubernetes', durationMs, nodes);
      return pace.nodesPerGet();
    };
    expect(createLatencyTracker().nodesPerGet()).toBe(25);
    expect(nodesAt(1000, 25)).toBe(50);
    expect(nodesAt(300, 100)).toBe(250);
    expect(nodesAt(2700, 12)).toBe(12);
    // It is the way to the nodes that takes long.
    expect(nodesAt(12_000, 12)).toBe(3);
    expect(nodesAt(48_000, 12)).toBe(1);
  });

  it("subtracts the single-node latency from a batch's duration, up to half of it", () => {
    const pace = createLatencyTracker();
    pace.recordResponse(200);
    pace.recordBatch('get kubernetes', 700, 25);
    expect(pace.nodesPerGet()).toBe(100);
    pace.recordResponse(2500);
    expect(pace.nodesPerGet()).toBe(142);
  });
});

describe('the arrival batcher', () => {
  it('flushes nodes together as soon as no more are expected', () => {
    const flushed: string[][] = [];
    const arrivals = createArrivalBatcher((addresses) => flushed.push([...addresses]));
    for (const node of ['a', 'b']) arrivals.expect(node);
    arrivals.add('a');
    arrivals.settle('a');
    expect(flushed).toEqual([]);
    arrivals.add('b');
    arrivals.settle('b');
    expect(flushed).toEqual([['a', 'b']]);
  });

  it('waits at most 150 ms for an expected node', async () => {
    const flushed: string[][] = [];
    const arrivals = createArrivalBatcher((addresses) => flushed.push([...addresses]));
    arrivals.expect('silent');
    arrivals.add('a');
    await pass(149);
    expect(flushed).toEqual([]);
    await pass(1);
    expect(flushed).toEqual([['a']]);
  });

  it('groups a trickle of nodes into few batches, then returns to a short delay', async () => {
    const flushed: string[][] = [];
    const arrivals = createArrivalBatcher((addresses) => flushed.push([...addresses]));
    const arrive = async (names: readonly string[]) => {
      for (const name of names) {
        await pass(100);
        arrivals.add(name);
        arrivals.settle(name);
      }
    };
    const many = Array.from({ length: 60 }, (_, index) => `node-${index}`);
    for (const name of many) arrivals.expect(name);
    await arrive(many);
    expect(flushed.flat()).toEqual(many);
    expect(flushed.map((group) => group.length)).toEqual([2, 24, 24, 10]);
    arrivals.expect('silent');
    await arrive(['late']);
    await pass(150);
    expect(flushed.at(-1)).toEqual(['late']);
  });
});

describe('the poll scheduler', () => {
  const begun: [string, number][] = [];
  beforeEach(() => {
    begun.length = 0;
  });
  const start = () => performance.now();
  const task = (name: string, intervalMs: number, good = () => true, lasts = 80) => ({
    name,
    intervalMs: () => intervalMs,
    async read() {
      begun.push([name, performance.now()]);
      await new Promise((resolve) => setTimeout(resolve, lasts));
      return good();
    },
  });
  const timesOf = (name: string, since: number) =>
    begun.filter(([one]) => one === name).map(([, at]) => Math.round((at - since) / 100) * 100);

  it('keeps the most frequent reads on schedule, and starts at most 8 reads a minute', async () => {
    const tasks = [task('often', 30_000), task('often too', 30_000)];
    for (const name of ['a', 'b', 'c', 'd']) tasks.push(task(name, 90_000));
    for (const name of ['e', 'f', 'g', 'h']) tasks.push(task(name, 600_000));
    const schedule = createPollScheduler(tasks, () => 0.5);
    const since = start();
    schedule.start();
    await pass(3_600_000);
    schedule.stop();
    const gaps = (name: string) => timesOf(name, since).map((at, index, all) => at - (all[index - 1] ?? 0));
    expect(Math.max(...gaps('often'))).toBeLessThanOrEqual(31_000);
    expect(Math.max(...gaps('often too'))).toBeLessThanOrEqual(38_000);
    expect(Math.max(...gaps('a'))).toBeLessThanOrEqual(110_000);
    expect(timesOf('e', since).length).toBeGreaterThanOrEqual(5);
    const all = begun.map(([, at]) => at);
    const inAnyMinute = all.map((at) => all.filter((other) => other >= at && other < at + 60_000).length);
    expect(Math.max(...inAnyMinute)).toBeLessThanOrEqual(8);
  });

  it('never reads one thing twice at once, however long a reading takes', async () => {
    let running = 0;
    let max = 0;
    const read = async () => {
      max = Math.max(max, ++running);
      await new Promise((resolve) => setTimeout(resolve, 3500));
      running--;
      return true;
    };
    const schedule = createPollScheduler([{ name: 'slow', intervalMs: () => 1000, read }], () => 0.5);
    schedule.start();
    await pass(1500);
    schedule.now();
    schedule.now();
    await pass(20_000);
    expect(max).toBe(1);
    schedule.stop();
  });

  it('slows down while a reading fails, never stops, and is fast again after one success', async () => {
    let good = false;
    const since = start();
    const schedule = createPollScheduler([task('failing', 1000, () => good, 0)], () => 0.5);
    schedule.start();
    await pass(40_000);
    expect(timesOf('failing', since)).toEqual([1000, 3000, 7000, 15_000, 31_000]);
    await pass(60_000);
    expect(timesOf('failing', since).slice(5)).toEqual([61_000, 91_000]);
    good = true;
    await pass(30_500);
    expect(timesOf('failing', since).slice(7)).toEqual([
      121_000, 122_000, 123_000, 124_000, 125_000, 126_000, 127_000, 128_000, 129_000, 130_000,
    ]);
    schedule.stop();
  });

  it('reads everything at once when asked to, and nothing after it was stopped', async () => {
    const schedule = createPollScheduler([task('a', 60_000), task('b', 90_000)], () => 0.5);
    schedule.start();
    await pass(10);
    schedule.now();
    expect(begun.map(([name]) => name)).toEqual(['a', 'b']);
    schedule.now();
    schedule.stop();
    await pass(600_000);
    schedule.now();
    expect(begun).toHaveLength(2);
  });
});
