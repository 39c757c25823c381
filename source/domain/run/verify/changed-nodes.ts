import { holdsOwnCordon } from '../drain/own-cordon.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getCurrentStep, getTaskAt } from '../machine/transitions.ts';
import type { RunNodeState, RunPlanNode, RunState } from '../types.ts';
import { hasRebooted, listHealthProblems } from './health.ts';

/** Until its kubelet reports, Kubernetes lists the pods as they were. And none come back before the uncordon. */
export function isNodeBack({ before, observation }: Pick<RunNodeState, 'before' | 'observation'>): boolean {
  if (!before || observation?.stage !== 'running' || hasRebooted(before, observation) !== true) return false;
  // Talos knows nothing of the Node while the API server is away. It may have been so before the step, too.
  const isReady = observation.kubernetesReady ?? before.cordoned === null;
  return isReady && (observation.cordoned !== true || before.cordoned === true);
}

export function isUnwellAfterBoot(run: RunState): boolean {
  const { node, nodeState } = getCurrentStep(run) ?? {};
  const { before, observation } = nodeState ?? {};
  if (!before || !observation?.workloads) return false;
  return listHealthProblems(before, { isMember: node?.role === 'controlplane' }, observation).length > 0;
}

/** The node whose step is confirmed, until it is back. Null between steps. */
export function getNodeInProgress(run: RunState): RunPlanNode | null {
  const current = getCurrentStep(run);
  const isActive = run.step !== null && current?.nodeState.state !== 'done' && run.phase !== 'ended';
  if (!isActive || !current) return null;
  const { before, observation } = current.nodeState;
  // The run's cordon waits for the network's agents, so it must not excuse their crashes.
  const seen = observation && holdsOwnCordon(run) ? { ...observation, cordoned: false } : observation;
  return isNodeBack({ before, observation: seen }) ? null : current.node;
}

/** The nodes that have got the run's change: those that are done, and the current one once it is back with it. */
export function listChangedNodes(run: RunState): readonly RunPlanNode[] {
  return run.plan.nodes.filter((node, index) => {
    const task = getTaskAt(run.plan, index);
    const { state, starts = 0, observation } = run.nodes[index] ?? {};
    if (starts === 0 || isDownAfterTask(task)) return false;
    if (index !== run.at || state === 'done') return state === 'done';
    const hasChange = task.kind !== 'upgrade' || observation?.version === node.toVersion;
    return run.action === task.kind && hasChange && hasRebootedInStep(run.nodes[index]);
  });
}

/** The nodes that were skipped after they had booted the new version. The comparison leaves them out. */
export function listSkippedUpgradedNodes({ plan, nodes }: RunState): readonly RunPlanNode[] {
  return plan.nodes.filter((node, index) => {
    const { state, observation } = nodes[index] ?? {};
    return state === 'skipped' && observation?.version === node.toVersion && hasRebootedInStep(nodes[index]);
  });
}

const hasRebootedInStep = ({ before, observation }: Partial<RunNodeState> = {}): boolean =>
  Boolean(before && observation && hasRebooted(before, observation));

/** A step that takes no node down has no comparison before it, but the signals of the steps so far still count. */
export const areOnlySignalsDue = (run: RunState): boolean =>
  run.action === 'apply' && getCurrentStep(run)?.nodeState.starts === 0 && listChangedNodes(run).length > 0;
