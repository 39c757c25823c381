import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import process from 'node:process';
import { type IPty, spawn as spawnInPty } from '@lydell/node-pty';

export interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

export interface Pty extends Pick<IPty, 'pid' | 'write' | 'resize' | 'pause' | 'resume'> {
  onData(listener: (data: string) => void): unknown;
  onExit(listener: (exit: { exitCode: number; signal?: number }) => void): unknown;
  /** Closes the terminal's window. */
  destroy(): void;
}

/** Where the programs of a test run: on this computer, or on a simulated one (simulation/setup.ts). */
export interface Computer {
  /** How long a test waits for anything. It is no statement about speed, and only ends what hangs. */
  readonly patienceMs: number;
  /** Starts a program in a process group of its own, with no input and its output in pipes. */
  spawn(launch: Launch): ChildProcess;
  openPty(launch: Launch, columns: number, rows: number): Pty;
  /** Lets time pass until the work is done. */
  wait<T>(work: Promise<T>): Promise<T>;
  /** A negative pid names a process group. A process that has ended is ignored. */
  kill(pid: number, signal: NodeJS.Signals): void;
  isRunning(pid: number): boolean;
  /** The pids of the running processes whose command line passes the test. */
  findProcesses(isMeant: (commandLine: readonly string[]) => boolean): readonly number[];
}

/** Reads a file below /proc. It is empty if the process has ended. */
export function readProcessFile(file: string): string {
  try {
    return readFileSync(`/proc/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** As in proc(5): R, S, Z and so on. It is empty if there is no such process. */
export function readProcessState(pid: number): string {
  // A Mac has no /proc.
  if (process.platform !== 'linux')
    return spawnSync('/bin/ps', ['-o', 'stat=', '-p', `${pid}`], { encoding: 'utf8' })
      .stdout.trim()
      .charAt(0);
  const stat = readProcessFile(`${pid}/stat`);
  return stat.charAt(stat.lastIndexOf(')') + 2);
}

const realComputer: Computer = {
  patienceMs: 120_000,
  spawn: ({ command, args, cwd, env }) =>
    spawn(command, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true }),
  // node-pty puts `name` into TERM, whatever the environment says. Its types leave out `destroy`, which Unix has.
  openPty: ({ command, args, cwd, env }, cols, rows) =>
    spawnInPty(command, [...args], { name: env.TERM ?? '', cols, rows, cwd, env }) as IPty & Pty,
  wait: (work) => work,
  kill(pid, signal) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  },
  isRunning: (pid) => !['Z', ''].includes(readProcessState(pid)),
  findProcesses: (isMeant) =>
    readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
      .filter((pid) => realComputer.isRunning(pid) && isMeant(readProcessFile(`${pid}/cmdline`).split('\0'))),
};

export let computer = realComputer;

/** @param other - null: this computer again */
export function switchComputer(other: Computer | null): void {
  computer = other ?? realComputer;
}

export const isRunning = (pid: number): boolean => computer.isRunning(pid);

/** Lets this much time pass. Only simulated time may be used to show that nothing happens. */
export const pass = (ms: number): Promise<void> => computer.wait(new Promise((resolve) => setTimeout(resolve, ms)));

/** Lets time pass until `find` returns something, and returns that. Vitest's own polls know only real time. */
export async function until<T>(find: () => T | null | undefined | false, intervalMs = 100): Promise<T> {
  for (const end = Date.now() + computer.patienceMs; Date.now() <= end; await pass(intervalMs)) {
    const found = find();
    if (found) return found;
  }
  throw new Error(`${computer.patienceMs} ms went by while waiting for ${find}`);
}

/** Lets time pass until the assertions hold. */
export async function eventually(assert: () => void): Promise<void> {
  function holds(): boolean {
    try {
      assert();
      return true;
    } catch {
      return false;
    }
  }
  // The last try throws the assertion's own error.
  await until(holds).catch(assert);
}
