import { afterEach, describe, expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../source/domain/base/loaded.ts';
import type { TalosService } from '../../source/domain/cluster/nodes/node.ts';
import { createServiceLogSource } from '../../source/domain/logs/source.ts';
import { applyAddressChange } from '../../source/state/updates.ts';
import { displayWidth } from '../../source/text/width.ts';
import type { FaultListItem } from '../../source/ui/core/page-states.ts';
import { type AppFrame, renderApp } from '../helpers/app.tsx';
import { clusterOf } from '../helpers/cluster.ts';
import { denied, failingContact, homelabNode, makeNode, readAt } from '../helpers/nodes.ts';
import { expectAtEverySize, expectPicture, type Size } from '../helpers/pictures.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

const running = (id: string, hours: number): TalosService => ({
  id,
  state: 'Running',
  health: 'OK',
  message: 'Health check successful',
  changedAt: readAt - hours * 3_600_000,
});
const services: readonly TalosService[] = [
  { ...running('apid', 49), health: '?' },
  running('containerd', 49),
  running('etcd', 30),
  { ...running('udevd', 49), state: 'Finished', health: '?', message: 'Service finished', changedAt: null },
  { ...running('kubelet', 0), changedAt: readAt - 130_000 },
  running('trustd', 49),
];
const failedKubelet: readonly TalosService[] = services.map((service) =>
  service.id === 'kubelet'
    ? { ...service, state: 'Failed', health: '?', message: 'exit code 1', changedAt: readAt }
    : service,
);
const nodes = [homelabNode('ryzen', { services }), homelabNode('intel', { services }), homelabNode('m1mac')];
const healthy = clusterOf(nodes);
const degraded = clusterOf([
  homelabNode('ryzen', { services: failedKubelet }),
  homelabNode('intel', { services }),
  homelabNode('m1mac', { services }, { contact: failingContact(2) }),
]);

const kubelet = createServiceLogSource('192.168.1.101', 'kubelet');
const two = (value: number) => String(value).padStart(2, '0');
const logLines = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, index) => {
    const number = from + index;
    const time = `04:${two(Math.floor(number / 60))}:${two(number % 60)}.000000`;
    return `I1123 ${time}    2089 kubelet_volumes.go:163] "Cleaned up" podUID="${number}"`;
  });

/** The titles of the panes on the screen. */
const titles = (frame: AppFrame) => (frame.lastFrame().match(/^─.*$/gm) ?? []).join('\n');

describe('panes', () => {
  async function open(focus: string, size: Size): Promise<AppFrame> {
    const app = await renderApp(degraded, size);
    await app.press(focus);
    app.showLines(kubelet, logLines(1, 60));
    // Until the frame has settled.
    await app.press('');
    return app;
  }

  it('render with the table focused, then with the services focused', async () => {
    await expectAtEverySize(async (size) => {
      const app = await open('', size);
      const first = app.lastFrame();
      await app.press('\t');
      return [first, app.lastFrame()];
    });
  });
  it('render with the log focused and paused, then with its stream failing', async () => {
    await expectAtEverySize(async (size) => {
      const app = await open('l', size);
      await app.press('kkkk');
      app.showLines(kubelet, logLines(61, 72));
      await app.waitFor('paused, 12 new');
      const paused = app.lastFrame();
      await app.press('G');
      const ring = app.archive.open(kubelet);
      app.archive.mark(ring, { kind: 'gap', from: readAt - 60_000, to: readAt });
      app.showLines(kubelet, ['other']);
      app.showStatus(kubelet, 'waiting', 'no response from 192.168.1.101; trying again');
      await app.waitFor('retrying');
      return [paused, app.lastFrame()];
    });
  });
});

