import { afterEach, it } from 'vitest';
import { renderApp } from '../helpers/app.tsx';
import { expectAtEverySize } from '../helpers/pictures.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { states } from '../helpers/states.ts';

afterEach(unmountAllFrames);

it.each(Object.entries(states))('the screen: %s', async (_, state) => {
  await expectAtEverySize(async (size) => (await renderApp(state, size)).picture(), {
    inShort: /Talos mixed|low memory|○ unknown/g,
  });
});
