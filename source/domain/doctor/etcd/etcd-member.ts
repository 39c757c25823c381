import type { AdviceStep } from '../../advice/steps.ts';
import { lookWithTalosctl } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastValue, getLoadError, loadingState } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import {
  type EtcdActivityKind,
  getEtcdActivity,
  getEtcdService,
  isEtcdWaitingToJoin,
} from '../../cluster/etcd/activity.ts';
import type { EtcdMemberCondition } from '../../cluster/etcd/etcd.ts';
import { getFreshEtcdStatus } from '../../cluster/etcd/etcd.ts';
import type { EtcdMemberView } from '../../cluster/etcd/etcd-members.ts';
import { etcdNotAllowedMessage, isCorruptEverywhere } from '../../cluster/etcd/etcd-text.ts';
import { getHostname, getNodeRole, isUnresponsive, type NodeRecord, toStepNode } from '../../cluster/nodes/node.ts';
import { isEtcdStartBlocker } from '../causes/dependence.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { Remedy } from '../finding.ts';
import {
  completeFindings,
  createCheck,
  type DoctorCheck,
  type DoctorFinding,
  type FindingDraft,
  type Findings,
} from '../finding.ts';
import { getWaitingServiceRemedy } from '../machine/service-waits.ts';
import { tryAgainRemedy } from '../remedies/error-cures.ts';
import {
  buildAlarmProblem,
  buildUnhealthyProblem,
  type EtcdMemberProblem,
  getAlarmKey,
  learnerKey,
  learnerProblem,
  memberKey,
} from './etcd.ts';
import { findForeignEtcdData, getLeftEtcdRemedy, getWipeInstructions } from './etcd-data.ts';
import { describeDatabaseUse, findEtcdQuota, getNoSpaceRemedy } from './etcd-space.ts';

/** A learner normally catches up within this time. If it takes longer, something prevents it from joining. */
const joinTimeoutMs = 5 * minuteMs;

export const isWithinJoinTimeout = ({ since }: DoctorFinding, now: number): boolean =>
  since == null || now - since <= joinTimeoutMs;

const preparingKinds: readonly EtcdActivityKind[] = ['starting', 'pulling', 'pulling or empty', 'empty', 'rejoining'];

/** Returns when etcd started preparing to join, or null if it is not preparing. */
function getPreparingSince({ node }: DiagnosedNode): number | null {
  const { kind, since } = getEtcdActivity(node);
  return preparingKinds.includes(kind) ? since : null;
}

/** An etcd that has data starts within this time. */
const etcdStartTimeoutMs = 2 * minuteMs;

const getLatestPreparation = (controlPlanes: readonly DiagnosedNode[]): number =>
  Math.max(...controlPlanes.map((diagnosed) => getPreparingSince(diagnosed) ?? 0));

/** Whether every control plane responds, and says that it has no data or has waited for longer than one with data. */
export const isEtcdOverdueEverywhere = (controlPlanes: readonly DiagnosedNode[]): boolean =>
  controlPlanes.every(({ node }) => node.contact.state === 'answering' && isEtcdWaitingToJoin(node)) &&
  (controlPlanes.every(({ node }) => getEtcdActivity(node).kind === 'empty') ||
    controlPlanes.some(({ now }) => now - getLatestPreparation(controlPlanes) > etcdStartTimeoutMs));

/** Reports a cluster in which no control plane has etcd data, so each one waits for the others. */
export function checkBootstrap(diagnosedNodes: readonly DiagnosedNode[]): DoctorCheck {
  const controlPlanes = diagnosedNodes.filter(({ node }) => getNodeRole(node) === 'controlplane');
  const [first] = controlPlanes;
  if (!first) return createCheck('bootstrap', 'service etcd', null, { state: 'not read' });
  const isDue = first.etcd.needsBootstrap === true && isEtcdOverdueEverywhere(controlPlanes);
  const finding: FindingDraft = {
    name: 'bootstrap',
    concerns: controlPlanes.map(({ node }) => node.address),
    severity: 'bad',
    text: withDetails('etcd has not started on any control plane', 'a new cluster waits for its bootstrap'),
    next: 'If the cluster is new, bootstrap etcd once, on one control plane. If it had data before, restore a snapshot instead.',
    steps: [{ action: 'bootstrap', node: toStepNode(first.node) }],
    since: getLatestPreparation(controlPlanes) || null,
  };
  return createCheck('bootstrap', 'service etcd', isDue && finding, { summary: 'done' });
}

