import { toCanonicalHost } from '../../base/address.ts';
import { type Failure, isClientSideFailure } from '../../base/failure.ts';
import { getLastValue, getLoadError, isNotAllowed, type Loaded } from '../../base/loaded.ts';
import { keepLastByKey } from '../../base/order.ts';
import type { VolumeStatus } from '../nodes/disks.ts';
import {
  type EtcdAlarm,
  type EtcdStatus,
  failureThreshold,
  getHostname,
  getNodeRole,
  isUnresponsive,
  type NodeRecord,
  shutdownStages,
} from '../nodes/node.ts';
import { getEtcdActivity, isEtcdNotRunning } from './activity.ts';
import { awaitingBootstrapMessage, bootstrapHint, isAwaitingBootstrap } from './bootstrap.ts';
import { computeQuorum, type Quorum } from './quorum.ts';
import { isClusterWithoutEtcd, noEtcdFailure } from './without-kubernetes.ts';

/** One row of `talosctl etcd members`. */
export interface EtcdMember {
  /** The ID has sixteen lower-case hexadecimal digits. */
  readonly id: string;
  /** Empty for a member that was added but has not started yet. */
  readonly hostname: string;
  /** The hosts from the member's peer URLs. */
  readonly hosts: readonly string[];
  /** The hosts from the member's client URLs. There are none before its first start. */
  readonly clientHosts: readonly string[];
  readonly learner: boolean;
}

export interface EtcdMemberCondition {
  readonly id: string;
  /** The host name, or the address if another member shares that name, or the ID if there is neither. */
  readonly name: string;
  /** The address of the member's node, as passed to `-n`, or null if no known node runs it. */
  readonly address: string | null;
  readonly learner: boolean;
  readonly healthy: boolean;
  /** A phrase such as "is not responding", or null if the member is healthy. */
  readonly reason: string | null;
  /** The reason as a code, unset if healthy. `leaderless` means that etcd itself reports having no leader. */
  readonly problem?: 'not-started' | 'silent' | 'leaderless' | 'error' | 'electing' | 'lagging';
  /** Its machine responds and its service is up, but its status is late or unreadable. That blocks a plan, and is no outage. */
  readonly isSlow?: true;
  /** It is silent, but its machine responds. */
  readonly isMachineUp?: true;
  /** It only seems to lag, because its status is older than the others. */
  readonly isOutdated?: true;
}

/** The state of etcd as a whole. Counts are null if they could not be read or the role may not read them. */
export interface EtcdSummary {
  /** Null until every member's state is known. */
  readonly members: readonly EtcdMemberCondition[] | null;
  /** The count includes learners. */
  readonly memberCount: number | null;
  readonly learners: number | null;
  readonly healthyVoters: number | null;
  /** The number of voters that respond in time. It is undefined until known. */
  readonly readVoters?: number;
  readonly quorum: Quorum | null;
  readonly alarms: readonly EtcdAlarm[] | null;
  readonly leaderId: string | null;
  /** True if the talosconfig's role may not read the status (os:reader before Talos 1.10.1). */
  readonly notAllowed: boolean;
  /** The reason why etcd could not be read, if it should have been readable. */
  readonly error: Failure | null;
  /** Set if `members` is null because a read failed, even if other members have reported. */
  readonly unread?: Failure;
  /** Set if etcd has started on no control plane, as in a new cluster. */
  readonly needsBootstrap?: true;
  /** Set if the cluster is configured without etcd. */
  readonly isAbsent?: true;
  /** True while a control plane may still report its first status. */
  readonly isPending: boolean;
  /**
   * The member list is `loading` only while a control plane may still return it. Without the list, `members` has only
   * those that report themselves, and there may be more voters.
   */
  readonly list: 'read' | 'loading' | 'failed';
}

/** From Talos 1.14 on, etcd can have a partition of its own. */
export const hasEtcdPartition = (volumes: readonly VolumeStatus[]): boolean =>
  volumes.some(({ name, path }) => name === 'ETCD' && path !== null);

/**
 * Returns the talosctl arguments that wipe etcd's data but keep the machine config. Without an ETCD partition, they
 * wipe all of EPHEMERAL.
 */
export const buildEtcdWipeArgs = (hasPartition: boolean): readonly string[] => [
  ...['reset', '--graceful=false', '--reboot'],
  `--system-labels-to-wipe=${hasPartition ? 'ETCD' : 'EPHEMERAL'}`,
];

