import { type Choices, noChoices, type Plan } from '../../domain/preflight/plan.ts';
import type { Survey } from '../../domain/preflight/survey.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { initialPageView, isWizardPage, type PageName } from '../pages/page.ts';
import { initialRunPage, pageOfRun, type RunPageView } from '../run/page-view.ts';
import type { Screen, UpgradeSource } from '../screen.ts';
import type { ClusterSource } from '../stores.tsx';
import type { ViewState } from '../view-state.ts';

export const wizardPages = ['target', 'nodes', 'preflight', 'commands', 'run'] as const;
export type WizardPage = (typeof wizardPages)[number];

/** The user's position and choices in the wizard. Kept after closing it. */
export interface UpgradeView {
  readonly page: WizardPage;
  /** The last open page of the plan, because the run page is empty without a run. */
  readonly planPage: WizardPage;
  readonly choices: Choices;
  /** Set while the nodes of the command line are looked up, or if one does not exist: then no run may start. */
  readonly unknownNodes: { readonly verdict: 'reading' | 'blocked'; readonly reason: string } | null;
  readonly run: RunPageView;
}

export const initialUpgradeView: UpgradeView = {
  page: 'target',
  planPage: 'target',
  choices: noChoices,
  unknownNodes: null,
  run: initialRunPage,
};

export const isWizardOpen = ({ pages }: Pick<ViewState, 'pages'>): boolean => pages.some(isWizardPage);

export const upgradeViewOf = (screen: Screen): UpgradeView => screen.view.getState().upgrade;

export function changeUpgrade(screen: Screen, change: Partial<UpgradeView>): void {
  screen.view.setState(({ upgrade }) => ({ upgrade: { ...upgrade, ...change } }));
}

export function changeChoices(screen: Screen, change: Partial<Choices>): void {
  changeUpgrade(screen, { choices: { ...upgradeViewOf(screen).choices, ...change } });
}

/** The page that shows this step. */
export function pageOfStep(screen: Screen, step: WizardPage): PageName {
  if (step === 'run') return pageOfRun(screen.upgrade.run.getState());
  return step === 'nodes' ? 'plan' : step;
}

/** Shows this step in place of the current one, with its cursor where it was. A closed wizard will open on it. */
export function goToPage(screen: Screen, page: WizardPage): void {
  const name = pageOfStep(screen, page);
  screen.view.setState(({ upgrade, pages, pageViews }) => ({
    upgrade: { ...upgrade, page, planPage: upgrade.page === 'run' ? upgrade.planPage : upgrade.page },
    pages: [...new Set(pages.map((one) => (isWizardPage(one) ? name : one)))],
    pageViews: { ...pageViews, [name]: { ...initialPageView, ...pageViews[name], top: 0 } },
  }));
}

/** Why nothing can be changed from here; null if it can. */
export const readOnly = (screen: Screen): string | null =>
  screen.cluster().readOnly ? 'this context is read-only' : null;

interface Made {
  readonly cluster: ClusterState;
  readonly survey: Survey;
  readonly choices: Choices;
  readonly unknownNodes: UpgradeView['unknownNodes'];
  readonly plan: Plan;
}

/**
 * The plan for these choices. Only rebuilt if the cluster, the data for the plan or a choice changes. It is not ready before
 * the nodes of the command line are known: it still has all nodes.
 */
export function createPlanReader(
  cluster: ClusterSource,
  upgrade: UpgradeSource,
): (view: Pick<UpgradeView, 'choices' | 'unknownNodes'>) => Plan {
  let last: Made | null = null;
  return ({ choices, unknownNodes }) => {
    const now = { cluster: cluster.getState(), survey: upgrade.survey.getState(), choices, unknownNodes };
    const isSame =
      last !== null &&
      last.cluster === now.cluster &&
      last.survey === now.survey &&
      last.choices === now.choices &&
      last.unknownNodes === unknownNodes;
    if (last === null || !isSame) {
      const plan = upgrade.plan(choices);
      const verdict = plan.verdict === 'ready' ? (unknownNodes?.verdict ?? 'ready') : plan.verdict;
      last = { ...now, plan: { ...plan, verdict } };
    }
    return last.plan;
  };
}
