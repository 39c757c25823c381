import { expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { readFacts } from '../../../source/domain/doctor/differences/facts.ts';
import { listFactChanges } from '../../../source/domain/doctor/differences/of-facts.ts';
import { type findFactsNote, noteFacts } from '../../../source/domain/timeline/fact-history.ts';
import { type TimelineNote, toMachineSnapshot } from '../../../source/domain/timeline/notes.ts';
import { cardOf, withDetails } from '../../helpers/differences.ts';
import { minute, upgradeNode, withExtensions } from '../../helpers/upgrades.ts';

const intel = (...names: string[]) => withExtensions(upgradeNode('intel'), ...names);

const read = (node: NodeRecord, details = {}, minutes = 0) => ({
  node,
  now: minute(minutes),
  facts: readFacts(withDetails(node, details), 'past'),
});

type Sighting = readonly [minutes: number, node: NodeRecord, details?: Record<string, unknown>];

function watch(...sightings: readonly Sighting[]) {
  let note: ReturnType<typeof findFactsNote>;
  let seenAt = 0;
  for (const [minutes, node, details] of sightings) {
    note = noteFacts(read(node, details, minutes), note ? [note] : [], seenAt) ?? note;
    seenAt = minute(minutes);
  }
  return note;
}

const tell = (...sightings: readonly Sighting[]) =>
  listFactChanges({ node: { ...intel(), factChanges: watch(...sightings)?.changes }, now: minute(100) }).map(
    ({ what }) => what.replace(/\d\d:\d\d/, 'TIME'),
  );

const onCard = (address: string, flags: string[] = []) => ({ address, link: 'eth1', scope: 'global', flags });
const up = { links: [cardOf('eth1', { mac: 'aa' })], addresses: [onCard('10.0.1.3/24')] };
const down = { links: [cardOf('eth1', { mac: 'aa', operationalState: 'down' })], addresses: [] };

it('dates a lost extension by the boot, also if the view was closed then', () => {
  const booted = withExtensions(upgradeNode('intel', { upgraded: 0 }), 'i915', 'zfs');
  expect(watch([-100, intel('iscsi-tools', 'i915-ucode')], [60, booted])?.changes).toMatchObject([
    { kind: 'extension', id: 'iscsi-tools', to: null, after: minute(0), at: minute(0) },
    { kind: 'extension', id: 'zfs', from: null },
  ]);
});

it('dates any other change between two readings', () => {
  expect(watch([0, intel(), up], [4, intel(), up], [8, intel(), down])?.changes).toMatchObject([
    { after: minute(4), at: minute(8) },
  ]);
});

it('tells what a link was, although its parts were read one after the other', () => {
  expect(tell([0, intel(), up], [4, intel(), { links: down.links }], [5, intel(), down])).toEqual([
    'eth1 is down without an address, but was up with 10.0.1.3 at TIME',
  ]);
});

it('knows a card by its MAC address', () => {
  expect(tell([0, intel(), { links: up.links }], [4, intel(), { links: [cardOf('enp2s0', { mac: 'aa' })] }])).toEqual([
    'eth1 is called enp2s0, but was called eth1 at TIME',
  ]);
});

it('forgets a change that is soon over, as in a reboot', () => {
  expect(tell([0, intel(), up], [4, intel(), down], [6, intel(), up])).toEqual([]);
  expect(tell([0, intel(), up], [4, intel(), down], [60, intel(), up])).toHaveLength(1);
});

it.each<[string, Record<string, unknown>]>([
  ['is not read', {}],
  ['belongs to a pod', { ...up, links: [...up.links, cardOf('lxc1', { kind: 'veth' })] }],
  ['is a temporary address', { ...up, addresses: [...up.addresses, onCard('2001:db8::1/64', ['temporary'])] }],
  [
    'is a virtual IP',
    { ...up, addresses: [...up.addresses, onCard('10.0.1.9/32')], sharedAddresses: [{ address: '10.0.1.9' }] },
  ],
])('keeps its note as it is if what differs %s', (_, details) => {
  const { facts, at, changes } = watch([0, intel(), up]) ?? expect.unreachable();
  expect(watch([0, intel(), up], [4, intel(), details])).toMatchObject({ facts, at, changes });
});

it('sees no change in an extension that was renamed, or in those of a boot medium', () => {
  expect(tell([0, intel('i915-ucode')], [4, intel('i915')])).toEqual([]);
  expect(tell([0, intel('zfs')], [4, withExtensions(upgradeNode('intel', { stage: 'maintenance' }))])).toEqual([]);
  const unread = { ...intel(), facts: { ...intel().facts, extensions: loadingState } };
  expect(tell([0, intel('zfs')], [4, unread])).toEqual([]);
});

it('notes a new address only if the node has lost the old one', () => {
  const node = intel();
  const moved = { ...node, address: '192.0.2.77', announced: { ...node.announced, addresses: [] } };
  expect(tell([0, node], [4, moved])).toEqual([`its address is 192.0.2.77, but was ${node.address} at TIME`]);
  expect(tell([0, node], [4, { ...moved, announced: { ...node.announced, addresses: [node.address] } }])).toEqual([]);
});

it('keeps the last twenty changes, for thirty days', () => {
  const many = Array.from({ length: 30 }, (_, index) => `tool${index}`);
  expect(watch([0, intel()], [4, intel(...many)])?.changes).toHaveLength(20);
  expect(watch([0, intel()], [4, intel('zfs')], [31 * 24 * 60, intel('zfs')])?.changes).toEqual([]);
});

it('continues from the notes of earlier versions', () => {
  const machine = toMachineSnapshot(intel());
  const old: TimelineNote[] = [
    { kind: 'setup', machine, at: minute(-100), extensions: ['iscsi-tools', 'zfs'] },
    { kind: 'setup', machine, at: minute(-50), extensions: ['zfs'] },
  ];
  expect(noteFacts(read(intel()), old, minute(-40))?.changes).toMatchObject([
    { id: 'iscsi-tools', to: null, at: minute(-50) },
    { id: 'zfs', to: null },
  ]);
});
