// This file starts the user's pager and editor, which share our terminal. All other programs are started in talosctl/.
import { spawn } from 'node:child_process';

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

/** Starts a program on our terminal without a shell. The first word is looked up in PATH. */
export type StartProgram = (
  command: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
) => ForegroundProgram;

/** This delay must be below 1 s, which is how long talos-tui waits for the screen to close when it quits. */
const forceKillDelayMs = 500;

/** The program runs in our process group, so that Ctrl+Z and the shell's `fg` apply to both processes. */
export const startForegroundProgram: StartProgram = ([file = '', ...args], environment) => {
  const { promise: ended, resolve } = Promise.withResolvers<ProgramExit>();
  const fail = (error: unknown): void =>
    resolve({ kind: 'not started', code: (error as NodeJS.ErrnoException).code ?? String(error) });
  let kill = (_signal: NodeJS.Signals): void => {};
  try {
    const child = spawn(file, args, { stdio: 'inherit', env: environment });
    kill = (signal) => child.kill(signal);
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
};
