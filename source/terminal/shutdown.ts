import { constants } from 'node:os';
import { type AppError, exitCodes, formatAppError } from '../text/errors.ts';
import { sanitizeText } from '../text/sanitize.ts';

export type ShutdownReason =
  /** The user has quit, or the work is done. `message` stays on the terminal after the exit. */
  | { readonly kind: 'quit'; readonly exitCode: number; readonly message: string | null }
  | { readonly kind: 'signal'; readonly signal: ExitSignal }
  /** The terminal went away without a signal, because its stream broke or ended. */
  | { readonly kind: 'hangup' }
  /** An unexpected error was thrown, possibly while rendering. */
  | { readonly kind: 'bug'; readonly error: unknown };

export type ExitSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/**
 * The phases run in this order. The screen comes first so that the user gets the terminal back, files come after the
 * processes that use them, and pending output comes last.
 */
export const cleanUpPhases = ['screen', 'work', 'processes', 'files', 'output'] as const;
export type CleanUpPhase = (typeof cleanUpPhases)[number];

interface CleanUpTask {
  readonly phase: CleanUpPhase;
  readonly run: () => unknown;
}

/** Work that the program stays for, after it has given the terminal back. */
interface LastWait {
  readonly notice: string;
  /** It limits its own time, ends soon after an abort, and resolves with the last lines to print. */
  readonly run: (signal: AbortSignal, report: (line: string) => void) => Promise<readonly string[]>;
}

/** What works on a cluster, and may have something to finish there. */
interface Worker {
  /** Resolves if its talosconfig comes to name another cluster, which ends the program. */
  readonly replaced?: Promise<AppError>;
  endWork(): Promise<LastWait | null>;
  stop(): Promise<void>;
}

interface ExitState {
  readonly cleanUps: CleanUpTask[];
  readonly errors: unknown[];
  readonly waits: LastWait[];
  /** A second Ctrl+C aborts this to end the waits. */
  readonly patience: AbortController;
}

/** A clean-up that exceeds its limit counts as hung. Stopping processes needs over a second (SIGTERM, then SIGKILL). */
const timeoutMsByPhase: Readonly<Record<CleanUpPhase, number>> = {
  screen: 1000,
  work: 20_000,
  processes: 3000,
  files: 2000,
  output: 4500,
};

/**
 * A second signal forces the exit only if it comes at least this much later. One signal often arrives twice, because
 * npm forwards what its whole process group has already received.
 */
const duplicateSignalWindowMs = 300;

/**
 * On quit, the program waits this long for a stalled terminal to accept output, so that the shell is not left on the
 * alternate screen. A second Ctrl+C ends the wait.
 */
const stalledTerminalTimeoutMs = 60_000;
const restoreRetryDelayMs = 100;

const exitSignals: readonly ExitSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** This is EX_SOFTWARE in sysexits.h. */
const bugExitCode = 70;

export interface ShutdownProcess {
  on(event: string, listener: (value: unknown) => void): unknown;
  exit(code: number): void;
}

export interface ShutdownEffects {
  readonly process: ShutdownProcess;
  /** Restores the terminal immediately without Ink, and returns whether the terminal accepted the output. */
  restoreTerminal(): boolean;
  /** Prints an exit message. If `isScreenRestored` is false, the terminal may be closed or hang on a write. */
  print(message: string, isScreenRestored: boolean): void;
  /** If this is true, stack traces are printed. */
  readonly debug: boolean;
}

export interface Shutdown {
  /**
   * Registers a clean-up. Those of one phase run one at a time, in order of registration. One that throws or hangs does
   * not stop the next from running.
   */
  onCleanUp(phase: CleanUpPhase, run: () => unknown): void;
  /** Ends the engine's work on exit, stays for what it must finish, and then stops it. */
  stopOnExit(engine: Worker): void;
  /**
   * Starts a scope that can end before the program does.
   * @returns a function that runs and removes the clean-ups registered since this call
   */
  startScope(): () => Promise<void>;
  /** Installs handlers so that signals and uncaught errors end the program cleanly. */
  listen(): void;
  /**
   * Starts the shutdown, and only the first reason counts. A second Ctrl+C or SIGTERM ends a last wait. Without
   * one, it restores the terminal and forces the exit.
   */
  begin(reason: ShutdownReason): void;
  /**
   * Ignores SIGINT while another program has the terminal, because Ctrl+C there reaches the whole process group.
   * SIGTERM and SIGHUP still apply, and so does SIGINT once the shutdown has started.
   */
  withInterruptsIgnored<T>(run: () => Promise<T>): Promise<T>;
}

