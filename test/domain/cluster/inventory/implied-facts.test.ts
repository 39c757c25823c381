import { expect, it } from 'vitest';
import { listImpliedFacts } from '../../../../source/domain/cluster/inventory/implied-facts.ts';
import type { DiscoveryMember } from '../../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { createNodeRecord, type NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';

const attic: DiscoveryMember = { nodeId: 'id-1', hostname: 'attic', role: 'worker', addresses: ['10.0.0.5'] };
const controlPlane: DiscoveryMember = { ...attic, role: 'controlplane' };

function makeNode({ services = ['kubelet'], stage = 'running', name = 'attic', memberId = '', status = 'ok' } = {}) {
  const node = createNodeRecord('10.0.0.5', ['members']);
  const load = (value: unknown) => ({ status, value, at: 0 });
  const facts = {
    ...node.facts,
    machineStatus: load({ stage }),
    services: load(services.map((id) => ({ id }))),
    kubernetes: load({ name }),
    ...(memberId && { etcdStatus: load({ memberId }) }),
  };
  return { ...node, facts } as NodeRecord;
}

it('knows the role and name of a worker that agrees with discovery', () => {
  expect(listImpliedFacts(makeNode(), attic)).toEqual({ machineType: 'worker', hostname: 'attic', etcdMemberId: null });
});

it('takes the member ID of a control plane from its etcd, and only from there', () => {
  const services = ['etcd', 'kubelet', 'trustd'];
  const known = { machineType: 'controlplane', hostname: 'attic' };
  expect(listImpliedFacts(makeNode({ services }), controlPlane)).toEqual(known);
  expect(listImpliedFacts(makeNode({ services, memberId: 'a1' }), controlPlane)).toEqual({
    ...known,
    etcdMemberId: 'a1',
  });
});

it.each([
  ['discovery calls a control plane a worker', makeNode({ services: ['kubelet', 'trustd'] }), attic],
  ['discovery calls a worker a control plane', makeNode(), controlPlane],
  ['the node still boots', makeNode({ stage: 'booting' }), attic],
  ['the node lists no kubelet', makeNode({ services: ['apid'] }), attic],
])('leaves the role to be read if %s', (_, node, member) => {
  expect(listImpliedFacts(node, member)).toEqual({ hostname: 'attic' });
});

it.each([
  ['Kubernetes uses another', 'cellar', 'attic'],
  ['it may include a domain', 'attic.home.arpa', 'attic.home.arpa'],
])('leaves the name to be read if %s', (_, name, hostname) => {
  expect(listImpliedFacts(makeNode({ name }), { ...attic, hostname })).not.toHaveProperty('hostname');
});

it('concludes nothing from stale readings', () => {
  expect(listImpliedFacts(makeNode({ status: 'stale', memberId: 'a1' }), attic)).toEqual({});
});
