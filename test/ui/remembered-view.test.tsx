import { afterEach, expect, it } from 'vitest';
import { getFocus } from '../../source/ui/core/view-state.ts';
import { parseRememberedView, reopenPage, toRememberedView } from '../../source/ui/remembered-view.ts';
import { type AppFrame, renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

const ryzen = '192.168.1.101';
const place = ({ screen }: AppFrame) => getFocus(screen.view.getState());
const kept = ({ screen }: AppFrame) =>
  parseRememberedView(JSON.parse(JSON.stringify(toRememberedView(screen.view.getState()))));

/** Opens this page as at the start. Returns what new data of the cluster does. */
function reopen({ screen }: AppFrame, page: 'etcd' | 'node-etcd', node: string | null): () => void {
  const listeners = new Set<() => void>();
  reopenPage(screen, { page, node }, (listener) => {
    listeners.add(listener);
    return () => listeners.delete(listener);
  });
  return () => {
    for (const listener of listeners) listener();
  };
}

it('restores the sort order, filter and pane sizes, and shows the active filter', async () => {
  const before = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await before.press('ss-/m1');
  await before.press('\r');
  const { page, node, ...start } = kept(before);
  expect({ page, node }).toEqual({ page: undefined, node: undefined });
  const after = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40, start });
  expect(after.lastFrame()).toBe(before.lastFrame());
  expect(after.lastFrame()).toContain(' filter: m1 (esc clears it)');
  expect(after.lastFrame()).toContain('by name · 1 shown, 3 total');
});

it('remembers the topmost open view page, ignoring the palette', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40 });
  await app.press('e');
  await app.press(':');
  expect(kept(app)).toMatchObject({ page: 'etcd' });
  await app.press('\u001b');
  await app.press('q');
  expect(kept(app)).not.toHaveProperty('page');
});

it('reopens a node’s page once the node is discovered', async () => {
  const app = await renderApp(clusterOf([]), { columns: 120, rows: 40 });
  const news = reopen(app, 'node-etcd', ryzen);
  news();
  expect(place(app)).toBe('table');
  app.show(clusterOf(homelabNodes));
  news();
  expect(place(app)).toBe('node-etcd');
  expect(app.screen.view.getState().node.address).toBe(ryzen);
  expect(app.screen.view.getState().note).toMatch(/page that you last had open/);
});

it('does not reopen a page if the user has already navigated or loading took too long', async () => {
  const busy = await renderApp(clusterOf([]), { columns: 120, rows: 40 });
  const news = reopen(busy, 'etcd', null);
  await busy.press('\t');
  busy.show(clusterOf(homelabNodes));
  news();
  expect(place(busy)).toBe('services');
  const slow = await renderApp(clusterOf([]), { columns: 120, rows: 40 });
  const late = reopen(slow, 'etcd', null);
  await slow.elapse(6000);
  slow.show(clusterOf(homelabNodes));
  late();
  expect(place(slow)).toBe('table');
});

it.each([
  [{}],
  [{ sort: 'health', filter: 1, tableShare: 900, page: 'power', node: {} }],
  [{ sort: { column: 'toString', reversed: true }, tableShare: Number.NaN, page: 'toString' }],
  [{ sort: { column: 'health' }, page: null, node: null }],
])('restores nothing from the empty or invalid state %j', (said) => expect(parseRememberedView(said)).toEqual({}));

it('strips control sequences from a remembered filter', () => {
  expect(parseRememberedView({ filter: '\u001b[31mred\n' }).filter).toBe('red');
});
