import { openPlan } from '../../../domain/advice/steps.ts';
import { imageTrialSeconds } from '../../../domain/apply/change.ts';
import { type KubernetesUpgrade, resolveKubernetesTarget } from '../../../domain/upgrade-k8s/images.ts';
import { planNextKubernetesUpgrade } from '../../../domain/upgrade-k8s/offers.ts';
import { selectAdvise } from '../../../state/advice.ts';
import { selectNodes } from '../../../state/selectors.ts';
import type { Screen } from '../../core/screen.ts';
import { closePageField, openPageField, showFieldError, updatePageView } from '../../pages/commands.ts';
import type { FieldDefinition } from '../../pages/page.ts';
import { goToWizardPage, updateUpgradeChoices, updateUpgradeView } from '../../pages/upgrade-view.ts';
import { findPowerPageBlocker } from '../../power/commands.ts';
import { chooseTarget, goToAdjacentPage } from '../commands.ts';
import { firstKubernetesRowKey, getTargetCursorIndex, listTargetRows } from '../target-page.ts';
import { getNodeVersions, getUpgradeStages } from './targets.ts';

/** Kubernetes is upgraded as a whole, so a view that is limited to some nodes blocks the upgrade. */
export function findKubernetesBlocker(screen: Screen): string | null {
  const nodes = selectNodes(screen.cluster().nodes);
  const isLimited = nodes.every(({ sources }) => sources.includes('configuration'));
  const { chosenAmong, leftOut } = screen.view.getState().upgrade.choices;
  if (chosenAmong && leftOut.length > 0) return 'Kubernetes is upgraded on all nodes, and you chose only some';
  return isLimited
    ? `the view is limited to some nodes; run: ${selectAdvise(screen.cluster())(openPlan('upgrade-k8s'))}`
    : findPowerPageBlocker(screen, 'apply');
}

/** Makes the upgrade the wizard's target and shows its nodes. */
export function openKubernetesPlan(screen: Screen, upgrade: KubernetesUpgrade): void {
  const task = {
    kind: 'apply',
    source: 'upgrade',
    trial: imageTrialSeconds,
    kubernetes: true,
    removes: false,
  } as const;
  const request = { task: { ...task, upgrade }, addresses: screen.cluster().nodes.ids, overrides: [] };
  screen.sources.power.prepare(request);
  screen.view.setState({ power: { request, isDrainChosen: false } });
  for (const page of ['plan', 'preflight'] as const) updatePageView(screen, page, { cursor: null });
  goToWizardPage(screen, 'nodes');
}

export const getNextUpgradeTowards = (screen: Screen, goal: string): KubernetesUpgrade =>
  planNextKubernetesUpgrade(selectAdvise(screen.cluster()), goal, getNodeVersions(screen), screen.upgrade.releases);

/** Plans the first step of the path to this version, which may be a Talos upgrade. */
function planPathTo(screen: Screen, goal: string): void {
  const stages = getUpgradeStages(screen, goal);
  const [first] = stages;
  const version = stages.findLast(({ kind }) => kind === 'talos')?.to ?? null;
  const target = { version, image: null, kubernetes: goal };
  if (first?.kind === 'talos') {
    chooseTarget(screen, target);
    goToAdjacentPage(screen, 1);
    screen.showNote(`Kubernetes ${goal} needs a newer Talos, so Talos ${first.to} comes first`);
    return;
  }
  const blocker = findKubernetesBlocker(screen);
  if (blocker !== null) {
    screen.showNote(blocker);
    return;
  }
  updateUpgradeChoices(screen, { target, overrides: [] });
  openKubernetesPlan(screen, getNextUpgradeTowards(screen, goal));
}

/** Plans or asks for the selected row's Kubernetes version. Returns false and does nothing if the row is for Talos. */
export function chooseKubernetesTarget(screen: Screen): boolean {
  const { kubernetes } = listTargetRows(screen)[getTargetCursorIndex(screen)] ?? {};
  if (kubernetes === undefined) return false;
  if (kubernetes === null) openPageField(screen, 'target', 'kubernetes');
  else planPathTo(screen, kubernetes);
  return true;
}

export function goToKubernetesTargets(screen: Screen): void {
  updateUpgradeView(screen, { showsAllTargets: true });
  updatePageView(screen, 'target', { cursor: firstKubernetesRowKey });
}

export const kubernetesVersionField: FieldDefinition = {
  label: () => ' upgrade Kubernetes to:',
  hint: () => 'e.g. v1.36.3, or 1.36 for its latest patch',
  submit(screen, field) {
    const typed = field.state.text.trim();
    const target = /^v?\d+\.\d+(\.\d+(-[\w.]+)?)?$/.test(typed)
      ? resolveKubernetesTarget(typed, getNodeVersions(screen).kubernetes, screen.upgrade.releases)
      : { problem: 'type a version, e.g. v1.36.3' };
    if ('problem' in target) {
      showFieldError(screen, 'target', field, target.problem);
      return;
    }
    closePageField(screen, 'target');
    planPathTo(screen, target.to);
  },
};
