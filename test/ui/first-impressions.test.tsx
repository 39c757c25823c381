import { afterEach, describe, expect, it } from 'vitest';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { noteOrFooter } from '../helpers/footer.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { fakeRun } from '../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../helpers/upgrade.ts';
import { fakePower } from './power/power-lab.ts';
import { runViews } from './run/phases.ts';

afterEach(unmountAllFrames);

const escapeKey = '\u001b';
const homelab = clusterOf(homelabNodes);

describe('a practice cluster', () => {
  const faults = { list: () => [], toggle: () => {} };

  it.each([40, 80, 120])('is marked in the header at %i columns, a real one is not', async (columns) => {
    const practice = await renderApp(homelab, { columns, faults });
    expect(practice.lastFrame().split('\n')[0]).toMatch(/^ PRACTICE homelab/);
    const real = await renderApp(homelab, { columns });
    expect(real.lastFrame()).not.toContain('PRACTICE');
  });

  it.each(['R', 'X', 'Z', 'W'])('is marked above the plan that %s opens', async (key) => {
    const sources = { power: fakePower(homelabNodes) };
    const { press, lastFrame } = await renderApp(homelab, { columns: 80, rows: 24, faults, sources });
    await press(key);
    expect(lastFrame()).toMatch(/^ PRACTICE homelab.*\n ✔ Ready to /);
  });

  it.each([
    ['a', 'What do you want to do'],
    ['e', '✔ etcd: '],
  ])('is marked above the page that %s opens', async (key, answer) => {
    const sources = { power: fakePower(homelabNodes) };
    const { press, lastFrame } = await renderApp(homelab, { columns: 80, rows: 24, faults, sources });
    await press(key);
    expect(lastFrame()).toMatch(new RegExp(`^ PRACTICE homelab.*\\n ${answer}`));
  });

  it('is marked in the upgrade wizard and on the run page', async () => {
    const wizard = await renderApp(homelab, { columns: 80, rows: 24, faults });
    await wizard.press('u');
    expect(wizard.lastFrame()).toMatch(/^ PRACTICE homelab.*\n Which version do you want\?/);
    const run = fakeRun(runViews.working);
    const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
    const working = await renderApp(homelab, { columns: 80, rows: 24, faults, upgrade });
    await working.press('u');
    expect(working.lastFrame()).toMatch(/^ PRACTICE homelab.*\n.*intel is rebooting/);
  });
});

describe('a footer message', () => {
  it('is replaced by the key hints after a delay, which each new message restarts', async () => {
    const { press, elapse, lastFrame } = await renderApp(homelab);
    const lastLine = () => noteOrFooter(lastFrame());
    await press('%');
    await elapse(3000);
    await press('%');
    await elapse(3000);
    expect(lastLine()).toContain('% does nothing here');
    await elapse(3500);
    expect(lastLine()).toContain('? help');
  });
});

describe('a key of the node table', () => {
  it.each([
    ['services', '\t'],
    ['log', 'l'],
  ])('also works in the %s pane', async (_, toPane) => {
    const { press, screen } = await renderApp(homelab);
    await press(`${toPane}u`);
    expect(screen.view.getState().pages).toEqual(['target']);
  });

  it('gives way to the pane’s own key, and Space in the log marks no node', async () => {
    const { press, screen } = await renderApp(homelab);
    await press('le ');
    expect(screen.view.getState()).toMatchObject({ pane: 'log', pages: [], marked: [] });
  });
});

it('L on a node’s tab chooses logs, and Escape returns from them to the tab', async () => {
  const { press, screen } = await renderApp(homelab);
  await press('\r3Lkernel ryz\r');
  expect(screen.view.getState()).toMatchObject({ pages: [], log: { isFull: true, picked: [{ name: 'kernel' }] } });
  await press(escapeKey);
  expect(screen.view.getState().pages).toEqual(['node-disks']);
});

describe('the help', () => {
  it('lists the current page’s keys before those of other pages', async () => {
    const { press, lastFrame } = await renderApp(homelab, { rows: 400 });
    await press('e');
    await press('?a');
    const headings = lastFrame().match(/^ (?! ).+(?<! )(?= *$)|^─ on other pages/gm) ?? [];
    // The first line is the header.
    expect(headings.slice(1, 5)).toEqual([' etcd', ' pages', ' everywhere', '─ on other pages']);
  });

  it('is searched by words, or by the key itself', async () => {
    const { press, lastFrame } = await renderApp(homelab);
    await press('?');
    await press('/');
    for (const key of 'wipe') await press(key);
    expect(lastFrame()).toMatch(/^ {2}W +reset \(wipe\)/m);
    expect(lastFrame()).not.toContain('support bundle');
    await press('\r');
    await press('/');
    await press('\u0015');
    await press('B');
    expect(lastFrame()).toMatch(/^ {2}B +collect support bundles/m);
    expect(lastFrame()).not.toMatch(/^ {2}W /m);
    for (const key of 'xyz') await press(key);
    expect(lastFrame()).toContain('No key matches “Bxyz”');
    await press(escapeKey);
    expect(lastFrame()).toContain('─ keys of this page');
    await press(escapeKey);
    expect(lastFrame()).toContain('HEALTH');
  });
});
