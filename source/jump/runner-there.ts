import { StringDecoder } from 'node:string_decoder';
import {
  type Call,
  type CallResult,
  cancelled,
  type Ending,
  failureOfEnding,
  outputLimit,
  type Runner,
  type StreamCall,
  type StreamEnd,
  stoppableRunner,
  streamErrorLimit,
} from '../talosctl/runner.ts';
import type { Worker, Workers } from './workers.ts';

const sshFailed = 255;
/** A remote program has one second to exit. This timeout also allows time for the response to arrive. */
const endMs = 3000;

const never: StreamEnd = { stderr: '', exitCode: null, durationMs: 0, failure: cancelled };

/** Decodes chunks of bytes into text, and keeps only the last `maxLength` characters. */
function collector(maxLength: number) {
  const decoder = new StringDecoder('utf8');
  let text = '';
  return {
    add(chunk: Buffer): string {
      const more = decoder.write(chunk);
      text += more;
      if (text.length > maxLength) text = text.slice(text.length - maxLength);
      return more;
    },
    text: () => text,
  };
}

/**
 * Runs talosctl on the jump host.
 * @param buildArgs - returns a call's program and arguments; may throw for a call that is not allowed
 */
export function createRunnerThere(
  workers: Workers,
  buildArgs: (call: Pick<Call, 'command' | 'endpoint' | 'nodes'>) => readonly string[],
): Runner {
  const stopping = new AbortController();

  /** Returns an ssh session, or null if the call was aborted in the meantime. */
  async function take(signal: AbortSignal): ReturnType<Workers['take']> {
    const worker = await workers.take(signal);
    if (!signal.aborted || worker === null || 'said' in worker) return worker;
    workers.giveBack(worker);
    return null;
  }

  /** @param start - runs the program; receives a function that ends it early */
  async function own(
    call: Pick<Call, 'command' | 'endpoint' | 'nodes' | 'signal'>,
    timeoutMs: number,
    start: (worker: Worker, args: readonly string[], end: (reason: Ending) => void) => Promise<number | null>,
  ): Promise<StreamEnd> {
    const args = buildArgs(call);
    const wanted = AbortSignal.any([stopping.signal, ...(call.signal ? [call.signal] : [])]);
    const worker = await take(wanted);
    if (worker === null) return never;
    if ('said' in worker) return { ...never, stderr: worker.said, exitCode: sshFailed, failure: null };
    const startedAt = performance.now();
    let ending: Ending | null = null;
    const timers: NodeJS.Timeout[] = [];
    const end = (reason: Ending): void => {
      if (ending !== null) return;
      ending = reason;
      worker.interrupt();
      timers.push(setTimeout(worker.kill, endMs));
    };
    const cancel = (): void => end('cancelled');
    wanted.addEventListener('abort', cancel);
    if (timeoutMs !== Number.POSITIVE_INFINITY) timers.push(setTimeout(() => end('timeout'), timeoutMs));
    const exitCode = await start(worker, args, end);
    wanted.removeEventListener('abort', cancel);
    for (const timer of timers) clearTimeout(timer);
    workers.giveBack(worker);
    const reason = ending as Ending | null;
    return {
      stderr: '',
      exitCode: reason === null ? (exitCode ?? sshFailed) : null,
      durationMs: performance.now() - startedAt,
      failure: reason === null ? null : failureOfEnding(reason, timeoutMs),
    };
  }

  async function run(call: Call): Promise<CallResult> {
    const { onOutput } = call;
    const stdout = collector(onOutput ? 0 : outputLimit.stdout);
    const stderr = collector(outputLimit.stderr);
    let length = 0;
    const end = await own(call, call.timeoutMs, (worker, args, endEarly) =>
      worker.run(
        args,
        (chunk) => {
          if (onOutput) return onOutput(stdout.add(chunk));
          length += chunk.length;
          if (length > outputLimit.stdout) endEarly('output-limit');
          else stdout.add(chunk);
        },
        (chunk) => void stderr.add(chunk),
      ),
    );
    return { ...end, stdout: stdout.text(), stderr: stderr.text() || end.stderr };
  }

  async function follow(call: StreamCall): Promise<StreamEnd> {
    const stderr = collector(streamErrorLimit);
    const end = await own(call, Number.POSITIVE_INFINITY, (worker, args) =>
      worker.run(
        args,
        (chunk) => {
          if (!call.signal.aborted) call.onBytes(chunk);
        },
        (chunk) => {
          const more = stderr.add(chunk);
          if (!call.signal.aborted) call.onErrors?.(more);
        },
      ),
    );
    return { ...end, stderr: stderr.text() || end.stderr };
  }

  return stoppableRunner({ run, follow }, stopping);
}