/** `isCopy` means that the file was copied from a disk and has no checksum. */
export interface SnapshotToRestore {
  readonly file: string;
  readonly isCopy: boolean;
}

export const buildEtcdRestoreArgs = ({ file, isCopy }: SnapshotToRestore): readonly string[] => [
  ...['bootstrap', `--recover-from=${file}`],
  ...(isCopy ? ['--recover-skip-hash-check'] : []),
];

/** A member is in sync if its applied index is this close to the highest (docs/dev/talos.md, "Quorum"). */
export const maxRaftLagEntries = 1000;

/** Takes the ID from the node's own report, or else from the member with the node's address or name. */
export function findEtcdMemberId(node: NodeRecord, members: readonly EtcdMember[] | null): string | null {
  const own = getLastValue(node.facts.etcdMemberId) ?? getLastValue(node.facts.etcdStatus)?.memberId;
  if (own) return own;
  const hostname = getLastValue(node.facts.hostname) ?? node.announced.hostname;
  const addresses = [toCanonicalHost(node.address), ...node.announced.addresses];
  const byAddress = members?.find(({ hosts }) => hosts.some((host) => addresses.includes(toCanonicalHost(host))));
  if (byAddress) return byAddress.id;
  // If the node's addresses are known but match no member, a member with its name is a replacement machine.
  if (node.announced.addresses.length > 0) return null;
  const byName = (members ?? []).filter((member) => hostname !== null && member.hostname === hostname);
  return byName.length === 1 ? (byName[0]?.id ?? null) : null;
}

/** Returns the host name, or the address if another member shares it, or null if the member has not started. */
export function getEtcdMemberName(member: EtcdMember, members: readonly EtcdMember[]): string | null {
  if (member.hostname === '') return null;
  const isShared = members.some(({ id, hostname }) => id !== member.id && hostname === member.hostname);
  return isShared ? (member.hosts[0] ?? member.id) : member.hostname;
}

/** On a machine that is going down, the first sign is enough. A read of etcd would take half a minute to fail. */
function hasEtcdGoneDown(node: NodeRecord): boolean {
  if (node.isTakenDown) return true;
  if (!shutdownStages.includes(getLastValue(node.facts.machineStatus)?.stage ?? '')) return false;
  return node.contact.failures > 0 || getEtcdActivity(node).kind === 'stopped';
}

/** Returns the etcd status if the node responds, the last read succeeded, and etcd has not gone down since. */
export function getFreshEtcdStatus(node: NodeRecord): EtcdStatus | null {
  const loaded = node.facts.etcdStatus;
  return loaded.status === 'ok' && node.contact.failures < failureThreshold && !hasEtcdGoneDown(node)
    ? loaded.value
    : null;
}

/** Returns true for a responding node that is, or may be, a control plane. */
function canReportStatus(node: NodeRecord): boolean {
  const role = getNodeRole(node);
  const mayRunEtcd = role === 'controlplane' || (role === null && node.facts.machineType.status === 'loading');
  return mayRunEtcd && node.contact.failures < failureThreshold;
}

function isAwaitingFirstStatus(node: NodeRecord): boolean {
  return canReportStatus(node) && node.facts.etcdStatus.status === 'loading';
}

/** The list counts as failed once no node is left that could return it. */
function getMemberListState(nodes: readonly NodeRecord[], listed: Loaded<readonly EtcdMember[]>): EtcdSummary['list'] {
  if (getLastValue(listed)) return 'read';
  return listed.status === 'loading' && nodes.some(canReportStatus) ? 'loading' : 'failed';
}

/** If the role may not read a node's status, its member is neither healthy nor lost. */
function isStatusForbidden(node: NodeRecord): boolean {
  return getFreshEtcdStatus(node) === null && isNotAllowed(node.facts.etcdStatus);
}

const hasStatusTimedOut = ({ facts }: NodeRecord): boolean => getLoadError(facts.etcdStatus)?.kind === 'timeout';

export const isStatusUnreadable = ({ facts }: NodeRecord): boolean => getLoadError(facts.etcdStatus)?.kind === 'parse';

/** E.g. our certificate has expired, which says nothing about the member. */
const hasFailedOnOurSide = ({ facts, contact }: NodeRecord): boolean =>
  [getLoadError(facts.etcdStatus), contact.error].some((error) => error !== null && isClientSideFailure(error));

