import { afterEach, expect, it } from 'vitest';
import { isMeantForRun } from '../../source/ui/keys/after-escape.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

it.each([
  ['ignores a capital of the run right after Escape left it', 'run', 'E', 'table', 200, true],
  ['accepts it a second later', 'run', 'E', 'table', 1000, false],
  ['accepts it if Escape only closed a field', 'run', 'E', 'run', 200, false],
  ['accepts it after another page', 'doctor', 'E', 'table', 200, false],
  ['accepts a small letter', 'run', 'l', 'table', 200, false],
] as const)('%s', async (_, from, key, to, delay, isIgnored) => {
  const { screen } = await renderApp(clusterOf(homelabNodes));
  isMeantForRun('escape', from, { ...screen, now: () => 0 });
  const later = { ...screen, now: () => delay };
  expect(isMeantForRun(key, to, later)).toBe(isIgnored);
  expect(isMeantForRun(key, to, later)).toBe(false);
});
