import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { sanitizeLine } from '../text/sanitize.ts';
import { killGroupOnExit } from './cleanup-guard.ts';
import { rawOutputEnvironment, takeEarlyChild, withPrivateUmask } from './early-child.ts';
import {
  type CallResult,
  cancelledFailure,
  maxOutputChars,
  type RunningChild,
  type TerminationReason,
  toTerminationFailure,
  toUnstartedResult,
} from './runner.ts';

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

/**
 * Starts a program without a shell, in its own process group, so that stopping a wrapper script also stops everything
 * that it started.
 */
export function startChild(file: string, args: readonly string[], options: ChildOptions): RunningChild {
  const early = takeEarlyChild(file, args);
  if (early) return early;
  const { environment, folder, descriptors = [], input = 'ignore' } = options;
  const child = withPrivateUmask(() =>
    execa(file, args, {
      detached: true,
      cleanup: false,
      reject: false,
      // The caller reads the output itself.
      buffer: false,
      // The casts are needed because execa accepts any descriptor, but its types list only the first few.
      stdio: [input as 'ignore', 'pipe', 'pipe', ...(descriptors as readonly 3[])],
      env: { ...rawOutputEnvironment, ...environment },
      ...(folder === undefined ? {} : { cwd: folder }),
    }),
  );
  const ended = child.then(({ exitCode = null, signal = null, code = null }) => ({ exitCode, signal, code }));
  return { pid: child.pid, stdout: child.stdout, stderr: child.stderr, ended };
}

/** Collects up to `limit` characters and drops the rest. Returns a function that gets the text so far. */
export function collectText(stream: Readable | null, limit: number, onOverflow: () => void): () => string {
  const chunks: string[] = [];
  let remaining = limit;
  stream?.setEncoding('utf8').on('data', (chunk: string) => {
    if (remaining > 0) chunks.push(chunk.slice(0, remaining));
    if (chunk.length > remaining) onOverflow();
    remaining = Math.max(0, remaining - chunk.length);
  });
  return () => chunks.join('');
}

/** A child gets this long to exit after SIGTERM before it is killed. A stalled `talosctl logs` ignores SIGTERM. */
const killDelayMs = 1000;
/** The pipes are closed this long after SIGKILL, because another process may hold them open. */
const closeDelayMs = 500;

/** Stops a running child when it is too slow or is cancelled. */
export interface ChildWatchdog {
  /** Returns the reason the child was stopped, or null if it exited normally. */
  ending(): TerminationReason | null;
  end(reason: TerminationReason): void;
  done(): void;
}

/** Signals the whole group, so that a wrapper script's children go with it. */
function signalProcessGroup(pid: number, signal: 'SIGTERM' | 'SIGKILL'): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // The process has already exited.
  }
}

const pidsWithTimeout = new Set<number>();

/**
 * Returns how long a process has waited for a CPU. On a busy machine, talosctl needs seconds before it even sends a
 * request. Only Linux reports this, so it is 0 elsewhere.
 */
function getCpuWaitMs(pid: number | undefined): number {
  if (pid === undefined) return 0;
  try {
    const [, waited] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ');
    return Number(waited) / 1e6 || 0;
  } catch {
    return 0;
  }
}

/** Returns the longest CPU wait among the running children that have a timeout. */
export const getMaxCpuWaitMs = (): number => Math.max(0, ...[...pidsWithTimeout].map(getCpuWaitMs));

/** CPU waits extend a child's timeout by at most this multiple of the timeout. */
const maxTimeoutExtensionFactor = 4;
/** A CPU wait below this length does not extend the timeout, because it is normal even on an idle machine. */
const minTimeoutExtensionMs = 100;

/**
 * Watches a child that leads a process group (`detached`). It sends SIGTERM on abort or timeout (infinite for a
 * stream), SIGKILL a second later, and finally closes the pipes, so that waiting always ends. Time spent waiting for a
 * CPU does not count.
 */
export function startWatchdog(
  child: Omit<RunningChild, 'ended'>,
  timeoutMs: number,
  signal: AbortSignal,
  starved: () => number = () => getCpuWaitMs(child.pid),
): ChildWatchdog {
  const { pid } = child;
  let ending: TerminationReason | null = null;
  const timers: NodeJS.Timeout[] = [];
  const later = (ms: number, run: () => void): void => {
    timers.push(setTimeout(run, ms));
  };

  const end = (reason: TerminationReason): void => {
    if (ending !== null || (pid === undefined && !child.end)) return;
    ending = reason;
    child.end?.();
    if (pid === undefined) return;
    signalProcessGroup(pid, 'SIGTERM');
    later(killDelayMs, () => signalProcessGroup(pid, 'SIGKILL'));
    later(killDelayMs + closeDelayMs, () => {
      child.stdout?.destroy();
      child.stderr?.destroy();
    });
  };
  const cancel = (): void => end('cancelled');

  function endAfter(ms: number, granted: number): void {
    later(ms, () => {
      const earned = Math.min(starved(), maxTimeoutExtensionFactor * timeoutMs);
      if (earned - granted < minTimeoutExtensionMs) end(earned >= timeoutMs ? 'starved' : 'timeout');
      else endAfter(earned - granted, earned);
    });
  }

  if (timeoutMs !== Number.POSITIVE_INFINITY) {
    endAfter(timeoutMs, 0);
    if (pid !== undefined) pidsWithTimeout.add(pid);
  }
  signal.addEventListener('abort', cancel);
  return {
    ending: () => ending,
    end,
    done() {
      for (const timer of timers) clearTimeout(timer);
      if (pid !== undefined) pidsWithTimeout.delete(pid);
      signal.removeEventListener('abort', cancel);
    },
  };
}

/** A local program contacts no node: either talosctl rendering something offline, or a program named by the user. */
export interface LocalProgram {
  readonly file: string;
  readonly arguments: readonly string[];
  /** These variables are added to our own environment. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly folder: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Runs a local program. The promise never rejects, because errors are part of the result. */
export type ProgramRunner = (program: LocalProgram) => Promise<CallResult>;

/** Runs a program without a shell, terminal or standard input. It and its children end when we exit. */
export const runLocalProgram: ProgramRunner = async (program) => {
  const { file, environment = {}, folder, timeoutMs, signal } = program;
  const startedAt = performance.now();
  const durationMs = (): number => performance.now() - startedAt;
  if (signal.aborted) return toUnstartedResult(cancelledFailure);
  const child = startChild(file, program.arguments, { environment, folder });
  const forget = killGroupOnExit(child.pid);
  const watchdog = startWatchdog(child, timeoutMs, signal);
  const overflow = (): void => watchdog.end('output-limit');
  const stdout = collectText(child.stdout, maxOutputChars.ofOneNode, overflow);
  const stderr = collectText(child.stderr, maxOutputChars.stderr, overflow);
  const { exitCode, code, signal: killedBy } = await child.ended;
  watchdog.done();
  forget();
  const output = { stdout: stdout(), stderr: stderr(), durationMs: durationMs() };
  const ending = watchdog.ending();
  if (ending !== null) return { ...output, exitCode: null, failure: toTerminationFailure(ending, timeoutMs) };
  if (exitCode !== null) return { ...output, exitCode, failure: null };
  const reason = killedBy ? `killed by ${killedBy}` : `cannot be started: ${code ?? 'unknown reason'}`;
  const message = sanitizeLine(`${file} ${reason}`);
  return {
    ...output,
    exitCode: null,
    isKilled: Boolean(killedBy),
    failure: { kind: 'other', message, hint: null },
  };
};
