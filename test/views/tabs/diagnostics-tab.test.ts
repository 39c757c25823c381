import { describe, expect, it } from 'vitest';
import { lookWithTalosctl } from '../../../source/domain/advice/steps.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { createNodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { doctorFindingDetails } from '../../../source/views/tabs/diagnostics-tab.ts';
import { getReadingRequestKey } from '../../../source/views/tabs/reading-requests.ts';
import { tabsByName } from '../../../source/views/tabs/tabs.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { denied, etcdStatusOf, failingContact, homelabNode, memberId, ok } from '../../helpers/nodes.ts';
import { recordedVersions } from '../../helpers/recordings.ts';
import { failedKubelet } from '../../helpers/states.ts';
import {
  notTold,
  type Readings,
  recordedReadings,
  reported,
  ryzen,
  sheetOf,
  sheetText,
  stale,
  tabInput,
} from '../../helpers/tabs.tsx';

const mount = {
  device: '/dev/sda6',
  place: '/var',
  totalBytes: 100e9,
  availableBytes: 50e9,
  usedPercent: 50,
};

/** Everything was read, and no problems found. */
const fine: Readings = {
  [getReadingRequestKey('diagnostics')]: reported([]),
  [getReadingRequestKey('mounts')]: reported([mount]),
  [getReadingRequestKey('volumes')]: reported([]),
  [getReadingRequestKey('links')]: reported([]),
  [getReadingRequestKey('timeStatus')]: reported({ synced: true, syncDisabled: false }),
  [getReadingRequestKey('timeCheck')]: reported({ server: 'a.server', aheadMs: 3 }),
};

const others = [homelabNode('intel'), homelabNode('m1mac')];
const withNode = (node: NodeRecord) => ({ state: clusterOf([node, ...others]) });

/** The problems, as they stand in their table. */
const problemsOf = (readings: Readings, node: NodeRecord = homelabNode('ryzen')): readonly string[] =>
  (sheetOf('diagnostics', readings, withNode(node)).sections[0]?.rows ?? []).map(({ cells }) =>
    cells.slice(0, 2).join(' | '),
  );

function detailsOf(readings: Readings, key: string, node: NodeRecord = homelabNode('ryzen')): string {
  const rows = sheetOf('diagnostics', readings, withNode(node)).sections.flatMap((section) => section.rows);
  const row = rows.find((one) => one.key === key);
  return (row?.details?.() ?? []).map(({ label, text }) => `${label ?? ''}: ${text}`).join('\n');
}

describe.each(recordedVersions())('diagnostics with talosctl %s', (version) => {
  it('render the recorded output', () => {
    const state = clusterOf([homelabNode('ryzen'), ...others]);
    expect(sheetText(sheetOf('diagnostics', recordedReadings(version, 'diagnostics'), { state }))).toMatchSnapshot();
  });
});

it('shows each of several commands on its own line for copying', () => {
  const finding = {
    name: 'etcd-alarm',
    key: 'alarm',
    node: null,
    severity: 'bad',
    text: 'etcd is full',
    next: 'Make room.',
    steps: [lookWithTalosctl(null, 'etcd', 'status'), lookWithTalosctl(null, 'dmesg')],
    opens: { tab: 'etcd' },
  } as const;
  const commands = doctorFindingDetails(finding, { cluster: clusterOf([]), now: 0 }).filter(({ text }) =>
    text.startsWith('talosctl '),
  );
  expect(commands.map(({ label, text }) => [label, text])).toEqual([
    ['command', 'talosctl etcd status'],
    ['', 'talosctl dmesg'],
  ]);
});

describe('when no problems are found', () => {
  it('says so, and lists what was checked', () => {
    const text = sheetText(sheetOf('diagnostics', fine, withNode(homelabNode('ryzen'))));
    expect(text).toMatch(/^no problems found\n/);
    expect(text).toContain('(✔ no problems found)');
    expect(text).toContain('Talos’ own checks | ✔ nothing found | talosctl get diagnostics');
  });

  it('notes any checks that could not run or are still running', () => {
    const some = {
      ...fine,
      [getReadingRequestKey('diagnostics')]: notTold(
        'unimplemented',
        'Talos v1.6.4 does not have this: it was added in 1.8',
      ),
      [getReadingRequestKey('mounts')]: notTold('permission', 'not authorized'),
    };
    const { summary } = sheetOf('diagnostics', some, withNode(homelabNode('ryzen')));
    expect(summary).toBe('no problems found in the available data; 2 of 12 checks could not run');
    const { [getReadingRequestKey('links')]: _, ...reading } = fine;
    expect(sheetOf('diagnostics', reading, withNode(homelabNode('ryzen'))).summary).toBe(
      'no problems found in the available data; 1 of 12 checks still running',
    );
  });
});

