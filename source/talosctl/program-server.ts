import { spawn } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { killGroupOnExit } from './cleanup-guard.ts';
import type { TalosctlExecutable } from './commands.ts';
import { withPrivateUmask } from './early-child.ts';
import type { ChildExit, RunningChild } from './runner.ts';

interface PendingCall {
  readonly stdout: PassThrough;
  readonly stderr: PassThrough;
  readonly settle: (outcome: ChildExit) => void;
}

/** One long-lived process that serves many calls, for a program that is slower to start than to respond. */
export interface ProgramServer {
  readonly start: (args: readonly string[]) => RunningChild;
  /** Stops the process and all its calls. The next call restarts it. */
  readonly stop: () => void;
}

/** The process stops this long after its last call, because the user may only have glanced at the cluster. */
const idleTimeoutMs = 5000;

interface ServerProcess extends ProgramServer {
  readonly isGone: () => boolean;
}

function startServer({ file, leadingArguments, environment }: TalosctlExecutable): ServerProcess {
  const calls = new Map<number, PendingCall>();
  let lastId = 0;
  let idleTimer: NodeJS.Timeout | undefined;
  let isGone = false;
  const server = withPrivateUmask(() =>
    spawn(file, [...leadingArguments, 'serve'], {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      serialization: 'advanced',
      env: { ...process.env, ...environment },
    }),
  );
  const unguard = killGroupOnExit(server.pid);

  function stop(): void {
    isGone = true;
    clearTimeout(idleTimer);
    if (server.connected) server.disconnect();
  }

  function finish(id: number, outcome: ChildExit): void {
    const call = calls.get(id);
    if (!call) return;
    calls.delete(id);
    call.stdout.end();
    call.stderr.end();
    call.settle(outcome);
    if (calls.size === 0 && !isGone) idleTimer = setTimeout(stop, idleTimeoutMs).unref();
  }

  function end(code: string | null): void {
    stop();
    unguard();
    for (const id of [...calls.keys()]) finish(id, { exitCode: null, signal: null, code });
  }

  server.on('message', ([id, kind, value]: [number, 'stdout' | 'stderr', Uint8Array] | [number, 'exit', number]) => {
    if (kind === 'exit') finish(id, { exitCode: value, signal: null, code: null });
    else calls.get(id)?.[kind].write(value);
  });
  server.on('error', ({ code }: NodeJS.ErrnoException) => end(code ?? null));
  server.once('exit', () => end(null));

  return {
    stop,
    isGone: () => isGone,
    start(args) {
      clearTimeout(idleTimer);
      lastId += 1;
      const id = lastId;
      const { promise, resolve } = Promise.withResolvers<ChildExit>();
      const stdout = new PassThrough();
      const stderr = new PassThrough();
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
export function openProgramServer(program: TalosctlExecutable): ProgramServer {
  let server: ServerProcess | null = null;
  return {
    start(args) {
      if (server === null || server.isGone()) server = startServer(program);
      return server.start(args);
    },
    stop: () => server?.stop(),
  };
}
