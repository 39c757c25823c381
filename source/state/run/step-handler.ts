import { auditOutcomes } from '../../domain/cluster/history/history.ts';
import { hasInstalled, isBeforeReboot } from '../../domain/run/machine/installation.ts';
import { interpretExit, isInterruptedInDrain, type ReportedProgress } from '../../domain/run/machine/progress.ts';
import type { RunEvent, RunEventOfType, RunPlan, TalosctlExit } from '../../domain/run/types.ts';
import type { StepState } from '../../run-step/step-state.ts';
import { explainError, explainErrorMessage } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import { followStepOutput, getStepFolder, isAtInstallation, type StepFollower } from './followed-step.ts';
import type { RunDependencies } from './run-tools.ts';
import type { FollowedStep } from './run-view.ts';
import {
  type ClearedStep,
  createStepAuditLog,
  explainStartFailure,
  launchStep,
  recordExit,
  type StepAuditLog,
  type StepTarget,
  stopTalosctl,
} from './step-process.ts';

type RefusalOrigin = Pick<RunEventOfType<'not started'>, 'isDrainFailed' | 'isByJudge'>;

/** Controls the talosctl process that changes a node. Only one runs at a time. */
export interface StepHandler {
  /** Starts talosctl under a supervisor. It is called once per ticket, after the confirmation is recorded. */
  readonly start: (target: ClearedStep, signal: AbortSignal) => Promise<void>;
  /** Runs the first of a command's two parts to its end. Returns why the reboot must not follow, or null. */
  readonly install: (target: ClearedStep) => Promise<string | null>;
  /** Records that the step must not start after all. If it is installing, the record waits for that. */
  readonly refuse: (target: StepTarget, reason: string, origin?: RefusalOrigin) => Promise<void>;
  /** Reattaches to a step of an earlier talos-tui. It never starts anything. */
  readonly attach: (target: StepTarget, signal: AbortSignal) => Promise<void>;
  /** Only shows the output of a step that is already known to have ended. */
  readonly show: (target: StepTarget) => void;
  /** Stops talosctl at the user's request. Returns an error message, or null on success. */
  readonly end: (target: StepTarget) => Promise<string | null>;
  readonly followed: () => FollowedStep | null;
  /** Returns true if the talosctl of this ticket was found to be running. */
  readonly isRunning: (ticket: number) => boolean;
  /** Stops following the output. The step itself continues. */
  readonly close: () => void;
}

export interface StepHandlerOptions {
  readonly tools: RunDependencies;
  readonly journal: string;
  readonly plan: RunPlan;
  readonly dispatch: (event: RunEvent) => void;
  readonly onChange: () => void;
  /** Called with the reason the step's state cannot be read, and with null once it can. */
  readonly onFailure: (message: string | null) => void;
}

/** If a step ended longer ago than this, its exit was not noticed as it happened. */
const lateExitThresholdMs = 2000;

/** Reports 'sequence done' once per step, because talosctl may keep waiting for a node that will never return. */
function createSequenceReporter(answer: StepHandlerOptions['dispatch']) {
  let reportedTicket: number | null = null;
  return ({ step: { ticket }, node: { address } }: StepTarget, { isSequenceDone }: ReportedProgress): void => {
    if (!isSequenceDone || reportedTicket === ticket) return;
    reportedTicket = ticket;
    answer({ type: 'sequence done', address, ticket });
  };
}

function createOutputFollower(
  { tools, journal, onChange }: StepHandlerOptions,
  reportSequence: ReturnType<typeof createSequenceReporter>,
) {
  const { steps, now } = tools;
  let following: StepFollower | null = null;
  let isStopped = false;
  return {
    follow(target: StepTarget, onExit: (state: StepState, reportedTicket: ReportedProgress) => void): void {
      if (isStopped) return;
      following?.stop();
      const { step, node, isInstallation = false } = target;
      following = followStepOutput({
        folder: getStepFolder(journal, step.ticket, isInstallation),
        isInstallation,
        earlier: following?.step(),
        step,
        address: node.address,
        startedAt: target.startedAt ?? now(),
        follow: steps.followStep,
        now,
        onChange() {
          const reportedTicket = following?.step().reported;
          if (reportedTicket) reportSequence(target, reportedTicket);
          onChange();
        },
        onExit,
      });
      onChange();
    },
    followed: (): FollowedStep | null => following?.step() ?? null,
    stop(): void {
      isStopped = true;
      following?.stop();
    },
  };
}

