import { getClientRole, notAuthorizedError, type RpcFailure } from '../call.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';

export type EtcdMemberNode = SimulatedNode & { readonly etcdMemberId: string };

/** Returns the node's etcd member, or the RPC error if there is none that can respond. */
export function connectToEtcdMember({
  node,
  booting,
  etcdLost,
  etcdStranded,
  goingDown,
  has,
}: NodeState): EtcdMemberNode | RpcFailure {
  if (node.etcdMemberId === null) {
    return { problem: 'rpc error: code = Unknown desc = etcd is only available on control plane nodes' };
  }
  if (booting || (etcdLost && !etcdStranded) || goingDown || has('reboot-hangs')) {
    const reason = 'failed to create etcd client: error building etcd client: context deadline exceeded';
    return { problem: `rpc error: code = Unavailable desc = ${reason}` };
  }
  return { ...node, etcdMemberId: node.etcdMemberId };
}

/** Returns an error if the role may not change etcd. Talos lets os:operator defragment and disarm alarms. */
export function checkEtcdWriteAccess(
  world: World,
  { byOperator }: { readonly byOperator: boolean },
): RpcFailure | null {
  const role = getClientRole(world);
  return role === 'os:admin' || (byOperator && role === 'os:operator') ? null : notAuthorizedError;
}

interface MemberListEntry {
  readonly id: string;
  readonly state: NodeState;
  readonly isRun: boolean;
}

/** Includes members that are down, and stale members that no machine runs any more. */
export function listAllEtcdMembers({ nodes }: World): readonly MemberListEntry[] {
  return nodes.flatMap((state) => {
    const { etcdLost, staleMembers, node, reachability, booting, goingDown } = state;
    const ownIds = node.etcdMemberId !== null && !etcdLost ? [node.etcdMemberId] : [];
    const isRunning = reachability === 'answers' && !booting && goingDown === null;
    return [
      ...staleMembers.map((id) => ({ id, state, isRun: false })),
      ...ownIds.map((id) => ({ id, state, isRun: isRunning })),
    ];
  });
}

/** Talos 1.14 brings etcd 3.7. */
export const hasNewerEtcd = ({ node: { talosVersion } }: NodeState): boolean => parseMinorVersion(talosVersion) >= 14;
