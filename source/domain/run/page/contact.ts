import { getCurrentStep } from '../machine/transitions.ts';
import type { RunPageInput } from './types.ts';

/**
 * Whether the current node is silent. An observation ends only after all its reads, so the live view may know better.
 * This is for display: a verdict needs a whole observation.
 */
export function isCurrentNodeSilent({ state, milestones, live }: RunPageInput): boolean {
  if (live?.contact?.isUnresponsive) return true;
  if (getCurrentStep(state)?.nodeState.observation?.answers !== false) return false;
  const respondedAt = live?.contact?.respondedAt ?? Number.NEGATIVE_INFINITY;
  return respondedAt <= (milestones?.downAt ?? Number.POSITIVE_INFINITY);
}
