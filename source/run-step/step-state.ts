import { existsSync, readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import type { TalosctlExit } from '../domain/run/types.ts';
import { moveFile, tryReadJson } from './durable-files.ts';
import { getProcessStatus, type ProcessIdentity, parseProcessIdentity } from './process-identity.ts';

/** The command is an argument array and is never passed to a shell. */
export interface StepCommand {
  readonly file: string;
  readonly arguments: readonly string[];
  /** The supervisor adds these variables to our environment, which is itself never stored. */
  readonly environment: Readonly<Record<string, string>>;
  /** These may hold a password, so they are not stored: the supervisor inherits them. */
  readonly secretEnvironment?: Readonly<Record<string, string>>;
  /** After this time, in ms since the epoch, its checks are too old and it must not start. */
  readonly startBy?: number;
  /** If true, the command reads an unnamed file on descriptor 3, whose content must not be saved in a folder. */
  readonly hasInput?: boolean;
  /** If true, the command only relays a program on another machine. Killing the relay would leave that one running. */
  readonly isElsewhere?: boolean;
  /** If true, the supervisor keeps this computer awake while the command runs. */
  readonly shouldKeepAwake?: boolean;
}

/** The supervisor writes this result when talosctl ends. */
export type StepExit =
  | { readonly kind: 'code'; readonly code: number }
  /** talosctl could not be started at all. */
  | { readonly kind: 'not started'; readonly reason: string };

export interface StepFiles {
  /**
   * Holds the command until it starts. The supervisor renames it to `begun`, and a cancellation renames it to
   * `withdrawn`. Only one of the two can succeed.
   */
  readonly step: string;
  readonly begun: string;
  readonly withdrawn: string;
  /** Holds the supervisor's process identity, and is written before `begun`. */
  readonly supervisor: string;
  /** Holds talosctl's process identity. */
  readonly child: string;
  readonly exit: string;
  /** Exists once talos-tui has sent its signal. */
  readonly stopped: string;
  readonly stdout: string;
  readonly stderr: string;
  /** Holds errors of the supervisor itself. */
  readonly supervisorErrors: string;
}

export function getStepFiles(folder: string): StepFiles {
  const at = (name: string): string => path.join(folder, name);
  return {
    step: at('step.json'),
    begun: at('begun.json'),
    withdrawn: at('withdrawn.json'),
    supervisor: at('supervisor.json'),
    child: at('child.json'),
    exit: at('exit.json'),
    stopped: at('stopped'),
    stdout: at('stdout'),
    stderr: at('stderr'),
    supervisorErrors: at('supervisor.log'),
  };
}

/** The state is derived from the step's directory and the running processes. */
export type StepState =
  /** The step has not started yet, and may still start unless it is withdrawn. */
  | { readonly kind: 'waiting' }
  /** `child` is null if its PID has not been recorded yet, or never will be. */
  | { readonly kind: 'running'; readonly child: ProcessIdentity | null }
  /** An `unknown` end means that talosctl is not running and left no record. Only the cluster shows the result. */
  | { readonly kind: 'ended'; readonly end: TalosctlExit }
  /** The step has definitely never run, and never will. */
  | { readonly kind: 'not started'; readonly reason: string };

/** 128 + SIGKILL */
const killedExitCode = 137;

/** With any other exit code, talosctl had ended before our signal reached it. */
function toEndedState(files: StepFiles, end: TalosctlExit): StepState {
  const isStopped = (end.kind === 'unknown' || end.code === killedExitCode) && existsSync(files.stopped);
  return { kind: 'ended', end: isStopped ? { ...end, isStopped } : end };
}

/** Returns null if the supervisor's record is missing or invalid. */
function readExitRecord(files: StepFiles): StepState | null {
  const exit = tryReadJson(files.exit) as Partial<StepExit> | null;
  if (exit?.kind === 'code' && Number.isInteger(exit.code)) {
    return toEndedState(files, { kind: 'code', code: Number(exit.code) });
  }
  if (exit?.kind === 'not started') return { kind: 'not started', reason: String(exit.reason) };
  return null;
}

/** Returns when the supervisor recorded talosctl's exit, in ms since the epoch, or null if it has not. */
export function getStepEndTime(folder: string): number | null {
  return statSync(getStepFiles(folder).exit, { throwIfNoEntry: false })?.mtimeMs ?? null;
}

/** Finds the processes whose standard output is this file. This works only on Linux. */
export function findWriterPids(file: string): readonly number[] {
  try {
    const target = realpathSync(file);
    const isWriter = (pid: string): boolean => {
      try {
        return readlinkSync(`/proc/${pid}/fd/1`) === target;
      } catch {
        // The process has exited, or belongs to another user.
        return false;
      }
    };
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && isWriter(name))
      .map(Number);
  } catch {
    return [];
  }
}

const isPossiblyAlive = (identity: ProcessIdentity | null): boolean =>
  identity !== null && getProcessStatus(identity) !== 'gone';

function isRunning(files: StepFiles, child: ProcessIdentity | null): boolean {
  if (isPossiblyAlive(child) || isPossiblyAlive(parseProcessIdentity(tryReadJson(files.supervisor)))) return true;
  // The supervisor may have been killed before recording the PID, or talosctl may have outlived its wrapper.
  return findWriterPids(files.stdout).length > 0;
}

/** This changes nothing. A process on another machine counts as running, because it cannot be checked. */
export function readStepState(folder: string): StepState {
  const files = getStepFiles(folder);
  const exit = readExitRecord(files);
  if (exit !== null) return exit;
  if (existsSync(files.step)) return { kind: 'waiting' };
  if (!existsSync(files.begun)) {
    return { kind: 'not started', reason: 'talos-tui exited before talosctl started' };
  }
  const child = parseProcessIdentity(tryReadJson(files.child));
  if (isRunning(files, child)) return { kind: 'running', child };
  // The step may have ended since the first check.
  return readExitRecord(files) ?? toEndedState(files, { kind: 'unknown' });
}

/**
 * Ensures that an earlier process's unstarted step never starts, and returns its state, which is never `waiting`. The
 * caller must hold the cluster's lock. @throws any file system error
 */
export function withdrawPendingStep(folder: string): StepState {
  const files = getStepFiles(folder);
  moveFile(files.step, files.withdrawn);
  return readStepState(folder);
}
