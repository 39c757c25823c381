import { minuteMs } from '../base/duration.ts';
import { findingRulesByName, hasTrait } from '../cluster/status/finding-kinds.ts';
import { getHealthSeverity } from '../cluster/status/health.ts';
import type { ClusterProblem, ProblemPart } from '../health/problems.ts';

/** One fault, followed from one list of problems to the next. Times are in ms since the epoch. */
export interface Incident {
  /** The keys of every cause and effect that it has had. */
  readonly keys: readonly string[];
  /** As it was last listed. */
  readonly problem: ClusterProblem;
  /** What the user believes to be wrong, if anything. */
  readonly reported: ClusterProblem | null;
  readonly since: number;
  /** When it began, or became worse than was reported. */
  readonly worseSince: number;
  readonly goneSince: number | null;
  /** Its end was reported. It is kept for a while, in case it returns. */
  readonly isClosed: boolean;
  /** The longest time for which it was gone before it returned. */
  readonly maxGapMs: number;
}

/** Why a problem has left the list. `dismissed` means that nobody looks for it any more, e.g. after a mute. */
export type Absence = 'over' | 'unread' | 'dismissed';

export interface ProblemObservation {
  readonly at: number;
  /** The worst first. */
  readonly problems: readonly ClusterProblem[];
  readonly explainAbsence: (problem: ClusterProblem) => Absence;
}

export interface News {
  readonly kind: 'began' | 'ended';
  readonly problem: ClusterProblem;
  readonly at: number;
}

/** The readings that show one fault arrive within this time. If it gets worse later, that is news. */
const unfoldingMs = 2 * minuteMs;
/** A check of every node of a large cluster takes this long. */
const spreadWindowMs = 15 * minuteMs;
/** A problem that returns within this time is flapping. */
const flapWindowMs = 10 * minuteMs;

export const getSubjectName = ({ subject }: ProblemPart): string => ('name' in subject ? subject.name : subject.kind);

export const hasSameSubject = (a: ProblemPart, b: ProblemPart): boolean => getSubjectName(a) === getSubjectName(b);

const listKeys = ({ key, effects }: ClusterProblem): readonly string[] => [key, ...effects.map((one) => one.key)];

const isWorse = (a: ProblemPart, b: ProblemPart): boolean =>
  getHealthSeverity(a.severity) > getHealthSeverity(b.severity);

/** A machine that recovers passes through several of these, e.g. from "not responding" to "not ready". */
const isMachineStatus = ({ finding }: ProblemPart): boolean => !finding || hasTrait(finding.name, 'self-reported');

const isRecoveryStage = (now: ClusterProblem, before: ClusterProblem): boolean =>
  hasSameSubject(now, before) && isMachineStatus(now) && isMachineStatus(before) && !isWorse(now, before);

/** Two causes that only share an effect are two faults. */
const belongsTo = (problem: ClusterProblem, incident: Incident): boolean =>
  incident.isClosed
    ? incident.problem.key === problem.key
    : incident.keys.includes(problem.key) || listKeys(problem).includes(incident.problem.key);

const isReadFailure = ({ severity, subject, finding }: ProblemPart): boolean =>
  severity === 'unknown' && (subject.kind === 'link' || finding?.name === 'unknown');

/** The nodes are checked one after another. A machine reports its own status at once, so a later one is a new fault. */
function isSameFaultElsewhere(
  problem: ClusterProblem,
  { reported, problem: known, since }: Incident,
  at: number,
): boolean {
  if (!reported || at - since >= spreadWindowMs || isWorse(problem, reported)) return false;
  if (isReadFailure(problem) && isReadFailure(known)) return true;
  if (isMachineStatus(problem)) return false;
  return (
    !hasSameSubject(problem, known) &&
    problem.finding?.key === known.finding?.key &&
    problem.finding?.subject === known.finding?.subject
  );
}

/** A cause may be found while its effect pauses, e.g. between two crashes, so that the list does not connect them. */
function mayHaveCaused(problem: ClusterProblem, { reported, since }: Incident): boolean {
  if (!problem.finding || !reported?.finding || problem.since === null) return false;
  // Kills and the like may be dated by the latest one.
  const toleranceMs = hasTrait(problem.finding.name, 'incident') ? spreadWindowMs : 0;
  if (problem.since > since + toleranceMs) return false;
  const { causes = [] } = findingRulesByName[reported.finding.name];
  return hasSameSubject(problem, reported) && causes.includes(problem.finding.name);
}

/** A check has explained what was reported, and nothing more has broken. */
const isLateCause = (problem: ClusterProblem, reported: ClusterProblem): boolean =>
  problem.key !== reported.key &&
  !isMachineStatus(problem) &&
  problem.takesDown.data.length === 0 &&
  problem.effects.length > 0 &&
  !problem.effects.some((effect) => isWorse(effect, reported));