/** Every exit goes through this, so that all exits clean up in the same way. */
export function createShutdown(effects: ShutdownEffects): Shutdown {
  const state: ExitState = { cleanUps: [], errors: [], waits: [], patience: new AbortController() };
  const { cleanUps, errors, waits, patience } = state;
  let isEndingWork = false;
  let startedAt: number | null = null;
  /** A scope's clean-up may still be running when the shutdown starts. */
  let scopeCleanUp: Promise<unknown> = Promise.resolve();
  let ignoreInterruptsUntil = 0;

  function hurry(reason: ShutdownReason): void {
    if ((isEndingWork || waits.length > 0) && !patience.signal.aborted) {
      startedAt = performance.now();
      patience.abort();
      return;
    }
    effects.restoreTerminal();
    effects.process.exit(getExitCode(reason));
  }

  async function endWork(engine: Worker): Promise<void> {
    isEndingWork = true;
    const wait = await engine.endWork();
    isEndingWork = false;
    // The engine of a scope that has ended cannot wait for anything later.
    if (wait && startedAt !== null) waits.push(wait);
  }

  const begin = (reason: ShutdownReason) => {
    if (startedAt === null) {
      startedAt = performance.now();
      void scopeCleanUp.then(() => cleanUpAndExit(effects, reason, state));
    } else if (shouldForceExit(reason, performance.now() - startedAt)) {
      hurry(reason);
    } else if (reason.kind === 'bug') {
      errors.push(reason.error);
    }
  };

  return {
    onCleanUp: (phase, run) => cleanUps.push({ phase, run }),
    stopOnExit(engine) {
      cleanUps.push({ phase: 'work', run: () => endWork(engine) }, { phase: 'processes', run: engine.stop });
      void engine.replaced?.then((error) =>
        begin({ kind: 'quit', exitCode: exitCodes.usage, message: formatAppError(error) }),
      );
    },
    startScope() {
      const from = cleanUps.length;
      return async () => {
        const ended = runCleanUps(effects, cleanUps.splice(from), errors, cleanUpPhases);
        scopeCleanUp = ended;
        // If the screen's clean-up failed, nothing can be shown any more.
        if ((await ended).has('screen')) begin({ kind: 'bug', error: errors.at(-1) });
      };
    },
    listen: () =>
      listenForExitEvents(effects.process, (reason) => {
        const isInterrupt = reason.kind === 'signal' && reason.signal === 'SIGINT';
        if (isInterrupt && startedAt === null && performance.now() < ignoreInterruptsUntil) return;
        begin(reason);
      }),
    begin,
    async withInterruptsIgnored(run) {
      ignoreInterruptsUntil = Number.POSITIVE_INFINITY;
      try {
        return await run();
      } finally {
        // The Ctrl+C that ended the other program may arrive twice (see `duplicateSignalWindowMs`).
        ignoreInterruptsUntil = performance.now() + duplicateSignalWindowMs;
      }
    },
  };
}

/** SIGHUP never forces the exit, because a closing window sends it several times without any user action. */
function shouldForceExit(reason: ShutdownReason, elapsedMs: number): boolean {
  return reason.kind === 'signal' && reason.signal !== 'SIGHUP' && elapsedMs >= duplicateSignalWindowMs;
}

