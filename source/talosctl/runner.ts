import type { Readable } from 'node:stream';
import type { Failure } from '../domain/failure.ts';

export interface Target {
  /** The one endpoint of this call; null only for commands that talk to no node. */
  readonly endpoint: string | null;
  readonly nodes: readonly string[];
}

/** One call of talosctl that only reads, or one step that changes something on exactly one node. */
export interface Call extends Target {
  /** The words and flags of the command, as in `['get', 'members', '-o', 'json']`. */
  readonly command: readonly string[];
  /** After this many milliseconds the child is ended (TERM, after 1 s KILL). */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** True for a command that names `fileArgument` (private-file.ts) as the file to write. */
  readonly file?: true;
  /** A secret text for a command that names `fileArgument` as the file to read. */
  readonly input?: string;
  /** The file that the command writes, as it names it: a talosctl on a jump host writes it there. */
  readonly writes?: string;
  /** Standard output as it comes: it is then no part of the answer, however long it is. */
  readonly onOutput?: (piece: string) => void;
}

/** The answer. Standard output is useful despite an error code, because it has the healthy nodes. */
export interface Answer {
  readonly stdout: string;
  readonly stderr: string;
  /** null when the child did not end by itself. */
  readonly exitCode: number | null;
  readonly durationMs: number;
  /** Why the child did not run to its end (missing, timeout, cancelled, output limit); null when it did. */
  readonly failure: Failure | null;
  /** True if something else killed the child, which may have done a part of its work. */
  readonly isKilled?: boolean;
  /** What was written into the call's file, where it asked for one. */
  readonly file?: string;
}

/** A call that runs until it ends or is canceled: `events`, `logs -f`. */
export interface StreamCall extends Target {
  readonly command: readonly string[];
  readonly signal: AbortSignal;
  /** Standard output as it comes. The bytes are the callee's for the time of the call only: it copies what it keeps. */
  readonly onBytes: (piece: Buffer) => void;
  /** Standard error as it comes: what a stream of several nodes says of one of them while it goes on. */
  readonly onErrors?: (text: string) => void;
}

/** How a stream ended. */
export type StreamEnd = Omit<Answer, 'stdout' | 'file'>;

/**
 * The only way to run talosctl. `run` rejects only with an `AppError` for a forbidden call; errors of
 * talosctl or the cluster are part of the `Answer`.
 */
export interface Runner {
  run(call: Call): Promise<Answer>;
  /** Starts a stream. Resolves once it has ended for any reason; nothing comes after that. */
  follow(call: StreamCall): Promise<StreamEnd>;
  /** Ends every child still running; later calls are answered as cancelled. */
  stop(): Promise<void>;
}

/** Why a talosctl of ours, here or on a jump host, was ended before it was done. */
export type Ending = 'timeout' | 'cancelled' | 'output-limit';

/** 500 nodes' services are about 0.5 MB; whatever prints more than this is not an answer. In characters. */
export const outputLimit = { stdout: 8 * 1024 * 1024, stderr: 1024 * 1024 };

/** The end of a stream's output is enough to explain why it ended. In characters. */
export const streamErrorLimit = 65_536;

export const cancelled: Failure = { kind: 'cancelled', message: 'canceled before it finished', hint: null };

export const overLong: Failure = {
  kind: 'output-limit',
  message: 'talosctl printed too much output',
  hint: null,
};

export function failureOfEnding(ending: Ending, timeoutMs: number): Failure {
  if (ending === 'cancelled') return cancelled;
  if (ending === 'output-limit') return overLong;
  return { kind: 'timeout', message: `no response within ${timeoutMs / 1000} s`, hint: null };
}

/** A runner whose `stop` ends all its calls, and waits until they have ended. @param stopping - what they end with */
export function stoppableRunner({ run, follow }: Omit<Runner, 'stop'>, stopping: AbortController): Runner {
  const running = new Set<Promise<unknown>>();

  async function tracked<T>(work: Promise<T>): Promise<T> {
    running.add(work);
    try {
      return await work;
    } finally {
      running.delete(work);
    }
  }

  return {
    run: (call) => tracked(run(call)),
    follow: (call) => tracked(follow(call)),
    async stop() {
      stopping.abort();
      await Promise.allSettled(running);
    },
  };
}

/** How a child ended. */
export interface Outcome {
  /** null for one that was killed, or never started. */
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** Why it could not be started, as `ENOENT`; null if it was. */
  readonly code: string | null;
}

/** A running child. Its standard input is closed, so that it cannot read our keys. */
export interface Child {
  readonly pid: number | undefined;
  readonly stdout: Readable | null;
  readonly stderr: Readable | null;
  /** Resolves when it has ended and all its output has come; never rejects. */
  readonly ended: Promise<Outcome>;
  /** Ends one that is not a process of its own. */
  readonly end?: () => void;
}
