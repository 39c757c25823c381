import { secondMs } from '../../base/duration.ts';
import type { Difference } from '../../comparison/findings.ts';
import { patternMemoryMs } from '../../comparison/streaks.ts';
import { isOutdatedStatus } from '../../storage/blockers.ts';
import { getCurrentStep, getKubeUpgrade, isStopped } from '../machine/transitions.ts';
import type { StateTransition } from '../report/report-history.ts';
import type { OfferedChoice, RunState, StopDiagnosis } from '../types.ts';
import { calmTimeMs } from './diagnosis.ts';
import { isGoingOn } from './remedies.ts';

// Whether a remedy that has been checked is recommended.

/** How far the run had got when it stopped. */
function getStopKey(state: RunState, { event }: StateTransition): string {
  const { condition, direction } = getCurrentStep(state)?.nodeState ?? {};
  // A step's failure shows in an observation, by the lack of one, or before talosctl starts.
  const reason = event.type === 'time is up' || event.type === 'not started' ? 'observed' : event.type;
  return JSON.stringify([state.at, condition, direction, reason]);
}

/** The cause may lie in the new configuration, which a stopped run does not build again. */
function isConfigurationCheckBlocked({ event, after }: StateTransition): boolean {
  const task = getCurrentStep(after)?.task;
  const isUserConfiguration = after.action === 'apply' && task !== undefined && getKubeUpgrade(task) === null;
  return isUserConfiguration && event.type === 'checked' && event.blocked.length > 0;
}

/** No check shows whether a preparation or a gate would pass, or whether the storage would refresh its status. */
function isBeyondChecks(stop: StateTransition): boolean {
  const { storage } = stop.after;
  if (storage?.isStalled) return storage.awaited.some(isOutdatedStatus);
  return stop.event.type === 'prepared' || stop.event.type === 'gate failed';
}

/** The choices that have led from a stop to the same stop again. */
export function listFailedChoices(transitions: readonly StateTransition[]): readonly OfferedChoice[] {
  const tries: { readonly key: string; readonly choice: OfferedChoice }[] = [];
  let stop: StateTransition | undefined;
  for (const transition of transitions) {
    const { before, after, event } = transition;
    const choice = event.type === 'chosen' ? event.choice : event.type === 'continued' && 'continue';
    if (stop && choice && isStopped(before)) tries.push({ key: getStopKey(before, stop), choice });
    if (isStopped(after) && !isStopped(before)) stop = transition;
  }
  const now = transitions.at(-1)?.after;
  if (!stop || !now || stop.event.type === 'paused') return [];
  const key = getStopKey(now, stop);
  const failed = tries.flatMap((attempt) => (attempt.key === key ? attempt.choice : []));
  if (isConfigurationCheckBlocked(stop)) return [...failed, 'continue', 'retry'];
  return isBeyondChecks(stop) ? [...failed, 'continue'] : failed;
}

/** What the watch of one stop remembers. */
export interface RemedyMemory {
  /** A choice is dropped from these once something was seen to keep it from working, since that can end. */
  readonly failed: readonly OfferedChoice[];
  /** The choices that were blocked at some time. */
  readonly blocked: readonly OfferedChoice[];
  /** Since when the remedy has passed every check, if it must do so for the calm time. */
  readonly passingSince: number | null;
  /** The checks have passed, and then failed again. */
  readonly hasRelapsed?: boolean;
}

/** A pause at a question needs no calm time, because the checks have just passed and nothing has failed since. */
export function createRemedyMemory(transitions: readonly StateTransition[]): RemedyMemory {
  const last = transitions.at(-1);
  const isPause = last?.event.type === 'paused' && last.before.phase === 'confirming';
  return { failed: listFailedChoices(transitions), blocked: [], passingSince: isPause ? last.at - calmTimeMs : null };
}

/** Something has broken, so what passed before proves nothing. */
export const withRelapse = (memory: RemedyMemory): RemedyMemory =>
  memory.passingSince === null ? memory : { ...memory, passingSince: null, hasRelapsed: true };

export interface CheckedRemedy {
  readonly choice: OfferedChoice;
  readonly blockers: readonly string[];
}

type Outlook = Pick<StopDiagnosis, 'remedy' | 'status' | 'blockers'>;

/** Whether the search for a remedy ends with this one. */
export const isUsable = ({ choice, blockers }: CheckedRemedy, { failed }: RemedyMemory): boolean =>
  blockers.length === 0 && !failed.includes(choice);

interface StopSituation {
  /** The doctor has found something that keeps the run from going on. */
  readonly hasCause: boolean;
  /** When a problem has last come or gone. */
  readonly changedAt: number;
  readonly now: number;
}

/** @param checked - the remedies in order, up to the first that is usable */
export function weighRemedies(
  checked: readonly CheckedRemedy[],
  { hasCause, changedAt, now }: StopSituation,
  last: RemedyMemory,
): { readonly outlook: Outlook; readonly memory: RemedyMemory } {
  const isBlocked = (choice: OfferedChoice): boolean =>
    (hasCause && isGoingOn(choice)) ||
    checked.some((checkedRemedy) => checkedRemedy.choice === choice && checkedRemedy.blockers.length > 0);
  const failed = last.failed.filter((choice) => !isBlocked(choice));
  const usable = checked.find((checkedRemedy) => isUsable(checkedRemedy, last));
  const { choice: remedy = null, blockers = [] } = usable ?? checked[0] ?? {};
  const blocked = [...new Set([...last.blocked, ...checked.map(({ choice }) => choice).filter(isBlocked)])];
  const needsCalm = usable && (isGoingOn(usable.choice) || blocked.includes(usable.choice));
  const passingSince = needsCalm ? (last.passingSince ?? now) : null;
  // A short outage may pass unseen, as a call that is only slow, so a fault that has come back must stay away for two.
  // After as many quiet minutes as the comparison asks for, it has done so.
  const mayRelapse = last.hasRelapsed && now - changedAt < patternMemoryMs;
  const isEarly = passingSince !== null && now - passingSince < (mayRelapse ? 2 : 1) * calmTimeMs;
  const unusable = remedy !== null && blockers.length === 0 ? 'failed' : 'blocked';
  const status = usable ? (isEarly ? 'passing' : 'ready') : unusable;
  return {
    outlook: { remedy, status, blockers },
    memory: { ...(usable ? last : withRelapse(last)), failed, blocked, passingSince },
  };
}

/** How long after an unrelated cause the version is not blamed. The comparison still counts signals that have ended with it. */
export function getBlameDelayMs(stopping: readonly Pick<Difference, 'subject'>[], patienceMs: number): number {
  const areSignals = stopping.length > 0 && stopping.every(({ subject }) => ['signal', 'log'].includes(subject.kind));
  return areSignals ? Math.max(patienceMs, patternMemoryMs + calmTimeMs) : patienceMs;
}

const intervalsMs = { min: calmTimeMs / 3, max: 300 * secondMs };

/** A check reads the whole cluster, so an old stop is checked rarely. The live view reports most changes sooner. */
export const getRecheckDelayMs = ({ status }: Pick<StopDiagnosis, 'status'>, quietMs: number): number =>
  status === 'passing' ? intervalsMs.min : Math.min(intervalsMs.max, intervalsMs.min + quietMs / 10);
