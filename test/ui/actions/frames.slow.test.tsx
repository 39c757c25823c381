import { afterEach, describe, expect, it } from 'vitest';
import type { ActionState } from '../../../source/domain/actions/types.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { openPage } from '../../../source/ui/pages/commands.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize, expectFits, expectPicture, type Size } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fleet, sizes, states } from '../../helpers/states.ts';
import { fakeActions, progress, requestAt, requests, restartOn } from './requests.ts';

afterEach(unmountAllFrames);

async function openAction(
  state: ActionState,
  size: Size,
  cluster: ClusterState = clusterOf(homelabNodes),
): Promise<AppFrame> {
  const app = await renderApp(cluster, { ...size, sources: { actions: fakeActions(state) } });
  await app.press('a');
  await app.elapse(400);
  return app;
}

it.each(Object.entries(requests))('renders the action page: %s', async (_, state) => {
  await expectAtEverySize(async (size) => (await openAction(state, size)).lastFrame());
});

describe('the action page', () => {
  it('renders names with wide and combining characters', async () => {
    const steps = [restartOn('节点一号'), restartOn('e\u0301toile')];
    const state = requestAt(0, progress('confirming'), steps);
    await expectAtEverySize(async (size) => (await openAction(state, size, states['wide characters'])).lastFrame());
  });

  it('shows no confirmation prompt in a read-only context', async () => {
    const state = requestAt(0, progress('confirming'));
    const size = { columns: 120, rows: 24 };
    const app = await openAction(state, size, clusterOf(homelabNodes, { readOnly: true }));
    expectPicture(app.lastFrame(), size);
  });

  it('has nothing to show without a request', async () => {
    const size = { columns: 80, rows: 15 };
    const app = await renderApp(clusterOf(homelabNodes), { ...size, sources: { actions: fakeActions() } });
    openPage(app.screen, 'action');
    await app.press('');
    expectPicture(app.lastFrame(), size);
  });

  it('has its progress shown in the header of other pages too', async () => {
    const watching = requests.watching;
    if (!watching) throw new Error('no such request');
    // In a narrower header, the counts take the room.
    for (const [columns, rows] of sizes.filter(([width]) => width >= 80)) {
      const app = await renderApp(clusterOf(homelabNodes), {
        columns,
        rows,
        sources: { actions: fakeActions(watching) },
      });
      expect(app.lastFrame().split('\n')[0]).toContain('restart kubelet 2/2');
    }
  });
});

const unreadServices = clusterOf([homelabNode('ryzen', { services: [] }), homelabNode('intel')]);

const clusters: Readonly<Record<string, ClusterState>> = {
  'of a healthy cluster': clusterOf(homelabNodes),
  'of a reader': states['role reader'] ?? clusterOf([]),
  'of a read-only context': clusterOf(homelabNodes, { readOnly: true }),
  'of a node without services': unreadServices,
  'of a view that is lost': states['the view lost'] ?? clusterOf([]),
  'of wide names': states['wide characters'] ?? clusterOf([]),
};

it.each(Object.entries(clusters))('renders the actions page %s', async (_, cluster) => {
  await expectAtEverySize(async (size) => {
    const app = await renderApp(cluster, { ...size, sources: { actions: fakeActions() } });
    await app.press('a');
    return app.lastFrame();
  });
});

describe('marks', () => {
  it('appear before the names, and the actions page targets the marked nodes', async () => {
    await expectAtEverySize(async (size) => {
      const app = await renderApp(clusterOf(fleet(8)), { ...size, sources: { actions: fakeActions() } });
      await app.press('  j ');
      await app.press('\t ');
      const marked = app.lastFrame();
      await app.press('\u001b');
      await app.press('a');
      return [marked, app.lastFrame()];
    });
  });
});

const smallest = [
  [20, 5],
  [30, 8],
  [40, 10],
] as const;

it.each(smallest)('every page has the right size at %i×%i', async (columns, rows) => {
  const actions = fakeActions();
  const app = await renderApp(clusterOf(homelabNodes), { columns, rows, sources: { actions } });
  await app.press('a');
  for (const state of [null, ...Object.values(requests)]) {
    actions.set(state);
    if (state) openPage(app.screen, 'action');
    await app.press('d');
    await app.press('d');
    expectFits(app.lastFrame(), { columns, rows });
  }
});
