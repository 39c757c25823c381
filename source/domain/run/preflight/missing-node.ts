import { formatDuration, minuteMs } from '../../base/duration.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';

/** A run stops waiting for a node that has been silent for this long. */
export const maxNodeSilenceMs = 15 * minuteMs;

/** Most machines respond again within this time. */
const usualSilenceMs = 3 * minuteMs;

interface SilenceTimes {
  readonly answeredAt: number | null;
  readonly downAt: number | null;
}

/** Returns advice if the current node should be back but is still not responding, and null otherwise. */
export function describeMissingNode(state: RunState, times: SilenceTimes | null, now: number): string | null {
  const turn = getCurrentStep(state);
  if (state.phase !== 'working' || turn?.nodeState.observation?.answers !== false) return null;
  const since = times?.answeredAt ?? times?.downAt ?? now;
  if (isDownAfterTask(turn.task) || now - since < usualSilenceMs) return null;
  if (turn.nodeState.observation.isCertificateExpired)
    return 'it may be up, but a certificate has expired; check the talosconfig and the clocks';
  if (turn.nodeState.observation.isUnreadable) return 'it responds, so check that talosctl can read it';
  // The user has chosen to wait again.
  if (now - since > maxNodeSilenceMs) return 'check its console';
  return `check its console; the run gives up after ${formatDuration(maxNodeSilenceMs)} without a response`;
}
