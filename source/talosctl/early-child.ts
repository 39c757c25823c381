import { spawn } from 'node:child_process';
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

/**
 * Starts a read-only talosctl command before execa and the rest of the program are loaded. The first caller that later
 * runs the same command gets this child instead of a new one (log-process.ts).
 * @returns its standard output, once that `isComplete` or the child has ended
 */
export function startEarlyChild(
  file: string,
  args: readonly string[],
  isComplete?: (stdout: string) => boolean,
): Promise<string> {
  const env = { ...process.env, ...rawOutputEnvironment, ...shortCallEnvironment };
  // Node's types know the pipes only if the input is no descriptor.
  const input = getGuardedInput() as 'ignore';
  const child = withPrivateUmask(() => spawn(file, args, { detached: true, stdio: [input, 'pipe', 'pipe'], env }));
  const ended = new Promise<ChildExit>((resolve) => {
    child.once('error', ({ code }: NodeJS.ErrnoException) =>
      resolve({ exitCode: null, signal: null, code: code ?? null }),
    );
    child.once('close', (exitCode, signal) => resolve({ exitCode, signal, code: null }));
  });
  const { pid } = child;
  // The output is buffered, because Node would discard it if the child ended before `takeEarlyChild` is called.
  const stdout = child.stdout.pipe(new PassThrough());
  const stderr = child.stderr.pipe(new PassThrough());
  const parts: Buffer[] = [];
  const getOutput = (): string => Buffer.concat(parts).toString();
  const completed = new Promise<void>((resolve) =>
    child.stdout.on('data', (part: Buffer) => {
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
