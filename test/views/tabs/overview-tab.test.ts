import { describe, expect, it } from 'vitest';
import { createNodeRecord, type NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { outageMark } from '../../../source/domain/meters/series.ts';
import type { DeviceCounters, NetworkLink } from '../../../source/domain/tabs/network.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { inSource } from '../../helpers/in-source.ts';
import { metersEnding } from '../../helpers/meters.ts';
import { etcdStatusOf, failingContact, homelabNode, memberId, readAt } from '../../helpers/nodes.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import { states } from '../../helpers/states.ts';
import {
  notTold,
  partValue,
  type Readings,
  recordedReadings,
  reported,
  ryzen,
  sheetOf,
  sheetText,
} from '../../helpers/tabs.tsx';

/** Three nodes were asked for their time at once. */
function recordedClock(version: string) {
  const stdout = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'time')?.stdout ?? '';
  const own = stdout.split('\n').filter((line) => !/^192\.168\.1\.10[23]/.test(line));
  return reported(partValue({ reading: 'timeCheck', args: [] }, own.join('\n')));
}

describe.each(recordedVersions())('the overview with talosctl %s', (version) => {
  it('has the machine, its load, its links and its state', () => {
    const readings = {
      ...recordedReadings(version, 'overview'),
      [getReadingRequestKey('timeCheck')]: recordedClock(version),
    };
    expect(sheetText(sheetOf('overview', readings))).toMatchSnapshot();
  });
});

const textOf = (...[readings, options]: [Readings, Parameters<typeof sheetOf>[2]?]): string =>
  sheetText(sheetOf('overview', readings, options));

const textOfNode = (node: NodeRecord): string => textOf({}, { state: clusterOf([node]) });

/** What is told of the row with this label or key. */
function detailsOf(readings: Readings, row: string): string {
  const rows = sheetOf('overview', readings).sections.flatMap((section) => section.rows);
  const found = rows.find(({ key, cells }) => key === row || cells[0] === row);
  return (found?.details?.() ?? []).map(({ label, text }) => `${label}: ${text}`).join('\n');
}

describe('the state in the overview', () => {
  it('lists problems first', () => {
    const state = states.degraded as ClusterState;
    const rows = sheetOf('overview', {}, { state }).sections[0]?.rows ?? [];
    expect(rows[0]?.cells[1]).toMatch(/^▲ kubelet failed: exit code 1/);
    expect(rows.some(({ cells }) => cells.join(' ').includes('1 of 2 up: kubelet Failed'))).toBe(true);
  });

  it('shows the last known values and their age for an unresponsive node', () => {
    const silent = homelabNode('ryzen', {}, { contact: failingContact(3) });
    const answered = { ...clusterOf([silent]), answeredAt: { [ryzen]: readAt - 7_200_000 }, clock: readAt };
    const text = textOf({}, { state: answered });
    expect(text).toMatch(/health \| ✖ .* since \d\d:\d\d · showing the last known values/);
    expect(text).toMatch(/last seen \| \d\d:\d\d, 2 h ago/);
    expect(text).toContain('control plane');
    expect(text).toContain('leader · database 59 MB · ID 00000000000000a1');
  });

  it('shows only what other nodes report about a node that has never responded', () => {
    const unread = createNodeRecord(ryzen, ['members', 'etcd']);
    const node = {
      ...unread,
      announced: { hostname: 'ryzen', role: 'controlplane', addresses: [ryzen, 'fd00::1'] },
      contact: failingContact(3),
    } as const;
    const text = textOf({}, { state: { ...clusterOf([node]), answeredAt: {} } });
    expect(text).toContain('last seen | never');
    expect(text).toContain('CPU | – the node is not responding |');
    expect(text).toContain('role | control plane');
    expect(text).toContain('announced | ryzen, 192.168.1.101, fd00::1');
    expect(text).toContain('listed by | Talos discovery, etcd');
    expect(text).not.toContain(inSource('last known values'));
    for (const label of ['stage', 'uptime', 'Talos', 'services', 'kubelet', 'etcd', 'schematic']) {
      expect(text).toContain(`\n${label} | –\n`);
    }
  });

  it('reports a missing etcd member, a missing leader, and the node’s own alarms', () => {
    const id = memberId('ryzen');
    expect(textOfNode(homelabNode('ryzen', { etcdMemberId: null }))).toContain('etcd | no member on this node');
    const alone = { ...etcdStatusOf('ryzen'), leaderId: null, alarms: [{ memberId: id, alarm: 'NOSPACE' }] };
    expect(textOfNode(homelabNode('ryzen', { etcdStatus: alone }))).toContain(
      'etcd | ▲ alarm NOSPACE · ▲ no leader · database 59 MB',
    );
    const follows = { ...etcdStatusOf('ryzen'), leaderId: memberId('intel') };
    expect(textOfNode(homelabNode('ryzen', { etcdStatus: follows }))).toContain('etcd | member ·');
    const isOther = { ...etcdStatusOf('ryzen'), alarms: [{ memberId: memberId('intel'), alarm: 'NOSPACE' }] };
    expect(textOfNode(homelabNode('ryzen', { etcdStatus: isOther }))).not.toContain('alarm');
  });

  it('shows a cordon, a missing schematic, and denied reads', () => {
    const denied = {
      status: 'failed',
      at: readAt,
      error: { kind: 'permission', message: 'not authorized', hint: null },
    } as const;
    const text = textOfNode(
      homelabNode('ryzen', {
        kubernetes: { name: 'ryzen', ready: true, cordoned: true },
        extensions: { schematic: null, list: [] },
        kubernetesVersion: denied,
      }),
    );
    expect(text).toContain('scheduling | ▲ cordoned');
    expect(text).toContain('schematic | none; not an Image Factory image');
    expect(text).toContain('extensions | none');
    expect(text).toContain('kubelet | – not allowed');
  });

  it('shows no uptime for a 1970 boot time, recorded before the clock was set', () => {
    const machineStatus = {
      stage: 'running',
      ready: true,
      unmetConditions: [],
      bootMarker: '1970-01-01T00:00:09Z',
    };
    expect(textOfNode(homelabNode('ryzen', { machineStatus }))).toContain('uptime | –');
  });

  it('gives each row a unique key that is stable when health changes', () => {
    const keys = (state: ClusterState) =>
      sheetOf('overview', {}, { state }).sections.flatMap(({ rows }) => rows.map(({ key }) => key));
    const healthy = keys(states.healthy as ClusterState);
    expect(new Set(healthy).size).toBe(healthy.length);
    expect(keys(states.degraded as ClusterState)).toEqual(expect.arrayContaining(healthy));
  });
});

