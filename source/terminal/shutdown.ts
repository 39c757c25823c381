import { constants } from 'node:os';
import { sanitizeText } from '../text/sanitize.ts';

/** Why the program ends. */
export type Reason =
  /** The user quits, or the work is done. `message` stays on the terminal. */
  | { readonly kind: 'quit'; readonly exitCode: number; readonly message: string | null }
  | { readonly kind: 'signal'; readonly signal: EndingSignal }
  /** The terminal went away without a signal: its stream broke or ended. */
  | { readonly kind: 'hangup' }
  /** A bug: an unexpected error, also while rendering. */
  | { readonly kind: 'bug'; readonly error: unknown };

export type EndingSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/**
 * What there is to clean up, in the order it is done: the screen first, so that the user has the terminal
 * back; files after the processes that use them; pending output last.
 */
export const cleanUpPhases = ['screen', 'processes', 'files', 'output'] as const;
export type CleanUpPhase = (typeof cleanUpPhases)[number];

interface CleanUp {
  readonly phase: CleanUpPhase;
  readonly run: () => unknown;
}

/** Limits of one clean-up, in ms. Processes get TERM and, a second later, KILL. Only what hangs takes this long. */
const limits: Readonly<Record<CleanUpPhase, number>> = {
  screen: 1000,
  processes: 3000,
  files: 2000,
  output: 4500,
};

/**
 * A second signal means impatience only when it comes this much later, in ms. npm passes on what its whole
 * process group got, so that one signal often arrives twice.
 */
const doubledSignalMs = 300;

/**
 * How long a user who quits has to wait for a terminal that reads nothing, as on a connection that has stalled: without
 * this, the shell would be left on our screen. A second Ctrl+C ends it at once.
 */
const unreadLimitMs = 60_000;
const betweenRestoresMs = 100;

const endingSignals: readonly EndingSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** EX_SOFTWARE of sysexits.h. */
const bugExitCode = 70;

/** The parts of Node's `process` that are used. */
export interface ShutdownProcess {
  on(event: string, listener: (value: unknown) => void): unknown;
  exit(code: number): void;
}

export interface ShutdownEffects {
  readonly process: ShutdownProcess;
  /** Brings the terminal back without Ink, at once (source/terminal/restore.ts). @returns whether it took that */
  restoreTerminal(): boolean;
  /** Prints a lasting message. `screenIsBack` false: the terminal may be closed, or hang at a write. */
  print(message: string, screenIsBack: boolean): void;
  /** Stack traces are printed. */
  readonly debug: boolean;
}

export interface Shutdown {
  /**
   * Registers a clean-up. Those of one phase run in the order of their registration, one at a time; what one
   * throws, or that it hangs, does not keep the next from running.
   */
  onCleanUp(phase: CleanUpPhase, run: () => unknown): void;
  /**
   * Begins a part of the program that can end before it. @returns a function that runs, and forgets, the clean-ups
   * registered since
   */
  beginPart(): () => Promise<void>;
  /** From now on, signals and uncaught errors end the program cleanly. */
  listen(): void;
  /**
   * Ends the program. The first reason counts; an impatient second Ctrl+C or TERM forces the end, with the
   * terminal restored.
   */
  begin(reason: Reason): void;
  /**
   * Runs this with Ctrl+C left to another program that has the terminal: its INT goes to the whole process group,
   * and must not end us. TERM and HUP do, and INT too when the end has begun.
   */
  withInterruptsIgnored<T>(run: () => Promise<T>): Promise<T>;
}

/** The one way out of the program, so that every exit cleans up alike. */
export function createShutdown(effects: ShutdownEffects): Shutdown {
  const cleanUps: CleanUp[] = [];
  const troubles: unknown[] = [];
  let begun: number | null = null;
  /** The end of a part that may still run. */
  let partEnd: Promise<unknown> = Promise.resolve();
  let interruptsCountFrom = 0;

  const begin = (reason: Reason) => {
    if (begun === null) {
      begun = performance.now();
      void partEnd.then(() => end(effects, reason, cleanUps, troubles));
    } else if (isImpatient(reason, performance.now() - begun)) {
      effects.restoreTerminal();
      effects.process.exit(exitCode(reason));
    } else if (reason.kind === 'bug') {
      troubles.push(reason.error);
    }
  };

  return {
    onCleanUp: (phase, run) => cleanUps.push({ phase, run }),
    beginPart() {
      const from = cleanUps.length;
      return async () => {
        const ended = cleanUpAll(effects, cleanUps.splice(from), troubles);
        partEnd = ended;
        // Nothing can be shown any more.
        if ((await ended).has('screen')) begin({ kind: 'bug', error: troubles.at(-1) });
      };
    },
    listen: () =>
      listenTo(effects.process, (reason) => {
        const isInterrupt = reason.kind === 'signal' && reason.signal === 'SIGINT';
        if (isInterrupt && begun === null && performance.now() < interruptsCountFrom) return;
        begin(reason);
      }),
    begin,
    async withInterruptsIgnored(run) {
      interruptsCountFrom = Number.POSITIVE_INFINITY;
      try {
        return await run();
      } finally {
        // The Ctrl+C that ended the other program may come a second time: see there.
        interruptsCountFrom = performance.now() + doubledSignalMs;
      }
    },
  };
}

