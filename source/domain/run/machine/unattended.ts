import { isEtcdNotRunning } from '../../cluster/etcd/activity.ts';
import type { EtcdSummary } from '../../cluster/etcd/etcd.ts';
import { getNodeRole, type NodeRecord } from '../../cluster/nodes/node.ts';
import { type KeyedWarning, makeKeyedWarning } from '../../preflight/warning-keys.ts';
import type { RunState } from '../types.ts';

// Without the lease, two computers can each take a control plane down. A person is warned of that, and can ask their
// colleagues. A script cannot, so it is refused.

/** The key of the warning that a person accepts, and of the override by which a script does. */
export const noLeaseKey = 'no-lease';

/** It is new for each control plane, so that no confirmation of an earlier node covers it. */
export function makeNoLeaseWarning({ plan, at }: RunState, text: string): KeyedWarning {
  const node = plan.nodes[at];
  return makeKeyedWarning(noLeaseKey, node && node.role !== 'worker' ? node.address : null, text);
}

/** False for a worker and a single control plane, and for a repair that takes nothing from etcd. Unknown is at stake. */
export function isQuorumAtStake(address: string, nodes: readonly NodeRecord[], etcd: EtcdSummary): boolean {
  const node = nodes.find((known) => known.address === address);
  if (node && (getNodeRole(node) === 'worker' || isEtcdNotRunning(node))) return false;
  if (etcd.quorum?.held === false && etcd.leaderId === null) return false;
  const members =
    etcd.list === 'read' ? etcd.memberCount : nodes.filter((known) => getNodeRole(known) !== 'worker').length;
  return members !== 1;
}

export const describeUnattendedRefusal = (problem: string): string =>
  `a control plane does not go down unattended without the cluster's lease, which is unavailable: ${problem}`;
