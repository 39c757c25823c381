import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';
import { reportLines } from './report-lines.ts';

interface RunPageText {
  readonly title: string;
  readonly lines: readonly Line[];
}

function explainMissingRun(view: Exclude<RunView, { readonly kind: 'ours' }>, columns: number): RunPageText {
  switch (view.kind) {
    case 'looking':
      return { title: 'no run yet', lines: [toLine(' … looking for an unfinished run', 'dim')] };
    case 'none':
      return {
        title: 'no run',
        lines: wrapHanging(
          ' ',
          `No run yet. Press ${keyLabel('start-run', 'R')} on page 4 (commands) to start one. No node goes down before you confirm it.`,
          columns,
        ),
      };
    case 'theirs':
      return { title: 'another talos-tui', lines: wrapHanging(' ▲ ', view.text, columns, 'warning') };
    case 'broken':
      return { title: 'no run can start', lines: wrapHanging(' ✖ ', view.text, columns, 'blocked') };
  }
}

/** The text that takes the place of the run page: the report if it is open, or why there is no run. */
export function getRunPageText(screen: Screen, columns: number): RunPageText | null {
  const view = screen.upgrade.run.getState();
  const run = getRunProgress(view);
  if (!run && view.kind !== 'ours') return explainMissingRun(view, columns);
  return run?.report && getPageViewState(screen, 'report').isWhole
    ? { title: 'report', lines: reportLines(run.report, columns) }
    : null;
}
