import { describeHeldStep } from '../domain/advice/actions.ts';
import type { AdviceStep, Advise, FormatStep } from '../domain/advice/steps.ts';
import { type CheckedSteps, checkSteps, findStepBlocker } from '../domain/guards/check-steps.ts';
import { defaultUpgradeChoices, type PlanInput } from '../domain/preflight/plan.ts';
import { createEmptySurvey } from '../domain/preflight/survey.ts';
import { builtInReleases } from '../domain/talos/releases.ts';
import type { ClusterState } from './cluster.ts';
import { collectPlanInput } from './collect-plan-input.ts';
import { memoize } from './selectors.ts';

const unreadSurvey = createEmptySurvey([{ path: 'talosctl', minor: null }]);

const guardSteps =
  (formatStep: FormatStep, getInput: () => PlanInput): Advise =>
  (step, when) => {
    const blocker = when === 'later' ? null : findStepBlocker(step, getInput);
    return blocker === null ? formatStep(step) : describeHeldStep(blocker);
  };

const selectGuardInput = memoize((state: ClusterState): PlanInput => {
  const { formatStep, kubernetesNodes } = state;
  const input: PlanInput = {
    ...collectPlanInput(state, unreadSurvey, defaultUpgradeChoices, builtInReleases, Date.now(), formatStep),
    // Read-only mode belongs to this session, and not to the terminal in which a command is pasted.
    readOnly: false,
    nodeObjects: kubernetesNodes.status === 'ok' ? kubernetesNodes.value : [],
  };
  // What must come before a blocked step is advice too.
  return { ...input, advise: guardSteps(formatStep, () => input) };
});

/** For a command inside a sentence. */
export const selectAdvise = (state: ClusterState): Advise =>
  guardSteps(state.formatStep, () => selectGuardInput(state));

export interface ShownAdvice extends CheckedSteps {
  /** One for each of the steps. */
  readonly commands: readonly string[];
}

export function selectShownAdvice(state: ClusterState, steps: readonly AdviceStep[] = []): ShownAdvice {
  const checked = checkSteps(steps, () => selectGuardInput(state));
  return { ...checked, commands: checked.steps.map(state.formatStep) };
}
