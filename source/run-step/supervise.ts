import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { moveFile, reserveJsonFile, tryReadJson, writeJsonAtomically } from './durable-files.ts';
import { keepAwake } from './keep-awake.ts';
import { getProcessIdentity } from './process-identity.ts';
import { getStepFiles, type StepCommand, type StepExit } from './step-state.ts';

/**
 * The supervisor is a separate program. `supervise FOLDER` starts the folder's talosctl and waits for it, even after
 * the terminal or talos-tui is gone. It imports only small Node.js modules, all up front, because talos-tui may be
 * updated meanwhile.
 */

/** The step's input is open on this descriptor here, and talosctl expects it on the same one. */
const inputDescriptor = 3;

type JsonWriter = (value: unknown) => void;

/** Signals meant for the terminal or talos-tui must not stop the supervisor. */
function ignoreSignals(): void {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGQUIT', 'SIGPIPE'] as const) {
    process.on(signal, () => {});
  }
}

/** Standard error is a file in the step's folder. If it cannot be written either, talosctl still continues. */
function logError(error: unknown): void {
  try {
    // This bypasses process.stderr, where a failed write would end the process.
    writeSync(2, `${error instanceof Error ? error.message : String(error)}\n`);
  } catch {
    // There is nowhere left to report the error.
  }
}

function tryWrite(write: () => void): void {
  try {
    write();
  } catch (error) {
    logError(error);
  }
}

/** Signal n is reported as exit code 128 + n, as in a shell. */
function toStepExit(code: number | null, signal: NodeJS.Signals | null): StepExit {
  return { kind: 'code', code: code ?? 128 + (signal === null ? 0 : constants.signals[signal]) };
}

function spawnTalosctl(command: StepCommand, stdout: number, stderr: number): ChildProcess {
  if (Date.now() > (command.startBy ?? Infinity)) throw new Error('this computer stood still after the last check');
  return spawn(command.file, command.arguments, {
    // talosctl gets its own session, so that signals to the supervisor's group do not reach it.
    detached: true,
    // There is no standard input. Output goes to files, because a closed pipe would kill talosctl.
    stdio: ['ignore', stdout, stderr, ...(command.hasInput ? [inputDescriptor] : [])],
    env: { ...process.env, ...command.environment },
  });
}

/** From here on talosctl may be running, whatever happens to the supervisor. */
function runAndRecordExit(
  command: StepCommand,
  outputs: readonly [number, number],
  write: { child: JsonWriter; exit: JsonWriter },
) {
  const end = (exit: StepExit): void => tryWrite(() => write.exit(exit));
  let child: ChildProcess;
  try {
    child = spawnTalosctl(command, ...outputs);
  } catch (error) {
    end({ kind: 'not started', reason: (error as Error).message });
    return;
  }
  // This is recorded at once, because talosctl would be hard to find if the supervisor were killed.
  const identity = child.pid === undefined ? null : getProcessIdentity(child.pid);
  if (identity !== null) tryWrite(() => write.child(identity));
  child.on('error', (error) => {
    if (child.pid === undefined) end({ kind: 'not started', reason: error.message });
  });
  child.on('exit', (code, signal) => end(toStepExit(code, signal)));
  for (const descriptor of outputs) closeSync(descriptor);
  if (command.shouldKeepAwake) child.on('exit', keepAwake());
}

function supervise(folder: string): void {
  const files = getStepFiles(folder);
  const command = tryReadJson(files.step) as StepCommand | null;
  if (command === null || existsSync(files.begun)) throw new Error(`${folder} has no step to begin`);
  // Space is reserved before the start, because the disk may be full when talosctl ends.
  const write = { child: reserveJsonFile(files.child), exit: reserveJsonFile(files.exit) };
  const outputs = [openSync(files.stdout, 'ax', 0o600), openSync(files.stderr, 'ax', 0o600)] as const;
  writeJsonAtomically(files.supervisor, getProcessIdentity(process.pid));
  if (moveFile(files.step, files.begun)) runAndRecordExit(command, outputs, write);
}

ignoreSignals();
try {
  supervise(process.argv[2] ?? '');
} catch (error) {
  logError(error);
  process.exitCode = 1;
}
