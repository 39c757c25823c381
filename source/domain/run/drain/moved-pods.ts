import type { Comparison } from '../../comparison/findings.ts';
import { getOverallVerdict, listDecisiveDifferences } from '../../comparison/findings.ts';
import { noTemporaryChanges, type TemporaryChanges, withoutChanges } from '../../drain/temporary-changes.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { infoByAction } from '../kinds.ts';
import { getTaskAt } from '../machine/transitions.ts';
import type { RunPlanNode, RunState } from '../types.ts';
import { getReturnedName, listNewNodes } from '../verify/comparison.ts';

/** Each taint is two requests for every drain, so a large cluster gets only these. */
const maxTaintedNodes = 50;

/** The nodes on which a moved pod can stay, by their names in Kubernetes, and those that will be drained next. */
export function listSteeringNodes(run: RunState): {
  readonly preferred: readonly string[];
  readonly avoided: readonly RunPlanNode[];
} {
  const { plan, nodes, at, action } = run;
  const upcoming = plan.nodes.filter(
    ({ address }, index) =>
      index > at &&
      address !== plan.nodes[at]?.address &&
      nodes[index]?.state === 'waiting' &&
      infoByAction[getTaskAt(plan, index).kind].takesDown,
  );
  const done = listNewNodes(run, false).filter(({ node }) => !upcoming.some(({ address }) => address === node.address));
  // A repair moves pods away from a version that is in doubt.
  const isAsPlanned = action === getTaskAt(plan, at).kind;
  return { preferred: isAsPlanned ? done.map(getReturnedName) : [], avoided: upcoming.slice(0, maxTaintedNodes) };
}

/** The old pods that stay released during a stop, so that the user can inspect their failing successors. */
export function listKeptPods({ comparison, temporary, phase }: RunState): TemporaryChanges['pods'] {
  if (phase === 'ended' || !comparison || getOverallVerdict(comparison) !== 'worse') return [];
  const failing = listDecisiveDifferences(comparison).map(({ subject }) => subject.app);
  return temporary?.pods.filter(({ workload }) => failing.includes(getAppName(workload))) ?? [];
}

/** What the run should undo when none of its drains is in progress. */
export const listChangesToUndo = (run: RunState): TemporaryChanges =>
  withoutChanges(run.temporary ?? noTemporaryChanges, { pods: listKeptPods(run) });

/** Whether new pods fail while their old ones serve. */
export const hasServingOldPods = ({ comparison }: RunState): boolean =>
  (comparison?.differences ?? []).some(
    ({ subject, isOldPodServing, verdict }) => isOldPodServing && verdict !== 'fine' && subject.app !== undefined,
  );

/** Whether the comparison waits only for the pods of other applications. Anything else may harm a pod that is ready. */
export const isClearOf = ({ differences }: Comparison, workload: string): boolean =>
  differences.every(
    ({ verdict, subject }) =>
      verdict === 'fine' || (subject.kind === 'workload' && subject.app !== getAppName(workload)),
  );
