import { expect, it } from 'vitest';
import type { VolumeStatus } from '../../../source/domain/disks.ts';
import { lastValue } from '../../../source/domain/loaded.ts';
import { nodeName } from '../../../source/domain/node.ts';
import {
  latecomersOf,
  lostWithEphemeral,
  mayBeReplaced,
  nextRestore,
  outsidersOf,
  restoreOrders,
  staleKubelets,
} from '../../../source/domain/recovery/restore.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { failed, pastChange } from '../../helpers/history.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';
import { etcdStates } from '../../ui/etcd/etcd-states.ts';

const next = (state: (typeof etcdStates)['healthy']) => {
  const step = nextRestore(selectNodes(state.nodes), selectEtcd(state));
  return JSON.parse(JSON.stringify(step, (_key, value) => (value?.contact ? nodeName(value) : value)));
};

/** As after a wipe: etcd waits for the order to bootstrap. */
const wiped = (name: 'ryzen' | 'intel' | 'm1mac') => {
  const node = homelabNode(name);
  const etcd = { id: 'etcd', state: 'Preparing', health: 'unknown', message: null, changedAt: null };
  const facts = { ...node.facts, etcdStatus: { status: 'loading' }, services: ok([etcd]) };
  return { ...node, facts } as unknown as typeof node;
};

it.each(['healthy', 'degraded', 'alarm', 'learner'] as const)('%s: nothing is to be restored', (name) => {
  expect(next(etcdStates[name])).toEqual({ kind: 'has quorum' });
});

it('without quorum, the silent ones are named, and those with old data are wiped', () => {
  expect(next(etcdStates['no quorum'])).toEqual({
    kind: 'wipe',
    planes: ['ryzen'],
    silent: ['intel', 'm1mac'],
  });
});

it('a broken etcd that reports nothing is not given up', () => {
  const { etcdStatus: _, ...facts } = homelabNode('ryzen').facts;
  const ryzen = { ...homelabNode('ryzen'), facts: { ...facts, etcdStatus: { status: 'loading' } } };
  expect(next(clusterOf([ryzen as ReturnType<typeof homelabNode>]))).toEqual({
    kind: 'unknown',
    planes: ['ryzen'],
    silent: [],
  });
});

it('one is restored once all are wiped', () => {
  const lists = { etcdMembers: { status: 'loading' } } as const;
  expect(next(clusterOf([wiped('ryzen'), wiped('intel'), wiped('m1mac')], lists))).toEqual({
    kind: 'recover',
    plane: 'ryzen',
    silent: [],
  });
});

it('nothing is said of a cluster that nobody reports', () => {
  expect(next(etcdStates.stale)).toMatchObject({ kind: 'unknown', planes: [] });
});

it('one that lost the order to restore in a restart gets it again, and no other one', () => {
  const { nodes } = clusterOf([wiped('ryzen'), wiped('intel'), wiped('m1mac')]);
  const step = nextRestore(selectNodes(nodes), { quorum: null }, homelabNode('intel').address);
  expect(step).toMatchObject({ kind: 'recover', plane: { address: homelabNode('intel').address } });
});

it('knows from the log who was told to restore etcd, until all is wiped again', () => {
  const wipe = 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL --wait=false';
  const changes = [
    pastChange(1, 'a', wipe),
    pastChange(2, 'b', 'bootstrap --recover-from=/etcd.db'),
    pastChange(3, 'b', 'etcd remove-member 1f', { member: 'm1mac' }),
  ];
  expect(restoreOrders(changes, [])).toEqual({
    restore: { address: 'b', at: 2 },
    wipes: new Map([['a', 1]]),
    removed: ['m1mac'],
  });
  expect(restoreOrders([...changes, pastChange(4, 'b', wipe)], []).restore).toBeNull();
  // To join the restored one.
  expect(restoreOrders([...changes, pastChange(4, 'c', wipe)], []).restore?.address).toBe('b');
});

it('an order to restore ends with whatever wipes etcd, but not with what was refused', () => {
  const order = pastChange(1, 'a', 'bootstrap --recover-from=/etcd.db');
  const after = (what: string, rest: object = {}) => {
    const { restore, wipes } = restoreOrders([order, pastChange(2, 'a', what, rest)], []);
    return [restore?.address ?? null, wipes.size];
  };
  // The machine then waits for a configuration, and not to join etcd.
  expect(after('reset --graceful=false --reboot --wipe-mode all')).toEqual([null, 0]);
  expect(after('reset --reboot --system-labels-to-wipe STATE --system-labels-to-wipe EPHEMERAL')).toEqual([
    null,
    0,
  ]);
  expect(after('reset --reboot --system-labels-to-wipe EPHEMERAL,ETCD')).toEqual([null, 1]);
  expect(after('reset --wipe-mode user-disks --user-disks-to-wipe /dev/sdb')).toEqual(['a', 0]);
  expect(after('reset --reboot --wipe-mode all', failed)).toEqual(['a', 0]);
});