describe('a problem', () => {
  it('reported by Talos shows its details and a documentation link', () => {
    const found = [
      { id: 'kubelet-csr', message: 'CSR is not approved', details: ['pending CSRs: csr-1'] },
      { id: 'some-new', message: 'something new', details: [] },
      { id: '../bad id', message: 'hostile', details: [] },
    ];
    const readings = { ...fine, [getReadingRequestKey('diagnostics')]: reported(found) };
    expect(problemsOf(readings)).toEqual([
      '▲ CSR is not approved | kubelet log',
      '▲ something new | the resource',
      '▲ hostile | the resource',
    ]);
    const details = detailsOf(readings, 'problem:diagnostic:kubelet-csr');
    expect(details).toContain('See https://talos.dev/diagnostic/kubelet-csr\ncommand: kubectl get csr');
    expect(details).toContain('details: pending CSRs: csr-1');
    expect(details).toContain('read from: talosctl get diagnostics');
    expect(detailsOf(readings, 'problem:diagnostic:../bad id')).not.toContain('https');
  });

  it('with a service is reported once, with its last event', () => {
    const node = homelabNode('ryzen', failedKubelet);
    expect(problemsOf(fine, node)).toEqual(['▲ kubelet failed: exit code 1 | kubelet log']);
    expect(detailsOf(fine, 'problem:service:kubelet', node)).toContain('last event: exit code 1');
  });

  it('is reported once for each unmet machine condition', () => {
    const unmetConditions = [
      { name: 'time', reason: 'time is not synced' },
      { name: 'network', reason: 'waiting on: address' },
      { name: 'nodeReady', reason: 'node "ryzen" is not ready' },
      { name: 'new', reason: 'something' },
    ];
    const machineStatus = { stage: 'booting', ready: false, unmetConditions, bootMarker: null };
    const node = homelabNode('ryzen', {
      machineStatus,
      kubernetes: { name: 'ryzen', ready: false, cordoned: true },
    });
    const readings = {
      ...fine,
      [getReadingRequestKey('timeStatus')]: reported({ synced: false, syncDisabled: false }),
    };
    expect(problemsOf(readings, node)).toEqual([
      '▲ stage booting | events',
      '▲ waiting for network: waiting on: address | network',
      '▲ waiting for new: something | events',
      '▲ not ready in Kubernetes | kubelet log',
      '▲ its clock is not synchronised | network',
      '– cordoned; no new pods are scheduled here | overview',
    ]);
    expect(problemsOf(fine, node).join()).toContain('waiting for time');
  });

  it('is reported for a machine that is not ready without a reason', () => {
    const machineStatus = { stage: 'running', ready: false, unmetConditions: [], bootMarker: null };
    expect(problemsOf(fine, homelabNode('ryzen', { machineStatus }))).toEqual([
      '▲ not ready; Talos gives no reason | events',
    ]);
  });

  it('is ranked by severity: full resources, then etcd alarms, then the rest', () => {
    const status = { ...etcdStatusOf('ryzen'), learner: true };
    const alarms = [{ memberId: memberId('ryzen'), alarm: 'NOSPACE' }];
    const node = homelabNode('ryzen', {
      etcdStatus: { ...status, alarms },
      memory: { usedBytes: 31 * 1024 ** 3, totalBytes: 32 * 1024 ** 3 },
    });
    const readings = {
      ...fine,
      [getReadingRequestKey('mounts')]: reported([
        { ...mount, usedPercent: 97, availableBytes: 3e9 },
        { ...mount, device: '/dev/sdb1', place: '/var/mnt/data', usedPercent: 88, availableBytes: 12e9 },
      ]),
      [getReadingRequestKey('timeCheck')]: reported({ server: 'a.server', aheadMs: -61_000 }),
    };
    expect(problemsOf(readings, node)).toEqual([
      '▲ etcd alarm NOSPACE | etcd',
      '▲ memory is nearly full: 31 GiB of 32 GiB | processes',
      '▲ /var is nearly full: 97 % used, 3.0 GB of 100 GB free | disks',
      '▲ its etcd member is a learner, without a vote | etcd',
      '▲ its clock is 61.0 s behind a.server, including network delay | network',
      '– /var/mnt/data is filling up: 88 % used, 12 GB of 100 GB free | disks',
    ]);
    expect(detailsOf(readings, 'problem:etcd:alarm:NOSPACE', node)).toContain('talos-tui fix defrag intel');
  });

  it('is reported for a link without carrier only if it belongs to a bond', () => {
    const link = {
      type: 'ether',
      kind: '',
      operationalState: 'lowerLayerDown',
      hasCarrier: false,
      mtu: 1500,
    };
    const rest = { mac: null, speedMegabits: null, duplex: null, driver: null, product: null };
    const links = [
      { ...link, ...rest, name: 'eth0', index: 1, masterIndex: 9 },
      { ...link, ...rest, name: 'eth1', index: 2, masterIndex: null },
      { ...link, ...rest, name: 'bond0', index: 9, masterIndex: null, kind: 'bond', operationalState: 'up' },
    ];
    expect(problemsOf({ ...fine, [getReadingRequestKey('links')]: reported(links) })).toEqual([
      '▲ eth0 is down; bond0 runs without it | network',
    ]);
  });
});

