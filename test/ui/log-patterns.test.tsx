import { afterEach, describe, expect, it, vi } from 'vitest';
import { createServiceLogSource } from '../../source/domain/logs/source.ts';
import { iterateLinesToSave } from '../../source/ui/logs/commands.ts';
import { listShownPatterns } from '../../source/ui/logs/pattern-commands.ts';
import { patternMessageLine } from '../../source/ui/logs/pattern-rows.ts';
import { type AppFrame, renderApp } from '../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { readAt } from '../helpers/nodes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';

afterEach(unmountAllFrames);

const timeOf = (minute: number): string => new Date(readAt - (60 - minute) * 60_000).toISOString();
const lines = [
  ...Array.from({ length: 13 }, (_, at) => `${timeOf(at)} ERROR Nameserver limits exceeded by ${at}`),
  `${timeOf(20)} INFO started`,
  `${timeOf(50)} ERROR disk 7 is full`,
];

async function expectAfter(app: AppFrame, keys: string, pattern: RegExp): Promise<void> {
  await app.press(keys);
  await vi.waitFor(() => expect(app.lastFrame()).toMatch(pattern));
}

async function openApp(more: readonly string[] = [], rows = 30): Promise<AppFrame> {
  const app = await renderApp(clusterOf([...homelabNodes]), { columns: 100, rows });
  app.showLines(createServiceLogSource('192.168.1.101', 'kubelet'), [...lines, ...more]);
  await expectAfter(app, '', /disk \d is full/);
  return app;
}

describe('log patterns', () => {
  const probes = [51, 52].map((minute) => `${timeOf(minute)} ERROR probe ${minute} failed`);

  it('fold the warnings on the first screen, and only count the routine lines', async () => {
    const app = await openApp(probes);
    await expectAfter(app, '', /unusual lines.*\n.*\d +E disk 7 is full\n.* 2× E probe 52 failed/);
    expect(app.lastFrame()).not.toContain('Nameserver');
    expect(app.lastFrame()).toContain('10+ routine lines hidden');
    await expectAfter(app, 'l', /Nameserver/);
  });

  it('move to the end on the first screen when they repeat', async () => {
    const app = await openApp([...probes, `${timeOf(55)} ERROR disk 8 is full`]);
    await expectAfter(app, '', /probe 52.*\n.*2× E disk 8/);
  });

  it.each([
    ['wrap into spare rows', 20, 0, /E sync[ a-z]+\n {17}[ a-z]+refused/],
    ['keep the end of a message that exceeds three rows', 45, 0, /E sync.*\n.*\n {17}.*….*refused/],
    ['take one row each in a full pane', 20, 4, /disk 7[^…]*E sync.*….*refused/],
  ])('%s', async (_title, words, others, expected) => {
    const names = ['mount', 'probe', 'pull', 'watch'].slice(0, others);
    const messages = [...names, `sync ${'again '.repeat(words)}refused`];
    await expectAfter(
      await openApp(
        messages.map((text) => `${timeOf(55)} ERROR ${text}`),
        50,
      ),
      '',
      expected,
    );
  });

  it('follow a regular expression that was entered before its engine had loaded', async () => {
    await expectAfter(await openApp(), 'l&/disk.{0,40}full/\rc', /1 pattern in 1 line/);
  });

  it('dim variable parts and harmless messages', async () => {
    const app = await openApp();
    await expectAfter(app, 'lc', /3 patterns in 15 lines/);
    const bright = listShownPatterns(app.screen).map((one) =>
      patternMessageLine(one, 80)
        .flatMap(({ text, tone }) => (tone === 'dim' ? [] : text))
        .join(''),
    );
    expect(bright).toEqual(['E disk  is full', 'I started', '']);
  });

  it.each([
    ['disk full', ['disk']],
    ['DISK|started', ['disk', 'started']],
    ['!disk', ['started', 'Nameserver']],
    ['disk|started !full', ['started']],
    ['!server', ['disk', 'started', 'Nameserver']],
  ])('are filtered like other lists: %s', async (filter, expected) => {
    const app = await openApp();
    await expectAfter(app, 'lc', /3 patterns in 15 lines/);
    await expectAfter(app, '/', /words, a\|b or !word/);
    await expectAfter(app, filter, /filter rows by: \S/);
    expect(app.lastFrame()?.match(/(?<= [EI] )(disk|started|Nameserver)/g)).toEqual(expected);
  });

  it('show the time that they are sorted by, if only one fits', async () => {
    const app = await openApp();
    await expectAfter(app, 'lc', /newest first[\s\S]*TREND +FIRST +MESSAGE/);
    await expectAfter(app, 's', /TREND +LAST +MESSAGE/);
  });

  it('open their lines, and return to the same row', async () => {
    const app = await openApp();
    await expectAfter(app, 'lcG', /▸ +13 /);
    await expectAfter(app, '\r', /one pattern: 13 lines/);
    await expectAfter(app, '\u001b', /▸ +13 /);
  });

  it('are hidden on the screen, but not in exports', async () => {
    const app = await openApp();
    await expectAfter(app, 'lcsx', /1 hidden \(13 lines\)/);
    await expectAfter(app, 'q', /1 pattern hidden.*\n.* started\n.* disk 7/);
    const saved: string[] = [];
    for await (const line of iterateLinesToSave(app.screen, false)) saved.push(line);
    expect(saved).toEqual(lines);
    await expectAfter(app, 'cX', /▸ +13 /);
  });

  it('are new only if there are earlier lines', async () => {
    const app = await openApp();
    await expectAfter(app, `lcn${timeOf(30)}\r`, /1 new since[\s\S]* new E disk 7/);
    await expectAfter(app, 'nboot\r', /no lines from before the last boot/);
  });
});
