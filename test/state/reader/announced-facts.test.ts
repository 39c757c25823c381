import { expect, it } from 'vitest';
import type { DiscoveryMember } from '../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { createInitialClusterState } from '../../../source/state/cluster.ts';
import { saveAnnouncedFacts } from '../../../source/state/reader/announced-facts.ts';

const address = '10.0.0.5';
const attic: DiscoveryMember = { nodeId: 'id-1', hostname: 'attic', role: 'worker', addresses: [address] };

function listNoted(...members: DiscoveryMember[]) {
  const initial = createInitialClusterState({
    context: 'homelab',
    readOnly: false,
    endpoints: [address],
    nodes: [address],
    source: 'talosconfig',
    roles: null,
    certificateNotAfter: null,
    now: 0,
  });
  const noted: Record<string, unknown> = {};
  saveAnnouncedFacts(
    { ...initial, members: { status: 'ok', value: members, at: 0 } },
    (fact, values) => {
      if (values.has(address)) noted[fact] = values.get(address);
    },
    [address],
    () => true,
  );
  return noted;
}

it('takes the role, name and ID of a member', () => {
  expect(listNoted(attic)).toEqual({ machineType: 'worker', etcdMemberId: null, identity: 'id-1', hostname: 'attic' });
});

it('leaves a control plane to say which etcd member it is', () => {
  expect(listNoted({ ...attic, role: 'controlplane' })).not.toHaveProperty('etcdMemberId');
});

it('leaves a name with a domain to the node', () => {
  expect(listNoted({ ...attic, hostname: 'attic.home.arpa' })).not.toHaveProperty('hostname');
});

it('takes nothing if two members claim the address', () => {
  expect(listNoted(attic, { ...attic, nodeId: 'id-2', hostname: 'cellar' })).toEqual({});
});
