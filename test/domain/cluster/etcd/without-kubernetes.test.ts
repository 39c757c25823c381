import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import { summarizeEtcd } from '../../../../source/domain/cluster/etcd/etcd.ts';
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
  ['has a kubelet', [controlPlane({ services: [service('kubelet')] })]],
  ['has an etcd without Kubernetes', [controlPlane({ services: [service('etcd')] })]],
  [
    'waits for a bootstrap',
    [controlPlane({}, { etcdMembership: ok({ phase: 'joining', memberId: null, error: null, since: 0 }) })],
  ],
  ['is too old for that', [controlPlane({ version: { talosVersion: 'v1.13.9', architecture: null, platform: null } })]],
  ['has a silent neighbour', [controlPlane(), { ...createNodeRecord('10.0.0.9', []), contact: failingContact(2) }]],
])('etcd stays unknown if the control plane %s', (_, nodes) => {
  expect(assess(...nodes)).toBe('unknown');
});
