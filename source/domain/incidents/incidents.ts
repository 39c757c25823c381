import { dayMs, minuteMs, secondMs } from '../base/duration.ts';
import type { ReadingName } from '../base/freshness.ts';
import { type Fault, isWorseFault, type Mute } from '../base/mutes.ts';
import { type FindingName, hasTrait } from '../cluster/status/finding-kinds.ts';
import { listDecidingReadings } from '../doctor/deciding-readings.ts';
import type { DoctorFinding } from '../doctor/finding.ts';
import { getFindingId } from '../doctor/finding.ts';
import type { ClusterProblem, ProblemPart, ProblemSubject } from '../problems/problems.ts';
import {
  datingToleranceMs,
  getOutageDate,
  getSubjectId,
  hasSameSubject,
  type ListedFault,
  listProblemFaults,
  type OutageDates,
} from './problem-parts.ts';

// The record of a cluster's incidents. All times are in ms since the epoch.

export interface RecordedFault extends Fault {
  /** It stays the same when the fault returns, or its node gets another address. */
  readonly id: string;
  /** Counts how often it has begun. */
  readonly occurrence: number;
  /** An effect may be about another subject than its incident. */
  readonly subject: ProblemSubject;
  readonly short: string;
  readonly finding: {
    readonly name: FindingName;
    readonly id: string;
    readonly readings: readonly ReadingName[];
  } | null;
  /** Its beginning, from the cluster if that knows an earlier one than `seenAt`. */
  readonly since: number;
  /** When this occurrence was first seen. */
  readonly seenAt: number;
  /** When it was first seen at its present level, or at a worse one. */
  readonly worseAt: number;
  /** When it last came onto a list of problems. */
  readonly listedAt: number;
  readonly goneAt: number | null;
  /** It has ended only once it has been gone for this long, because it has returned before. */
  readonly calmMs: number;
  /** If it returns within this time, it is flapping. */
  readonly flapMs: number;
  /** It has returned, and has not been steady since. */
  readonly isFlapping: boolean;
  readonly isEtcdLoss: boolean;
  /** The user knows of this occurrence up to this level, so no receiver needs a message. */
  readonly knownLevel: Fault['level'] | null;
}

/** All that is wrong with one node, one application, or one part of the cluster. */
export interface Incident {
  readonly subject: ProblemSubject;
  readonly faults: readonly RecordedFault[];
}

/** A fault as a delivered message gave it. */
export interface DeliveredFault extends Pick<RecordedFault, 'id' | 'occurrence' | 'level' | 'isFlapping'> {
  readonly isEffect: boolean;
}

/** What one receiver knows. */
export interface DeliveryLog {
  readonly delivered: readonly DeliveredFault[];
  /** The IDs of the faults whose message is overdue. Their end is news, although their beginning never arrived. */
  readonly missed: readonly string[];
  readonly messageCount: number;
}

export const emptyDeliveryLog: DeliveryLog = { delivered: [], missed: [], messageCount: 0 };

export interface IncidentRecord {
  readonly incidents: readonly Incident[];
  /** By the ID of the receiver. */
  readonly logs: Readonly<Record<string, DeliveryLog>>;
  readonly mutes: readonly Mute[];
  /** The host names of the nodes that have a fault or a mute, by address. */
  readonly nodeNames: Readonly<Record<string, string>>;
}

export const emptyIncidentRecord: IncidentRecord = { incidents: [], logs: {}, mutes: [], nodeNames: {} };

/** Why a fault is not listed. `dismissed` means that nobody looks for it any more, e.g. on a node that was removed. */
export type Absence = 'over' | 'unread' | 'dismissed';

export interface ProblemObservation {
  readonly at: number;
  /** The worst first. */
  readonly problems: readonly ClusterProblem[];
  readonly explainAbsence: (fault: RecordedFault) => Absence;
  readonly outageDates: OutageDates;
}

/** A shorter fault is a blip, such as a service's restart. So is a shorter pause in a fault. */
export const minFaultMs = 15 * secondMs;
/** Kubernetes takes minutes to give up the pods of a broken node, and a check to find a cause. */
const spreadMs = 10 * minuteMs;
const flapWindowsMs = { usual: 20 * minuteMs, recurring: dayMs };
/** A flapping fault is steady after this time, or after twice its longest pause. */
const minCalmMs = 10 * minuteMs;

const getEndTime = ({ goneAt, calmMs }: RecordedFault): number =>
  goneAt === null ? Number.POSITIVE_INFINITY : goneAt + Math.max(minFaultMs, calmMs);

