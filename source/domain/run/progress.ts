import type { Action, Installed, StepEnd } from './types.ts';

/** Who drives an upgrade: talosctl 1.13 and newer, or before that (and with `--legacy`) the node's own machined. */
export type Generation = 'client-driven' | 'legacy';

/** Not in order. Which steps exist, and their order, depends on the generation. */
export type StepName =
  | 'pull'
  | 'install'
  | 'drain'
  /** The etcd member leaves. */
  | 'leave'
  /** Stops services and unmounts volumes; in the new generation this is part of the reboot. */
  | 'stop'
  | 'wipe'
  | 'reboot'
  /** The node is not responding. */
  | 'down'
  | 'boot'
  | 'services'
  | 'uncordon';

/** `not seen`: later steps started without it, or talosctl exited during it. Only the node knows. */
export type ProgressState = 'waiting' | 'running' | 'done' | 'failed' | 'not seen';

export interface ProgressStep {
  readonly name: StepName;
  readonly state: ProgressState;
  /** talosctl's last message about it, one short line. */
  readonly words: string | null;
  /** In ms, by the clock of the reader; null if the start was missed. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

/** A pod that is being evicted but is still there. */
export interface Eviction {
  readonly namespace: string;
  readonly name: string;
  /** Time of the first eviction attempt, in ms. */
  readonly since: number;
  /** Why it was not evicted; null while talosctl is still trying. */
  readonly reason: string | null;
}

export type ToldProblemKind =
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

export interface ToldProblem {
  readonly kind: ToldProblemKind;
  readonly message: string;
  readonly hint: string | null;
  /** True if it was refused before anything started on the node. */
  readonly isRefusal: boolean;
}

/** What talosctl reports about an upgrade or reboot. Not verified. */
export interface ToldProgress {
  readonly generation: Generation;
  readonly steps: readonly ProgressStep[];
  /** Pods that delay the drain, longest first. The node's own drain (legacy) does not name them. */
  readonly evictions: readonly Eviction[];
  readonly problems: readonly ToldProblem[];
  /** "post check passed": the boot id changed and the machine is ready. Also printed after a rollback. */
  readonly isPostCheckPassed: boolean;
  /** "events check condition met": the node completed the shutdown or reset. */
  readonly isSequenceDone: boolean;
}

/** The command that produced the output. */
export interface FollowedCommand {
  readonly action: 'upgrade' | 'reboot' | 'shutdown' | 'reset' | 'apply';
  readonly generation: Generation;
  /**
   * Whether talosctl drains; for a shutdown or reset, whether the node does. The node's own drain (legacy) is always
   * part of an upgrade.
   */
  readonly isDrained: boolean;
}

const comingBack: readonly StepName[] = ['reboot', 'down', 'boot', 'services'];

/** For a machine that is powered off or wiped. What is wiped decides whether it boots afterwards. */
function namesOfEnd({ action, isDrained }: FollowedCommand): readonly StepName[] {
  const drain: readonly StepName[] = isDrained ? ['drain'] : [];
  if (action === 'shutdown') return [...drain, 'stop', 'down'];
  return [...drain, ...(isDrained ? (['leave'] as const) : []), 'stop', 'wipe', 'down'];
}

/** The steps of a command, in the order of its generation. */
export function stepNamesOf(command: FollowedCommand): readonly StepName[] {
  const { action, generation, isDrained } = command;
  if (action === 'shutdown' || action === 'reset') return namesOfEnd(command);
  // It takes a moment.
  if (action === 'apply') return [];
  if (generation === 'legacy') {
    return action === 'reboot' ? comingBack : ['pull', 'drain', 'stop', 'install', ...comingBack];
  }
  const before: readonly StepName[] = action === 'upgrade' ? ['pull', 'install'] : [];
  return isDrained ? [...before, 'drain', ...comingBack, 'uncordon'] : [...before, ...comingBack];
}

/**
 * How to parse the output of one of our commands. Only a talosctl that drives the upgrade itself gets a drain flag
 * (domain/upgrade/command.ts). Without that flag the node drives the upgrade, whatever this talosctl can do.
 *
 * @param command - without the program, as in a PlannedCommand
 */
export function followedCommandOf(action: Action, command: readonly string[]): FollowedCommand {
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
 * Whether the new system is on the disk, judging by the full output of a talosctl that has exited.
 *
 * For other commands it is `no` only if the server refused: their output says nothing about an installation. A rollback
 * returns before the node goes down, so its success proves nothing.
 */
export function installedOf(told: ToldProgress, action: Action, end: StepEnd): Installed {
  const isRefused = told.problems.some((problem) => problem.isRefusal);
  if (action !== 'upgrade') return isRefused ? 'no' : 'not known';
  const install = stateOf(told, 'install');
  if (install === 'done') return 'yes';
  if (install === 'failed' || isRefused) return 'no';
  return told.generation === 'legacy' ? byNode(told) : byTalosctl(told, install, end);
}

/** True if talosctl disappeared while it drained the node: it has not asked for the reboot, and nobody else does. */
export function isLostInDrain({ generation, steps }: ToldProgress, end: StepEnd): boolean {
  const [drain, reboot] = [steps.find(({ name }) => name === 'drain'), steps.find(({ name }) => name === 'reboot')];
  const isBegun = drain !== undefined && drain.startedAt !== null && drain.state !== 'done';
  return end.kind === 'unknown' && generation === 'client-driven' && isBegun && reboot?.state === 'waiting';
}

const stateOf = ({ steps }: ToldProgress, name: StepName): ProgressState | null =>
  steps.find((step) => step.name === name)?.state ?? null;

/** The node continues without its talosctl. Only if it reported an earlier failure, nothing was installed. */
function byNode(told: ToldProgress): Installed {
  const before: readonly StepName[] = ['pull', 'drain', 'stop'];
  return before.some((name) => stateOf(told, name) === 'failed') ? 'no' : 'not known';
}

/** talosctl runs the steps itself and never drains or reboots before the installation is done. */
function byTalosctl({ steps }: ToldProgress, install: ProgressState | null, end: StepEnd): Installed {
  const at = steps.findIndex(({ name }) => name === 'install');
  // An uncordon also follows a failure.
  const later = steps.slice(at + 1).filter(({ name }) => name !== 'uncordon');
  if (later.some(hasBegun)) return 'yes';
  // talosctl reports the failure before it requests the installation. If its exit code is unknown, its last output may
  // be lost.
  const hasFailedBefore = install === 'waiting' && end.kind === 'code' && end.code !== 0;
  return hasFailedBefore ? 'no' : 'not known';
}

const hasBegun = ({ state, startedAt }: ProgressStep): boolean => state !== 'waiting' && startedAt !== null;
