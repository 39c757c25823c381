import { writeFileSync } from 'node:fs';
import { tryReadJson } from './durable-files.ts';
import { getProcessStatus } from './process-identity.ts';
import { findWriterPids, getStepFiles, readStepState, type StepCommand, type StepState } from './step-state.ts';

/** After SIGKILL, this is how long to wait for the process to end and for the supervisor to record that. */
const exitTimeoutMs = 5000;
/** This applies if talosctl runs on a jump host and is killed there (jump/step-scripts.ts). */
const remoteExitTimeoutMs = 12_000;
const pollIntervalMs = 50;

/** The file is empty and not synced, so that a full or slow disk does not delay the stop. */
function recordStop(folder: string): void {
  try {
    writeFileSync(getStepFiles(folder).stopped, '', { mode: 0o600 });
  } catch {
    // The stop matters more than its record.
  }
}

/** Signals talosctl and all its children. Returns false if there is no process to signal. */
function signalStep(folder: string, name: 'SIGTERM' | 'SIGKILL'): boolean {
  const state = readStepState(folder);
  if (state.kind !== 'running') return false;
  const { child } = state;
  // The PID is checked just before signalling, as PIDs are reused. Negated, it addresses talosctl's process group.
  const isAlive = child !== null && getProcessStatus(child) === 'alive';
  const pids = isAlive ? [-child.pid] : findWriterPids(getStepFiles(folder).stdout);
  if (pids.length > 0) recordStop(folder);
  for (const pid of pids) {
    try {
      process.kill(pid, name);
    } catch {
      // The process has already exited.
    }
  }
  return pids.length > 0;
}

function waitForStepEnd(folder: string, timeoutMs: number): Promise<StepState> {
  const { promise, resolve } = Promise.withResolvers<StepState>();
  let pollsLeft = Math.ceil(timeoutMs / pollIntervalMs);
  const timer = setInterval(() => {
    const state = readStepState(folder);
    pollsLeft -= 1;
    if (state.kind === 'running' && pollsLeft > 0) return;
    clearInterval(timer);
    resolve(state);
  }, pollIntervalMs);
  return promise;
}

/**
 * Stops talosctl but not the supervisor, which records the exit. The user must have confirmed this knowing the
 * consequences: the node may continue on its own, stay installed but not rebooted, or stay cordoned.
 * @returns the resulting state, which is still `running` if the process is out of reach, e.g. on another machine
 */
export async function terminateStep(folder: string): Promise<StepState> {
  const { isElsewhere: isRemote = false } = (tryReadJson(getStepFiles(folder).begun) as StepCommand | null) ?? {};
  // talosctl 1.13 may take an installation that SIGTERM cancels for finished, and reboot the node in the middle of it.
  // Only the relay gets SIGTERM, which makes it kill talosctl on the jump host.
  if (!signalStep(folder, isRemote ? 'SIGTERM' : 'SIGKILL')) return readStepState(folder);
  return waitForStepEnd(folder, isRemote ? remoteExitTimeoutMs : exitTimeoutMs);
}
