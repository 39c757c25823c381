import { expect, it, vi } from 'vitest';
import { isOnlyPlannedDown } from '../../../source/domain/cluster/status/planned-outage.ts';
import { watchEtcd } from '../../../source/state/feed/lists.ts';
import { selectEtcd, selectNodes } from '../../../source/state/selectors.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { etcdStatusOf, homelabNode, readAt } from '../../helpers/nodes.ts';

const inTerm = (name: 'ryzen' | 'intel' | 'm1mac', raftTerm: number, at = readAt) =>
  homelabNode(name, { etcdStatus: { status: 'ok', value: { ...etcdStatusOf(name), raftTerm }, at } });
const others = [inTerm('intel', 7), inTerm('m1mac', 7)];

it('reads the other etcd members again, once, when one reports a new term', () => {
  const store = createClusterStore(clusterOf([]));
  const read = vi.fn();
  const stop = watchEtcd(store, { read }, () => {});
  for (const term of [7, 8, 8]) store.setState({ nodes: clusterOf([inTerm('ryzen', term), ...others]).nodes });
  stop();
  expect(read.mock.calls).toEqual([['etcdStatus', others.map(({ address }) => address)]]);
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
