import { hasRebooted } from '../../domain/run/health.ts';
import { advance, begin } from '../../domain/run/machine.ts';
import type { RunCheck } from '../../domain/run/recheck-power.ts';
import type { RunReport } from '../../domain/run/report.ts';
import { trialEndOf } from '../../domain/run/trial.ts';
import { turnOf } from '../../domain/run/turn.ts';
import type { NodeState, Observation, RunPlan, RunState } from '../../domain/run/types.ts';
import { sinceOf } from '../../domain/run/while-away.ts';
import type { Tell } from './hands.ts';
import type { JournalEntry, RunRecord } from './journal.ts';
import type { Activity, FollowedStep, RunProgress, Sightings, TurnTimes } from './run-view.ts';

/** The state of a run and its times, from its journal. */
export interface ProgressTrack {
  readonly state: RunState;
  readonly turns: readonly TurnTimes[];
  readonly sightings: Sightings | null;
  /** When the last step was begun; null where there was none. */
  readonly stepAt: number | null;
  /** When talosctl had last applied a configuration; null before. A trial counts from then, whatever is started after it. */
  readonly appliedAt: number | null;
  /** null before the run has ended. */
  readonly endedAt: number | null;
}

function trackOf(plan: RunPlan): ProgressTrack {
  return {
    state: begin(plan).state,
    turns: plan.nodes.map(() => ({ startedAt: null, endedAt: null })),
    sightings: null,
    stepAt: null,
    appliedAt: null,
    endedAt: null,
  };
}

/** @param state - after the entry */
export function trackAfter(track: ProgressTrack, { at, event }: JournalEntry, state: RunState): ProgressTrack {
  const before = track.state;
  const isStep = state.step !== null && state.step.ticket > (before.step?.ticket ?? 0) && event.type === 'confirmed';
  return {
    state,
    turns: track.turns.map((turn, index) =>
      turnAfter(turn, [before.nodes[index], state.nodes[index]], at, state.phase === 'ended'),
    ),
    sightings: verified(sighted(isStep ? begun(state) : track.sightings, before, { at, event }), before, state, at),
    stepAt: isStep || event.type === 'started' ? at : track.stepAt,
    appliedAt: appliedAt(track, { at, event }, state),
    endedAt: track.endedAt ?? (state.phase === 'ended' ? at : null),
  };
}

function appliedAt(track: ProgressTrack, { at, event }: JournalEntry, { step }: RunState): number | null {
  if (step?.action !== 'apply') return track.appliedAt;
  if (event.type === 'confirmed') return null;
  return event.type === 'step ended' ? (track.appliedAt ?? at - (event.ago ?? 0)) : track.appliedAt;
}

/** The run after the entries of its journal. */
export function replayTrack(plan: RunPlan, entries: readonly JournalEntry[]): ProgressTrack {
  return entries.reduce(
    (track, entry) => trackAfter(track, entry, advance(track.state, entry.event).state),
    trackOf(plan),
  );
}

/** What is seen of the node whose step it is, be it written down or not. */
export function seen(sightings: Sightings | null, state: RunState, now: Observation, at: number): Sightings | null {
  if (sightings === null) return null;
  if (!now.answers) return { ...sightings, downAt: sightings.downAt ?? at };
  const { before } = turnOf(state)?.own ?? {};
  const isBooted = before ? hasRebooted(before, now) === true : false;
  const isRunning = isBooted && now.stage === 'running';
  return {
    ...sightings,
    answeredAt: at,
    bootedAt: sightings.bootedAt ?? (isBooted ? at : null),
    runningAt: sightings.runningAt ?? (isRunning ? at : null),
  };
}

const isOver = (own: NodeState | undefined): boolean => own?.state === 'done' || own?.state === 'skipped';

/** A node that has failed can still be tried again, until the run ends. */
function turnAfter(
  turn: TurnTimes,
  [before, after]: readonly [NodeState | undefined, NodeState | undefined],
  at: number,
  hasEnded: boolean,
): TurnTimes {
  const isStarted = turn.startedAt === null && (after?.confirmations ?? 0) > (before?.confirmations ?? 0);
  const startedAt = isStarted ? at : turn.startedAt;
  const isOverNow = isOver(after) || (hasEnded && startedAt !== null);
  const endedAt = turn.endedAt ?? (isOverNow ? at : null);
  const isSame = startedAt === turn.startedAt && endedAt === turn.endedAt;
  return isSame ? turn : { startedAt, endedAt };
}

