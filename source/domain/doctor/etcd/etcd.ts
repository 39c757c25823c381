import { lookWithTalosTui } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import type { Failure } from '../../base/failure.ts';
import { withDetails } from '../../base/sentence.ts';
import { describeTooFewRead, type EtcdMemberCondition, type EtcdSummary } from '../../cluster/etcd/etcd.ts';
import {
  allCorruptRemedy,
  catchUpRemedy,
  describeEtcd,
  describeLostQuorum,
  describeUnknownEtcd,
  formatAlarmTarget,
  getAlarmRemedy,
  getClusterAlarmRemedy,
  isCorruptEverywhere,
  noMemberListMessage,
} from '../../cluster/etcd/etcd-text.ts';
import { createHealthReason, type HealthReason } from '../../cluster/status/health.ts';
import {
  buildCheckIfFound,
  createCheck,
  type DoctorCheck,
  type DoctorFinding,
  type FindingDraft,
  type Remedy,
} from '../finding.ts';

/** Returns the reason why etcd cannot be assessed yet, or null if it can. */
export function explainUnknownEtcdState(etcd: EtcdSummary): Failure | null {
  const { members, list, notAllowed, error } = etcd;
  const toFailure = (message: string, hint: string | null): Failure => ({
    kind: notAllowed ? 'permission' : 'other',
    message,
    hint,
  });
  if (notAllowed) return toFailure(describeUnknownEtcd(etcd).text, 'use a talosconfig with the role os:admin');
  if (error) return toFailure(describeUnknownEtcd(etcd).text, error.hint);
  if (members === null) {
    return toFailure(
      describeUnknownEtcd(etcd).text,
      'list every control plane with -n, or omit -n; if the machine of one is permanently gone, replace it',
    );
  }
  if (list !== 'read') return toFailure(noMemberListMessage, 'check that the control planes respond, and try again');
  const few = describeTooFewRead(etcd);
  return few === null ? null : toFailure(few, 'make every control plane respond first');
}

export interface EtcdMemberProblem extends Pick<DoctorFinding, 'name' | 'next' | 'steps'> {
  readonly name: 'etcd-alarm' | 'etcd-join' | 'etcd-member';
  /** This text follows the member's name, e.g. "is not responding". For an alarm it is e.g. "alarm NOSPACE". */
  readonly wording: string;
  /** The first link of etcd's chain of errors. */
  readonly brief?: string;
}

export const buildAlarmProblem = (alarm: string): EtcdMemberProblem => ({
  name: 'etcd-alarm',
  wording: `alarm ${alarm}`,
  next: getAlarmRemedy(alarm),
});

export const learnerProblem: EtcdMemberProblem = {
  name: 'etcd-join',
  wording: 'is a learner',
  next: 'The learner becomes a voting member on its own once it has caught up.',
};

/**
 * A member without a status may be permanently gone. Omit `memberId` if its machine responds.
 */
export function buildUnhealthyProblem(reason: string | null, hasStatus: boolean, memberId?: string): EtcdMemberProblem {
  const wording = (reason ?? 'is not healthy').replace(/^etcdserver: no/, 'sees no');
  const [brief = wording] = wording.split(': ', 1);
  const problem = { name: 'etcd-member', wording, brief } as const;
  if (hasStatus) {
    return { ...problem, next: catchUpRemedy };
  }
  return memberId === undefined
    ? { ...problem, next: 'Check the node’s disk, and that the other members reach its port 2380.' }
    : {
        ...problem,
        next: 'Bring the member back; if its machine is permanently gone, remove it.',
        steps: [{ action: 'remove member', memberId }],
      };
}

/** A problem with its member and a full sentence, e.g. "etcd member intel is a learner". */
export interface NamedMemberProblem extends EtcdMemberProblem {
  readonly member: Pick<EtcdMemberCondition, 'id' | 'name' | 'address'>;
  readonly sentence: string;
  /** This has the same sentence without the leading "etcd". */
  readonly reason: HealthReason;
  /** The key of the finding about it. */
  readonly findingKey: string;
}

export const memberKey = 'etcd:member';
export const learnerKey = 'etcd:learner';
export const getAlarmKey = (alarm: string): string => `etcd:alarm:${alarm}`;

function getMemberFindingKey(member: NamedMemberProblem['member'], problem: EtcdMemberProblem, kind: string): string {
  const isAlarm = problem.name === 'etcd-alarm';
  if (member.address === null) return isAlarm ? `etcd:${problem.wording}:${member.id}` : 'etcd:unexplained';
  if (isAlarm) return getAlarmKey(kind);
  return problem.name === 'etcd-join' ? learnerKey : memberKey;
}