/** Joins the incidents that the problem continues. Without any, it begins one. */
function continueIncidents(own: readonly Incident[], problem: ClusterProblem, at: number): Incident {
  const open = own.filter(({ isClosed }) => !isClosed);
  const since = Math.min(at, ...open.map((one) => one.since));
  const reported = open.find((one) => one.reported)?.reported ?? null;
  const hasWorsened = reported && isWorse(problem, reported) && open.every((one) => isWorse(problem, one.problem));
  return {
    keys: [...new Set([...open.flatMap(({ keys }) => keys), ...listKeys(problem)])],
    problem,
    reported: hasWorsened && (at - since < unfoldingMs || isLateCause(problem, reported)) ? problem : reported,
    since,
    worseSince: hasWorsened ? at : Math.min(at, ...open.map((one) => one.worseSince)),
    goneSince: null,
    isClosed: false,
    maxGapMs: Math.max(0, ...own.flatMap(({ maxGapMs, goneSince }) => [maxGapMs, at - (goneSince ?? at)])),
  };
}

function markAbsent(incident: Incident, { at, problems, explainAbsence }: ProblemObservation): Incident | null {
  const gone = { ...incident, goneSince: incident.goneSince ?? at };
  if (!incident.reported) return gone;
  const absence = explainAbsence(incident.problem);
  if (absence === 'dismissed') return null;
  const mayBeHidden = problems.some(
    (one) => one.excuse !== null && one.excuse !== 'muted' && hasSameSubject(one, incident.problem),
  );
  return absence === 'unread' || mayBeHidden ? { ...incident, goneSince: null } : gone;
}

/** After a long loss of the link, the nodes are tried again one by one, and some calls must first time out. */
const reconnectMs = minuteMs;

function isAwaitingRetry(problem: ClusterProblem, incidents: readonly Incident[], at: number): boolean {
  if (problem.subject.kind !== 'node' || problem.finding?.name !== 'not-responding') return false;
  if (incidents.some((incident) => incident.reported && belongsTo(problem, incident))) return false;
  return incidents.some(
    ({ problem: { subject }, reported, isClosed, goneSince }) =>
      subject.kind === 'link' && (reported || isClosed) && at - (goneSince ?? at) < reconnectMs,
  );
}

/** Compares the list with the one before, by key. A problem that is gone for `steadyMs` before its report is forgotten. */
export function trackIncidents(
  before: readonly Incident[],
  observation: ProblemObservation,
  steadyMs: number,
): readonly Incident[] {
  const { at } = observation;
  const alarms = observation.problems.filter(
    (problem) => problem.excuse === null && !isAwaitingRetry(problem, before, at),
  );
  let incidents = before.filter(
    ({ reported, goneSince, isClosed }) => reported || at - (goneSince ?? at) < (isClosed ? flapWindowMs : steadyMs),
  );
  const unlisted = new Set(incidents.filter((one) => !one.isClosed && !alarms.some((alarm) => belongsTo(alarm, one))));
  const listed = new Set<Incident>();
  for (const problem of alarms) {
    const byKey = incidents.filter((one) => belongsTo(problem, one));
    const own =
      byKey.length > 0 ? byKey : incidents.filter((one) => unlisted.has(one) && isRecoveryStage(problem, one.problem));
    const isReported = own.some(({ reported }) => reported);
    const related =
      !isReported &&
      incidents.find((incident) => isSameFaultElsewhere(problem, incident, at) || mayHaveCaused(problem, incident));
    if (related) own.push(related);
    // The worst problem of an incident comes first, and describes it.
    const joined = continueIncidents(own, own.find((one) => listed.has(one))?.problem ?? problem, at);
    const next = { ...joined, keys: [...new Set([...joined.keys, ...listKeys(problem)])] };
    listed.add(next);
    incidents = [...incidents.filter((one) => !own.includes(one)), next];
  }
  return incidents.flatMap((one) => (listed.has(one) ? one : (markAbsent(one, observation) ?? [])));
}

/** Returns what the user does not know yet, and from when it has lasted long enough to be reported. */
export function getNews(incident: Incident, steadyMs: number): (News & { readonly dueAt: number }) | null {
  const { problem, reported, worseSince: at, goneSince, maxGapMs } = incident;
  if (goneSince === null) {
    return !reported || isWorse(problem, reported) ? { kind: 'began', problem, at, dueAt: at + steadyMs } : null;
  }
  const calmMs = Math.max(steadyMs, Math.min(2 * maxGapMs, flapWindowMs));
  return reported && { kind: 'ended', problem: reported, at: goneSince, dueAt: goneSince + calmMs };
}

export const markReported = (incident: Incident): Incident =>
  incident.goneSince === null
    ? { ...incident, reported: incident.problem }
    : { ...incident, problem: incident.reported ?? incident.problem, reported: null, isClosed: true };
