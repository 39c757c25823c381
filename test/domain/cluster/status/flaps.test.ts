import { expect, it } from 'vitest';
import { withError } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { listDisturbances, observeCluster } from '../../../../source/domain/run/preflight/disturbances.ts';
import { selectFindings } from '../../../../source/state/findings.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { crashedService, timedOutService, timeoutFailure, unmetStatus } from '../../../helpers/flaps.ts';
import { etcdStatusOf, type FactOverrides, homelabMembers, homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

const withRyzen = (facts: FactOverrides) => [homelabNode('ryzen', facts), ...homelabNodes.slice(1)];
const observe = (nodes: readonly NodeRecord[]) => observeCluster(nodes, summarizeEtcd(nodes, ok(homelabMembers)));

it.each([
  ['times out does not disturb', timedOutService('etcd'), 0],
  ['has crashed disturbs', crashedService('etcd'), 1],
])('an etcd member that %s a run', (_, service, count) => {
  const etcdStatus = withError(ok(etcdStatusOf('ryzen')), timeoutFailure, readAt);
  const now = observe(withRyzen({ etcdStatus, services: [service] }));
  expect(listDisturbances(observe(homelabNodes), now, null)).toHaveLength(count);
});

it.each([
  ['timed out seconds ago is no problem', timedOutService('cri', readAt - 5000), []],
  ['has just passed again is no problem', { ...timedOutService('cri'), health: 'OK' as const }, []],
  ['has timed out for a minute is a problem', timedOutService('cri', readAt - 60_000), ['service:cri']],
  ['is refused is a problem', { ...timedOutService('cri'), message: 'Health check failed: refused' }, ['service:cri']],
])('a health check that %s', (_, service, keys) => {
  const machineStatus = { ...unmetStatus('services', 'cri not healthy'), bootMarker: '2026-11-21T01:00:00Z' };
  const state = clusterOf(withRyzen({ machineStatus, services: [service] }));
  expect(selectFindings(state).map(({ key }) => key)).toEqual(keys);
});