async function cleanUpAndExit(
  effects: ShutdownEffects,
  reason: ShutdownReason,
  { cleanUps, errors, waits, patience }: ExitState,
): Promise<void> {
  // The shutdown may start in a key handler inside React, where unmounting the tree is unsafe.
  await Promise.resolve();
  let isRestored = false;
  const restoreTerminal = (): boolean => {
    isRestored ||= effects.restoreTerminal();
    return isRestored;
  };
  const runPhases = (...phases: readonly CleanUpPhase[]) => runCleanUps({ restoreTerminal }, cleanUps, errors, phases);
  try {
    const isScreenStuck = (await runPhases('screen', 'work')).has('screen');
    // A wait needs the processes, and the user needs the terminal meanwhile.
    const mustWait = waits.length > 0;
    if (!mustWait) await runPhases('processes', 'files');
    const isOutputStuck = (await runPhases('output')).has('output');
    const isScreenRestored = isScreenStuck
      ? reason.kind === 'quit' && (await retryRestoreTerminal(restoreTerminal))
      : reason.kind !== 'hangup' && !isOutputStuck;
    const print = (lines: readonly string[]) => tryPrint(effects, lines, isScreenRestored);
    print(listExitMessages(reason, errors, effects.debug));
    for (const wait of waits) {
      print([wait.notice, 'Press Ctrl+C to leave now.']);
      print(await wait.run(patience.signal, (line) => print([line])));
    }
    if (mustWait) await runPhases('processes', 'files');
  } finally {
    effects.process.exit(getExitCode(reason));
  }
}

function tryPrint(effects: ShutdownEffects, lines: readonly string[], isScreenRestored: boolean): void {
  try {
    for (const line of lines) effects.print(sanitizeText(line), isScreenRestored);
  } catch {
    // No message is possible without a terminal.
  }
}

/** Restores the terminal as soon as it reads again, and returns whether that happened in time. */
async function retryRestoreTerminal(restoreTerminal: ShutdownEffects['restoreTerminal']): Promise<boolean> {
  const until = performance.now() + stalledTerminalTimeoutMs;
  while (performance.now() < until) {
    if (restoreTerminal()) return true;
    await new Promise((resolve) => setTimeout(resolve, restoreRetryDelayMs));
  }
  return false;
}

/** Returns the phases that failed or hung, and adds their errors to `errors`. */
async function runCleanUps(
  effects: Pick<ShutdownEffects, 'restoreTerminal'>,
  cleanUps: readonly CleanUpTask[],
  errors: unknown[],
  phases: readonly CleanUpPhase[],
): Promise<ReadonlySet<CleanUpPhase>> {
  const failed = new Set<CleanUpPhase>();
  for (const phase of phases) {
    for (const task of cleanUps.filter((cleanUp) => cleanUp.phase === phase)) {
      if (!(await tryCleanUp(task, errors))) failed.add(phase);
    }
    if (phase === 'screen' && failed.has(phase)) effects.restoreTerminal();
  }
  return failed;
}

function listenForExitEvents(process: ShutdownProcess, begin: (reason: ShutdownReason) => void): void {
  for (const signal of exitSignals) process.on(signal, () => begin({ kind: 'signal', signal }));
  process.on('uncaughtException', (error) => begin({ kind: 'bug', error }));
  process.on('unhandledRejection', (error) => begin({ kind: 'bug', error }));
}

async function tryCleanUp({ phase, run }: CleanUpTask, errors: unknown[]): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`Cleaning up (${phase}) took too long.`)), timeoutMsByPhase[phase]);
  });
  try {
    await Promise.race([run(), limit]);
    return true;
  } catch (error) {
    errors.push(error);
    return false;
  } finally {
    clearTimeout(timer);
  }
}

function getExitCode(reason: ShutdownReason): number {
  if (reason.kind === 'quit') return reason.exitCode;
  if (reason.kind === 'signal') return 128 + constants.signals[reason.signal];
  return reason.kind === 'hangup' ? 128 + constants.signals.SIGHUP : bugExitCode;
}

function listExitMessages(reason: ShutdownReason, errors: readonly unknown[], debug: boolean): string[] {
  const lines: string[] = [];
  if (reason.kind === 'quit' && reason.message !== null) lines.push(reason.message);
  if (reason.kind === 'bug') {
    lines.push(`talos-tui stopped because of an internal error: ${describeError(reason.error, debug)}`);
    if (!debug) lines.push('Start it with --debug to see where. Please report it.');
  }
  if (debug) lines.push(...errors.map((error) => `While exiting: ${describeError(error, debug)}`));
  return lines;
}

function describeError(error: unknown, debug: boolean): string {
  if (!(error instanceof Error)) return String(error);
  return (debug && error.stack) || error.message;
}
