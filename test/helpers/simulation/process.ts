import { EventEmitter } from 'node:events';
import type { Readable } from 'node:stream';
import type { Clock } from './clock.ts';

export interface ProcessExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** What a terminal adds to a descriptor. */
export interface TerminalDevice {
  readonly size: { columns: number; rows: number };
  setRawMode(isRaw: boolean): void;
  /** Calls back when the terminal has accepted all output so far. */
  whenDrained(callback: () => void): void;
}

/** An open descriptor of a process. */
export interface Descriptor {
  /** @throws EPIPE or EIO if the other end is closed */
  readonly write?: (bytes: Buffer) => void;
  readonly input?: Readable;
  /** The path by which the test's own process opens this file. */
  readonly path?: string;
  readonly terminal?: TerminalDevice;
}

export interface ProcessOptions {
  readonly pid: number;
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly descriptors: readonly Descriptor[];
}

/** The code of a program. If it returns a number, the process exits with that code. */
export type Program = (process: SimulatedProcess) => unknown;

/** Something that keeps a Node.js process alive unless it is unreferenced, such as a timer or a child. */
export interface Handle {
  hasRef(): boolean;
}

export const systemError = (code: string, syscall: string, more: object = {}): NodeJS.ErrnoException =>
  Object.assign(new Error(`${syscall} ${code}`), { code, syscall, ...more });

const ignoredSignals = ['SIGWINCH', 'SIGCONT'];

export type SimulatedProcess = ReturnType<typeof createProcess>;

/** A process on the simulated computer. Once it has ended, none of its code runs any more. */
export function createProcess(clock: Clock, options: ProcessOptions) {
  /** Signals and the messages of the parent arrive here. In a Node.js program, this becomes `process`. */
  const events = new EventEmitter();
  const handles = new Set<Handle>();
  const timers = new Set<NodeJS.Timeout>();
  const exitListeners = new Set<(exit: ProcessExit) => void>();
  let isRunning = true;
  /** What waits for the computer to wake; null while it is awake. */
  let held: Set<() => unknown> | null = null;
  /** For how long the timers have stood still so far. */
  let stoppedMs = 0;

  /** Runs code of this process before time moves on, unless the process has ended by then. */
  function schedule(run: () => unknown): void {
    clock.enqueue(() => {
      try {
        if (held) held.add(run);
        else if (isRunning) run();
      } catch (error) {
        if (!events.emit('uncaughtException', error)) throw error;
      }
    });
  }

  function startTimer(isRepeated: boolean, callback: () => void, ms = 1): NodeJS.Timeout {
    let countedMs = stoppedMs;
    function run(): void {
      if (isRepeated ? timers.has(timer) : timers.delete(timer)) callback();
    }
    function fire(): void {
      if (!isRepeated && countedMs < stoppedMs) setTimeout(fire, stoppedMs - countedMs);
      else if (held) held.add(run);
      else schedule(run);
      countedMs = stoppedMs;
    }
    // Node.js waits for at least a millisecond.
    const timer = (isRepeated ? setInterval : setTimeout)(fire, Math.max(1, ms));
    if (isRunning) timers.add(timer);
    else clearTimeout(timer);
    return timer;
  }

  function clearTimer(timer?: NodeJS.Timeout): void {
    if (timer && timers.delete(timer)) clearTimeout(timer);
  }

  function suspend(ms: number, stopsTimers: boolean): void {
    const waiting = new Set<() => unknown>();
    held = waiting;
    if (stopsTimers) stoppedMs += ms;
    setTimeout(() => {
      held = null;
      for (const run of waiting) schedule(run);
    }, ms);
  }

  function end(exit: ProcessExit): void {
    if (!isRunning) return;
    isRunning = false;
    for (const timer of timers) clearTimer(timer);
    for (const listener of exitListeners) listener(exit);
  }

  return {
    ...options,
    ...{ events, handles, schedule, startTimer, clearTimer, suspend },
    whenAwake: (run: () => unknown): void => void (held ? held.add(run) : run()),
    isRunning: () => isRunning,
    hasWork: () => [...timers, ...handles].some((handle) => handle.hasRef()),
    sleep: (ms: number) => new Promise<void>((resolve) => startTimer(false, resolve, ms)),
    /** Does real asynchronous work, such as reading a file, while everything else stands still. */
    block: <T>(work: () => Promise<T>): Promise<T> =>
      new Promise((resolve, reject) => clock.enqueue(() => isRunning && work().then(resolve, reject))),
    /** A closed pipe ends the process, as it ends talosctl. */
    print(descriptor: 1 | 2, text: string | Buffer): void {
      try {
        if (isRunning) options.descriptors[descriptor]?.write?.(Buffer.from(text));
      } catch {
        end({ code: null, signal: 'SIGPIPE' });
      }
    },
    signal(signal: NodeJS.Signals): void {
      if (signal !== 'SIGKILL' && events.listenerCount(signal) > 0) schedule(() => events.emit(signal, signal));
      else if (!ignoredSignals.includes(signal)) end({ code: null, signal });
    },
    exit: (code: number): void => end({ code, signal: null }),
    /** @returns a function that removes the listener */
    onExit(listener: (exit: ProcessExit) => void): () => void {
      exitListeners.add(listener);
      return () => exitListeners.delete(listener);
    },
  };
}
