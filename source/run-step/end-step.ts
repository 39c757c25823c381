import { readJson } from './durable.ts';
import { getProcessStatus } from './process-identity.ts';
import { findWriterPids, type StepCommand, type StepState, stateOfStep, stepFiles } from './step-state.ts';

/** talosctl gets this long to exit after SIGTERM, because a hung process may never exit. */
const killDelayMs = 5000;
/** A killed process gets this long to disappear, and the supervisor to record its exit. */
const waitMs = 5000;
/** This applies if talosctl runs on a jump host and is killed there (jump/step-scripts.ts). */
const elsewhereMs = 12_000;
const pollIntervalMs = 50;

/** Signals talosctl and all its children. Returns false if there is no process to signal. */
function signal(folder: string, name: 'SIGTERM' | 'SIGKILL'): boolean {
  const state = stateOfStep(folder);
  if (state.kind !== 'running') return false;
  const { child } = state;
  // talosctl leads its own process group. This is checked just before signalling, as PIDs are reused.
  const isThere = child !== null && getProcessStatus(child) === 'alive';
  const pids = isThere ? [-child.pid] : findWriterPids(stepFiles(folder).stdout);
  for (const pid of pids) {
    try {
      process.kill(pid, name);
    } catch {
      // The process has already exited.
    }
  }
  return pids.length > 0;
}

function awaitEnd(folder: string, milliseconds: number): Promise<StepState> {
  const { promise, resolve } = Promise.withResolvers<StepState>();
  let rest = Math.ceil(milliseconds / pollIntervalMs);
  const timer = setInterval(() => {
    const state = stateOfStep(folder);
    rest -= 1;
    if (state.kind === 'running' && rest > 0) return;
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
export async function endStep(folder: string): Promise<StepState> {
  if (!signal(folder, 'SIGTERM')) return stateOfStep(folder);
  const { isElsewhere = false } = (readJson(stepFiles(folder).begun) as StepCommand | null) ?? {};
  const state = await awaitEnd(folder, isElsewhere ? elsewhereMs : killDelayMs);
  if (isElsewhere || state.kind !== 'running' || !signal(folder, 'SIGKILL')) return state;
  return awaitEnd(folder, waitMs);
}
