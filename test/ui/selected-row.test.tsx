import chalk from 'chalk';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { TalosService } from '../../source/domain/cluster/nodes/node.ts';
import { createServiceLogSource } from '../../source/domain/logs/source.ts';
import { displayWidth } from '../../source/text/width.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf } from '../helpers/cluster.ts';
import { homelabNode, readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

// The tests have no terminal, so chalk would write no colours.
const { level } = chalk;
beforeAll(() => {
  chalk.level = 1;
});
afterAll(() => {
  chalk.level = level;
});
afterEach(unmountAllFrames);

const services = ['apid', 'etcd', 'kubelet'].map(
  (id): TalosService => ({ id, state: 'Running', health: 'OK', message: '', changedAt: readAt }),
);
const homelab = clusterOf([homelabNode('ryzen', { services }), homelabNode('intel', { services })]);

const inBar = /\x1b\[4[45]m([^\x1b]*|\x1b\[(?!49m)[\d;]*m)*/g;
const withoutStyles = (text: string): string => text.replace(/\x1b\[[\d;]*m/g, '');

/** What stands in the bar of each row that has one. */
const barsOf = (frame: string): readonly string[] =>
  frame
    .split('\n')
    .map((row) => withoutStyles((row.match(inBar) ?? []).join('')))
    .filter((text) => text !== '');

describe.each([
  [80, 24],
  [120, 40],
  [200, 50],
])('at %i×%i, the selected row is a bar', (columns, rows) => {
  it.each([
    ['of the nodes', ''],
    ['of the services', '\t'],
    ['of the actions', 'a'],
    ['of the palette', ':'],
    ['of a node', '\r'],
    ['of the logs to choose from', 'L'],
    ['of the upgrade wizard', 'u'],
  ])('%s', async (_, keys) => {
    const app = await renderApp(homelab, { columns, rows });
    await app.press(keys);
    const bars = barsOf(app.lastFrame());
    expect(bars).toHaveLength(1);
    expect(bars[0]).toContain('▸');
    expect(displayWidth(bars[0] ?? '')).toBeGreaterThanOrEqual(Math.floor(columns * 0.4));
  });

  it('of a log', async () => {
    const app = await renderApp(homelab, { columns, rows });
    await app.press('l');
    app.showLines(createServiceLogSource('192.168.1.101', 'kubelet'), ['one', 'two']);
    await app.waitFor('two');
    expect(barsOf(app.lastFrame())).toEqual([]);
    await app.press('k');
    expect(barsOf(app.lastFrame())).toEqual([expect.stringMatching(/^▸.*two/)]);
  });
});
