import { getAutoConfirmation } from '../../domain/run/machine/confirmation.ts';
import { initRunState } from '../../domain/run/machine/state-machine.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { getTrialDeadline } from '../../domain/run/machine/trial.ts';
import type { TimedEvent } from '../../domain/run/report/report-history.ts';
import type { RunEvent, RunPlan, RunState, RunTransition } from '../../domain/run/types.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay, detectSleep } from '../pause.ts';
import { createAvailabilityWatch } from './availability-watch.ts';
import { createDispatcher } from './dispatcher.ts';
import { createBackgroundTasks, type EffectContext } from './effect-context.ts';
import type { SignalWatch } from './effect-handlers.ts';
import { createEffectRunner, type EffectRunner } from './effects.ts';
import type { Journal } from './journal.ts';
import { planUncordonAfterQuit } from './last-uncordon.ts';
import { createStrandedCordonWatch } from './lift-cordon.ts';
import { finishRunReport } from './report-files.ts';
import {
  advanceTracker,
  createActivityReporter,
  createLiveRun,
  type LiveRun,
  type RunTracker,
  toRunProgress,
  updateResumeSummary,
  withObservation,
} from './run-progress.ts';
import type { RunDependencies } from './run-tools.ts';
import type { ExitWait, RunProgress } from './run-view.ts';
import { createStepHandler, type StepHandler } from './step-handler.ts';
import { createStopWatch } from './stop-watch.ts';

/** This margin is added because the node may have started its trial timer slightly later than we recorded. */
const trialEndMarginMs = 5000;
const clockCheckIntervalMs = 1000;

/** The node's timer runs on while this computer sleeps, but on Linux ours does not. */
async function waitUntil(end: number, now: () => number, signal: AbortSignal): Promise<void> {
  do await abortableDelay(Math.max(0, Math.min(clockCheckIntervalMs, end - now())), signal);
  while (now() < end && !signal.aborted);
}

/** Emits 'trial over' when a trial's time is up. The returned function must be called after every event. */
function createTrialTimer(
  { tasks, dispatch }: Pick<EffectContext, 'tasks' | 'dispatch'>,
  now: () => number,
): (track: RunTracker) => void {
  let running: number | null = null;
  return ({ state, appliedAt }) => {
    const end = getTrialDeadline(state, appliedAt);
    const address = getCurrentStep(state)?.node.address;
    const ticket = state.step?.ticket ?? null;
    // A new step cancels the timer. If that step never starts, the trial continues and needs a new timer.
    if (ticket !== running) running = null;
    if (end === null || address === undefined || ticket === null || ticket === running) return;
    running = ticket;
    const isNeeded = (run: RunState): boolean => run.step?.ticket === ticket && run.phase !== 'ended';
    tasks.begin('trial', isNeeded, async (signal) => {
      const { hasSlept } = await detectSleep(() => waitUntil(end + trialEndMarginMs, now, signal));
      if (!signal.aborted) dispatch({ type: 'trial over', address, ticket, ...(hasSlept && { hasSlept }) });
    });
  };
}

export interface RunSessionOptions {
  readonly tools: RunDependencies;
  readonly journal: Journal;
  readonly plan: RunPlan;
  /** In ms since the epoch. */
  readonly begunAt: number;
  readonly release: () => void;
  readonly onAdvance: () => void;
  /** Called when only the display changes, such as talosctl's output or a node's last response. */
  readonly onChange: () => void;
}

/** A session is a run of this process, which holds the cluster's lock and writes the journal. */
export interface RunSession {
  readonly progress: () => RunProgress;
  readonly state: () => RunState;
  /** Handles a choice by the user. Returns true if it was accepted. */
  readonly submitChoice: (event: RunEvent) => boolean;
  readonly nudge: (address: string) => void;
  /** Returns true once the run has ended and its report is written, at which point the lock is released. */
  readonly isFinished: () => boolean;
  /** Stops watching and releases the lock. Running steps continue. Returns the wait for an uncordon, if one is due. */
  readonly close: () => Promise<ExitWait | null>;
}

/** Starts a new run, whose plan must already be in the journal. */
export function startRunSession(options: RunSessionOptions): RunSession {
  const { session, startEffects } = createSession(options, []);
  startEffects(initRunState(options.plan));
  return session;
}

/** Resumes a run that an earlier talos-tui started. It checks the current state and starts nothing. */
export function resumeRunSession(options: RunSessionOptions, entries: readonly TimedEvent[]): RunSession {
  const { session, live, stepHandler, dispatcher, tidyUp } = createSession(options, entries);
  const { state, stepAt } = live.track;
  live.before = state;
  const node = getCurrentStep(state)?.node;
  // Only a step that has ended is shown here. A step that may still be running is handled by the `attach` effect.
  if (state.step && state.step.end !== null && node) {
    stepHandler.show({ step: state.step, node, startedAt: stepAt });
  }
  dispatcher.dispatch({ type: 'resumed' });
  tidyUp();
  return session;
}

const isConsent = (event: RunEvent): boolean =>
  event.type === 'confirmed' || (event.type === 'chosen' && event.choice === 'all workers');

/** Watches for what pauses the run, and for the signals that its comparisons judge. Its image pulls end with this watch. */
function watchCluster(
  { tools: { handlers }, journal, begunAt, onChange }: RunSessionOptions,
  { state, dispatch }: Pick<EffectContext, 'state' | 'dispatch'>,
  live: LiveRun,
): SignalWatch {
  const stopDisturbances = handlers.watchCluster(state, (reasons) => dispatch({ type: 'disturbed', reasons }));
  const stopPulls = handlers.openImagePulls();
  const signals = handlers.watchSignals({
    getState: state,
    journal: journal.path,
    begunAt,
    onEvidence(evidence) {
      live.evidence = evidence;
      onChange();
    },
  });
  function stop(): void {
    stopDisturbances();
    stopPulls();
    signals.stop();
  }
  return {
    noteRun: () => (state().phase === 'ended' ? stop() : signals.noteRun()),
    stop,
  };
}

