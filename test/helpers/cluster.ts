import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { fullAllowance } from '../../source/domain/base/allowance.ts';
import { loadingState } from '../../source/domain/base/loaded.ts';
import { withSharedNames } from '../../source/domain/cluster/inventory/shared-hostnames.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { homelabMembers, homelabNode, ok, readAt } from './nodes.ts';

/** A cluster of these nodes, of which everything was read. */
export function clusterOf(nodes: readonly NodeRecord[], changes: Partial<ClusterState> = {}): ClusterState {
  return {
    context: 'homelab',
    clusterKey: null,
    formatStep: formatUnboundStep,
    readOnly: false,
    production: false,
    endpoints: ['192.168.1.101', '192.168.1.102', '192.168.1.103'],
    endpoint: '192.168.1.101',
    nodes: withSharedNames({
      ids: nodes.map(({ address }) => address),
      byId: Object.fromEntries(nodes.map((node) => [node.address, node])),
    }),
    clusterName: ok('homelab'),
    members: loadingState,
    etcdMembers: ok(homelabMembers),
    kubernetesNodes: loadingState,
    moved: {},
    answeredAt: Object.fromEntries(nodes.map(({ address }) => [address, readAt])),
    accessFailure: null,
    reloadFailure: null,
    jump: null,
    roles: ['os:admin'],
    certificateNotAfter: readAt + 365 * 86_400_000,
    clock: readAt,
    refreshed: 0,
    allowance: fullAllowance,
    ...changes,
  };
}

export const homelabNodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')] as const;
