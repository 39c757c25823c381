import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { UpgradeChoices, UpgradePlan } from '../../domain/preflight/plan.ts';
import { stillLookingText } from '../../state/run/run-view.ts';
import { createResultCache } from '../core/cache.ts';
import { isWizardPage, type PageName, type WizardPage } from '../core/page-names.ts';
import { initialPageViewState, type UpgradeViewState } from '../core/page-states.ts';
import type { Screen, UpgradeSource } from '../core/screen.ts';
import type { ClusterSource } from '../core/stores.tsx';
import type { ViewState } from '../core/view-state.ts';
import { findVerdictBlocker } from './plan-lines.ts';
import { findManifestsRunBlocker, getRunPageName, hasRun, isOwnRunInProgress } from './run-view.ts';

export const isWizardOpen = ({ pages }: Pick<ViewState, 'pages'>): boolean => pages.some(isWizardPage);

export const getUpgradeView = (screen: Screen): UpgradeViewState => screen.view.getState().upgrade;

export function updateUpgradeView(screen: Screen, change: Partial<UpgradeViewState>): void {
  screen.view.setState(({ upgrade }) => ({ upgrade: { ...upgrade, ...change } }));
}

export function updateUpgradeChoices(screen: Screen, change: Partial<UpgradeChoices>): void {
  updateUpgradeView(screen, { choices: { ...getUpgradeView(screen).choices, ...change } });
}

export function getWizardStepPage(screen: Screen, step: WizardPage): PageName {
  if (step === 'run') return getRunPageName(screen.upgrade.run.getState());
  return step === 'nodes' ? 'plan' : step;
}

/** Switches the wizard to this page, retaining that page's cursor. A closed wizard will open on it. */
export function goToWizardPage(screen: Screen, page: WizardPage): void {
  const name = getWizardStepPage(screen, page);
  screen.view.setState(({ upgrade, pages, pageViews }) => ({
    upgrade: { ...upgrade, page, planPage: upgrade.page === 'run' ? upgrade.planPage : upgrade.page },
    pages: [...new Set(pages.map((openPage) => (isWizardPage(openPage) ? name : openPage)))],
    pageViews: { ...pageViews, [name]: { ...initialPageViewState, ...pageViews[name], top: 0 } },
  }));
}

export const findReadOnlyBlocker = (screen: Screen): string | null =>
  screen.cluster().readOnly ? 'this context is read-only' : null;

/**
 * The plan is rebuilt only if the cluster, the survey or a choice changes. It does not count as ready until the nodes
 * named on the command line are found, because until then it includes all nodes.
 */
export function createPlanReader(
  cluster: ClusterSource,
  upgrade: UpgradeSource,
): (view: Pick<UpgradeViewState, 'choices' | 'unknownNodes'>) => UpgradePlan {
  const cachePlan = createResultCache<UpgradePlan>();
  return ({ choices, unknownNodes }) =>
    cachePlan(upgrade, [cluster.getState(), upgrade.survey.getState(), choices, unknownNodes], () => {
      const plan = upgrade.plan(choices);
      const verdict = plan.verdict === 'ready' ? (unknownNodes?.verdict ?? 'ready') : plan.verdict;
      return { ...plan, verdict };
    });
}

export function findRunStartBlocker(screen: Screen): string | null {
  const reason = findReadOnlyBlocker(screen) ?? findManifestsRunBlocker(screen);
  if (reason !== null) return reason;
  const view = screen.upgrade.run.getState();
  if (view.kind === 'looking') return stillLookingText;
  if (view.kind === 'theirs' || view.kind === 'broken') return view.text;
  if (view.kind === 'ours') {
    return isOwnRunInProgress(view)
      ? 'a run is already in progress; press 5 to see it'
      : `a run has ended; press 5, then ${keyLabel('new-plan', 'n')} to close it`;
  }
  return getUpgradeView(screen).unknownNodes?.reason ?? findVerdictBlocker(screen.plan().verdict);
}

/**
 * Replaces all open pages with the wizard, at the page last shown or at an existing run. It also starts reading the
 * data for the plan and checks for an unfinished run.
 */
export function openWizard(screen: Screen): void {
  const { run } = screen.upgrade;
  const { page, planPage } = getUpgradeView(screen);
  if (hasRun(run.getState())) goToWizardPage(screen, 'run');
  else if (page === 'run') goToWizardPage(screen, planPage);
  const { pages } = screen.view.getState();
  screen.view.setState({ pages: [getWizardStepPage(screen, getUpgradeView(screen).page)] });
  for (const closed of pages) screen.pageControls(closed).onClose?.(screen);
  screen.upgrade.start();
  run.open();
  void screen.upgrade.releaseList?.refresh().then((outcome) => reportReleaseUpdate(screen, outcome));
}

export function reportReleaseUpdate(screen: Screen, outcome: string | null): void {
  if (outcome === null) return;
  // The plan does not subscribe to the release table, so the choices are replaced with a copy to force a rebuild.
  updateUpgradeChoices(screen, {});
  screen.showNote(outcome);
}
