import { describe, expect, it } from 'vitest';
import { findPools } from '../../../../source/domain/cluster/inventory/pools.ts';
import {
  describeUnlabelled,
  hasEmptyEntry,
  isNodeSelector,
  listUnlabelled,
  selectByLabels,
  splitSelection,
  toSelectorWord,
} from '../../../../source/domain/cluster/inventory/selection.ts';
import { makeNode } from '../../../helpers/nodes.ts';

describe('a word of a selection', () => {
  it.each([
    'ryzen',
    'ryzen.lan',
    '10.0.0.1',
    'fd00::1',
    '[fd00::1]:50000',
    'fe80::1%eth0',
    'https://omni.example/a',
    '/var',
  ])('%s is no selector', (word) => expect(isNodeSelector(word)).toBe(false));

  it.each(['pool=gpu', 'pool!=gpu', '!gpu', 'pool in (a,b)', 'node-role.kubernetes.io/control-plane'])(
    '%s is a selector',
    (word) => expect([isNodeSelector(word), toSelectorWord(word)]).toEqual([true, word]),
  );

  it('is split at commas, unless it is a selector', () => {
    expect(splitSelection(['a, b', 'pool in (x,y),ssd'])).toEqual(['a', 'b', 'pool in (x,y),ssd']);
  });
});

describe('a selector', () => {
  const nodes = [
    { name: 'a', labels: { 'kubernetes.io/os': 'linux', pool: 'gpu', ssd: '' } },
    { name: 'b', labels: { 'kubernetes.io/os': 'linux', pool: 'storage' } },
    { name: 'c', labels: { 'kubernetes.io/os': 'linux' } },
    { name: 'unknown' },
  ];
  const select = (word: string, among = nodes) => {
    const found = selectByLabels(word, among);
    return 'problem' in found ? found.problem : found.map(({ name }) => name).join();
  };

  it.each([
    ['pool=gpu', 'a'],
    ['pool in (gpu,storage),!ssd', 'b'],
    [toSelectorWord('ssd'), 'a'],
    ['pool!=gpu', 'b,c'],
    ['pool=gpus', 'no node matches pool=gpus; pool has the values gpu, storage'],
    [
      'pool=storage,ssd=x',
      'no node matches pool=storage,ssd=x; pool has the values gpu, storage; ssd has the values ""',
    ],
    ['pool=gpu,zone=a', 'no node matches pool=gpu,zone=a; the nodes have the labels pool, ssd'],
    ['pool=a b', 'pool=a b is not a label selector: "pool=a b" is not a condition'],
  ])('%s gives: %s', (word, expected) => expect(select(word)).toBe(expected));

  it('says so if no labels are known, or only those of Kubernetes', () => {
    expect(select('pool!=gpu', nodes.slice(3))).toBe('pool!=gpu needs the nodes’ labels, which are unknown');
    expect(select('pool=gpu', nodes.slice(2))).toMatch(/have the labels kubernetes.io\/os$/);
  });
});

describe('pools', () => {
  const poolsOf = (...all: readonly Record<string, string>[]) => {
    const nodes = all.map((own, at) => ({ name: `${at}`, labels: { 'kubernetes.io/hostname': `${at}`, ...own } }));
    const pools = findPools(nodes);
    return nodes.map(({ name }) => pools.get(name) ?? '-').join(' ');
  };
  const withValues = (label: string) => poolsOf({ [label]: 'a' }, { [label]: 'a' }, { [label]: 'b' });

  it.each([
    'pool',
    'hardware',
    'example.com/node-pool',
    'karpenter.sh/nodepool',
    'hcloud/node-group',
    'example.com/workload',
    'node.kubernetes.io/instance-type',
  ])('%s splits the workers', (label) => expect(withValues(label)).toBe('a a b'));

  it.each([
    'topology.kubernetes.io/zone',
    'rack',
    'kubernetes.io/arch',
    'extensions.talos.dev/zfs',
    'feature.node.kubernetes.io/cpu-model.family',
    'plan.upgrade.cattle.io/talos',
    'tuppr.home-operations.com/upgrading',
  ])('%s does not', (label) => expect(withValues(label)).toBe('- - -'));

  it('come from roles and flags too', () => {
    const role = (name: string) => ({ [`node-role.kubernetes.io/${name}`]: '' });
    expect(poolsOf(role('worker'), role('worker'), { ...role('worker'), ...role('gpu') })).toBe(
      'worker worker gpu,worker',
    );
    expect(poolsOf({ gpu: 'true' }, {}, {})).toBe('gpu - -');
  });

  it('prefer a label that is called pool', () => {
    expect(poolsOf({ disk: 'x', pool: 'a' }, { disk: 'y', pool: 'a' }, { disk: 'y', pool: 'b' })).toBe('a a b');
  });

  it('need three workers, and a label that is neither the same nor unique on all', () => {
    const plane = { 'node-role.kubernetes.io/control-plane': '', pool: 'a' };
    expect(poolsOf(plane, { pool: 'a' }, { pool: 'b' })).toBe('- - -');
    expect(poolsOf({ pool: 'a' }, { pool: 'a' }, { pool: 'a' })).toBe('- - -');
    expect(poolsOf({ serial: 'a' }, { serial: 'b' }, { serial: 'c' })).toBe('- - -');
  });
});

it('a list has an empty entry only outside a set of values', () => {
  expect(['', ' ', ',', 'a,', 'a, ,b', 'a in (x),'].filter((list) => !hasEmptyEntry(list))).toEqual([]);
  expect(['a', 'a, b', 'a=', 'a in (gpu,),b notin (x, y)', 'a!=b', '!a'].filter(hasEmptyEntry)).toEqual([]);
});

it.each(['a!=', 'a != ,b=c', 'a notin ()', 'a notin (x, )', 'a notin (,x)', 'a notin (x,,y)'])(
  '%s excludes an empty value, as after an unset variable',
  (selector) => expect(hasEmptyEntry(selector)).toBe(true),
);

describe('a machine without a Node object', () => {
  const joining = makeNode('192.0.2.3', { hostname: 'joining' }, { sources: ['endpoint', 'members'] });
  const others = [
    makeNode('192.0.2.1', {}, { sources: ['endpoint'] }),
    makeNode('192.0.2.2', {}, { sources: ['members'], labels: {} }),
  ];

  it('cannot be judged, unlike one without labels or a mere endpoint', () => {
    expect(listUnlabelled([...others, joining], ['other'])).toEqual([joining]);
    expect(describeUnlabelled([joining], ['a=b', '!c'])).toBe(
      'the labels of joining are unknown, so a=b or !c may or may not match',
    );
  });

  it.each(['joining', '192.0.2.3'])('needs no labels if it is named as %s', (name) => {
    expect(listUnlabelled([joining], ['other', name])).toEqual([]);
  });
});
