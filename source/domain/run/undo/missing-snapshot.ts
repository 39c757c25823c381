import { makeKeyedWarning } from '../../preflight/warning-keys.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { withWarnings } from '../preflight/question-warnings.ts';
import type { PendingConfirmation, RunPlanNode, RunState } from '../types.ts';

// The new version may have broken etcd, so a failed snapshot must not keep a node from going back.

/** Returns why the run pauses for a failed snapshot, or null if it goes on. A run that goes back pauses only once. */
export function explainSnapshotPause({ plan, snapshotProblem }: RunState, problem: string): string | null {
  if (plan.task.kind !== 'rollback' && !isDowngrade(plan.step)) return problem;
  return snapshotProblem === undefined
    ? `${problem}; if you continue, the run tries once more, and goes on even without a snapshot`
    : null;
}

export function withSnapshotWarning(
  { snapshotProblem }: RunState,
  { role, address }: RunPlanNode,
  question: PendingConfirmation,
): PendingConfirmation {
  if (snapshotProblem === undefined || role === 'worker') return question;
  const text = `this run has no etcd snapshot: ${snapshotProblem}`;
  return withWarnings(question, [makeKeyedWarning('no-snapshot', address, text)]);
}
