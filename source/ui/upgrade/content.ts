import { type LayoutContent, shareOf } from '../format/layout.ts';
import { runOf } from '../run/page-view.ts';
import type { Screen } from '../screen.ts';
import { blank, hanging, type Line, statusGlyphs } from '../text/lines.ts';
import { commandsContent } from './commands-page.ts';
import { nodesContent } from './nodes-page.ts';
import { findingLines } from './plan-lines.ts';
import { preflightContent, pullContent } from './preflight-page.ts';
import { targetContent } from './target-page.ts';

/** All checks made before the current node, with all findings. */
function checksOfRun(screen: Screen, columns: number): LayoutContent {
  const run = runOf(screen.upgrade.run.getState());
  const details = (run?.checks ?? []).flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...hanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((one) =>
      findingLines(one, one.address === null ? null : screen.nodeName(one.address), columns),
    ),
    ...(findings.length > 0 ? [blank] : []),
  ]);
  return { head: [], rows: [], cursor: 0, title: 'the checks of the last preflight', details };
}

const pages = {
  target: targetContent,
  nodes: nodesContent,
  preflight: preflightContent,
  commands: commandsContent,
  run: checksOfRun,
} as const;

/** The open page, replaced by a sheet if one is open. */
export function wizardContent(screen: Screen, columns: number): LayoutContent {
  const { page, sheet } = screen.view.getState().upgrade;
  if (sheet === 'pull') return pullContent(screen, columns);
  const content = pages[page](screen, columns);
  return sheet === 'details' ? { ...content, head: [], rows: [] } : content;
}

/** How far a page without a list can scroll, in lines. */
export function wizardOverflow(screen: Screen): number {
  const { page, needs } = screen.layout();
  const content = wizardContent(screen, needs.columns);
  return Math.max(0, content.details.length - shareOf(content, page - 1).details);
}
