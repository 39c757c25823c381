import { infoByAction } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';
import { isEmptied } from '../undo/undo-state.ts';
import { hasRebooted } from '../verify/health.ts';

// The run's cordon only has to last until Kubernetes itself keeps pods off the node. Lifting it then means that the
// node takes pods when it is back, even if this computer is asleep.

/** Whether the current step has cordoned its node for a drain, as far as the journal knows. */
export function holdsOwnCordon(run: RunState): boolean {
  const { step, phase } = run;
  const turn = getCurrentStep(run);
  // The cordon of a node whose pods were moved back must stay.
  if (!turn || isEmptied(run, turn.node)) return false;
  const { before } = turn.nodeState;
  if (!step || step.isCordonLifted || step.withheldReboot || (phase !== 'working' && phase !== 'failed')) return false;
  return before?.isDrainedFirst === true && before.cordoned === false && infoByAction[step.action].takesDown;
}

/** A cordon that was set before a shutdown or reset would outlast Talos' own. Without the only API server, none can be lifted. */
export const shouldUncordonBeforeStart = ({
  action,
  command,
}: Pick<NonNullable<RunState['step']>, 'action' | 'command'>): boolean =>
  action === 'shutdown' || action === 'reset' || command.drainByRun === 'movable';

const downTaintKeys = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];

/** @param taints - the keys of the Node's taints that keep pods off it */
export const isClosedToPods = (taints: readonly string[]): boolean => taints.some((key) => downTaintKeys.includes(key));

/** A fast reboot may never show a taint. */
export function isReadyAfterReboot(run: RunState): boolean {
  const { before, observation } = getCurrentStep(run)?.nodeState ?? {};
  return Boolean(before && observation?.kubernetesReady && hasRebooted(before, observation));
}

/** An older talosctl or Talos is still draining after its start, and needs the cordon. */
export const shouldUncordonOnQuit = (run: RunState): boolean =>
  holdsOwnCordon(run) &&
  (!run.step?.isStarted || run.step.command.drainByRun !== undefined || run.step.action === 'rollback');
