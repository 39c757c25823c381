import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { waitUntilFullyRead } from '../../../source/state/fully-read.ts';
import { failSilentNodesEarly } from '../../../source/state/reader/contacts.ts';
import { selectNodes } from '../../../source/state/selectors.ts';
import { type FeedLab, startLab } from '../../helpers/feed-lab.ts';
import { simulatedRunner } from '../../helpers/simulated-runner.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
beforeEach(() => vi.useFakeTimers({ now }));
let lab: FeedLab;
let limit: ReturnType<typeof failSilentNodesEarly>;
afterEach(() => {
  limit.stop();
  lab.feed.stop();
  vi.useRealTimers();
});

it.each([
  ['one of 3', 3, [2]],
  ['the first of 3', 3, [0]],
  ['two of 4', 4, [1, 3]],
  ['12 of 28', 28, [0, 2, ...Array.from({ length: 10 }, (_, index) => 2 * index + 5)]],
  ['60 of 120', 120, Array.from({ length: 60 }, (_, index) => 2 * index + 1)],
  ['200 of 500', 500, Array.from({ length: 200 }, (_, index) => 2 * index + 1)],
  ['the only one that was asked for', 1, [0]],
])('reads a cluster within seconds, though %s has no power', async (_, count, dead) => {
  const scenario = createFleetScenario(Math.max(3, count), now);
  const all = scenario.nodes.map(({ address }) => address);
  const faults = dead.map((index) => ({ name: 'node-blackholed', node: all[index] ?? '' }) as const);
  const nodes = all.slice(0, count);
  lab = startLab({ scenario, faults, nodes, endpoints: all.slice(0, 3), source: 'configuration' });
  limit = failSilentNodesEarly(lab.store, lab.client.pace, () => 0);
  let tookMs = 0;
  void waitUntilFullyRead(lab.store, 60_000).then(() => {
    tookMs = Date.now() - now;
  });
  while (tookMs === 0) await vi.advanceTimersByTimeAsync(100);
  // Silence lasts at least poll.probeTimeout, and three times as long if nothing at all responds.
  const patienceMs = count === 1 ? 15_000 : 5000;
  expect(tookMs).toBeGreaterThanOrEqual(patienceMs);
  expect(tookMs).toBeLessThanOrEqual(patienceMs + 3500);
  const silent = selectNodes(lab.state().nodes).filter(({ contact }) => contact.failures >= 2);
  expect(silent.map(({ address }) => address).toSorted()).toEqual(dead.map((index) => all[index]).toSorted());
  expect(silent[0]?.contact.error?.kind).toBe('timeout');
});

it('does not mark nodes as failed because the local computer is busy', async () => {
  const scenario = createFleetScenario(300, now);
  const nodes = scenario.nodes.map(({ address }) => address);
  const simulated = simulatedRunner({ ...createHomelabScenario(now), ...scenario });
  const busy = { events: 5000, other: 300 };
  const late = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  lab = startLab({
    scenario,
    nodes,
    endpoints: nodes.slice(0, 3),
    source: 'configuration',
    intercept: (_, answer) => late(busy.other).then(answer),
    follow: (call) => late(busy.events).then(() => simulated.follow(call)),
  });
  limit = failSilentNodesEarly(lab.store, lab.client.pace, () => 0);
  let isRead = false;
  void waitUntilFullyRead(lab.store, 60_000).then(() => {
    isRead = true;
  });
  while (!isRead) await vi.advanceTimersByTimeAsync(100);
  expect(selectNodes(lab.state().nodes).filter(({ contact }) => contact.failures > 0)).toEqual([]);
});

it('does not mark nodes as failed while talosctl is starved of CPU', async () => {
  const late = () => new Promise((resolve) => setTimeout(resolve, 9000));
  lab = startLab({ intercept: (_, answer) => late().then(answer) });
  limit = failSilentNodesEarly(lab.store, lab.client.pace, () => Math.min(8000, Date.now() - now));
  await vi.advanceTimersByTimeAsync(8500);
  expect(selectNodes(lab.state().nodes).map(({ contact }) => contact.failures)).toEqual([0, 0, 0]);
  await vi.advanceTimersByTimeAsync(1500);
  expect(selectNodes(lab.state().nodes).every(({ contact }) => contact.state === 'answering')).toBe(true);
});
