import { afterEach, describe, expect, it } from 'vitest';
import type { Connection } from '../../../source/domain/tabs/connections.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { expectAtEverySize } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { notTold, type Readings, recordedReadings, renderTab, reported, stale } from '../../helpers/tabs.tsx';

afterEach(unmountAllFrames);

const end = (address: string, port: number | null) => ({ address, port });
const listener: Connection = {
  protocol: 'tcp6',
  local: end('::', 6443),
  remote: end('::', null),
  state: 'LISTEN',
  receiveQueue: 0,
  sendQueue: 0,
  program: null,
};

/** As many as the API server of a big cluster has. */
const many: readonly Connection[] = [
  listener,
  ...Array.from({ length: 3000 }, (_, at) => ({
    ...listener,
    local: end('192.168.1.101', 6443),
    remote: end(at < 10 ? '192.168.1.102' : `10.1.${Math.floor(at / 250)}.${at % 250}`, 40_000 + at),
    state: 'ESTABLISHED',
  })),
];

const traffic = (bytes: number, errors: number) => ({ bytes, packets: 0, errors, drops: 0 });
const moved = (bytes: number, errors: number) => [
  { device: 'enp5s0', received: traffic(bytes, errors), sent: traffic(bytes, 0) },
];

const readings: Readings = {
  ...recordedReadings('v1.13.3', 'network'),
  [getReadingRequestKey('timeServers')]: reported(['time.cloudflare.com']),
  [getReadingRequestKey('deviceCounters')]: {
    ...reported(moved(12_000_000, 5), readAt + 10_000),
    previous: { value: moved(0, 2), at: readAt },
  },
  [getReadingRequestKey('connections')]: reported(many),
};

it('the network fits at every size', async () => {
  await expectAtEverySize(async (size) => (await renderTab('network', readings, size)).lastFrame());
});

describe('when data is unavailable', () => {
  const frameOf = async (more: Readings) => (await renderTab('network', more, { rows: 40 })).lastFrame();

  it('shows the reason for each section', async () => {
    expect(await frameOf({})).toMatchSnapshot();
    const frame = await frameOf({
      ...readings,
      [getReadingRequestKey('routes')]: notTold('timeout', 'no response within 25 s'),
      [getReadingRequestKey('addresses')]: notTold('permission', 'not authorized'),
      [getReadingRequestKey('resolvers')]: stale(
        readings[getReadingRequestKey('resolvers')] ?? notTold('other', ''),
        'no route to host',
      ),
    });
    expect(frame).toContain('✖ could not be read: no response within 25 s');
    expect(frame).toContain('– not allowed: not authorized');
    expect(frame).toMatch(/▲ stale, as of .*: get resolvers: no route to host/);
    expect(frame).toContain('enp5s0');
  });
});

describe('keys', () => {
  it('cycle the connections view: by port, by machine, ungrouped', async () => {
    const app = await renderTab('network', readings, { columns: 80, rows: 24 });
    await app.press('c');
    expect(app.lastFrame()).toMatch(/▸ tcp 6443 +in +3000 +Kubernetes API/);
    await app.press('c');
    expect(app.lastFrame()).toMatch(/▸ intel \(192\.168\.1\.102\) +10 +Kubernetes API/);
    await app.press('c');
    expect(app.lastFrame()).toMatch(/▸ .*:::6443 +:::\*/);
    await app.press('c');
    expect(app.lastFrame()).toMatch(/▸ tcp 6443 +in +3000/);
  });

  it('find one machine among thousands of connections', async () => {
    const app = await renderTab('network', readings, { columns: 80, rows: 24 });
    await app.press('/');
    await app.press('192.168.1.102 6443');
    await app.press('\r');
    expect(app.lastFrame()).toMatch(/tcp 6443 +in +3000/);
    await app.press('ccc');
    expect(app.lastFrame()).toContain('Connections · 10');
  });

  it('toggle program names (p) and show all links (v)', async () => {
    const app = await renderTab('network', readings);
    expect(app.lastFrame()).not.toContain('flannel.1');
    await app.press('v');
    expect(app.lastFrame()).toContain('flannel.1');
    await app.press('p');
    await app.press('Y');
    expect(app.asked.at(-1)).toMatch(/netstat --all --programs$/);
    await app.press('p');
    await app.press('Y');
    expect(app.asked.at(-1)).toMatch(/netstat --all$/);
  });
});

it('names in wide characters stay in their columns', async () => {
  const state: ClusterState = clusterOf([homelabNode('ryzen'), homelabNode('intel', { hostname: '名前の長いノード' })]);
  const app = await renderTab('network', readings, { state, columns: 80, rows: 24 });
  await app.press('cc');
  expect(app.lastFrame()).toMatchSnapshot();
});

it('reports that no links match the filter, not a denial, when only the rates are denied', async () => {
  const counters = notTold('permission', 'not authorized');
  const readings = { ...recordedReadings('v1.13.3', 'network'), [getReadingRequestKey('deviceCounters')]: counters };
  const app = await renderTab('network', readings);
  await app.press('/');
  await app.press('zzz');
  await app.press('\r');
  expect(app.lastFrame()).toMatch(/Links · 0\s+no rows match the filter/);
});
