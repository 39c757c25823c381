import { existsSync } from 'node:fs';
import process from 'node:process';
import type { Scenario } from './cluster/scenario.ts';
import { executeTalosctl } from './execute.ts';
import {
  encodeOutputBytes,
  getPracticePaths,
  openPracticeEnvironment,
  practiceFolderEnvName,
  readScenario,
} from './practice/practice-folder.ts';
import { serveTalosctlCalls } from './serve.ts';

/** Runs the simulated `talosctl`. An environment variable names the folder of the practice cluster. */
async function main(argv: readonly string[]): Promise<number> {
  const directory = process.env[practiceFolderEnvName];
  if (!directory) return printError(`${practiceFolderEnvName} is not set: this program is started by talos-tui --demo`);
  const scenario = tryReadScenario(directory);
  if (!scenario) return printError(`there is no practice cluster in ${directory}`);
  if (argv[0] === 'serve') return serveTalosctlCalls(directory, scenario, describeDiskError);
  try {
    return await executeTalosctl(argv, {
      ...openPracticeEnvironment(directory, scenario, process.env.TALOSCONFIG),
      stdout: (text) => process.stdout.write(encodeOutputBytes(text)),
      stderr: (text) => process.stderr.write(text),
      wait: sleep,
      pause: createInterruptibleSleep(directory),
    });
  } catch (error) {
    return printError(describeDiskError(error));
  }
}

/** Formats a file system error, such as a full disk, as Go does. Any other error is a bug and is rethrown. */
function describeDiskError(error: unknown): string {
  const { syscall, path, message } = error as NodeJS.ErrnoException;
  const reason = /^E[A-Z]+: ([^,]+),/.exec(message)?.[1];
  if (syscall === undefined || reason === undefined) throw error;
  return `${path === undefined ? syscall : `${syscall} ${path}`}: ${reason}`;
}

function tryReadScenario(directory: string): Scenario | null {
  try {
    return readScenario(directory);
  } catch {
    return null;
  }
}

function printError(message: string): number {
  process.stderr.write(`${message}\n`);
  return 1;
}

function sleep(milliseconds: number): Promise<void> {
  if (milliseconds !== Number.POSITIVE_INFINITY) {
    return new Promise((resolve) => setTimeout(resolve, milliseconds));
  }
  process.on('SIGTERM', () => {});
  setInterval(() => {}, 1_000_000);
  return new Promise(() => {});
}

/** The sleep resolves to false on SIGTERM or SIGINT, or if the practice cluster has been deleted. */
function createInterruptibleSleep(directory: string): (milliseconds: number) => Promise<boolean> {
  const { scenario } = getPracticePaths(directory);
  let isInterrupted = false;
  let wake = (): void => {};
  let isListening = false;
  return (milliseconds) => {
    if (!isListening) {
      isListening = true;
      for (const signal of ['SIGTERM', 'SIGINT'] as const) {
        process.on(signal, () => {
          isInterrupted = true;
          wake();
        });
      }
    }
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(!isInterrupted && existsSync(scenario)), isInterrupted ? 0 : milliseconds);
      wake = () => {
        clearTimeout(timer);
        resolve(false);
      };
    });
  };
}

process.exitCode = await main(process.argv.slice(2));
