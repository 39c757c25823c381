import { type Fault, getWorstLevel, isFaultMuted, isWorseFault } from '../base/mutes.ts';
import type { ClusterProblem, ProblemSubject } from '../problems/problems.ts';
import { noProblemDetails } from '../problems/problems.ts';
import {
  type DeliveredFault,
  type DeliveryLog,
  filterLog,
  getAbsence,
  type Incident,
  type IncidentRecord,
  listLoggedIds,
  listRecordedFaults,
  mapRecordedFaults,
  type ProblemObservation,
  type RecordedFault,
} from './incidents.ts';
import { getSubjectId, hasSameSubject, type ListedFault, listProblemFaults } from './problem-parts.ts';

// News is the difference between the incidents and one receiver's log, as in Alertmanager's notification log.

export interface LogChange {
  readonly delivered?: readonly DeliveredFault[];
  readonly missed?: readonly string[];
  readonly removed?: readonly string[];
}

export interface News {
  /** An `update` is about a subject whose alarm the receiver already has. */
  readonly kind: 'alarm' | 'update' | 'flapping' | 'end';
  readonly problem: ClusterProblem;
  /** When it was first seen, in ms since the epoch. */
  readonly at: number;
  /** When the fault began, if this is the end of one whose alarm never arrived. */
  readonly missedSince?: number;
  /** It reports a risk to quorum or data. */
  readonly isUrgent: boolean;
  /** What its delivery does to the log. */
  readonly change: LogChange;
}

/** One view's list of problems, with the record that is up to date with it. */
export interface NewsSources {
  readonly record: Pick<IncidentRecord, 'incidents' | 'mutes'>;
  readonly seen: ProblemObservation;
}

interface Knowledge extends NewsSources {
  readonly recorded: ReadonlyMap<string, RecordedFault>;
  readonly incidents: ReadonlyMap<string, Incident>;
  readonly delivered: ReadonlyMap<string, DeliveredFault>;
  readonly loggedIds: ReadonlySet<string>;
  readonly mutedKeys: ReadonlySet<string>;
}

export function applyLogChanges(log: DeliveryLog, changes: readonly LogChange[]): DeliveryLog {
  const added = changes.flatMap(({ delivered = [] }) => delivered);
  const replaced = new Set([...added.map(({ id }) => id), ...changes.flatMap(({ removed = [] }) => removed)]);
  const kept = filterLog(log, (id) => !replaced.has(id));
  return {
    ...kept,
    delivered: [...kept.delivered, ...added],
    missed: [...new Set([...kept.missed, ...changes.flatMap(({ missed = [] }) => missed)])],
  };
}

function toEntry(fault: RecordedFault, level: Fault['level'], isEffect: boolean): DeliveredFault {
  const { id, occurrence, isFlapping } = fault;
  return { id, occurrence, level, isFlapping, isEffect };
}

/** A cause is news again when it starts to flap, and when it stops. */
function isCovered(entry: DeliveredFault, { delivered }: Pick<Knowledge, 'delivered'>): boolean {
  const known = delivered.get(entry.id);
  if (known?.occurrence !== entry.occurrence || isWorseFault(entry, known)) return false;
  return entry.isEffect || known.isFlapping === entry.isFlapping;
}

/** A message names these effects. Any other is news only if it outlasts its cause, or makes the problem worse. */
const isHarm = ({ part, level, isEtcdLoss }: ListedFault): boolean =>
  isEtcdLoss || (part.subject.kind === 'app' && level === 'bad');

function findAlarm(problem: ClusterProblem, knowledge: Knowledge): News | null {
  const { recorded, incidents, delivered, record } = knowledge;
  const cause = recorded.get(problem.key);
  if (!cause) return null;
  const [first, ...allEffects] = listProblemFaults(problem);
  const effects = allEffects.filter((effect) => effect.isEtcdLoss || !isFaultMuted(effect, record.mutes));
  const harms = effects.filter(isHarm).flatMap(({ key }) => recorded.get(key) ?? []);
  const causeEntry = toEntry(cause, getWorstLevel([first, ...effects]), false);
  const isCauseNew = !isCovered(causeEntry, knowledge);
  const newHarms = harms.filter(
    (harm) => !isCovered(toEntry(harm, harm.level, true), knowledge) && !(cause.isFlapping && harm.isFlapping),
  );
  if (!isCauseNew && newHarms.length === 0) return null;

  const known = (incidents.get(cause.key)?.faults ?? []).filter(({ id }) => delivered.has(id));
  const isCalledFlapping = cause.isFlapping && !delivered.get(cause.id)?.isFlapping;
  const kind = known.length > 0 ? 'update' : 'alarm';
  // The message replaces what earlier ones said about faults of this subject that are gone.
  const replaced = known.filter(({ goneAt, isFlapping }) => goneAt !== null && !isFlapping);
  // What was taken for a cause may have turned out to be an effect.
  const covered = known.filter((fault) => !harms.includes(fault) && effects.some(({ key }) => key === fault.key));
  return {
    kind: isCalledFlapping ? 'flapping' : kind,
    problem: { ...problem, knownSince: cause.since },
    at: cause.seenAt,
    isUrgent:
      newHarms.some(({ isEtcdLoss }) => isEtcdLoss) ||
      (isCauseNew && (cause.isEtcdLoss || problem.takesDown.data.length > 0)),
    change: {
      delivered: [causeEntry, ...[...harms, ...covered].map((effect) => toEntry(effect, effect.level, true))],
      removed: replaced.map(({ id }) => id),
    },
  };
}

