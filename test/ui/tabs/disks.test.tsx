import { afterEach, describe, expect, it } from 'vitest';
import type { Mount } from '../../../source/domain/talos/file-systems.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { inSource } from '../../helpers/in-source.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const readings = recordedReadings('v1.13.3', 'disks');
const mounts = getReadingRequestKey('mounts');

it('disks fit at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('disks', readings, size)).lastFrame());
});

const filling: readonly Mount[] = [
  { device: '/dev/nvme0n1p4', place: '/var', totalBytes: 1e12, availableBytes: 4e10, usedPercent: 96 },
  { device: '/dev/rbd0', place: '/var/mnt/数据库', totalBytes: 1e11, availableBytes: 1e10, usedPercent: 90 },
];

it('names nearly full file systems even on a small screen, and aligns wide names', async () => {
  const app = await renderTab('disks', { ...readings, [mounts]: reported(filling) }, { columns: 80, rows: 24 });
  expect(app.lastFrame()).toMatchSnapshot();
});

describe('unavailable data', () => {
  const shown = async (more: typeof readings) =>
    (await renderTab('disks', more, { columns: 100, rows: 50 })).lastFrame();

  it('is shown as denied, failed, loading or empty, beside the available data', async () => {
    const frame = await shown({
      ...readings,
      [mounts]: notTold('permission', 'not authorized'),
      [getReadingRequestKey('volumes')]: notTold('timeout', 'no response within 25 s'),
    });
    expect(frame).toContain('└─ nvme0n1p4');
    expect(frame).toContain('– not allowed: not authorized');
    expect(frame).toContain('✖ could not be read: no response within 25 s');
    expect(await shown({})).toContain('… loading');
    expect(await shown({ ...readings, [mounts]: reported([]) })).toContain('nothing is mounted');
  });

  it('is reported only once if the node is not responding', async () => {
    const state = clusterOf([homelabNode('ryzen', {}, { contact: failingContact(3) })]);
    const failed = Object.keys(readings).map((key) => [key, notTold('no-route', 'no route to host')]);
    const frame = (await renderTab('disks', Object.fromEntries(failed), { state })).lastFrame();
    expect(frame.match(/the node is not responding/g)).toHaveLength(1);
    expect(frame).toMatch(/why +no route to host/);
    expect(frame).not.toContain(inSource('could not be read'));
  });

  it('falls back to the previous reading, marked as stale', async () => {
    const before = readings[mounts] ?? notTold('other', '');
    const frame = await shown({ ...readings, [mounts]: stale(before, 'no response within 25 s') });
    expect(frame).toMatch(/▲ stale, as of \d\d:\d\d:?\d*: mounts: no response within 25 s/);
    expect(frame).toContain('/system/state');
  });
});

it('the rule below the list does not repeat the selected partition’s name', async () => {
  const app = await renderTab('disks', readings);
  await app.press('j');
  expect(app.lastFrame()).toContain('▸ ├─ nvme0n1p1');
  expect(app.lastFrame()).not.toMatch(/^─.*nvme0n1p1/m);
});

it('↵ opens the disk usage in the files tab', async () => {
  const app = await renderTab('disks', readings);
  await app.press('j');
  await app.press('\r');
  expect(app.lastFrame()).toContain('only mounts have disk usage');
  await app.press('k');
  await app.press('\r');
  expect(app.lastFrame()).toContain('▸9 files');
  expect(app.tabs.asked.at(-1)).toContain('usage');
  expect(app.lastFrame()).toContain('largest first');
});
