import path from 'node:path';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import { auditOutcomes } from '../../domain/cluster/history/history.ts';
import { getActionDirection } from '../../domain/run/machine/direction.ts';
import {
  inferInstallStatus,
  interpretExit,
  isInterruptedInDrain,
  type ReportedProgress,
} from '../../domain/run/machine/progress.ts';
import { summarizeConfigChange } from '../../domain/run/report/change-summary.ts';
import type { RunEvent, RunPlan, RunPlanNode, StepAttempt, TalosctlExit } from '../../domain/run/types.ts';
import type { StepState } from '../../run-step/step-state.ts';
import { openPrivateInput } from '../../talosctl/private-file.ts';
import { explainError, explainErrorMessage } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import { followStepOutput, getStepFolder, type StepFollower } from './followed-step.ts';
import type { RunDependencies } from './run-tools.ts';
import type { FollowedStep } from './run-view.ts';

/** jump/carry-step.ts keeps trying. */
const pendingStopText = 'talosctl may still be running: the stop is sent again until the jump host gets it';

interface StepAuditLog {
  /** @throws AppError if the entry cannot be logged, in which case the step must not run */
  readonly before: (target: StepTarget, outcome: string) => void;
  /** Never throws, because the outcome has happened anyway and the journal records it too. */
  readonly after: (target: StepTarget, outcome: string) => void;
}

const describeStepEnd = (end: TalosctlExit): string =>
  end.kind === 'code' ? auditOutcomes.exited(end.code) : 'its result is unknown';

function createStepAuditLog({ audit, handlers }: RunDependencies, plan: RunPlan): StepAuditLog {
  const before: StepAuditLog['before'] = (target, outcome) => {
    const { program, endpoint, node, command } = target.step.command;
    const what = [program, '-e', endpoint, '-n', node, ...command];
    const { action } = target.step;
    const task = target.node.task ?? plan.task;
    const summary = summarizeConfigChange(task, handlers.changedPaths(target.node));
    const { from, to } = getActionDirection({ node: target.node, task }, action);
    const hasVersions = action === 'upgrade' || (action === 'rollback' && from !== to);
    const details = {
      ...(summary !== undefined && { summary }),
      ...(hasVersions && { fromVersion: from, toVersion: to }),
    };
    audit.note({ cluster: plan.clusterName, node, what, ...details, outcome });
  };
  return {
    before,
    after(target, outcome) {
      try {
        before(target, outcome);
      } catch {
        // The journal records the outcome too.
      }
    },
  };
}

export interface StepTarget {
  readonly step: StepAttempt;
  readonly node: RunPlanNode;
  /** When the step started, in ms, or null if it is about to start. */
  readonly startedAt: number | null;
  /** Reverts the preparations for a step that never starts. Returns an error message, or null on success. */
  readonly undo?: () => Promise<string | null>;
}

export interface ClearedStep extends StepTarget {
  readonly permit: ChangePermit;
}

