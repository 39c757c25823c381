import path from 'node:path';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import { auditOutcomes } from '../../domain/cluster/history/history.ts';
import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import { getCall } from '../../domain/preflight/split-upgrade.ts';
import { getActionDirection } from '../../domain/run/machine/direction.ts';
import { inferInstallStatus, type ReportedProgress } from '../../domain/run/machine/progress.ts';
import { summarizeConfigChange } from '../../domain/run/report/change-summary.ts';
import type { RunPlan, RunPlanNode, StepAttempt, TalosctlExit } from '../../domain/run/types.ts';
import type { StepState } from '../../run-step/step-state.ts';
import { openPrivateInput } from '../../talosctl/private-file.ts';
import { explainError } from '../../text/file-text.ts';
import type { RunDependencies } from './run-tools.ts';

// Starts and stops a step's talosctl, and keeps the audit log of that.

/** jump/carry-step.ts keeps trying. */
const pendingStopText = 'talosctl may still be running: the stop is sent again until the jump host gets it';

export interface StepAuditLog {
  /** @throws AppError if the entry cannot be logged, in which case the step must not run */
  readonly before: (target: StepTarget, outcome: string) => void;
  /** Never throws, because the outcome has happened anyway and the journal records it too. */
  readonly after: (target: StepTarget, outcome: string) => void;
}

const describeStepEnd = (end: TalosctlExit): string =>
  end.kind === 'code' ? auditOutcomes.exited(end.code) : 'its result is unknown';

const getTargetCall = ({ step, isInstallation }: StepTarget): PlannedCommand =>
  getCall(step.command, isInstallation ? 'install' : 'reboot');

export function createStepAuditLog({ audit, handlers }: RunDependencies, plan: RunPlan): StepAuditLog {
  const before: StepAuditLog['before'] = (target, outcome) => {
    const { program, endpoint, node, command } = getTargetCall(target);
    const what = [program, '-e', endpoint, '-n', node, ...command];
    const { action } = target.step;
    const task = target.node.task ?? plan.task;
    const summary = summarizeConfigChange(task, handlers.changedPaths(target.node));
    const { from, to } = getActionDirection({ node: target.node, task }, action);
    const hasVersions = command[0] === 'upgrade' || (action === 'rollback' && from !== to);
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
  /** True for the first of a command's two parts. */
  readonly isInstallation?: boolean;
  /** Reverts the preparations for a step that never starts. Returns an error message, or null on success. */
  readonly undo?: () => Promise<string | null>;
}

export interface ClearedStep extends StepTarget {
  readonly permit: ChangePermit;
}

/** A file error names the folder, because "the disk is full" could be mistaken for the node's disk. */
export function explainStartFailure(error: unknown, journal: string): string {
  const { code, syscall } = error as NodeJS.ErrnoException;
  const isFileError = typeof code === 'string' && syscall?.startsWith('spawn') !== true;
  return isFileError ? `${path.dirname(journal)} cannot be written: ${explainError(error)}` : explainError(error);
}

/** @throws Error if the configuration to be sent is not available */
export async function launchStep(
  { stepCommandOf, steps, handlers }: RunDependencies,
  target: ClearedStep,
  folder: string,
): Promise<StepState> {
  const command = stepCommandOf(getTargetCall(target));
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
export async function stopTalosctl(
  tools: RunDependencies,
  auditLog: StepAuditLog,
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

/** Logs talosctl's exit, and returns what the journal keeps of it. */
export function recordExit(auditLog: StepAuditLog, target: StepTarget, end: TalosctlExit, reported: ReportedProgress) {
  const { ticket, action } = target.step;
  const installed = inferInstallStatus(reported, action, end);
  const outcome = describeStepEnd(end);
  auditLog.after(target, action === 'upgrade' && installed === 'no' ? auditOutcomes.notInstalled(outcome) : outcome);
  // Only an upgrade's errors are recorded, because those of other commands may quote a machine configuration.
  const errors = action === 'upgrade' ? reported.problems.map(({ message }) => message) : [];
  return { address: target.node.address, ticket, end, installed, ...(errors.length > 0 && { errors }) };
}
