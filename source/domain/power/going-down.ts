import { getLoadError } from '../base/loaded.ts';
import { isEtcdFull } from '../cluster/etcd/etcd.ts';
import { computeQuorum } from '../cluster/etcd/quorum.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findNodeMemberId, getTalosVersion, isKubeletStopped, isOutsideEtcd } from '../cluster/nodes/node-facts.ts';
import type { EtcdNodeOutage } from '../preflight/etcd.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { chooseTalosctl, isOnlyNode, onlyNodeMessage } from '../preflight/planned-commands.ts';
import { findPermissionBlocker } from '../talos/roles.ts';
import { getNodeWipe } from './node-wipe.ts';
import { isEphemeralWiped, isRejoiningAfterReset, isStateWiped, type PowerTask } from './types.ts';

export interface NodeGoingDown {
  readonly record: NodeRecord;
  readonly name: string;
  readonly loss: EtcdNodeOutage;
  /** Whether the task wipes the volume that holds etcd's data. */
  readonly wipesEtcd: boolean;
  /** Whether the task destroys the cluster, by wiping the last etcd member or control plane configuration. */
  readonly endsCluster: boolean;
}

export interface NodeTakenDown {
  readonly address: string;
  /** The ID of the node's etcd member, or null if it had none or it is unknown. */
  readonly memberId: string | null;
}

/** Returns true if the task removes or stops the node's etcd member. */
export function isEtcdMemberLost(task: PowerTask): boolean {
  if (task.kind === 'reset') return !isRejoiningAfterReset(task) || isEphemeralWiped(task);
  return task.kind === 'shutdown';
}

/**
 * Lists the nodes in order, each with the state of etcd after the earlier ones have gone down. `gone` lists the nodes
 * that the run has already taken down. Members that have left etcd are no longer in its member list.
 */
export function listNodesGoingDown(
  input: PlanInput,
  task: PowerTask,
  records: readonly NodeRecord[],
  gone: readonly NodeTakenDown[],
): readonly NodeGoingDown[] {
  const leaves = task.kind === 'reset' && task.graceful;
  const lost = gone.flatMap(({ memberId }) => memberId ?? []);
  const going: string[] = [];
  return records.map((record) => {
    const name = nodeName(record);
    const role = getNodeRole(record);
    const memberId = role === 'worker' ? null : findNodeMemberId(record, input.etcd);
    const before = [...going];
    if (memberId !== null && isEtcdMemberLost(task)) going.push(memberId);
    const [down, left] = leaves ? [lost, before] : [[...lost, ...before], []];
    const wipesEtcd = task.kind === 'reset' && getNodeWipe(input.survey, task, record).wipesEtcd;
    const isWiped = task.kind === 'reset' && (wipesEtcd || isStateWiped(task)) && role !== 'worker';
    const endsCluster = isWiped && isLastControlPlane(input, records, record, gone);
    const isOutside = isOutsideEtcd(record, input.etcd);
    return { record, name, loss: { name, role, memberId, isOutside, leaves, down, left }, wipesEtcd, endsCluster };
  });
}

/** Returns true if all other control planes go down first, so that the cluster ends with this one. */
export function isLastControlPlane(
  input: PlanInput,
  records: readonly NodeRecord[],
  record: NodeRecord,
  gone: readonly NodeTakenDown[],
): boolean {
  const before = records.slice(0, records.indexOf(record));
  const controlPlanes = input.nodes.filter((node) => getNodeRole(node) !== 'worker');
  // The user may have selected only some nodes, and the others are then still running.
  if ((input.etcd.memberCount ?? 0) > controlPlanes.length) return false;
  return controlPlanes
    .filter((node) => node !== record)
    .every((node) => before.includes(node) || gone.some(({ address }) => address === node.address));
}

interface DrainDecision {
  /** Whether the run or the node itself evicts the pods before the node goes down. */
  readonly isDrained: boolean;
  /** The reason why a requested drain is skipped, or null if the node is drained or no drain was requested. */
  readonly blocker: string | null;
}

/**
 * For a reboot, the run drains the node. For a shutdown or a graceful reset, the
 * node drains itself (according to machined's sequences and the recordings).
 */
export function decideDrain(input: PlanInput, task: PowerTask, going: NodeGoingDown): DrainDecision {
  if (!isDrainRequested(task)) return { isDrained: false, blocker: null };
  const blocker =
    findQuorumBlocker(input, going) ??
    (isSelfDraining(task) ? findAlarmBlocker(input) : findDrainBlocker(input, going.record));
  return { isDrained: blocker === null, blocker };
}

function isDrainRequested(task: PowerTask): boolean {
  if (task.kind === 'shutdown') return !task.force;
  if (task.kind === 'reset') return task.graceful;
  return task.kind === 'reboot' && task.drain;
}

/** The node drains itself with its kubelet's kubeconfig, so it does not matter what this computer can reach. */
export const isSelfDraining = ({ kind }: PowerTask): boolean => kind === 'shutdown' || kind === 'reset';

/** No drain is possible once earlier nodes have broken the quorum, e.g. when all nodes are shut down. */
function findQuorumBlocker({ etcd }: PlanInput, { loss }: NodeGoingDown): string | null {
  const voters = (etcd.members ?? []).filter(({ learner }) => !learner);
  const left = voters.filter(({ id, healthy }) => healthy && !loss.down.includes(id));
  return voters.length === 0 || computeQuorum(voters.length, left.length).held
    ? null
    : 'etcd has no quorum by then, so Kubernetes cannot move pods';
}

/** A cordon is a write, and so is an eviction. */
export const findAlarmBlocker = ({ etcd }: PlanInput): string | null =>
  isEtcdFull(etcd) ? 'etcd is full, so Kubernetes cannot move pods' : null;

export function findDrainBlocker(input: PlanInput, record: NodeGoingDown['record']): string | null {
  const { survey } = input;
  if (getLoadError(survey.cluster.kubernetes)) {
    return findPermissionBlocker(input, 'kubeconfig') ?? 'the Kubernetes API cannot be reached from here';
  }
  if (isKubeletStopped(record)) return 'its kubelet is not running, so its pods could not be stopped';
  return isOnlyNode(input, record) ? onlyNodeMessage : findAlarmBlocker(input);
}

/** Until talosctl has reported its version, it is open how it can reboot the node. */
export function isWaitingForTalosctl(
  { survey, accessFailure }: PlanInput,
  task: PowerTask,
  record: NodeRecord,
): boolean {
  if (task.kind !== 'reboot' || accessFailure !== null) return false;
  return chooseTalosctl(getTalosVersion(record), survey.cluster.programs).version.status === 'loading';
}
