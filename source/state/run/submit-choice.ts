import { listAvailableChoices } from '../../domain/run/choices/choices.ts';
import { endsTalosctlFirst } from '../../domain/run/choices/prompts.ts';
import type { RunUserChoice } from '../../domain/run/types.ts';
import { waitForState } from '../pause.ts';
import type { RunDriver } from './run-driver.ts';
import { toRunFacts } from './run-summary.ts';
import type { RunView } from './run-view.ts';

const getOwnRun = (view: RunView) => (view.kind === 'ours' ? view.run : null);

/** The end of talosctl clears the observation, and without one a rollback would pass this node over. */
function hasSettled(view: RunView): boolean {
  const { step, phase, nodes, at = 0 } = getOwnRun(view)?.state ?? {};
  const isObserved = step?.end !== null && Boolean(nodes?.[at]?.observation);
  return phase !== 'working' && (phase !== 'failed' || isObserved);
}

/**
 * A repair first ends a talosctl that only waits, and is dropped if it is no longer open once that has exited.
 * Resolves to whether the choice was made.
 */
export async function submitChoice(
  driver: Pick<RunDriver, 'choose' | 'getState' | 'subscribe'>,
  choice: RunUserChoice,
): Promise<boolean> {
  const run = getOwnRun(driver.getState());
  if (run && endsTalosctlFirst(run.state, choice, toRunFacts(run).reported)) {
    const ticket = run.state.step?.ticket;
    driver.choose('end talosctl');
    await waitForState(driver, hasSettled);
    const state = getOwnRun(driver.getState())?.state;
    const isSameStop = state?.phase === 'failed' && state.step?.ticket === ticket;
    if (!isSameStop || !listAvailableChoices(state).includes(choice)) return false;
  }
  driver.choose(choice);
  return true;
}
