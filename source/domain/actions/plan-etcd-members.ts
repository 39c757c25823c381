import { formatTimeSince } from '../base/age.ts';
import { minuteMs } from '../base/duration.ts';
import { getEtcdActivity } from '../cluster/etcd/activity.ts';
import { type EtcdMemberCondition, findEtcdMemberId } from '../cluster/etcd/etcd.ts';
import { computeQuorum } from '../cluster/etcd/quorum.ts';
import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getKubernetesNodeName } from '../preflight/kubernetes-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { describeLostReplicas } from '../preflight/replicas.ts';
import type { FolderListing } from '../tabs/files.ts';
import { findMachineNodeObjects, findRunningMachineBlockers, getMachineIds } from './dead-machine.ts';
import {
  buildNodeCommand,
  checkNodeEtcdMember,
  createActionStep,
  describeMemberConditions,
  describeQuorumMargin,
  findNodeByAddress,
  findPermissionBlockers,
  getKnownEtcdMembers,
  getStepConfirmationWord,
  type KnownEtcdMembers,
  planTalosctlStep,
} from './plan-helpers.ts';
import type { ActionStep } from './types.ts';

const leaderChangeOutage = 'etcd accepts no writes during the change, usually for less than a second.';

interface LeadershipStatus {
  readonly leader: EtcdMemberCondition | null;
  /** All members except the one on this node, in etcd's order. */
  readonly others: readonly EtcdMemberCondition[];
}

function getLeadershipStatus(input: PlanInput, memberId: string): LeadershipStatus {
  const membership = getKnownEtcdMembers(input);
  const members = 'problem' in membership ? [] : membership.members;
  return {
    leader: members.find(({ id }) => id === input.etcd.leaderId) ?? null,
    others: members.filter(({ id }) => id !== memberId),
  };
}

function findLeaderBlockers({ leader, others }: LeadershipStatus, memberId: string, name: string): readonly string[] {
  if (leader === null) return ['the etcd leader is unknown; wait until one is elected'];
  if (leader.id !== memberId) return [`the etcd leader is ${leader.name}, not ${name}`];
  if (others.length === 0) return [`${name} is the only etcd member, so no other can become leader`];
  const candidates = others.filter(({ healthy, learner }) => healthy && !learner);
  return candidates.length > 0 ? [] : ['no other voting member is healthy; get one healthy first'];
}

/**
 * Talos moves leadership to the first other member in etcd's list, whatever its state (internal/pkg/etcd,
 * ForfeitLeadership).
 */
function listLeadershipWarnings({ others: [successor] }: LeadershipStatus): readonly string[] {
  if (!successor || (successor.healthy && !successor.learner)) return [];
  const reason = successor.learner ? 'is a learner' : successor.reason;
  return [`the next leader would be ${successor.name}, which ${reason}, so this may fail`];
}

export function planForfeitLeadership(input: PlanInput, address: string): ActionStep {
  return planTalosctlStep(input, 'forfeit leadership', 'etcd on', address, (node, name) => {
    const { own, blocked } = checkNodeEtcdMember(input, node);
    const leadership = own && getLeadershipStatus(input, own.member.id);
    return {
      command: buildNodeCommand(input, node, ['etcd', 'forfeit-leadership']),
      does: [`Another etcd member becomes the leader; ${name} stays a member.`, leaderChangeOutage],
      outage: leaderChangeOutage,
      blocked: [
        ...findPermissionBlockers(input, 'etcd forfeit leadership'),
        ...blocked,
        ...(own && leadership ? findLeaderBlockers(leadership, own.member.id, name) : []),
      ],
      warnings: leadership ? listLeadershipWarnings(leadership) : [],
      word: getStepConfirmationWord(input, node),
    };
  });
}

/** Finds a responding control plane with a healthy member, other than the member that is being removed. */
function findNodeToRemove(input: PlanInput, { voters }: KnownEtcdMembers, memberId: string): NodeRecord | null {
  const healthyOthers = voters.filter(({ id, healthy }) => healthy && id !== memberId);
  const nodes = healthyOthers.map(({ address }) => (address === null ? null : findNodeByAddress(input, address)));
  return nodes.find((node) => node?.contact.state === 'answering') ?? null;
}

/** Returns true if etcd is certainly not running on the node, because its data was wiped or it cannot start. */
function isEtcdCertainlyStopped(node: NodeRecord): boolean {
  const { facts } = node;
  const isStopped = facts.services.status === 'ok' && getEtcdActivity(node).kind !== 'running';
  const hasNoMember = facts.etcdMemberId.status === 'ok' && facts.etcdMemberId.value === null;
  return isStopped && hasNoMember && facts.etcdStatus.status !== 'ok';
}

/** Quorum is needed both after the removal and before it, because the current members vote on the removal. */
function findQuorumBlockers(
  { voters, healthyVoters }: KnownEtcdMembers,
  member: EtcdMemberCondition,
): readonly string[] {
  const now = computeQuorum(voters.length, healthyVoters);
  if (!now.held) {
    return [
      `etcd has no quorum (${healthyVoters} of ${voters.length} healthy, ${now.needed} needed), so it cannot remove a member; bring members back, or recover from a snapshot`,
    ];
  }
  if (member.learner) return [];
  const rest = voters.filter(({ id }) => id !== member.id);
  if (rest.length === 0) return [`${member.name} is the only voting member; without it, etcd would be lost`];
  const healthy = rest.filter((candidate) => candidate.healthy);
  if (computeQuorum(rest.length, healthy.length).held) return [];
  const unhealthy = rest.filter((candidate) => !candidate.healthy);
  return [
    `without it, etcd would have ${describeQuorumMargin(healthy.length, rest.length)}: ${describeMemberConditions(unhealthy)}; get them healthy first`,
  ];
}

