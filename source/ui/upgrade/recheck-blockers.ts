import type { Screen } from '../core/screen.ts';
import type { ViewState } from '../core/view-state.ts';
import { getPowerPageData } from '../power/plan.ts';
import { getWizardPlan } from './kubernetes/planned-upgrade.ts';

/** A refresh starts a dozen talosctl processes, so the delay (in ms) doubles each time the plan is still blocked. */
const recheckDelaysMs = { first: 15_000, max: 120_000 };

const planPages: readonly string[] = ['plan', 'preflight', 'commands', 'power'];

/** Returns the top page if it is a plan with no open field, so that a refresh disturbs neither a run nor any typing. */
function findIdlePlanPage({ pages, pageViews }: ViewState): string | undefined {
  const page = pages.at(-1);
  return page !== undefined && planPages.includes(page) && !pageViews[page]?.field ? page : undefined;
}

/** Reads the data of a plan again while a check blocks it, so that a blocker clears once its cause is gone. */
export function startBlockerRechecks(screen: Screen): void {
  let cancel: (() => void) | null = null;

  function wait(ms: number): void {
    cancel = screen.later(ms, () => {
      const isPower = findIdlePlanPage(screen.view.getState()) === 'power';
      const plan = isPower ? getPowerPageData(screen)?.plan : getWizardPlan(screen);
      const isBlocked = plan?.checks.some(({ status }) => status === 'blocked') ?? false;
      wait(isBlocked ? Math.min(recheckDelaysMs.max, 2 * ms) : recheckDelaysMs.first);
      // Only the plan's data is read again, because the live view refreshes its own values.
      if (isBlocked) screen.upgrade.refresh();
    });
  }

  screen.view.subscribe((view) => {
    if (findIdlePlanPage(view) === undefined) {
      cancel?.();
      cancel = null;
    } else if (cancel === null) wait(recheckDelaysMs.first);
  });
}
