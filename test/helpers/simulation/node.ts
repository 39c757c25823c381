import childProcess from 'node:child_process';
import { Console } from 'node:console';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import zlib from 'node:zlib';
import { type Bundle, getBundlePath } from './bundles.ts';
import { spawnChild } from './child-process.ts';
import { createFileModules, withBlockingMethods, withCallback } from './files.ts';
import { type Descriptor, type SimulatedProcess, systemError } from './process.ts';
import type { System } from './system.ts';

const requireAnew = createRequire(import.meta.url);
const required = new Map<string, unknown>();

/** Vitest reports each `require` to its main process, and every simulated start makes hundreds. */
function realRequire<T = object>(name: string): T {
  if (!required.has(name)) required.set(name, requireAnew(name));
  return required.get(name) as T;
}

const ignore = (): void => {};

/** The script and its arguments, without the options of Node.js. */
const listArguments = ({ args }: SimulatedProcess) => args.slice(args.findIndex((word) => !word.startsWith('-')));

function createOutput(owner: SimulatedProcess, fd: 1 | 2): Writable {
  const { write, terminal } = owner.descriptors[fd] ?? {};
  const stream = new Writable({
    write(bytes, _, done) {
      try {
        if (owner.isRunning()) write?.(bytes);
      } catch (error) {
        return done(error as Error);
      }
      if (terminal) terminal.whenDrained(() => owner.schedule(done));
      else done();
    },
  });
  if (terminal) {
    Object.assign(stream, { isTTY: true, ...terminal.size });
    owner.events.on('SIGWINCH', () => Object.assign(stream, terminal.size).emit('resize'));
  }
  return Object.assign(stream, { fd });
}

function createInput(owner: SimulatedProcess, { input = Readable.from([]), terminal }: Descriptor = {}): Readable {
  owner.handles.add({ hasRef: () => input.listenerCount('data') + input.listenerCount('readable') > 0 });
  if (!terminal) return input;
  function setRawMode(isRaw: boolean): Readable {
    terminal?.setRawMode(isRaw);
    return Object.assign(input, { isRaw });
  }
  return Object.assign(input, { isTTY: true, setRawMode, ref: ignore, unref: ignore });
}

function createProcessObject(system: System, owner: SimulatedProcess, getBuiltinModule: (name: string) => unknown) {
  const { platform, arch, version, versions, execPath, nextTick, hrtime, umask, getuid, emitWarning } = process;
  const object = Object.assign(owner.events, {
    ...{ platform, arch, version, versions, execPath, nextTick, hrtime, umask, getuid, emitWarning, getBuiltinModule },
    ...{ pid: owner.pid, argv: [execPath, ...listArguments(owner)], execArgv: [], env: { ...owner.env }, exitCode: 0 },
    stdin: createInput(owner, owner.descriptors[0]),
    stdout: createOutput(owner, 1),
    stderr: createOutput(owner, 2),
    cwd: () => owner.cwd,
    cpuUsage: process.cpuUsage,
    kill(pid: number, signal: NodeJS.Signals | 0 = 'SIGTERM') {
      // The practice folders of other tests are named after real processes, and must not look abandoned.
      if (signal === 0) return true;
      // As without a shell, nobody stops the process group for Ctrl+Z.
      if (signal === 'SIGTSTP') return true;
      if (!system.kill(pid, signal)) throw systemError('ESRCH', 'kill');
      return true;
    },
    exit(code?: number): void {
      object.emit('exit', code ?? object.exitCode);
      owner.exit(code ?? object.exitCode);
    },
  });
  // Node.js exits when its event loop is empty.
  object.on('idle', () => owner.hasWork() || owner.schedule(object.exit));
  return object;
}

