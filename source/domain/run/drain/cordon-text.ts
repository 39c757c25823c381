import { formatDuration } from '../../base/duration.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { NodeObservation, RunState } from '../types.ts';
import { hasRebooted, listHealthProblems, listServiceProblems } from '../verify/health.ts';
import { isCordonedAsUnfit } from './fitness.ts';
import { isCordonedUntilFit, maxUncordonWaitMs } from './own-cordon.ts';

const getName = (run: RunState): string => getCurrentStep(run)?.node.name ?? '';

/** For a stop. It is empty unless the run keeps its node cordoned. */
export const describeKeptCordon = (run: RunState): readonly string[] =>
  isCordonedAsUnfit(run) ? [`${getName(run)} stays cordoned until it is fit for pods.`] : [];

/** What a quit or an abort does before it takes effect. */
export const describeLastUncordon = (run: RunState): string =>
  isCordonedUntilFit(run)
    ? `talos-tui waits up to ${formatDuration(maxUncordonWaitMs)} to uncordon ${getName(run)}, once it is fit for pods`
    : `talos-tui uncordons ${getName(run)} first`;

export function describeLeftCordon(run: RunState): string {
  const kubernetesName = getCurrentStep(run)?.nodeState.before?.workloads?.baseline?.kubernetesName;
  const command = run.advise({ action: 'uncordon', name: kubernetesName ?? getName(run) });
  return `${getName(run)} stays cordoned. Once it is healthy, run: ${command}`;
}

/** The first thing that keeps a node from being fit. */
export function explainUnfit(run: RunState, seen: NodeObservation): string {
  const turn = getCurrentStep(run);
  const before = turn?.nodeState.before;
  if (!seen.answers || !before) return 'not responding';
  if (!hasRebooted(before, seen)) return 'it has not rebooted yet';
  const problems = [
    ...(listServiceProblems(before, seen) ?? []),
    ...(seen.workloads?.agents?.awaited ?? []).map((agent) => `${agent} is not ready`),
    ...listHealthProblems(before, { isMember: turn.node.role === 'controlplane' }, seen),
  ];
  return problems[0] ?? 'it does not run the planned or the previous system';
}