describe('the load in the overview', () => {
  it('shows a history graph once there are enough samples', () => {
    const state = clusterOf([homelabNode('ryzen', {}, { cpuPercent: 12 })]);
    const meters = metersEnding(ryzen, [50], { memory: [2, 40, outageMark, 12] });
    const text = textOf({}, { state: { ...state, meters } });
    expect(text).toContain('memory | 25 %, 8 GiB of 32 GiB | ⣠⢀ | 2 % to 40 % in 4 min');
    expect(text).toContain('CPU | 12 % |  | ');
  });

  it('shows the total CPU thread count next to the load average', () => {
    const one = { socket: 'CPU-0', product: 'a processor', cores: 4, threads: 8, maxMegahertz: 3600 };
    const readings = {
      [getReadingRequestKey('loadAverage')]: reported({ one: 1.5, five: 2, fifteen: 0.25 }),
      [getReadingRequestKey('processors')]: reported([one, { ...one, socket: 'CPU-1' }]),
    };
    const text = textOf(readings);
    expect(text).toContain('load | 1.50 · 2.00 · 0.25 | 1, 5, 15 min | on 16 threads');
    expect(text).toContain('processor | 2 × a processor · 4 cores · 8 threads · up to 3.6 GHz');
    expect(detailsOf(readings, 'processor')).toContain('in: CPU-0, CPU-1');
  });

  it.each([
    ['permission', 'not authorized', '– not allowed: not authorized |  |    [dim]'],
    ['timeout', 'no response', '✖ could not be read: no response |  |    [blocked]'],
    ['unimplemented', 'came with 1.8', '– came with 1.8 |  |    [dim]'],
  ] as const)('explains a read failure of kind %s', (kind, message, words) => {
    expect(textOf({ [getReadingRequestKey('loadAverage')]: notTold(kind, message) })).toContain(`load | ${words}`);
  });
});