describe('the focus', () => {
  it('cycles with Tab and Shift+Tab, and is marked in the pane title', async () => {
    const app = await renderApp(healthy);
    expect(titles(app)).not.toContain('▸');
    await app.press('\t');
    expect(titles(app)).toMatch(/^─ ▸ ryzen · services ─+╮╭.*\n─ ryzen · kubelet log · opening ─/);
    await app.press('\t');
    expect(titles(app)).toMatch(/^─ ryzen ─+╮╭.*\n─ ▸ ryzen · kubelet log/);
    await app.press('\t');
    expect(titles(app)).not.toContain('▸');
    await app.press('\u001b[Z');
    expect(titles(app)).toMatch(/^─ ▸ ryzen · kubelet log/m);
    await app.press('\u001b');
    expect(titles(app)).not.toContain('▸');
    expect(app.screen.view.getState().pane).toBe('table');
  });

  it('sends keys only to the focused pane', async () => {
    const app = await renderApp(healthy);
    await app.press('\tkk');
    expect(app.lastFrame()).toMatch(/^ ▸ ryzen/m);
    expect(app.lastFrame()).toMatch(/^ ▸ etcd /m);
    await app.press('\u001b');
    await app.press('j');
    expect(app.lastFrame()).toMatch(/^ ▸ intel/m);
  });

  it('leaves the pane on the first Escape; the second clears the filter', async () => {
    const app = await renderApp(healthy);
    await app.press('/ryz\rl');
    await app.press('\u001b');
    expect(app.lastFrame()).toContain('filter: ryz');
    await app.press('\u001b');
    expect(app.lastFrame()).not.toContain('filter: ryz');
  });

  it('decides what a small terminal shows', async () => {
    const app = await renderApp(healthy, { columns: 60, rows: 15 });
    expect(app.lastFrame()).not.toContain('· services');
    await app.press('\t');
    expect(app.lastFrame()).toContain('─ ▸ ryzen · services');
    expect(app.lastFrame()).not.toContain('NODE');
    await app.press('\t');
    expect(app.lastFrame()).toContain('─ ▸ ryzen · kubelet log');
    await app.press('\t');
    expect(app.lastFrame()).toContain('NODE');
  });
});

describe('the services', () => {
  it('are listed unhealthy first, the rest in their original order, each with its age', async () => {
    const { lastFrame, press } = await renderApp(degraded, { columns: 60 });
    await press('\t');
    const rows = lastFrame()
      .split('\n')
      .flatMap((line) => /^ [ ▸] (\w+) {2,}([●▲✖○] (?:run|fail|fin).*?) *$/.exec(line)?.slice(1) ?? [])
      .map((text) => text.replaceAll(/ +/g, ' '));
    expect(rows).toEqual([
      ...['kubelet', '▲ failed · exit code 1 <1 min'],
      ...['apid', '● running 2 d'],
      ...['containerd', '● running, healthy 2 d'],
      ...['etcd', '● running, healthy 1 d'],
      ...['udevd', '○ finished –'],
      ...['trustd', '● running, healthy 2 d'],
    ]);
  });

  it('show a coarse age based on the shared clock', async () => {
    const { lastFrame, show, waitFor, press } = await renderApp(healthy);
    await press('\t');
    expect(lastFrame()).toMatch(/kubelet .* 2 min/);
    show({ ...healthy, clock: readAt + 60_000 });
    await waitFor(/kubelet .* 2 min/);
  });

  it('scroll to the cursor, and show the visible range', async () => {
    const many = Array.from({ length: 30 }, (_, index) => running(`service-${index}`, 1));
    const { lastFrame, press } = await renderApp(clusterOf([homelabNode('ryzen', { services: many })]), {
      columns: 80,
      rows: 21,
    });
    await press('\t');
    expect(lastFrame()).toContain('1–9 of 30');
    await press('G');
    expect(lastFrame()).toContain('22–30 of 30');
    expect(lastFrame()).toContain('▸ service-29');
    await press('\u0015');
    expect(lastFrame()).toContain('▸ service-21');
  });

  it.each([
    [
      'not responding since 05:00; last known state',
      homelabNode('ryzen', {}, { contact: failingContact(2) }),
      'ryzen is not responding.',
    ],
    [
      'not responding since 05:00',
      homelabNode('ryzen', { services: loadingState }, { contact: failingContact(2) }),
      'ryzen is not responding.',
    ],
    ['not allowed: this talosconfig’s role cannot read services', makeNode('fd00::1', { services: denied })],
    ['loading', makeNode('fd00::1', { services: loadingState }), 'still loading'],
    [
      'not refreshed since 05:00: broken',
      homelabNode('ryzen', {
        services: {
          status: 'stale',
          value: services,
          at: readAt,
          error: { kind: 'other', message: 'broken', hint: null },
        },
      }),
    ],
    [
      'could not be read: broken',
      makeNode('fd00::1', {
        services: { status: 'failed', at: readAt, error: { kind: 'other', message: 'broken', hint: null } },
      }),
    ],
  ])('say “%s”', async (notice, node, inLiveView = `services: ${notice}`) => {
    const { lastFrame, press } = await renderApp(clusterOf([node]), { columns: 160, rows: 30 });
    expect(lastFrame()).toContain(inLiveView);
    await press('\t');
    expect(lastFrame()).toMatch(new RegExp(`^ {3}${notice} *│`, 'm'));
  });
});

