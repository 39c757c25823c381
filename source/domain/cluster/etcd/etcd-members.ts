import { toCanonicalHost } from '../../base/address.ts';
import { getLastList, getLastValue, isNotAllowed, type Loaded } from '../../base/loaded.ts';
import {
  type EtcdAlarm,
  type EtcdStatus,
  failureThreshold,
  getNodeRole,
  type NodeRecord,
  nodeName,
} from '../nodes/node.ts';
import { getEtcdService, isEtcdWaitingToJoin } from './activity.ts';
import { hasNoEtcdYet } from './bootstrap.ts';
import { type EtcdMember, type EtcdSummary, findEtcdMemberId, getEtcdMemberName, getFreshEtcdStatus } from './etcd.ts';

/** `not known` means that there is no evidence either way, or that the view of etcd is incomplete. */
export type EtcdMemberHealth = 'healthy' | 'unhealthy' | 'not known' | 'not allowed' | 'reading';

/** An etcd member, or a control plane without a known member, with everything reported about it. */
export interface EtcdMemberView {
  /** The key is the member ID or, if there is none, the address. */
  readonly key: string;
  /** The ID has sixteen hexadecimal digits. It is null for a control plane without a known member. */
  readonly id: string | null;
  readonly name: string;
  /** The address of the member's node, as passed to `-n`, or null if no known node runs it. */
  readonly address: string | null;
  /** The role is null for a control plane that has no known member, or whose member was removed. */
  readonly role: 'leader' | 'member' | 'learner' | null;
  readonly health: EtcdMemberHealth;
  /** A phrase such as "is not responding", or null if the member is healthy. */
  readonly reason: string | null;
  /** The reason worded for a table column, e.g. "not responding", or null if the member is healthy. */
  readonly label: string | null;
  /** The last reported status, or null if there never was one. */
  readonly status: EtcdStatus | null;
  /** The epoch milliseconds when the member stopped responding, or null if it responds or the time is unknown. */
  readonly silentSince: number | null;
  /** The number of Raft entries behind the leader (without one, the most advanced member), or null without a current status. */
  readonly lag: number | null;
  /** The member's own alarms, e.g. "NOSPACE". */
  readonly alarms: readonly string[];
  readonly peerHosts: readonly string[];
  readonly clientHosts: readonly string[];
}

interface MemberContext {
  readonly summary: EtcdSummary;
  readonly members: readonly EtcdMember[];
  /** Only the members with a current status are counted. */
  readonly newestRaftIndex: number;
}

const getRaftIndex = ({ raftIndex, raftAppliedIndex }: EtcdStatus): number => raftIndex ?? raftAppliedIndex;

/** Returns the unused share of the database from 0 to 1, or null if the sizes are not reported. */
export function getFragmentationRatio({ dbBytes, inUseBytes }: EtcdStatus): number | null {
  if (dbBytes === null || inUseBytes === null || dbBytes === 0) return null;
  return Math.max(0, 1 - inUseBytes / dbBytes);
}

function canRunEtcd(node: NodeRecord): boolean {
  const role = getNodeRole(node);
  return role === 'controlplane' || (role === null && getLastValue(node.facts.etcdStatus) !== null);
}

interface MemberAssessment {
  readonly health: EtcdMemberHealth;
  readonly reason: string | null;
  /** The label is only set if it differs from the reason. */
  readonly label?: string;
}

const notStartedAssessment: MemberAssessment = { health: 'unhealthy', reason: 'has not started' };
const noResponseAssessment: MemberAssessment = {
  health: 'not known',
  reason: 'is not responding',
  label: 'not responding',
};

/** The fallback if etcd as a whole cannot be assessed. */
function assessFromOwnStatus(node: NodeRecord, { summary }: MemberContext): MemberAssessment {
  const { etcdStatus } = node.facts;
  if (isNotAllowed(etcdStatus)) return { health: 'not allowed', reason: 'not allowed' };
  const canRespond = node.contact.failures < failureThreshold;
  if (etcdStatus.status === 'loading' && canRespond && summary.isPending) {
    return { health: 'reading', reason: 'is still loading', label: 'still loading' };
  }
  const status = getFreshEtcdStatus(node);
  if (status === null) return hasNoEtcdYet(node) ? notStartedAssessment : noResponseAssessment;
  const problem = status.errors[0] ?? (status.leaderId === null ? 'sees no leader' : null);
  return problem === null ? { health: 'not known', reason: 'responds' } : { health: 'unhealthy', reason: problem };
}

