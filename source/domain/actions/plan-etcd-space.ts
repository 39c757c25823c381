import { formatBytes } from '../base/bytes.ts';
import { getLastValue } from '../base/loaded.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { isClusterWideAlarm } from '../cluster/etcd/etcd-members.ts';
import { formatAlarmTarget, unnamedCorruptionRemedy } from '../cluster/etcd/etcd-text.ts';
import { type EtcdAlarm, type EtcdStatus, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findLeaderAddress, findNodeMemberId } from '../cluster/nodes/node-facts.ts';
import { findNoSpaceStep } from '../doctor/etcd/etcd-space.ts';
import { getTopic, hasTopic } from '../doctor/finding.ts';
import { namePlaceOnNode } from '../preflight/advised-place.ts';
import type { PlanInput } from '../preflight/plan.ts';
import {
  buildNodeCommand,
  checkNodeEtcdMember,
  describeMemberConditions,
  findPermissionBlockers,
  getKnownEtcdMembers,
  getStepConfirmationWord,
  planTalosctlStep,
} from './plan-helpers.ts';
import type { ActionStep } from './types.ts';

/* Plans the actions that free space in etcd: defragmenting, and disarming the alarm afterwards. */

/** If more than this share of the database is in use, defragmenting frees little. */
const mostlyUsedRatio = 0.9;

/** Returns the size of the database and of its used part in bytes, or null if they are unknown. */
function getDatabaseUsage(status: EtcdStatus | null): { readonly db: number; readonly inUse: number } | null {
  const db = status?.dbBytes ?? null;
  const inUse = status?.inUseBytes ?? null;
  return db === null || inUse === null || db <= 0 ? null : { db, inUse: Math.min(db, inUse) };
}

function isDatabaseMostlyUsed({ db, inUse }: { readonly db: number; readonly inUse: number }): boolean {
  return inUse >= mostlyUsedRatio * db;
}

function describeSpaceToFree(status: EtcdStatus | null): string {
  const usage = getDatabaseUsage(status);
  if (usage === null) return 'The size of its database is unknown, and so is the space this would free.';
  const { db, inUse } = usage;
  const share = Math.round((inUse / db) * 100);
  return `Its database is ${formatBytes(db)}, with ${formatBytes(inUse)} (${share} %) in use; this would free about ${formatBytes(db - inUse)}.`;
}

function listDefragmentWarnings(input: PlanInput, node: NodeRecord, status: EtcdStatus | null): readonly string[] {
  const membership = getKnownEtcdMembers(input);
  const voters = 'problem' in membership ? 0 : membership.voters.length;
  const usage = getDatabaseUsage(status);
  const isLeader = findLeaderAddress(input.nodes, input.etcd) === node.address;
  return [
    ...(voters === 1 ? [`${nodeName(node)} is the only member, so etcd and Kubernetes stop until it is done`] : []),
    ...(voters === 2 ? ['etcd has two members, so it stops until this is done'] : []),
    ...(isLeader && voters > 1 ? [`${nodeName(node)} is the etcd leader; another member may be elected`] : []),
    ...(usage !== null && isDatabaseMostlyUsed(usage)
      ? ['almost all of the database is in use, so this frees little space']
      : []),
  ];
}

/** All other voters must be healthy, because defragmenting makes this member unavailable. etcd refuses learners. */
function findDefragmentBlockers(input: PlanInput, memberId: string | null, name: string): readonly string[] {
  const membership = getKnownEtcdMembers(input);
  if ('problem' in membership) return [];
  const own = membership.members.filter(({ id, healthy }) => id === memberId && !healthy);
  const isLearner = membership.members.some(({ id, learner }) => id === memberId && learner);
  if (isLearner) return [`${name} is a learner, which etcd refuses to defragment; wait until it votes`];
  const others = membership.voters.filter(({ id, healthy }) => id !== memberId && !healthy);
  return [
    ...(own.length > 0 ? [`the etcd member of ${describeMemberConditions(own)}; check its log first`] : []),
    ...(others.length > 0
      ? [
          `while ${name} is unavailable, every other voting member must be healthy: ${describeMemberConditions(others)}; get them healthy first`,
        ]
      : []),
  ];
}

function planMemberDefragment(input: PlanInput, address: string): ActionStep {
  return planTalosctlStep(input, 'defragment', 'etcd on', address, (node, name) => {
    const { own, blocked } = checkNodeEtcdMember(input, node);
    const status = own?.status ?? null;
    const goal = `etcd on ${name} rewrites its database without unused space.`;
    const outage = 'The member is unavailable for seconds, or for minutes if its database is large.';
    return {
      command: buildNodeCommand(input, node, ['etcd', 'defrag']),
      does: [goal, describeSpaceToFree(status), outage],
      goal,
      outage,
      blocked: [
        ...findPermissionBlockers(input, 'etcd defragment'),
        ...blocked,
        ...findDefragmentBlockers(input, own?.member.id ?? null, name),
      ],
      warnings: listDefragmentWarnings(input, node, status),
      word: getStepConfirmationWord(input, node),
    };
  });
}

