import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import { selectNodes } from '../../../source/state/selectors.ts';
import type { TalosctlRunner } from '../../../source/talosctl/runner.ts';
import { type FeedLab, type FeedLabOptions, standardPoll, startLab } from '../../helpers/feed-lab.ts';
import { simulatedRunner } from '../../helpers/simulated-runner.ts';

const nodeCount = 120;
const nodes = ['10.64.0.1', '10.64.0.2', '10.64.0.3'];
let lab: FeedLab | undefined;

beforeEach(() => vi.useFakeTimers());
afterEach(() => {
  lab?.feed.stop();
  lab = undefined;
  vi.useRealTimers();
});

/** For the first minute, talosctl needs this long to start. */
function startSlowly(delayMs: number, hasBegun = () => true): FeedLabOptions {
  const startedAt = Date.now();
  return {
    async intercept({ signal }, answer) {
      const waitMs = Date.now() - startedAt < 60_000 && hasBegun() ? delayMs : 0;
      await abortableDelay(waitMs, signal);
      const result = await answer();
      return { ...result, durationMs: result.durationMs + waitMs };
    },
  };
}

const hasRollCallBegun = () => lab?.runner.calls.some(({ text }) => text.startsWith('events --tail')) ?? false;

/** The first stream of the roll call stalls after a few nodes. */
function stallRollCall(): FeedLabOptions {
  const streams = simulatedRunner(createFleetScenario(nodeCount, Date.now()));
  let hasStalled = false;
  const follow: TalosctlRunner['follow'] = (call) => {
    if (hasStalled || call.nodes.length < nodeCount / 2) return streams.follow(call);
    hasStalled = true;
    return streams.follow({ ...call, nodes: call.nodes.slice(0, 5) });
  };
  return { follow };
}

it.each<[string, () => FeedLabOptions]>([
  ['every call is slow', () => startSlowly(6000)],
  ['the calls become slow during the roll call', () => startSlowly(14_000, hasRollCallBegun)],
  ['the roll call stalls', stallRollCall],
])('reads a large cluster in groups if %s', async (_, overload) => {
  lab = startLab({
    scenario: createFleetScenario(nodeCount, Date.now()),
    poll: standardPoll,
    nodes,
    endpoints: nodes,
    ...overload(),
  });
  await vi.advanceTimersByTimeAsync(90_000);

  const responding = selectNodes(lab.state().nodes).filter(({ contact }) => contact.state === 'answering');
  const single = lab.runner.calls.filter(({ text }) => /^get .* -n [^,]+ -e/.test(text));
  expect(responding.length).toBe(nodeCount);
  expect(single.length).toBeLessThan(nodeCount / 3);
});

it('reads a node once, although it responds both with its group and alone', async () => {
  lab = startLab({ poll: standardPoll, ...startSlowly(800) });
  await vi.advanceTimersByTimeAsync(8000);

  const count = (command: string) => lab?.runner.calls.filter(({ text }) => text.startsWith(command)).length;
  expect(count('get machinestatus')).toBe(4);
  expect(count('get nodestatus')).toBe(1);
  expect(count('version --json')).toBe(1);
});
