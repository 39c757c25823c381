import type { Answer } from '../../base/frame.ts';
import type { Sentence } from '../../base/sentence.ts';
import { withDetails } from '../../base/sentence.ts';
import type { EtcdAlarm } from '../nodes/node.ts';
import { describeTooFewRead, type EtcdSummary } from './etcd.ts';
import { describeEtcdDoubt, type EtcdDoubt } from './etcd-doubt.ts';
import { isClusterWideAlarm } from './etcd-members.ts';

export const describeSpare = (count: number): string => (count === 0 ? 'none to spare' : `can lose ${count}`);

/** Returns e.g. "3 of 3 members healthy, can lose 1". */
export function describeEtcd(etcd: EtcdSummary, doubt: EtcdDoubt | null = null): Answer {
  const { members, quorum, healthyVoters, alarms, learners } = etcd;
  if (etcd.notAllowed) return { text: 'not allowed to read its status', mood: 'unknown' };
  if (members === null || quorum === null) {
    return {
      text: etcd.isPending ? 'waiting for the control planes' : explainMissingStatus(etcd),
      mood: 'unknown',
    };
  }
  const voters = members.length - (learners ?? 0);
  const learnersText = learners ? ` + ${learners} learner${learners === 1 ? '' : 's'}` : '';
  const lostQuorum = describeLostQuorum(etcd);
  if (lostQuorum !== null) return { text: `no quorum: ${lostQuorum}`, mood: 'failure' };
  const few = describeTooFewRead(etcd);
  if (few !== null) return { text: few, mood: 'warning' };
  const healthy = `${healthyVoters} of ${voters} member${voters === 1 ? '' : 's'} healthy${learnersText}`;
  if (doubt) return { text: `${healthy}, ${describeEtcdDoubt(doubt)}`, mood: 'warning' };
  // A learner causes a warning, because it is either waiting to be promoted or stuck.
  const isFine = members.every(({ healthy: well, learner }) => well && !learner) && alarms?.length === 0;
  return {
    text: `${healthy}, ${describeSpare(quorum.tolerates)}`,
    mood: isFine ? 'done' : 'warning',
  };
}

/**
 * Counts the members, or returns null unless the quorum is lost. Without a leader no member is healthy, so the running
 * members are counted instead.
 */
export function describeLostQuorum({ members, quorum, learners, healthyVoters, list }: EtcdSummary): string | null {
  if (members === null || quorum === null || quorum.held) return null;
  const voters = members.length - (learners ?? 0);
  const { needed } = quorum;
  const leaderless = members.filter(
    ({ learner, problem }) => !learner && (problem === 'leaderless' || problem === 'electing'),
  ).length;
  if (leaderless === 0 || healthyVoters !== 0) return `${healthyVoters} of ${voters} healthy, ${needed} needed`;
  // Without the member list there is no total to show, as the known control planes may not match the members.
  if (list !== 'read') return `${leaderless} running without a leader, member list unknown`;
  return `${leaderless} of ${voters} running, ${leaderless < needed ? `${needed} needed` : 'but no leader'}`;
}

function explainMissingStatus({ error, memberCount, isAbsent }: EtcdSummary): string {
  if (isAbsent) return 'not configured';
  if (error) return `no member reports its status: ${error.message}`;
  return memberCount === null ? 'unknown' : 'the status of some members is unknown';
}

/** Up to Talos 1.9.5, and in 1.10.0, os:reader may not read the status (docs/dev/talos.md, "Reading"). */
export const etcdNotAllowedMessage =
  'The role of this talosconfig cannot read the etcd status: Talos up to 1.9.5, and 1.10.0, requires os:operator or os:admin. Only the member list is known.';

/** Returns e.g. "on intel". `name` is the name of the alarm's member, if that member is listed. */
export const formatAlarmTarget = (alarm: EtcdAlarm, name = alarm.memberId): string =>
  isClusterWideAlarm(alarm) ? 'on the whole cluster' : `on ${name}`;

/** This is for a CORRUPT alarm that names no member. */
export const unnamedCorruptionRemedy =
  'etcd cannot tell whose data is wrong. Start every member that is off, and compare their hashes in the leader’s etcd log. If only one member differs, remove it, wipe its etcd data and disarm the alarm. Otherwise, restore a snapshot from before the damage.';

/** If every member is corrupt, none can give the others good data. */
export const isCorruptEverywhere = ({ members, alarms }: EtcdSummary): boolean =>
  members?.every(({ id }) => alarms?.some(({ alarm, memberId }) => alarm === 'CORRUPT' && memberId === id)) ?? false;

export const allCorruptRemedy =
  'No member is known to have intact data, so do not reset one to make it join again. Restore a snapshot from before the alarm.';

/** Explains an alarm and how to fix it, following "Maintenance" in etcd's operations guide. */
export function getAlarmRemedy(alarm: string, hasMember = true): string {
  if (alarm === 'NOSPACE') {
    return 'Defragment every member. Then disarm the alarm, so that writes resume.';
  }
  if (alarm === 'CORRUPT') {
    if (!hasMember) return unnamedCorruptionRemedy;
    return 'The data of this member differs from that of the others. Take a snapshot from a healthy member. Then wipe this member’s etcd data, with the local volumes on that partition, so that it joins again, and disarm the alarm.';
  }
  return 'etcd keeps the alarm until you disarm it; the etcd log has more.';
}

/** Works like `getAlarmRemedy`, but also considers the alarms of the other members. */
export const getClusterAlarmRemedy = (raised: EtcdAlarm, etcd: EtcdSummary): string =>
  raised.alarm === 'CORRUPT' && isCorruptEverywhere(etcd)
    ? allCorruptRemedy
    : getAlarmRemedy(raised.alarm, !isClusterWideAlarm(raised));

/** Returns true if the user named only some nodes and there are etcd members on others. */
function isPartlyRead(etcd: EtcdSummary): boolean {
  const { members, memberCount, notAllowed, isPending, error } = etcd;
  return members === null && memberCount !== null && !notAllowed && !isPending && error === null;
}

export function describeUnknownEtcd(etcd: EtcdSummary): Sentence {
  const { notAllowed, isPending, error } = etcd;
  if (notAllowed) return withDetails('this talosconfig is not allowed to read the etcd status');
  if (isPending) return withDetails('still reading the etcd status');
  const partly = isPartlyRead(etcd) ? 'not every member is on a known node' : null;
  return withDetails('the etcd status is unknown', (error ?? etcd.unread)?.message ?? partly);
}

export const noMemberListMessage = 'the etcd member list is unknown, so there may be more voting members';

export const catchUpRemedy = 'Wait until the member catches up; if it does not, check its disk and network.';
