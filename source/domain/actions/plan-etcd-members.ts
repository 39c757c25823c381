import { timeSince } from '../age.ts';
import { findEtcdMemberId, type MemberCondition } from '../etcd.ts';
import { lastValue } from '../loaded.ts';
import { type NodeRecord, nodeName, triesUntilUnhealthy } from '../node.ts';
import { kubernetesName } from '../preflight/kubernetes-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { lostReplicas } from '../preflight/replicas.ts';
import { computeQuorum } from '../quorum.ts';
import { stillChecking } from './dead-machine.ts';
import {
  actionStep,
  commandFor,
  conditionsText,
  forbidden,
  getStepConfirmationWord,
  type KnownEtcd,
  knownEtcd,
  nodeAt,
  ownMember,
  quorumText,
  unknownNode,
} from './part.ts';
import type { ActionStep } from './types.ts';

interface LeadershipStatus {
  readonly leader: MemberCondition | null;
  /** All members except the one on this node, in etcd's order. */
  readonly others: readonly MemberCondition[];
}

function getLeadershipStatus(input: PlanInput, memberId: string): LeadershipStatus {
  const known = knownEtcd(input);
  const members = 'reason' in known ? [] : known.members;
  return {
    leader: members.find(({ id }) => id === input.etcd.leaderId) ?? null,
    others: members.filter(({ id }) => id !== memberId),
  };
}

function findLeadershipBlockers(
  { leader, others }: LeadershipStatus,
  memberId: string,
  name: string,
): readonly string[] {
  if (leader === null) return ['the etcd leader is unknown; wait until one is elected'];
  if (leader.id !== memberId) return [`the etcd leader is ${leader.name}, not ${name}`];
  if (others.length === 0) return [`${name} is the only etcd member, so no other can become leader`];
  const heirs = others.filter(({ healthy, learner }) => healthy && !learner);
  return heirs.length > 0 ? [] : ['no other voting member is healthy; get one healthy first'];
}

/**
 * Talos moves leadership to the first other member in etcd's list, whatever its state (internal/pkg/etcd,
 * ForfeitLeadership).
 */
function warningsOfLeader({ others: [heir] }: LeadershipStatus): readonly string[] {
  if (!heir || (heir.healthy && !heir.learner)) return [];
  const reason = heir.learner ? 'is a learner' : heir.reason;
  return [`the next leader would be ${heir.name}, which ${reason}, so this may fail`];
}

/** Plans moving the etcd leadership away from this node. */
export function planLeadership(input: PlanInput, address: string): ActionStep {
  const key = `forfeit leadership ${address}`;
  const node = nodeAt(input, address);
  if (node === null) return unknownNode(key, 'etcd on', address);
  const name = nodeName(node);
  const { own, blocked } = ownMember(input, node);
  const leadership = own && getLeadershipStatus(input, own.member.id);
  return actionStep({
    key,
    address,
    name: `etcd on ${name}`,
    command: commandFor(input, node, ['etcd', 'forfeit-leadership']),
    does: [
      `Another etcd member becomes the leader; ${name} stays a member.`,
      'etcd accepts no writes during the change, usually for less than a second.',
    ],
    blocked: [
      ...forbidden(input, 'etcd forfeit leadership'),
      ...blocked,
      ...(own && leadership ? findLeadershipBlockers(leadership, own.member.id, name) : []),
    ],
    warnings: leadership ? warningsOfLeader(leadership) : [],
    word: getStepConfirmationWord(input, node),
  });
}

/** Finds a responding control plane with a healthy member, other than the member that is being removed. */
function findNodeForRemovalRequest(input: PlanInput, { voters }: KnownEtcd, memberId: string): NodeRecord | null {
  const well = voters.filter(({ id, healthy }) => healthy && id !== memberId);
  const nodes = well.map(({ address }) => (address === null ? null : nodeAt(input, address)));
  return nodes.find((node) => node?.contact.state === 'answering') ?? null;
}

/** Returns true if etcd is certainly not running on the node, because its data was wiped or it cannot start. */
function isWithoutEtcd({ facts }: NodeRecord): boolean {
  const service = lastValue(facts.services)?.find(({ id }) => id === 'etcd');
  const isStopped = facts.services.status === 'ok' && service?.state !== 'Running';
  const hasNoMember = facts.etcdMemberId.status === 'ok' && facts.etcdMemberId.value === null;
  return isStopped && hasNoMember && facts.etcdStatus.status !== 'ok';
}

