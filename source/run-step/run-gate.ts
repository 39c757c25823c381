import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';

export type GateResult =
  | {
      readonly kind: 'code';
      /** 0 lets the run continue. A signal is reported in `signal`, never as 128 + n. */
      readonly code: number | null;
      readonly signal: string | null;
      /** The tail of the output. It is not yet sanitised. */
      readonly lastOutput: string;
    }
  | { readonly kind: 'not started'; readonly reason: string }
  | { readonly kind: 'too long'; readonly lastOutput: string }
  | { readonly kind: 'aborted' };

export interface GateOptions {
  /** These variables are added to our own environment. */
  readonly environment: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/** Only this many characters at the end of the output are retained. */
const maxOutputLength = 4096;
/** After SIGTERM, the command gets this long to exit. Its pipes then get `closeDelayMs` to close. */
const killDelayMs = 2000;
const closeDelayMs = 500;

function signalGroup({ pid }: ChildProcess, signal: 'SIGTERM' | 'SIGKILL'): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // The process has already exited.
  }
}

function captureOutputTail(...streams: readonly Readable[]): () => string {
  let text = '';
  for (const stream of streams) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      text = (text + chunk).slice(-maxOutputLength);
    });
  }
  return () => text;
}

/** Resolves once the child has exited and its output was read, or its pipes have stayed open too long. */
function waitForExit(child: ChildProcess): Promise<{ code: number | null; signal: string | null }> {
  return new Promise((resolve) => {
    child.once('close', (code, signal) => resolve({ code, signal }));
    child.once('exit', (code, signal) => {
      setTimeout(() => {
        child.stdout?.destroy();
        child.stderr?.destroy();
        resolve({ code, signal });
      }, closeDelayMs).unref();
    });
  });
}

/** `end` stops the child and all its descendants, and records the first reason given. */
function createTerminator(child: ChildProcess): {
  readonly end: (stopReason: 'too long' | 'aborted') => void;
  readonly reason: () => 'too long' | 'aborted' | null;
} {
  let reason: 'too long' | 'aborted' | null = null;
  return {
    reason: () => reason,
    end(stopReason) {
      reason ??= stopReason;
      signalGroup(child, 'SIGTERM');
      const kill = setTimeout(() => signalGroup(child, 'SIGKILL'), killDelayMs);
      child.once('exit', () => {
        clearTimeout(kill);
        // Its children may have ignored the first signal.
        signalGroup(child, 'SIGKILL');
      });
    },
  };
}

/**
 * Runs the gate command once, without a shell or standard input. Its whole process group is stopped on a timeout, on an
 * abort, or when talos-tui exits.
 * @param command - the program and its arguments
 */
export async function runGateCommand(command: readonly string[], options: GateOptions): Promise<GateResult> {
  const { environment, signal, timeoutMs } = options;
  const [file = '', ...rest] = command;
  if (signal.aborted) return { kind: 'aborted' };
  const child = await spawnGate(file, rest, environment);
  if ('problem' in child) return { kind: 'not started', reason: child.problem };
  const lastOutput = captureOutputTail(child.stdout, child.stderr);
  const terminator = createTerminator(child);
  const abort = (): void => terminator.end('aborted');
  const killOnExit = (): void => signalGroup(child, 'SIGKILL');
  const timer = setTimeout(() => terminator.end('too long'), timeoutMs);
  signal.addEventListener('abort', abort, { once: true });
  process.on('exit', killOnExit);
  if (signal.aborted) abort();
  const end = await waitForExit(child);
  clearTimeout(timer);
  signal.removeEventListener('abort', abort);
  process.off('exit', killOnExit);
  const stopReason = terminator.reason();
  if (stopReason === 'aborted') return { kind: 'aborted' };
  if (stopReason === 'too long') return { kind: 'too long', lastOutput: lastOutput() };
  return { kind: 'code', ...end, lastOutput: lastOutput() };
}

/** Resolves to the child once it has a PID, or to the reason that it could not start. */
function spawnGate(file: string, rest: readonly string[], environment: GateOptions['environment']) {
  try {
    const child = spawn(file, rest, {
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...environment },
    });
    // Without a listener, a late error would crash talos-tui.
    return new Promise<typeof child | { readonly problem: string }>((resolve) => {
      child.on('error', ({ message }) => resolve({ problem: message }));
      child.on('spawn', () => resolve(child));
    });
  } catch (error) {
    return { problem: (error as Error).message };
  }
}
