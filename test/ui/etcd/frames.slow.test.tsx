import { afterEach, it } from 'vitest';
import { renderApp } from '../../helpers/app.tsx';
import { expectAtEverySize, expectFits } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { etcdStates, fakeActions } from './etcd-states.ts';

afterEach(unmountAllFrames);

const blocked = {
  'remove member': 'ryzen lives: reset its node instead, which also removes the member',
  disarm: 'there is no alarm',
};

it.each(Object.entries(etcdStates))('renders the etcd page: %s', async (_, state) => {
  await expectAtEverySize(async (size) => {
    const app = await renderApp(state, { ...size, sources: { actions: fakeActions(blocked) } });
    await app.press('e');
    return app.lastFrame();
  });
});

const smallest = [
  [20, 5],
  [30, 8],
  [40, 10],
] as const;

it.each(smallest)('the etcd page fits at %i×%i', async (columns, rows) => {
  const app = await renderApp(etcdStates.degraded, {
    columns,
    rows,
    sources: { actions: fakeActions(blocked) },
  });
  for (const keys of ['e', 'j', 'd', 'G']) {
    await app.press(keys);
    expectFits(app.lastFrame(), { columns, rows });
  }
});