/** A trial's timeout runs from talosctl's exit, which may have happened while no talos-tui was running. */
function getTimeSinceExit({ steps, now }: RunDependencies, folder: string): { readonly ago?: number } {
  const endedAt = steps.endOfStep(folder);
  const ago = endedAt === null ? 0 : Math.round(now() - endedAt);
  return ago > lateExitThresholdMs ? { ago } : {};
}

/** Runs or follows the first of a command's two parts. Each result says why the reboot must not follow, or is null. */
function createInstaller(
  { tools, journal, dispatch }: StepHandlerOptions,
  auditLog: StepAuditLog,
  output: ReturnType<typeof createOutputFollower>,
) {
  const results = new Map<number, Promise<string | null>>();
  const hasRun = new Set<number>();
  const follow = (target: StepTarget) =>
    new Promise<string | null>((resolve) =>
      output.follow(target, (state, reported) => {
        if (state.kind === 'not started') return resolve(explainErrorMessage(state.reason));
        const end = state.kind === 'ended' ? interpretExit(reported, state.end) : ({ kind: 'unknown' } as const);
        const exit = recordExit(auditLog, target, end, reported);
        hasRun.add(exit.ticket);
        dispatch({ type: 'install ended', ...exit });
        resolve(hasInstalled(exit) ? null : 'talosctl has not finished the installation');
      }),
    );
  async function start(target: ClearedStep): Promise<string | null> {
    try {
      auditLog.before(target, auditOutcomes.begun);
      await launchStep(tools, target, getStepFolder(journal, target.step.ticket, true));
    } catch (error) {
      return explainStartFailure(error, journal);
    }
    return follow(target);
  }
  return {
    start(target: ClearedStep): Promise<string | null> {
      const result = start({ ...target, isInstallation: true });
      results.set(target.step.ticket, result);
      return result;
    },
    /** Returns whether its talosctl still runs. @throws any file system error */
    attach(target: StepTarget): boolean {
      const { ticket, install } = target.step;
      if (!isBeforeReboot(target.step)) return false;
      const state = tools.steps.settleStep(getStepFolder(journal, ticket, true));
      if (install?.end) output.follow({ ...target, isInstallation: true }, () => undefined);
      else results.set(ticket, follow({ ...target, isInstallation: true }));
      return state.kind === 'running';
    },
    /** Calls `next` once the step is not installing, with whether it has run an installation. */
    after({ step }: StepTarget, next: (hasRun: boolean) => void): void {
      const result = results.get(step.ticket);
      if (result) void result.then(() => next(hasRun.has(step.ticket)));
      else next(Boolean(step.install?.end));
    },
  };
}

