import { describeTemporaryChanges, noTemporaryChanges } from '../../domain/drain/temporary-changes.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { listPendingInterruptions } from '../../domain/run/drain/pending-forecast.ts';
import { describeChoiceEffects, describeStepQuestion } from '../../domain/run/machine/dialogue.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { canConfirmRow } from '../../domain/run/machine/worker-row.ts';
import { toStatements } from '../../domain/run/overview/statement.ts';
import { getRunOverview } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { forecastListLines, statementLines } from '../text/forecast-lines.ts';
import { blankLine, joinParagraphs, type Line, statusGlyphs, toLine, wrapHanging } from '../text/lines.ts';
import { evidenceTableLines } from './comparison-lines.ts';
import { offerLines } from './stop-lines.ts';

const withTitle = (title: string, lines: readonly Line[]): readonly Line[] =>
  lines.length > 0 ? [toLine(` ${title}`, 'bold'), ...lines] : [];

function listDetails(screen: Screen, run: RunProgress, columns: number): readonly (readonly Line[])[] {
  const { state } = run;
  const { stop, offers, evidence } = getRunOverview(run);
  const command = state.pendingConfirmation?.command;
  const checks = run.checks.flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...wrapHanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((one) => findingLines(one, one.address && screen.nodeName(one.address), columns)),
    ...(findings.length > 0 ? [blankLine] : []),
  ]);
  return [
    statementLines(
      [...toStatements('problem', stop?.causes ?? []), ...(stop?.notes ?? []), ...(stop?.outlook ?? [])],
      columns,
    ),
    withTitle('What you can do, after Esc:', stop ? offerLines(screen, offers, columns, () => true) : []),
    withTitle(
      'Command:',
      command ? listCalls(command).flatMap((call) => fullCommandLines(screen.upgrade.shown(call), columns)) : [],
    ),
    withTitle(
      'Temporary changes:',
      statementLines(toStatements('fact', describeTemporaryChanges(state.temporary ?? noTemporaryChanges)), columns),
    ),
    forecastListLines(listPendingInterruptions(state), getCurrentStep(state)?.node.name ?? '', columns),
    statementLines(
      describeStepQuestion(state).filter(({ role }) => role === 'warning'),
      columns,
    ),
    withTitle(
      'With all remaining workers:',
      canConfirmRow(state) ? statementLines(describeChoiceEffects('all workers', state), columns) : [],
    ),
    evidenceTableLines(state, evidence),
    withTitle('The last checks:', checks),
  ];
}

/** Everything that the run page leaves out. */
export function runDetailsContent(screen: Screen, columns: number): PageContent {
  const run = getRunProgress(screen.upgrade.run.getState());
  return {
    head: [],
    rows: [],
    keys: [],
    title: 'details',
    details: joinParagraphs(run ? listDetails(screen, run, columns) : []),
  };
}
