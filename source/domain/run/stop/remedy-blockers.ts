import type { BlockedEviction } from '../../preflight/survey.ts';
import { isDrainPlanned, mayAwaitFirstBoot } from '../machine/installation.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { OfferedChoice, RunState, StopDiagnosis } from '../types.ts';
import { listHealthProblems } from '../verify/health.ts';
import { listAwaitedStarts } from './diagnosis.ts';
import { isGoingOn } from './remedies.ts';

// What keeps a remedy from being recommended, although the checks of its step would let it start.

/**
 * A step's checks only warn of a budget if the run drains the node itself, but that drain would fail. The reboot that
 * finishes an upgrade would get past the budget, which is an override.
 */
export function listBudgetBlockers(
  state: RunState,
  isDrainedFirst: boolean,
  refused: readonly BlockedEviction[],
): readonly string[] {
  const turn = getCurrentStep(state);
  const isFinishing = state.action === 'reboot' && turn !== null && mayAwaitFirstBoot(turn) && isDrainPlanned(turn);
  return (isFinishing || isDrainedFirst ? refused : [])
    .filter(({ hasStandby }) => !hasStandby)
    .map(({ pod, budget }) => `the disruption budget ${budget} does not allow ${pod} to stop`);
}

/**
 * The checks of a new configuration only warn of an unhealthy node, because it may be the repair. But a node that is
 * unhealthy after it has reverted has another fault, and would not be verified.
 */
export function listRetryBlockers(state: RunState): readonly string[] {
  const { node, nodeState } = getCurrentStep(state) ?? {};
  if (!node || nodeState?.condition !== 'reverted' || !nodeState.before || !nodeState.observation) return [];
  const isMember = node.role === 'controlplane';
  const problems = listHealthProblems(nodeState.before, { isMember }, nodeState.observation);
  return problems.length === 0 ? [] : [`${node.name} is not healthy: ${problems.join(', ')}`];
}

/** Going on, or the reboot that finishes an upgrade, would take a second node down while another still starts. */
export const listStartBlockers = (
  state: RunState,
  found: Pick<StopDiagnosis, 'starting'>,
  choice: OfferedChoice,
): readonly string[] =>
  isGoingOn(choice) || choice === 'reboot'
    ? listAwaitedStarts(state, found).map((name) => `${name} is still starting`)
    : [];
