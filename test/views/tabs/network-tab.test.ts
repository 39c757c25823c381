import { describe, expect, it } from 'vitest';
import type { Connection } from '../../../source/domain/tabs/connections.ts';
import type { DeviceCounters, NetworkLink } from '../../../source/domain/tabs/network.ts';
import { readNeighbors } from '../../../source/talosctl/parse/network.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { initialTabChoices, type TabChoices } from '../../../source/views/tabs/tab.ts';
import { readAt } from '../../helpers/nodes.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import {
  notTold,
  partValue,
  type Readings,
  recordedReadings,
  reported,
  sheetOf,
  sheetText,
} from '../../helpers/tabs.tsx';

const chosen = (network: Partial<TabChoices['network']>) => ({
  choices: { network: { ...initialTabChoices.network, ...network } },
});
const textOf = (readings: Readings, network: Partial<TabChoices['network']> = {}): string =>
  sheetText(sheetOf('network', readings, chosen(network)));

/** Recorded without `--all`, which changes nothing of the table. */
function recordedConnections(version: string): Readings {
  const stdout = readRecordings(version, 'healthy').find(({ argv }) => argv[0] === 'netstat')?.stdout ?? '';
  return { [getReadingRequestKey('connections')]: reported(partValue({ reading: 'connections', args: [] }, stdout)) };
}

describe.each(recordedVersions())('the network with talosctl %s', (version) => {
  const readings = { ...recordedReadings(version, 'network'), ...recordedConnections(version) };

  it('has links, addresses, routes, resolvers and connections', () => {
    expect(textOf(readings, { isWhole: true, connections: 'each' })).toMatchSnapshot();
  });

  it('hides links created by Kubernetes and the kernel, and shows how many', () => {
    const text = textOf(readings);
    expect(text).toContain('v shows 3 more links made by Kubernetes and the kernel');
    expect(text).not.toContain('flannel.1');
    expect(text).toContain('enp5s0');
  });
});

const port = (name: string, index: number, more: Partial<NetworkLink> = {}): NetworkLink => ({
  name,
  index,
  type: 'ether',
  kind: '',
  operationalState: 'up',
  hasCarrier: true,
  mtu: 1500,
  mac: 'b4:98:70:15:f7:6c',
  speedMegabits: 10_000,
  duplex: 'Full',
  driver: 'bnxt_en',
  product: null,
  masterIndex: 4,
  ...more,
});

const counters = (device: string, bytes: number, errors: number, drops: number): DeviceCounters => ({
  device,
  received: { bytes, packets: 10, errors, drops },
  sent: { bytes, packets: 10, errors: 0, drops: 0 },
});

const links = {
  [getReadingRequestKey('links')]: reported([
    port('eno1', 2),
    port('eno2', 3, { operationalState: 'lowerLayerDown', hasCarrier: false, speedMegabits: null }),
    port('bond0', 4, { kind: 'bond', speedMegabits: null, driver: null, masterIndex: null }),
    port('cni0', 5, { kind: 'bridge', masterIndex: null }),
  ]),
  [getReadingRequestKey('deviceCounters')]: {
    ...reported([counters('eno1', 3_000_000, 7, 2), counters('bond0', 3_000_000, 0, 0)], readAt + 10_000),
    previous: { value: [counters('eno1', 1_000_000, 4, 2), counters('bond0', 1_000_000, 0, 0)], at: readAt },
  },
};

