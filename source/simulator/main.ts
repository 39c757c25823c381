import { existsSync } from 'node:fs';
import process from 'node:process';
import { execute } from './execute.ts';
import { encoded, folderFiles, folderVariable, inFolder, readScenario } from './folder.ts';
import type { Scenario } from './scenario.ts';
import { serve } from './serve.ts';

/** Runs the simulated `talosctl`. An environment variable names the folder of the practice cluster. */
async function main(argv: readonly string[]): Promise<number> {
  const directory = process.env[folderVariable];
  if (!directory) return complain(`${folderVariable} is not set: this program is started by talos-tui --demo`);
  const scenario = openFolder(directory);
  if (!scenario) return complain(`there is no practice cluster in ${directory}`);
  if (argv[0] === 'serve') return serve(directory, scenario, describeDiskError);
  try {
    return await execute(argv, {
      ...inFolder(directory, scenario, process.env.TALOSCONFIG),
      stdout: (text) => process.stdout.write(encoded(text)),
      stderr: (text) => process.stderr.write(text),
      wait,
      pause: createPause(directory),
    });
  } catch (error) {
    return complain(describeDiskError(error));
  }
}

/** Formats a file system error, such as a full disk, as Go does. Any other error is a bug and is rethrown. */
function describeDiskError(error: unknown): string {
  const { syscall, path, message } = error as NodeJS.ErrnoException;
  const reason = /^E[A-Z]+: ([^,]+),/.exec(message)?.[1];
  if (syscall === undefined || reason === undefined) throw error;
  return `${path === undefined ? syscall : `${syscall} ${path}`}: ${reason}`;
}

function openFolder(directory: string): Scenario | null {
  try {
    return readScenario(directory);
  } catch {
    return null;
  }
}

function complain(message: string): number {
  process.stderr.write(`${message}\n`);
  return 1;
}

function wait(milliseconds: number): Promise<void> {
  if (milliseconds !== Number.POSITIVE_INFINITY) {
    return new Promise((resolve) => setTimeout(resolve, milliseconds));
  }
  process.on('SIGTERM', () => {});
  setInterval(() => {}, 1_000_000);
  return new Promise(() => {});
}

/** The sleep resolves to false on SIGTERM or SIGINT, or if the practice cluster has been deleted. */
function createPause(directory: string): (milliseconds: number) => Promise<boolean> {
  const { scenario } = folderFiles(directory);
  let isOver = false;
  let wake = (): void => {};
  let isListening = false;
  return (milliseconds) => {
    if (!isListening) {
      isListening = true;
      for (const signal of ['SIGTERM', 'SIGINT'] as const) {
        process.on(signal, () => {
          isOver = true;
          wake();
        });
      }
    }
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(!isOver && existsSync(scenario)), isOver ? 0 : milliseconds);
      wake = () => {
        clearTimeout(timer);
        resolve(false);
      };
    });
  };
}

process.exitCode = await main(process.argv.slice(2));
