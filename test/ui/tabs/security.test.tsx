import { afterEach, describe, expect, it } from 'vitest';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, recordedReadings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const readings = recordedReadings('v1.13.3', 'security');

it('security fits at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('security', readings, size)).lastFrame());
});

it('says what the line under the cursor means, and what to do about it', async () => {
  const app = await renderTab('security', readings, { columns: 120, rows: 40 });
  await app.press('jj');
  expect(app.lastFrame()).toMatch(/means +Talos does not renew it/);
  expect(app.lastFrame()).toMatch(/to do +renew it while it is valid, as os:admin: talosctl config new/);
});

it('shows a warning at the top for an expiring client certificate', async () => {
  const state = clusterOf([homelabNode('ryzen')], { certificateNotAfter: readAt + 3.5 * 86_400_000 });
  const app = await renderTab('security', readings, { state, columns: 80, rows: 24 });
  expect(app.lastFrame()).toContain('▲ client certificate: expires in 3 days: valid until');
});

describe('when some data is unavailable', () => {
  const frame = async (more: typeof readings) =>
    (await renderTab('security', more, { columns: 120, rows: 40 })).lastFrame();

  it('shows the reason for each section, and still shows the rest', async () => {
    expect(await frame({})).toMatch(/security state +… loading/);
    const denied = await frame({
      ...readings,
      [getReadingRequestKey('encryption')]: notTold('permission', 'not authorized'),
    });
    expect(denied).toContain('– not allowed: not authorized');
    expect(denied).toMatch(/secure boot +✔ on/);
    const failed = notTold('timeout', 'no response within 25 s');
    expect(await frame({ ...readings, [getReadingRequestKey('securityState')]: failed })).toMatch(
      /security state +✖ could not be read: no response within 25 s/,
    );
  });

  it('keeps the previous data, marked as stale', async () => {
    const key = getReadingRequestKey('securityState');
    const old = stale(readings[key] ?? notTold('other', ''), 'no response');
    const text = await frame({ ...readings, [key]: old });
    expect(text).toMatch(/▲ stale, as of \d\d:\d\d: get securitystate: no response/);
    expect(text).toMatch(/secure boot +✔ on/);
  });
});

it('keeps its columns with wide characters', async () => {
  const volume = { provider: 'luks2', keys: [], failedKeys: [], isReady: true };
  const wide = reported([
    { ...volume, name: 'u-データ' },
    { ...volume, name: 'STATE' },
  ]);
  const app = await renderTab(
    'security',
    { ...readings, [getReadingRequestKey('encryption')]: wide },
    { columns: 80, rows: 40 },
  );
  expect(app.lastFrame()).toMatchSnapshot();
});
