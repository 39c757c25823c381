import { expect, it, vi } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { isOnlyPlannedDown } from '../../../source/domain/cluster/status/planned-outage.ts';
import { watchEtcd } from '../../../source/state/reader/lists.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { etcdStatusOf, failingContact, homelabNode, ok, readAt } from '../../helpers/nodes.ts';

const inTerm = (name: 'ryzen' | 'intel' | 'm1mac', raftTerm: number, at = readAt) =>
  homelabNode(name, { etcdStatus: { status: 'ok', value: { ...etcdStatusOf(name), raftTerm }, at } });
const others = [inTerm('intel', 7), inTerm('m1mac', 7)];

it('reads the other etcd members again, once, when one reports a new term', () => {
  const store = createClusterStore(clusterOf([]));
  const read = vi.fn();
  const { stop } = watchEtcd(store, { read }, () => {});
  for (const term of [7, 8, 8]) store.setState({ nodes: clusterOf([inTerm('ryzen', term), ...others]).nodes });
  stop();
  expect(read.mock.calls).toEqual([['etcdStatus', others.map(({ address }) => address)]]);
});

it.each([
  ['reboots in a run', 'rebooting', true, null, 0],
  ['reboots without a run', 'rebooting', false, null, 1],
  ['is reset', 'resetting', true, null, 1],
  ['falls silent unannounced', 'running', true, null, 1],
  ['returns as another member', 'booting', true, 'f'.repeat(16), 1],
])('reads the member list only if it may have changed: a node %s', (_, stage, isInRun, memberId, reads) => {
  const before = inTerm('ryzen', 7);
  const status = getLastValue(before.facts.machineStatus);
  const now = homelabNode('ryzen', {
    ...(status && { machineStatus: ok({ ...status, stage }) }),
    etcdStatus: ok({ ...etcdStatusOf('ryzen'), ...(memberId && { memberId }) }),
  });
  const store = createClusterStore({ ...clusterOf([before, ...others]), runNode: isInRun ? now.address : undefined });
  const readList = vi.fn();
  const { stop } = watchEtcd(store, { read: vi.fn() }, readList);
  store.setState({ nodes: clusterOf([memberId ? now : { ...now, contact: failingContact(1) }, ...others]).nodes });
  stop();
  expect(readList.mock.calls).toEqual(Array(reads).fill([memberId !== null]));
});

it.each([
  ['before', readAt + 1, true],
  ['together with', readAt, false],
])('judges members in an older term that were read %s the rebooted one', (_, at, isFine) => {
  const ryzen = inTerm('ryzen', 8, at);
  const state = clusterOf([ryzen, ...others]);
  const input = { nodes: selectNodes(state.nodes), etcd: selectEtcd(state), planned: [ryzen.address] };
  expect(isOnlyPlannedDown({ ...input, isHealthy: () => true })).toBe(isFine);
});