/** The effects report through these what the journal does not keep. */
function createLiveUpdaters(live: LiveRun, now: () => number, onChange: () => void) {
  return {
    reporter: (signal) => createActivityReporter(live, signal, now, onChange),
    showMessage(message) {
      live.activity = { text: message, since: now(), until: null };
      onChange();
    },
    onPodMove(isMoving) {
      const { step } = live.track.state;
      live.podMove = step ? { ticket: step.ticket, endedAt: isMoving ? null : now() } : undefined;
      onChange();
    },
    onChecks(checks) {
      live.checks = checks;
    },
    onObservation(observation) {
      const { milestones } = live.track;
      live.track = { ...live.track, milestones: withObservation(milestones, live.track.state, observation, now()) };
      onChange();
    },
    answeredAt: () => live.track.milestones?.answeredAt ?? null,
    stepAt: () => live.track.stepAt,
  } satisfies Partial<EffectContext>;
}

function createSession(options: RunSessionOptions, entries: readonly TimedEvent[]) {
  const { tools, journal, plan, onAdvance, onChange } = options;
  const live = createLiveRun(journal.path, { plan, begunAt: options.begunAt, entries }, options.tools.advise);
  const state = (): RunState => live.track.state;
  const tasks = createBackgroundTasks();
  const dispatcher = createDispatcher({
    append: journal.append,
    state,
    now: tools.now,
    retryMs: tools.limits.retry,
    onFailure: onAdvance,
    onAdvance: applyAdvance,
  });
  const stepHandler = createStepHandler({
    tools,
    journal: journal.path,
    plan,
    dispatch: dispatcher.dispatch,
    onChange,
    onFailure(message) {
      live.problem = message;
      updateResumeSummary(live, stepHandler.isRunning);
      onChange();
    },
  });
  const finish = createSessionFinalizer(options, live, dispatcher.stop);
  const context = { tools, tasks, state, stepHandler, dispatch: dispatcher.dispatch, isStuck: dispatcher.isStuck };
  const effects: EffectRunner = createEffectRunner({
    ...context,
    journal: journal.path,
    ...createLiveUpdaters(live, tools.now, onChange),
    report: (signal) => runReportEffect(options, live, stepHandler, finish.now, signal),
  });
  const followTrial = createTrialTimer(context, tools.now);
  const followers = [createAvailabilityWatch(context, () => live.entries), createStrandedCordonWatch(context)];
  const followStop = createStopWatch(context, live);
  const watch = watchCluster(options, context, live);

  function applyAdvance(entry: TimedEvent, next: RunTransition): void {
    const before = state();
    live.entries = [...live.entries, entry];
    live.track = advanceTracker(live.track, entry, next.state);
    // The activity text belongs to the previous ticket or phase.
    if (next.state.ticket !== before.ticket || next.state.phase !== before.phase) live.activity = null;
    tasks.abortStale(next.state);
    followTrial(live.track);
    for (const follow of followers) follow();
    watch.noteRun();
    updateResumeSummary(live, stepHandler.isRunning);
    const confirmed = getAutoConfirmation(next.state, live.isUserPresent);
    if (confirmed) dispatcher.dispatch(confirmed);
    else {
      onAdvance();
      for (const effect of next.effects) effects.begin(effect, before);
      followStop(before);
    }
  }

  const session: RunSession = {
    state,
    progress: () => toRunProgress(live, stepHandler.followed(), dispatcher.getProblem(), tools.limits.podWatch),
    submitChoice(event) {
      if (isConsent(event) && effects.endOldQuestion()) return false;
      live.isUserPresent ||= isConsent(event);
      return dispatcher.submitChoice(event);
    },
    nudge: effects.nudge,
    isFinished: finish.isDone,
    async close() {
      dispatcher.stop();
      watch.stop();
      stepHandler.close();
      await tasks.stop();
      const wait = finish.isDone() ? null : planUncordonAfterQuit(tools, journal.path, state());
      finish.now();
      return wait;
    },
  };
  const startEffects = ({ state: first, effects: initialEffects }: RunTransition): void => {
    for (const effect of initialEffects) effects.begin(effect, first);
  };
  return { session, live, stepHandler, dispatcher, startEffects, tidyUp: effects.tidyUp };
}

async function runReportEffect(
  { tools, onChange }: RunSessionOptions,
  live: LiveRun,
  stepHandler: StepHandler,
  finish: () => void,
  signal: AbortSignal,
): Promise<void> {
  const { notify, done } = createActivityReporter(live, signal, tools.now, onChange);
  notify('writing the report');
  await finishRunReport(live, stepHandler.followed(), tools.handlers, signal);
  done();
  if (signal.aborted) return;
  finish();
  onChange();
}

/** Closes the journal and releases the cluster's lock, at most once. */
function createSessionFinalizer({ journal, release }: RunSessionOptions, live: LiveRun, stop: () => void) {
  let isDone = false;
  return {
    isDone: (): boolean => isDone,
    now(): void {
      if (isDone) return;
      isDone = true;
      stop();
      journal.close();
      try {
        release();
      } catch (error) {
        // A lock that could not be released still expires when this process exits.
        live.problem = `the cluster's lock could not be released: ${explainError(error)}`;
      }
    },
  };
}
