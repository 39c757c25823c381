import { afterEach, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const readings = recordedReadings('v1.13.3', 'containers');

it('containers fit at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('containers', readings, size)).lastFrame());
});

it('shows for each section why its data is missing or stale', async () => {
  const app = await renderTab('containers', {
    ...readings,
    [getReadingRequestKey('pods')]: notTold('permission', 'not authorized'),
    [getReadingRequestKey('staticPods')]: notTold('unavailable', 'connection refused'),
    [getReadingRequestKey('talosStats')]: stale(
      readings[getReadingRequestKey('talosStats')] ?? notTold('other', ''),
      'no response',
    ),
  });
  expect(app.lastFrame()).toContain('– not allowed: not authorized');
  expect(app.lastFrame()).toContain('✖ could not be read: connection refused');
  expect(app.lastFrame()).toMatch(/▲ stale, as of .*: stats: no response/);
});

it('opens the log of a pod or container, and returns to the tab', async () => {
  const app = await renderTab('containers', readings);
  await app.press('\r');
  expect(app.logs.at(-1)).toBe('192.168.1.101 default/web-6d4cf56db6-00000:web:202d70e72101');
  await app.press('q');
  await app.press('j');
  await app.press('\r');
  expect(app.logs.at(-1)).toBe('192.168.1.101 default/web-6d4cf56db6-00000:web:202d70e72101');
  expect(app.tabs.asked.at(-1)).toBe('nothing');
  await app.press('q');
  expect(app.lastFrame()).toMatch(/▸ └─ web/);
  await app.press('/');
  await app.press('apid');
  await app.press('\r');
  await app.press('L');
  expect(app.logs.at(-1)).toBe('192.168.1.101 apid');
});