export function createStepHandler(options: StepHandlerOptions): StepHandler {
  const { tools, journal, plan, dispatch } = options;
  const { steps, limits } = tools;
  const auditLog = createStepAuditLog(tools, plan);
  let running: number | null = null;
  const reportSequence = createSequenceReporter(dispatch);
  const output = createOutputFollower(options, reportSequence);
  const installer = createInstaller(options, auditLog, output);
  let isClosed = false;

  const getFolder = ({ step, isInstallation }: StepTarget): string =>
    getStepFolder(journal, step.ticket, isInstallation);

  /** The undo comes first, so that a resumed run repeats it if the program is killed meanwhile. */
  async function notStarted(
    target: StepTarget,
    cause: string,
    { isDrainFailed, isByJudge }: RefusalOrigin = {},
  ): Promise<void> {
    const undoError = target.undo ? await target.undo() : null;
    if (target.undo && isClosed) return;
    const reason = undoError === null ? cause : `${cause}; ${undoError}`;
    const about = { address: target.node.address, ticket: target.step.ticket };
    const isInterrupted = target.startedAt !== null && undoError === null;
    const marks = {
      ...(isInterrupted && { isInterrupted }),
      ...(isDrainFailed && { isDrainFailed }),
      ...(undoError === null ? isByJudge && { isByJudge } : { isUndoFailed: true }),
    };
    installer.after(target, (hasRun) => {
      auditLog.after({ ...target, isInstallation: !hasRun }, auditOutcomes.notStarted(reason));
      dispatch({ type: 'not started', ...about, reason, ...marks });
    });
  }

  function ended(target: StepTarget, end: TalosctlExit, reportedTicket: ReportedProgress): void {
    reportSequence(target, reportedTicket);
    const isLost = isInterruptedInDrain(reportedTicket, end) && !tools.stepCommandOf(target.step.command).isElsewhere;
    dispatch({
      type: 'step ended',
      ...recordExit(auditLog, target, end, reportedTicket),
      ...(isLost && { isLostInDrain: true }),
      ...getTimeSinceExit(tools, getFolder(target)),
    });
  }

  /** `isStarted` means the start is in the journal, so the step can no longer count as never started. */
  function followToEnd(target: StepTarget, isStarted: boolean): void {
    output.follow(target, (state, reportedTicket) => {
      if (state.kind === 'ended') ended(target, interpretExit(reportedTicket, state.end), reportedTicket);
      else if (state.kind === 'not started' && !isStarted) void notStarted(target, explainErrorMessage(state.reason));
      else ended(target, { kind: 'unknown' }, reportedTicket);
    });
  }

  /** `isNew` is true if this process has just handed the step to its supervisor. */
  function adoptStep(target: StepTarget, state: StepState, isNew: boolean): void {
    if (isClosed) return;
    const { ticket, isStarted } = target.step;
    if (state.kind === 'not started' && !isStarted) {
      void notStarted(target, explainErrorMessage(state.reason));
      return;
    }
    if (state.kind === 'running') running = ticket;
    const isSure = isNew || (state.kind === 'running' && state.child !== null);
    if (isSure && !isStarted) dispatch({ type: 'started', address: target.node.address, ticket });
    followToEnd(target, isStarted || isSure);
  }

  /** Retries until the step's state can be read. */
  async function settle(target: StepTarget, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const state = steps.settleStep(getFolder(target));
        if (state.kind === 'not started' && installer.attach(target)) running = target.step.ticket;
        adoptStep(target, state, false);
        return options.onFailure(null);
      } catch (error) {
        options.onFailure(`cannot read the state of talosctl: ${explainError(error)}`);
        await abortableDelay(limits.retry, signal);
      }
    }
  }

  return {
    async start(target, signal) {
      let state: StepState;
      try {
        auditLog.before(target, auditOutcomes.begun);
        state = await launchStep(tools, target, getFolder(target));
      } catch (error) {
        // If the step's folder exists, some process has already handed the step to a supervisor.
        const isHandedOver = (error as NodeJS.ErrnoException).code === 'EEXIST';
        if (!isHandedOver) return notStarted(target, explainStartFailure(error, journal));
        return settle(target, signal);
      }
      adoptStep(target, state, true);
    },
    install: installer.start,
    refuse: notStarted,
    attach: settle,
    show: (target) => output.follow({ ...target, isInstallation: isAtInstallation(target.step) }, () => undefined),
    end(target) {
      const current = { ...target, isInstallation: target.step.install?.end === null };
      return stopTalosctl(tools, auditLog, current, getFolder(current));
    },
    followed: output.followed,
    isRunning: (ticket) => running === ticket,
    close() {
      isClosed = true;
      output.stop();
    },
  };
}
