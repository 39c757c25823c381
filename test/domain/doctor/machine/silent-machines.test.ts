import { describe, expect, it, vi } from 'vitest';
import { assessNodeInDetail } from '../../../../source/domain/cluster/status/health.ts';
import type { BareMachine } from '../../../../source/domain/deploy/machine.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { completeFinding } from '../../../../source/domain/doctor/finding.ts';
import { findUnreachableGateway } from '../../../../source/domain/doctor/machine/planned-machines.ts';
import { withSilentMachinesExplained } from '../../../../source/domain/doctor/machine/silent-machines.ts';
import { toPlannedMachine } from '../../../../source/folder/planned-machine.ts';
import { watchMaintenanceMode } from '../../../../source/state/health/maintenance-mode.ts';
import { createClusterStore, updateStore } from '../../../../source/state/store.ts';
import { withUpdatedNodes } from '../../../../source/state/updates.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { failingContact, homelabNode } from '../../../helpers/nodes.ts';

const plan = (network: object, install: object = {}, ...more: { kind: string; name: string; value: object }[]) =>
  toPlannedMachine('intel.yaml', [
    { kind: 'v1alpha1', name: null, value: { machine: { network: { hostname: 'intel', ...network }, install } } },
    ...(more as never[]),
  ]);

const viaGateway = { network: '0.0.0.0/0', gateway: '198.51.100.1' };
const planLink = (link: object) => plan({ interfaces: [{ interface: 'eth0', routes: [viaGateway], ...link }] });

it.each([
  ['has no prefix length', { addresses: ['198.51.100.71'] }, true],
  ['is in another subnet', { addresses: ['198.51.101.71/24'] }, true],
  ['is just outside', { addresses: ['198.51.100.129/25'] }, true],
  ['is in its subnet', { addresses: ['198.51.100.127/25'] }, false],
  ['is one of two, and the other fits', { addresses: ['10.0.0.5/32', '198.51.100.71/24'] }, false],
  [
    'comes with a route to the gateway',
    { addresses: ['203.0.113.7/32'], routes: [viaGateway, { network: '198.51.100.1/32' }] },
    false,
  ],
  ['is beside DHCP', { addresses: ['10.0.0.5/32'], dhcp: true }, false],
  ['is IPv6', { addresses: ['2001:db8::5/128'], routes: [{ gateway: 'fe80::1' }] }, false],
  ['is no list', { addresses: '198.51.100.71' }, false],
])('checks the gateway of an address that %s', (_, link, isUnreachable) => {
  expect(findUnreachableGateway(planLink(link)) !== undefined).toBe(isUnreachable);
});

it('checks the gateway of a LinkConfig, unless the link has DHCP', () => {
  const link = {
    kind: 'LinkConfig',
    name: 'eth0',
    value: { addresses: [{ address: '10.0.0.5/32' }], routes: [{ gateway: '10.0.0.1' }] },
  };
  expect(findUnreachableGateway(plan({}, {}, link))).toEqual({ address: '10.0.0.5/32', gateway: '10.0.0.1' });
  expect(findUnreachableGateway(plan({}, {}, link, { kind: 'DHCPv4Config', name: 'eth0', value: {} }))).toBeUndefined();
});

const diagnosedNodes = [{ node: homelabNode('intel') }] as unknown as DiagnosedNode[];

