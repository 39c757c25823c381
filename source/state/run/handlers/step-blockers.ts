import { getLastValue } from '../../../domain/base/loaded.ts';
import { decide } from '../../../domain/comparison/clock.ts';
import { listAllRefusedEvictions } from '../../../domain/preflight/evictions.ts';
import { handleChecked } from '../../../domain/run/machine/confirmation.ts';
import { getCurrentStep, getKubeUpgrade } from '../../../domain/run/machine/transitions.ts';
import { withCurrentAddress } from '../../../domain/run/plan-run.ts';
import { listReasonTexts } from '../../../domain/run/stop/reasons.ts';
import { listBudgetBlockers } from '../../../domain/run/stop/remedy-blockers.ts';
import type { RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { areOnlySignalsDue } from '../../../domain/run/verify/changed-nodes.ts';
import { describeDecisiveDifferences, isComparisonDue } from '../../../domain/run/verify/comparison.ts';
import { selectNodes } from '../../selectors.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import { runStepCheck } from './check.ts';
import { explainNotReady } from './check-configuration.ts';
import { getNodeObjectName } from './cordon.ts';

/** A configuration from the user's folder is not built, because that runs their programs, which may ask for a key. */
async function findApplyBlockers(
  options: HandlerOptions,
  run: RunState,
  node: RunPlanNode,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { blocked } = await runStepCheck({ ...options, patienceMs: 0 }, run, node, 'apply', () => {}, signal);
  if (blocked.length > 0) return blocked;
  const { address } = withCurrentAddress(node, selectNodes(options.cluster.getState().nodes));
  const unready = await options.configurations.findNodeBlocker(address, signal);
  return unready ? [explainNotReady(node, unready)] : [];
}

/** The comparison and the check before a question, without their waits. */
async function findQuestionBlockers(
  options: HandlerOptions,
  { compare, check }: Pick<EffectHandlers, 'compare' | 'check'>,
  run: RunState,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const turn = getCurrentStep(run);
  if (!turn) return [];
  const { node, task } = turn;
  const { action, ticket } = run;
  if (isComparisonDue(run, 'check') || areOnlySignalsDue(run)) {
    const found = await compare(run, 'check', false, signal);
    const { comparison } = decide(found, { date: options.now(), patienceMs: options.patienceMs }, null);
    // The real check waits to see whether these happen again.
    const certain = comparison.differences.filter(({ isInDoubt }) => !isInDoubt);
    const differences = describeDecisiveDifferences({ ...comparison, differences: certain });
    if (differences.length > 0) return differences;
  }
  if (action === 'apply' && getKubeUpgrade(task) === null) return findApplyBlockers(options, run, node, signal);
  const { blocked, found } = await check(run, node, action, () => {}, signal, true);
  const { reasons } = handleChecked(run, { type: 'checked', ticket, address: node.address, blocked, found }).state;
  const report = getLastValue(options.surveyStore.getState().cluster.kubernetes);
  if (reasons.length > 0 || !report) return listReasonTexts(reasons);
  // The storage check may have been overridden, or only warn before a repair, but its budget still holds.
  const refused = listAllRefusedEvictions(report, getNodeObjectName(options, node)).filter(
    ({ pod }) => !found?.before.stoppedPods?.includes(pod),
  );
  return listBudgetBlockers(run, found?.before.isDrainedFirst === true, refused);
}

/** The checks before the question, and then the guards that follow its answer. */
export async function findStepBlockers(
  options: HandlerOptions,
  handlers: Pick<EffectHandlers, 'compare' | 'check' | 'checkQuorum' | 'findRestartBlocker'>,
  run: RunState,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const blockers = await findQuestionBlockers(options, handlers, run, signal);
  const node = getCurrentStep(run)?.node;
  if (blockers.length > 0 || !node || signal.aborted) return blockers;
  const [{ blocker }, server] = await Promise.all([
    handlers.checkQuorum(run, node, signal),
    handlers.findRestartBlocker(run, node, run.action, signal),
  ]);
  return [blocker ?? server ?? []].flat();
}