export const listRecordedFaults = ({ incidents }: Pick<IncidentRecord, 'incidents'>): readonly RecordedFault[] =>
  incidents.flatMap(({ faults }) => faults);

export const mapRecordedFaults = (record: Pick<IncidentRecord, 'incidents'>): ReadonlyMap<string, RecordedFault> =>
  new Map(listRecordedFaults(record).map((fault) => [fault.key, fault]));

export const withEachFault = (record: IncidentRecord, change: (fault: RecordedFault) => RecordedFault) => ({
  ...record,
  incidents: record.incidents.map((incident) => ({ ...incident, faults: incident.faults.map(change) })),
});

/** Keeps the entries of those faults that pass the test. */
export const filterLog = (log: DeliveryLog, isKept: (id: string) => boolean): DeliveryLog => ({
  ...log,
  delivered: log.delivered.filter(({ id }) => isKept(id)),
  missed: log.missed.filter(isKept),
});

export const listLoggedIds = ({ delivered, missed }: DeliveryLog): readonly string[] => [
  ...delivered.map(({ id }) => id),
  ...missed,
];

/** Planned, starting and unconfirmed problems are none. A muted one is followed, so that its mute can end. */
export const isIncident = ({ excuse, mutedBy }: ClusterProblem): boolean => excuse === null || mutedBy !== undefined;

const isRecurring = (part: ProblemPart): boolean =>
  part.finding ? hasTrait(part.finding.name, 'one-off') : part.isRecurring === true;

/** Judges a fault that is listed now by its last pause. */
function assessFlapping(before: RecordedFault | undefined, at: number): Pick<RecordedFault, 'calmMs' | 'isFlapping'> {
  if (!before || at - (before.goneAt ?? at) >= before.flapMs) return { calmMs: 0, isFlapping: false };
  const { goneAt, seenAt, listedAt, calmMs, flapMs, isFlapping } = before;
  if (goneAt === null) return { calmMs, isFlapping: isFlapping && at - listedAt < calmMs };
  const pauseMs = at - goneAt;
  if (pauseMs < minFaultMs || goneAt - seenAt < minFaultMs) return { calmMs, isFlapping };
  return { calmMs: Math.max(calmMs, minCalmMs, Math.min(2 * pauseMs, flapMs)), isFlapping: true };
}

function isSameOccurrence(before: RecordedFault, fault: ListedFault, { at, outageDates }: ProblemObservation): boolean {
  const outageAt = getOutageDate(fault, outageDates) ?? 0;
  const hasFailedAgain = before.goneAt === null && outageAt > before.listedAt + datingToleranceMs && outageAt <= at;
  return at < getEndTime(before) && !hasFailedAgain;
}

/** A container's log ends with its container, so a later start cannot wait for it. */
const listLastingReadings = (finding: DoctorFinding): readonly ReadingName[] =>
  listDecidingReadings(finding).flatMap(({ reading, argument }) => (argument === undefined ? reading : []));

function markListed(
  before: RecordedFault | undefined,
  fault: ListedFault,
  dated: number | null,
  seen: ProblemObservation,
): RecordedFault {
  const { at } = seen;
  const { key, level, part, isEtcdLoss } = fault;
  const { subject, short, finding } = part;
  const flapping = assessFlapping(before, at);
  const since = Math.min(at, dated ?? at);
  if (before && isSameOccurrence(before, fault, seen)) {
    return {
      ...before,
      level,
      // Dates that rest on a node's clock wobble, which is not worth a write.
      since: since < before.since - datingToleranceMs ? since : before.since,
      worseAt: isWorseFault(fault, before) ? at : before.worseAt,
      listedAt: before.goneAt === null ? before.listedAt : at,
      goneAt: null,
      ...flapping,
    };
  }
  return {
    id: before?.id ?? `${key} ${at}`,
    occurrence: (before?.occurrence ?? 0) + 1,
    key,
    level,
    subject,
    short,
    finding: finding ? { name: finding.name, id: getFindingId(finding), readings: listLastingReadings(finding) } : null,
    since,
    seenAt: at,
    worseAt: at,
    listedAt: at,
    goneAt: null,
    ...flapping,
    flapMs: isRecurring(part) ? flapWindowsMs.recurring : flapWindowsMs.usual,
    isEtcdLoss,
    knownLevel: null,
  };
}

/** A machine that is starting, or is being worked on, may still have the fault. */
export function getAbsence(fault: RecordedFault, { problems, explainAbsence }: ProblemObservation): Absence {
  const absence = explainAbsence(fault);
  const mayBeHidden = problems.some(
    (problem) =>
      problem.excuse !== null &&
      problem.excuse !== 'muted' &&
      [problem, ...problem.effects].some((part) => hasSameSubject(part, fault)),
  );
  return absence === 'over' && mayBeHidden ? 'unread' : absence;
}

