import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { closeSync, openSync, writeSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Descriptor, SimulatedProcess } from './process.ts';
import { systemError } from './process.ts';
import type { System } from './system.ts';

interface Connection {
  readonly descriptor: Descriptor;
  /** The parent's end of a pipe. */
  readonly stream?: PassThrough;
  /** Called when the child has ended. */
  readonly close?: () => void;
}

function openPipe(index: number, parent: SimulatedProcess): Connection {
  const stream = Object.assign(new PassThrough(), { unref: () => stream });
  if (index === 0) {
    parent.onExit(() => stream.end());
    return { stream, descriptor: { input: stream } };
  }
  function write(bytes: Buffer): void {
    if (stream.destroyed || !parent.isRunning()) throw systemError('EPIPE', 'write');
    stream.write(bytes);
  }
  // A pipe that nobody reads must end, too.
  return { stream, descriptor: { write }, close: () => parent.schedule(() => stream.end().resume()) };
}

/** The child gets a descriptor of its own, because the parent may close the file at once. */
function shareFile(index: number, file: number): Connection {
  const own = openSync(`/dev/fd/${file}`, index > 2 ? 'r+' : 'a');
  const write = (bytes: Buffer): void => void writeSync(own, bytes);
  return { descriptor: { path: `/dev/fd/${own}`, write }, close: () => closeSync(own) };
}

function connect(kind: unknown, index: number, parent: SimulatedProcess): Connection {
  if (kind === 'pipe') return openPipe(index, parent);
  const inherited = kind === 'inherit' ? index : kind;
  if (typeof inherited !== 'number') return { descriptor: {} };
  return parent.descriptors[inherited] ? { descriptor: parent.descriptors[inherited] } : shareFile(index, inherited);
}

/** The channel of `stdio: 'ipc'`. Messages wait until the child listens. */
function openChannel(parent: SimulatedProcess, child: SimulatedProcess, handle: EventEmitter) {
  const listening = new Promise<void>((resolve) =>
    child.events.on('newListener', (event) => event === 'message' && resolve()),
  );
  const deliver = (event: string, message?: unknown): void =>
    void listening.then(() => child.schedule(() => child.events.emit(event, message)));
  Object.assign(child.events, { send: (message: unknown) => parent.schedule(() => handle.emit('message', message)) });
  child.handles.add({ hasRef: () => true });
  return { connected: true, send: deliver.bind(null, 'message'), disconnect: () => deliver('disconnect') };
}

/** `spawn` of node:child_process, for a simulated parent. */
export function spawnChild(
  system: System,
  parent: SimulatedProcess,
  file: string,
  args: readonly string[],
  { stdio = 'pipe', env = parent.env, cwd = parent.cwd }: SpawnOptions,
): ChildProcess {
  const kinds = Array.isArray(stdio) ? stdio : [stdio, stdio, stdio];
  const connections = kinds.map((kind, index) => connect(kind, index, parent));
  const streams = connections.map(({ stream }) => stream ?? null);
  const descriptors = connections.map(({ descriptor }) => descriptor);
  const child = system.start({ file, args, env, cwd: String(cwd), descriptors });
  const reference = { hasRef: () => true };
  const handle = Object.assign(new EventEmitter(), {
    ...{ stdio: streams, stdin: streams[0], stdout: streams[1], stderr: streams[2] },
    ...{ pid: child instanceof Error ? undefined : child.pid, exitCode: null, signalCode: null },
    unref: () => parent.handles.delete(reference),
    kill: (signal: NodeJS.Signals = 'SIGTERM') => child instanceof Error || system.kill(child.pid, signal),
  });

  function finish(event: 'exit' | 'error', ...values: readonly unknown[]): void {
    for (const { close } of connections) close?.();
    const drained = Promise.allSettled(streams.slice(1).map((stream) => stream && finished(stream)));
    parent.schedule(() => {
      handle.unref();
      handle.emit(event, ...values);
      void drained.then(() => handle.emit('close', handle.exitCode, handle.signalCode));
    });
  }

  if (child instanceof Error) finish('error', child);
  else {
    parent.handles.add(reference);
    parent.schedule(() => handle.emit('spawn'));
    if (kinds.includes('ipc')) Object.assign(handle, openChannel(parent, child, handle));
    child.onExit(({ code, signal }) => {
      Object.assign(handle, { exitCode: code, signalCode: signal, connected: false });
      finish('exit', code, signal);
    });
  }
  return handle as unknown as ChildProcess;
}