/** Assesses a control plane that is missing from a successfully read member list. */
function assessUnlistedNode(id: string | null, node: NodeRecord): MemberAssessment {
  if (id === null) return { health: 'unhealthy', reason: 'is not an etcd member', label: 'not an etcd member' };
  // The node may have just joined, since its status and the member list were read at different times.
  return getFreshEtcdStatus(node) === null
    ? { health: 'unhealthy', reason: 'is no longer an etcd member', label: 'no longer an etcd member' }
    : { health: 'not known', reason: 'is not in the member list', label: 'not in the member list' };
}

function assessMember(id: string | null, node: NodeRecord | null, context: MemberContext): MemberAssessment {
  const { members, list } = context.summary;
  const condition = members?.find((member) => member.id === id);
  if (condition?.healthy) return { health: 'healthy', reason: null };
  // A member is silent if it has started but reports no status.
  const isSilent =
    !(node && getFreshEtcdStatus(node)) && context.members.some((member) => member.id === id && member.hostname !== '');
  if (condition && isSilent) return { ...noResponseAssessment, health: 'unhealthy' };
  if (condition) return { health: 'unhealthy', reason: condition.reason };
  if (node === null) return { health: 'not known', reason: 'has no known node' };
  // If the list is complete, this node cannot be a member.
  return list === 'read' && members !== null ? assessUnlistedNode(id, node) : assessFromOwnStatus(node, context);
}

function getSilentSince(node: NodeRecord | null): number | null {
  if (node === null || getFreshEtcdStatus(node) !== null) return null;
  const { etcdStatus } = node.facts;
  return etcdStatus.status === 'stale' ? etcdStatus.at : node.contact.since;
}

function getDisplayName(
  id: string | null,
  member: EtcdMember | undefined,
  node: NodeRecord | null,
  { members }: MemberContext,
): string {
  const own = member ? getEtcdMemberName(member, members) : null;
  return own ?? (node === null ? (member?.hosts[0] ?? id ?? '') : nodeName(node));
}

function getMemberRole(isLearner: boolean, isLeader: boolean): EtcdMemberView['role'] {
  if (isLearner) return 'learner';
  return isLeader ? 'leader' : 'member';
}

function buildMemberView(
  id: string | null,
  member: EtcdMember | undefined,
  node: NodeRecord | null,
  context: MemberContext,
): EtcdMemberView {
  const { leaderId, alarms, list } = context.summary;
  const status = node && getLastValue(node.facts.etcdStatus);
  const fresh = node && getFreshEtcdStatus(node);
  const isLearner = fresh?.learner ?? member?.learner ?? status?.learner ?? false;
  const isRemoved = list === 'read' && !member && !fresh;
  const { health, reason, label = reason } = assessMember(id, node, context);
  const raised = alarms ?? fresh?.alarms ?? [];
  return {
    key: id ?? node?.address ?? '',
    id,
    name: getDisplayName(id, member, node, context),
    address: node?.address ?? null,
    role: id === null || isRemoved ? null : getMemberRole(isLearner, id === leaderId),
    health,
    reason,
    label,
    status,
    silentSince: getSilentSince(node),
    lag: fresh && Math.max(0, context.newestRaftIndex - getRaftIndex(fresh)),
    alarms: raised.filter(({ memberId }) => memberId === id).map(({ alarm }) => alarm),
    peerHosts: member?.hosts ?? (node ? [toCanonicalHost(node.address)] : []),
    clientHosts: member?.clientHosts ?? [],
  };
}

/** Members are read at different moments, so one may seem to be ahead of its leader. That of an old term may lag. */
function getNewestRaftIndex(statuses: readonly EtcdStatus[], { leaderId }: EtcdSummary): number {
  const leader = statuses.find(({ memberId }) => memberId === leaderId);
  const isCurrent = leader && statuses.every(({ raftTerm }) => raftTerm <= leader.raftTerm);
  return Math.max(0, ...(isCurrent ? [leader] : statuses).map(getRaftIndex));
}

/** Detects a silent machine that etcd no longer expects, e.g. one that was replaced but is still listed as a node. */
const hasLeftEtcd = ({ contact }: NodeRecord, { members, list }: EtcdSummary): boolean =>
  list === 'read' && members !== null && contact.failures >= failureThreshold;

/**
 * Lists, in node order, every etcd member that is listed or reports itself, even a silent one, and every responding
 * control plane without a member. Members without a known node come last.
 */
