import { afterEach, expect, it } from 'vitest';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { makeChoices } from '../../helpers/plans.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeUpgrade, planFor } from '../../helpers/upgrade.ts';

afterEach(unmountAllFrames);

it.each([
  ['checks', '3'],
  ['commands', '4'],
])('Esc goes from the %s back to the plan, and only then to the nodes', async (_page, key) => {
  const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), makeChoices());
  const app = await renderApp(clusterOf(homelabNodes), { upgrade });
  await app.press('u');
  await app.press(key);
  await app.press('\u001b');
  expect(app.screen.view.getState().pages).toEqual(['plan']);
  await app.press('\u001b');
  expect(app.screen.view.getState().pages).toEqual([]);
});
