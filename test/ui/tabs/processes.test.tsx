import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const key = getReadingRequestKey('processes');
const readings = recordedReadings('v1.13.3', 'processes');

it('processes fit at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('processes', readings, size)).lastFrame());
});

describe('when processes are unavailable', () => {
  const frameOf = async (more: typeof readings) => (await renderTab('processes', more, { rows: 30 })).lastFrame();

  it('shows the reason', async () => {
    expect(await frameOf({})).toContain('… loading');
    expect(await frameOf({ [key]: notTold('timeout', 'no response within 25 s') })).toContain(
      '✖ could not be read: no response within 25 s',
    );
    expect(await frameOf({ [key]: notTold('permission', 'not authorized') })).toContain(
      '– not allowed: not authorized',
    );
  });

  it('keeps the previous list, marked as stale', async () => {
    const frame = await frameOf({
      [key]: stale(readings[key] ?? notTold('other', ''), 'no response within 25 s'),
    });
    expect(frame).toMatch(/▲ stale, as of \d\d:\d\d:?\d*: processes: no response within 25 s/);
    expect(frame).toContain('nginx: master process');
  });
});

describe('keys', () => {
  it('sort, and show the tree', async () => {
    const app = await renderTab('processes', readings);
    expect(app.lastFrame()).toContain('13 processes, by CPU');
    await app.press('s');
    expect(app.lastFrame()).toContain('13 processes, by memory');
    await app.press('t');
    expect(app.lastFrame()).toContain('tree: parents known for 0 of –');
    expect(app.tabs.asked.at(-1)).toBe('processes processParents');
    await app.press('t');
    expect(app.tabs.asked.at(-1)).toBe('processes');
  });

  it('filter, copy the command, refresh, and leave', async () => {
    const app = await renderTab('processes', readings);
    await app.press('/');
    await app.press('kube');
    await app.press('\r');
    expect(app.lastFrame()).toContain('/ kube');
    expect(app.lastFrame()).not.toContain('nginx');
    await app.press('Y');
    expect(app.asked.at(-1)).toMatch(/^copy talosctl .*-n 192\.168\.1\.101 .*processes$/);
    await app.press('r');
    expect(app.tabs.asked).toContain('again');
    await app.press('q');
    expect(app.lastFrame()).toContain('nginx');
    await app.press('q');
    expect(app.lastFrame()).not.toContain('processes');
    expect(app.tabs.asked.at(-1)).toBe('nothing');
  });
});
