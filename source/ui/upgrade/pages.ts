import { describeChoiceEffects, describeStepQuestion, describeStop } from '../../domain/run/dialogue.ts';
import { listPendingInterruptions } from '../../domain/run/pending-forecast.ts';
import { canConfirmRow } from '../../domain/run/worker-row.ts';
import type { Screen } from '../core/screen.ts';
import { combineFieldsByKind } from '../pages/commands.ts';
import type { PageContent, PageDefinition } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { getUpgradeView } from '../pages/upgrade-view.ts';
import { forecastListLines, statementLines } from '../text/forecast-lines.ts';
import { blankLine, joinParagraphs, type Line, statusGlyphs, toLine, wrapHanging } from '../text/lines.ts';
import { cleanUpWizard } from './commands.ts';
import { commandsPageContent } from './commands-page.ts';
import { pullConfirmField, saveCommandsField, upgradeTargetField } from './fields.ts';
import { kubernetesVersionField } from './kubernetes/commands.ts';
import { nodesPageContent } from './nodes-page.ts';
import { preflightContent, preflightOverrides, pullPromptContent } from './preflight-page.ts';
import { targetPageContent, wizardStepsLine } from './target-page.ts';

/** Shows all checks, with their findings, from the preflight that ran before the current node's turn. */
function runChecksContent(screen: Screen, columns: number): PageContent {
  const run = getRunProgress(screen.upgrade.run.getState());
  const details = (run?.checks ?? []).flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...wrapHanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((one) => findingLines(one, one.address && screen.nodeName(one.address), columns)),
    ...(findings.length > 0 ? [blankLine] : []),
  ]);
  const name = run?.state.plan.nodes[run.state.at]?.name ?? '';
  const workloads = forecastListLines(run && listPendingInterruptions(run.state), name, columns);
  const said = run
    ? [
        ...describeStop(run.state, [], Infinity),
        ...describeStepQuestion(run.state).filter(({ role }) => role === 'warning'),
      ]
    : [];
  const row =
    run && canConfirmRow(run.state)
      ? [
          toLine(' With all remaining workers:', 'bold'),
          ...statementLines(describeChoiceEffects('all workers', run.state), columns),
        ]
      : [];
  const title = `${workloads.length > 0 ? `the workloads on ${name}, and ` : ''}the checks of the last preflight`;
  const parts = [workloads, statementLines(said, columns), row, details];
  return { head: [], rows: [], keys: [], title, details: joinParagraphs(parts) };
}

const contentByPage = {
  target: targetPageContent,
  nodes: nodesPageContent,
  preflight: preflightContent,
  commands: commandsPageContent,
  run: runChecksContent,
} as const;

/** The sheet covers a wizard page and shows only that page's details pane. */
function detailsSheetContent(screen: Screen, columns: number): PageContent {
  return { ...contentByPage[getUpgradeView(screen).page](screen, columns), head: [], rows: [], keys: [] };
}

/** Adds a blank line below the header if the page is tall enough. */
const withHeaderGap =
  (buildContent: PageDefinition['content']): PageDefinition['content'] =>
  (screen, columns) => {
    const content = buildContent(screen, columns);
    return { ...content, gapAfter: content.head.length };
  };

const stepPageDefaults = { first: wizardStepsLine, onClose: cleanUpWizard };

export const wizardPageDefinitions = {
  target: {
    ...stepPageDefaults,
    content: withHeaderGap(targetPageContent),
    field: combineFieldsByKind({ kubernetes: kubernetesVersionField }, upgradeTargetField),
  },
  plan: { ...stepPageDefaults, content: withHeaderGap(nodesPageContent) },
  preflight: { ...stepPageDefaults, content: withHeaderGap(preflightContent), field: preflightOverrides.field },
  commands: { ...stepPageDefaults, content: withHeaderGap(commandsPageContent), field: saveCommandsField },
  sheet: { first: wizardStepsLine, content: detailsSheetContent },
  pull: { first: wizardStepsLine, content: pullPromptContent, field: pullConfirmField },
} satisfies Record<string, PageDefinition>;