describe('the requested log', () => {
  it('defaults to the first unhealthy service, then kubelet, then the first service', async () => {
    const { logs, press } = await renderApp(degraded);
    expect(logs).toEqual(['192.168.1.101 kubelet']);
    await press('j');
    const only = clusterOf([homelabNode('ryzen', { services: [running('apid', 1), running('trustd', 1)] })]);
    expect((await renderApp(only)).logs).toEqual(['192.168.1.101 apid']);
    expect(logs).toEqual(['192.168.1.101 kubelet', '192.168.1.102 kubelet']);
  });

  it('follows the cursors; the chosen service stays chosen on the next node', async () => {
    const { logs, press } = await renderApp(healthy);
    await press('\tG');
    await press('\u001b');
    await press('j');
    expect(logs).toEqual(['192.168.1.101 kubelet', '192.168.1.101 trustd', '192.168.1.102 trustd']);
    // The third node has no such service.
    await press('j');
    expect(logs.at(-1)).toBe('192.168.1.103 kubelet');
  });

  it('updates when the services load or disappear', async () => {
    const { logs, show } = await renderApp(clusterOf([homelabNode('ryzen', { services: loadingState })]));
    expect(logs).toEqual([]);
    show(healthy);
    expect(logs).toEqual(['192.168.1.101 kubelet']);
    show(clusterOf([]));
    expect(logs.at(-1)).toBe('none');
  });

  it('stays when a service fails on the user’s selected node, but switches on the next node', async () => {
    const { logs, show, press } = await renderApp(healthy);
    const down = (name: 'ryzen' | 'intel') => {
      const node = homelabNode(name);
      const services = (getLastValue(node.facts.services) ?? []).map((service) =>
        service.id === 'etcd' ? { ...service, state: 'Failed', health: '?' as const } : service,
      );
      return homelabNode(name, { services });
    };
    await press('g');
    show(clusterOf([down('ryzen'), down('intel')]));
    expect(logs).toEqual(['192.168.1.101 kubelet']);
    await press('j');
    expect(logs.at(-1)).toBe('192.168.1.102 etcd');
  });

  it('is not streamed while the log pane is hidden', async () => {
    const { logs, press } = await renderApp(healthy, { columns: 60, rows: 15 });
    expect(logs).toEqual([]);
    await press('l');
    expect(logs).toEqual(['192.168.1.101 kubelet']);
    // A page over it is soon gone again.
    await press('?');
    expect(logs).toHaveLength(1);
    await press('q');
    await press('\u001b');
    expect(logs.at(-1)).toBe('none');
  });

  it('follows its node to a new address', async () => {
    const { logs, show, press } = await renderApp(healthy);
    await press('L');
    await press('etcd · intel');
    await press('\r');
    expect(logs.at(-1)).toBe('192.168.1.102 etcd');
    show(applyAddressChange(healthy, '192.168.1.102', '192.168.1.112'));
    expect(logs.at(-1)).toBe('192.168.1.112 etcd');
  });

  it('is focused by pressing Enter on its service', async () => {
    const app = await renderApp(healthy, { columns: 80, rows: 24 });
    await app.press('\tk\r');
    expect(app.logs.at(-1)).toBe('192.168.1.101 udevd');
    expect(titles(app)).toContain('▸ ryzen · udevd log');
  });
});

