import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { makePrivateFolderSync, moveFile, syncFolder, writeJsonAtomically } from './durable-files.ts';
import { getStepFiles, readStepState, type StepCommand, type StepFiles, type StepState } from './step-state.ts';

/** The step's directory is polled until the supervisor has started. */
const pollIntervalMs = 20;
/** The supervisor starts within a second, unless the computer sleeps. */
const maxStartDelayMs = 15_000;

/** The supervisor is next to this bundle, or in the source of a checkout without a build. */
function getSupervisorPath(): string {
  const name = import.meta.url.endsWith('.ts') ? './supervise.ts' : './supervise-step.js';
  return fileURLToPath(new URL(name, import.meta.url));
}

/** @throws file system errors; EEXIST if the step was started before */
function createStepFolder(folder: string, command: StepCommand): StepFiles {
  makePrivateFolderSync(path.dirname(folder));
  // Without `recursive`, this fails if the directory exists, so a step is never started twice.
  mkdirSync(folder, { mode: 0o700 });
  const files = getStepFiles(folder);
  writeJsonAtomically(files.step, command);
  syncFolder(path.dirname(folder));
  return files;
}

/** Searches for the line with the error, because Node.js prints a stack trace and its own version after it. */
function readSupervisorError(files: StepFiles): string | null {
  try {
    const text = readFileSync(files.supervisorErrors, 'utf8').trim();
    if (/Cannot find (?:module|package)/.test(text)) {
      return 'talos-tui was updated or removed while it was running: quit, and start it again';
    }
    const lines = text.split('\n');
    return (lines.find((line) => /^\w*Error\b.*: /.test(line)) ?? lines.at(-1)) || null;
  } catch {
    return null;
  }
}

/** Calls `onEnd` with the reason if the supervisor fails to start or exits. */
function startSupervisor(
  folder: string,
  files: StepFiles,
  input: number | null,
  secrets: StepCommand['secretEnvironment'],
  onEnd: (reason: string) => void,
): void {
  const logDescriptor = openSync(files.supervisorErrors, 'ax', 0o600);
  try {
    const supervisor = spawn(process.execPath, [getSupervisorPath(), folder], {
      detached: true,
      env: { ...process.env, ...secrets },
      stdio: ['ignore', 'ignore', logDescriptor, ...(input === null ? [] : [input])],
    });
    supervisor.on('error', ({ message }) => onEnd(message));
    supervisor.on('exit', (code, signal) => {
      const fallbackReason = `the supervisor exited with ${signal ?? code} and could not say why; the disk may be full`;
      onEnd(readSupervisorError(files) ?? fallbackReason);
    });
    supervisor.unref();
  } finally {
    closeSync(logDescriptor);
  }
}

/** Returns true once talosctl has a PID, has exited, or has failed to start. */
function hasStartResult(files: StepFiles): boolean {
  return existsSync(files.child) || existsSync(files.exit);
}

/**
 * Hands the command to a supervisor that outlives us, and waits until talosctl runs. The folder must not exist yet, so
 * that a step is never started twice. If talos-tui is interrupted, `withdrawPendingStep` later finds the outcome.
 * @param input - an open file for a command with `hasInput`; the supervisor gets its own descriptor for it
 * @returns the resulting state: `running`, already `ended`, or definitely `not started`
 * @throws file system errors, in which case nothing was or will be started
 */
export async function startStep(folder: string, command: StepCommand, input: number | null = null): Promise<StepState> {
  const { secretEnvironment, ...stored } = command;
  const files = createStepFolder(folder, { startBy: Date.now() + maxStartDelayMs, ...stored });
  const { promise, resolve } = Promise.withResolvers<StepState>();
  const timer = setInterval(() => {
    if (hasStartResult(files)) settle(readStepState(folder));
  }, pollIntervalMs);
  const settle = (state: StepState): void => {
    clearInterval(timer);
    resolve(state);
  };
  try {
    startSupervisor(folder, files, input, secretEnvironment, (reason) => {
      const isWithdrawn = moveFile(files.step, files.withdrawn);
      settle(isWithdrawn ? { kind: 'not started', reason } : readStepState(folder));
    });
  } catch (error) {
    clearInterval(timer);
    moveFile(files.step, files.withdrawn);
    throw error;
  }
  return promise;
}
