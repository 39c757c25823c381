import { isCordonedAsUnfit } from '../drain/fitness.ts';
import { holdsOwnCordon } from '../drain/own-cordon.ts';
import { isAppliedExternally, isTrialWaitingForPods } from '../kinds/apply.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { stepDefinitionByKind } from '../kinds.ts';
import { mayAwaitFirstBoot } from '../machine/installation.ts';
import { isAwaitingLease } from '../machine/lease.ts';
import { isAwaitingStorage, isBackAtVerifiedNode, isInFinalCheck } from '../machine/transitions.ts';
import type { NodeCondition, RunState } from '../types.ts';
import { isOtherNodeAtFault } from '../undo/move-back.ts';
import { isEmptied, isMovingBack } from '../undo/undo-state.ts';
import { hasRebooted, isLeftCordoned } from '../verify/health.ts';

// The conditions under which a run offers its choices.

/** Where a run stands, as far as its choices depend on that. */
export type RunSituation =
  /** Before a node: preparing, checking, asking or paused. */
  | 'waiting'
  | 'working'
  | 'stopped'
  | 'stopped while talosctl runs'
  /** The run has returned to a verified node, whose rollback did not start. */
  | 'stopped before a rollback'
  | 'moving pods back'
  | 'waiting for storage'
  | 'waiting for the lease'
  | 'on trial'
  | 'final check has problems';

export function getRunSituation(state: RunState): RunSituation {
  if (isInFinalCheck(state) && state.finalProblems?.length) return 'final check has problems';
  if (state.phase === 'failed') {
    if (state.step?.end === null) return 'stopped while talosctl runs';
    return isBackAtVerifiedNode(state) ? 'stopped before a rollback' : 'stopped';
  }
  if (state.phase === 'working') return 'working';
  if (isMovingBack(state)) return 'moving pods back';
  if (isAwaitingStorage(state) && state.storage?.awaited.length) return 'waiting for storage';
  if (isAwaitingLease(state)) return 'waiting for the lease';
  return state.action === 'keep' ? 'on trial' : 'waiting';
}

/** A step may only be started again if nothing is in progress. */
const retryableConditions: readonly NodeCondition[] = [
  'untouched',
  'perhaps installed',
  'left cordoned',
  'rolled back',
  'not as planned',
  'not well',
  'reverted',
  'staged',
];

/** In these conditions, checking the node again would give the same result. */
const stableConditions: readonly NodeCondition[] = [
  'untouched',
  'rolled back',
  'not as planned',
  'reverted',
  'staged',
  'on trial, without an end',
];

/** If the node reached its target late, checking it once more is enough. */
export const hasReachedTarget = ({ task, nodeState }: CurrentStep): boolean =>
  nodeState.condition === stepDefinitionByKind[task.kind].wanted;

export const canRetry = (_state: RunState, turn: CurrentStep): boolean =>
  retryableConditions.includes(turn.nodeState.condition) &&
  !hasReachedTarget(turn) &&
  stepDefinitionByKind[turn.task.kind].canRetry?.(turn) !== false;

const isCordonLeft = ({ step }: RunState, { nodeState: { condition, before, observation } }: CurrentStep): boolean =>
  step !== null && (condition === 'left cordoned' || isLeftCordoned(before, observation));

/** A node that is silent or has no kubelet does not report its cordon. */
export const canUncordon = (state: RunState, turn: CurrentStep): boolean =>
  isCordonLeft(state, turn) || isCordonedAsUnfit(state);

/** Until the node has gone down, talosctl may still take its new pods down with it. */
export function canUncordonBesideTalosctl(
  state: RunState,
  { nodeState: { before, observation } }: CurrentStep,
): boolean {
  if (!before || !observation || !holdsOwnCordon(state) || observation.cordoned === false) return false;
  return !observation.answers || hasRebooted(before, observation) === true;
}

export function isWorthCheckingAgain(state: RunState, turn: CurrentStep): boolean {
  const { condition } = turn.nodeState;
  if (state.step === null) return false;
  // Somebody else may remove a leftover cordon.
  return (
    hasReachedTarget(turn) ||
    !stableConditions.includes(condition) ||
    (condition === 'untouched' && isCordonLeft(state, turn))
  );
}

export function canKeep(_state: RunState, turn: CurrentStep): boolean {
  const { condition } = turn.nodeState;
  const isOnTrial = condition === 'on trial' || condition === 'on trial, without an end' || isTrialWaitingForPods(turn);
  return isOnTrial || isAppliedExternally(turn);
}

export function isWorthRebooting(_state: RunState, turn: CurrentStep): boolean {
  const { condition, needsReboot } = turn.nodeState;
  if (condition === 'reverted') return needsReboot === true;
  return condition === 'staged' || condition === 'on trial, without an end' || mayAwaitFirstBoot(turn);
}

const conditionsOfferingRollback: readonly NodeCondition[] = ['not well', 'not as planned', 'rolled back'];

export function isWorthRollingBack(state: RunState, turn: CurrentStep): boolean {
  const isToBlame =
    isEmptied(state, turn.node) ||
    (conditionsOfferingRollback.includes(turn.nodeState.condition) && !isOtherNodeAtFault(state));
  return isToBlame && stepDefinitionByKind[turn.task.kind].canRollBack?.(state, turn) === true;
}

export const canSkipWaitingNode = ({ phase }: RunState, { nodeState }: CurrentStep): boolean =>
  (phase === 'confirming' || phase === 'paused') && (nodeState.state === 'waiting' || nodeState.condition === 'staged');

export const canSkipFailedNode = (_state: RunState, turn: CurrentStep): boolean =>
  turn.nodeState.condition !== 'on its way' && !hasReachedTarget(turn);

/** The current node is back on its old version, because the user rolled it back. If its pods were moved back first, it is still cordoned. */
export const isRolledBackByUser = ({ step }: RunState, { task, nodeState }: CurrentStep): boolean =>
  task.kind === 'upgrade' &&
  step?.action === 'rollback' &&
  ['rolled back', 'left cordoned'].includes(nodeState.condition);
