import { keyLabel } from '../../domain/base/custom-keys.ts';
import { isTargetSet } from '../../domain/preflight/plan.ts';
import { canSkipPatchRound, findOpenPart, toUpgradeGoal, type UpgradeGoal } from '../../domain/upgrade/goal.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getUpgradeView, goToWizardPage, updateUpgradeChoices } from '../pages/upgrade-view.ts';
import { findKubernetesBlocker, getNextUpgradeTowards, openKubernetesPlan } from './kubernetes/commands.ts';
import { getKubernetesPlan } from './kubernetes/planned-upgrade.ts';
import { getNodeVersions, getUpgradeStages } from './kubernetes/targets.ts';

/** The goal of the last run, if the nodes have not reached it. */
export function findOpenGoal(screen: Screen): UpgradeGoal | null {
  const goal = screen.upgrade.goal.read();
  return goal && findOpenPart(goal, getNodeVersions(screen)) !== null ? goal : null;
}

export function countStepsToTarget(screen: Screen): number {
  const { kubernetes } = getUpgradeView(screen).choices.target;
  const stages = kubernetes === undefined ? [] : getUpgradeStages(screen, kubernetes);
  return Math.max(screen.plan().path.steps.length, stages.length);
}

/** A run of Talos saves its goal by itself. That of Kubernetes does not know what follows it. */
export const saveGoalOfKubernetesRun = (screen: Screen): void =>
  screen.upgrade.goal.save(toUpgradeGoal(getUpgradeView(screen).choices, countStepsToTarget(screen)));

/** Shows the plan of the next step towards the goal. Returns false if there is none. */
export function planNextStep(screen: Screen): boolean {
  const goal = findOpenGoal(screen);
  if (goal === null) {
    screen.upgrade.goal.save(null);
    return false;
  }
  updateUpgradeChoices(screen, { target: { ...goal, image: null }, overrides: [] });
  const [first] = screen.plan().path.steps;
  const isTalosDone = findOpenPart(goal, getNodeVersions(screen)) === 'kubernetes';
  const kubernetes = isTalosDone ? goal.kubernetes : first?.kind === 'kubernetes' ? first.to : undefined;
  if (kubernetes !== undefined && findKubernetesBlocker(screen) === null)
    openKubernetesPlan(screen, getNextUpgradeTowards(screen, kubernetes));
  else goToWizardPage(screen, isTalosDone || goal.version === null ? 'target' : 'nodes');
  return true;
}

const lookupIntervalMs = 250;
const maxLookups = 120;

/**
 * After a quit or a crash, the wizard opens where the user was going, unless they have chosen something else. It first
 * waits for the nodes' versions, and to see that no run is unfinished.
 */
export function continueTowardsGoal(screen: Screen, lookups = 0): void {
  const goal = screen.upgrade.goal.read();
  const { choices } = getUpgradeView(screen);
  const isUntouched =
    screen.view.getState().pages.at(-1) === 'target' && getPageViewState(screen, 'target').cursor === null;
  const hasOwnTarget = isTargetSet(choices.target) && choices.target.version !== goal?.version;
  if (goal === null || !isUntouched || hasOwnTarget || choices.leftOut.length > 0) return;
  const { kind } = screen.upgrade.run.getState();
  if (kind === 'looking' || findOpenPart(goal, getNodeVersions(screen)) === 'unknown') {
    if (lookups < maxLookups) screen.later(lookupIntervalMs, () => continueTowardsGoal(screen, lookups + 1));
  } else if (kind === 'none' && planNextStep(screen)) {
    screen.showNote('this continues your last upgrade; press 1 to choose another version');
  }
}

export function findPatchRoundBlocker(screen: Screen): string | null {
  const { skipsPatchRound } = getUpgradeView(screen).choices.target;
  const canSkip = !getKubernetesPlan(screen) && canSkipPatchRound(screen.plan().path, screen.upgrade.releases);
  return skipsPatchRound || canSkip ? null : 'this plan has no round to the latest patch';
}

export function togglePatchRound(screen: Screen): void {
  const { skipsPatchRound, ...target } = getUpgradeView(screen).choices.target;
  updateUpgradeChoices(screen, {
    target: skipsPatchRound ? target : { ...target, skipsPatchRound: true },
    overrides: [],
  });
  if (!skipsPatchRound) screen.showNote(`${keyLabel('skip-patch', 'S')} brings the round to the latest patch back`);
}
