import { expect, it } from 'vitest';
import { compareNode, getItemKey } from '../../../source/domain/comparison/compare-node.ts';
import type { CurrentInventory, NodeBaseline } from '../../../source/domain/comparison/types.ts';
import { toDifferences } from '../../helpers/findings.ts';
import { comparedNode } from './compare-lab.ts';

const link = { kind: 'link', id: 'mac', name: 'eno1' } as const;
const pod = { kind: 'DaemonSet pod', id: 'agent' } as const;
const gpus = (amount: number) => ({ items: [{ kind: 'device', id: 'i915', amount }] }) as const;
const finding = { kind: 'finding', id: 'a', source: 'dmesg', problem: 'errors' } as const;

it('gives an item the same key on every node', () => {
  expect((['disk', 'link', 'static pod'] as const).map((kind) => getItemKey({ kind, id: 'id', name: 'name' }))).toEqual(
    ['disk name', 'link name', 'static pod id'],
  );
});

it.each<[string, Partial<NodeBaseline>, Partial<CurrentInventory>, ...string[]]>([
  [
    'a namesake of another kind',
    { items: [pod] },
    { items: [{ ...pod, kind: 'volume' }] },
    'settling: the pod of the DaemonSet agent is missing',
  ],
  ['a speed that was unknown', { items: [link] }, { items: [{ ...link, amount: 1 }] }],
  ['a speed that is unknown', { items: [{ ...link, amount: 1 }] }, { items: [link] }],
  ['fewer devices without their extension', { ...gpus(2), extensions: ['i915'] }, gpus(1), 'settling: i915 2 → 1'],
  ['no devices, as before', { ...gpus(0), extensions: ['i915'] }, gpus(0)],
  [
    'a finding beside an old one',
    {
      items: [
        { ...finding, id: 'b' },
        { ...finding, kind: 'volume' },
      ],
    },
    { items: [finding] },
    'settling: new since its reboot: errors',
  ],
  ['the same kernel', { kernel: '6' }, { kernel: '6' }],
  ['a kernel and a name that are unknown', { kernel: '6' }, { kubernetesName: null }],
  ['a kernel and a name that were unknown', { kubernetesName: null }, { kernel: '6' }],
  [
    'unreadable links',
    { items: [link, pod] },
    { items: [pod], unread: { link: 'timed out' } },
    'settling: its links cannot be read: timed out',
  ],
  ['what was not asked for, or never there', { items: [link] }, { unread: { link: null, disk: 'timed out' } }],
])('compares %s', (_, before, now, ...expected) => {
  expect(
    compareNode(comparedNode(before, now), null, [])
      .flatMap((one) => toDifferences([one]))
      .map(({ verdict, text }) => `${verdict}: ${text}`),
  ).toEqual(expected);
});

it('mutes a link, but not a pod, whose stage is its progress', () => {
  const node = comparedNode({ items: [link, pod] }, { items: [{ ...pod, problem: 'starting', stage: 'pulled' }] });
  expect(compareNode(node, null, ['link'])).toMatchObject([
    { verdict: 'pass' },
    { verdict: 'stop', progress: 'pulled', text: 'pod agent is not ready: starting' },
  ]);
});

it.each([
  [8, []],
  [10, ['2 more new in the kernel log']],
])('cuts %i new kernel messages to eight short ones', (length, rest) => {
  const kernelMessages = new Map(Array.from({ length }, (_, index) => [String(index), 'x'.repeat(300)]));
  expect(compareNode(comparedNode({}, { kernelMessages }), null, []).map(({ text }) => text)).toEqual([
    ...Array(8).fill(`new in the kernel log: ${'x'.repeat(198)} …`),
    ...rest,
  ]);
});
