import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import type { PausableOutput } from '../talosctl/runner.ts';
import { formatWorkerRequest, getOutputAfterMarker, outputStartMarker } from './scripts.ts';

/** Receives the stdout or the stderr of a program on the jump host (`workerCommand` in scripts.ts). */
interface MarkedOutputListener {
  onBytes(chunk: Buffer): void;
  /** No output follows this call. */
  onEnd(exitCode: number): void;
}

const emptyBuffer = Buffer.alloc(0);
const recordSeparatorByte = 0x1e;

/** Returns how many trailing bytes could be the start of the marker. */
function partialMarkerLength(bytes: Buffer, mark: Buffer): number {
  const from = bytes.lastIndexOf(recordSeparatorByte);
  const length = from < 0 ? 0 : bytes.length - from;
  return length < mark.length && bytes.subarray(from).equals(mark.subarray(0, length)) ? length : 0;
}

/** Reads output in chunks of any length, and passes on the text between the markers as soon as it arrives. */
export function createMarkedOutputReader(
  name: string,
  { onBytes, onEnd }: MarkedOutputListener,
): (chunk: Buffer) => void {
  const mark = Buffer.from(`\x1e${name} `);
  let phase: 'before' | 'between' | 'behind' | 'over' = 'before';
  let pending: Buffer = emptyBuffer;

  /** Returns the bytes after the marker, or null if the marker has not arrived yet. */
  function behindMark(bytes: Buffer): Buffer | null {
    const at = bytes.indexOf(mark);
    const end = at < 0 ? bytes.length - partialMarkerLength(bytes, mark) : at;
    if (phase === 'between' && end > 0) onBytes(bytes.subarray(0, end));
    pending = at < 0 ? bytes.subarray(end) : emptyBuffer;
    if (at < 0) return null;
    phase = phase === 'before' ? 'between' : 'behind';
    return bytes.subarray(at + mark.length);
  }

  function readExitCode(bytes: Buffer): void {
    const end = bytes.indexOf(10);
    pending = bytes;
    if (end < 0) return;
    phase = 'over';
    onEnd(Number(bytes.toString('latin1', 0, end)));
  }

  return (chunk) => {
    let rest: Buffer | null = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    while (rest !== null && (phase === 'before' || phase === 'between')) rest = behindMark(rest);
    if (rest !== null && phase === 'behind') readExitCode(rest);
  };
}

/** A worker is a remote session that runs programs one after another, so the login shell starts only once. */
export interface RemoteWorker {
  /** Call this only while the worker is idle. It resolves to the exit code, or null if the session has ended. */
  run(args: readonly string[], onStdout: ChunkListener, onStderr: ChunkListener): Promise<number | null>;
  readonly stdout: PausableOutput;
  /** Stops the running program, with TERM and a second later with KILL. */
  interrupt(): void;
  /** Ends the session and the program that is running in it. */
  close(): void;
  /** Kills the session at once, regardless of what happens to the remote program. */
  kill(): void;
}

type ChunkListener = (chunk: Buffer) => void;

interface WorkerEvents {
  /** Called when the worker can run programs. */
  readonly onReady: () => void;
  /** Called once, with the part of standard error that did not come from a program. */
  readonly onEnd: (errorOutput: string) => void;
}

const maxOutputTailLength = 8192;
const ignoreChunk: ChunkListener = () => {};

/** @param session - a shell that runs `workerCommand` */
export function openWorker(session: ChildProcessWithoutNullStreams, { onReady, onEnd }: WorkerEvents): RemoteWorker {
  let isReady = false;
  let errorOutput = '';
  let stdoutTail = '';
  let stdoutListener: ChunkListener = ignoreChunk;
  let stderrListener: ChunkListener = ignoreChunk;
  let finish: ((exitCode: number | null) => void) | null = null;
  const { stdin, stdout, stderr } = session;

  stdout.on('data', (chunk: Buffer) => {
    stdoutListener(chunk);
    if (isReady) return;
    stdoutTail = (stdoutTail + chunk.toString('latin1')).slice(-maxOutputTailLength);
    if (!stdoutTail.includes(`${outputStartMarker}\n`)) return;
    isReady = true;
    onReady();
  });
  stderr.on('data', (chunk: Buffer) => {
    if (finish) stderrListener(chunk);
    else errorOutput = (errorOutput + chunk.toString()).slice(-maxOutputTailLength);
  });
  // stdin breaks when the connection is lost, which the `close` handler reports.
  stdin.on('error', () => {});
  let isOver = false;
  const end = (reason: string): void => {
    if (isOver) return;
    isOver = true;
    onEnd(reason);
    finish?.(null);
  };
  session.on('error', ({ message }) => end(message));
  session.on('close', () => end(getOutputAfterMarker(errorOutput)));

  return {
    run(args, onStdout, onStderr) {
      return new Promise((resolve) => {
        if (isOver) return resolve(null);
        const mark = randomBytes(16).toString('hex');
        let open = 2;
        finish = (exitCode) => {
          finish = null;
          stdoutListener = ignoreChunk;
          stderrListener = ignoreChunk;
          resolve(exitCode);
        };
        const onEnd = (exitCode: number): void => {
          open -= 1;
          if (open === 0) finish?.(exitCode);
        };
        stdoutListener = createMarkedOutputReader(mark, { onBytes: onStdout, onEnd });
        stderrListener = createMarkedOutputReader(mark, { onBytes: onStderr, onEnd });
        stdin.write(formatWorkerRequest(mark, args));
      });
    },
    stdout,
    interrupt: () => void stdin.write('end\n'),
    close: () => void stdin.end(),
    kill: () => void session.kill('SIGKILL'),
  };
}