/** A fault is over once this view has read it to be gone. One that has returned before must stay away for a while. */
const isOver = (fault: RecordedFault, seen: ProblemObservation): boolean =>
  fault.goneAt !== null && seen.at >= fault.goneAt + fault.calmMs && getAbsence(fault, seen) !== 'unread';

/** @param settledKeys - the listed faults of which the receiver needs to hear nothing more */
function findEnd(incident: Incident, settledKeys: ReadonlySet<string>, knowledge: Knowledge): News | null {
  const { seen, loggedIds, delivered, mutedKeys } = knowledge;
  const heard = incident.faults.filter(({ key }) => !mutedKeys.has(key));
  const ended = heard.filter((fault) => loggedIds.has(fault.id) && isOver(fault, seen));
  const left = heard.filter((fault) => !ended.includes(fault) && (fault.goneAt === null || loggedIds.has(fault.id)));
  const cause = ended.findLast(({ id }) => !delivered.get(id)?.isEffect);
  // While something is left, only a cause is worth a message, and only if it is clear what is left.
  const isRestClear = left.every(({ key, goneAt }) => settledKeys.has(key) || goneAt !== null);
  if (left.length > 0 && !(cause && isRestClear)) return null;
  const named = cause ?? ended.find((fault) => hasSameSubject(fault, incident)) ?? ended[0];
  if (!named) return null;
  const { key, short, subject } = named;
  return {
    kind: 'end',
    problem: { ...noProblemDetails, key, subject, severity: 'degraded', short, text: short },
    at: Math.max(...ended.map(({ goneAt }) => goneAt ?? 0)),
    ...(!delivered.has(named.id) && { missedSince: named.since }),
    isUrgent: false,
    change: { removed: ended.map(({ id }) => id) },
  };
}

function listMutedKeys({ problems }: ProblemObservation): ReadonlySet<string> {
  const muted = problems.filter(({ mutedBy }) => mutedBy).flatMap(listProblemFaults);
  return new Set(muted.map(({ key }) => key));
}

/**
 * Returns the change that needs no message. A muted fault counts as undelivered, so that it is news when its mute no
 * longer holds. A fault that nobody looks for any more is forgotten, and one that the user knows of is covered.
 */
export function findSilentChange({ record, seen }: NewsSources, log: DeliveryLog): LogChange {
  const mutedKeys = listMutedKeys(seen);
  const loggedIds = new Set(listLoggedIds(log));
  const occurrences = new Map(log.delivered.map(({ id, occurrence }) => [id, occurrence]));
  const delivered: DeliveredFault[] = [];
  const removed: string[] = [];
  for (const fault of listRecordedFaults(record)) {
    const { id, key, goneAt, knownLevel, occurrence } = fault;
    if (mutedKeys.has(key) || (goneAt !== null && getAbsence(fault, seen) === 'dismissed')) {
      if (loggedIds.has(id)) removed.push(id);
    } else if (knownLevel !== null && goneAt === null && occurrences.get(id) !== occurrence) {
      const problem = seen.problems.find((listed) => listed.key === key);
      delivered.push(toEntry(fault, knownLevel, problem === undefined && !fault.finding));
    }
  }
  return { delivered, removed };
}

/** Lists what this receiver does not know yet, the worst first. */
export function listNews(sources: NewsSources, log: DeliveryLog): readonly News[] {
  const { record, seen } = sources;
  const knowledge: Knowledge = {
    ...sources,
    recorded: mapRecordedFaults(record),
    incidents: new Map(record.incidents.flatMap((incident) => incident.faults.map(({ key }) => [key, incident]))),
    delivered: new Map(log.delivered.map((entry) => [entry.id, entry])),
    loggedIds: new Set(listLoggedIds(log)),
    mutedKeys: listMutedKeys(seen),
  };
  const alarms: News[] = [];
  const settledKeys = new Set<string>();
  for (const problem of seen.problems.filter(({ excuse }) => excuse === null)) {
    const alarm = findAlarm(problem, knowledge);
    if (alarm) alarms.push(alarm);
    else for (const { key } of listProblemFaults(problem)) settledKeys.add(key);
  }
  return [...alarms, ...record.incidents.flatMap((incident) => findEnd(incident, settledKeys, knowledge) ?? [])];
}

/** The subjects that the receiver has an alarm for, and no end yet. */
export function listOpenSubjects({ record }: NewsSources, log: DeliveryLog): readonly ProblemSubject[] {
  const ids = new Set(log.delivered.map(({ id }) => id));
  const open = listRecordedFaults(record).filter(({ id }) => ids.has(id));
  return [...Map.groupBy(open, getSubjectId).values()].flatMap(([first]) => first?.subject ?? []);
}