/** Plans one step per member in the given order. The leader goes last, as each leader change costs an election. */
export function planDefragment(input: PlanInput, addresses: readonly string[]): readonly ActionStep[] {
  const leader = findLeaderAddress(input.nodes, input.etcd);
  const each = [...new Set(addresses)];
  const ordered = [
    ...each.filter((nodeAddress) => nodeAddress !== leader),
    ...each.filter((nodeAddress) => nodeAddress === leader),
  ];
  return ordered.map((address) => planMemberDefragment(input, address));
}

const getMemberName = ({ members }: EtcdSummary, id: string): string =>
  members?.find((member) => member.id === id)?.name ?? id;

/** Returns null if the database has room again, so that the alarm stays off. */
function findNoSpaceWarning(input: PlanInput, { memberId }: EtcdAlarm): string | null {
  const name = getMemberName(input.etcd, memberId);
  const node = input.nodes.find((record) => findNodeMemberId(record, input.etcd) === memberId);
  const status = node ? getLastValue(node.facts.etcdStatus) : null;
  const alarm = input.problems?.find((problem) => problem.node === node?.address && hasTopic(problem, 'etcd space'));
  const quotaBytes = getTopic(alarm, 'etcd space')?.quotaBytes ?? null;
  const step = findNoSpaceStep(status, quotaBytes);
  if (step === 'disarm') return null;
  const usage = getDatabaseUsage(status);
  if (input.etcd.members?.some(({ id, learner }) => id === memberId && learner)) {
    return `${name} is a learner and cannot be defragmented; if the alarm comes back, reset its node so that it joins again`;
  }
  const first = 'defragment first';
  if (usage === null) {
    return `${name} ran out of space; its current size is unknown; ${first}, or the alarm comes back`;
  }
  const size = `${formatBytes(usage.db)}, with ${formatBytes(usage.inUse)} in use`;
  return step === null
    ? `the database of ${name} is ${size}; the alarm comes back unless you have deleted data and defragmented, or raised the quota (quota-backend-bytes in ${namePlaceOnNode(input, node?.address, 'etcdFlags')})`
    : `the database of ${name} is ${size}; ${first}, or the alarm comes back`;
}

function findDisarmBlockers(etcd: EtcdSummary): readonly string[] {
  const { alarms } = etcd;
  if (alarms === null) return ['etcd alarms unknown; the status of every member is needed first'];
  if (alarms.length === 0) return ['etcd has no alarms'];
  return alarms
    .filter(({ alarm }) => alarm === 'CORRUPT')
    .filter(({ memberId }) => etcd.members?.some(({ id }) => id === memberId))
    .map(
      ({ memberId }) =>
        `the data of ${getMemberName(etcd, memberId)} differs from the other members (CORRUPT); replace that member first`,
    );
}

export function planDisarmAlarms(input: PlanInput, address: string): ActionStep {
  return planTalosctlStep(input, 'disarm', 'etcd alarms, through', address, (node) => {
    const { etcd } = input;
    const alarms = etcd.alarms ?? [];
    const alarmTexts = alarms.map(
      (alarm) => `${alarm.alarm} ${formatAlarmTarget(alarm, getMemberName(etcd, alarm.memberId))}`,
    );
    return {
      command: buildNodeCommand(input, node, ['etcd', 'alarm', 'disarm']),
      does: [
        `Clears all etcd alarms${alarmTexts.length === 0 ? '' : `: ${alarmTexts.join(', ')}`}.`,
        'After that, etcd accepts writes again. This does not fix what caused the alarm.',
      ],
      blocked: [
        ...findPermissionBlockers(input, 'etcd disarm'),
        ...checkNodeEtcdMember(input, node).blocked,
        ...findDisarmBlockers(etcd),
      ],
      warnings: alarms.flatMap((alarm) => {
        if (alarm.alarm === 'NOSPACE') return findNoSpaceWarning(input, alarm) ?? [];
        // A cluster-wide CORRUPT alarm outlasts the replacement of the damaged member, so it is a warning, not a blocker.
        return alarm.alarm === 'CORRUPT' && isClusterWideAlarm(alarm) ? [unnamedCorruptionRemedy] : [];
      }),
      word: getStepConfirmationWord(input, node),
    };
  });
}