function markUnlisted(fault: RecordedFault, seen: ProblemObservation): RecordedFault {
  if (fault.goneAt !== null) return fault;
  const isBlip = seen.at - fault.seenAt < minFaultMs;
  return isBlip || getAbsence(fault, seen) !== 'unread' ? { ...fault, goneAt: seen.at } : fault;
}

/** Ends each mute with its faults. A flapping fault stays muted, but not an etcd member that has been back. */
export function withoutEndedMutes(record: IncidentRecord, at: number): IncidentRecord {
  const recorded = mapRecordedFaults(record);
  function isOpen({ key }: Fault): boolean {
    const fault = recorded.get(key);
    return fault !== undefined && at < getEndTime(fault.isEtcdLoss ? { ...fault, calmMs: 0 } : fault);
  }
  const mutes = record.mutes.map((mute) => (mute.isAlways ? mute : { ...mute, faults: mute.faults.filter(isOpen) }));
  return { ...record, mutes: mutes.filter(({ faults }) => faults.length > 0) };
}

interface FiledFault {
  /** The subject of its incident. */
  readonly subject: ProblemSubject;
  readonly fault: RecordedFault;
}

/** An effect stays in its cause's incident when the cause has gone. One that is much older keeps its own. */
function fileProblem(
  problem: ClusterProblem,
  before: ReadonlyMap<string, FiledFault>,
  seen: ProblemObservation,
): readonly FiledFault[] {
  function file(listed: ListedFault, dated: number | null): FiledFault {
    const known = before.get(listed.key);
    const fault = markListed(known?.fault, listed, dated, seen);
    return { fault, subject: known?.fault.occurrence === fault.occurrence ? known.subject : problem.subject };
  }
  const [first, ...effects] = listProblemFaults(problem);
  const cause = file(first, problem.since);
  const isRecent = ({ fault }: FiledFault): boolean => fault.seenAt > cause.fault.seenAt - spreadMs;
  const filed = effects.map((effect) => file(effect, null));
  return [cause, ...filed.map((effect) => (isRecent(effect) ? { ...effect, subject: cause.subject } : effect))];
}

/** After the clock was set back, a time in the future would hold up the fault's end. */
function withoutFutureTimes(fault: RecordedFault, at: number): RecordedFault {
  const { since, seenAt, worseAt, listedAt, goneAt } = fault;
  const jumpMs = Math.max(worseAt, listedAt, goneAt ?? 0) - at;
  if (jumpMs <= 0) return fault;
  return {
    ...fault,
    since: since - jumpMs,
    seenAt: seenAt - jumpMs,
    worseAt: worseAt - jumpMs,
    listedAt: listedAt - jumpMs,
    goneAt: goneAt === null ? null : goneAt - jumpMs,
  };
}

/** Brings the record up to date with one view's list of problems. */
export function trackIncidents(record: IncidentRecord, seen: ProblemObservation): IncidentRecord {
  const before = new Map<string, FiledFault>();
  for (const { subject, faults } of record.incidents)
    for (const fault of faults) before.set(fault.key, { subject, fault: withoutFutureTimes(fault, seen.at) });
  const listed = seen.problems.filter(isIncident).flatMap((problem) => fileProblem(problem, before, seen));
  const filed = new Map<string, FiledFault>();
  const listedKeys = new Set(listed.map(({ fault }) => fault.key));
  for (const [key, entry] of before)
    filed.set(key, listedKeys.has(key) ? entry : { ...entry, fault: markUnlisted(entry.fault, seen) });
  for (const entry of listed) filed.set(entry.fault.key, entry);
  // A fault that has ended is kept while it may flap, and for a day if a receiver has yet to hear of its end.
  const loggedIds = new Set(Object.values(record.logs).flatMap(listLoggedIds));
  const kept = [...filed.values()].filter(
    ({ fault }) => seen.at < getEndTime(fault) + (loggedIds.has(fault.id) ? dayMs : fault.flapMs),
  );
  const incidents = [...Map.groupBy(kept, getSubjectId).values()].flatMap((entries) =>
    entries[0] ? { subject: entries[0].subject, faults: entries.map(({ fault }) => fault) } : [],
  );
  const keptIds = new Set(kept.map(({ fault }) => fault.id));
  const logs = Object.entries(record.logs).map(([receiver, log]) => [
    receiver,
    filterLog(log, (id) => keptIds.has(id)),
  ]);
  return { ...withoutEndedMutes(record, seen.at), incidents, logs: Object.fromEntries(logs) };
}
