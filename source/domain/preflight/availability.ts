import { pluralize } from '../count-text.ts';
import type { EtcdMemberCondition, EtcdSummary } from '../etcd.ts';
import { getLastValue } from '../loaded.ts';
import { failureThreshold, getNodeRole, type NodeRecord, type NodeRole } from '../node.ts';
import { computeQuorum } from '../quorum.ts';
import { explainStuckBoot } from '../transitions.ts';
import { getPodDestinations } from './disruptions.ts';
import type { PlanInput } from './plan.ts';
import type { KubernetesReport } from './survey.ts';

export interface EtcdNodeIdentity {
  /** This is null if the role is unknown. The node then counts as a control plane. */
  readonly role: NodeRole | null;
  /** This is null if the node has no etcd member or the member is unknown. */
  readonly memberId: string | null;
}

/** Returns e.g. "etcd 2/3, can lose 0". */
function formatEtcdQuorum(healthy: number, voters: number): string {
  const { held, tolerates } = computeQuorum(voters, healthy);
  return `etcd ${healthy}/${voters}, ${held ? `can lose ${tolerates}` : 'no quorum'}`;
}

const listVoters = (members: readonly EtcdMemberCondition[]) => members.filter(({ learner }) => !learner);
const countHealthy = (members: readonly EtcdMemberCondition[]) => members.filter(({ healthy }) => healthy).length;

function describeRemainingEtcd(
  { members, list }: EtcdSummary,
  { role, memberId }: EtcdNodeIdentity,
): readonly string[] {
  if (role === 'worker') return [];
  if (list !== 'read' || !members?.some(({ id }) => id === memberId)) return ['unknown how many etcd members stay up'];
  const voters = listVoters(members);
  return [formatEtcdQuorum(countHealthy(voters.filter(({ id }) => id !== memberId)), voters.length)];
}

const isNodeUp = ({ contact }: NodeRecord) => contact.state !== 'unasked' && contact.failures < failureThreshold;

const isWorker = (node: NodeRecord) => getNodeRole(node) === 'worker';

/** Says how many nodes of the same role stay up, e.g. "2 of 3 control planes". */
function describeRemainingPeers(
  role: NodeRole | null,
  address: string,
  nodes: readonly NodeRecord[],
): readonly string[] {
  if (role === null) return [];
  const all = nodes.filter((node) => getNodeRole(node) === role);
  const up = all.filter((node) => node.address !== address && isNodeUp(node)).length;
  if (role === 'worker') return [up === 0 ? 'no other worker is up' : `${up} of ${all.length} workers`];
  if (up === 0) return ['no control plane is up: the Kubernetes API is down'];
  return [`${up} of ${all.length} control planes`];
}

/**
 * Returns e.g. "12 pods to evict, 2 nodes can take them", or nothing if no pods are known. A sole control plane is not
 * drained, because the scheduler goes down with it.
 */
function describePodEvictions(
  { role, address }: EtcdNodeIdentity & { readonly address: string },
  nodes: readonly NodeRecord[],
  report: KubernetesReport | null,
): readonly string[] {
  const node = nodes.find((one) => one.address === address);
  const own = node && getLastValue(node.facts.kubernetes)?.name;
  const pods = own === undefined ? 0 : (report?.evictable[own] ?? 0);
  if (pods === 0 || !report) return [];
  const text = pluralize(pods, 'pod');
  if (report.nodes.some(({ name, cordoned }) => name === own && cordoned)) {
    return [`${text} on it, even though it is cordoned`];
  }
  const destinations = getPodDestinations(report, own ?? '');
  const isOnlyControlPlane = role !== 'worker' && nodes.every((one) => one === node || isWorker(one));
  if (destinations.stuck >= pods || isOnlyControlPlane) return [`${text} that cannot run elsewhere`];
  const moving = `${text} to evict, ${pluralize(destinations.nodes, 'node')} can take ${pods === 1 ? 'it' : 'them'}`;
  return [destinations.stuck === 0 ? moving : `${moving}, but ${destinations.stuck} cannot run elsewhere`];
}

/** Describes what stays available while the node is down. `kubernetes` is null if its API has not responded. */
export function describeAvailability(
  etcd: EtcdSummary,
  node: EtcdNodeIdentity & { readonly address: string },
  nodes: readonly NodeRecord[],
  kubernetes: KubernetesReport | null,
): readonly string[] {
  return [
    ...describeRemainingEtcd(etcd, node),
    ...describeRemainingPeers(node.role, node.address, nodes),
    ...describePodEvictions(node, nodes, kubernetes),
  ];
}

export function findStuckBootReason({ nodes, now }: Pick<PlanInput, 'nodes' | 'now'>, address: string): string | null {
  const node = nodes.find((one) => one.address === address);
  return node ? explainStuckBoot(node, now) : null;
}
