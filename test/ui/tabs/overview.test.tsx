import { afterEach, expect, it } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { metersEnding } from '../../helpers/meters.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { states } from '../../helpers/states.ts';
import { fakeTabs, notTold, type Readings, recordedReadings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const link = {
  name: 'eth0',
  index: 2,
  type: 'ether',
  kind: '',
  operationalState: 'up',
  hasCarrier: true,
  mtu: 1500,
  mac: 'aa:bb:cc:dd:ee:ff',
  speedMegabits: 1000,
  duplex: 'Full',
  driver: 'igc',
  product: 'Ethernet Controller I225-V',
  masterIndex: null,
};

const counters = (bytes: number) => {
  const traffic = { bytes, packets: 0, errors: 0, drops: 0 };
  return [{ device: 'eth0', received: traffic, sent: traffic }];
};

/** What was recorded, and what else a machine tells. */
const readings: Readings = {
  ...recordedReadings('v1.13.3', 'overview'),
  [getReadingRequestKey('processors')]: reported([
    {
      socket: 'CPU-0',
      product: 'AMD Ryzen 9 5950X 16-Core Processor',
      cores: 16,
      threads: 32,
      maxMegahertz: 4900,
    },
  ]),
  [getReadingRequestKey('timeCheck')]: reported({ server: 'time.cloudflare.com', aheadMs: 3.2 }),
  [getReadingRequestKey('links')]: reported([link]),
  [getReadingRequestKey('addresses')]: reported([
    { address: '192.168.1.101/24', link: 'eth0', family: 'inet4', scope: 'global', flags: [] },
    { address: 'fd00::101/64', link: 'eth0', family: 'inet6', scope: 'global', flags: [] },
  ]),
  [getReadingRequestKey('deviceCounters')]: {
    ...reported(counters(2_000_000), readAt + 10_000),
    previous: { value: counters(0), at: readAt },
  },
};

/** Half an hour of a load that goes up and down. */
const cpu = Array.from({ length: 30 }, (_, at) => 40 + 35 * Math.sin(at / 4));
const tabs = () => ({ tabs: fakeTabs(readings).source });
const state = {
  ...clusterOf([homelabNode('ryzen', {}, { cpuPercent: 43 }), homelabNode('intel'), homelabNode('m1mac')]),
  meters: metersEnding('192.168.1.101', cpu, { memory: cpu.map(() => 25), minute: 1001 }),
};

it('the overview and its end fit at every size', async () => {
  await expectAtEverySize(async (size) => {
    const app = await renderTab('overview', readings, { ...size, state, sources: tabs() });
    const start = app.lastFrame();
    await app.press('G');
    return [start, app.lastFrame()];
  });
});

it('shows the full history graph in the details when it does not fit in the row', async () => {
  const app = await renderTab('overview', readings, { columns: 50, rows: 30, state, sources: tabs() });
  await app.press('/');
  await app.press('CPU');
  await app.press('\r');
  expect(app.lastFrame()).toMatch(/before +[⡀-⣿]{10} {3}\d % to 68 % in 20\s+min/);
});

it('shows a loading state before any data arrives', async () => {
  const app = await renderTab('overview', {}, { columns: 80, rows: 50 });
  expect(app.lastFrame()).toMatchSnapshot();
});

it('shows the last known data of an unresponsive node', async () => {
  const first = homelabNode('ryzen', {}, { contact: failingContact(3) });
  const others = [homelabNode('intel')];
  const away = notTold('no-route', 'dial tcp 192.168.1.101:50000: connect: no route to host');
  const silent = Object.fromEntries(
    Object.entries(readings).map(([key, reading], at) => [key, at % 3 > 0 ? stale(reading, 'no route') : away]),
  );
  const app = await renderTab('overview', silent, {
    columns: 100,
    rows: 50,
    state: clusterOf([first, ...others]),
  });
  expect(app.lastFrame()).toMatchSnapshot();
});

it('shows for each section why its data is missing or stale', async () => {
  const app = await renderTab('overview', {
    ...readings,
    [getReadingRequestKey('links')]: notTold('timeout', 'no response within 25 s'),
    [getReadingRequestKey('timeStatus')]: stale(
      readings[getReadingRequestKey('timeStatus')] ?? notTold('other', ''),
      'no response',
    ),
  });
  expect(app.lastFrame()).toContain('✖ could not be read: no response within 25 s');
  expect(app.lastFrame()).toMatch(/▲ stale, as of .*: get timestatus: no response/);
});

it('keeps columns aligned for a name with wide characters', async () => {
  const node = homelabNode('ryzen', { hostname: '名前の長いノード' }, { contact: failingContact(3) });
  const app = await renderTab('overview', {}, { state: clusterOf([node]), columns: 60, rows: 20 });
  expect(app.lastFrame()).toMatchSnapshot();
});

it('switches nodes with [ and ] on the same tab, and moves the table selection too', async () => {
  const app = await renderTab('overview', readings);
  expect(app.lastFrame()).toContain('192.168.1.101 · every');
  await app.press(']');
  expect(app.lastFrame()).toContain('192.168.1.102 · every');
  await app.press('[[');
  expect(app.lastFrame()).toContain('192.168.1.103 · every');
  await app.press('q');
  expect(app.lastFrame()).toMatch(/▸ m1mac/);
});

it('keeps a separate cursor and filter for each tab', async () => {
  const app = await renderTab('overview', readings);
  await app.press('jjjjj');
  expect(app.lastFrame()).toMatch(/▸ Talos +v1\.13/);
  await app.press('\t');
  expect(app.lastFrame()).toContain('▸2 services');
  await app.press('\u001b[Z');
  expect(app.lastFrame()).toMatch(/▸ Talos +v1\.13/);
  await app.press('/');
  await app.press('kubelet');
  await app.press('\r');
  await app.press('\u001b[C');
  await app.press('1');
  expect(app.lastFrame()).toContain('/ kubelet');
  await app.press('\u001b');
  expect(app.lastFrame()).not.toContain('/ kubelet');
});

it('says when the node is gone', async () => {
  const app = await renderTab('overview', readings, { state: states.healthy as ClusterState });
  app.show(clusterOf([homelabNode('intel')]));
  await app.press('');
  expect(app.lastFrame()).toContain('this node no longer exists');
  await app.press('q');
  expect(app.lastFrame()).toContain('intel');
});
