import { infoByAction, isDownAfterTask } from '../kinds.ts';
import { isBeforeReboot } from '../machine/installation.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';
import { hasRebooted, isSuccessfulExit, mayBeUp } from '../verify/health.ts';

/** Whether the node went silent after its reboot had begun, so that talosctl can do nothing more to it. */
export function isSilentSinceReboot(state: RunState, reported: ReportedProgress | null): boolean {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!turn || !step || !infoByAction[step.action].takesDown || isDownAfterTask(turn.task)) return false;
  const { condition, observation } = turn.nodeState;
  if (condition !== 'does not answer' || mayBeUp(observation)) return false;
  if (step.action === 'rollback') return isSuccessfulExit(step.end);
  const hasBegun = (name: string) => reported?.steps.some((row) => row.name === name && row.state !== 'waiting');
  return Boolean(hasBegun('down') && !hasBegun('services'));
}

/** Once the node has rebooted, a talosctl that still runs only waits for it. */
export function isTalosctlOnlyWaiting(state: RunState): boolean {
  const { step } = state;
  const { before, observation } = getCurrentStep(state)?.nodeState ?? {};
  if (step?.end !== null || isBeforeReboot(step) || !before || !observation) return false;
  return hasRebooted(before, observation) === true;
}

/** At these stops no choice helps: the node is `missing` since its reboot, or is `starting` after the run gave up. */
export function findAbsence(state: RunState, reported: ReportedProgress | null): 'missing' | 'starting' | null {
  const turn = getCurrentStep(state);
  const { cause, status, crash, hadUnrelatedCause } = state.diagnosis ?? {};
  if (!turn || state.phase !== 'failed' || status === 'ready' || state.reasons.length > 0) return null;
  const isSilence = cause?.kind === 'not-responding' && cause.nodes.every((name) => name === turn.node.name);
  if (cause && !isSilence) return null;
  if (isSilentSinceReboot(state, reported)) return 'missing';
  const { before, observation, condition } = turn.nodeState;
  if (!hadUnrelatedCause || crash || !before || !observation || !hasRebooted(before, observation)) return null;
  const isOpen = condition === 'not well' || condition === 'on its way';
  return isOpen && observation.workloads?.state !== 'broken' ? 'starting' : null;
}
