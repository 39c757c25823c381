// This file starts the user's pager and editor, which share our terminal. All other programs are started in talosctl/.

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';

export type ProgramExit =
  | { readonly kind: 'exited'; readonly exitCode: number }
  | { readonly kind: 'killed'; readonly signal: NodeJS.Signals }
  /** `code` is the system error, e.g. ENOENT if the program was not found. */
  | { readonly kind: 'not started'; readonly code: string };

export interface ForegroundProgram {
  /** This promise never rejects. */
  readonly ended: Promise<ProgramExit>;
  /** Stops the program, by force after half a second, and resolves once it has exited. */
  end(): Promise<void>;
}

/** Starts a program on our terminal. The first word is looked up in PATH. */
export type StartProgram = (
  command: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
) => ForegroundProgram;

/** This delay must be below 1 s, which is how long talos-tui waits for the screen to close when it quits. */
const forceKillDelayMs = 500;

function follow(start: () => ChildProcess, sendSignal?: (signal: NodeJS.Signals) => void): ForegroundProgram {
  const { promise: ended, resolve } = Promise.withResolvers<ProgramExit>();
  const fail = (error: unknown): void =>
    resolve({ kind: 'not started', code: (error as NodeJS.ErrnoException).code ?? String(error) });
  let kill = (_signal: NodeJS.Signals): void => {};
  try {
    const child = start();
    kill = sendSignal ?? ((signal) => child.kill(signal));
    child.on('error', fail);
    child.on('exit', (exitCode, signal) => {
      if (signal !== null) resolve({ kind: 'killed', signal });
      else resolve({ kind: 'exited', exitCode: exitCode ?? 0 });
    });
  } catch (error) {
    // `spawn` throws some errors and emits others as an event.
    fail(error);
  }
  return {
    ended,
    async end() {
      kill('SIGTERM');
      const timer = setTimeout(() => kill('SIGKILL'), forceKillDelayMs);
      await ended;
      clearTimeout(timer);
    },
  };
}

/** The program runs in our process group, so that Ctrl+Z and the shell's `fg` apply to both processes. */
export const startForegroundProgram: StartProgram = ([file = '', ...args], env) =>
  follow(() => spawn(file, args, { stdio: 'inherit', env }));

const { SIGTSTP, SIGSTOP } = constants.signals;

/**
 * Node cannot give the terminal to another process group, but `sh` can. The command stays an argument array. The job
 * reports its pid on descriptor 3. If it is stopped, our own group stops too, and `fg` continues both.
 */
const jobScript = `
command -v -- "$1" >/dev/null || exit 127
trap : INT QUIT
settle() {
  set +m
  case $1 in ${128 + SIGTSTP}|${128 + SIGSTOP}) ;; *) exit $1 ;; esac
  kill -TSTP 0
  set -m
  fg >/dev/null
  settle $?
}
set -m
/bin/sh -c 'echo $$ >&3; exec "$@" 3>&-' sh "$@"
settle $?`;

/** macOS has dash, too. Its `sh` is bash 3.2, which sees a stopped job only if it is interactive (waitchld in jobs.c). */
const findJobShell = (): string => (existsSync('/bin/dash') ? '/bin/dash' : '/bin/sh');

/** Gives the program a process group of its own, because Ctrl+C in it would also end an ssh that has prompted. */
export const startForegroundJob: StartProgram = (command, env) => {
  const pid = Promise.withResolvers<number | null>();
  function start(): ChildProcess {
    const shell = spawn(findJobShell(), ['-c', jobScript, 'sh', ...command], { stdio: [0, 1, 2, 'pipe'], env });
    shell.stdio[3]?.on('data', (text) => pid.resolve(Number(String(text)))).on('close', () => pid.resolve(null));
    return shell;
  }
  // The job may have just ended.
  const { ended, end } = follow(
    start,
    (signal) => void pid.promise.then((id) => id && process.kill(id, signal)).catch(() => {}),
  );
  async function toJobExit(exit: ProgramExit): Promise<ProgramExit> {
    if (exit.kind !== 'exited') return exit;
    if ((await pid.promise) === null) return { kind: 'not started', code: 'ENOENT' };
    const [signal] = Object.entries(constants.signals).find(([, number]) => 128 + number === exit.exitCode) ?? [];
    return signal ? { kind: 'killed', signal: signal as NodeJS.Signals } : exit;
  }
  return { ended: ended.then(toJobExit), end };
};
