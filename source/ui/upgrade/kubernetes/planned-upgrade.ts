import type { PowerPlan } from '../../../domain/power/types.ts';
import type { UpgradePlan } from '../../../domain/preflight/plan.ts';
import type { KubernetesUpgrade } from '../../../domain/upgrade-k8s/images.ts';
import type { Screen } from '../../core/screen.ts';
import { getPowerPageData, type PowerPageData } from '../../power/plan.ts';

/** A Kubernetes upgrade is planned as an `apply` of new images. */
export type KubernetesPlanState = PowerPageData & { readonly upgrade: KubernetesUpgrade };

export function getKubernetesPlan(screen: Screen): KubernetesPlanState | null {
  const task = screen.view.getState().power?.request.task;
  const upgrade = task?.kind === 'apply' ? task.upgrade : undefined;
  const state = upgrade && getPowerPageData(screen);
  return state ? { ...state, upgrade } : null;
}

export const getWizardPlan = (screen: Screen): UpgradePlan | PowerPlan =>
  getKubernetesPlan(screen)?.plan ?? screen.plan();

/** The plan is not saved for later, because its new configurations are generated only once. */
export function discardKubernetesPlan(screen: Screen): void {
  if (!getKubernetesPlan(screen)) return;
  screen.view.setState(({ upgrade }) => ({
    power: null,
    upgrade: { ...upgrade, page: upgrade.page === 'run' ? 'run' : 'target', planPage: 'target' },
  }));
}