export function buildMemberViews(
  nodes: readonly NodeRecord[],
  listed: Loaded<readonly EtcdMember[]>,
  summary: EtcdSummary,
): readonly EtcdMemberView[] {
  if (summary.isAbsent) return [];
  const members = getLastList(listed);
  const statuses = nodes.map(getFreshEtcdStatus).filter((status) => status !== null);
  const context: MemberContext = { summary, members, newestRaftIndex: getNewestRaftIndex(statuses, summary) };
  const views = new Map<string, EtcdMemberView>();
  for (const node of nodes) {
    const id = findEtcdMemberId(node, members);
    if (id === null && (!canRunEtcd(node) || hasLeftEtcd(node, summary))) continue;
    const view = buildMemberView(
      id,
      members.find((member) => member.id === id),
      node,
      context,
    );
    // A machine that is listed under two addresses still counts as one member.
    if (!views.has(view.key)) views.set(view.key, view);
  }
  const others = members.filter(({ id }) => !views.has(id));
  return [...views.values(), ...others.map((member) => buildMemberView(member.id, member, null, context))];
}

/** Members whose health is more certain are preferred for cluster-wide queries. */
const memberPreferenceTiers: readonly ((view: EtcdMemberView) => boolean)[] = [
  ({ health }) => health === 'healthy',
  ({ health, status, silentSince }) => health === 'not known' && status !== null && silentSince === null,
  ({ health }) => health === 'not allowed',
];

/**
 * Picks the member for cluster-wide etcd commands and snapshots: `preferred` if it is in the best tier, else that
 * tier's first member, else undefined. Learners are skipped because they may lag far behind.
 */
export function pickMemberToQuery(
  views: readonly EtcdMemberView[],
  preferred: EtcdMemberView | undefined,
): EtcdMemberView | undefined {
  const voters = views.filter(({ address, role }) => address !== null && role !== 'learner');
  const fittest = memberPreferenceTiers.map((isFit) => voters.filter(isFit)).find((fit) => fit.length > 0) ?? [];
  return fittest.find(({ key }) => key === preferred?.key) ?? fittest[0];
}

/** Returns true if the node's etcd has no data and is waiting to join or to be bootstrapped. */
export function isEtcdEmpty(node: NodeRecord): boolean {
  return isEtcdWaitingToJoin(node) && getFreshEtcdStatus(node) === null;
}

/** Returns true if the status cannot be read but the health check, which needs a leader, passes. */
export function isHealthyWithoutStatus(node: NodeRecord): boolean {
  const service = getEtcdService(node);
  return getFreshEtcdStatus(node) === null && service?.state === 'Running' && service.health === 'OK';
}

/** etcd raises CORRUPT with the member id 0 if it cannot tell whose data is wrong (etcdserver/corrupt.go). */
export const isClusterWideAlarm = ({ memberId }: Pick<EtcdAlarm, 'memberId'>): boolean => /^0+$/.test(memberId);

/**
 * Returns which members have the CORRUPT alarm. `all` means every reporting member and the leader, and `unnamed` means
 * that etcd names no member.
 */
export function getCorruptionScope(nodes: readonly NodeRecord[]): 'none' | 'some' | 'all' | 'unnamed' {
  const statuses = nodes.map(getFreshEtcdStatus).filter((status) => status !== null);
  const raised = statuses.flatMap(({ alarms }) => alarms.filter(({ alarm }) => alarm === 'CORRUPT'));
  if (raised.length === 0) return 'none';
  const members = statuses.flatMap(({ memberId, leaderId }) => [memberId, leaderId ?? memberId]);
  if (members.every((id) => raised.some(({ memberId }) => memberId === id))) return 'all';
  return raised.some(isClusterWideAlarm) ? 'unnamed' : 'some';
}

/** Returns true if etcd has a quorum or a member sees a leader. No data is lost then, even if members are unhealthy. */
export const isEtcdAlive = (nodes: readonly NodeRecord[], { quorum }: Pick<EtcdSummary, 'quorum'>): boolean =>
  quorum?.held === true || nodes.some((node) => (getFreshEtcdStatus(node)?.leaderId ?? null) !== null);

/** Returns the responding control planes, and all silent machines that may be control planes. */
export function groupControlPlanes(nodes: readonly NodeRecord[]) {
  const isUp = ({ contact }: NodeRecord): boolean => contact.state === 'answering';
  return {
    responding: nodes.filter((node) => isUp(node) && getNodeRole(node) === 'controlplane'),
    // The role of a machine that was never reached is unknown.
    silent: nodes.filter((node) => !isUp(node) && getNodeRole(node) !== 'worker'),
  };
}

/** If only one control plane is known, there is no other that could join it or still hold old etcd data. */
export function hasSingleControlPlane(nodes: readonly NodeRecord[]): boolean {
  const { responding, silent } = groupControlPlanes(nodes);
  return responding.length + silent.length === 1;
}