const isMemberSlow = (node: NodeRecord): boolean =>
  (hasStatusTimedOut(node) || isStatusUnreadable(node)) &&
  !hasEtcdGoneDown(node) &&
  !isUnresponsive(node) &&
  !isEtcdNotRunning(node) &&
  getLastValue(node.facts.services)?.find(({ id }) => id === 'etcd')?.health !== 'Fail';

function findMemberProblem(
  member: EtcdMember,
  status: EtcdStatus | null,
  highest: RaftProgress,
): Pick<EtcdMemberCondition, 'problem' | 'reason'> {
  if (!status && member.hostname === '') return { problem: 'not-started', reason: 'has not started' };
  if (!status) return { problem: 'silent', reason: 'is not responding' };
  const [error] = status.errors;
  // etcd's message is "etcdserver: no leader".
  if (error) return { problem: error.includes('no leader') ? 'leaderless' : 'error', reason: error };
  if (status.leaderId === null) return { problem: 'electing', reason: 'sees no leader' };
  if (status.raftTerm !== highest.term || highest.index - status.raftAppliedIndex > maxRaftLagEntries) {
    return { problem: 'lagging', reason: 'lags behind' };
  }
  return { reason: null };
}

interface RaftProgress {
  readonly index: number;
  readonly term: number;
}

function getHighestProgress(statuses: readonly EtcdStatus[]): RaftProgress {
  return {
    index: Math.max(0, ...statuses.map((status) => status.raftAppliedIndex)),
    term: Math.max(0, ...statuses.map((status) => status.raftTerm)),
  };
}

/** Returns the node's member ID, or its address if the ID is unknown. */
const getMemberKey = (node: NodeRecord, listed: readonly EtcdMember[] | null): string =>
  findEtcdMemberId(node, listed) ?? node.address;

/**
 * Returns the member list. If it cannot be read, it is built from the members' own reports, but only if every control
 * plane reported, since a missing member would understate the quorum. Without a leader, etcd never lists its members,
 * so silent control planes then count as members too.
 */
function resolveMembers(
  listed: readonly EtcdMember[] | null,
  nodes: readonly NodeRecord[],
): readonly EtcdMember[] | null {
  if (listed) return listed;
  const statuses = nodes.map(getFreshEtcdStatus).filter((status) => status !== null);
  const isLeaderless = statuses.length > 0 && findLeaderId(statuses) === null;
  const members = new Map<string, EtcdMember>();
  for (const node of nodes.filter((candidate) => getNodeRole(candidate) !== 'worker')) {
    const status = getFreshEtcdStatus(node);
    if (!status && !isLeaderless) return null;
    if (!status && getNodeRole(node) === null) continue;
    const id = getMemberKey(node, null);
    // A machine that is listed under two addresses still counts as one member.
    if (!members.has(id)) {
      members.set(id, {
        id,
        hostname: getHostname(node) ?? id,
        hosts: [],
        clientHosts: [],
        learner: status?.learner ?? false,
      });
    }
  }
  return members.size > 0 ? [...members.values()] : null;
}

/** A member may still be healthy if the jump host or our link was lost when it was last asked. */
function getLinkFailure(node: NodeRecord | undefined): Failure | null {
  if (!node) return null;
  const { error, isCutOff } = node.contact;
  if (isUnresponsive(node)) return isCutOff || error?.kind === 'jump-host' ? error : null;
  const statusError = getLoadError(node.facts.etcdStatus);
  return statusError?.kind === 'endpoint' || statusError?.kind === 'jump-host' ? statusError : null;
}

const getStatusReadTime = (node?: NodeRecord): number =>
  node?.facts.etcdStatus.status === 'ok' ? node.facts.etcdStatus.at : 0;

/**
 * The nodes are asked one after the other, so when our certificate expires, some still have a status from before. If a
 * member has been read since, the certificate is the node's own.
 */
function findOwnExpiry(nodes: readonly NodeRecord[], latestRead: number): Failure | null {
  for (const { contact, facts } of nodes) {
    const error = contact.error ?? getLoadError(facts.etcdStatus);
    if (error?.kind !== 'certificate-expired') continue;
    const failedAt = contact.since ?? (facts.etcdStatus.status === 'loading' ? 0 : facts.etcdStatus.at);
    if (failedAt >= latestRead) return error;
  }
  return null;
}

