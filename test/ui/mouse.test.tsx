import { afterEach, describe, expect, it } from 'vitest';
import type { TalosService } from '../../source/domain/cluster/nodes/node.ts';
import { createServiceLogSource } from '../../source/domain/logs/source.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import type { MouseEvent } from '../../source/terminal/mouse.ts';
import { createMouseHandler } from '../../source/ui/keys/handle-mouse.ts';
import { type AppFrameOptions, renderApp } from '../helpers/app.tsx';
import { clusterOf } from '../helpers/cluster.ts';
import { homelabNode, readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { fleet } from '../helpers/states.ts';

afterEach(unmountAllFrames);

const services = ['apid', 'etcd', 'kubelet'].map(
  (id): TalosService => ({ id, state: 'Running', health: 'OK', message: '', changedAt: readAt }),
);
const homelab = clusterOf([
  homelabNode('ryzen', { services }),
  homelabNode('intel', { services }),
  homelabNode('m1mac', { services }),
]);
const many = clusterOf(fleet(100));

async function openMouse(options: AppFrameOptions = {}, state: ClusterState = homelab) {
  const app = await renderApp(state, options);
  const handle = createMouseHandler(app.screen);
  const send = async (...events: readonly MouseEvent[]) => {
    for (const event of events) handle(event);
    await app.press('');
  };
  /** Where the text is on the screen. */
  const locate = (text: string) => {
    const rows = app.picture().split('\n');
    const row = rows.findIndex((one) => one.includes(text));
    if (row < 0) throw new Error(`not on the screen: ${text}\n${app.lastFrame()}`);
    return { row, column: rows[row]?.indexOf(text) ?? 0 };
  };
  return {
    app,
    send,
    locate,
    click: (text: string) => send({ kind: 'press', ...locate(text) }, { kind: 'release', ...locate(text) }),
    turn: (kind: 'wheel up' | 'wheel down', text: string) => send({ kind, ...locate(text) }),
  };
}

describe.each([
  [80, 24],
  [120, 40],
  [200, 50],
])('at %i×%i, a click', (columns, rows) => {
  const size = { columns, rows };

  it('selects a node, and a second one opens it', async () => {
    const { app, click } = await openMouse(size);
    await click('m1mac');
    expect(app.lastFrame()).toMatch(/^ ▸ m1mac/m);
    expect(app.screen.view.getState().pages).toEqual([]);
    await click('m1mac');
    expect(app.lastFrame()).toMatch(/^─ m1mac +▸1 overview/m);
  });

  it('opens a tab, and selects a row in it', async () => {
    const { app, click } = await openMouse(size);
    await app.press('\r');
    await click(' 2 services');
    expect(app.lastFrame()).toContain('▸2 services');
    await click('kubelet');
    expect(app.lastFrame()).toMatch(/^ ▸ .*kubelet/m);
  });

  it('on a key of the footer does what the key does', async () => {
    const { app, click } = await openMouse(size);
    await click('? help');
    expect(app.lastFrame()).toContain('keys of this page');
    await click('esc back');
    expect(app.lastFrame()).toMatch(/^ ▸ ryzen/m);
  });
});

describe('the panes', () => {
  const size = { columns: 120, rows: 40 };

  it('take focus on a click, and clicking a service shows its log', async () => {
    const { app, click } = await openMouse(size);
    await click('busiest pods');
    await click('  apid');
    expect(app.lastFrame()).toMatch(/^ ▸ apid/m);
    expect(app.lastFrame()).toContain('ryzen · apid log');
    await click('  intel');
    expect(app.screen.view.getState().pane).toBe('table');
    expect(app.lastFrame()).toMatch(/^ ▸ intel/m);
  });

  it('are resized within limits by dragging the divider', async () => {
    const { app, send } = await openMouse(size, many);
    const line = () =>
      app
        .picture()
        .split('\n')
        .findIndex((row) => row.startsWith('╰')) + 1;
    const before = line();
    const dragTo = (row: number) =>
      send(
        { kind: 'press', column: 50, row: line() },
        { kind: 'drag', column: 50, row },
        { kind: 'release', column: 50, row },
      );
    await dragTo(before - 7);
    expect(line()).toBe(before - 7);
    await dragTo(30);
    expect(line()).toBe(30);
    await dragTo(0);
    expect(line()).toBe(6);
    await dragTo(39);
    expect(line()).toBeGreaterThan(30);
    const last = line();
    await send({ kind: 'drag', column: 50, row: 10 });
    expect(line()).toBe(last);
    expect(app.screen.view.getState().pane).toBe('table');
  });

  it('can also be resized by dragging the table’s bottom border', async () => {
    const { send, locate } = await openMouse(size, many);
    const { row, column } = locate('of 100');
    await send({ kind: 'press', row, column }, { kind: 'drag', row: row - 5, column });
    expect(locate('of 100').row).toBe(row - 5);
  });
});

describe('the wheel', () => {
  const size = { columns: 120, rows: 40 };

  it('scrolls the list under the pointer without moving the focus', async () => {
    const { app, turn } = await openMouse(size);
    await app.press('\t');
    await turn('wheel down', 'ryzen ');
    expect(app.screen.selectedId()).toBe('192.168.1.102');
    expect(app.screen.view.getState().pane).toBe('services');
  });

  it('scrolls a log immediately, and resumes following at its end', async () => {
    const { app, turn } = await openMouse(size);
    const lines = Array.from(
      { length: 100 },
      (_, at) => `W1123 04:00:00.000000    2089 kubelet.go:1] line ${String(at + 1).padStart(3, '0')}`,
    );
    app.showLines(createServiceLogSource('192.168.1.101', 'kubelet'), lines);
    await app.waitFor('line 100');
    await turn('wheel up', 'line 100');
    expect(app.lastFrame()).not.toContain('line 100');
    expect(app.lastFrame()).toContain('line 097');
    await turn('wheel down', 'line 097');
    expect(app.lastFrame()).toContain('line 100');
    await turn('wheel down', 'line 097');
    expect(app.screen.view.getState().log.pause).toBeNull();
  });

  it('scrolls text', async () => {
    const { app, turn } = await openMouse(size);
    await app.press('?a');
    await turn('wheel down', '─ all keys');
    expect(app.screen.view.getState().dialogTop).toBe(3);
  });
});

describe('while text is typed', () => {
  it('a click neither adds to it nor submits it', async () => {
    const { app, click } = await openMouse();
    await app.press('/192');
    await click('ryzen ');
    await click('ryzen ');
    expect(app.screen.view.getState().filterField?.text).toBe('192');
    expect(app.screen.view.getState().pages).toEqual([]);
  });

  it('a second click runs an entry of the palette', async () => {
    const { app, click } = await openMouse();
    await app.press(':');
    await app.press('mouse');
    expect(app.lastFrame()).toContain('turn the mouse on');
    await click('turn the mouse on');
    expect(app.screen.view.getState().hasMouse).toBe(true);
    expect(app.lastFrame()).toContain('hold Shift to select text');
  });
});
