import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';

/** From Talos 1.15 on, controllers decide how etcd gets its data, and only then add its service. */
export const hasEtcdControllers = ({ node }: NodeState): boolean => parseMinorVersion(node.talosVersion) >= 15;

/** Such a node has not pulled etcd's image either. */
export const isEtcdUnlisted = (state: NodeState): boolean =>
  hasEtcdControllers(state) && (state.etcdWaits || state.withoutCluster === 'etcd');

/** A real machine without other members reports this. */
const joinError = 'error getting etcd member list: context deadline exceeded';

/** Talos keeps the error of a failed restore in memory, in front of that of the last attempt to join. */
function describeJoinError({ node, bootedAt }: NodeState, { actions, now }: World): string {
  const failed = actions
    .filter((action) => 'restoreError' in action)
    .findLast((action) => action.node === node.address && action.at >= bootedAt && action.at <= now);
  return failed ? `failed to recover etcd from the snapshot: ${failed.restoreError}; ${joinError}` : joinError;
}

/** Returns the spec of EtcdMembershipStatus, or null on a worker. */
export function getMembershipSpec(state: NodeState, world: World): object | null {
  const memberID = state.node.etcdMemberId;
  if (memberID === null) return null;
  if (state.booting && (state.etcdWaits || state.withoutCluster === 'etcd')) return { phase: 'preparing' };
  if (state.etcdWaits) return { phase: 'joining', error: describeJoinError(state, world) };
  return { phase: state.learner ? 'learner' : 'member', memberID };
}
