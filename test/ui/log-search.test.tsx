import { afterEach, describe, expect, it } from 'vitest';
import { createServiceLogSource } from '../../source/domain/logs/source.ts';
import { renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { kubelet, numbered } from './logs/lab.ts';

afterEach(unmountAllFrames);

const homelab = clusterOf([...homelabNodes]);
const up = '\u001b[A';
const down = '\u001b[B';

async function openLog(lines = numbered(100, 150), columns = 80) {
  const { promise, resolve } = Promise.withResolvers<void>();
  const read = { isRequested: false, isDone: false };
  const loadEarlierLines = () => {
    read.isRequested = true;
    return read.isDone ? null : promise;
  };
  const app = await renderApp(homelab, { columns, rows: 24, loadEarlierLines });
  await app.press('lf');
  app.showLines(kubelet, lines);
  await app.press('');
  async function deliver(): Promise<void> {
    app.archive.prepend(app.archive.open(kubelet), numbered(1, 99), readAt);
    read.isDone = true;
    resolve();
    await app.press('');
  }
  return { ...app, read, deliver };
}

describe('earlier lines on the screen', () => {
  it.each([
    ['/line 42\r', /^▸.* line 42\b/m],
    ['g', /^▸.* line 1\b/m],
    ['gj/line 140\r', /^▸.* line 140\b/m],
    ['g/line 42\r', /^▸.* line 42\b/m],
    ['gj', /^▸.* line 101\b/m],
    ['T2020-01-01 00:00\r', /^▸.* line 1\b/m],
    ['&"line 4"\r', /: 11 lines/],
    ['kc', /in 150 lines/],
  ])('are fetched by %j', async (keys, expected) => {
    const app = await openLog();
    expect(app.read.isRequested).toBe(false);
    await app.press(keys);
    expect(app.read.isRequested).toBe(true);
    await app.deliver();
    await expect.poll(app.lastFrame).toMatch(expected);
  });

  it('are awaited before a search gives up', async () => {
    const app = await openLog();
    await app.press('/sector\r');
    expect(app.screen.view.getState().note).toBeNull();
    await app.deliver();
    await expect.poll(app.lastFrame).toContain('no line matches sector');
  });
});

describe('a search', () => {
  it.each([80, 120, 200])('shows a match beyond the right edge of %i columns', async (columns) => {
    const filler = 'word 日本 '.repeat(40);
    const app = await openLog(
      [`Far ${filler}sector ${filler}`, `Last ${filler}sector`, `Near sector ${filler}`],
      columns,
    );
    await app.press('/sector\r');
    expect(app.lastFrame()).toMatch(/sector word.*…\n[\s\S]*sector\n.*Near sector[^…]*… *\n/);
    expect(app.lastFrame()).not.toMatch(/word.*….*sector/);
  });

  it('recalls earlier searches but no filters, and returns to the typed text', async () => {
    const app = await openLog();
    await app.press('/one\r/two\r/one\r&line\r/dr');
    const texts: string[] = [];
    for (const key of [up, up, up, down, down, down]) {
      await app.press(key);
      texts.push(app.screen.view.getState().log.search);
    }
    expect(texts).toEqual(['one', 'two', 'two', 'one', 'dr', 'dr']);
  });
});

describe('a filter on merged logs', () => {
  it.each([
    ['&intel\r', ['Disk', 'Fan', 'Lost']],
    ['&intel disk\r', ['Disk']],
    ['&-intel\r', ['Calm']],
    ['&intel\rc', ['Disk', 'Fan', 'Lost']],
    ['c/intel\r', ['Disk', 'Fan', 'Lost']],
    // Both nodes have an "n" in their names.
    ['&n\r', ['Fan', 'Lost']],
  ])('%j keeps %j', async (keys, expected) => {
    const app = await renderApp(homelab);
    await app.press('Lkubelet ryzen\t\u0015kubelet intel\t\r');
    app.showLines(kubelet, ['Calm', 'Lost touch with intel']);
    app.showLines(createServiceLogSource('192.168.1.102', 'kubelet'), ['Disk is bad', 'Fan stopped']);
    await app.press(keys);
    await expect
      .poll(() => ['Calm', 'Disk', 'Fan', 'Lost'].filter((word) => app.lastFrame().includes(word)))
      .toEqual(expected);
  });
});