function begun(state: RunState): Sightings | null {
  const address = turnOf(state)?.node.address;
  if (address === undefined) return null;
  return { address, answeredAt: null, downAt: null, bootedAt: null, runningAt: null, verifiedAt: null };
}

function sighted(sightings: Sightings | null, before: RunState, { at, event }: JournalEntry): Sightings | null {
  const isOfStep = event.type === 'observed' && event.ticket === before.step?.ticket;
  return isOfStep ? seen(sightings, before, event.observation, at) : sightings;
}

/** Its verdict is final when it is done or has failed, and no longer when it is looked at again. */
function verified(sightings: Sightings | null, before: RunState, state: RunState, at: number): Sightings | null {
  if (sightings === null || before.phase !== 'working') {
    const isAgain = sightings !== null && state.phase === 'working';
    return isAgain ? { ...sightings, verifiedAt: null } : sightings;
  }
  const own = state.nodes[before.at];
  const isFinal = own?.state === 'done' || own?.state === 'failed';
  return isFinal && sightings.verifiedAt === null ? { ...sightings, verifiedAt: at } : sightings;
}

/** The data behind the view of our own run. */
export interface Live {
  readonly journal: string;
  readonly begunAt: number;
  track: ProgressTrack;
  entries: readonly JournalEntry[];
  activity: Activity | null;
  checks: readonly RunCheck[];
  /** As it was before it was taken up; null where it was not, and once it was said what has happened since. */
  before: RunState | null;
  meanwhile: readonly string[];
  /** The run was over when that was said. */
  hadEnded?: boolean;
  report: string | null;
  ended?: RunReport;
  alsoLeft: readonly string[];
  /** Beyond that the journal cannot be written. */
  trouble: string | null;
}

/** A run as its journal tells it. */
export function liveOf(
  journal: string,
  { plan, begunAt, entries }: Pick<RunRecord, 'plan' | 'begunAt' | 'entries'>,
): Live {
  return {
    journal,
    begunAt,
    track: replayTrack(plan, entries),
    entries,
    activity: null,
    checks: [],
    before: null,
    meanwhile: [],
    report: null,
    alsoLeft: [],
    trouble: null,
  };
}

export function progressOf(live: Live, step: FollowedStep | null, trouble: string | null): RunProgress {
  const { journal, begunAt, track, activity, checks, meanwhile, report, ended, alsoLeft } = live;
  return {
    state: track.state,
    journal,
    startedAt: begunAt,
    turns: track.turns,
    step,
    sightings: track.sightings,
    trialEndsAt: trialEndOf(track.state, track.appliedAt),
    activity,
    checks,
    // Once a resumed run has gone on to its end, its summary is newer.
    meanwhile: track.state.phase === 'ended' && !live.hadEnded ? [] : meanwhile,
    report,
    ended,
    alsoLeft,
    trouble: trouble ?? live.trouble,
  };
}

/**
 * Says what has happened since the run was left: once it is known how the step stands, and the node was looked at.
 *
 * @param isRunning - whether the talosctl of this ticket was found to run
 */
export function tellMeanwhile(live: Live, isRunning: (ticket: number) => boolean): void {
  const [{ state }, { before }] = [live.track, live];
  if (before === null) return;
  const { step, phase } = state;
  const isOpen = (phase === 'working' || phase === 'failed') && step !== null;
  const isKnown = !isOpen || step.end !== null || isRunning(step.ticket);
  const isSeen = !isOpen || (turnOf(state)?.own.seen ?? null) !== null;
  if (!isKnown || !isSeen) return;
  live.meanwhile = sinceOf(before, state);
  live.hadEnded = phase === 'ended';
  live.before = null;
}

/** Says what a question is at, until it has its answer or is no longer asked. */
export function tellerOf(
  live: Live,
  signal: AbortSignal,
  now: () => number,
  onChange: () => void,
): { readonly tell: Tell; readonly done: () => void } {
  let own: Activity | null = null;
  return {
    tell(words, until) {
      if (signal.aborted) return;
      const since = own?.words === words ? own.since : now();
      own = { words, since, until: until ?? null };
      live.activity = own;
      onChange();
    },
    done() {
      if (live.activity === own) live.activity = null;
    },
  };
}
