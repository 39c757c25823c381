import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/clusters.ts';
import type { StreamCall, StreamResult } from '../../../source/talosctl/runner.ts';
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

/** Streams that say nothing until the test does. */
function createStreams() {
  const calls: StreamCall[] = [];
  const follow = (call: StreamCall): Promise<StreamResult> => {
    calls.push(call);
    const end: StreamResult = { stderr: '', exitCode: 0, durationMs: 0, failure: null };
    return new Promise((resolve) => call.signal.addEventListener('abort', () => resolve(end)));
  };
  return { follow, members: () => calls.filter(({ command }) => command[1] === 'members') };
}

it('shows a worker that joins within seconds', async () => {
  const scenario = createFleetScenario(5, now);
  const [joining = ''] = scenario.nodes.slice(4).map(({ address }) => address);
  const odd = createAddresses();
  odd.listed.set(joining, null);
  const { follow, members } = createStreams();
  const { endpoints } = scenario;
  lab = startLab({ scenario, endpoints, nodes: endpoints, poll: standardPoll, addresses: odd, follow });
  await pass(2 * minute);
  expect(lab.state().nodes.ids).toHaveLength(4);
  const [stream, ...others] = members();
  expect(stream).toMatchObject({ command: ['get', 'members', '--watch'], nodes: [endpoints[0]] });
  expect(others).toEqual([]);
  odd.listed.delete(joining);
  stream?.onBytes(Buffer.from(`+   ${endpoints[0]}   cluster   Member   new   1\n`));
  await pass(10_000);
  expect(lab.node(joining).contact.state).toBe('answering');
});

it('watches another control plane if the first stops responding, and none with a fixed node list', async () => {
  const { follow, members } = createStreams();
  lab = startLab({ poll: standardPoll, follow });
  await pass(minute);
  lab.runner.fault({ name: 'node-blackholed', node: '192.168.1.101' });
  await pass(3 * minute);
  expect(members().map(({ nodes }) => nodes[0])).toEqual(['192.168.1.101', '192.168.1.102']);
  lab.feed.stop();
  const fixed = createStreams();
  lab = startLab({ poll: standardPoll, follow: fixed.follow, source: 'configuration' });
  await pass(minute);
  expect(fixed.members()).toEqual([]);
});

it('ends the stream while nobody is looking, and starts another one afterwards', async () => {
  const { follow, members } = createStreams();
  lab = startLab({ poll: standardPoll, follow });
  await pass(minute);
  lab.feed.setWatched(false);
  await pass(minute);
  expect(members().map(({ signal }) => signal.aborted)).toEqual([true]);
  lab.feed.setWatched(true);
  await pass(3000);
  expect(members().map(({ signal }) => signal.aborted)).toEqual([true, false]);
});