describe('a node that', () => {
  it('is not responding shows only that problem, as its earlier data may be outdated', () => {
    const node = homelabNode('ryzen', failedKubelet, { contact: failingContact(3) });
    const sheet = sheetOf('diagnostics', fine, withNode(node));
    expect(sheet.sections[0]?.rows).toHaveLength(1);
    expect(sheet.sections[0]?.rows[0]?.cells[0]).toMatch(/^✖ not responding: .*no route to host/);
    expect(sheet.summary).toMatch(/^1 problem; \d+ of \d+ checks could not run$/);
  });

  it('has not been queried yet shows no data and no problems', () => {
    const { summary, sections } = sheetOf('diagnostics', {}, withNode(createNodeRecord(ryzen, ['talosconfig'])));
    expect(summary).toMatch(/^no data; 12 of 12 checks still running$/);
    expect(sections[0]?.rows).toEqual([]);
  });

  it('does not run etcd has no etcd check', () => {
    const worker = homelabNode('ryzen', { machineType: 'worker', etcdMemberId: null, etcdStatus: denied });
    const state = { ...clusterOf([worker, ...others]), etcdMembers: ok([]) };
    const names = sheetOf('diagnostics', fine, { state }).sections[1]?.rows.map(({ cells }) => cells[0]);
    expect(names).toContain('services');
    expect(names).not.toContain('etcd');
  });

  it('denies some requests shows which checks are not allowed', () => {
    const node = homelabNode('ryzen', { services: denied, etcdStatus: denied });
    const text = sheetText(sheetOf('diagnostics', fine, withNode(node)));
    expect(text).toMatch(/services \| – not allowed: /);
    expect(text).toMatch(/etcd \| – not allowed: /);
  });

  it('fails to refresh a reading shows it as the last known state', () => {
    const readings = { ...fine, [getReadingRequestKey('mounts')]: stale(reported([mount]), 'no response within 25 s') };
    const text = sheetText(sheetOf('diagnostics', readings, withNode(homelabNode('ryzen'))));
    expect(text).toContain('1 file system with free space, last known state: no response within 25 s');
    expect(text).toMatch(/^no problems found in the available data; 1 of 12/);
  });
});

it('the JSON output contains the problems and the checks', () => {
  const node = homelabNode('ryzen', failedKubelet);
  const json = tabsByName.diagnostics.json?.(tabInput(fine, withNode(node))) as {
    problems: readonly unknown[];
    checks: readonly unknown[];
  };
  expect(json.problems).toEqual([
    {
      id: 'service:kubelet',
      gravity: 'bad',
      text: 'kubelet failed: exit code 1',
      next: expect.any(String),
      details: ['exit code 1'],
      readFrom: 'service',
    },
  ]);
  expect(json.checks).toContainEqual({
    name: 'time',
    state: 'read',
    result: 'synchronised',
    readFrom: 'get timestatus',
  });
});

it('an unreachable time server is not a failure when time sync is disabled', () => {
  const readings = {
    ...fine,
    [getReadingRequestKey('timeStatus')]: reported({ synced: true, syncDisabled: true }),
    [getReadingRequestKey('timeCheck')]: notTold(
      'timeout',
      'error querying NTP server "time.cloudflare.com": i/o timeout',
    ),
  };
  const sheet = sheetOf('diagnostics', readings, withNode(homelabNode('ryzen')));
  expect(sheet.summary).toBe('no problems found');
  const hardware = sheetOf('overview', readings, withNode(homelabNode('ryzen'))).sections.at(-1);
  expect(hardware?.rows.map(({ cells }) => cells.join(': '))).not.toContainEqual(expect.stringMatching(/^clock/));
});
