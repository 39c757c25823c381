import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { failedKubelet } from '../../helpers/states.ts';
import { notTold, type Readings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const mount = { device: '/dev/sda6', place: '/var', totalBytes: 100e9, availableBytes: 3e9, usedPercent: 97 };

const readings: Readings = {
  [getReadingRequestKey('diagnostics')]: reported([
    { id: 'some-new', message: '証明書の要求が承認されていません', details: ['pending CSRs: csr-1'] },
  ]),
  [getReadingRequestKey('mounts')]: reported([mount]),
  [getReadingRequestKey('volumes')]: notTold('unimplemented', 'Talos v1.6.4 does not have this: it was added in 1.8'),
  [getReadingRequestKey('links')]: reported([]),
  [getReadingRequestKey('timeStatus')]: reported({ synced: true, syncDisabled: false }),
  [getReadingRequestKey('timeCheck')]: reported({ server: 'a.server', aheadMs: 3 }),
};

const state = clusterOf([homelabNode('ryzen', failedKubelet), homelabNode('intel'), homelabNode('m1mac')]);

it('the diagnostics tab fits at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('diagnostics', readings, { ...size, state })).lastFrame());
});

describe('Enter opens', () => {
  it('the log of a service, and Escape comes back', async () => {
    const app = await renderTab('diagnostics', readings, { state });
    await app.press('\r');
    expect(app.lastFrame()).toContain('kubelet log');
    await app.press('\u001b');
    expect(app.lastFrame()).toMatch(/▸ ▲ kubelet failed/);
  });

  it('the tab with more details', async () => {
    const app = await renderTab('diagnostics', readings, { state });
    await app.press('j\r');
    expect(app.lastFrame()).toContain('▸3 disks');
  });

  it('the full resource of a Talos diagnostic', async () => {
    const app = await renderTab('diagnostics', readings, { state });
    await app.press('jj\r');
    expect(app.tabs.asked.at(-1)).toBe('resource');
    await app.press('Y');
    expect(app.asked.at(-1)).toContain('get diagnostics.runtime.talos.dev some-new');
  });

  it('nothing for a passing check', async () => {
    const app = await renderTab('diagnostics', readings, { state });
    await app.press('G\r');
    expect(app.lastFrame()).toContain('only problems can be opened');
  });
});

describe('with incomplete data', () => {
  const frameOf = async (more: Readings, node = homelabNode('ryzen')) =>
    (await renderTab('diagnostics', more, { rows: 40, state: clusterOf([node]) })).lastFrame();

  it('shows which checks are still running or not allowed', async () => {
    expect(await frameOf({})).toMatch(/no problems found in the available data; \d of 12 checks still running/);
    const denied = { ...readings, [getReadingRequestKey('mounts')]: notTold('permission', 'not authorized') };
    expect(await frameOf(denied)).toMatch(/file systems +– not allowed: not authorized/);
  });

  it('keeps the previous data, marked as stale', async () => {
    const mounts = stale(readings[getReadingRequestKey('mounts')] ?? notTold('other', ''), 'no response within 25 s');
    const frame = await frameOf({ ...readings, [getReadingRequestKey('mounts')]: mounts });
    expect(frame).toMatch(/▲ stale, as of .*: mounts: no response within 25 s/);
    expect(frame).toContain('▲ /var is nearly full');
  });

  it('shows a single problem for an unresponsive node', async () => {
    const silent = homelabNode('ryzen', {}, { contact: failingContact(3) });
    expect(await frameOf(readings, silent)).toMatchSnapshot();
  });
});
