import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import { isTargetSet, type KubernetesUpgradeStep } from '../../domain/preflight/plan.ts';
import { getPreparation } from '../../domain/preflight/preparation.ts';
import { canSkipPatchRound } from '../../domain/upgrade/goal.ts';
import type { Screen } from '../core/screen.ts';
import { listPlanChoices } from '../pages/plan-lines.ts';
import { findRunStartBlocker } from '../pages/upgrade-view.ts';
import { findPowerStartBlocker } from '../power/commands.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { findKubernetesBlocker } from './kubernetes/commands.ts';
import { getKubernetesPlan, getWizardPlan } from './kubernetes/planned-upgrade.ts';

/** Returns the Kubernetes upgrade that must come before the Talos upgrade, or null if there is none. */
export function getLeadingKubernetesStep(screen: Screen): KubernetesUpgradeStep | null {
  const [first] = screen.plan().path.steps;
  return first?.kind === 'kubernetes' ? first : null;
}

export function findWizardStartBlocker(screen: Screen): string | null {
  if (getKubernetesPlan(screen)) return findPowerStartBlocker(screen);
  return getLeadingKubernetesStep(screen) ? findKubernetesBlocker(screen) : findRunStartBlocker(screen);
}

function describeStart(screen: Screen): string {
  if (getKubernetesPlan(screen)) return 'backs up etcd; asks for each component and kubelet';
  return `${getPreparation(screen.plan().nodes) ? 'backs up etcd, then ' : ''}asks before each node`;
}

export function listUpgradeChoices(screen: Screen): readonly KeyChoice[] {
  const plan = getWizardPlan(screen);
  const refusal = findWizardStartBlocker(screen);
  const choices = listPlanChoices(plan, refusal ?? describeStart(screen), formatKey('enter'));
  const canSkip = 'path' in plan && canSkipPatchRound(plan.path, screen.upgrade.releases);
  const skip = toKeyChoice(
    keyLabel('skip-patch', 'S'),
    'skip this round',
    'Talos advises the latest patch before a new minor',
  );
  if (plan.verdict === 'ready') return canSkip ? [...choices, skip] : choices;
  const needsTarget = 'target' in plan && !isTargetSet(plan.target);
  if (needsTarget || plan.verdict === 'nothing to do') return [toKeyChoice('1', 'choose a version'), ...choices];
  if (getKubernetesPlan(screen) || !getLeadingKubernetesStep(screen)) return choices;
  return [toKeyChoice(keyLabel('start-run', 'R'), 'upgrade Kubernetes', refusal ?? 'opens its plan'), ...choices];
}