describe('links', () => {
  it('are nested under their bond, with traffic rates, errors and drops', () => {
    expect(textOf(links)).toContain(
      [
        'bond0 | ✔ up | – | 200 kB/s | 200 kB/s | 0 | 0 | 1500 | b4:98:70:15:f7:6c | bond',
        '└─ eno1 | ✔ up | 10 Gbit/s | 200 kB/s | 200 kB/s | ▲ +3 of 7 | 2 | 1500 | b4:98:70:15:f7:6c | bnxt_en   [warning]',
        '└─ eno2 | ▲ lowerLayerDown | – | – | – | – | – | 1500 | b4:98:70:15:f7:6c | bnxt_en   [warning]',
      ].join('\n'),
    );
    expect(sheetOf('network', links).summary).toBe('2 of 3 links up');
  });

  it('name the switch at the other end, from Talos 1.15 on', () => {
    const spec = {
      neighbors: [
        {
          chassisID: '02:00:00:00:00:01',
          systemName: 'sw-1',
          portID: 'Ethernet12',
          vlans: [{ id: 40 }, { id: 30 }],
        },
      ],
    };
    const neighbors = readNeighbors([{ metadata: { id: 'eno1', version: 1 }, spec }]);
    const { sections } = sheetOf('network', { ...links, [getReadingRequestKey('neighbors')]: reported(neighbors) });
    const row = sections[0]?.rows.find(({ key }) => key === 'link:eno1');
    expect(row?.details?.()).toContainEqual({ label: 'switch', text: 'sw-1, port Ethernet12, VLANs 30, 40' });
  });

  it('show bond membership in the rows, and totals and carrier state in the details', () => {
    const rows = sheetOf('network', links).sections[0]?.rows ?? [];
    const details = rows.map((row) => (row.details?.() ?? []).map(({ label, text }) => `${label}: ${text}`));
    expect(rows.slice(0, 3).map(({ cells }) => cells[0])).toEqual(['bond0', '└─ eno1', '└─ eno2']);
    expect(details[1]).toContain('received: 3.0 MB in 10 packets, 7 errors, 2 dropped');
    expect(details[2]).toContain('state: lowerLayerDown, no carrier');
  });

  it('are listed without rates, and with the reason, if the counters cannot be read', () => {
    const text = textOf({
      ...links,
      [getReadingRequestKey('deviceCounters')]: notTold('permission', 'not authorized'),
    });
    expect(text).toContain('! rates – need the role os:admin');
    expect(text).toContain('bond0 | ✔ up | – | – | – | – | –');
    const away = textOf({ ...links, [getReadingRequestKey('deviceCounters')]: notTold('timeout', 'no response') });
    expect(away).toContain('! rates ✖ could not be read: no response');
  });
});

const end = (address: string, number: number | null) => ({ address, port: number });
const api: Connection = {
  protocol: 'tcp6',
  local: end('::', 6443),
  remote: end('::', null),
  state: 'LISTEN',
  receiveQueue: 0,
  sendQueue: 0,
  program: null,
};
const program = { pid: 31, name: 'kube-apiserver' };
const sockets: readonly Connection[] = [
  api,
  { ...api, local: end('127.0.0.1', 10_248) },
  ...[40_001, 40_002].map((from) => ({
    ...api,
    local: end('192.168.1.101', 6443),
    remote: end('192.168.1.102', from),
    state: 'ESTABLISHED',
  })),
  { ...api, local: end('192.168.1.101', 40_003), remote: end('10.9.9.9', 443), state: 'SYN_SENT' },
];
const connections = { [getReadingRequestKey('connections')]: reported(sockets) };

describe('connections', () => {
  it('are grouped by port, with node names', () => {
    expect(textOf(connections)).toContain(
      [
        'PORT | WAY | COUNT | FOR | WITH',
        'tcp 6443 | in | 2 | Kubernetes API | intel',
        'tcp 10248 | in | 0 | kubelet, health | local only',
        'tcp 443 | out | 1 | – | ▲ 1 unanswered · 10.9.9.9   [warning]',
      ].join('\n'),
    );
    expect(sheetOf('network', connections).summary).toBe('network, 5 sockets: 2 ESTABLISHED, 2 LISTEN, 1 SYN_SENT');
  });

  it('can be grouped by machine', () => {
    expect(textOf(connections, { connections: 'machine' })).toContain(
      [
        'MACHINE | COUNT | FOR | STATES',
        'intel (192.168.1.102) | 2 | Kubernetes API | 2 ESTABLISHED',
        '10.9.9.9 | 1 | ▲ 1 unanswered · tcp 443 | 1 SYN_SENT   [warning]',
      ].join('\n'),
    );
  });

  it('are listed without program names until those have loaded', () => {
    const asked = { connections: 'each', hasPrograms: true } as const;
    expect(textOf(connections, asked)).toContain(':::6443 | :::* | LISTEN | Kubernetes API | –');
    const named = { [getReadingRequestKey('connections', '--programs')]: reported([{ ...api, program }]) };
    expect(textOf({ ...connections, ...named }, asked)).toContain('| Kubernetes API | 31/kube-apiserver');
    const refused = { [getReadingRequestKey('connections', '--programs')]: notTold('other', 'unknown flag') };
    const nameless = textOf({ ...connections, ...refused }, asked);
    expect(nameless).toContain(':::6443 | :::* | LISTEN | Kubernetes API | –');
    expect(nameless).toContain('! programs ✖ could not be read: unknown flag');
  });

  it('have unique row keys, even if two sockets listen on the same address', () => {
    const twice = { [getReadingRequestKey('connections')]: reported([api, api, ...sockets]) };
    for (const kind of ['each', 'port', 'machine'] as const) {
      const rows = sheetOf('network', twice, chosen({ connections: kind })).sections.flatMap(({ rows: own }) => own);
      expect(new Set(rows.map(({ key }) => key)).size).toBe(rows.length);
    }
  });
});
