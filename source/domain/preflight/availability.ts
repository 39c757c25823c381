import { getLastValue } from '../base/loaded.ts';
import type { EtcdMemberCondition, EtcdSummary } from '../cluster/etcd/etcd.ts';
import { computeQuorum } from '../cluster/etcd/quorum.ts';
import { failureThreshold, getNodeRole, type NodeRecord, type NodeRole, nodeName } from '../cluster/nodes/node.ts';
import { explainStuckBoot } from '../cluster/status/transitions.ts';
import type { EvictedPods, ForecastRequest } from '../forecast/interruptions.ts';
import type { PlanInput } from './plan.ts';
import { listPastClients } from './survey.ts';

export interface EtcdNodeIdentity {
  /** Null if the role is unknown. The node then counts as a control plane. */
  readonly role: NodeRole | null;
  /** Null if the node has no etcd member or the member is unknown. */
  readonly memberId: string | null;
  /** The node is known to have no member. */
  readonly isOutside?: boolean;
}

function formatEtcdQuorum(healthy: number, voters: number): string {
  const { held, tolerates } = computeQuorum(voters, healthy);
  const count = `${healthy} of ${voters}`;
  return held ? `etcd keeps quorum (${count}), with ${tolerates || 'none'} to spare` : `etcd has no quorum (${count})`;
}

const listVoters = (members: readonly EtcdMemberCondition[]) => members.filter(({ learner }) => !learner);
const countHealthy = (members: readonly EtcdMemberCondition[]) => members.filter(({ healthy }) => healthy).length;

function describeRemainingEtcd(
  { members, list }: EtcdSummary,
  { role, memberId, isOutside }: EtcdNodeIdentity,
): readonly string[] {
  if (role === 'worker') return [];
  const isKnown = isOutside || members?.some(({ id }) => id === memberId);
  if (list !== 'read' || !members || !isKnown) return ['unknown how many etcd members stay up'];
  const voters = listVoters(members);
  return [formatEtcdQuorum(countHealthy(voters.filter(({ id }) => id !== memberId)), voters.length)];
}

const isNodeUp = ({ contact }: NodeRecord) => contact.state !== 'unasked' && contact.failures < failureThreshold;

/** Says how many nodes of the same role stay up. etcd's count stands for the control planes, unless one more is down. */
function describeRemainingPeers(
  role: NodeRole | null,
  address: string,
  nodes: readonly NodeRecord[],
): readonly string[] {
  if (role === null) return [];
  const all = nodes.filter((node) => getNodeRole(node) === role);
  const up = all.filter((node) => node.address !== address && isNodeUp(node)).length;
  if (role === 'worker') return [up === 0 ? 'no other worker is up' : `${up} of ${all.length} workers stay up`];
  if (up === 0) return ['no control plane is up: the Kubernetes API is down'];
  return up === all.length - 1 ? [] : [`${up} of ${all.length} control planes stay up`];
}

/** Describes what stays available while the node is down. */
export function describeAvailability(
  etcd: EtcdSummary,
  node: EtcdNodeIdentity & { readonly address: string },
  nodes: readonly NodeRecord[],
): readonly string[] {
  return [...describeRemainingEtcd(etcd, node), ...describeRemainingPeers(node.role, node.address, nodes)];
}

const getNameInKubernetes = (node: NodeRecord): string => getLastValue(node.facts.kubernetes)?.name ?? nodeName(node);

/** Returns undefined unless the last read of Kubernetes succeeded. The nodes in `away` are down by then. */
export function requestForecast(
  { survey }: PlanInput,
  node: NodeRecord,
  evicted: EvictedPods,
  away: readonly NodeRecord[] = [],
): ForecastRequest | undefined {
  const { kubernetes } = survey.cluster;
  const placement = kubernetes.status === 'ok' ? kubernetes.value.placement : undefined;
  if (!placement) return undefined;
  const pastClients = listPastClients(survey);
  const names = { node: getNameInKubernetes(node), away: away.map(getNameInKubernetes) };
  return { placement, ...names, evicted, ...(pastClients.length > 0 && { pastClients }) };
}

export function requestRunForecast(...args: Parameters<typeof requestForecast>): ForecastRequest | undefined {
  const request = requestForecast(...args);
  return request && { ...request, plannedAt: args[0].now };
}

export function findStuckBootReason({ nodes, now }: Pick<PlanInput, 'nodes' | 'now'>, address: string): string | null {
  const node = nodes.find((record) => record.address === address);
  return node ? explainStuckBoot(node, now) : null;
}

/** How many more members may fail while this one is down, or -1 without a quorum. Empty if it is no known member. */
export function getEtcdSpare({ members, list }: EtcdSummary, address: string): { readonly etcdSpare?: number } {
  if (list !== 'read' || !members?.some((member) => member.address === address)) return {};
  const voters = listVoters(members);
  const { held, tolerates } = computeQuorum(
    voters.length,
    countHealthy(voters.filter((member) => member.address !== address)),
  );
  return { etcdSpare: held ? tolerates : -1 };
}
