import { afterEach, expect, it } from 'vitest';
import { displayWidth } from '../../source/text/width.ts';
import { pageNames } from '../../source/ui/core/page-names.ts';
import { pageKeysHelpLines } from '../../source/ui/help/page-keys.ts';
import { lineToText } from '../../source/ui/text/lines.ts';
import { shortenDescription } from '../../source/ui/text/shorten-description.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

it('opens with the most used keys, and lists all keys when a is pressed', async () => {
  const { press, lastFrame } = await renderApp(clusterOf(homelabNodes), { columns: 80, rows: 24 });
  await press('?');
  expect(lastFrame()).toMatch(/^ inspect *\n {2}↵ +open the selected node.*^ {2}a +list all actions/ms);
  expect(lastFrame()).not.toContain('reset (wipe)');
  expect(lastFrame()).not.toMatch(/1–\d+ of|…/);
  await press('a');
  expect(lastFrame()).toMatch(/─ all keys.*1–20 of/s);
  await press('??');
  expect(lastFrame()).toContain('─ keys of this page');
});

it('fits 80 by 24 on every page, with about a dozen keys at most', async () => {
  const { screen } = await renderApp(clusterOf(homelabNodes));
  // Whether a key is available depends on a page that is really open.
  const bindings = screen.bindings.filter((one) => !one.practice).map(({ unavailable: _, ...rest }) => rest);
  const nodes = screen.view.getState();
  for (const place of ['table', 'services', 'log', ...pageNames] as const) {
    const isPane = place === 'table' || place === 'services' || place === 'log';
    const view = {
      ...screen.view,
      getState: () => ({ ...nodes, ...(isPane ? { pane: place } : { pages: [place] }) }),
    };
    const lines = pageKeysHelpLines({ ...screen, view, bindings }, 80, 20).map(lineToText);
    expect(lines.length, place).toBeLessThanOrEqual(20);
    expect(Math.max(...lines.map(displayWidth)), place).toBeLessThanOrEqual(80);
    const keyCount = lines.filter((line) => /^ {2}[^ ●]/.test(line)).length;
    expect(keyCount, place).toBeGreaterThan(0);
    expect(keyCount, place).toBeLessThanOrEqual(13);
  }
});

it.each([
  [60, null, 'sort nodes: by name, CPU or memory; asks first'],
  [40, null, 'sort nodes: by name, CPU or memory'],
  [25, null, 'sort nodes'],
  [35, 'no nodes', 'sort nodes (not now: no nodes)'],
  [6, 'no nodes', 'sort …'],
])('shortens a description to %i columns at a clause', (columns, reason, expected) => {
  expect(shortenDescription('sort nodes: by name, CPU or memory; asks first', reason, columns).text).toBe(expected);
});