it('names what else a wipe deletes, without the volumes that have a partition of their own', () => {
  const folders = Object.entries({
    '.': 9e9,
    lib: 8e9,
    'lib/containerd': 5e9,
    'lib/longhorn': 3e9,
    'lib/longhorn/replicas': 3e9,
    local: 4e9,
    'mnt/apart': 7e9,
    'mnt/inside': 2e6,
    opt: 4096,
  }).map(([name, bytes]) => ({ name, bytes }));
  const volume = (name: string, type: string) => ({ name, type }) as VolumeStatus;
  const volumes = [volume('u-apart', 'partition'), volume('u-inside', 'directory')];
  expect(lostWithEphemeral({ folders, mayLack: false }, volumes)).toEqual([
    '/var/local (4.0 GB)',
    '/var/lib/longhorn (3.0 GB)',
    '/var/mnt/inside (2.0 MB)',
  ]);
});

it('a machine that was replaced is known by its name or its address', () => {
  const of = (removed: readonly string[], name: string) =>
    restoreOrders([pastChange(1, 'b', 'etcd remove-member 1f', { member: name, hosts: removed })], []);
  const node = homelabNode('m1mac');
  expect(mayBeReplaced(node, of([], 'm1mac'))).toBe(true);
  expect(mayBeReplaced(node, of([node.address], 'old-name'))).toBe(true);
  expect(mayBeReplaced(homelabNode('intel'), of([node.address], 'm1mac'))).toBe(false);
});

it('an order counts for the machine that it went to, also if that is listed with another address', () => {
  const node = homelabNode('intel');
  const listed = { ...node, announced: { ...node.announced, addresses: ['10.0.0.2', 'fd00::2'] } };
  const what = 'bootstrap --recover-from=/etcd.db';
  const orders = restoreOrders([pastChange(2, '10.0.0.2', what, failed)], [listed]);
  expect(orders.restore).toEqual({ address: node.address, at: 2, hasFailed: true });
});

it('a control plane with the data from before the restore follows no leader, or another one', () => {
  const led = (name: 'ryzen' | 'intel' | 'm1mac', leaderId: string | null, learner = false) => {
    const node = homelabNode(name);
    const status = lastValue(node.facts.etcdStatus);
    return {
      ...node,
      facts: { ...node.facts, etcdStatus: ok({ ...status, leaderId, learner }) },
    } as typeof node;
  };
  const { address } = homelabNode('ryzen');
  const outsiders = (...nodes: readonly ReturnType<typeof led>[]) =>
    outsidersOf(nodes, address).map(nodeName);
  expect(outsiders(led('ryzen', 'a1'), led('intel', null), led('m1mac', 'b2'))).toEqual(['intel', 'm1mac']);
  expect(outsiders(led('ryzen', 'a1'), led('intel', 'a1'), led('m1mac', null, true))).toEqual([]);
  expect(outsiders(led('ryzen', null), led('intel', null))).toEqual([]);
  const late = (...nodes: readonly ReturnType<typeof led>[]) =>
    latecomersOf(nodes, address)?.map(nodeName) ?? null;
  expect(late(led('ryzen', 'a1'), led('intel', 'a1'), led('m1mac', 'a1', true))).toEqual(['m1mac']);
  expect(late(led('ryzen', 'a1'), led('intel', 'a1'))).toEqual([]);
  expect(late(led('ryzen', null), led('intel', 'b2'), led('m1mac', 'b2'))).toBeNull();
  expect(late(led('intel', 'b2'), led('m1mac', 'b2'))).toBeNull();
});

it('kubelets of workers that ran before the restore are restarted', () => {
  const worker = (changedAt: number) => {
    const kubelet = { id: 'kubelet', state: 'Running', health: 'OK', message: '', changedAt } as const;
    return homelabNode('m1mac', { machineType: 'worker', services: [kubelet] });
  };
  const [old, fresh] = [worker(100), worker(300)];
  expect(staleKubelets([homelabNode('ryzen'), old, fresh], 200)).toEqual([old]);
});