const noControlPlaneFailure: Failure = { kind: 'other', message: 'no control plane is known', hint: null };

/** A node whose role could not be read may run etcd too. A refusal by role is reported as `notAllowed`. */
function findUnreadMember(nodes: readonly NodeRecord[]): Failure | null {
  const candidates = nodes.filter((node) => getNodeRole(node) !== 'worker');
  // With `--nodes`, the control planes may be left out on purpose.
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  if (candidates.length === 0) return isChosen ? null : noControlPlaneFailure;
  const errors = candidates.map((node) => getLoadError(node.facts[getNodeRole(node) ? 'etcdStatus' : 'machineType']));
  return errors.find((error) => error !== null && error.kind !== 'permission') ?? null;
}

export function summarizeEtcd(
  nodes: readonly NodeRecord[],
  listed: Loaded<readonly EtcdMember[]>,
  discovered: Parameters<typeof isAwaitingBootstrap>[1] = [],
): EtcdSummary {
  const needsBootstrap = isAwaitingBootstrap(nodes, discovered);
  const list = getLastValue(listed);
  const nodesByMember = new Map(nodes.map((node) => [getMemberKey(node, list), node]));
  const statuses = nodes.map(getFreshEtcdStatus).filter((status) => status !== null);
  const members = resolveMembers(list, nodes);
  const notAllowed = nodes.some(isStatusForbidden);
  const unknown: EtcdSummary = {
    members: null,
    memberCount: members?.length ?? null,
    learners: members?.filter((member) => member.learner).length ?? null,
    healthyVoters: null,
    quorum: null,
    alarms: null,
    leaderId: findLeaderId(statuses) ?? findLastKnownLeader(nodes, statuses),
    notAllowed,
    error: notAllowed || statuses.length > 0 ? null : findStatusError(nodes, needsBootstrap),
    ...(needsBootstrap && { needsBootstrap }),
    isPending: nodes.some(isAwaitingFirstStatus),
    list: getMemberListState(nodes, listed),
  };
  if (isClusterWithoutEtcd(nodes)) return { ...unknown, error: noEtcdFailure, isAbsent: true };
  // A member has no known node only if the user named the nodes and left that one out.
  const isPartial = members?.some((member) => !nodesByMember.has(member.id)) ?? true;
  // If no member reports at all, it is unknown whether etcd has lost its quorum.
  if (!members || notAllowed || unknown.isPending || isPartial || statuses.length === 0) {
    const unread = findUnreadMember(nodes);
    return { ...unknown, ...(unread && { unread }) };
  }
  const latestRead = Math.max(...nodes.map(getStatusReadTime));
  const linkFailures = members.map(({ id }) => getLinkFailure(nodesByMember.get(id)));
  const cutOff = [...linkFailures, findOwnExpiry(nodes, latestRead)].find(Boolean);
  if (cutOff) return { ...unknown, error: cutOff };

  const highest = getHighestProgress(statuses);
  const conditions = members.map((member): EtcdMemberCondition => {
    const status = statuses.find(({ memberId }) => memberId === member.id) ?? null;
    const node = nodesByMember.get(member.id);
    const diagnosis = findMemberProblem(member, status, highest);
    return {
      id: member.id,
      name: getEtcdMemberName(member, members) ?? (node && getLastValue(node.facts.hostname)) ?? member.id,
      address: node?.address ?? null,
      learner: status?.learner ?? member.learner,
      healthy: diagnosis.reason === null,
      ...diagnosis,
      ...(diagnosis.problem === 'silent' && node?.contact.state === 'answering' && { isMachineUp: true }),
      ...(diagnosis.problem === 'lagging' &&
        getStatusReadTime(node) < latestRead && { reason: 'has an outdated status', isOutdated: true }),
      ...(node &&
        isMemberSlow(node) && {
          reason: isStatusUnreadable(node) ? 'has a status that cannot be read' : 'is slow to respond',
          isSlow: true,
        }),
    };
  });
  const voters = conditions.filter((member) => !member.learner);
  const healthyVoters = voters.filter((member) => member.healthy).length;
  const quorum = computeQuorum(voters.length, healthyVoters);
  const readVoters = voters
    .filter(({ isOutdated }) => !isOutdated)
    .flatMap(({ id }) => nodesByMember.get(id) ?? [])
    .filter(
      (node) =>
        !isUnresponsive(node) && !hasStatusTimedOut(node) && !isStatusUnreadable(node) && !hasFailedOnOurSide(node),
    ).length;
  const isAwaitingStatus = healthyVoters + voters.filter(({ isOutdated }) => isOutdated).length >= quorum.needed;
  // A leader implies a quorum, so the other members are merely unreachable from here, or unread since the election.
  const hasLeader = hasCurrentLeader(nodes) && (readVoters < quorum.needed || isAwaitingStatus);
  return {
    ...unknown,
    members: conditions,
    learners: conditions.length - voters.length,
    healthyVoters,
    readVoters,
    quorum: { ...quorum, held: quorum.held || hasLeader },
    alarms: listDistinctAlarms(statuses),
    error: null,
  };
}