function toNamedMemberProblem(
  member: NamedMemberProblem['member'],
  problem: EtcdMemberProblem,
  kind: string,
  text = `member ${member.name} ${problem.wording}`,
): NamedMemberProblem {
  return {
    ...problem,
    member,
    sentence: `etcd ${text}`,
    reason: createHealthReason(`${member.id} ${kind}`, text),
    findingKey: getMemberFindingKey(member, problem, kind),
  };
}

/** Lists all member problems, alarms first. Every assessment of etcd is based on this list. */
export function listEtcdMemberProblems(etcd: EtcdSummary): readonly NamedMemberProblem[] {
  const { members, alarms } = etcd;
  const all = members ?? [];
  const nameless = (id: string) => ({ id, name: id, address: null });
  return [
    ...(alarms ?? []).map((raised) => {
      const { alarm, memberId } = raised;
      const member = all.find(({ id }) => id === memberId) ?? nameless(memberId);
      const problem = buildAlarmProblem(alarm);
      const next = `${getClusterAlarmRemedy(raised, etcd)} The doctor has the steps.`;
      return toNamedMemberProblem(
        member,
        { ...problem, next, steps: [lookWithTalosTui('doctor')] },
        alarm,
        `${problem.wording} ${formatAlarmTarget(raised, member.name)}`,
      );
    }),
    ...all
      .filter(({ healthy }) => !healthy)
      .map((member) => {
        const { id, reason, problem = 'error' } = member;
        const hasStatus = member.isSlow === true || (problem !== 'silent' && problem !== 'not-started');
        const removableId = member.isMachineUp ? undefined : id;
        return toNamedMemberProblem(member, buildUnhealthyProblem(reason, hasStatus, removableId), problem);
      }),
    ...all.filter(({ learner }) => learner).map((member) => toNamedMemberProblem(member, learnerProblem, 'learner')),
  ];
}

/** A restore loses everything since the snapshot, so it is only suggested if members may be gone. */
export function getLostQuorumRemedy(missing: readonly string[], areAllRunning = false): Remedy {
  if (areAllRunning) {
    return {
      next: 'The members still have their data. Check that they can reach each other on port 2380. Do not bootstrap again: that creates a second cluster.',
    };
  }
  return {
    next: `Bring ${missing.length === 0 ? 'the other control planes' : `etcd on ${formatNameList(missing)}`} back; the cluster then recovers automatically. Do not bootstrap again: that creates a second cluster. Only if their data is permanently lost, restore a snapshot: talos-tui docs backup says how.`,
  };
}

export const lostQuorumFields = {
  name: 'etcd-quorum',
  key: 'etcd:quorum',
  severity: 'bad',
} as const;

export const describeNoQuorum = (details: string | null): Pick<FindingDraft, 'text' | 'kindDetails'> => ({
  text: withDetails('etcd has no quorum', details),
  ...(details && { kindDetails: details }),
});

export function checkEtcdQuorum(etcd: EtcdSummary): DoctorCheck {
  const { members, quorum } = etcd;
  const unhealthy = (members ?? []).filter(({ healthy }) => !healthy);
  const missing = unhealthy.filter(({ problem }) => problem === 'silent').map(({ name }) => name);
  const isReading = etcd.isPending || etcd.list === 'loading';
  const error = isReading ? null : explainUnknownEtcdState(etcd);
  const finding: FindingDraft = {
    ...lostQuorumFields,
    ...describeNoQuorum(describeLostQuorum(etcd)),
    ...getLostQuorumRemedy(missing, missing.length === 0 && (etcd.list === 'read' || unhealthy.length > 2)),
    concerns: unhealthy.flatMap(({ address }) => address ?? []),
  };
  return createCheck('etcd quorum', 'etcd status', quorum?.held === false && finding, {
    state: isReading ? 'reading' : error ? 'not read' : 'read',
    summary: members === null ? null : describeEtcd(etcd).text,
    error,
  });
}

const allCorruptFinding: FindingDraft = {
  name: 'etcd-data',
  key: 'etcd:corrupt',
  severity: 'bad',
  text: 'every etcd member has the alarm CORRUPT, so etcd refuses all requests',
  next: allCorruptRemedy,
  steps: [{ action: 'restore' }],
};

/** Reports alarms that belong to no node, because they are cluster-wide or from a removed member. */
export function checkClusterAlarms(etcd: EtcdSummary): readonly DoctorCheck[] {
  const findings = listEtcdMemberProblems(etcd)
    .filter(({ name, member }) => name === 'etcd-alarm' && member.address === null)
    .map(
      ({ name, next, sentence, findingKey }): FindingDraft => ({
        name,
        key: findingKey,
        severity: 'bad',
        text: sentence,
        next,
      }),
    );
  return buildCheckIfFound('etcd alarms', 'etcd status', [isCorruptEverywhere(etcd) && allCorruptFinding, findings]);
}
