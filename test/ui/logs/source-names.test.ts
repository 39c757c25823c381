import { describe, expect, it } from 'vitest';
import {
  createContainerLogSource,
  createEventLogSource,
  createKernelLogSource,
  createServiceLogSource,
  getLogSourceKey,
  type LogSource,
} from '../../../source/domain/logs/source.ts';
import { buildSourceLabels, describeSources } from '../../../source/ui/logs/source-names.ts';

const nodeNames = (address: string): string => ({ a: 'ryzen', b: 'intel', c: 'ryzen' })[address] ?? address;
const named = (...sources: readonly LogSource[]): readonly string[] => {
  const names = buildSourceLabels(sources, nodeNames);
  return sources.map((source) => names.get(getLogSourceKey(source))?.text ?? '');
};
const pod = (container: string, id: string, namespace = 'kube-system') =>
  `${namespace}/kube-apiserver-ryzen:${container}:${id}`;

describe('the names of logs', () => {
  it.each([
    ['of one', [createServiceLogSource('a', 'etcd')], ['etcd']],
    [
      'of one node',
      [createServiceLogSource('a', 'etcd'), createKernelLogSource('a'), createEventLogSource('a')],
      ['etcd', 'kernel', 'events'],
    ],
    ['of one service', [createServiceLogSource('a', 'etcd'), createServiceLogSource('b', 'etcd')], ['ryzen', 'intel']],
    [
      'of both',
      [createServiceLogSource('a', 'etcd'), createServiceLogSource('b', 'kubelet')],
      ['ryzen/etcd', 'intel/kubelet'],
    ],
    [
      'of two nodes of one name',
      [createServiceLogSource('a', 'etcd'), createServiceLogSource('c', 'etcd')],
      ['a', 'c'],
    ],
    [
      'of a container',
      [createContainerLogSource('a', pod('apiserver', '9a8')), createServiceLogSource('a', 'etcd')],
      ['apiserver', 'etcd'],
    ],
    [
      'of a container and a service of its name',
      [createContainerLogSource('a', pod('etcd', '9a8')), createServiceLogSource('a', 'etcd')],
      ['kube-apiserver-ryzen:etcd', 'etcd'],
    ],
    [
      'of a container that was started once more',
      [createContainerLogSource('a', pod('etcd', '1')), createContainerLogSource('a', pod('etcd', '2'))],
      ['etcd', 'etcd'],
    ],
    [
      'of a pod alone',
      [createContainerLogSource('a', 'kube-system/etcd-ryzen'), createKernelLogSource('a')],
      ['etcd-ryzen', 'kernel'],
    ],
    ['of none', [], []],
  ])('%s are the shortest that tell them apart', (_, sources, names) => {
    expect(named(...sources)).toEqual(names);
  });

  it('have distinct, stable colours regardless of selection order', () => {
    const coloursOf = (sources: readonly LogSource[]) =>
      sources.map((source) => buildSourceLabels(sources, nodeNames).get(getLogSourceKey(source))?.colour);
    const eight = Array.from({ length: 8 }, (_, index) => createServiceLogSource('a', `service-${index}`));
    expect(new Set(coloursOf(eight)).size).toBe(8);
    expect(coloursOf(eight.toReversed())).toEqual(coloursOf(eight).toReversed());
    const many = Array.from({ length: 200 }, (_, index) => createServiceLogSource('a', `service-${index}`));
    expect(new Set(coloursOf(many)).size).toBe(8);
    // Those of a warning and an error.
    expect(coloursOf(many).filter((name) => /red|yellow/.test(name ?? ''))).toEqual([]);
  });
});

const listLabels = (sources: readonly LogSource[]) => [...buildSourceLabels(sources, nodeNames).values()];
const labelContainers = (...ids: string[]) => listLabels(ids.map((id) => createContainerLogSource('a', id)));
const carts = ['x2x7k', 'q9q4m', 'b5b6c', 'd7d8f'].map((suffix) => `shop/cart-5d8f7c9b6-${suffix}:app:1`);

it('names a pod by its workload, and adds only what tells it from others', () => {
  const labels = labelContainers(...carts.slice(0, 2), 'shop/db-0:pg:1', 'shop/db-0:proxy:1', 'shop/cache-0:app:1');
  expect(labels.map(({ text }) => text)).toEqual(['cart-x2x7k', 'cart-q9q4m', 'db:pg', 'db:proxy', 'cache']);
});

it('keeps the names and colours of pods when new ones appear', () => {
  expect(labelContainers(...carts).slice(0, 2)).toEqual(labelContainers(...carts.slice(0, 2)));
});

it.each([
  [
    ['ryzen', 'intel'],
    ['ryz/etcd', 'ryz/kubelet', 'int/etcd', 'int/kubelet'],
  ],
  [
    ['talos-cp-1', 'talos-worker-1'],
    ['c1/etcd', 'c1/kubelet', 'w1/etcd', 'w1/kubelet'],
  ],
  [
    ['marsh', 'mars'],
    ['marsh/etcd', 'marsh/kubelet', 'mars/etcd', 'mars/kubelet'],
  ],
])('shortens the nodes %j as far as they stay distinct, with one colour each', (nodes, expected) => {
  const labels = listLabels(
    nodes.flatMap((node) => ['etcd', 'kubelet'].map((name) => createServiceLogSource(node, name))),
  );
  expect(labels.map(({ shortText }) => shortText)).toEqual(expected);
  expect(labels[0]?.colour).toBe(labels[1]?.colour);
  expect(labels[0]?.colour).not.toBe(labels[2]?.colour);
});

describe('describeSources', () => {
  it.each([
    [[], 'log'],
    [[createServiceLogSource('a', 'etcd')], 'ryzen · etcd log'],
    [[createEventLogSource('a')], 'ryzen · events'],
    [[createContainerLogSource('a', pod('apiserver', '9a8'))], 'ryzen · apiserver log'],
    [['9a8', 'b17'].map((id) => createContainerLogSource('a', pod('apiserver', id))), 'ryzen · apiserver log'],
    [[createServiceLogSource('a', 'etcd'), createServiceLogSource('b', 'etcd')], '2 logs: etcd of ryzen, intel'],
    [[createServiceLogSource('a', 'etcd'), createKernelLogSource('a')], '2 logs: etcd, kernel of ryzen'],
  ])('%j', (sources, words) => {
    expect(describeSources(sources, nodeNames)).toBe(words);
  });
});
