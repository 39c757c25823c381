import { setTimeout as delay } from 'node:timers/promises';
import { createFleetScenario, getFleetHostname } from '../../../source/simulator/cluster/clusters.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { type Lab, withLab } from '../lab.ts';
import { whenLoaded } from '../quiet-minute.ts';
import { distribution, type Figure, figure } from '../report.ts';
import { withWriter } from './logs.ts';

const minuteMs = 60_000;
const followMs = 20_000;
const farMs = 150;
const scrolledRows = 100;
const changes = 2;
const presses = 30;

/** What a slow or long line to the terminal has to carry, at 120×40, and how soon a key is answered over it. */
export async function link(): Promise<readonly Figure[]> {
  const atRest = await withLab({}, async (lab) => {
    await whenLoaded(lab);
    return [await idle(lab), await changed(lab)];
  });
  return [...atRest, await scrolled(), await followed(), await pressedFarAway()];
}

async function bytesOf(terminal: Terminal, act: () => Promise<void>): Promise<number> {
  const before = terminal.bytes();
  await act();
  return terminal.bytes() - before;
}

async function idle({ terminal }: Lab): Promise<Figure> {
  const bytes = await bytesOf(terminal, () => delay(minuteMs));
  return figure('nothing changes', bytes, 'bytes/min', 'three nodes, all loaded');
}

/** What a poll that brings one change costs. */
async function changed({ terminal, practice }: Lab): Promise<Figure> {
  const fault = { name: 'cordoned', node: 'intel' } as const;
  const bytes = await bytesOf(terminal, async () => {
    for (let change = 0; change < changes; change++) {
      const isCordoned = change % 2 === 0;
      if (isCordoned) practice.applyFault(fault);
      else practice.clearFaults(fault);
      // Kubernetes is polled: there is no event for it.
      await terminal.waitFor(isCordoned ? /intel .*● cordoned/ : /intel .*healthy {2}/, {
        timeoutMs: minuteMs,
      });
    }
  });
  return figure('a poll with one change', bytes / changes, 'bytes', 'a node is cordoned, or no longer');
}

async function scrolled(): Promise<Figure> {
  return withLab({ scenario: createFleetScenario(500, Date.now()) }, async ({ terminal, whenQuiet }) => {
    await terminal.waitFor(/nodes 500\/500.*\n [●○] .*healthy/, { timeoutMs: minuteMs });
    await terminal.waitFor(getFleetHostname(12), { timeoutMs: minuteMs });
    await whenQuiet();
    const bytes = await bytesOf(terminal, async () => {
      for (let row = 1; row <= scrolledRows; row++) {
        terminal.write('j');
        await terminal.waitFor(`▸ ${getFleetHostname(row)} `);
      }
    });
    return figure(`scrolling ${scrolledRows} rows`, bytes / 1000, 'kB', 'a key for each, in a table of 500 nodes');
  });
}

async function followed(): Promise<Figure> {
  return withWriter(20, 60, async ({ terminal }) => {
    // The page is full by then, and the key that opened it is long ago.
    await delay(5000);
    const bytes = await bytesOf(terminal, () => delay(followMs));
    return figure('following 20 lines a second', (bytes / followMs) * 60, 'kB/min', 'full page');
  });
}

async function pressedFarAway(): Promise<Figure> {
  return withLab({ delayMs: farMs }, async (lab) => {
    await whenLoaded(lab);
    const times: number[] = [];
    for (let press = 0; press < presses; press++) {
      await delay(100);
      const startedAt = performance.now();
      lab.terminal.write(press % 2 === 0 ? 'j' : 'k');
      await lab.terminal.waitFor(press % 2 === 0 ? '▸ intel ' : '▸ ryzen ');
      times.push(performance.now() - startedAt);
    }
    return distribution('key to paint, far away', times, 'ms', `${farMs} ms each way`);
  });
}
