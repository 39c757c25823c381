import { afterEach, describe, expect, it } from 'vitest';
import { type AppFrame, renderApp } from '../helpers/app.tsx';
import { clusterOf } from '../helpers/cluster.ts';
import { failingContact, homelabNode } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { fleet } from '../helpers/states.ts';

afterEach(unmountAllFrames);

const homelab = clusterOf([
  homelabNode('ryzen'),
  homelabNode('intel', {}, { cpuPercent: 40 }),
  homelabNode('m1mac', {}, { contact: failingContact(2), cpuPercent: 7 }),
]);

const shownNodeNames = ({ lastFrame }: AppFrame) =>
  lastFrame()
    .split('\n')
    .flatMap((line) => /^ [ ▸] (\S+) +[●✖] /.exec(line)?.[1] ?? []);
const selectedOf = ({ lastFrame }: AppFrame) => /▸ (\S+)/.exec(lastFrame())?.[1];

describe('sorting', () => {
  it('cycles with s, reverses with S, and is shown in the column heading and a label', async () => {
    const app = await renderApp(homelab);
    expect(shownNodeNames(app)).toEqual(['ryzen', 'intel', 'm1mac']);
    await app.press('s');
    expect(shownNodeNames(app)).toEqual(['m1mac', 'ryzen', 'intel']);
    expect(app.lastFrame()).toMatch(/HEALTH ▼/);
    expect(app.lastFrame()).toMatch(/ by health *$/m);
    await app.press('S');
    expect(shownNodeNames(app)).toEqual(['ryzen', 'intel', 'm1mac']);
    expect(app.lastFrame()).toMatch(/HEALTH ▲/);
    expect(app.lastFrame()).toMatch(/ by health, reversed *$/m);
    await app.press('s');
    expect(shownNodeNames(app)).toEqual(['intel', 'm1mac', 'ryzen']);
    expect(app.lastFrame()).toMatch(/NODE▲/);
  });

  it('keeps the selected node selected, also when data changes the order', async () => {
    const app = await renderApp(homelab);
    await app.press('j');
    expect(selectedOf(app)).toBe('intel');
    await app.press('ss');
    expect(shownNodeNames(app)[0]).toBe('intel');
    expect(selectedOf(app)).toBe('intel');
    await app.press('ss');
    expect(app.lastFrame()).toMatch(/CPU ▼/);
    expect(shownNodeNames(app)).toEqual(['intel', 'm1mac', 'ryzen']);
    app.show(
      clusterOf([
        homelabNode('ryzen', {}, { cpuPercent: 90 }),
        homelabNode('intel', {}, { cpuPercent: 40 }),
        homelabNode('m1mac', {}, { cpuPercent: 60 }),
      ]),
    );
    await app.waitFor('90 %');
    expect(shownNodeNames(app)).toEqual(['ryzen', 'm1mac', 'intel']);
    expect(selectedOf(app)).toBe('intel');
  });

  it('works together with filtering on 500 nodes', async () => {
    const app = await renderApp(clusterOf(fleet(500)));
    await app.press('s');
    expect(app.lastFrame()).toMatch(/worker-8 .*▲ NotReady/);
    await app.press('/');
    await app.press('degraded');
    await app.press('\r');
    expect(app.lastFrame()).toContain('by health · 1–');
    expect(app.lastFrame()).toContain('of 74 shown, 500 total');
    await app.press('sss');
    expect(app.lastFrame()).toContain('CPU ▼');
    await app.press('G');
    expect(selectedOf(app)).toBe('worker-398');
    await app.press('sss\u001b');
    expect(selectedOf(app)).toBe('worker-398');
    expect(app.lastFrame()).not.toContain('CPU ▼');
  });

  it('puts a failing node first in a long table; the filter matches the displayed text', async () => {
    const [worker] = fleet(30).slice(-1);
    const others = fleet(29);
    if (!worker) expect.unreachable();
    const app = await renderApp(clusterOf([...others, { ...worker, contact: failingContact(2) }]));
    expect(app.lastFrame().split('\n')[3]).toContain('✖ not responding');
    await app.press('s');
    const cardRow = () =>
      app
        .lastFrame()
        .split('\n')
        .findIndex((line) => line.startsWith('─'));
    const whole = cardRow();
    await app.press('/not responding');
    expect(cardRow()).toBe(whole);
    // The panes get the rows that the filter has emptied.
    await app.press('\r');
    expect([whole > 9, cardRow()]).toEqual([true, 9]);
    expect(app.lastFrame()).toContain('1 shown, 30 total');
  });
});