/** A closing window sends HUP from several sides, and nobody is there to be impatient. */
function isImpatient(reason: Reason, elapsedMs: number): boolean {
  return reason.kind === 'signal' && reason.signal !== 'SIGHUP' && elapsedMs >= doubledSignalMs;
}

async function end(
  effects: ShutdownEffects,
  reason: Reason,
  cleanUps: readonly CleanUp[],
  troubles: unknown[],
): Promise<void> {
  // The reason may come from a key handler, which runs within React: not the moment to take the tree away.
  await Promise.resolve();
  let isRestored = false;
  const restoreTerminal = (): boolean => {
    isRestored ||= effects.restoreTerminal();
    return isRestored;
  };
  try {
    const failed = await cleanUpAll({ restoreTerminal }, cleanUps, troubles);
    const screenIsBack = failed.has('screen')
      ? reason.kind === 'quit' && (await restoreLate(restoreTerminal))
      : reason.kind !== 'hangup' && !failed.has('output');
    for (const message of messages(reason, troubles, effects.debug)) effects.print(message, screenIsBack);
  } catch {
    // No message is possible without a terminal.
  } finally {
    effects.process.exit(exitCode(reason));
  }
}

/** Restores the terminal as soon as it reads again. @returns whether it did */
async function restoreLate(restoreTerminal: ShutdownEffects['restoreTerminal']): Promise<boolean> {
  const until = performance.now() + unreadLimitMs;
  while (performance.now() < until) {
    if (restoreTerminal()) return true;
    await new Promise((resolve) => setTimeout(resolve, betweenRestoresMs));
  }
  return false;
}

/** @returns the phases that failed or hung; their errors are added to `troubles` */
async function cleanUpAll(
  effects: Pick<ShutdownEffects, 'restoreTerminal'>,
  cleanUps: readonly CleanUp[],
  troubles: unknown[],
): Promise<ReadonlySet<CleanUpPhase>> {
  const failed = new Set<CleanUpPhase>();
  for (const phase of cleanUpPhases) {
    for (const { run } of cleanUps.filter((cleanUp) => cleanUp.phase === phase)) {
      if (!(await succeeds(phase, run, troubles))) failed.add(phase);
    }
    if (phase === 'screen' && failed.has(phase)) effects.restoreTerminal();
  }
  return failed;
}

function listenTo(process: ShutdownProcess, begin: (reason: Reason) => void): void {
  for (const signal of endingSignals) process.on(signal, () => begin({ kind: 'signal', signal }));
  process.on('uncaughtException', (error) => begin({ kind: 'bug', error }));
  process.on('unhandledRejection', (error) => begin({ kind: 'bug', error }));
}

async function succeeds(phase: CleanUpPhase, run: () => unknown, troubles: unknown[]): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`Cleaning up (${phase}) took too long.`)), limits[phase]);
  });
  try {
    await Promise.race([run(), limit]);
    return true;
  } catch (error) {
    troubles.push(error);
    return false;
  } finally {
    clearTimeout(timer);
  }
}

function exitCode(reason: Reason): number {
  if (reason.kind === 'quit') return reason.exitCode;
  if (reason.kind === 'signal') return 128 + constants.signals[reason.signal];
  return reason.kind === 'hangup' ? 128 + constants.signals.SIGHUP : bugExitCode;
}

function messages(reason: Reason, troubles: readonly unknown[], debug: boolean): string[] {
  const lines: string[] = [];
  if (reason.kind === 'quit' && reason.message !== null) lines.push(reason.message);
  if (reason.kind === 'bug') {
    lines.push(`talos-tui stopped because of an internal error: ${describe(reason.error, debug)}`);
    if (!debug) lines.push('Start it with --debug to see where. Please report it.');
  }
  if (debug) lines.push(...troubles.map((trouble) => `While exiting: ${describe(trouble, debug)}`));
  return lines.map(sanitizeText);
}

function describe(error: unknown, debug: boolean): string {
  if (!(error instanceof Error)) return String(error);
  return (debug && error.stack) || error.message;
}
