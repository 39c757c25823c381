import { expect, it } from 'vitest';
import { buildInventory, buildNodeBaseline } from '../../../source/domain/comparison/inventory.ts';
import type { ItemKind } from '../../../source/domain/comparison/types.ts';
import { iso } from '../../helpers/doctor-findings.ts';
import { denied } from '../../helpers/nodes.ts';
import { podOn } from '../../helpers/workloads.ts';
import { ryzen } from './compare-lab.ts';

const itemsOf = (kind: ItemKind, ...sources: Parameters<typeof ryzen>) =>
  buildInventory(ryzen(...sources)).items.filter((one) => one.kind === kind);
const disk = (id: string, more = {}) => ({
  id,
  path: `/dev/${id}`,
  serial: null,
  wwid: null,
  model: null,
  bytes: 1024,
  madeOf: [],
  ...more,
});
const link = (name: string, mac: string, more = {}) => ({
  name,
  mac,
  type: 'ether',
  kind: '',
  operationalState: 'up',
  masterIndex: null,
  ...more,
});
const logLine = (level: string, text: string) => `kern: ${level}: [${iso(1)}]: ${text}`;

it('knows a disk by its serial number, WWID or size, and skips empty drives and mappers', () => {
  const disks = [
    disk('sda', { serial: 'S', wwid: 'V' }),
    disk('sdb', { wwid: 'W' }),
    disk('sdc', { bytes: 0 }),
    disk('dm-0'),
  ];
  expect(itemsOf('disk', { disks })).toMatchObject([
    { id: 'S', fallbackId: '1024', name: expect.stringMatching(/^sda \(1/) },
    { id: 'W' },
  ]);
});

it('knows a link by its address, unless a bond shares that', () => {
  const links = [
    link('eno1', 'A', { operationalState: 'down' }),
    link('eno2', 'B'),
    link('bond0', 'B', { kind: 'bond' }),
    link('lo', '0', { type: 'loopback' }),
  ];
  expect(itemsOf('link', { links })).toMatchObject([
    { id: 'A', problem: 'no signal' },
    { id: 'eno2' },
    { id: 'bond0', isLogical: true },
  ]);
});

it('knows a VLAN again after its port is renamed', () => {
  const [first, renamed, other] = ['eno1.5.10', 'enp2s0.5.10', 'eno1.5.20'].map(
    (name) => itemsOf('link', { links: [link(name, 'A', { kind: 'vlan' })] })[0]?.fallbackId,
  );
  expect([renamed === first, other === first]).toEqual([true, false]);
});

it('keeps a virtual function that is configured under another name', () => {
  const links = ['a', 'b'].map((name) =>
    link(name, name, { product: 'Virtual Function', otherNames: [`alias-${name}`] }),
  );
  const wantedLinks = [{ name: 'alias-a', layer: 'configuration' }];
  expect(itemsOf('link', { links, wantedLinks }).map(({ isTransient }) => isTransient)).toEqual([undefined, true]);
});

it('leaves out the hardware and the kernel log of a container', () => {
  const details = { disks: [disk('sda')], kernelLog: [logLine('err', 'frob')], volumes: [], staticPods: [] };
  const { items, kernelMessages } = buildInventory(
    ryzen(details, {}, { version: { talosVersion: 'v1.13.3', platform: 'container' }, services: [] }),
  );
  expect([items, kernelMessages.size]).toEqual([[], 0]);
});

it('leaves out directories', () => {
  const volumes = [null, 'partition', 'disk', 'directory'].map((type) => ({
    name: type ?? 'old',
    type,
    phase: 'ready',
  }));
  expect(itemsOf('volume', { volumes }).map(({ id }) => id)).toEqual(['old', 'partition', 'disk']);
});

it('lists only the services of extensions, and waits for one that Talos restarts', () => {
  const services = ['kubelet', 'ext-nut'].map((id) => ({
    id,
    state: 'Waiting',
    health: '?',
    message: '',
    changedAt: null,
  }));
  expect(itemsOf('service', {}, {}, { services })).toMatchObject([{ id: 'ext-nut', isFinal: false }]);
});

it.each([
  [{ isReady: true }, undefined],
  [{ phase: 'Succeeded' }, undefined],
  [{ id: 'net/vip' }, 'starting'],
  [{ lastExit: { container: 'vip', code: 2 } }, 'exit code 2'],
  [{ waiting: 'ErrImagePull' }, 'ErrImagePull'],
])('a static pod with %j has the problem %s', (more, problem) => {
  const pod = { id: 'net/vip-ryzen', phase: 'Running', isReady: false, unmet: [], images: [], restarts: 3, ...more };
  expect(itemsOf('static pod', { staticPods: [pod] })).toEqual([
    { kind: 'static pod', id: 'net/vip', name: pod.id, problem },
  ]);
});

it.each([
  [{ kind: 'serving' }, undefined],
  [{ kind: 'unasked', reason: 'no route' }, undefined],
  [{ kind: 'down', reason: 'refused' }, 'refused'],
] as const)('an API server that is %j has the problem %s', (server, problem) => {
  expect(itemsOf('API server', {}, { server })).toEqual([{ kind: 'API server', id: 'kube-apiserver', problem }]);
  expect(buildInventory(ryzen({}, { server })).unread['API server']).toBeUndefined();
});

it.each([
  [null, 'starting'],
  ['starting', null],
])('of two pods of a DaemonSet (%s, %s), the ready one counts', (...problems) => {
  const daemons = problems.map((problem) => ['agent', podOn('ryzen', problem)] as const);
  expect(itemsOf('DaemonSet pod', {}, { daemons }).map(({ problem }) => problem)).toEqual([undefined]);
});

it('has no error for what was not asked for, or this Talos lacks', () => {
  const modules = { status: 'failed', at: 0, error: { kind: 'unimplemented', message: 'no', hint: null } } as const;
  expect(buildInventory(ryzen({}, { kubernetes: null, modules }, { extensions: denied }))).toMatchObject({
    extensions: null,
    unread: { module: null, device: null, 'DaemonSet pod': null, 'API server': null },
  });
});

it('keeps 300 kinds of kernel warnings, and nothing milder', () => {
  const words = Array.from({ length: 301 }, (_, index) =>
    [...String(index)].map((digit) => 'ghijklmnop'[Number(digit)]).join(''),
  );
  const kernelLog = [logLine('notice', 'mild'), ...words.map((word) => logLine('warning', word))];
  expect([...buildInventory(ryzen({ kernelLog })).kernelMessages.values()]).toEqual(words.slice(0, 300));
});

it('records only the findings that stop a run, without the text of the kernel', () => {
  const kernelLog = [
    'BUG: kernel NULL pointer dereference, address: 08',
    'Out of memory: Killed process 4242 (java) total-vm:100kB',
  ].map((text) => logLine('err', text));
  expect(buildNodeBaseline(ryzen({ kernelLog })).items.filter(({ kind }) => kind === 'finding')).toMatchObject([
    { problem: '' },
  ]);
});
