import type { InstallStatus, RunAction, StepAttempt, TalosctlExit } from '../types.ts';
import { isSuccessfulExit } from '../verify/health.ts';

/** Since 1.13, talosctl drives an upgrade. With an older talosctl or `--legacy`, the node's machined drives it. */
export type UpgradeDriver = 'client-driven' | 'legacy';

/** Which of these steps exist, and in what order, depends on the `UpgradeDriver`. */
export type ProgressStepName =
  | 'pull'
  | 'install'
  | 'drain'
  /** The node's member leaves etcd. */
  | 'leave'
  /** Services stop and volumes are unmounted. In a client-driven upgrade, this is part of the reboot. */
  | 'stop'
  | 'wipe'
  | 'reboot'
  /** The node is not responding. */
  | 'down'
  | 'boot'
  | 'services'
  | 'uncordon';

/** `not seen` means that later steps started without this one, or talosctl exited during it. */
export type ProgressState = 'waiting' | 'running' | 'done' | 'failed' | 'not seen';

export interface ProgressStep {
  readonly name: ProgressStepName;
  readonly state: ProgressState;
  /** This is talosctl's last message about the step, as one short line. */
  readonly text: string | null;
  /** The time is in ms, by the local clock. It is null if the start was missed. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

/** This pod is being evicted but has not gone yet. */
export interface PendingEviction {
  readonly namespace: string;
  readonly name: string;
  /** The time of the first eviction attempt, in ms. */
  readonly since: number;
  /** This explains why the eviction failed. It is null while talosctl is still trying. */
  readonly reason: string | null;
}

export type ReportedProblemKind =
  | 'etcd'
  | 'image'
  | 'permission'
  | 'install'
  /** The installer refuses the node's configuration, and will do so again. */
  | 'configuration'
  | 'drain'
  | 'uncordon'
  /** The node or endpoint is unreachable or not trusted. */
  | 'connection'
  /** talosctl stopped waiting for the node. */
  | 'given up'
  /** A signal ended talosctl. */
  | 'aborted'
  | 'other';

export interface ReportedProblem {
  readonly kind: ReportedProblemKind;
  readonly message: string;
  /** Its command may have the placeholders NODE and IMAGE. */
  readonly hint: string | null;
  /** True if the command was refused before anything started on the node. */
  readonly isRefusal: boolean;
}

/** What talosctl reports about an upgrade or reboot. None of it is verified. */
export interface ReportedProgress {
  readonly generation: UpgradeDriver;
  readonly steps: readonly ProgressStep[];
  /** These pods delay the drain, longest wait first. They are unknown in a legacy upgrade, where the node drains itself. */
  readonly evictions: readonly PendingEviction[];
  readonly problems: readonly ReportedProblem[];
  /** talosctl prints "post check passed" once the boot id has changed and the node is ready, even after a rollback. */
  readonly isPostCheckPassed: boolean;
  /** talosctl prints "events check condition met" once the node has completed the shutdown or reset. */
  readonly isSequenceDone: boolean;
}

/** These traits of a talosctl command determine how its output is parsed. */
export interface CommandTraits {
  readonly action: 'upgrade' | 'reboot' | 'shutdown' | 'reset' | 'apply';
  readonly generation: UpgradeDriver;
  /** True if talosctl drains the node, or the node drains itself in a shutdown or reset. A legacy upgrade always drains. */
  readonly isDrained: boolean;
}

const rebootStepNames: readonly ProgressStepName[] = ['reboot', 'down', 'boot', 'services'];

/** Lists the steps of a shutdown or reset. No boot is listed, because whether one follows depends on what is wiped. */
function getShutdownStepNames({ action, isDrained }: CommandTraits): readonly ProgressStepName[] {
  const drain: readonly ProgressStepName[] = isDrained ? ['drain'] : [];
  if (action === 'shutdown') return [...drain, 'stop', 'down'];
  return [...drain, ...(isDrained ? (['leave'] as const) : []), 'stop', 'wipe', 'down'];
}

export function getProgressStepNames(command: CommandTraits): readonly ProgressStepName[] {
  const { action, generation, isDrained } = command;
  if (action === 'shutdown' || action === 'reset') return getShutdownStepNames(command);
  // An apply takes only a moment, so it has no steps.
  if (action === 'apply') return [];
  if (generation === 'legacy') {
    return action === 'reboot' ? rebootStepNames : ['pull', 'drain', 'stop', 'install', ...rebootStepNames];
  }
  const before: readonly ProgressStepName[] = action === 'upgrade' ? ['pull', 'install'] : [];
  return isDrained ? [...before, 'drain', ...rebootStepNames, 'uncordon'] : [...before, ...rebootStepNames];
}

/**
 * A drain flag is passed only if talosctl drives the upgrade (preflight/planned-commands.ts), so a command without that
 * flag is driven by the node. `command` excludes the program, as in a `PlannedCommand`.
 */
export function getCommandTraits(action: RunAction, command: readonly string[]): CommandTraits {
  if (action === 'shutdown' || action === 'reset') {
    const isForced = command.includes('--force') || command.includes('--graceful=false');
    return { action, generation: 'legacy', isDrained: !isForced };
  }
  if (action === 'apply' || action === 'keep') {
    return { action: 'apply', generation: 'client-driven', isDrained: false };
  }
  const drain = command.find((word) => word.startsWith('--drain'));
  return {
    // A rollback is a reboot into the other system; talosctl reports no progress for it.
    action: action === 'upgrade' ? 'upgrade' : 'reboot',
    generation: drain === undefined ? 'legacy' : 'client-driven',
    isDrained: drain !== undefined && drain !== '--drain=false',
  };
}

/** The same for the calls that really run, which leave out a drain that the run does. */
export function getCallTraits({ action, command }: Pick<StepAttempt, 'action' | 'command'>): CommandTraits {
  const traits = getCommandTraits(action, command.command);
  return command.drainByRun ? { ...traits, isDrained: false } : traits;
}

/**
 * Infers from the full output of a finished talosctl whether the new system is on the disk. For commands other than an
 * upgrade, the result is `no` if the server refused and unknown otherwise. A rollback returns before the node goes
 * down, so its success proves nothing.
 */
export function inferInstallStatus(progress: ReportedProgress, action: RunAction, end: TalosctlExit): InstallStatus {
  const isRefused = progress.problems.some((problem) => problem.isRefusal);
  if (action !== 'upgrade') return isRefused ? 'no' : 'not known';
  const install = getStepState(progress, 'install');
  if (install === 'done') return 'yes';
  // The step also fails if talosctl is stopped or loses its connection, but then the installer continues.
  const hasInstallerFailed =
    progress.generation === 'legacy' ||
    progress.problems.some(({ kind }) => kind === 'install' || kind === 'configuration' || kind === 'permission');
  if ((install === 'failed' && hasInstallerFailed) || isRefused) return 'no';
  return progress.generation === 'legacy'
    ? inferLegacyInstallStatus(progress)
    : inferClientInstallStatus(progress, install, end);
}

/** Whether talosctl was still pulling, installing or draining, so that the node stays up without it. */
function isNodeStayingUp(progress: ReportedProgress): boolean {
  const hasOwnWork = progress.generation === 'client-driven' && progress.steps.length > 0;
  return hasOwnWork && (getStepState(progress, 'reboot') ?? 'waiting') === 'waiting';
}

/**
 * If a signal stops talosctl after its request, the node may still carry that out, so the exit code says nothing. After
 * somebody else's SIGTERM, it is even 0.
 */
export function interpretExit(progress: ReportedProgress, end: TalosctlExit): TalosctlExit {
  if (end.isStopped) return isNodeStayingUp(progress) ? end : { kind: 'unknown', isStopped: true };
  return isSuccessfulExit(end) && progress.problems.some(({ kind }) => kind === 'aborted') ? { kind: 'unknown' } : end;
}

/** Whether talosctl disappeared during the drain. It has not requested the reboot, and nothing else will. */
export function isInterruptedInDrain({ generation, steps }: ReportedProgress, end: TalosctlExit): boolean {
  const drain = steps.find(({ name }) => name === 'drain');
  const reboot = steps.find(({ name }) => name === 'reboot');
  const isDraining = drain !== undefined && drain.startedAt !== null && drain.state !== 'done';
  return end.kind === 'unknown' && generation === 'client-driven' && isDraining && reboot?.state === 'waiting';
}

const getStepState = ({ steps }: ReportedProgress, name: ProgressStepName): ProgressState | null =>
  steps.find((step) => step.name === name)?.state ?? null;

/** The node continues without talosctl, so only a failure before the install step proves that nothing was installed. */
function inferLegacyInstallStatus(progress: ReportedProgress): InstallStatus {
  const before: readonly ProgressStepName[] = ['pull', 'drain', 'stop'];
  return before.some((name) => getStepState(progress, name) === 'failed') ? 'no' : 'not known';
}

/** talosctl runs the steps itself and never drains or reboots before the installation is done. */
function inferClientInstallStatus(
  { steps }: ReportedProgress,
  install: ProgressState | null,
  end: TalosctlExit,
): InstallStatus {
  const at = steps.findIndex(({ name }) => name === 'install');
  // The uncordon proves nothing about the installation, because it also runs after a failure.
  const later = steps.slice(at + 1).filter(({ name }) => name !== 'uncordon');
  if (later.some(hasStepStarted)) return 'yes';
  // talosctl failed before requesting the installation. This needs a known exit code, or output may have been lost.
  const hasFailedBefore = install === 'waiting' && end.kind === 'code' && end.code !== 0;
  return hasFailedBefore ? 'no' : 'not known';
}

const hasStepStarted = ({ state, startedAt }: ProgressStep): boolean => state !== 'waiting' && startedAt !== null;

/** Whether talosctl reports that the node is stopping its services, or is away. */
export const reportsGoingDown = ({ steps }: ReportedProgress): boolean =>
  steps.some(({ name, state }) => state === 'running' && ['stop', 'reboot', 'down'].includes(name));
