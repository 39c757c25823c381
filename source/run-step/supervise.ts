import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { moveFile, readJson, reserveJson, writeJson } from './durable.ts';
import { processIdentityOf } from './process-identity.ts';
import { type StepCommand, type StepExit, stepFiles } from './step-state.ts';

/**
 * The supervisor is a separate program: `supervise FOLDER` starts the one talosctl of the directory and stays
 * until it has ended, even without the terminal or talos-tui. It loads only small modules of Node.js, and
 * none later, because talos-tui may be updated in between.
 */

/** Where we have the input of the step open, and where it expects it. */
const inputDescriptor = 3;

type Write = (value: unknown) => void;

/** Signals for the terminal or talos-tui must not stop it. */
function ignoreSignals(): void {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGQUIT', 'SIGPIPE'] as const) {
    process.on(signal, () => {});
  }
}

/** Its standard error is a file of the step; if that cannot be written either, talosctl still continues. */
function complain(error: unknown): void {
  try {
    // Not through the stream, because a failed write would end the process.
    writeSync(2, `${error instanceof Error ? error.message : String(error)}\n`);
  } catch {
    // See above.
  }
}

function attempt(write: () => void): void {
  try {
    write();
  } catch (error) {
    complain(error);
  }
}

/** 128 + n for signal n, as a shell says it. */
function exitOf(code: number | null, signal: NodeJS.Signals | null): StepExit {
  return { kind: 'code', code: code ?? 128 + (signal === null ? 0 : constants.signals[signal]) };
}

function start(command: StepCommand, stdout: number, stderr: number): ChildProcess {
  return spawn(command.file, command.arguments, {
    // In its own session, so that signals to the supervisor's group do not reach talosctl.
    detached: true,
    // No input. Output goes to files, because a closed pipe would kill talosctl.
    stdio: ['ignore', stdout, stderr, ...(command.hasInput ? [inputDescriptor] : [])],
    env: { ...process.env, ...command.environment },
  });
}

/** From here on, talosctl may run, whatever happens to us. */
function run(command: StepCommand, outputs: readonly [number, number], write: { child: Write; exit: Write }) {
  const end = (exit: StepExit): void => attempt(() => write.exit(exit));
  let child: ChildProcess;
  try {
    child = start(command, ...outputs);
  } catch (error) {
    end({ kind: 'not started', reason: (error as Error).message });
    return;
  }
  // Right after the start: without this record, talosctl would be hard to find if the supervisor is killed.
  const identity = child.pid === undefined ? null : processIdentityOf(child.pid);
  if (identity !== null) attempt(() => write.child(identity));
  child.on('error', (error) => {
    if (child.pid === undefined) end({ kind: 'not started', reason: error.message });
  });
  child.on('exit', (code, signal) => end(exitOf(code, signal)));
  for (const descriptor of outputs) closeSync(descriptor);
}

function supervise(folder: string): void {
  const files = stepFiles(folder);
  const command = readJson(files.step) as StepCommand | null;
  if (command === null || existsSync(files.begun)) throw new Error(`${folder} has no step to begin`);
  // Before the start, because the disk may be full when talosctl ends.
  const write = { child: reserveJson(files.child), exit: reserveJson(files.exit) };
  const outputs = [openSync(files.stdout, 'ax', 0o600), openSync(files.stderr, 'ax', 0o600)] as const;
  writeJson(files.supervisor, processIdentityOf(process.pid));
  if (moveFile(files.step, files.begun)) run(command, outputs, write);
}

ignoreSignals();
try {
  supervise(process.argv[2] ?? '');
} catch (error) {
  complain(error);
  process.exitCode = 1;
}
