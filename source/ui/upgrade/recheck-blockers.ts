import type { Screen } from '../core/screen.ts';
import type { ViewState } from '../core/view-state.ts';
import { getPowerPageData } from '../power/plan.ts';
import { getWizardPlan } from './kubernetes/planned-upgrade.ts';

/** A refresh starts a dozen talosctl, so the pause doubles while the plan stays blocked. In ms. */
const pauseMs = { first: 15_000, max: 120_000 };

const planPages: readonly string[] = ['plan', 'preflight', 'commands', 'power'];

/** A refresh must not disturb a run on top of the plan, nor an override that is being typed. */
function findPlanPage({ pages, pageViews }: ViewState): string | undefined {
  const page = pages.at(-1);
  return page !== undefined && planPages.includes(page) && !pageViews[page]?.field ? page : undefined;
}

/** Reads the data of a plan again while a check blocks it, so that a blocker clears once its cause is gone. */
export function recheckBlockers(screen: Screen): void {
  let cancel: (() => void) | null = null;

  function wait(ms: number): void {
    cancel = screen.later(ms, () => {
      const isPower = findPlanPage(screen.view.getState()) === 'power';
      const plan = isPower ? getPowerPageData(screen)?.plan : getWizardPlan(screen);
      const isBlocked = plan?.checks.some(({ status }) => status === 'blocked') ?? false;
      wait(isBlocked ? Math.min(pauseMs.max, 2 * ms) : pauseMs.first);
      // The live view refreshes its own values.
      if (isBlocked) screen.upgrade.refresh();
    });
  }

  screen.view.subscribe((view) => {
    if (findPlanPage(view) === undefined) {
      cancel?.();
      cancel = null;
    } else if (cancel === null) wait(pauseMs.first);
  });
}