const eth: NetworkLink = {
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

const address = (text: string, link: string, scope = 'global') => ({
  address: text,
  link,
  family: text.includes(':') ? 'inet6' : 'inet4',
  scope,
  flags: [],
});

const counters = (received: number, sent: number): readonly DeviceCounters[] => [
  {
    device: 'eth0',
    received: { bytes: received, packets: 0, errors: 0, drops: 0 },
    sent: { bytes: sent, packets: 0, errors: 0, drops: 0 },
  },
];

describe('the links in the overview', () => {
  const readings: Readings = {
    [getReadingRequestKey('links')]: reported([
      { ...eth, name: 'cni0', kind: 'bridge' },
      { ...eth, name: 'eth1', operationalState: 'lowerLayerDown' },
      { ...eth, name: 'lo', type: 'loopback' },
      eth,
    ]),
    [getReadingRequestKey('addresses')]: reported([
      address('fe80::1/64', 'eth0', 'link'),
      address('fd00::1/64', 'eth0'),
      address('192.168.1.101/24', 'eth0'),
      address('10.244.0.1/24', 'cni0'),
    ]),
    [getReadingRequestKey('deviceCounters')]: {
      ...reported(counters(3_000_000, 50_000), readAt + 10_000),
      previous: { value: counters(1_000_000, 0), at: readAt },
    },
  };

  it('list the machine’s own interfaces, with rates computed from two readings', () => {
    const text = textOf(readings);
    expect(text).toContain(
      [
        'LINK | STATE | RECEIVES | SENDS | ADDRESSES',
        'eth0 | ✔ up | 200 kB/s | 5.0 kB/s | 192.168.1.101/24, fd00::1/64',
        'eth1 | ▲ lowerLayerDown | – | – |    [warning]',
        '## Hardware',
      ].join('\n'),
    );
    expect(detailsOf(readings, 'link:eth0')).toMatch(
      /✔ up · 1000 Mbit\/s Full · MTU 1500 · .*\n.*\nrates: receives 200 kB\/s, sends 5.0 kB\/s/,
    );
  });

  it('explain why rates are missing: access denied, or only one reading so far', () => {
    const denied = { ...readings, [getReadingRequestKey('deviceCounters')]: notTold('permission', 'not authorized') };
    expect(textOf(denied)).toContain('eth0 | ✔ up | – | – |');
    expect(detailsOf(denied, 'link:eth0')).toContain('rates: – not allowed: not authorized');
    const first = { ...readings, [getReadingRequestKey('deviceCounters')]: reported(counters(1, 1)) };
    expect(detailsOf(first, 'link:eth0')).toContain('rates: known after the next refresh');
  });
});

describe('the hardware and time section of the overview', () => {
  const check = (aheadMs: number) => ({
    [getReadingRequestKey('timeCheck')]: reported({ server: 'a.server', aheadMs }),
  });

  it('warns of a clock that is not synchronised or has a large offset', () => {
    const sync = (synced: boolean, syncDisabled: boolean) =>
      textOf({ [getReadingRequestKey('timeStatus')]: reported({ synced, syncDisabled }) });
    expect(sync(false, false)).toContain('time | ▲ not synchronised   [warning]');
    expect(sync(true, true)).toContain('time | – disabled in the machine configuration');
    expect(sync(true, false)).toContain('time | ✔ synchronised');
    expect(textOf(check(-2340))).toMatch(/clock \| ▲ 2.3 s behind a.server, .*\[warning\]/);
    expect(textOf(check(12.4))).toContain('clock | 12 ms ahead of a.server');
    expect(textOf(check(-0.4))).toContain('clock | less than 1 ms off a.server');
  });

  it('groups identical memory modules, and shows empty slots', () => {
    const dimm = { bytes: 16 * 1024 ** 3, product: 'A', manufacturer: 'B', megatransfers: 4800 };
    const empty = { bytes: null, product: null, manufacturer: null, megatransfers: null };
    const modules = ['A1', 'A2', 'B1', 'B2'].map((slot, at) => ({ slot, ...(at % 2 === 0 ? dimm : empty) }));
    const readings = { [getReadingRequestKey('memoryModules')]: reported(modules) };
    expect(textOf(readings)).toContain('memory | 2 × 16 GiB · B · A · 4800 MT/s\n | 2 × empty');
    expect(detailsOf(readings, 'fact:memory:empty')).toContain('in: A2, B2');
  });

  it('shows when hardware information is not reported or cannot be read', () => {
    const readings = {
      [getReadingRequestKey('systemInformation')]: reported(null),
      [getReadingRequestKey('processors')]: reported([]),
      [getReadingRequestKey('memoryModules')]: notTold('timeout', 'no response'),
    };
    const text = textOf(readings);
    expect(text).toContain('machine | –');
    expect(text).toContain('processor | – not reported by the firmware');
    expect(text).toContain('memory | ✖ could not be read: no response');
  });
});
