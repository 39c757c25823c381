import type { CurrentStep } from '../kinds/kind.ts';
import type { Direction, RunAction, RunPlanNode, RunState } from '../types.ts';
import { isMovingBack } from '../undo/undo-state.ts';
import { hasRebooted } from '../verify/health.ts';

// Only this file decides which version a node leaves, and which it goes to. Everything else prints those two.

export const getPlannedDirection = ({ fromVersion, toVersion }: RunPlanNode): Direction => ({
  from: fromVersion,
  to: toVersion,
});

/** A rollback reverses a step of another kind. A step that is a rollback itself was planned in its direction. */
export function getActionDirection({ node, task }: Pick<CurrentStep, 'node' | 'task'>, action: RunAction): Direction {
  const { from, to } = getPlannedDirection(node);
  return action === 'rollback' && task.kind !== 'rollback' ? { from: to, to: from } : { from, to };
}

/** A plan without a change of version may still lead to one: a reboot boots what was installed earlier, and so does a rollback. */
export function withObservedVersion({ node, nodeState }: CurrentStep, version: string | null): Direction {
  const isOpen = node.fromVersion === node.toVersion && version !== null;
  return isOpen && version !== nodeState.direction.to ? { ...nodeState.direction, to: version } : nodeState.direction;
}

const preparingPhases: readonly RunState['phase'][] = ['between', 'checking', 'confirming'];

const isBeingPrepared = (state: RunState, at: number): boolean =>
  at === state.at && preparingPhases.includes(state.phase) && !state.finalProblems && !isMovingBack(state);

/** The direction of the action that the run prepares for the step at `at`, or else of the last one that it has started. */
export const getStepDirection = (state: RunState, step: CurrentStep, at: number): Direction =>
  isBeingPrepared(state, at) ? getActionDirection(step, state.action) : step.nodeState.direction;

/** Whether the node is not on its way to the other version: its turn has not come, or it has failed to leave. */
export function hasStayed(state: RunState, { nodeState }: CurrentStep, at: number): boolean {
  const { starts, condition, direction, before, observation } = nodeState;
  if (isBeingPrepared(state, at)) return false;
  if (starts === 0 || condition === 'untouched') return true;
  const isOver = nodeState.state !== 'working' && condition === 'not as planned';
  return (
    observation?.version === direction.from &&
    (isOver || (before !== null && hasRebooted(before, observation) === true))
  );
}