/** While etcd cannot start, nothing shows whether it needs a bootstrap, and a second one makes a second cluster. */
export function withoutUntimelyBootstrap(findings: readonly DoctorFinding[]): readonly DoctorFinding[] {
  const blocked = findings.filter(isEtcdStartBlocker).map(({ node }) => node);
  return findings.map((finding) => {
    if (finding.name !== 'bootstrap' || !finding.concerns?.some((address) => blocked.includes(address))) return finding;
    const { steps: _, ...rest } = finding;
    const next = 'etcd needs its image and the time first. Once it has both, run the doctor again.';
    return { ...rest, ...withDetails('etcd has not started on any control plane'), next, since: null };
  });
}

/** From Talos 1.15 on, the attempts are no longer in the kernel log. */
const lookAtJoinAttempts = (node: NodeRecord): AdviceStep =>
  getLastValue(node.etcdMembership ?? loadingState)
    ? lookWithTalosctl(node.address, 'get', 'etcdmembershipstatus')
    : lookWithTalosctl(node.address, 'dmesg');

/**
 * A node that has its data needs its member, and may only wait for etcd's image. One without data replaces the member
 * that has its host name by itself (`addMember` in Talos' services/etcd.go).
 */
function adviseOnOldMember(node: NodeRecord, { id, name }: EtcdMemberCondition): Remedy & Partial<FindingDraft> {
  const text = `its etcd has not started, and the others still list it as member ${id}`;
  const look = lookAtJoinAttempts(node);
  if (name === getHostname(node)) {
    const next =
      'Keep the member, and check what etcd is waiting for: its image, or the other control planes on port 2379. If the machine has lost its data, Talos replaces the member by itself.';
    return { text, next, steps: [look] };
  }
  const next = `Check what etcd is waiting for. If the machine was reset and is no longer called ${name}, remove its old member; it then joins by itself.`;
  return { text, next, steps: [look, { action: 'remove member', memberId: id }] };
}

/** Explains why a control plane without data cannot join. Its etcd has never run, so there is no log. */
function getJoinRemedy(diagnosed: DiagnosedNode): Remedy & Partial<FindingDraft> {
  const { node, member, etcd } = diagnosed;
  const service = getEtcdService(node);
  if (service?.state === 'Waiting' && service.message.includes('etcd spec')) {
    return {
      text: withDetails('its etcd cannot start', 'it is waiting for its address'),
      ...getWaitingServiceRemedy(service, [], toStepNode(node)),
    };
  }
  const all = etcd.list === 'read' ? (etcd.members ?? []) : [];
  const old = all.find(({ id, learner, problem }) => id === member?.id && (learner || problem === 'silent'));
  if (old && etcd.quorum?.held) return adviseOnOldMember(node, old);
  const blockers = all.filter(({ id, healthy, learner }) => id !== member?.id && (learner || !healthy));
  if (blockers.length > 0) {
    return {
      next: `etcd may refuse a new member while another is down or still a learner. Fix ${formatNameList(blockers.map(({ name }) => name))} first; remove a member only if its machine is permanently gone.`,
      concerns: blockers.flatMap(({ address }) => address ?? []),
    };
  }
  return {
    next: 'Check that the node can reach the other control planes on ports 2379 and 2380. Talos reports each attempt to join.',
    steps: [lookAtJoinAttempts(node)],
  };
}

function buildJoinFinding(diagnosed: DiagnosedNode, since: number | null): FindingDraft {
  const { node, now } = diagnosed;
  // A member is a learner from the moment its etcd starts.
  const activity = getEtcdActivity(node);
  const startedAt = since ?? activity.since;
  const isLate = startedAt !== null && now - startedAt > joinTimeoutMs;
  return {
    name: 'etcd-join',
    key: since === null ? learnerKey : memberKey,
    severity: isLate && since !== null ? 'bad' : 'warning',
    text: since === null ? `its etcd member ${learnerProblem.wording}, without a vote` : 'etcd has not joined yet',
    next: isLate
      ? 'Check that this node and the other control planes can reach each other on port 2380.'
      : learnerProblem.next,
    opens: { tab: since === null ? 'etcd' : 'services' },
    since: startedAt,
    ...(activity.joinError && { evidence: [{ label: 'error', text: activity.joinError }] }),
    ...(isLate && since !== null && getJoinRemedy(diagnosed)),
  };
}

export const removedMemberKey = 'etcd:removed';

/** etcd never takes a member back under its old ID. */
function getRemovedMemberRemedy(diagnosed: DiagnosedNode): Remedy {
  const { etcd, node } = diagnosed;
  if (node.facts.services.status !== 'ok') {
    const next = 'Wipe nothing yet: its etcd may only be waiting to join. Check the state of that service.';
    return { next, steps: [lookWithTalosctl(node.address, 'service', 'etcd')] };
  }
  const leftRemedy = getLeftEtcdRemedy(diagnosed);
  if (leftRemedy) return leftRemedy;
  const cause = 'The node cannot join etcd again with its old data.';
  if (!etcd.quorum?.held) return { next: `${cause} Keep that data until the other members have a quorum.` };
  const { what, steps } = getWipeInstructions(diagnosed);
  return { next: `${cause} Wipe ${what}, or switch it off and replace it.`, steps };
}

