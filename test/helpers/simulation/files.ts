import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import type { SimulatedProcess } from './process.ts';
import type { System } from './system.ts';

type AnyFunction = (...values: never[]) => unknown;

/** Makes each method of the object that returns a promise wait for its turn on the clock. */
export function withBlockingMethods<T extends object>(owner: SimulatedProcess, target: T): T {
  return new Proxy(target, {
    get(_, name) {
      const method = Reflect.get(target, name);
      if (typeof method !== 'function') return method;
      return (...values: readonly unknown[]) => owner.block(async () => method.apply(target, values));
    },
  });
}

/** Files are dated by the simulated clock, because the program compares their times with it. */
function touch(file: unknown): void {
  if (typeof file === 'string') fs.lutimesSync(file, new Date(), new Date());
}

function withTouch(write: AnyFunction, fileAt: number): AnyFunction {
  return (...values) => {
    const result = write(...values);
    if (result instanceof Promise) return result.then(() => touch(values[fileAt]));
    return touch(values[fileAt]);
  };
}

/** Gives a synchronous function the callback that a stream expects. */
export const withCallback =
  (run: AnyFunction) =>
  (...values: never[]): void => {
    const callback = values.pop() as unknown as AnyFunction;
    try {
      // A read also returns its buffer.
      process.nextTick(callback, null, run(...values), values[1]);
    } catch (error) {
      process.nextTick(callback, error);
    }
  };

const streamMethods = {
  open: withCallback(fs.openSync),
  read: withCallback(fs.readSync),
  close: withCallback(fs.closeSync),
};

/** The kernel would report changes in real time, so a folder is compared at intervals instead. */
function watchFolder(owner: SimulatedProcess, folder: string, onChange: (event: string, name: string) => void) {
  function list(): ReadonlyMap<string, string> {
    return new Map(
      fs.readdirSync(folder).map((name) => {
        const stats = fs.lstatSync(path.join(folder, name), { throwIfNoEntry: false });
        return [name, `${stats?.ino} ${stats?.isFile() && `${stats.size} ${stats.mtimeMs}`}`];
      }),
    );
  }
  let before = list();
  function compare(): void {
    const now = fs.existsSync(folder) ? list() : new Map();
    const changed = [...new Set([...before.keys(), ...now.keys()])].filter((one) => before.get(one) !== now.get(one));
    before = now;
    for (const name of changed) onChange('change', name);
  }
  const timer = owner.startTimer(true, compare, 2000).unref();
  return Object.assign(new EventEmitter(), { close: () => owner.clearTimer(timer) });
}

function createFileWatchers(owner: SimulatedProcess) {
  const timers = new Map<unknown, NodeJS.Timeout>();
  return {
    watch: (folder: string, _: object, onChange: () => void) => watchFolder(owner, folder, onChange),
    watchFile(file: string, { interval }: { interval: number }, onChange: (now: object, before: object) => void) {
      const read = (): object => fs.statSync(file, { throwIfNoEntry: false }) ?? {};
      let last = read();
      function compare(): void {
        const before = last;
        last = read();
        onChange(last, before);
      }
      timers.set(onChange, owner.startTimer(true, compare, interval).unref());
    },
    unwatchFile: (_: string, onChange: unknown) => owner.clearTimer(timers.get(onChange)),
  };
}

/** What source/run-step/process-identity.ts reads of a process: its state, and its start time in field 22. */
function readProcessFile({ processes }: System, file: unknown): string | null {
  if (file === '/proc/sys/kernel/random/boot_id') return 'simulated\n';
  const pid = Number(/^\/proc\/(\d+)\/stat$/.exec(String(file))?.[1]);
  return processes.has(pid) ? `${pid} (simulated) S${` ${pid}`.repeat(19)}` : null;
}

/** node:fs and node:fs/promises for this process. The files are real, but nothing about them takes real time. */
export function createFileModules(system: System, owner: SimulatedProcess): Record<string, object> {
  const blocking = withBlockingMethods(owner, {
    ...fs.promises,
    open: async (...values: Parameters<typeof fs.promises.open>) =>
      withBlockingMethods(owner, await fs.promises.open(...values)),
    rename: withTouch(fs.promises.rename, 1),
    writeFile: withTouch(fs.promises.writeFile, 0),
  });
  return {
    'fs/promises': blocking,
    fs: {
      ...fs,
      ...createFileWatchers(owner),
      ...streamMethods,
      fstat: withCallback(fs.fstatSync),
      promises: blocking,
      renameSync: withTouch(fs.renameSync, 1),
      writeFileSync: withTouch(fs.writeFileSync, 0),
      appendFileSync: withTouch(fs.appendFileSync, 0),
      // No power cut is simulated.
      fsyncSync() {},
      createReadStream: (file: string, options: object) => fs.createReadStream(file, { ...options, fs: streamMethods }),
      readFileSync: (...values: Parameters<typeof fs.readFileSync>) =>
        readProcessFile(system, values[0]) ?? fs.readFileSync(...values),
      writeSync(descriptor: number, text: string, ...rest: never[]) {
        if (descriptor > 2) return fs.writeSync(descriptor, text, ...rest);
        owner.descriptors[descriptor]?.write?.(Buffer.from(text));
        return text.length;
      },
    },
  };
}
