import { expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { TimelineNote } from '../../../source/domain/timeline/notes.ts';
import { listSetupChanges, noteSetup } from '../../../source/domain/timeline/setup.ts';
import { minute, upgradeNode, withExtensions } from '../../helpers/upgrades.ts';

const intel = (...names: string[]) => withExtensions(upgradeNode('intel'), ...names);
const first = noteSetup(intel('iscsi-tools', 'i915-ucode'), [], minute(-500), minute(-100));
const changesTo = (node: NodeRecord, bootedAt = minute(0)) =>
  listSetupChanges([...new Set([...first, ...noteSetup(node, first, bootedAt, minute(60))])]);

it('dates a lost extension by the boot, also if the view was closed then', () => {
  expect(changesTo(intel('i915-ucode', 'zfs'))).toEqual([
    { part: 'extensions', at: minute(0), lost: ['iscsi-tools'], gained: ['zfs'] },
  ]);
});

it('dates it by the reading if the new boot has not been seen yet', () => {
  expect(changesTo(intel('i915'), minute(-500))).toMatchObject([{ at: minute(60) }]);
});

it('renews the last note while nothing changes or nothing is known', () => {
  const node = intel('i915', 'iscsi-tools');
  const unread = { ...node, facts: { ...node.facts, extensions: loadingState, machineStatus: loadingState } };
  for (const one of [node, unread]) expect(noteSetup(one, first, minute(0), minute(60))).toEqual(first);
  expect(noteSetup(unread, [], minute(0), minute(60))).toEqual([]);
});

it('sees no change in a reboot, or in an extension that was renamed', () => {
  expect(changesTo(intel('i915', 'iscsi-tools'))).toEqual([]);
});

it('ignores the extensions of a boot medium', () => {
  expect(changesTo(withExtensions(upgradeNode('intel', { stage: 'maintenance' })))).toEqual([]);
});

it('notes a new address only if the node has lost the old one', () => {
  const node = intel('iscsi-tools', 'i915');
  const moved = { ...node, address: '192.0.2.77', announced: { ...node.announced, addresses: [] } };
  expect(changesTo(moved)).toEqual([{ part: 'address', at: minute(60), from: node.address, to: '192.0.2.77' }]);
  expect(changesTo({ ...moved, announced: { ...node.announced, addresses: [node.address] } })).toEqual([]);
});

it('lists only the latest change of the kubelet', () => {
  const kubelet = (at: number, version: string) => ({ ...first[0], kind: 'kubelet', at, version }) as TimelineNote;
  expect(listSetupChanges([kubelet(1, 'v1.33.0'), kubelet(2, 'v1.34.0'), kubelet(3, 'v1.35.0')])).toEqual([
    { part: 'kubelet', at: 3, from: 'v1.34.0', to: 'v1.35.0' },
  ]);
});
