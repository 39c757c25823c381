import { etcdUnknown, listEtcdMemberProblems } from '../doctor/etcd.ts';
import type { EtcdSummary, MemberCondition } from '../etcd.ts';
import type { Role } from '../node.ts';
import { computeQuorum } from '../quorum.ts';

export const etcdUnknownKey = 'etcd-unknown';

/** This describes a node that goes down, and the etcd members that went down before it. */
export interface Loss {
  readonly name: string;
  /** This is null if the role is unknown. The node then counts as a control plane. */
  readonly role: Role | null;
  /** This is null if the node has no etcd member or the member is unknown. */
  readonly memberId: string | null;
  /** If true, the node's member leaves etcd before the node goes down. */
  readonly leaves: boolean;
  /** These members were powered off, or wiped without leaving etcd, before this node. */
  readonly down: readonly string[];
  /** These members left etcd before this node. */
  readonly left: readonly string[];
}

export interface Rest {
  readonly voters: number;
  readonly healthy: number;
  readonly needed: number;
  readonly held: boolean;
  readonly tolerates: number;
}

/** These are the etcd-related reasons not to take a node down, one sentence each. */
export interface EtcdBlockers {
  /** This explains why the state of etcd is unknown. It is null if the state is known. */
  readonly unknown: string | null;
  /** These are the unhealthy members other than the node's own. */
  readonly ill: readonly { readonly id: string; readonly sentence: string }[];
  /** This is set if quorum would be lost. */
  readonly breaks: string | null;
  readonly warnings: readonly string[];
  /** This is null for workers and if the state of etcd is unknown. */
  readonly rest: Rest | null;
}

const nothing: EtcdBlockers = { unknown: null, ill: [], breaks: null, warnings: [], rest: null };

/**
 * A node may be taken down only if the other members alone keep quorum, because its own member may be unhealthy or may
 * not come back (docs/dev/talos.md, "Quorum"). An unknown state never counts as safe.
 */
export function findEtcdBlockers(etcd: EtcdSummary, loss: Loss): EtcdBlockers {
  const unknown = etcdUnknown(etcd);
  if (unknown !== null) return { ...nothing, unknown: unknown.message };
  const members = (etcd.members ?? []).filter(({ id }) => !loss.left.includes(id));
  if (loss.role === 'worker') return ofWorker(members, loss);
  const own = members.find(({ id }) => id === loss.memberId);
  const notCounted = [own?.id, ...loss.down, ...loss.left];
  const ill = isLostBefore(members, loss)
    ? []
    : listEtcdMemberProblems(etcd).filter(
        ({ name, member }) => name === 'etcd-member' && !notCounted.includes(member.id),
      );
  const rest = computeRemainingQuorum(members, loss);
  const isOnly = members.filter(({ learner }) => !learner).every((member) => member === own);
  if (own && isOnly) {
    return {
      ...nothing,
      warnings: ['the only etcd member, so etcd and Kubernetes are down until it is back'],
      rest,
    };
  }
  return {
    unknown: null,
    ill: ill.map(({ member, sentence }) => ({ id: member.id, sentence })),
    breaks: rest.held ? null : describeQuorumLoss(rest, loss.name),
    warnings: loss.leaves && rest.held && rest.tolerates === 0 ? [describeNoFaultTolerance(rest, loss.name)] : [],
    rest,
  };
}

/** If earlier nodes have already cost the quorum, the other members are unhealthy as a result and are not reported. */
function isLostBefore(members: readonly MemberCondition[], { down }: Loss): boolean {
  const voters = members.filter(({ learner }) => !learner);
  return !computeQuorum(voters.length, voters.filter(({ id }) => !down.includes(id)).length).held;
}

/** A worker has no vote. But if etcd has already lost quorum, its pods cannot start elsewhere. */
function ofWorker(members: readonly MemberCondition[], { name, down }: Loss): EtcdBlockers {
  const voters = members.filter(({ learner }) => !learner);
  const healthy = voters.filter((member) => member.healthy && !down.includes(member.id)).length;
  const rest = { voters: voters.length, healthy, ...computeQuorum(voters.length, healthy) };
  return rest.held ? nothing : { ...nothing, breaks: describeQuorumLoss(rest, name) };
}

function computeRemainingQuorum(members: readonly MemberCondition[], { memberId, leaves, down }: Loss): Rest {
  const voters = members.filter(({ learner }) => !learner);
  const others = voters.filter(({ id }) => id !== memberId);
  const isOwnVote = others.length < voters.length;
  const known = others.filter((member) => member.healthy && !down.includes(member.id)).length;
  // If the node's own member is unknown, it may be one of the healthy ones.
  const healthy = Math.max(0, known - (isOwnVote || memberId !== null ? 0 : 1));
  const count = leaves && isOwnVote ? others.length : voters.length;
  return { voters: count, healthy, ...computeQuorum(count, healthy) };
}

const formatMemberCounts = ({ healthy, voters, needed }: Rest): string =>
  `${healthy} of ${voters} ${voters === 1 ? 'member' : 'members'} healthy, ${needed} needed`;

function describeQuorumLoss(rest: Rest, name: string): string {
  return `etcd would have no quorum without ${name}: ${formatMemberCounts(rest)}`;
}

function describeNoFaultTolerance({ voters }: Rest, name: string): string {
  const left = voters === 1 ? '1 member stays' : `${voters} members stay`;
  return `${name} leaves etcd; ${left}, and etcd cannot lose another`;
}
