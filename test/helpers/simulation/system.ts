import { getEventListeners } from 'node:events';
import { existsSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { Clock } from './clock.ts';
import { Network } from './network.ts';
import { createProcess, type ProcessOptions, type Program, type SimulatedProcess, systemError } from './process.ts';

/** Above the highest pid of Linux, so that no real process has one of them. */
const firstPid = 5_000_000;
/** How long a program takes to start. */
const startMs = 50;
/** A server closes the connection of a client that has been silent for this long. */
const keepAliveMs = 60_000;

/** The timers of Node.js count the time of a sleep on macOS, but not on Linux. */
export type SleepingSystem = 'Linux' | 'macOS';

/** The simulated computer of one scenario: its clock, network, programs and processes. Its files are real. */
export class System {
  readonly clock: Clock;
  readonly network = new Network();
  /** By the path of their executable. */
  readonly programs = new Map<string, Program>([['/bin/sh', (process) => this.#guard(process)]]);
  readonly processes = new Map<number, SimulatedProcess>();
  readonly #combinedSignals: AbortSignal[] = [];
  #nextPid = firstPid;
  readonly #testDirectory = process.cwd();
  #programDirectory = process.cwd();
  #waits = 0;

  constructor(now: number) {
    this.clock = new Clock(now, () => {
      for (const { events } of this.processes.values()) events.emit('idle');
    });
  }

  /** Lets the programs run until the work is done. Their relative paths need the real working directory meanwhile. */
  async wait<T>(work: Promise<T>): Promise<T> {
    if (this.#waits++ === 0 && existsSync(this.#programDirectory)) process.chdir(this.#programDirectory);
    try {
      return await this.clock.wait(work);
    } finally {
      if (--this.#waits === 0) process.chdir(this.#testDirectory);
    }
  }

  /** All Node.js programs that run at one time share their working directory. */
  changeDirectory(directory: string): void {
    this.#programDirectory = directory;
    process.chdir(directory);
  }

  /** Returns the error of `spawn` if there is no such executable. */
  start(options: Omit<ProcessOptions, 'pid'>): SimulatedProcess | Error {
    const { file, cwd, env } = options;
    const folders = file.includes('/') ? [cwd] : (env.PATH ?? '').split(path.delimiter);
    const found = folders.map((folder) => path.resolve(folder, file)).find(existsSync);
    if (!found || (statSync(found).mode & 0o111) === 0)
      return systemError(found ? 'EACCES' : 'ENOENT', `spawn ${file}`);
    const program = this.programs.get(found);
    if (!program) throw new Error(`${found} is a real program: use installProgram, or move the test to test/e2e`);
    const process = createProcess(this.clock, { ...options, pid: this.#nextPid++ });
    this.processes.set(process.pid, process);
    process.onExit(() => this.processes.delete(process.pid));
    async function run(): Promise<void> {
      const code = await program?.(process);
      if (typeof code === 'number') process.exit(code);
    }
    // An error fails the test that waits.
    process
      .sleep(startMs)
      .then(run)
      .catch((error) => this.clock.enqueue(() => Promise.reject(error)));
    return process;
  }

  /** Each process is a group of its own. @returns whether there is such a process */
  kill(pid: number, signal: NodeJS.Signals): boolean {
    const process = this.processes.get(Math.abs(pid));
    process?.signal(signal);
    return process !== undefined;
  }

  /** Only the timers of Node.js may stop, because those of the simulated talosctl stand for the cluster's work. */
  suspend(ms: number, on: SleepingSystem, isAsleep: (process: SimulatedProcess) => boolean): void {
    for (const one of [...this.processes.values()].filter(isAsleep))
      one.suspend(ms, on === 'Linux' && one.file === process.execPath);
    if (ms > keepAliveMs) setTimeout(() => this.network.dropConnections(), keepAliveMs);
  }

  /** Node.js keeps such a signal while it has a listener, and with that all the memory of a dead process. */
  combineSignals(signals: AbortSignal[]): AbortSignal {
    const signal = AbortSignal.any(signals);
    this.#combinedSignals.push(signal);
    return signal;
  }

  stop(): void {
    for (const pid of this.processes.keys()) this.kill(pid, 'SIGKILL');
    for (const signal of this.#combinedSignals.splice(0))
      for (const listener of getEventListeners(signal, 'abort')) signal.removeEventListener('abort', listener as never);
    this.network.stop();
    this.clock.stop();
    process.chdir(this.#testDirectory);
  }

  /** The only shell script that runs here is the one in source/talosctl/cleanup-guard.ts. This does the same. */
  async #guard({ descriptors: [stdin] }: SimulatedProcess): Promise<number> {
    if (!stdin?.input) throw new Error('a shell script needs a real computer: move the test to test/e2e');
    const lines = new Set((await text(stdin.input)).split('\n'));
    for (const line of lines) {
      if (line.startsWith('+') && !lines.has(line.replace('+', '-'))) this.kill(Number(line), 'SIGKILL');
      if (line.startsWith('/')) rmSync(line, { recursive: true, force: true });
    }
    return 0;
  }
}
