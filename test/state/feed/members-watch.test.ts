import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createAddresses } from '../../helpers/addresses.ts';
import { type FeedLab, standardPoll, startLab } from '../../helpers/feed-lab.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
beforeEach(() => vi.useFakeTimers({ now }));
let lab: FeedLab;
afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
const minute = 60_000;

/** Returns whether a worker that joins is shown within half a minute. */
async function isJoinSeen(prepare: () => void): Promise<boolean> {
  const scenario = createFleetScenario(5, now);
  const [joining = ''] = scenario.nodes.slice(4).map(({ address }) => address);
  const addresses = createAddresses();
  addresses.listed.set(joining, null);
  const { endpoints } = scenario;
  lab = startLab({ scenario, endpoints, nodes: endpoints, poll: standardPoll, addresses });
  await pass(minute);
  lab.feed.setWatched(true);
  prepare();
  await pass(2 * minute);
  expect(lab.state().nodes.ids).toHaveLength(4);
  addresses.listed.delete(joining);
  await pass(30_000);
  return lab.state().nodes.byId[joining]?.contact.state === 'answering';
}

it.each([
  ['while the user is watching', () => {}, true],
  [
    'while the first control plane is down',
    () => lab.runner.fault({ name: 'node-blackholed', node: lab.state().nodes.ids[0] ?? null }),
    true,
  ],
  ['while nobody is looking', () => lab.feed.setWatched(false), false],
  ['during a run', () => lab.feed.setRunActive(true), false],
])('looks for joining workers, or spares the calls, %s', async (_, prepare, isSeen) => {
  expect(await isJoinSeen(prepare)).toBe(isSeen);
});
