import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { CallerFileSystem } from '../../../source/simulator/call.ts';
import { executeTalosctl } from '../../../source/simulator/execute.ts';
import {
  createActionObserver,
  createActionReader,
  encodeOutputBytes,
  openPracticeEnvironment,
  readScenario,
} from '../../../source/simulator/practice/practice-folder.ts';
import { replayCall } from '../replay-call.ts';
import { executeWithShortLogs } from '../short-logs.ts';
import type { Program, SimulatedProcess } from './process.ts';

const streams = ['events', 'logs', 'dmesg'];
/** Each look for news computes the whole cluster, so streams look less often than those of --demo. */
const streamIntervalMs = 1000;

/** A call's own descriptors and working directory are not those of the test's process. */
function resolvePath({ descriptors, cwd }: SimulatedProcess, file: string): string {
  return descriptors[Number(/^\/dev\/fd\/(\d+)$/.exec(file)?.[1])]?.path ?? (file && path.resolve(cwd, file));
}

/** As in source/simulator/main.ts, a call that pauses reacts to SIGTERM and SIGINT, and one that hangs ignores SIGTERM. */
function createWaits({ args, events, sleep }: SimulatedProcess) {
  const minPauseMs = streams.includes(args[0] ?? '') ? streamIntervalMs : 0;
  let isInterrupted = false;
  let wake = (): void => {};
  function interrupt(): void {
    isInterrupted = true;
    wake();
  }
  return {
    wait(ms: number): Promise<void> {
      return Number.isFinite(ms) ? sleep(ms) : new Promise(() => events.on('SIGTERM', () => {}));
    },
    async pause(ms: number): Promise<boolean> {
      if (events.listenerCount('SIGINT') === 0) events.on('SIGTERM', interrupt).on('SIGINT', interrupt);
      if (isInterrupted) return false;
      await new Promise<void>((resolve) => {
        wake = resolve;
        void sleep(Math.max(ms, minPauseMs)).then(resolve);
      });
      return !isInterrupted;
    },
  };
}

/** The talosctl of the practice cluster in this folder. An idle cluster without applications has short logs. */
export function practiceTalosctl(folder: string): Program {
  const scenario = readScenario(folder);
  const readActions = createActionReader(folder);
  const execute = scenario.hasVaryingLoad || scenario.applications ? executeTalosctl : executeWithShortLogs;
  return (call) => {
    const environment = openPracticeEnvironment(folder, scenario, call.env.TALOSCONFIG);
    const methods = Object.entries(environment.files).map(([name, method]) => [
      name,
      (file: string, ...rest: readonly unknown[]) => method(resolvePath(call, file), ...rest),
    ]);
    return execute(call.args, {
      ...environment,
      ...createWaits(call),
      // The calls share what has been read, which the simulator's caches depend on.
      readActionLog: createActionObserver(readActions, Date.now),
      files: Object.fromEntries(methods) as CallerFileSystem,
      stdout: (text) => call.print(1, encodeOutputBytes(text)),
      stderr: (text) => call.print(2, text),
    });
  };
}

/** A talosctl that answers with the recordings of `VERSION/SCENARIO`. */
export const recordedTalosctl =
  (place: string): Program =>
  (call) => {
    const { file, stdout, stderr, exitCode } = replayCall(call.args, place);
    if (file) writeFileSync(resolvePath(call, file), stdout);
    else call.print(1, stdout);
    call.print(2, stderr);
    return exitCode;
  };
