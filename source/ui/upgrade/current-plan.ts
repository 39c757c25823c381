import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import { buildPlanPage, type PlanPageInput } from '../../views/plan-page.ts';
import type { PageName } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { listPlannedComponents } from './kubernetes/plan-pages.ts';
import { getKubernetesPlan } from './kubernetes/planned-upgrade.ts';
import { layoutPlanPage, type PlanLayout } from './plan-layout.ts';

export const hasPlanFrame = (name: PageName): boolean => name === 'plan' || name === 'preflight' || name === 'commands';

function getPlanPageInput(screen: Screen): PlanPageInput {
  const kubernetes = getKubernetesPlan(screen);
  if (kubernetes) return { ...kubernetes, kind: 'kubernetes', components: listPlannedComponents(screen, kubernetes) };
  const plan = screen.plan();
  return { kind: 'talos', plan, duration: screen.upgrade.estimateDuration(plan) };
}

export function layoutCurrentPlan(screen: Screen, columns: number, rows: number): PlanLayout {
  const page = buildPlanPage(getPlanPageInput(screen));
  return layoutPlanPage({ ...page, answer: selectLinkAnswer(screen.cluster()) ?? page.answer }, columns, rows);
}
