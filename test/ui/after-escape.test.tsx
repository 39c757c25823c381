import { afterEach, expect, it } from 'vitest';
import { getFocus } from '../../source/ui/core/view-state.ts';
import { afterFirstNode, failingOn, stopAtGate } from '../domain/run/overview-lab.ts';
import { type AppFrame, renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { inSource } from '../helpers/in-source.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { homelabPlan } from '../helpers/runs.ts';
import { fakeSources } from '../helpers/sources.ts';
import { openRunPage } from './run/run-page-lab.tsx';

afterEach(unmountAllFrames);

const escapeKey = '\u001b';
const sources = { power: { ...fakeSources().power, prepare() {} } };
const focusOf = (app: AppFrame) => getFocus(app.screen.view.getState());

async function openPage(key: string): Promise<AppFrame> {
  const app = await renderApp(clusterOf(homelabNodes), { sources });
  await app.press(key);
  return app;
}

it('ignores a capital letter of the run right after Esc has left the run, but only once', async () => {
  const { app } = await openRunPage(stopAtGate(afterFirstNode(homelabPlan), failingOn('m1mac')).state(), { sources });
  await app.press(escapeKey);
  await app.press('W');
  expect(focusOf(app)).toBe('table');
  expect(app.lastFrame()).toContain('Esc left the page, so W was ignored');
  await app.press('W');
  expect(app.screen.view.getState().note).toMatch(/^W: /);
});

it.each([
  ['one after the other', [escapeKey, 'R']],
  ['together, as on a slow link', [`${escapeKey}R`]],
])('opens no reboot if Esc and R, which starts a shutdown, arrive %s', async (_, inputs) => {
  const app = await openPage('X');
  expect(focusOf(app)).toBe('power');
  for (const input of inputs) await app.press(input);
  expect(focusOf(app)).toBe('table');
});

it.each([
  [999, 'table'],
  [1000, 'power'],
])('%i ms after Esc, that letter leads to the %s page', async (delayMs, focus) => {
  const app = await openPage('X');
  await app.press(escapeKey);
  await app.elapse(delayMs);
  await app.press('R');
  expect(focusOf(app)).toBe(focus);
});

it.each([
  ['a capital letter that the closed page does not have', 'X', [escapeKey, 'W'], 'power'],
  ['a capital letter that does the same on both pages', 'h', [escapeKey, 'H'], 'share'],
  ['a small letter, and a capital one after it', 'X', [escapeKey, 'r', 'R'], 'power'],
  ['a capital letter after q has closed the page', 'X', ['q', 'R'], 'power'],
])('accepts %s', async (_, page, keys, focus) => {
  const app = await openPage(page);
  for (const key of keys) {
    await app.press(key);
    expect(app.screen.view.getState().note ?? '').not.toContain(inSource('was ignored'));
  }
  expect(focusOf(app)).toBe(focus);
});
