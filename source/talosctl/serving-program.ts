import { spawn } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Program } from './commands.ts';
import { privately } from './early-child.ts';
import { guardGroup } from './guard.ts';
import type { Child, Outcome } from './runner.ts';

interface Call {
  readonly stdout: PassThrough;
  readonly stderr: PassThrough;
  readonly settle: (outcome: Outcome) => void;
}

/** One long-lived process that serves many calls, for a program that is slower to start than to respond. */
export interface ServingProgram {
  readonly start: (args: readonly string[]) => Child;
  /** Stops the process and all its calls. The next call restarts it. */
  readonly stop: () => void;
}

/** The process stops this long after its last call, because the user may only have glanced at the cluster. */
const idleMs = 5000;

interface Server extends ServingProgram {
  readonly isGone: () => boolean;
}

function startServer({ file, leadingArguments, environment }: Program): Server {
  const calls = new Map<number, Call>();
  let last = 0;
  let idle: NodeJS.Timeout | undefined;
  let isGone = false;
  const server = privately(() =>
    spawn(file, [...leadingArguments, 'serve'], {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      serialization: 'advanced',
      env: { ...process.env, ...environment },
    }),
  );
  const forget = guardGroup(server.pid);

  function stop(): void {
    isGone = true;
    clearTimeout(idle);
    if (server.connected) server.disconnect();
  }

  function finish(id: number, outcome: Outcome): void {
    const call = calls.get(id);
    if (!call) return;
    calls.delete(id);
    call.stdout.end();
    call.stderr.end();
    call.settle(outcome);
    if (calls.size === 0 && !isGone) idle = setTimeout(stop, idleMs).unref();
  }

  function end(code: string | null): void {
    stop();
    forget();
    for (const id of [...calls.keys()]) finish(id, { exitCode: null, signal: null, code });
  }

  server.on('message', ([id, what, value]: [number, 'stdout' | 'stderr', Uint8Array] | [number, 'exit', number]) => {
    if (what === 'exit') finish(id, { exitCode: value, signal: null, code: null });
    else calls.get(id)?.[what].write(value);
  });
  server.on('error', ({ code }: NodeJS.ErrnoException) => end(code ?? null));
  server.once('exit', () => end(null));

  return {
    stop,
    isGone: () => isGone,
    start(args) {
      clearTimeout(idle);
      last += 1;
      const id = last;
      const { promise, resolve } = Promise.withResolvers<Outcome>();
      const [stdout, stderr] = [new PassThrough(), new PassThrough()];
      calls.set(id, { stdout, stderr, settle: resolve });
      server.send([id, args]);
      return {
        pid: undefined,
        stdout,
        stderr,
        ended: Promise.all([promise, finished(stdout), finished(stderr)]).then(([outcome]) => outcome),
        end() {
          if (server.connected) server.send([id]);
          finish(id, { exitCode: null, signal: 'SIGTERM', code: null });
        },
      };
    },
  };
}

/**
 * Starts the program with `serve` on demand. The program receives `[id, arguments]` to start a call and `[id]` to end
 * it. It sends `[id, 'stdout' | 'stderr', bytes]` and finally `[id, 'exit', code]`.
 */
export function openServingProgram(program: Program): ServingProgram {
  let server: Server | null = null;
  return {
    start(args) {
      if (server === null || server.isGone()) server = startServer(program);
      return server.start(args);
    },
    stop: () => server?.stop(),
  };
}
