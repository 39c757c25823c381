import { afterEach, expect, it } from 'vitest';
import type { AppPod } from '../../source/domain/apps/types.ts';
import { renderApp } from '../helpers/app.tsx';
import { appPod, openRecorder } from '../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

const withPods = (...pods: readonly AppPod[]) =>
  clusterOf(homelabNodes, { apps: { status: 'ok', value: openRecorder(...pods).at(0), at: readAt } });

it('gives the age of the data once while the link is lost, and calls no node healthy', async () => {
  const answeredAt = Object.fromEntries(homelabNodes.map(({ address }) => [address, readAt - 40_000]));
  const app = await renderApp(
    clusterOf(homelabNodes, { answeredAt, linkOutage: { checkedAt: readAt, jumpFailure: null } }),
  );
  expect(app.lastFrame().match(/\b40 s\b/g)).toHaveLength(1);
  expect(app.lastFrame().match(/○ was healthy/g)).toHaveLength(3);
  expect(app.lastFrame()).not.toContain('●');
});

it('counts the applications in the header at 80 columns', async () => {
  const app = await renderApp(withPods(appPod('web-1', 'ryzen')), { columns: 80, rows: 24 });
  expect(app.lastFrame().split('\n')[0]).toMatch(/nodes 3\/3 +apps 1\/1 +etcd 3\/3/);
});

it('keeps each group of the help in one column on a wide screen', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 200, rows: 50 });
  await app.press('?');
  expect(app.lastFrame()).toMatch(/^ general *\n {2}: .*\n {2}\/ .*\n {2}s .*\n {2}q /m);
});

it.each(['share', 'issue', 'bug', 'export'])('finds the report first for the word %s', async (word) => {
  const app = await renderApp(clusterOf(homelabNodes));
  await app.press(':');
  await app.press(word);
  expect(app.lastFrame()).toMatch(/▸ +share +H /);
});
