import type { Fact } from '../../domain/base/frame.ts';
import { isRunChoice } from '../../domain/run/choices/choices.ts';
import { toWholeFact } from '../../domain/run/page/facts.ts';
import { buildRunPage } from '../../domain/run/page/page.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import { toLivePageInput } from '../../state/run/live-facts.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';

/** These are about this talos-tui, and not about the run. */
function listScreenFacts(screen: Screen, { state }: RunProgress): readonly Fact[] {
  const view = screen.upgrade.run.getState();
  const { pulls } = screen.upgrade.survey.getState();
  const failed = (state.phase === 'preparing' ? state.plan.nodes : []).flatMap(({ address, name, image }) => {
    const known = pulls[address];
    return known?.image === image && known.pull.state === 'failed' ? `${name}: pull failed: ${known.pull.message}` : [];
  });
  return [
    toWholeFact('now', 'warning', view.kind === 'theirs' ? [view.text] : []),
    { label: 'error', mood: 'failure', items: failed, keep: 1 },
  ];
}

/** The run's page, with what the live view knows. */
export function buildScreenRunPage(screen: Screen, run: RunProgress, now: number): RunPageData {
  const kind = getPageViewState(screen, 'run').field?.kind ?? '';
  const input = {
    ...toLivePageInput(run, screen.cluster(), screen.upgrade.survey.getState()),
    meanwhile: screen.view.getState().upgrade.run.isNewsRead ? [] : run.meanwhile,
    programFacts: listScreenFacts(screen, run),
    pendingChoice: isRunChoice(kind) ? kind : undefined,
  };
  return buildRunPage(input, now);
}
