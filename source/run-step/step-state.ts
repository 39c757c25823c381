import { existsSync, readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import type { StepEnd } from '../domain/run/types.ts';
import { moveFile, readJson } from './durable.ts';
import { type ProcessIdentity, presenceOf, toIdentity } from './process-identity.ts';

/** What is started: an argument array, never a line for a shell. */
export interface StepCommand {
  readonly file: string;
  readonly arguments: readonly string[];
  /** Added to our environment for the supervisor. Our environment itself is never stored. */
  readonly environment: Readonly<Record<string, string>>;
  /** It reads a file without a name, its descriptor 3, whose text may stand in no folder. */
  readonly hasInput?: boolean;
  /** It represents a program on another machine, which would continue unseen if this one were killed. */
  readonly isElsewhere?: boolean;
}

/** The result, written by the supervisor at the end. */
export type StepExit =
  | { readonly kind: 'code'; readonly code: number }
  /** talosctl could not be started at all. */
  | { readonly kind: 'not started'; readonly reason: string };

/** The files of a step, in a folder of its own. */
export interface StepFiles {
  /**
   * The command before its start. The supervisor renames it to `begun`; whoever cancels it renames it to
   * `withdrawn`. Only one of them can succeed.
   */
  readonly step: string;
  readonly begun: string;
  readonly withdrawn: string;
  /** The supervisor's identity; exists before `begun`. */
  readonly supervisor: string;
  /** talosctl's identity. */
  readonly child: string;
  readonly exit: string;
  readonly stdout: string;
  readonly stderr: string;
  /** What went wrong with the supervisor itself. */
  readonly complaints: string;
}

export function stepFiles(folder: string): StepFiles {
  const at = (name: string): string => path.join(folder, name);
  return {
    step: at('step.json'),
    begun: at('begun.json'),
    withdrawn: at('withdrawn.json'),
    supervisor: at('supervisor.json'),
    child: at('child.json'),
    exit: at('exit.json'),
    stdout: at('stdout'),
    stderr: at('stderr'),
    complaints: at('supervisor.log'),
  };
}

/** The state of a step, from its directory and the processes of the machine. */
export type StepState =
  /** Not started yet. It may still start unless it is withdrawn. */
  | { readonly kind: 'waiting' }
  /** `child` is null if its pid was not recorded yet, or never can be. */
  | { readonly kind: 'running'; readonly child: ProcessIdentity | null }
  /** `unknown`: talosctl is gone or never started, and there is no record. The cluster shows the result. */
  | { readonly kind: 'ended'; readonly end: StepEnd }
  /** It has surely never run, and never will. */
  | { readonly kind: 'not started'; readonly reason: string };

/** The supervisor's record; null if it is missing or invalid. */
function readExit(files: StepFiles): StepState | null {
  const exit = readJson(files.exit) as Partial<StepExit> | null;
  if (exit?.kind === 'code' && Number.isInteger(exit.code)) {
    return { kind: 'ended', end: { kind: 'code', code: Number(exit.code) } };
  }
  if (exit?.kind === 'not started') return { kind: 'not started', reason: String(exit.reason) };
  return null;
}

/** When the supervisor recorded the end of talosctl, in ms since 1970; null if it did not. */
export function endOfStep(folder: string): number | null {
  return statSync(stepFiles(folder).exit, { throwIfNoEntry: false })?.mtimeMs ?? null;
}

/** The processes with this file as standard output; known only on Linux. */
export function writersOf(file: string): readonly number[] {
  try {
    const target = realpathSync(file);
    const writes = (pid: string): boolean => {
      try {
        return readlinkSync(`/proc/${pid}/fd/1`) === target;
      } catch {
        // It has ended, or belongs to another user.
        return false;
      }
    };
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && writes(name))
      .map(Number);
  } catch {
    return [];
  }
}

const mayRun = (identity: ProcessIdentity | null): boolean => identity !== null && presenceOf(identity) !== 'gone';

function isRunning(files: StepFiles, child: ProcessIdentity | null): boolean {
  if (mayRun(child) || mayRun(toIdentity(readJson(files.supervisor)))) return true;
  // The supervisor was killed before it could record talosctl's pid, or talosctl continues without its
  // wrapper.
  return writersOf(files.stdout).length > 0;
}

/** Only reads. A process on another machine counts as running, because it cannot be checked from here. */
export function stateOfStep(folder: string): StepState {
  const files = stepFiles(folder);
  const exit = readExit(files);
  if (exit !== null) return exit;
  if (existsSync(files.step)) return { kind: 'waiting' };
  if (!existsSync(files.begun)) {
    return { kind: 'not started', reason: 'talos-tui exited before talosctl started' };
  }
  const child = toIdentity(readJson(files.child));
  if (isRunning(files, child)) return { kind: 'running', child };
  // It may have ended since the first check.
  return readExit(files) ?? { kind: 'ended', end: { kind: 'unknown' } };
}

/**
 * For a step of an earlier talos-tui: makes sure that it never starts if it has not yet, and returns its
 * state; never `waiting`. Only for the one talos-tui that has the cluster's lock.
 *
 * @throws what the file system says
 */
export function settleStep(folder: string): StepState {
  const files = stepFiles(folder);
  moveFile(files.step, files.withdrawn);
  return stateOfStep(folder);
}