/** The remaining members need a quorum. So do the current ones, because they vote on the removal. */
function findQuorumBlockers({ voters, healthyVoters }: KnownEtcd, member: MemberCondition): readonly string[] {
  const now = computeQuorum(voters.length, healthyVoters);
  if (!now.held) {
    return [
      `etcd has no quorum (${healthyVoters} of ${voters.length} healthy, ${now.needed} needed), so it cannot remove a member; bring members back, or recover from a snapshot`,
    ];
  }
  if (member.learner) return [];
  const rest = voters.filter(({ id }) => id !== member.id);
  if (rest.length === 0) return [`${member.name} is the only voting member; without it, etcd would be lost`];
  const healthy = rest.filter((one) => one.healthy);
  if (computeQuorum(rest.length, healthy.length).held) return [];
  const ill = rest.filter((one) => !one.healthy);
  return [
    `without it, etcd would have ${quorumText(healthy.length, rest.length)}: ${conditionsText(ill)}; get them healthy first`,
  ];
}

function findLiveMemberBlockers(member: MemberCondition, node: NodeRecord | null): readonly string[] {
  const { name } = member;
  const instead = `reset its node instead, which also removes the member`;
  if (member.healthy) return [`${name} is healthy; ${instead}`];
  if (node === null) return [];
  const { state, failures } = node.contact;
  if (state !== 'answering') {
    return failures < triesUntilUnhealthy ? [stillChecking(name)] : [];
  }
  // Two machines may have used the same address.
  const own = findEtcdMemberId(node, null);
  if (own !== null && own !== member.id && node.facts.etcdStatus.status === 'ok') return [];
  return isWithoutEtcd(node) ? [] : [`${name} ${member.reason ?? 'is not healthy'}, but its node responds; ${instead}`];
}

/** A booting machine can be unresponsive for this long, although most need less. */
const bootMs = 15 * 60_000;

/** A node that stopped responding recently may still come back. */
function shortSilence(node: NodeRecord | null, now: number): readonly string[] {
  const since = node?.contact.state === 'failing' ? node.contact.since : null;
  if (!node || since === null || now - since >= bootMs) return [];
  // If the node has never responded in this session, `since` is only the time of the first attempt.
  const hasResponded = Object.values(node.facts).some(({ status }) => status === 'ok' || status === 'stale');
  const text = hasResponded
    ? `${nodeName(node)} stopped responding ${timeSince(since, now)} ago`
    : `it is unknown how long ${nodeName(node)} has been down`;
  return [`${text}; it may be rebooting, and could not rejoin etcd afterwards`];
}

function warnings(member: MemberCondition, node: NodeRecord | null, rest: KnownEtcd): readonly string[] {
  const isUp = node?.contact.state === 'answering';
  const voters = rest.voters.filter(({ id }) => id !== member.id);
  const { tolerates } = computeQuorum(voters.length, voters.filter(({ healthy }) => healthy).length);
  return [
    ...(isUp
      ? [
          `${nodeName(node)} responds, but etcd is not running on it; continue only if its data was wiped, e.g. by a reset that was not graceful`,
        ]
      : []),
    ...(tolerates === 0 ? ['etcd cannot lose another member after that'] : []),
  ];
}

function describeRemovalEffects(member: MemberCondition, { voters }: KnownEtcd): readonly string[] {
  const rest = voters.filter(({ id }) => id !== member.id);
  const healthy = rest.filter((one) => one.healthy).length;
  const count = member.learner
    ? 'It is not a voting member, so the quorum does not change.'
    : rest.length === 0
      ? 'etcd will have no members.'
      : `etcd will have ${quorumText(healthy, rest.length)}.`;
  return [
    `The member ${member.name} (${member.id}) is removed from etcd permanently.`,
    count,
    'Its data on disk becomes useless. The machine can rejoin only as a new member, with EPHEMERAL wiped.',
    'This step does not delete its Node object in Kubernetes.',
  ];
}

/** Plans the removal of a permanently dead member from etcd. */
export function planRemoveMember(input: PlanInput, memberId: string): ActionStep {
  const key = `remove member ${memberId}`;
  const base = { key, name: `etcd member ${memberId}`, word: memberId };
  const denied = forbidden(input, 'etcd remove member');
  const known = knownEtcd(input);
  if ('reason' in known) return actionStep({ ...base, blocked: [...denied, known.reason] });
  const member = known.members.find(({ id }) => id === memberId);
  if (!member) return actionStep({ ...base, blocked: [...denied, `etcd has no member ${memberId}`] });
  const node = member.address === null ? null : nodeAt(input, member.address);
  const requestNode = findNodeForRemovalRequest(input, known, memberId);
  const nobody = requestNode === null ? ['no control plane with a healthy member responds'] : [];
  return actionStep({
    key,
    address: requestNode?.address ?? null,
    about: member.address,
    name: `etcd member ${member.name}`,
    command: requestNode && commandFor(input, requestNode, ['etcd', 'remove-member', memberId]),
    does: describeRemovalEffects(member, known),
    blocked: [...denied, ...findLiveMemberBlockers(member, node), ...findQuorumBlockers(known, member), ...nobody],
    warnings: [
      ...shortSilence(node, input.now),
      ...warnings(member, node, known),
      ...lostReplicas(
        input.survey.cluster.kubernetes,
        node ? kubernetesName(input, { address: node.address, name: member.name }) : member.name,
      ),
    ],
    word: member.name,
  });
}