/** Whether a member has reported a leader since the others were found to be down. A timeout or a failure on our side is no such finding. */
function hasCurrentLeader(nodes: readonly NodeRecord[]): boolean {
  const silentSince = nodes
    .filter(({ contact, facts }) => contact.failures > 0 && getLastValue(facts.machineStatus) !== null)
    .filter((node) => node.contact.error?.kind !== 'timeout' && !hasFailedOnOurSide(node))
    .map(({ contact }) => contact.since ?? 0);
  const from = Math.max(0, ...silentSince);
  return nodes.some((node) => {
    const { etcdStatus } = node.facts;
    const isNew = etcdStatus.status === 'ok' && etcdStatus.at > from;
    return isNew && (getFreshEtcdStatus(node)?.leaderId ?? null) !== null;
  });
}

/**
 * Returns e.g. "only 1 of 3 etcd members could be read" if too few respond to assess the others, or else null. etcd
 * still has its quorum in that case, because the responding members see a leader.
 */
export function describeTooFewRead({ members, quorum, readVoters }: EtcdSummary): string | null {
  if (!members || !quorum?.held || readVoters === undefined || readVoters >= quorum.needed) return null;
  const voters = members.filter(({ learner }) => !learner).length;
  return `only ${readVoters} of ${voters} etcd members could be read`;
}

/** Prefers the etcd error of a responding control plane to the connection error of a silent one. */
function findStatusError(nodes: readonly NodeRecord[], needsBootstrap: boolean): Failure | null {
  if (needsBootstrap) {
    return { kind: 'unavailable', message: awaitingBootstrapMessage, hint: bootstrapHint };
  }
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane');
  const refused = controlPlanes.map((node) => (node.contact.failures > 0 ? null : getLoadError(node.facts.etcdStatus)));
  const silent = controlPlanes.map(({ contact }) => (contact.failures >= failureThreshold ? contact.error : null));
  return [...refused, ...silent].find((error) => error !== null) ?? null;
}

/** Returns the leader that most of the statuses name. */
function findLeaderId(statuses: readonly EtcdStatus[]): string | null {
  const votes = new Map<string, number>();
  for (const { leaderId } of statuses) {
    if (leaderId) votes.set(leaderId, (votes.get(leaderId) ?? 0) + 1);
  }
  return [...votes].sort((a, b) => b[1] - a[1])[0]?.[0] ?? null;
}

/**
 * Returns the last known leader, but only if no member has a fresh status and the last statuses agree. One of them must
 * come from a member other than the leader, unless there is only one member.
 */
function findLastKnownLeader(nodes: readonly NodeRecord[], fresh: readonly EtcdStatus[]): string | null {
  if (fresh.length > 0) return null;
  const last = nodes.map(({ facts }) => getLastValue(facts.etcdStatus)).filter((status) => status !== null);
  const latest = last.filter(({ raftTerm }) => raftTerm === getHighestProgress(last).term);
  const [first] = latest;
  if (!first?.leaderId || !latest.every(({ leaderId }) => leaderId === first.leaderId)) return null;
  return latest.length > 1 || last.length === 1 ? first.leaderId : null;
}

export const isEtcdFull = ({ alarms }: EtcdSummary): boolean =>
  alarms?.some(({ alarm }) => alarm === 'NOSPACE') ?? false;

/** Every member reports all alarms it knows, so count each alarm once. */
function listDistinctAlarms(statuses: readonly EtcdStatus[]): readonly EtcdAlarm[] {
  const all = statuses.flatMap((status) => status.alarms);
  return keepLastByKey(all, (alarm) => `${alarm.memberId} ${alarm.alarm}`);
}