/** Controls the single talosctl process that changes a node. */
export interface StepHandler {
  /** Starts talosctl under a supervisor. It is called once per ticket, after the confirmation is recorded. */
  readonly start: (target: ClearedStep, signal: AbortSignal) => Promise<void>;
  /** Records that the step must not start after all. */
  readonly refuse: (target: StepTarget, reason: string, isDrainFailed?: boolean) => Promise<void>;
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
  return {
    follow(target: StepTarget, onExit: (state: StepState, reportedTicket: ReportedProgress) => void): void {
      following?.stop();
      const { step, node } = target;
      following = followStepOutput({
        folder: getStepFolder(journal, step.ticket),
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
    stop: (): void => following?.stop(),
  };
}

/** A file error names the folder, because "the disk is full" could be mistaken for the node's disk. */
function explainStartFailure(error: unknown, journal: string): string {
  const { code, syscall } = error as NodeJS.ErrnoException;
  const isFileError = typeof code === 'string' && syscall?.startsWith('spawn') !== true;
  return isFileError ? `${path.dirname(journal)} cannot be written: ${explainError(error)}` : explainError(error);
}

/** A trial's timeout runs from talosctl's exit, which may have happened while no talos-tui was running. */
function getTimeSinceExit({ steps, now }: RunDependencies, folder: string): { readonly ago?: number } {
  const endedAt = steps.endOfStep(folder);
  const ago = endedAt === null ? 0 : Math.round(now() - endedAt);
  return ago > lateExitThresholdMs ? { ago } : {};
}

/** @throws Error if the configuration to be sent is not available */
async function launchStep(
  { stepCommandOf, steps, handlers }: RunDependencies,
  target: ClearedStep,
  folder: string,
): Promise<StepState> {
  const command = stepCommandOf(target.step.command);
  if (!command.hasInput) return steps.startStep(folder, command);
  const text = handlers.configurationFor(target.node);
  const input = text === null ? null : openPrivateInput(text);
  if (input === null) throw new Error('the new configuration could not be handed to talosctl');
  try {
    return await steps.startStep(folder, command, input.descriptor);
  } finally {
    input.close();
  }
}

/** Returns why talosctl may still be running, or null. */
async function stopTalosctl(
  tools: StepHandlerOptions['tools'],
  auditLog: ReturnType<typeof createStepAuditLog>,
  target: StepTarget,
  folder: string,
): Promise<string | null> {
  try {
    auditLog.before(target, 'to be ended, as chosen');
    const state = await tools.steps.endStep(folder);
    if (state.kind === 'running' && tools.stepCommandOf(target.step.command).isElsewhere) return pendingStopText;
    const isLeft = state.kind === 'running' || state.kind === 'waiting';
    return isLeft ? 'talosctl could not be stopped: its process cannot be reached from here' : null;
  } catch (error) {
    return `talosctl was not stopped: ${explainError(error)}`;
  }
}

export function createStepHandler(options: StepHandlerOptions): StepHandler {
  const { tools, journal, plan, dispatch } = options;
  const { steps, limits } = tools;
  const auditLog = createStepAuditLog(tools, plan);
  let running: number | null = null;
  const reportSequence = createSequenceReporter(dispatch);
  const output = createOutputFollower(options, reportSequence);
  let isClosed = false;

  const getFolder = ({ step }: StepTarget): string => getStepFolder(journal, step.ticket);

  /** The undo comes first, so that a resumed run repeats it if the program is killed meanwhile. */
  async function notStarted(target: StepTarget, cause: string, isDrainFailed = false): Promise<void> {
    const undoError = target.undo ? await target.undo() : null;
    if (target.undo && isClosed) return;
    const reason = undoError === null ? cause : `${cause}; ${undoError}`;
    auditLog.after(target, auditOutcomes.notStarted(reason));
    const about = { address: target.node.address, ticket: target.step.ticket };
    const isInterrupted = target.startedAt !== null && undoError === null;
    const marks = {
      ...(isInterrupted && { isInterrupted }),
      ...(isDrainFailed && { isDrainFailed }),
      ...(undoError !== null && { isUndoFailed: true }),
    };
    dispatch({ type: 'not started', ...about, reason, ...marks });
  }

  function ended(target: StepTarget, end: TalosctlExit, reportedTicket: ReportedProgress): void {
    reportSequence(target, reportedTicket);
    const { ticket, action, command } = target.step;
    const installed = inferInstallStatus(reportedTicket, action, end);
    const outcome = describeStepEnd(end);
    auditLog.after(target, action === 'upgrade' && installed === 'no' ? auditOutcomes.notInstalled(outcome) : outcome);
    const isLost = isInterruptedInDrain(reportedTicket, end) && !tools.stepCommandOf(command).isElsewhere;
    // Only an upgrade's errors are recorded, because those of other commands may quote a machine configuration.
    const errors = action === 'upgrade' ? reportedTicket.problems.map(({ message }) => message) : [];
    dispatch({
      type: 'step ended',
      address: target.node.address,
      ticket,
      end,
      installed,
      ...(isLost && { isLostInDrain: true }),
      ...(errors.length > 0 && { errors }),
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
        adoptStep(target, steps.settleStep(getFolder(target)), false);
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
    refuse: notStarted,
    attach: settle,
    show: (target) => output.follow(target, () => undefined),
    end: (target) => stopTalosctl(tools, auditLog, target, getFolder(target)),
    followed: output.followed,
    isRunning: (ticket) => running === ticket,
    close() {
      isClosed = true;
      output.stop();
    },
  };
}
