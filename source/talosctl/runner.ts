import type { Readable } from 'node:stream';
import { busyComputerFailure, type Failure } from '../domain/base/failure.ts';
import type { ChangePermit } from '../domain/cluster/history/change-permit.ts';

export interface CallTarget {
  /** Null only for commands that contact no node. */
  readonly endpoint: string | null;
  readonly nodes: readonly string[];
}

/** A `deadline` read never waits in the queue, and keeps its timeout on a slow cluster. */
export type ReadPriority = 'deadline' | 'guard' | 'health' | 'screen' | 'background';

/** What a caller tells the queue of reads (read-queue.ts). */
export interface QueueOptions {
  /** The default is `screen`. */
  readonly priority?: ReadPriority;
  /** Accepts an identical read that began up to this long ago. See kept-responses.ts for the reads that need none. */
  readonly maxAgeMs?: number;
  /** Time in the queue says nothing about a node, so stopwatches start here. */
  readonly onStart?: () => void;
}

/** One talosctl call, which either only reads or changes exactly one node. */
export interface RunnerCall extends CallTarget, QueueOptions {
  /** The arguments, for example `['get', 'members', '-o', 'json']`. */
  readonly command: readonly string[];
  /** After this time the child gets SIGTERM, and SIGKILL 1 s later. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** A disruptive command is refused without it. */
  readonly permit?: ChangePermit;
  /** Set if the command writes its output to `privateFileChildPath`. */
  readonly file?: true;
  /** A secret text that the command reads from `privateFileChildPath`. */
  readonly input?: string;
  /** The path that the command writes to. If talosctl runs on a jump host, it writes the file there. */
  readonly writes?: string;
  /** Receives stdout as it arrives. The output is then left out of the result and has no size limit. */
  readonly onOutput?: (chunk: string) => void;
}

/** Even if the call failed, stdout is useful because it has the output of the healthy nodes. */
export interface CallResult {
  readonly stdout: string;
  readonly stderr: string;
  /** Null if the child did not exit by itself. */
  readonly exitCode: number | null;
  readonly durationMs: number;
  /** Set if the child did not run to completion (missing, timeout, cancelled, output limit). */
  readonly failure: Failure | null;
  /** True if something else killed the child, which may have done part of its work. */
  readonly isKilled?: boolean;
  /** True if a stream was ended because it filled the link to the jump host. */
  readonly hasGivenWay?: boolean;
  /** The content of the private file, if the call requested one. */
  readonly file?: string;
}

export interface PausableOutput {
  pause(): void;
  resume(): void;
}

/** A call that streams until it ends or is cancelled, such as `events` or `logs -f`. */
export interface StreamCall extends CallTarget {
  readonly command: readonly string[];
  readonly signal: AbortSignal;
  /** Receives stdout as it arrives. The buffer is only valid during the callback, so copy it to retain it. */
  readonly onBytes: (chunk: Buffer) => void;
  /** Receives stdout before its first bytes. While it is paused, talosctl waits. Resume it before an abort. */
  readonly onStdoutOpen?: (stdout: PausableOutput) => void;
  /** Receives stderr as it arrives. If one of several nodes fails, its error appears here and the stream continues. */
  readonly onErrors?: (text: string) => void;
  /** The caller starts again after a `jump-host` failure, so the stream may be moved to another connection. */
  readonly canRestart?: boolean;
  /** Called if the stream has to wait for a jump host. Silence says nothing about the node until `onStart` follows. */
  readonly onWait?: () => void;
  readonly onStart?: () => void;
}

export type StreamResult = Omit<CallResult, 'stdout' | 'file'>;

/**
 * All talosctl calls go through a runner. `run` rejects only for a forbidden call, with an `AppError`. Errors from
 * talosctl or the cluster are part of the `CallResult`.
 */
export interface TalosctlRunner {
  /** Set if a call may have to wait, e.g. for an ssh session. The runner then calls `onStart` itself. */
  readonly reportsStart?: true;
  run(call: RunnerCall): Promise<CallResult>;
  /** Starts a stream and resolves once it has ended for any reason. No callback is called after that. */
  follow(call: StreamCall): Promise<StreamResult>;
  /** Terminates all running children. Later calls return as cancelled. */
  stop(): Promise<void>;
}

export type TerminationReason = 'timeout' | 'starved' | 'cancelled' | 'output-limit';

const mebibyte = 1024 * 1024;

/** Talos accepts no larger message, and so no larger configuration (GRPCMaxMessageSize in pkg/machinery/constants). */
export const maxTalosMessageBytes = 32 * mebibyte;

/**
 * These limits protect our memory. A read of several nodes that needs more than `stdout` is split (response-sizes.ts).
 * One node may print its active and its saved configuration, both quoted.
 */
export const maxOutputChars = { stdout: 8 * mebibyte, ofOneNode: 3 * maxTalosMessageBytes, stderr: mebibyte };

export const getMaxStdoutChars = ({ nodes }: CallTarget): number =>
  nodes.length > 1 ? maxOutputChars.stdout : maxOutputChars.ofOneNode;

/** The tail of a stream's stderr is enough to explain why it ended. */
export const maxStreamErrorChars = 65_536;

export const cancelledFailure: Failure = { kind: 'cancelled', message: 'canceled before it finished', hint: null };

export const outputLimitFailure: Failure = {
  kind: 'output-limit',
  message: `talosctl printed more than ${maxOutputChars.ofOneNode / mebibyte} MiB, or ${maxOutputChars.stderr / mebibyte} MiB of errors`,
  hint: null,
};

export function toTerminationFailure(reason: TerminationReason, timeoutMs: number): Failure {
  if (reason === 'cancelled') return cancelledFailure;
  if (reason === 'starved') return busyComputerFailure;
  if (reason === 'output-limit') return outputLimitFailure;
  return { kind: 'timeout', message: `no response within ${timeoutMs / 1000} s`, hint: null };
}

/** Adds a `stop` that aborts `stopping` and waits until all running calls have ended. */
export function createStoppableRunner(
  { run, follow }: Omit<TalosctlRunner, 'stop'>,
  stopping: AbortController,
): TalosctlRunner {
  const running = new Set<Promise<unknown>>();

  async function track<T>(work: Promise<T>): Promise<T> {
    running.add(work);
    try {
      return await work;
    } finally {
      running.delete(work);
    }
  }

  return {
    run: (call) => track(run(call)),
    follow: (call) => track(follow(call)),
    async stop() {
      stopping.abort();
      await Promise.allSettled(running);
    },
  };
}

export interface ChildExit {
  /** Null if the process was killed or never started. */
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** The error code if the process could not be started, such as `ENOENT`, and otherwise null. */
  readonly code: string | null;
}

/** The child's standard input is closed, so that it cannot read our keystrokes. */
export interface RunningChild {
  readonly pid: number | undefined;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
  /** Resolves when the child has exited and all its output has arrived. It never rejects. */
  readonly ended: Promise<ChildExit>;
  /** Stops a child that is not a separate process. */
  readonly end?: () => void;
}

/** The result of a call for which no talosctl ran. */
export const toUnstartedResult = (failure: Failure): CallResult => ({
  stdout: '',
  stderr: '',
  exitCode: null,
  durationMs: 0,
  failure,
});
