import { expect, it } from 'vitest';
import { loadingState, withError } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
import { isClusterWithoutEtcd } from '../../../../source/domain/cluster/etcd/without-kubernetes.ts';
import type { NodeRecord, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { createNodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { assessEtcdInDetail } from '../../../../source/domain/doctor/etcd/etcd-health.ts';
import { type FactOverrides, failingContact, homelabNode, ok } from '../../../helpers/nodes.ts';

const service = (id: string): TalosService => ({ id, state: 'Running', health: 'OK', message: '', changedAt: 0 });
const notRunning = {
  status: 'failed',
  at: 0,
  error: { kind: 'unavailable', message: 'not running', hint: null },
} as const;
const status = { stage: 'running', ready: true, unmetConditions: [], bootMarker: null };
const toOld = <Value>(value: Value) => withError(ok(value), notRunning.error, 0);

const controlPlane = (facts: FactOverrides = {}, rest: Partial<NodeRecord> = {}) =>
  homelabNode(
    'ryzen',
    {
      version: { talosVersion: 'v1.15.0', architecture: null, platform: null },
      machineStatus: status,
      services: [service('apid'), service('trustd')],
      etcdStatus: notRunning,
      ...facts,
    },
    rest,
  );

const assess = (...nodes: NodeRecord[]) => assessEtcdInDetail(summarizeEtcd(nodes, loadingState)).health;

it('a cluster that Talos calls ready without a kubelet and etcd has no problem with etcd', () => {
  expect(assess(controlPlane())).toBe('healthy');
  expect(assess(controlPlane(), homelabNode('intel', { machineType: 'worker', etcdStatus: loadingState }))).toBe(
    'healthy',
  );
});

it.each<[string, NodeRecord[]]>([
  ['is not ready', [controlPlane({ machineStatus: { ...status, ready: false } })]],
  ['is booting', [controlPlane({ machineStatus: { ...status, stage: 'booting' } })]],
  ['has a kubelet', [controlPlane({ services: [service('apid'), service('kubelet')] })]],
  ['has an etcd without Kubernetes', [controlPlane({ services: [service('apid'), service('etcd')] })]],
  [
    'waits for a bootstrap',
    [controlPlane({}, { etcdMembership: ok({ phase: 'joining', memberId: null, error: null, since: 0 }) })],
  ],
  ['is too old for that', [controlPlane({ version: { talosVersion: 'v1.13.9', architecture: null, platform: null } })]],
  ['has an old status', [controlPlane({ machineStatus: toOld(status) })]],
  ['has an old list of services', [controlPlane({ services: toOld([service('apid')]) })]],
  ['has an unread version', [controlPlane({ version: loadingState })]],
  ['has a silent neighbour', [controlPlane(), { ...createNodeRecord('10.0.0.9', []), contact: failingContact(2) }]],
])('etcd stays unknown if the control plane %s', (_, nodes) => {
  expect(assess(...nodes)).toBe('unknown');
});

it('a view of workers alone does not prove that the cluster has no etcd', () => {
  expect(isClusterWithoutEtcd([controlPlane({ machineType: 'worker' })])).toBe(false);
  expect(isClusterWithoutEtcd([controlPlane()])).toBe(true);
});
