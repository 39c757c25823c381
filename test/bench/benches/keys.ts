import { setTimeout as delay } from 'node:timers/promises';
import { createFleetScenario, getFleetHostname } from '../../../source/simulator/cluster/clusters.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { type Lab, withLab } from '../lab.ts';
import { type Figure, figure, percentile } from '../report.ts';

const presses = 100;
/** The first round of a fleet gets to the logs only after half a minute. */
const fleetPresses = 490;
/** Between an echo and the next key, in ms: a person who walks down a list. */
const restMs = 50;
const fleetRestMs = 120;

/** From a key to the frame that shows what it did, while the polls go on. */
export async function keys(): Promise<readonly Figure[]> {
  const few = await withLab({}, async ({ terminal }) => {
    await terminal.waitFor('● healthy');
    return pressAll(terminal, (press) => (press % 2 === 0 ? ['j', 'intel'] : ['k', 'ryzen']));
  });
  const many = await withLab({ scenario: createFleetScenario(500, Date.now()) }, async (lab) => {
    await whenWhole(lab);
    return pressAll(lab.terminal, (press) => ['j', getFleetHostname(press + 1)], fleetPresses, fleetRestMs);
  });
  return [...figures('3 nodes', few), ...figures('500 nodes', many)];
}

/** Every row is there, and the first round is about to begin. */
async function whenWhole({ terminal }: Lab): Promise<void> {
  await terminal.waitFor(/nodes 500\/500.*\n [●○] .*healthy/, { timeoutMs: 60_000 });
  await terminal.waitFor(getFleetHostname(12), { timeoutMs: 30_000 });
}

/** @param step - the key of each press, and the name of the node that is selected after it. */
async function pressAll(
  terminal: Terminal,
  step: (press: number) => readonly [key: string, selected: string],
  count = presses,
  pauseMs = restMs,
): Promise<readonly number[]> {
  const times: number[] = [];
  for (let press = 0; press < count; press++) {
    const [key, selected] = step(press);
    await delay(pauseMs);
    const startedAt = performance.now();
    terminal.write(key);
    await terminal.waitFor(`▸ ${selected} `);
    times.push(performance.now() - startedAt);
  }
  return times;
}

function figures(name: string, times: readonly number[]): readonly Figure[] {
  const note = `of ${times.length} presses of a key`;
  return [
    figure(`${name}, p50`, percentile(times, 0.5), 'ms', note),
    figure(`${name}, p95`, percentile(times, 0.95), 'ms'),
    figure(`${name}, p99`, percentile(times, 0.99), 'ms'),
    figure(`${name}, slowest`, Math.max(...times), 'ms'),
  ];
}
