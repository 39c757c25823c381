import type { Screen } from '../core/screen.ts';
import { fieldByKind } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { getUpgradeView } from '../pages/upgrade-view.ts';
import { blank, hanging, type Line, statusGlyphs } from '../text/lines.ts';
import { leaveWizard } from './commands.ts';
import { commandsContent } from './commands-page.ts';
import { overrideField, pullField, saveCommandsField, targetField } from './fields.ts';
import { kubernetesField } from './kubernetes/commands.ts';
import { nodesContent } from './nodes-page.ts';
import { preflightContent, pullContent } from './preflight-page.ts';
import { stepsLine, targetContent } from './target-page.ts';

/** Shows all checks of the preflight before the current node, with their findings. */
function checksOfRun(screen: Screen, columns: number): PageContent {
  const run = getRunProgress(screen.upgrade.run.getState());
  const details = (run?.checks ?? []).flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...hanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((one) =>
      findingLines(one, one.address === null ? null : screen.nodeName(one.address), columns),
    ),
    ...(findings.length > 0 ? [blank] : []),
  ]);
  return { head: [], rows: [], keys: [], title: 'the checks of the last preflight', details };
}

const contents = {
  target: targetContent,
  nodes: nodesContent,
  preflight: preflightContent,
  commands: commandsContent,
  run: checksOfRun,
} as const;

/** Shows only the details pane of the wizard page that the sheet covers. */
function sheetContent(screen: Screen, columns: number): PageContent {
  return { ...contents[getUpgradeView(screen).page](screen, columns), head: [], rows: [], keys: [] };
}

/** Adds a blank line below the header if the page is tall enough. */
const spaced =
  (buildContent: PageDefinition['content']): PageDefinition['content'] =>
  (screen, columns) => {
    const content = buildContent(screen, columns);
    return { ...content, gapAfter: content.head.length };
  };

const step = { first: stepsLine, onClose: leaveWizard };

export const wizardPageDefinitions = {
  target: {
    ...step,
    content: spaced(targetContent),
    field: fieldByKind({ kubernetes: kubernetesField }, targetField),
  },
  plan: { ...step, content: spaced(nodesContent) },
  preflight: { ...step, content: spaced(preflightContent), field: overrideField },
  commands: { ...step, content: spaced(commandsContent), field: saveCommandsField },
  sheet: { first: stepsLine, content: sheetContent },
  pull: { first: stepsLine, content: pullContent, field: pullField },
} satisfies Record<string, PageDefinition>;
