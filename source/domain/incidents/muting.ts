import { dayMs, minuteMs } from '../base/duration.ts';
import { type Fault, getWorstLevel, includesFault, listMutesOf, type Mute } from '../base/mutes.ts';
import { canBeMuted } from '../doctor/finding.ts';
import { type ClusterProblem, formatWithSubject } from '../problems/problems.ts';
import { type IncidentRecord, mapRecordedFaults, type RecordedFault, withEachFault } from './incidents.ts';
import {
  datingToleranceMs,
  getOutageDate,
  type ListedFault,
  listProblemFaults,
  type OutageDates,
} from './problem-parts.ts';

// What the record of incidents makes of a list of problems: which are muted, since when they last, and which are old.

interface Clock {
  readonly now: number;
  readonly outageDates: OutageDates;
}

/** Whether the mute is about this occurrence. Without a date from the cluster, a lost member is muted for a day. */
function isCurrent(mute: Mute, fault: ListedFault, { now, outageDates }: Clock): boolean {
  if (mute.isAlways) return !fault.isEtcdLoss;
  const outageAt = getOutageDate(fault, outageDates);
  if (outageAt !== null) return outageAt <= mute.at + datingToleranceMs;
  return !fault.isEtcdLoss || now - mute.at < dayMs;
}

/** Returns none if the problem has got worse, which includes a new effect that is bad. */
function findMutes(problem: ClusterProblem, mutes: readonly Mute[], clock: Clock): readonly Mute[] {
  const [cause, ...effects] = listProblemFaults(problem);
  const own = listMutesOf(cause, mutes).filter((mute) => isCurrent(mute, cause, clock));
  const isCovered = (effect: ListedFault): boolean =>
    [...own, ...listMutesOf(effect, mutes)].some(
      (mute) => includesFault(mute.faults, effect) && isCurrent(mute, effect, clock),
    );
  return findMuteBlocker(problem, false) === null && effects.filter(({ level }) => level === 'bad').every(isCovered)
    ? own
    : [];
}

export function findMuteBlocker(problem: ClusterProblem, isAlways: boolean): string | null {
  const faults = listProblemFaults(problem);
  if (faults.some(({ part }) => part.finding && !canBeMuted(part.finding))) return 'a kernel oops cannot be muted';
  if (problem.subject.kind === 'link') return 'a lost connection cannot be muted';
  if (problem.excuse !== null && !problem.mutedBy) return `this problem is ${problem.excuse}, so it raises no alarm`;
  return isAlways && faults.some(({ isEtcdLoss }) => isEtcdLoss)
    ? 'the loss of an etcd member is muted only until it ends'
    : null;
}

/** A mute before it is stored. */
export type MuteRequest = Omit<Mute, 'at'>;

export const muteProblem = (problem: ClusterProblem, isAlways: boolean): MuteRequest => ({
  key: problem.key,
  text: formatWithSubject({ subject: problem.subject, text: problem.short }),
  isAlways,
  faults: listProblemFaults(problem).map(({ key, level }) => ({ key, level })),
});

/** For what is no incident, such as a notice. Nothing would see its end. */
export const muteFaultAlways = (fault: Fault, text: string): MuteRequest => ({
  key: fault.key,
  text,
  isAlways: true,
  faults: [fault],
});

/** A mute of today's worse state leaves in place one that says "always". */
export const withMute = (record: IncidentRecord, mute: Mute): IncidentRecord => ({
  ...record,
  mutes: [...record.mutes.filter(({ key, isAlways }) => key !== mute.key || (isAlways && !mute.isAlways)), mute],
});

/** Whoever unmutes a fault knows of it. */
export function withoutMutes(record: IncidentRecord, keys: readonly string[]): IncidentRecord {
  const unmuted = record.mutes.filter(({ key }) => keys.includes(key)).flatMap(({ faults }) => faults);
  const markKnown = (fault: RecordedFault): RecordedFault =>
    unmuted.some(({ key }) => key === fault.key) ? { ...fault, knownLevel: getWorstLevel(unmuted) } : fault;
  return { ...withEachFault(record, markKnown), mutes: record.mutes.filter(({ key }) => !keys.includes(key)) };
}

/** What a machine reports of itself stays in its row. */
const asMuted = (problem: ClusterProblem, mutes: readonly Mute[]): ClusterProblem => ({
  ...problem,
  excuse: 'muted',
  mutedBy: mutes.map(({ key }) => key),
  reasons: problem.reasons.filter(({ origin }) => origin !== 'rule' && origin !== 'data'),
});

const endangersQuorumOrData = (problem: ClusterProblem): boolean =>
  problem.takesDown.data.length > 0 ||
  problem.finding?.name === 'data-degraded' ||
  listProblemFaults(problem).some(({ isEtcdLoss }) => isEtcdLoss);

/** Problems that begin within this time are equally new, so the worst of them comes first. */
const sameTimeMs = minuteMs;

const getLastChange = ({ since, seenAt, worseAt }: RecordedFault): number => (worseAt > seenAt ? worseAt : since);

/** The cluster's dates only order faults that were found at about the same time, because some of them are too early. */
function isOlder(fault: RecordedFault, other: RecordedFault): boolean {
  if (fault.worseAt > other.worseAt) return false;
  return Math.max(other.worseAt - fault.worseAt, getLastChange(other) - getLastChange(fault)) > sameTimeMs;
}

/** An application that fails this soon after another may depend on it, so it must not push that one off the screen. */
const knockOnMs = 5 * minuteMs;

interface Alarm {
  readonly problem: ClusterProblem;
  readonly fault: RecordedFault;
}

function givesWayTo(alarm: Alarm, other: Alarm): boolean {
  const areApps = alarm.problem.subject.kind === 'app' && other.problem.subject.kind === 'app';
  if (areApps && Math.abs(other.fault.since - alarm.fault.since) <= knockOnMs) return false;
  return isOlder(alarm.fault, other.fault) && !endangersQuorumOrData(alarm.problem);
}

function markOld(
  problems: readonly ClusterProblem[],
  recorded: ReadonlyMap<string, RecordedFault>,
): readonly ClusterProblem[] {
  const alarms = problems.flatMap((problem): readonly Alarm[] => {
    const fault = recorded.get(problem.key);
    return fault && problem.excuse === null && problem.severity !== 'unknown' ? [{ problem, fault }] : [];
  });
  const old = alarms.filter((alarm) => alarms.some((other) => givesWayTo(alarm, other)));
  const oldKeys = new Set(old.map(({ problem }) => problem.key));
  return problems.map((problem) => (oldKeys.has(problem.key) ? { ...problem, isOld: true } : problem));
}

export function applyIncidentRecord(
  problems: readonly ClusterProblem[],
  record: IncidentRecord,
  clock: Clock,
): readonly ClusterProblem[] {
  if (problems.length === 0) return problems;
  const open = new Map([...mapRecordedFaults(record)].filter(([, { goneAt }]) => goneAt === null));
  const known = problems.map((problem) => {
    const dated = { ...problem, knownSince: open.get(problem.key)?.since };
    const mutes = findMutes(problem, record.mutes, clock);
    return mutes.length > 0 ? asMuted(dated, mutes) : dated;
  });
  return markOld(known, open);
}

/** Leaves out the mutes of problems that have got worse since. */
export const listMutesInForce = (mutes: readonly Mute[], problems: readonly ClusterProblem[]): readonly Mute[] =>
  mutes.filter((mute) => !problems.some(({ key, excuse }) => key === mute.key && excuse === null));
