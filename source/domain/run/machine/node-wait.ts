import type { NodeObservation, RunState } from '../types.ts';
import { isBeforeReboot } from './installation.ts';
import { getCurrentStep } from './transitions.ts';

/** The time since the wait began, and since the node last responded, changed at all, and changed its stage. */
export interface NodeWaitAges {
  readonly totalMs: number;
  readonly silentMs: number;
  readonly unchangedMs: number;
  readonly inStageMs: number;
  /** The time since talosctl last printed anything new. */
  readonly noOutputMs: number;
}

/** See `RunTimings`. */
type WaitLimits = Readonly<Record<'maxWait' | 'silence' | 'patience' | 'quiet', number>>;

/** `upgrading` and `resetting` include an installation or a wipe, which may take long. */
const briefStages: readonly (string | null)[] = ['rebooting', 'shutting down'];

/** Whether the run gives up waiting for its current node. */
export function isNodeWaitOver(
  state: RunState,
  { answers, workloads, member, stage }: NodeObservation,
  { totalMs, silentMs, unchangedMs, inStageMs, noOutputMs }: NodeWaitAges,
  limits: WaitLimits,
): boolean {
  // The comparison's own patience ends a wait for the cluster to settle.
  const isSettling =
    workloads?.comparison &&
    workloads.state === 'starting' &&
    getCurrentStep(state)?.nodeState.condition === 'not well';
  if (isSettling || state.phase !== 'working') return false;
  if (totalMs >= limits.maxWait || silentMs >= limits.silence) return true;
  // talosctl may go on waiting for a lost member, or for a node that hangs on its way down.
  if (stage === 'running' && member === 'gone' && unchangedMs >= limits.patience) return true;
  // An installer that works keeps printing.
  const isInstalling = isBeforeReboot(state.step) && state.step?.install?.end === null;
  if (isInstalling && answers && Math.min(unchangedMs, noOutputMs) >= limits.patience) return true;
  if (briefStages.includes(stage) && inStageMs >= limits.silence) return true;
  return Boolean(state.step?.end) && answers && unchangedMs >= limits.quiet;
}