function createTimers(system: System, owner: SimulatedProcess) {
  const start =
    (isRepeated: boolean) =>
    (callback: (...values: unknown[]) => void, ms?: number, ...values: unknown[]) =>
      owner.startTimer(isRepeated, () => callback(...values), ms);
  const immediates = new Set<object>();
  const globals = {
    ...{ setTimeout: start(false), setInterval: start(true) },
    ...{ clearTimeout: owner.clearTimer, clearInterval: owner.clearTimer },
    setImmediate(callback: (...values: unknown[]) => void, ...values: unknown[]) {
      const immediate = { unref: ignore };
      immediates.add(immediate);
      owner.schedule(() => immediates.delete(immediate) && callback(...values));
      return immediate;
    },
    clearImmediate: (immediate: object) => immediates.delete(immediate),
    AbortSignal: {
      any: (signals: AbortSignal[]) => system.combineSignals(signals),
      abort: AbortSignal.abort,
      timeout(ms: number): AbortSignal {
        const controller = new AbortController();
        owner.startTimer(false, () => controller.abort(new DOMException('timed out', 'TimeoutError')), ms).unref();
        return controller.signal;
      },
    },
  };
  const promises = {
    setImmediate: (value?: unknown) => new Promise((resolve) => globals.setImmediate(resolve, value)),
    setTimeout: (ms: number, value?: unknown, { signal, ref = true }: { signal?: AbortSignal; ref?: boolean } = {}) =>
      new Promise((resolve, reject) => {
        function abort(): void {
          owner.clearTimer(timer);
          reject(
            Object.assign(new Error('aborted', { cause: signal?.reason }), { name: 'AbortError', code: 'ABORT_ERR' }),
          );
        }
        function finish(): void {
          signal?.removeEventListener('abort', abort);
          resolve(value);
        }
        const timer = owner.startTimer(false, finish, ms);
        if (!ref) timer.unref();
        if (signal?.aborted) abort();
        else signal?.addEventListener('abort', abort);
      }),
  };
  return { globals, promises };
}

/** Ink's layout engine is the only WebAssembly. It is compiled once, and without another thread. */
let layoutEngine: object | undefined;

function createWebAssembly(): object {
  const real = Reflect.get(globalThis, 'WebAssembly');
  async function instantiate(bytes: unknown, imports: object): Promise<object> {
    layoutEngine ??= new real.Module(bytes);
    return { module: layoutEngine, instance: new real.Instance(layoutEngine, imports) };
  }
  return Object.create(real, { instantiate: { value: instantiate } });
}

function createModules(system: System, owner: SimulatedProcess): Record<string, object> {
  return {
    ...createFileModules(system, owner),
    ...system.network.createModules(owner),
    child_process: { ...childProcess, spawn: spawnChild.bind(null, system, owner) },
    os: { ...os, availableParallelism: () => 4, homedir: () => owner.env.HOME, tmpdir: () => owner.env.TMPDIR },
    zlib: { ...zlib, deflateRaw: withCallback(zlib.deflateRawSync) },
    tty: { isatty: (descriptor: number) => owner.descriptors[descriptor]?.terminal !== undefined },
    // These would change the process of the test.
    v8: { ...realRequire('node:v8'), setFlagsFromString: ignore },
    module: { enableCompileCache: ignore, flushCompileCache: ignore, getCompileCacheDir: ignore },
  };
}

/**
 * Node.js, as a program of the simulated computer. It runs the built script that its first argument names, with modules
 * of its own: nothing that one process keeps in memory reaches the next.
 */
export async function runNode(system: System, owner: SimulatedProcess): Promise<void> {
  const modules = createModules(system, owner);
  const require = (name: string): unknown =>
    modules[name.replace(/^node:/, '')] ?? realRequire(name.startsWith('file:') ? fileURLToPath(name) : name);
  const ownProcess = createProcessObject(system, owner, require);
  const timers = createTimers(system, owner);
  Object.assign(modules, { process: ownProcess, 'timers/promises': timers.promises });
  Object.assign(modules.module ?? {}, { createRequire: () => require });
  const globals = {
    ...timers.globals,
    require,
    process: ownProcess,
    console: Object.assign(new Console(ownProcess.stdout, ownProcess.stderr), { Console }),
    WebAssembly: createWebAssembly(),
    crypto: {
      getRandomValues: crypto.getRandomValues.bind(crypto),
      subtle: withBlockingMethods(owner, crypto.subtle),
    },
  };
  const ownGlobal = new Proxy(globals, { get: (own, name) => Reflect.get(name in own ? own : globalThis, name) });
  const bundle: Bundle = realRequire(getBundlePath(path.parse(listArguments(owner)[0] ?? '').name));
  system.changeDirectory(owner.cwd);
  await bundle({ ...globals, globalThis: ownGlobal, global: ownGlobal });
}
