import { type CheckId, type Choices, noChoices, type Plan } from '../../domain/preflight/plan.ts';
import type { Survey } from '../../domain/preflight/survey.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { Field } from '../pages/page.ts';
import { initialRunPage, type RunPageView } from '../run/page-view.ts';
import type { Screen, UpgradeSource } from '../screen.ts';
import type { ClusterSource } from '../stores.tsx';

export const wizardPages = ['target', 'nodes', 'preflight', 'commands', 'run'] as const;
export type WizardPage = (typeof wizardPages)[number];

/** A sheet over a page: its full details, or the question about pulling images. */
export type WizardSheet = 'details' | 'pull';

/** The text field at the bottom. */
export interface UpgradeField extends Field {
  readonly kind: 'target' | 'save' | 'override' | 'pull';
  /** The check to override; null for other kinds of fields. */
  readonly check: CheckId | null;
}

/** The user's position and choices in the wizard. Kept after closing it. */
export interface UpgradeView {
  readonly isOpen: boolean;
  readonly page: WizardPage;
  /** The last open page of the plan, because the run page is empty without a run. */
  readonly planPage: WizardPage;
  readonly sheet: WizardSheet | null;
  readonly choices: Choices;
  /** Set while the nodes of the command line are looked up, or if one does not exist: then no run may start. */
  readonly unknownNodes: { readonly verdict: 'reading' | 'blocked'; readonly reason: string } | null;
  /** The row on the target page; null: the chosen target. */
  readonly targetRow: number | null;
  /** The selected node, by address; null for the first. */
  readonly node: string | null;
  /** The selected check; null for the first. */
  readonly check: CheckId | null;
  /** First visible line of the commands, the run or a sheet. */
  readonly top: number;
  readonly field: UpgradeField | null;
  readonly run: RunPageView;
}

export const initialUpgradeView: UpgradeView = {
  isOpen: false,
  page: 'target',
  planPage: 'target',
  sheet: null,
  choices: noChoices,
  unknownNodes: null,
  targetRow: null,
  node: null,
  check: null,
  top: 0,
  field: null,
  run: initialRunPage,
};

/** The part of the wizard that gets the keys. */
export type UpgradeFocus = 'target' | 'plan' | 'preflight' | 'commands' | 'run' | 'report' | 'sheet' | 'pull';

export function upgradeFocusOf({ page, sheet, run }: UpgradeView): UpgradeFocus {
  if (sheet !== null) return sheet === 'pull' ? 'pull' : 'sheet';
  if (page === 'run') return run.isReport ? 'report' : 'run';
  return page === 'nodes' ? 'plan' : page;
}

export const upgradeViewOf = (screen: Screen): UpgradeView => screen.view.getState().upgrade;

export function changeUpgrade(screen: Screen, change: Partial<UpgradeView>): void {
  screen.view.setState(({ upgrade }) => ({ upgrade: { ...upgrade, ...change } }));
}

export function changeChoices(screen: Screen, change: Partial<Choices>): void {
  changeUpgrade(screen, { choices: { ...upgradeViewOf(screen).choices, ...change } });
}

export function goToPage(screen: Screen, page: WizardPage): void {
  const { page: before, planPage } = upgradeViewOf(screen);
  changeUpgrade(screen, { page, planPage: before === 'run' ? planPage : before, sheet: null, top: 0 });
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