/** The lines in the log pane, with a blank behind each. */
const shownLines = (app: AppFrame): readonly string[] => {
  const rows = app.lastFrame().split('\n');
  const title = rows.findIndex((row) => /kubelet log · /.test(row));
  return rows.slice(title + 1, -1).map((row) => `${row.slice(1).trim()} `);
};

describe('the log', () => {
  const open = async (lines: readonly string[]) => {
    const app = await renderApp(healthy, { columns: 120, rows: 26 });
    app.showLines(kubelet, lines);
    await app.press('l');
    return app;
  };

  it('shows its newest lines', async () => {
    const app = await open(logLines(1, 50));
    expect(titles(app)).toContain('▸ ryzen · kubelet log · following');
    expect(app.lastFrame()).toContain('podUID="50"');
    app.showLines(kubelet, logLines(51, 51));
    await app.waitFor('podUID="51"');
  });

  it('stays where it was scrolled to; G follows again', async () => {
    const app = await open(logLines(1, 50));
    const before = shownLines(app);
    await app.press('kk');
    expect(titles(app)).toContain('· paused ─');
    expect(shownLines(app)).toEqual(before);
    app.showLines(kubelet, logLines(51, 60));
    await app.waitFor('paused, 10 new');
    expect(shownLines(app)).toEqual(before);
    // The cursor is on the line before the last one: further down it sees some of the new ones.
    await app.press('jjj');
    expect(titles(app)).toContain('paused, 8 new');
    await app.press('\u0004');
    expect(titles(app)).toContain('following');
    await app.press('g');
    expect(shownLines(app)[0]).toContain('podUID="1"');
    await app.press('G');
    expect(titles(app)).toContain('following');
    expect(shownLines(app).join()).toContain('podUID="60"');
  });

  it('moves forward when the oldest lines are dropped, and shows how many were dropped', async () => {
    const app = await renderApp(healthy, { columns: 120, rows: 21, memoryBytes: 100_000 });
    app.showLines(kubelet, logLines(1, 50));
    await app.press('lg');
    app.showLines(kubelet, logLines(51, 2000));
    await app.waitFor(/· [\d,]+ oldest dropped/);
    expect(shownLines(app)[0]).not.toContain('podUID="1"');
    expect(shownLines(app)).toHaveLength(8);
  });

  it('follows again when the focus leaves it', async () => {
    const app = await open(logLines(1, 50));
    await app.press('kk');
    expect(titles(app)).toContain('paused');
    await app.press('\u001b');
    expect(titles(app)).not.toContain('paused');
  });

  it('clips wide characters by their width', async () => {
    const app = await open(['日本語のログ'.repeat(30)]);
    for (const line of app.lastFrame().split('\n')) expect(displayWidth(line)).toBeLessThanOrEqual(120);
    expect(app.lastFrame()).toMatch(/日本語.*…/);
  });

  it('shows “not responding” when the node goes down without closing the stream', async () => {
    const app = await open(logLines(1, 50));
    app.show(clusterOf([homelabNode('ryzen', { services }, { contact: failingContact(2) })]));
    await app.waitFor('kubelet log · not responding since 05:00');
    app.show(healthy);
    await app.waitFor('kubelet log · following');
  });

  it('says when it is empty or waiting for its first line', async () => {
    const app = await open([]);
    expect(app.lastFrame()).toContain('The log is empty.');
    app.showStatus(kubelet, 'starting');
    await app.waitFor('Waiting for the first line');
    expect(titles(app)).toContain('kubelet log · opening');
  });
});

