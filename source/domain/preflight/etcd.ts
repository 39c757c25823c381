import type { EtcdMemberCondition, EtcdSummary } from '../cluster/etcd/etcd.ts';
import { computeQuorum, type Quorum } from '../cluster/etcd/quorum.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import { explainUnknownEtcdState, listEtcdMemberProblems } from '../doctor/etcd/etcd.ts';

export const etcdUnknownFindingKey = 'etcd-unknown';

/** This describes a node that goes down, and the etcd members that went down before it. */
export interface EtcdNodeOutage {
  readonly name: string;
  /** Null if the role is unknown. The node then counts as a control plane. */
  readonly role: NodeRole | null;
  /** Null if the node has no etcd member or the member is unknown. */
  readonly memberId: string | null;
  /** The node is known to have no member. */
  readonly isOutside?: boolean;
  /** If true, the node's member leaves etcd before the node goes down. */
  readonly leaves: boolean;
  /** These members were powered off, or wiped without leaving etcd, before this node. */
  readonly down: readonly string[];
  /** These members left etcd before this node. */
  readonly left: readonly string[];
}

export interface RemainingQuorum extends Quorum {
  readonly voters: number;
  readonly healthy: number;
}

/** The etcd-related reasons not to take a node down, one sentence each. */
export interface EtcdBlockers {
  /** This explains why the state of etcd is unknown. It is null if the state is known. */
  readonly unknown: string | null;
  /** The unhealthy members other than the node's own. */
  readonly unhealthy: readonly { readonly id: string; readonly sentence: string }[];
  /** Set if quorum would be lost. */
  readonly breaks: string | null;
  readonly warnings: readonly string[];
  /** Null for workers and if the state of etcd is unknown. */
  readonly rest: RemainingQuorum | null;
}

const noEtcdBlockers: EtcdBlockers = { unknown: null, unhealthy: [], breaks: null, warnings: [], rest: null };

/**
 * A node may be taken down only if the other members alone keep quorum, because its own member may be unhealthy or may
 * not come back (docs/dev/talos.md, "Quorum"). An unknown state never counts as safe.
 */
export function findEtcdBlockers(etcd: EtcdSummary, outage: EtcdNodeOutage): EtcdBlockers {
  const unknown = explainUnknownEtcdState(etcd);
  if (unknown !== null) return { ...noEtcdBlockers, unknown: unknown.message };
  const members = (etcd.members ?? []).filter(({ id }) => !outage.left.includes(id));
  if (outage.role === 'worker') return findWorkerEtcdBlockers(members, outage);
  const own = members.find(({ id }) => id === outage.memberId);
  const notCounted = [own?.id, ...outage.down, ...outage.left];
  const unhealthy = isQuorumAlreadyLost(members, outage)
    ? []
    : listEtcdMemberProblems(etcd).filter(
        ({ name, member }) => name === 'etcd-member' && !notCounted.includes(member.id),
      );
  const rest = computeRemainingQuorum(members, outage);
  const isOnly = members.filter(({ learner }) => !learner).every((member) => member === own);
  if (own && isOnly) {
    // etcd does not let its last voter leave while it has a learner.
    if (outage.leaves && members.length > 1)
      return { ...noEtcdBlockers, breaks: `etcd would have no voting member without ${outage.name}`, rest };
    return {
      ...noEtcdBlockers,
      warnings: ['the only etcd member, so etcd and Kubernetes are down until it is back'],
      rest,
    };
  }
  return {
    unknown: null,
    unhealthy: unhealthy.map(({ member, sentence }) => ({ id: member.id, sentence })),
    breaks: rest.held ? null : describeQuorumLoss(rest, outage.name),
    warnings: outage.leaves && rest.held && rest.tolerates === 0 ? [describeNoFaultTolerance(rest, outage.name)] : [],
    rest,
  };
}

/** If earlier nodes have already cost the quorum, the other members are unhealthy as a result and are not reported. */
function isQuorumAlreadyLost(members: readonly EtcdMemberCondition[], { down }: EtcdNodeOutage): boolean {
  const voters = members.filter(({ learner }) => !learner);
  return !computeQuorum(voters.length, voters.filter(({ id }) => !down.includes(id)).length).held;
}

/** A worker has no vote, but is still blocked if etcd has lost quorum, as its pods could not start elsewhere. */
function findWorkerEtcdBlockers(members: readonly EtcdMemberCondition[], { name, down }: EtcdNodeOutage): EtcdBlockers {
  const voters = members.filter(({ learner }) => !learner);
  const healthy = voters.filter((member) => member.healthy && !down.includes(member.id)).length;
  const rest = { voters: voters.length, healthy, ...computeQuorum(voters.length, healthy) };
  return rest.held ? noEtcdBlockers : { ...noEtcdBlockers, breaks: describeQuorumLoss(rest, name) };
}

function computeRemainingQuorum(
  members: readonly EtcdMemberCondition[],
  { memberId, isOutside, leaves, down }: EtcdNodeOutage,
): RemainingQuorum {
  const voters = members.filter(({ learner }) => !learner);
  const others = voters.filter(({ id }) => id !== memberId);
  const known = others.filter((member) => member.healthy && !down.includes(member.id)).length;
  // If the node's own member is unknown, it may be one of the healthy ones.
  const healthy = Math.max(0, known - (memberId === null && !isOutside ? 1 : 0));
  const count = leaves ? others.length : voters.length;
  return { voters: count, healthy, ...computeQuorum(count, healthy) };
}

const formatMemberCounts = ({ healthy, voters, needed }: RemainingQuorum): string =>
  `${healthy} of ${voters} ${voters === 1 ? 'member' : 'members'} healthy, ${needed} needed`;

function describeQuorumLoss(rest: RemainingQuorum, name: string): string {
  return `etcd would have no quorum without ${name}: ${formatMemberCounts(rest)}`;
}

function describeNoFaultTolerance({ voters }: RemainingQuorum, name: string): string {
  const left = voters === 1 ? '1 member stays' : `${voters} members stay`;
  return `${name} leaves etcd; ${left}, and etcd cannot lose another`;
}