function describeRemovedMember(diagnosed: DiagnosedNode, { wording }: EtcdMemberProblem): Partial<FindingDraft> {
  const { node, now } = diagnosed;
  return {
    key: removedMemberKey,
    // The list may be older than a member that has only just joined.
    ...(now - (getEtcdService(node)?.changedAt ?? now) > minuteMs && { hasFailed: true }),
    text: wording,
    beginsWithVerb: true,
    ...getRemovedMemberRemedy(diagnosed),
  };
}

function findMemberProblems(
  diagnosed: DiagnosedNode,
  { id, health, reason, alarms, role, silentSince }: EtcdMemberView,
): Findings {
  const { node, etcd } = diagnosed;
  const preparing = getPreparingSince(diagnosed);
  const others = etcd.quorum?.held === false ? (etcd.members ?? []).filter(({ healthy }) => !healthy) : [];
  const toFinding = (
    { wording, brief = wording, ...problem }: EtcdMemberProblem,
    rest: Pick<DoctorFinding, 'key' | 'opens' | 'topic' | 'evidence'>,
  ): FindingDraft => {
    const subject = problem.name === 'etcd-alarm' ? 'etcd' : 'its etcd member';
    return {
      ...problem,
      ...rest,
      severity: 'bad',
      text: { text: `${subject} ${wording}`, short: `${subject} ${brief}` },
    };
  };
  const own = alarms.filter((alarm) => alarm !== 'CORRUPT' || !isCorruptEverywhere(etcd));
  const raised = own.map((alarm) => {
    const problem = buildAlarmProblem(alarm);
    const key = getAlarmKey(alarm);
    if (alarm === 'CORRUPT') return toFinding({ ...problem, steps: getWipeInstructions(diagnosed).steps }, { key });
    if (alarm !== 'NOSPACE') return toFinding(problem, { key });
    const remedy = getNoSpaceRemedy(diagnosed);
    return toFinding(
      { ...problem, ...remedy },
      { key, evidence: describeDatabaseUse(node), topic: { kind: 'etcd space', quotaBytes: findEtcdQuota(diagnosed) } },
    );
  });
  const isListed = etcd.members?.some((member) => member.id === id) ?? true;
  const foreign = isListed ? null : findForeignEtcdData(diagnosed);
  if (foreign) return [raised, foreign];
  if (role === 'learner' || preparing !== null) return [raised, buildJoinFinding(diagnosed, preparing)];
  if (health !== 'unhealthy') return raised;
  // If no member has a leader, the quorum finding already reports it.
  if (getFreshEtcdStatus(node) !== null && etcd.leaderId === null && !etcd.isPending) return raised;
  // After 30 minutes Talos gives up joining.
  if (isEtcdWaitingToJoin(node)) return [raised, { ...buildJoinFinding(diagnosed, 0), since: null }];
  const problem = buildUnhealthyProblem(reason, getFreshEtcdStatus(node) !== null);
  const unhealthy = toFinding(problem, { key: memberKey, opens: { log: 'etcd' } });
  // Talos still reports etcd as healthy, so only our own request was too slow.
  if (getLoadError(node.facts.etcdStatus)?.kind === 'timeout' && getEtcdService(node)?.health === 'OK') {
    const text = 'the request for its etcd status timed out';
    return [
      raised,
      { ...unhealthy, name: 'unknown', severity: 'warning', text, next: tryAgainRemedy, evidenceLogs: [] },
    ];
  }
  const concerns = others.flatMap(({ address }) => address ?? []);
  return [
    raised,
    { ...unhealthy, ...(!isListed && describeRemovedMember(diagnosed, problem)), since: silentSince, concerns },
  ];
}

/** Returns no check for a worker. */
export function checkEtcdMember(diagnosed: DiagnosedNode): readonly DoctorCheck[] {
  const { node, member } = diagnosed;
  if (!member || isUnresponsive(node)) return [];
  const { health, reason } = member;
  const isRead = health === 'healthy' || health === 'unhealthy';
  return [
    createCheck('etcd', 'etcd status', completeFindings(findMemberProblems(diagnosed, member), node.address), {
      state: isRead ? 'read' : health === 'reading' ? 'reading' : 'not read',
      summary: isRead ? 'healthy' : health === 'not known' ? reason : null,
      error: health === 'not allowed' ? { kind: 'permission', message: etcdNotAllowedMessage, hint: null } : null,
    }),
  ];
}
