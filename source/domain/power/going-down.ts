import { errorOf, lastValue } from '../loaded.ts';
import { isFrom } from '../minors.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../node.ts';
import { isControlPlane, isKubeletStopped, memberOn, talosVersionOf } from '../node-facts.ts';
import type { Loss } from '../preflight/etcd.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { programFor } from '../preflight/planned-commands.ts';
import { quorumOf } from '../quorum.ts';
import { whyNotAllowed } from '../roles.ts';
import { comesBack, type PowerTask, wipesEphemeral } from './types.ts';

/** A node that goes down, and what etcd loses with it. */
export interface Going {
  readonly record: NodeRecord;
  readonly name: string;
  readonly loss: Loss;
  /** True if the cluster is gone afterwards: the last etcd member, or the last control plane's configuration. */
  readonly endsCluster: boolean;
}

/** A node that a run already took down. */
export interface Gone {
  readonly address: string;
  /** Its etcd member; null if there was none or it is unknown. */
  readonly memberId: string | null;
}

/** True if the task removes or stops the node's etcd member. */
export function losesMember(task: PowerTask): boolean {
  if (task.kind === 'reset') return !comesBack(task) || wipesEphemeral(task);
  return task.kind === 'shutdown';
}

/**
 * The nodes in order, each with what the earlier ones leave of etcd.
 *
 * @param gone - nodes that a run already took down; members that left etcd are no longer in its list
 */
export function goingNodes(
  input: PlanInput,
  task: PowerTask,
  records: readonly NodeRecord[],
  gone: readonly Gone[],
): readonly Going[] {
  const leaves = task.kind === 'reset' && task.graceful;
  const lost = gone.flatMap(({ memberId }) => memberId ?? []);
  const going: string[] = [];
  return records.map((record) => {
    const name = nodeName(record);
    const role = roleOfNode(record);
    const memberId = role === 'worker' ? null : memberOn(record, input.etcd);
    const before = [...going];
    if (memberId !== null && losesMember(task)) going.push(memberId);
    const [down, left] = leaves ? [lost, before] : [[...lost, ...before], []];
    const isWiped = task.kind === 'reset' && losesMember(task) && role !== 'worker';
    const endsCluster = isWiped && isLastControlPlane(input, records, record, gone);
    return { record, name, loss: { name, role, memberId, leaves, down, left }, endsCluster };
  });
}

/** True if this is the last control plane, so the cluster is gone with it. */
export function isLastControlPlane(
  input: PlanInput,
  records: readonly NodeRecord[],
  record: NodeRecord,
  gone: readonly Gone[],
): boolean {
  const before = records.slice(0, records.indexOf(record));
  const controlPlanes = input.nodes.filter((node) => roleOfNode(node) !== 'worker');
  // The user may have selected only some nodes; the others are still alive.
  if ((input.etcd.memberCount ?? 0) > controlPlanes.length) return false;
  return controlPlanes
    .filter((node) => node !== record)
    .every((node) => before.includes(node) || gone.some(({ address }) => address === node.address));
}

interface Drain {
  /** Whether talosctl or the node itself evicts the pods before the node goes down. */
  readonly isDrained: boolean;
  /** Why it is not drained although requested; null if it is drained or that was not requested. */
  readonly whyNot: string | null;
}

/**
 * Who drains: for a reboot, talosctl 1.13 and newer, and only on request. For a shutdown and a graceful reset, the node
 * itself (machined's sequences, and the recordings).
 */
export function drainOf(input: PlanInput, task: PowerTask, going: Going): Drain {
  if (!isWanted(task)) return { isDrained: false, whyNot: null };
  const whyNot = whyNoKubernetes(input, going) ?? (drainsItself(task) ? null : whyNoDrain(input, going.record));
  return { isDrained: whyNot === null, whyNot };
}

function isWanted(task: PowerTask): boolean {
  if (task.kind === 'shutdown') return !task.force;
  if (task.kind === 'reset') return task.graceful;
  return task.kind === 'reboot' && task.drain;
}

/** The node uses its kubelet's kubeconfig, so it does not matter what we can reach. */
export const drainsItself = ({ kind }: PowerTask): boolean => kind === 'shutdown' || kind === 'reset';

/** E.g. when shutting down all nodes: the API server stops working once the earlier ones have taken quorum away. */
function whyNoKubernetes({ etcd }: PlanInput, { loss }: Going): string | null {
  const voters = (etcd.members ?? []).filter(({ learner }) => !learner);
  const left = voters.filter(({ id, healthy }) => healthy && !loss.down.includes(id));
  return voters.length === 0 || quorumOf(voters.length, left.length).held
    ? null
    : 'etcd has no quorum by then, so Kubernetes cannot move pods';
}

function whyNoDrain(input: PlanInput, record: Going['record']): string | null {
  const { survey } = input;
  const { version } = programFor(talosVersionOf(record), survey.cluster.programs);
  if (isFrom('1.13', lastValue(version)) !== true) return 'this needs talosctl 1.13 or newer';
  if (errorOf(survey.cluster.kubernetes)) {
    return whyNotAllowed(input, 'kubeconfig') ?? 'the Kubernetes API cannot be reached from here';
  }
  if (isKubeletStopped(record)) return 'its kubelet is not running, so its pods could not be stopped';
  const own = lastValue(record.facts.kubernetes);
  const name = own?.name ?? nodeName(record);
  const listed = lastValue(survey.cluster.kubernetes)?.nodes.find((node) => node.name === name);
  if (own?.cordoned || listed?.cordoned) {
    return 'it is already cordoned, and talosctl would uncordon it after the drain';
  }
  return isOnlyControlPlane(record, input) ? nobodyToUncordon : null;
}

export const nobodyToUncordon = 'no other control plane could uncordon it';

/** The user may have selected only some nodes, but etcd lists all its members. */
export function isOnlyControlPlane(record: NodeRecord, { nodes, etcd }: Pick<PlanInput, 'nodes' | 'etcd'>): boolean {
  return isControlPlane(record) && Math.max(nodes.filter(isControlPlane).length, etcd.memberCount ?? 0) === 1;
}
