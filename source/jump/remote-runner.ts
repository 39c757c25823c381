import { StringDecoder } from 'node:string_decoder';
import {
  type CallResult,
  cancelledFailure,
  createStoppableRunner,
  getMaxStdoutChars,
  maxOutputChars,
  maxStreamErrorChars,
  type RunnerCall,
  type StreamCall,
  type StreamResult,
  type TalosctlRunner,
  type TerminationReason,
  toTerminationFailure,
} from '../talosctl/runner.ts';
import { sessionLimitFailure, sshFailureExitCode } from './failures.ts';
import type { SessionPool, SessionUse } from './session-pool.ts';
import type { RemoteWorker } from './workers.ts';

/** An interrupted remote program gets one second to exit. The rest is time for the response to arrive. */
const interruptTimeoutMs = 3000;

const cancelledStreamResult: StreamResult = { stderr: '', exitCode: null, durationMs: 0, failure: cancelledFailure };
const noSessionResult: StreamResult = { ...cancelledStreamResult, failure: sessionLimitFailure };

/** A stream that ends by itself, e.g. the tail of a log, counts as a call. */
export function getStreamUse([name, ...args]: readonly string[]): SessionUse {
  if (name === 'events' || args.includes('--watch')) return 'events';
  return args.includes('-f') || args.includes('--follow') ? 'stream' : 'call';
}

/** Decodes chunks of bytes into text, and keeps only the last `maxLength` characters. */
function createTextCollector(maxLength: number) {
  const decoder = new StringDecoder('utf8');
  let text = '';
  return {
    add(chunk: Buffer): string {
      const decoded = decoder.write(chunk);
      text += decoded;
      if (text.length > maxLength) text = text.slice(text.length - maxLength);
      return decoded;
    },
    text: () => text,
  };
}

/**
 * Runs talosctl on the jump host.
 * @param buildArgs - returns a call's program and arguments; may throw for a call that is not allowed
 */
export function createRemoteRunner(
  workers: Pick<SessionPool, 'take' | 'giveBack' | 'wasEvicted'>,
  buildArgs: (call: Pick<RunnerCall, 'command' | 'endpoint' | 'nodes'>) => readonly string[],
): TalosctlRunner {
  const stopping = new AbortController();

  /** Returns an ssh session, or the result of a call that gets none. */
  async function take(signal: AbortSignal, use: SessionUse): Promise<RemoteWorker | StreamResult> {
    const worker = await workers.take(signal, use);
    if (worker === null) return cancelledStreamResult;
    if (worker === 'full') return noSessionResult;
    if ('output' in worker)
      return { ...cancelledStreamResult, stderr: worker.output, exitCode: sshFailureExitCode, failure: null };
    if (!signal.aborted) return worker;
    workers.giveBack(worker);
    return cancelledStreamResult;
  }

  /** @param start - runs the program; receives a function that ends it early */
  async function runOnWorker(
    call: Pick<RunnerCall, 'command' | 'endpoint' | 'nodes' | 'signal' | 'onStart'>,
    use: SessionUse,
    timeoutMs: number,
    start: (
      worker: RemoteWorker,
      args: readonly string[],
      end: (reason: TerminationReason) => void,
    ) => Promise<number | null>,
  ): Promise<StreamResult> {
    const args = buildArgs(call);
    const abortSignal = AbortSignal.any([stopping.signal, ...(call.signal ? [call.signal] : [])]);
    const worker = await take(abortSignal, use);
    if ('failure' in worker) return worker;
    call.onStart?.();
    const startedAt = performance.now();
    let ending: TerminationReason | null = null;
    const timers: NodeJS.Timeout[] = [];
    const end = (reason: TerminationReason): void => {
      if (ending !== null) return;
      ending = reason;
      worker.interrupt();
      timers.push(setTimeout(worker.kill, interruptTimeoutMs));
    };
    const cancel = (): void => end('cancelled');
    abortSignal.addEventListener('abort', cancel);
    if (timeoutMs !== Number.POSITIVE_INFINITY) timers.push(setTimeout(() => end('timeout'), timeoutMs));
    const exitCode = await start(worker, args, end);
    abortSignal.removeEventListener('abort', cancel);
    for (const timer of timers) clearTimeout(timer);
    workers.giveBack(worker);
    const reason = ending as TerminationReason | null;
    if (workers.wasEvicted(worker)) return noSessionResult;
    return {
      stderr: '',
      exitCode: reason === null ? (exitCode ?? sshFailureExitCode) : null,
      durationMs: performance.now() - startedAt,
      failure: reason === null ? null : toTerminationFailure(reason, timeoutMs),
    };
  }

  async function run(call: RunnerCall): Promise<CallResult> {
    const { onOutput } = call;
    const stdout = createTextCollector(onOutput ? 0 : getMaxStdoutChars(call));
    const stderr = createTextCollector(maxOutputChars.stderr);
    let length = 0;
    const end = await runOnWorker(call, 'call', call.timeoutMs, (worker, args, endEarly) =>
      worker.run(
        args,
        (chunk) => {
          if (onOutput) return onOutput(stdout.add(chunk));
          length += chunk.length;
          if (length > getMaxStdoutChars(call)) endEarly('output-limit');
          else stdout.add(chunk);
        },
        (chunk) => void stderr.add(chunk),
      ),
    );
    return { ...end, stdout: stdout.text(), stderr: stderr.text() || end.stderr };
  }

  async function follow(call: StreamCall): Promise<StreamResult> {
    const stderr = createTextCollector(maxStreamErrorChars);
    const end = await runOnWorker(call, getStreamUse(call.command), Number.POSITIVE_INFINITY, (worker, args) => {
      call.onStdoutOpen?.(worker.stdout);
      return worker.run(
        args,
        (chunk) => {
          if (!call.signal.aborted) call.onBytes(chunk);
        },
        (chunk) => {
          const decoded = stderr.add(chunk);
          if (!call.signal.aborted) call.onErrors?.(decoded);
        },
      );
    });
    return { ...end, stderr: stderr.text() || end.stderr };
  }

  return createStoppableRunner({ run, follow }, stopping);
}
