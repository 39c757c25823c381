import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { sanitizeLine } from '../text/sanitize.ts';
import { asSent, privately, takeEarly } from './early-child.ts';
import { guardGroup } from './guard.ts';
import { type Answer, type Child, cancelled, type Ending, failureOfEnding, outputLimit } from './runner.ts';

export interface ChildOptions {
  /** Added to ours. */
  readonly environment: Readonly<Record<string, string>>;
  /** Where it is run; by default where we are. */
  readonly folder?: string;
  /** What it has open besides its standard streams. */
  readonly descriptors?: readonly number[];
}

/**
 * Starts a program without a shell. It leads a process group of its own: a wrapper script ends with all that it has
 * started.
 */
export function startChild(file: string, args: readonly string[], options: ChildOptions): Child {
  const early = takeEarly(file, args);
  if (early) return early;
  const { environment, folder, descriptors = [] } = options;
  const child = privately(() =>
    execa(file, args, {
      detached: true,
      cleanup: false,
      reject: false,
      // Whoever starts it reads its output.
      buffer: false,
      // execa takes any descriptor of ours; its types name the first few only.
      stdio: ['ignore', 'pipe', 'pipe', ...(descriptors as readonly 3[])],
      env: { ...asSent, ...environment },
      ...(folder === undefined ? {} : { cwd: folder }),
    }),
  );
  const ended = child.then(({ exitCode = null, signal = null, code = null }) => ({ exitCode, signal, code }));
  return { pid: child.pid, stdout: child.stdout, stderr: child.stderr, ended };
}

/**
 * Collects what comes, up to so many characters; what is beyond them is dropped.
 *
 * @returns what has come so far
 */
export function collectText(stream: Readable | null, limit: number, onOverflow: () => void): () => string {
  const pieces: string[] = [];
  let room = limit;
  stream?.setEncoding('utf8').on('data', (piece: string) => {
    if (room > 0) pieces.push(piece.slice(0, room));
    if (piece.length > room) onOverflow();
    room = Math.max(0, room - piece.length);
  });
  return () => pieces.join('');
}

/** How long a child may take to end after SIGTERM; a stalled `talosctl logs` never does. */
const killDelayMs = 1000;
/** How long its pipes may stay open after SIGKILL: somebody else may hold them. */
const closeDelayMs = 500;

/** A running child: it ends when it is done, too slow or canceled. */
export interface OwnedChild {
  /** Why it was stopped; null if it ended normally. */
  ending(): Ending | null;
  /** Stops it. */
  end(reason: Ending): void;
  /** Call this when it has ended. */
  done(): void;
}

/** Signals the whole group, so that a wrapper script's children go with it. */
function signalGroup(pid: number, signal: 'SIGTERM' | 'SIGKILL'): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // It has ended by itself.
  }
}

/** Children that have a time limit. */
const limited = new Set<number>();

/**
 * How long a process was ready to run, but got no processor, in ms: on a busy machine, talosctl needs seconds before it has asked
 * anybody. Only Linux tells; elsewhere 0.
 */
function starvedMs(pid: number | undefined): number {
  if (pid === undefined) return 0;
  try {
    const [, waited] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ');
    return Number(waited) / 1e6 || 0;
  } catch {
    return 0;
  }
}

/** The same of that running child with a time limit which has waited longest. */
export const longestStarvedMs = (): number => Math.max(0, ...[...limited].map(starvedMs));

/** A child gets no more than this many times its limit in addition. */
const mostLonger = 4;
/** Less is usual on an idle machine. In ms. */
const worthMs = 100;

/**
 * Watches over a child that leads a process group (`detached`): TERM at the time limit (none for a stream:
 * infinity) or at the signal, KILL a second later, and at last its pipes are closed, so that waiting for it ends in any case. The
 * time in which it got no processor does not count.
 */
export function watchOver(
  child: Omit<Child, 'ended'>,
  timeoutMs: number,
  signal: AbortSignal,
  starved: () => number = () => starvedMs(child.pid),
): OwnedChild {
  const { pid } = child;
  let ending: Ending | null = null;
  const timers: NodeJS.Timeout[] = [];
  const later = (ms: number, run: () => void): void => {
    timers.push(setTimeout(run, ms));
  };

  const end = (reason: Ending): void => {
    if (ending !== null || (pid === undefined && !child.end)) return;
    ending = reason;
    child.end?.();
    if (pid === undefined) return;
    signalGroup(pid, 'SIGTERM');
    later(killDelayMs, () => signalGroup(pid, 'SIGKILL'));
    later(killDelayMs + closeDelayMs, () => {
      child.stdout?.destroy();
      child.stderr?.destroy();
    });
  };
  const cancel = (): void => end('cancelled');

  function endAfter(ms: number, granted: number): void {
    later(ms, () => {
      const earned = Math.min(starved(), mostLonger * timeoutMs);
      if (earned - granted < worthMs) end('timeout');
      else endAfter(earned - granted, earned);
    });
  }

  if (timeoutMs !== Number.POSITIVE_INFINITY) {
    endAfter(timeoutMs, 0);
    if (pid !== undefined) limited.add(pid);
  }
  signal.addEventListener('abort', cancel);
  return {
    ending: () => ending,
    end,
    done() {
      for (const timer of timers) clearTimeout(timer);
      if (pid !== undefined) limited.delete(pid);
      signal.removeEventListener('abort', cancel);
    },
  };
}

/** A program that talks to no node: talosctl where it only renders, or one that the user has named. */
export interface LocalProgram {
  readonly file: string;
  readonly arguments: readonly string[];
  /** Added to ours. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Where it is run. */
  readonly folder: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Never rejects; errors are part of the answer. */
export type RunProgram = (program: LocalProgram) => Promise<Answer>;

/** Runs it without a shell, a terminal or standard input; it and its children end with us. */
export const runProgram: RunProgram = async (program) => {
  const { file, environment = {}, folder, timeoutMs, signal } = program;
  const startedAt = performance.now();
  const durationMs = (): number => performance.now() - startedAt;
  if (signal.aborted) return { stdout: '', stderr: '', exitCode: null, durationMs: 0, failure: cancelled };
  const child = startChild(file, program.arguments, { environment, folder });
  const forget = guardGroup(child.pid);
  const owned = watchOver(child, timeoutMs, signal);
  const overflow = (): void => owned.end('output-limit');
  const stdout = collectText(child.stdout, outputLimit.stdout, overflow);
  const stderr = collectText(child.stderr, outputLimit.stderr, overflow);
  const { exitCode, code, signal: killedBy } = await child.ended;
  owned.done();
  forget();
  const answer = { stdout: stdout(), stderr: stderr(), durationMs: durationMs() };
  const ending = owned.ending();
  if (ending !== null) return { ...answer, exitCode: null, failure: failureOfEnding(ending, timeoutMs) };
  if (exitCode !== null) return { ...answer, exitCode, failure: null };
  const why = killedBy ? `killed by ${killedBy}` : `cannot be started: ${code ?? 'unknown reason'}`;
  const message = sanitizeLine(`${file} ${why}`);
  return {
    ...answer,
    exitCode: null,
    isKilled: Boolean(killedBy),
    failure: { kind: 'other', message, hint: null },
  };
};
