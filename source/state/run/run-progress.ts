import { formatUnboundStep } from '../../domain/advice/actions.ts';
import type { Advise } from '../../domain/advice/steps.ts';
import { initRunState, replayRunEvent } from '../../domain/run/machine/state-machine.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { getTrialDeadline } from '../../domain/run/machine/trial.ts';
import { addTurnTime, type TurnTimes } from '../../domain/run/overview/estimate.ts';
import type { RunCheck } from '../../domain/run/preflight/recheck-repair.ts';
import { describeChangesWhileAway } from '../../domain/run/preflight/while-away.ts';
import type { RunReport } from '../../domain/run/report/report.ts';
import type { TimedEvent } from '../../domain/run/report/report-history.ts';
import type { NodeObservation, RunNodeState, RunPlan, RunState } from '../../domain/run/types.ts';
import type { Breakage } from '../../domain/run/verify/breakage.ts';
import type { RunEvidence } from '../../domain/run/verify/evidence.ts';
import { hasRebooted } from '../../domain/run/verify/health.ts';
import type { StatusReporter } from './effect-handlers.ts';
import type { RunRecord } from './journal.ts';
import type { FollowedStep, RunActivity, RunProgress, StepMilestones } from './run-view.ts';

/** Holds a run's state and its timestamps, both derived from the journal. */
export interface RunTracker {
  readonly state: RunState;
  readonly turns: readonly TurnTimes[];
  /** When the last event happened. */
  readonly changedAt: number | null;
  readonly milestones: StepMilestones | null;
  /** When the last step started, or null before the first step. */
  readonly stepAt: number | null;
  /** When talosctl last applied a configuration, or null. A trial's timeout runs from then, even if other steps follow. */
  readonly appliedAt: number | null;
  readonly endedAt: number | null;
  /** When each current reason for a pause or a stop was recorded, by its key. */
  readonly reasonTimes: ReadonlyMap<string, number>;
}

function createTracker(plan: RunPlan, advise: Advise): RunTracker {
  return {
    state: { ...initRunState(plan).state, advise },
    turns: plan.nodes.map(() => ({ startedAt: null, endedAt: null })),
    changedAt: null,
    milestones: null,
    stepAt: null,
    appliedAt: null,
    endedAt: null,
    reasonTimes: new Map(),
  };
}

/** `state` is the state of the run after the entry. */
export function advanceTracker(track: RunTracker, { at, event }: TimedEvent, state: RunState): RunTracker {
  const before = track.state;
  const isStep = state.step !== null && state.step.ticket > (before.step?.ticket ?? 0) && event.type === 'confirmed';
  // The time in which no talos-tui was running belongs to no part of a turn.
  const passedMs = event.type === 'resumed' ? 0 : at - (track.changedAt ?? at);
  return {
    state,
    turns: track.turns
      .map((turn, index) => (index === before.at ? addTurnTime(turn, before, passedMs) : turn))
      .map((turn, index) =>
        updateTurnTimes(turn, [before.nodes[index], state.nodes[index]], at, state.phase === 'ended'),
      ),
    changedAt: at,
    milestones: withVerifiedAt(
      withObservedEvent(isStep ? createStepMilestones(state) : track.milestones, before, { at, event }),
      before,
      state,
      at,
    ),
    stepAt: isStep || event.type === 'started' || event.type === 'install started' ? at : track.stepAt,
    appliedAt: getNextAppliedAt(track, { at, event }, state),
    endedAt: track.endedAt ?? (state.phase === 'ended' ? at : null),
    reasonTimes: updateReasonTimes(track, state, at),
  };
}

function updateReasonTimes({ reasonTimes }: RunTracker, state: RunState, at: number): RunTracker['reasonTimes'] {
  const keys = [...state.reasons, ...state.disturbances, ...(state.pauseWanted ?? [])].flatMap(({ key }) => key ?? []);
  return new Map(keys.map((key) => [key, reasonTimes.get(key) ?? at]));
}

function getNextAppliedAt(track: RunTracker, { at, event }: TimedEvent, { step }: RunState): number | null {
  if (step?.action !== 'apply') return track.appliedAt;
  if (event.type === 'confirmed') return null;
  return event.type === 'step ended' ? (track.appliedAt ?? at - (event.ago ?? 0)) : track.appliedAt;
}

export function replayJournal(
  plan: RunPlan,
  entries: readonly TimedEvent[],
  advise: Advise = formatUnboundStep,
): RunTracker {
  return entries.reduce(
    (track, entry) => advanceTracker(track, entry, replayRunEvent(track.state, entry.event).state),
    createTracker(plan, advise),
  );
}

/** Applies an observation of the current node, whether or not it is recorded in the journal. */
export function withObservation(
  occurrences: StepMilestones | null,
  state: RunState,
  now: NodeObservation,
  at: number,
): StepMilestones | null {
  if (occurrences === null) return null;
  if (!now.answers) return { ...occurrences, downAt: occurrences.downAt ?? at };
  const { before } = getCurrentStep(state)?.nodeState ?? {};
  const isBooted = before ? hasRebooted(before, now) === true : false;
  const isRunning = isBooted && now.stage === 'running';
  return {
    ...occurrences,
    answeredAt: at,
    bootedAt: occurrences.bootedAt ?? (isBooted ? at : null),
    runningAt: occurrences.runningAt ?? (isRunning ? at : null),
  };
}

const isNodeFinished = (own: RunNodeState | undefined): boolean => own?.state === 'done' || own?.state === 'skipped';