describe('the table height', () => {
  const many = clusterOf(
    Array.from({ length: 60 }, (_, index) => makeNode(`10.0.0.${index}`, { hostname: `worker-${index}` })),
  );

  it('changes in steps with + and -, within limits', async () => {
    const { lastFrame, press } = await renderApp(many, { columns: 120, rows: 40 });
    const shown = () => Number(/1–(\d+) of 60/.exec(lastFrame())?.[1]);
    const before = shown();
    await press('+');
    expect(shown()).toBe(before + 4);
    await press('=');
    await press('++++++');
    const max = shown();
    await press('+');
    expect(shown()).toBe(max);
    expect(lastFrame()).toContain('worker-0 · kubelet log');
    await press('-'.repeat(20));
    expect(shown()).toBe(2);
    expect(lastFrame()).toContain('worker-0 · kubelet log');
  });

  it('shrinks on the first press even if the table uses less than its share', async () => {
    const ten = clusterOf(
      Array.from({ length: 10 }, (_, index) => makeNode(`10.0.0.${index}`, { hostname: `worker-${index}` })),
    );
    const app = await renderApp(ten, { columns: 120, rows: 40 });
    const line = () =>
      app
        .lastFrame()
        .split('\n')
        .findIndex((text) => text.startsWith('─ worker-0 '));
    expect(line()).toBe(14);
    await app.press('+');
    expect(line()).toBe(14);
    await app.press('-');
    expect(line()).toBeLessThan(14);
    expectPicture(app.lastFrame(), { columns: 120, rows: 40 });
  });
});

describe('practice cluster faults', () => {
  function faulty() {
    const active = new Set<string>();
    const names = ['node-down', 'service-failed'];
    const list = (address: string): readonly FaultListItem[] =>
      names.map((name) => ({
        name,
        description: `what ${name} is`,
        active: active.has(`${name} ${address}`),
      }));
    const toggle = (name: string, address: string): void => {
      const key = `${name} ${address}`;
      if (!active.delete(key)) active.add(key);
    };
    return { list, toggle };
  }

  it('are toggled on the selected node, and trigger a refresh', async () => {
    const app = await renderApp(healthy, { columns: 80, rows: 24, faults: faulty() });
    await app.press('jFj\r');
    expect(app.lastFrame()).toContain('Which practice faults should intel have');
    expect(app.lastFrame()).toContain('▸ [x] service-failed  what service-failed is');
    expect(app.asked).toEqual(['refresh']);
    expectPicture(app.lastFrame(), { columns: 80, rows: 24 });
    await app.press('q');
    await app.press('kF');
    expect(app.lastFrame()).not.toContain('[x]');
    await app.press('\u001b');
    expect(app.lastFrame()).toContain('NODE');
  });

  it('reopen on the fault that was selected last', async () => {
    const app = await renderApp(healthy, { faults: faulty() });
    await app.press('Fj\rq');
    await app.press('F');
    expect(app.lastFrame()).toContain('▸ [x] service-failed');
  });

  it('appear in the help only for the practice cluster', async () => {
    const app = await renderApp(healthy, { faults: faulty(), rows: 600 });
    await app.press('?');
    expect(app.lastFrame()).toMatch(/^ +F +cause or repair a fault/m);
    const real = await renderApp(healthy, { rows: 600 });
    await real.press('F?');
    expect(real.lastFrame()).toContain('─ keys of this page');
    expect(real.lastFrame()).not.toMatch(/^ +F /m);
  });
});