describe('a machine in maintenance mode', () => {
  const disk = {
    id: 'sda',
    path: '/dev/sda',
    bytes: 1e11,
    transport: 'sata',
    readOnly: false,
    madeOf: [],
    volumes: [],
  };
  const finding = completeFinding({ name: 'maintenance', text: 'waits', next: '' }, addresses.intel);

  function explainInFull(more: object, ...plannedMachines: ReturnType<typeof plan>[]) {
    const links = [{ name: 'enp1s0', otherNames: ['enx0011'], kind: '', type: 'ether' }];
    const machine = { disks: [disk], links, unread: [], ...more } as unknown as BareMachine;
    const sources = { diagnosedNodes, bareMachines: { [addresses.intel]: machine }, plannedMachines };
    return withSilentMachinesExplained([finding], sources)[0];
  }
  const explain = (...args: Parameters<typeof explainInFull>) => explainInFull(...args)?.text;
  const listEvidence = (...args: Parameters<typeof explainInFull>) =>
    explainInFull(...args)?.evidence?.map(({ label, text }) => `${label}: ${text}`);

  it('lists its first four writable disks, and its ports', () => {
    const disks = ['sr0', 'sda', 'sdb', 'sdc', 'sdd', 'sde'].map((id) => ({ ...disk, id, readOnly: id === 'sr0' }));
    const links = [
      { name: 'lo', kind: '', type: 'loopback' },
      { name: 'bond0', kind: 'bond', type: 'ether' },
      { name: 'enp1s0', kind: '', type: 'ether' },
    ];
    expect(listEvidence({ disks, links })).toEqual([
      expect.stringMatching(/^its disks: [^;]*sda[^;]*(; [^;]*sd[bcd][^;]*){3}$/),
      'its links: enp1s0',
    ]);
  });

  it('says that its file fits only if it does', () => {
    const disks = [{ ...disk, path: '/dev/sdb' }, disk];
    expect(listEvidence({ disks }, plan({}, { disk: '/dev/sda' }))?.[2]).toBe(
      'folder: its disk and links fit intel.yaml',
    );
    expect(listEvidence({ disks }, plan({}, { disk: '/dev/vda' }))).toHaveLength(2);
  });

  it('lacks no link if none could be read', () => {
    expect(explain({ links: [] }, planLink({}))).toBe('waits');
  });

  it('is said to have Talos on its disk if it has STATE', () => {
    expect(explain({ disks: [{ ...disk, volumes: [{ name: 'STATE' }] }] })).toContain('installed on sda');
    expect(explain({ disks: [{ ...disk, volumes: [{ name: 'META' }] }] })).toBe('waits');
  });

  it('lacks the disk that the folder names', () => {
    expect(explain({}, plan({}, { disk: '/dev/nvme0n1' }))).toContain('no disk /dev/nvme0n1');
  });

  it.each([
    { disk: '/dev/sda' },
    { disk: '/dev/disk/by-id/ata-x' },
    { disk: '/dev/vda', diskSelector: { size: '> 1GB' } },
  ])('has the disk of %j', (install) => {
    expect(explain({}, plan({}, install))).toBe('waits');
  });

  it('whose file is not known lacks a disk only if it lacks that of every file', () => {
    const installingTo = (disk: string) => ({ ...plan({}, { disk }), hostname: 'other' });
    expect(explain({}, installingTo('/dev/vda'), installingTo('/dev/vdb'))).toContain('no disk /dev/vda');
    expect(explain({}, installingTo('/dev/vda'), installingTo('/dev/sda'))).toBe('waits');
  });

  it('has no disk, unless its disks could not be read', () => {
    expect(explain({ disks: [] })).toContain('no built-in disk');
    expect(explain({ disks: [], unread: [{ part: 'disks', problem: 'timed out' }] })).toBe('waits');
  });

  it('lacks a link that the folder names, unless Talos creates it', () => {
    expect(explain({}, planLink({}))).toContain('no link eth0');
    expect(explain({}, planLink({ interface: 'enx0011' }))).toBe('waits');
    expect(explain({}, planLink({ interface: 'bond0', bond: { mode: '802.3ad' } }))).toBe('waits');
  });
});

it('looks in the folder if a machine is silent, but only in its own file', () => {
  const broken = planLink({ addresses: ['198.51.100.71'] });
  const findings = [
    completeFinding({ name: 'access', text: '', next: '', topic: { kind: 'silence' } }),
    completeFinding({ name: 'access', text: '', next: '' }),
    completeFinding({ name: 'not-responding', text: '', next: '' }, addresses.intel),
  ];
  const listQuoted = (planned: typeof broken) =>
    withSilentMachinesExplained(findings, { diagnosedNodes, plannedMachines: [planned] }).map(({ next }) =>
      next.includes('/32'),
    );
  expect(listQuoted(broken)).toEqual([true, false, true]);
  expect(listQuoted({ ...broken, hostname: 'ryzen', file: 'ryzen.yaml' })).toEqual([true, false, false]);
});

it('points to the console if nothing responds, and leaves other findings of the machine alone', () => {
  const silence = completeFinding({ name: 'access', text: '', next: '', topic: { kind: 'silence' } });
  const other = completeFinding({ name: 'disk-full', text: '', next: '' }, addresses.intel);
  const elsewhere = completeFinding({ name: 'not-responding', text: '', next: '' }, addresses.ryzen);
  const plannedMachines = [planLink({ addresses: ['198.51.100.71'] })];
  const [first, ...rest] = withSilentMachinesExplained([silence, other, elsewhere], {
    diagnosedNodes,
    plannedMachines,
  });
  expect(first?.evidence).toMatchObject([{ label: 'console' }]);
  expect(rest).toEqual([other, elsewhere]);
});

it.each([
  ['answers', 'maintenance mode'],
  ['configured', 'not responding'],
] as const)('the row of a node with an unknown certificate, whose probe gives "%s", says %s', async (result, short) => {
  const cluster = createClusterStore(clusterOf(homelabNodes));
  const probe = vi.fn(async () => result);
  const stopping = new AbortController();
  watchMaintenanceMode({ cluster, probe }, stopping.signal, () => 0);
  const failing = failingContact(3);
  const contact = { ...failing, error: failing.error && { ...failing.error, kind: 'certificate' as const } };
  const getNode = () => cluster.getState().nodes.byId[addresses.intel] ?? expect.unreachable();
  const setContact = (next: typeof failing) =>
    updateStore(cluster, (state) => withUpdatedNodes(state, [{ ...getNode(), contact: next }]));
  setContact(failing);
  expect(probe).not.toHaveBeenCalled();
  setContact(contact);
  setContact(contact);
  await vi.waitFor(() => expect(assessNodeInDetail(getNode()).reasons[0]?.short).toBe(short));
  expect(probe).toHaveBeenCalledTimes(1);
  setContact(failing);
  expect(assessNodeInDetail(getNode()).reasons[0]?.short).toBe('not responding');
  stopping.abort();
});