function findLiveMemberBlockers(
  { nodeObjects = [], nodes }: PlanInput,
  member: EtcdMemberCondition,
  node: NodeRecord | null,
): readonly string[] {
  const { name } = member;
  const instead = `reset its node instead, which also removes the member`;
  if (member.healthy) return [`${name} is healthy; ${instead}`];
  if (node === null) return [];
  if (node.contact.state !== 'answering') {
    const objects = findMachineNodeObjects(getMachineIds(node, null), nodeObjects, nodes);
    return findRunningMachineBlockers(name, { node, objects }, 'removal');
  }
  // A different member ID means that another machine now has this address, so its response does not block.
  const own = findEtcdMemberId(node, null);
  if (own !== null && own !== member.id && node.facts.etcdStatus.status === 'ok') return [];
  return isEtcdCertainlyStopped(node)
    ? []
    : [`${name} ${member.reason ?? 'is not healthy'}, but its node responds; ${instead}`];
}

export const etcdDataPath = '/var/lib/etcd';

export const hasMemberData = (listing: FolderListing | null | undefined): boolean =>
  listing?.entries.some((entry) => entry.name === 'member') ?? false;

/**
 * A stopped etcd may only wait for its image or the time, and then needs its member again. The folder itself is missing
 * while its volume is not mounted, so only an empty one proves a wipe.
 * @param listing - of `etcdDataPath` on the member's machine, which responds
 */
export function findKeptDataBlockers(name: string, listing: FolderListing | undefined): readonly string[] {
  if (hasMemberData(listing))
    return [`${name} responds and still has its etcd data; find out why etcd does not run there`];
  return listing?.isFolder && !listing.mayBeIncomplete
    ? []
    : [`${name} responds, and may still have its etcd data: ${etcdDataPath} cannot be read; try again`];
}

/** A booting machine can be unresponsive for this long, although most need less. */
const maxBootDurationMs = 15 * minuteMs;

/** A node that stopped responding recently may still come back. */
function listRecentOutageWarnings(node: NodeRecord | null, now: number): readonly string[] {
  const since = node?.contact.state === 'failing' ? node.contact.since : null;
  if (!node || since === null || now - since >= maxBootDurationMs) return [];
  // If the node has never responded in this session, `since` is only the time of the first attempt.
  const hasResponded = Object.values(node.facts).some(({ status }) => status === 'ok' || status === 'stale');
  const text = hasResponded
    ? `${nodeName(node)} stopped responding ${formatTimeSince(since, now)} ago`
    : `it is unknown how long ${nodeName(node)} has been down`;
  return [`${text}; it may be rebooting, and could not rejoin etcd afterwards`];
}

function listRemovalWarnings(
  member: EtcdMemberCondition,
  node: NodeRecord | null,
  rest: KnownEtcdMembers,
): readonly string[] {
  const isUpWithoutEtcd = node?.contact.state === 'answering' && node.facts.etcdStatus.status !== 'ok';
  const voters = rest.voters.filter(({ id }) => id !== member.id);
  const { tolerates } = computeQuorum(voters.length, voters.filter(({ healthy }) => healthy).length);
  return [
    ...(isUpWithoutEtcd ? [`${nodeName(node)} responds, but etcd is not running on it`] : []),
    ...(tolerates === 0 ? ['etcd cannot lose another member after that'] : []),
  ];
}

function describeRemovalEffects(member: EtcdMemberCondition, { voters }: KnownEtcdMembers): readonly string[] {
  const rest = voters.filter(({ id }) => id !== member.id);
  const healthy = rest.filter((candidate) => candidate.healthy).length;
  const count = member.learner
    ? 'It is not a voting member, so the quorum does not change.'
    : rest.length === 0
      ? 'etcd will have no members.'
      : `etcd will have ${describeQuorumMargin(healthy, rest.length)}.`;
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
  const denied = findPermissionBlockers(input, 'etcd remove member');
  const membership = getKnownEtcdMembers(input);
  if ('problem' in membership) return createActionStep({ ...base, blocked: [...denied, membership.problem] });
  const member = membership.members.find(({ id }) => id === memberId);
  if (!member) return createActionStep({ ...base, blocked: [...denied, `etcd has no member ${memberId}`] });
  const node = member.address === null ? null : findNodeByAddress(input, member.address);
  const requestNode = findNodeToRemove(input, membership, memberId);
  const noNodeBlockers = requestNode === null ? ['no control plane with a healthy member responds'] : [];
  return createActionStep({
    key,
    address: requestNode?.address ?? null,
    about: member.address,
    name: `etcd member ${member.name}`,
    command: requestNode && buildNodeCommand(input, requestNode, ['etcd', 'remove-member', memberId]),
    does: describeRemovalEffects(member, membership),
    ...(node?.contact.state === 'answering' && { isMachineUp: true }),
    blocked: [
      ...denied,
      ...findLiveMemberBlockers(input, member, node),
      ...findQuorumBlockers(membership, member),
      ...noNodeBlockers,
    ],
    warnings: [
      ...listRecentOutageWarnings(node, input.now),
      ...listRemovalWarnings(member, node, membership),
      ...describeLostReplicas(
        input.survey.cluster.kubernetes,
        node ? getKubernetesNodeName(input, { address: node.address, name: member.name }) : member.name,
      ),
    ],
    word: member.name,
  });
}