/** A failed node's turn stays open until the run ends, because the node can still be retried. */
function updateTurnTimes(
  turn: TurnTimes,
  [before, after]: readonly [RunNodeState | undefined, RunNodeState | undefined],
  at: number,
  hasEnded: boolean,
): TurnTimes {
  const isStarted = (after?.confirmations ?? 0) > (before?.confirmations ?? 0);
  // A node that is waiting again has had no attempt, e.g. because another computer held the lease.
  if (isStarted && turn.startedAt !== null)
    return before?.state === 'waiting' ? { ...turn, startedAt: at, watchMs: 0, userMs: 0 } : { ...turn, retriedAt: at };
  const startedAt = isStarted ? at : turn.startedAt;
  const isOverNow = isNodeFinished(after) || (hasEnded && startedAt !== null);
  const endedAt = turn.endedAt ?? (isOverNow ? at : null);
  const isSame = startedAt === turn.startedAt && endedAt === turn.endedAt;
  return isSame ? turn : { ...turn, startedAt, endedAt };
}

function createStepMilestones(state: RunState): StepMilestones | null {
  const address = getCurrentStep(state)?.node.address;
  if (address === undefined) return null;
  return { address, answeredAt: null, downAt: null, bootedAt: null, runningAt: null, verifiedAt: null };
}

function withObservedEvent(
  occurrences: StepMilestones | null,
  before: RunState,
  { at, event }: TimedEvent,
): StepMilestones | null {
  const isForCurrentStep = event.type === 'observed' && event.ticket === before.step?.ticket;
  return isForCurrentStep ? withObservation(occurrences, before, event.observation, at) : occurrences;
}

/** Sets `verifiedAt` when the node is done or has failed, and clears it when the node is watched again. */
function withVerifiedAt(
  occurrences: StepMilestones | null,
  before: RunState,
  state: RunState,
  at: number,
): StepMilestones | null {
  if (occurrences === null || before.phase !== 'working') {
    const isAgain = occurrences !== null && state.phase === 'working';
    return isAgain ? { ...occurrences, verifiedAt: null } : occurrences;
  }
  const own = state.nodes[before.at];
  const isFinal = own?.state === 'done' || own?.state === 'failed';
  return isFinal && occurrences.verifiedAt === null ? { ...occurrences, verifiedAt: at } : occurrences;
}

export interface LiveRun {
  readonly journal: string;
  readonly begunAt: number;
  track: RunTracker;
  entries: readonly TimedEvent[];
  activity: RunActivity | null;
  podMove?: RunProgress['podMove'];
  evidence?: RunEvidence | undefined;
  checks: readonly RunCheck[];
  /** The state before the run was resumed. It is null for a new run, and is reset to null once `meanwhile` is filled. */
  before: RunState | null;
  meanwhile: readonly string[];
  /** True if the run had already ended when `meanwhile` was filled. */
  hadEnded?: boolean;
  report: string | null;
  ended?: RunReport;
  breakages?: readonly Breakage[];
  alsoLeft: readonly string[];
  /** This holds any problem other than a failure to write the journal. */
  problem: string | null;
  isUserPresent: boolean;
}

export function createLiveRun(
  journal: string,
  { plan, begunAt, entries }: Pick<RunRecord, 'plan' | 'begunAt' | 'entries'>,
  advise: Advise,
): LiveRun {
  return {
    journal,
    begunAt,
    track: replayJournal(plan, entries, advise),
    entries,
    activity: null,
    checks: [],
    before: null,
    meanwhile: [],
    report: null,
    alsoLeft: [],
    problem: null,
    isUserPresent: false,
  };
}

export function toRunProgress(
  live: LiveRun,
  step: FollowedStep | null,
  recordProblem: string | null,
  podWatchMs: number,
): RunProgress {
  const { journal, begunAt, track, activity, checks, meanwhile, report, ended, alsoLeft } = live;
  return {
    state: track.state,
    journal,
    startedAt: begunAt,
    turns: track.turns,
    changedAt: track.changedAt,
    podWatchMs,
    step,
    milestones: track.milestones,
    trialEndsAt: getTrialDeadline(track.state, track.appliedAt),
    activity,
    podMove: live.podMove,
    evidence: live.evidence,
    isUserPresent: live.isUserPresent,
    checks,
    // Once a resumed run has continued to its end, its final summary supersedes these lines.
    meanwhile: track.state.phase === 'ended' && !live.hadEnded ? [] : meanwhile,
    report,
    ended,
    breakages: live.breakages,
    reasonTimes: track.reasonTimes,
    alsoLeft,
    problem: recordProblem ?? live.problem,
  };
}

/**
 * Summarises what happened while no talos-tui was running, once the step's state is known and the node has been
 * observed. `isRunning` returns true if the talosctl of a ticket was found to be running.
 */
export function updateResumeSummary(live: LiveRun, isRunning: (ticket: number) => boolean): void {
  const { state } = live.track;
  const { before } = live;
  if (before === null) return;
  const { step, phase } = state;
  const isOpen = (phase === 'working' || phase === 'failed') && step !== null;
  const isKnown = !isOpen || step.end !== null || isRunning(step.ticket);
  const isObserved = !isOpen || (getCurrentStep(state)?.nodeState.observation ?? null) !== null;
  if (!isKnown || !isObserved) return;
  live.meanwhile = describeChangesWhileAway(before, state);
  live.hadEnded = phase === 'ended';
  live.before = null;
}

/** Reports the progress of a background task until the task is done or aborted. */
export function createActivityReporter(
  live: LiveRun,
  signal: AbortSignal,
  now: () => number,
  onChange: () => void,
): { readonly notify: StatusReporter; readonly done: () => void } {
  let own: RunActivity | null = null;
  return {
    notify(text, until) {
      if (signal.aborted) return;
      const since = own?.text === text ? own.since : now();
      own = { text, since, until: until ?? null };
      live.activity = own;
      onChange();
    },
    done() {
      if (live.activity === own) live.activity = null;
    },
  };
}
