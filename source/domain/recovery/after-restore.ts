import { getLastValue } from '../base/loaded.ts';
import { getEtcdActivity } from '../cluster/etcd/activity.ts';
import { getFreshEtcdStatus } from '../cluster/etcd/etcd.ts';
import { groupControlPlanes } from '../cluster/etcd/etcd-members.ts';
import { getNodeRole, type NodeRecord } from '../cluster/nodes/node.ts';
import { hasServiceFailed } from '../cluster/nodes/service-state.ts';
import {
  getMsSinceProgress,
  type JoinProblem,
  type RestoreObservation,
  type RestoreProgress,
  type RestoreStep,
  restoreTimeoutsMs,
} from './restore-state.ts';

function getEtcdLeaderId(node: NodeRecord | undefined): string | null {
  return (node && getFreshEtcdStatus(node)?.leaderId) ?? null;
}

const isVoter = (node: NodeRecord): boolean => getFreshEtcdStatus(node)?.learner === false;

/** Lists responding control planes that do not vote in the restored etcd. Returns null if it has no leader. */
export function listUnjoinedControlPlanes(
  nodes: readonly NodeRecord[],
  restored: string,
): readonly NodeRecord[] | null {
  const leader = getEtcdLeaderId(nodes.find(({ address }) => address === restored));
  if (leader === null) return null;
  return groupControlPlanes(nodes).responding.filter((node) => !isVoter(node) || getEtcdLeaderId(node) !== leader);
}

/** Lists workers whose kubelet has failed or predates the restore. An old kubelet misses changes to the restored data. */
const listStaleKubeletNodes = (nodes: readonly NodeRecord[], restoredAt: number): readonly NodeRecord[] =>
  nodes.filter((node) => {
    const kubelet = getLastValue(node.facts.services)?.find(({ id }) => id === 'kubelet');
    const isOld =
      kubelet !== undefined &&
      (hasServiceFailed(kubelet) || (kubelet.changedAt ?? Number.POSITIVE_INFINITY) < restoredAt);
    return node.contact.state === 'answering' && getNodeRole(node) === 'worker' && isOld;
  });

function findJoinProblem(node: NodeRecord, waitedMs: number): JoinProblem | null {
  if (getEtcdActivity(node).kind === 'gave up') return 'gave up';
  // A voter that follows another leader, or none, for longer than an election takes must have old data.
  if (isVoter(node)) return waitedMs < restoreTimeoutsMs.broken ? null : 'old data';
  return waitedMs < restoreTimeoutsMs.join ? null : 'late';
}

/** After the restore, the other control planes join, and then the kubelets are restarted. */
export function nextStepAfterRestore(
  observation: RestoreObservation,
  memory: RestoreProgress,
  order: { readonly address: string; readonly at: number },
): RestoreStep {
  const { nodes } = observation;
  const waitedMs = getMsSinceProgress(observation, memory);
  const missing = listUnjoinedControlPlanes(nodes, order.address);
  if (missing === null) {
    const controlPlanes = nodes.filter(({ address }) => address === order.address);
    return waitedMs < restoreTimeoutsMs.broken
      ? { kind: 'wait', what: 'leader', controlPlanes }
      : { kind: 'leaderless', controlPlanes };
  }
  const wasAdvised = ({ address }: NodeRecord, problem?: JoinProblem): boolean =>
    memory.reportedProblems.some(
      (candidate) => candidate.address === address && candidate.problem === (problem ?? candidate.problem),
    );
  for (const controlPlane of missing) {
    const problem = findJoinProblem(controlPlane, waitedMs);
    if (problem !== null && !wasAdvised(controlPlane, problem)) return { kind: 'advise', controlPlane, problem };
  }
  if (missing.length > 0) return { kind: 'wait', what: 'join', controlPlanes: missing };
  const { silent } = groupControlPlanes(nodes);
  const restarting = silent.filter((node) => wasAdvised(node) && waitedMs < restoreTimeoutsMs.restart);
  if (restarting.length > 0) return { kind: 'wait', what: 'restart', controlPlanes: restarting };
  const stale = listStaleKubeletNodes(nodes, order.at);
  const [plane] = stale;
  if (plane) return { kind: 'restart kubelet', controlPlane: plane, left: stale.length };
  return { kind: 'finished', controlPlanes: silent.filter(({ address }) => memory.lost.includes(address)) };
}

/** Handles an etcd that has quorum without a restore. A wipe is reported if it is recent or the node has not rejoined. */
export function nextStepWithoutRestore({ nodes, orders, now }: RestoreObservation): RestoreStep {
  const { responding, silent } = groupControlPlanes(nodes);
  const restoredAt = orders.restore && !orders.restore.hasFailed ? orders.restore.at : 0;
  const controlPlanes = [...responding, ...silent].filter((node) => {
    const at = orders.wipes.get(node.address) ?? 0;
    return at > restoredAt && (now - at < restoreTimeoutsMs.resume || !isVoter(node));
  });
  if (controlPlanes.length === 0) return { kind: 'has quorum' };
  return { kind: 'quorum returned', controlPlanes, missing: controlPlanes.filter((node) => !isVoter(node)) };
}
