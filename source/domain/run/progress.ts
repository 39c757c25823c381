import type { Action, Installed, StepEnd } from './types.ts';

/** talosctl 1.13 and newer drives an upgrade itself. Before that, and with `--legacy`, the node's machined does. */
export type Generation = 'client-driven' | 'legacy';

/** Which of these steps exist, and in what order, depends on the `UpgradeDriver`. */
export type StepName =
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
  readonly name: StepName;
  readonly state: ProgressState;
  /** This is talosctl's last message about the step, as one short line. */
  readonly words: string | null;
  /** The time is in ms, by the local clock. It is null if the start was missed. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

/** This pod is being evicted but has not gone yet. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  /** This is the time of the first eviction attempt, in ms. */
  readonly since: number;
  /** This explains why the eviction failed. It is null while talosctl is still trying. */
  readonly reason: string | null;
}

export type ReportedProblemKind =
  | 'etcd'
  | 'image'
  | 'permission'
  | 'install'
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
  readonly hint: string | null;
  /** This is true if the command was refused before anything started on the node. */
  readonly isRefusal: boolean;
}

/** This is what talosctl reports about an upgrade or reboot. None of it is verified. */
export interface ReportedProgress {
  readonly generation: Generation;
  readonly steps: readonly ProgressStep[];
  /** These pods delay the drain, longest first. A legacy drain by the node itself does not name them. */
  readonly evictions: readonly Eviction[];
  readonly problems: readonly ReportedProblem[];
  /** talosctl prints "post check passed" once the boot id has changed and the node is ready, even after a rollback. */
  readonly isPostCheckPassed: boolean;
  /** talosctl prints "events check condition met" once the node has completed the shutdown or reset. */
  readonly isSequenceDone: boolean;
}

/** These traits of a talosctl command determine how its output is parsed. */
export interface FollowedCommand {
  readonly action: 'upgrade' | 'reboot' | 'shutdown' | 'reset' | 'apply';
  readonly generation: Generation;
  /** This is true if talosctl drains, or the node does for a shutdown or reset. A legacy upgrade drains regardless. */
  readonly isDrained: boolean;
}

const comingBack: readonly StepName[] = ['reboot', 'down', 'boot', 'services'];

/** This also covers a reset. Whether the machine boots afterwards depends on what is wiped. */
function namesOfEnd({ action, isDrained }: FollowedCommand): readonly StepName[] {
  const drain: readonly StepName[] = isDrained ? ['drain'] : [];
  if (action === 'shutdown') return [...drain, 'stop', 'down'];
  return [...drain, ...(isDrained ? (['leave'] as const) : []), 'stop', 'wipe', 'down'];
}

/** Returns the steps of a command in the order in which they happen. */
export function getProgressStepNames(command: FollowedCommand): readonly StepName[] {
  const { action, generation, isDrained } = command;
  if (action === 'shutdown' || action === 'reset') return namesOfEnd(command);
  // An apply takes only a moment, so it has no steps.
  if (action === 'apply') return [];
  if (generation === 'legacy') {
    return action === 'reboot' ? comingBack : ['pull', 'drain', 'stop', 'install', ...comingBack];
  }
  const before: readonly StepName[] = action === 'upgrade' ? ['pull', 'install'] : [];
  return isDrained ? [...before, 'drain', ...comingBack, 'uncordon'] : [...before, ...comingBack];
}

/**
 * Only a talosctl that drives the upgrade itself is given a drain flag (preflight/planned-commands.ts), so without one
 * the node drives it. `command` excludes the program, as in a `PlannedCommand`.
 */
export function getCommandTraits(action: Action, command: readonly string[]): FollowedCommand {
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

/**
 * Infers from the full output of a finished talosctl whether the new system is on the disk. For commands other than an
 * upgrade, the result is `no` if the server refused and unknown otherwise. A rollback returns before the node goes
 * down, so its success proves nothing.
 */
export function inferInstalled(progress: ReportedProgress, action: Action, end: StepEnd): Installed {
  const isRefused = progress.problems.some((problem) => problem.isRefusal);
  if (action !== 'upgrade') return isRefused ? 'no' : 'not known';
  const install = getStepState(progress, 'install');
  if (install === 'done') return 'yes';
  if (install === 'failed' || isRefused) return 'no';
  return progress.generation === 'legacy' ? byNode(progress) : byTalosctl(progress, install, end);
}

/** Whether talosctl disappeared during the drain. It has not requested the reboot, and nothing else will. */
export function isLostInDrain({ generation, steps }: ReportedProgress, end: StepEnd): boolean {
  const [drain, reboot] = [steps.find(({ name }) => name === 'drain'), steps.find(({ name }) => name === 'reboot')];
  const isBegun = drain !== undefined && drain.startedAt !== null && drain.state !== 'done';
  return end.kind === 'unknown' && generation === 'client-driven' && isBegun && reboot?.state === 'waiting';
}

const getStepState = ({ steps }: ReportedProgress, name: StepName): ProgressState | null =>
  steps.find((step) => step.name === name)?.state ?? null;

/** The node continues without talosctl, so only a failure in an earlier step proves that nothing was installed. */
function byNode(progress: ReportedProgress): Installed {
  const before: readonly StepName[] = ['pull', 'drain', 'stop'];
  return before.some((name) => getStepState(progress, name) === 'failed') ? 'no' : 'not known';
}

/** talosctl runs the steps itself and never drains or reboots before the installation is done. */
function byTalosctl({ steps }: ReportedProgress, install: ProgressState | null, end: StepEnd): Installed {
  const at = steps.findIndex(({ name }) => name === 'install');
  // An uncordon also follows a failure.
  const later = steps.slice(at + 1).filter(({ name }) => name !== 'uncordon');
  if (later.some(hasBegun)) return 'yes';
  // talosctl reported the failure before requesting the installation. With an unknown exit code, output may be lost.
  const hasFailedBefore = install === 'waiting' && end.kind === 'code' && end.code !== 0;
  return hasFailedBefore ? 'no' : 'not known';
}

const hasBegun = ({ state, startedAt }: ProgressStep): boolean => state !== 'waiting' && startedAt !== null;
