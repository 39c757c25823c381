import { expect, it } from 'vitest';
import { isRemovedOnPurpose } from '../../../source/domain/comparison/removals.ts';
import type { CurrentInventory, RecordedItem } from '../../../source/domain/comparison/types.ts';
import { workloadReading } from '../../helpers/workloads.ts';
import { comparedNode } from './compare-lab.ts';

const reconfigured = { isReconfigured: true };

it.each([
  ['disk', 'sdb', false],
  ['volume', 'EPHEMERAL', false],
  ['volume', 'u-data', true],
  ['module', 'zfs', true],
  ['static pod', 'vip', true],
  ['API server', 'kube-apiserver', true],
] as const)('a new configuration explains a missing %s %s: %s', (kind, id, expected) => {
  expect(isRemovedOnPurpose({ kind, id }, comparedNode({}, {}, reconfigured), null)).toBe(expected);
  expect(isRemovedOnPurpose({ kind, id }, comparedNode(), null)).toBe(false);
});

it.each([
  [[], true],
  [['bond0'], false],
  [undefined, false],
])('a bond may go if Talos wants the links %j: %s', (wantedLinks, expected) => {
  const bond = { kind: 'link', id: 'mac', name: 'bond0', isLogical: true } as const;
  expect(isRemovedOnPurpose(bond, comparedNode({}, { wantedLinks }, reconfigured), null)).toBe(expected);
});

it.each([
  [[], true],
  [null, false],
])('a module may go with its extension, if those left are %j: %s', (extensions, expected) => {
  const node = comparedNode({ extensions: ['hyperv-guest-agent'] }, { extensions });
  expect(isRemovedOnPurpose({ kind: 'module', id: 'hv_utils' }, node, null)).toBe(expected);
});

const driver = { kind: 'module', id: 'i915' } as const;
const other = { kind: 'module', id: 'zfs' } as const;
const namesake = { kind: 'volume', id: 'i915' } as const;

it.each<[string, boolean, Partial<CurrentInventory>]>([
  ['is gone', true, { items: [other, namesake] }],
  ['is still loaded', false, { items: [driver, other] }],
  ['cannot be read', false, { unread: { module: 'timed out' } }],
])('an apply explains a missing device whose module %s: %s', (_, expected, now) => {
  const gpu: RecordedItem = { kind: 'device', id: 'gpu.intel.com/i915' };
  const node = comparedNode({ items: [driver, other, namesake] }, now);
  expect([node, { ...node, ...reconfigured }].map((one) => isRemovedOnPurpose(gpu, one, null))).toEqual([
    false,
    expected,
  ]);
});

it.each([
  [{ gpu: 'yes', os: 'linux' }, false],
  [{ os: 'linux' }, true],
  [null, false],
])('a DaemonSet without a count may leave a node with the labels %j: %s', (labels, expected) => {
  const kubernetes = workloadReading(
    { 'DaemonSet ops/agent': { pods: [], nodeSelector: { gpu: 'yes', os: 'linux' } } },
    { nodes: new Map(labels && [['intel', { kernel: null, labels, devices: {} }]]) },
  );
  const pod = { kind: 'DaemonSet pod', id: 'ops/agent' } as const;
  expect([kubernetes, null].map((one) => isRemovedOnPurpose(pod, comparedNode(), one))).toEqual([expected, false]);
});
