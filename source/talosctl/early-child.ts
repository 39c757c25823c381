import { type StdioOptions, spawn } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { getGuardedInput, killGroupOnExit } from './cleanup-guard.ts';
import type { ChildExit, RunningChild } from './runner.ts';

interface EarlyChild {
  readonly command: string;
  readonly child: RunningChild;
  readonly forget: () => void;
}

let earlyChild: EarlyChild | null = null;

const toCommandKey = (file: string, args: readonly string[]): string => JSON.stringify([file, ...args]);

/** Files that the child writes (snapshots, support bundles) are private to the user from the first byte. */
export function withPrivateUmask<T>(start: () => T): T {
  const before = process.umask(0o077);
  try {
    return start();
  } finally {
    process.umask(before);
  }
}

/**
 * talosctl gets one thread, because it mostly waits for the network and would spend a quarter of its time waking
 * further threads. The user's own setting takes precedence.
 */
const oneThread = { GOMAXPROCS: process.env.GOMAXPROCS ?? '1' };

/** A stream lives long, so it collects garbage sooner. */
export const streamEnvironment = { ...oneThread, GOGC: process.env.GOGC ?? '25' };

/** A short call collects garbage less often, because collection takes a fifth of its CPU time at start-up. */
export const shortCallEnvironment = { ...oneThread, GOGC: process.env.GOGC ?? '400' };

/**
 * From 1.15 on, talosctl escapes control characters, as in `\x1b`. This makes it print what the node sent, as older
 * versions do, because all text is sanitised when it is parsed.
 */
export const rawOutputEnvironment = { TALOSCTL_RAW_OUTPUT: 'true' } as const;

export interface ChildOptions {
  /** These variables are added to our own environment. */
  readonly environment: Readonly<Record<string, string>>;
  /** The working directory, and defaults to our own. */
  readonly folder?: string;
  /** The child inherits these descriptors in addition to its standard streams. */
  readonly descriptors?: readonly number[];
  /** The standard input. The default is /dev/null. */
  readonly input?: number | 'ignore';
}

const toUnstartedExit = (error: unknown): ChildExit => ({
  exitCode: null,
  signal: null,
  code: (error as NodeJS.ErrnoException).code ?? null,
});

/**
 * Starts a program without a shell, in its own process group, so that stopping a wrapper script also stops everything
 * that it started.
 */
export function spawnChild(file: string, args: readonly string[], options: ChildOptions): RunningChild {
  const { environment, folder, descriptors = [], input = 'ignore' } = options;
  const env = { ...process.env, ...rawOutputEnvironment, ...environment };
  const stdio: StdioOptions = [input, 'pipe', 'pipe', ...descriptors];
  try {
    const child = withPrivateUmask(() => spawn(file, args, { detached: true, stdio, env, cwd: folder }));
    const ended = new Promise<ChildExit>((resolve) => {
      child.on('error', (error) => resolve(toUnstartedExit(error)));
      child.once('close', (exitCode, signal) => resolve({ exitCode, signal, code: null }));
    });
    // Without free descriptors, the child has no streams.
    const { pid, stdout = null, stderr = null } = child;
    // A broken pipe only ends the output. The exit says what happened.
    for (const stream of [stdout, stderr]) stream?.on('error', () => {});
    return { pid, stdout, stderr, ended };
  } catch (error) {
    // Node reports some errors as events, and throws others, such as ENOTDIR and E2BIG.
    return { pid: undefined, stdout: null, stderr: null, ended: Promise.resolve(toUnstartedExit(error)) };
  }
}

/**
 * Starts a read-only talosctl command before the rest of the program is loaded. The first caller that later
 * runs the same command gets this child instead of a new one (log-process.ts).
 * @returns its standard output, once that `isComplete` or the child has ended
 */
export function startEarlyChild(
  file: string,
  args: readonly string[],
  isComplete?: (stdout: string) => boolean,
): Promise<string> {
  const child = spawnChild(file, args, { environment: shortCallEnvironment, input: getGuardedInput() });
  const { pid, ended } = child;
  // The output is buffered, because Node would discard it if the child ended before `takeEarlyChild` is called.
  const stdout = child.stdout?.pipe(new PassThrough()) ?? null;
  const stderr = child.stderr?.pipe(new PassThrough()) ?? null;
  const parts: Buffer[] = [];
  const getOutput = (): string => Buffer.concat(parts).toString();
  const completed = new Promise<void>((resolve) =>
    child.stdout?.on('data', (part: Buffer) => {
      parts.push(part);
      if (isComplete?.(getOutput())) resolve();
    }),
  );
  earlyChild = {
    command: toCommandKey(file, args),
    child: { pid, stdout, stderr, ended },
    forget: killGroupOnExit(pid),
  };
  return Promise.race([ended, completed]).then(getOutput);
}

/** Returns the early child, at most once, if it was started with this command. */
export function takeEarlyChild(file: string, args: readonly string[]): RunningChild | null {
  if (earlyChild?.command !== toCommandKey(file, args)) return null;
  const { child, forget } = earlyChild;
  forget();
  earlyChild = null;
  // It may have ended long ago, but the caller has yet to read its buffered output.
  const drained = Promise.allSettled([child.stdout, child.stderr].map((stream) => stream && finished(stream)));
  return {
    ...child,
    ended: child.ended.then(async (exit) => (exit.exitCode === null ? exit : drained.then(() => exit))),
  };
}

export function stopEarlyChild(): void {
  const { pid } = earlyChild?.child ?? {};
  earlyChild = null;
  if (pid === undefined) return;
  try {
    // Nothing waits for the child, so it stays registered with the clean-up shell until the program exits.
    process.kill(-pid, 'SIGTERM');
  } catch {
    // The process has already exited.
  }
}
