import { afterEach, expect, it } from 'vitest';
import { getFocus } from '../../source/ui/core/view-state.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

const keys = { sort: 'o', help: 'H', quit: 'Q', health: 'ctrl+e', redraw: 'R', reboot: 'b' };

it('footer, help, actions and palette show custom keys, and the replaced keys do nothing', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 140, rows: 60, keys });
  expect(app.lastFrame()).toMatch(/ {3}o sort .* H help {3}Q quit$/);
  await app.press('s');
  expect(app.lastFrame()).toContain('s does nothing here; press H for the keys');
  await app.press('o');
  expect(app.screen.view.getState().sort.column).toBe('health');
  await app.press('H');
  expect(app.lastFrame()).toMatch(/^ {2}o +sort nodes/m);
  await app.press('\u001b');
  await app.press('a');
  expect(app.lastFrame()).toMatch(/^ {3}Ctrl\+E +cluster +doctor/m);
  expect(app.lastFrame()).toMatch(/^ {3}b +node +reboot/m);
  await app.press('\u0005');
  expect(getFocus(app.screen.view.getState())).toBe('doctor');
  await app.press('\u001b');
  await app.press(':');
  await app.press('what is wrong');
  expect(app.lastFrame()).toMatch(/ ▸ {2}doctor +Ctrl\+E /);
});

it.each([
  ['a letter', 'h', '\u001bt', 'timeline'],
  ['a letter, in a text field', '/', '\u001bt', 'timeline'],
  ['an arrow', 'h', '\u001b\u001b[B', 'table'],
  ['a control key', 't', '\u001b\u0005', 'etcd'],
])('Escape and %s that arrive together are two keys', async (_, opens, bytes, focus) => {
  const app = await renderApp(clusterOf(homelabNodes), { keys: { etcd: 'ctrl+e' } });
  await app.press(opens);
  await app.press(bytes);
  expect(getFocus(app.screen.view.getState())).toBe(focus);
});

it('Escape plus a key is not split if it is a bound Alt key or a late terminal response', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { keys: { help: 'alt+x' } });
  await app.press('/');
  await app.press('intel');
  await app.press('\u001bb');
  await app.press('\u001bP>|XTerm(388)\u001b\\');
  expect(app.screen.view.getState().filterField).toEqual({ text: 'intel', cursor: 0 });
  await app.press('\r');
  await app.press('\u001bx');
  expect(app.screen.view.getState()).toMatchObject({ dialog: 'help', filter: 'intel' });
});

it('letters are typed into the log picker even if they are bound elsewhere', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 120, rows: 40, keys });
  await app.press('L');
  await app.press('R');
  expect(app.screen.view.getState().picker.query.text).toBe('R');
  expect(app.asked).not.toContain('repaint');
});

it('the palette opens a page whose only key the user has given to another action', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { keys: { sort: 'e' } });
  await app.press('e');
  expect(app.screen.view.getState().sort.column).toBe('health');
  await app.press(':');
  await app.press('etcd');
  await app.press('\r');
  expect(getFocus(app.screen.view.getState())).toBe('etcd');
});

it('the footer leaves out an action that has lost its key', async () => {
  const app = await renderApp(clusterOf(homelabNodes), { columns: 200, rows: 50, keys: { sort: 'u' } });
  const footer = app.lastFrame().split('\n').at(-1);
  expect(footer).toContain('u sort');
  expect(footer).not.toContain('upgrade');
});
