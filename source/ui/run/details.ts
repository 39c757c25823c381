import { formatClockTime } from '../../domain/base/clock-time.ts';
import { describeTemporaryChanges, noTemporaryChanges } from '../../domain/drain/temporary-changes.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { runUserChoices } from '../../domain/run/choices/choice-words.ts';
import { endsTalosctlFirst } from '../../domain/run/choices/screen-choices.ts';
import { listPendingInterruptions } from '../../domain/run/drain/pending-forecast.ts';
import { formatRunHeading } from '../../domain/run/kinds.ts';
import { describeChoiceEffects, describeStepQuestion } from '../../domain/run/machine/dialogue.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { canConfirmRow } from '../../domain/run/machine/worker-row.ts';
import { toPageChoice } from '../../domain/run/page/choices.ts';
import { listAllFacts } from '../../domain/run/page/page.ts';
import type { RunState } from '../../domain/run/types.ts';
import { describeComparison } from '../../domain/run/verify/comparison.ts';
import { type EvidenceRow, hasNewNodes } from '../../domain/run/verify/evidence.ts';
import { selectAdvise } from '../../state/advice.ts';
import { formatSummaryItem, getRunOverview, summarizeRun, toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { padEnd, padStart } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import type { PageContent } from '../pages/page.ts';
import { findingLines } from '../pages/plan-lines.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { forecastListLines } from '../text/forecast-lines.ts';
import { factLines, keyChoiceLines } from '../text/frame-lines.ts';
import {
  blankLine,
  bulletLines,
  joinParagraphs,
  type Line,
  span,
  statusGlyphs,
  toLine,
  wrapHanging,
} from '../text/lines.ts';
import { getChoiceKey } from './choice-keys.ts';
import { findRunControlBlocker } from './commands.ts';
import { buildScreenRunPage } from './overview.ts';

const withTitle = (title: string, lines: readonly Line[]): readonly Line[] =>
  lines.length > 0 ? [toLine(` ${title}`, 'bold'), ...lines] : [];

const evidenceStyles = { success: ['✔', 'passed'], fact: ['·', 'plain'], warning: ['▲', 'warning'] } as const;
const evidenceWidths = { label: 22, count: 12 };

/** The nodes that have the change, beside the others. */
function evidenceTableLines({ plan: { step } }: RunState, evidence: readonly EvidenceRow[]): readonly Line[] {
  if (evidence.length === 0) return [];
  const formatRow = (label: string, ...counts: readonly string[]): string =>
    padEnd(label, evidenceWidths.label + 3) + counts.map((count) => padStart(count, evidenceWidths.count)).join('');
  const titles = hasNewNodes(step) ? ['new nodes', 'old nodes'] : ['nodes done', 'the others'];
  return [
    toLine(formatRow(step && step.from !== step.to ? ` on ${step.to} so far` : ' so far', ...titles), 'dim'),
    ...evidence.map(({ role, label, onNew, onOld, note }) => {
      const [glyph, tone] = evidenceStyles[role];
      return [span(formatRow(` ${glyph} ${label}`, onNew, onOld), tone), span(`   ${note}`, 'dim')];
    }),
  ];
}

const itemLines = (texts: readonly string[], columns: number): readonly Line[] =>
  bulletLines(texts, columns, '·', 'plain');

function listQuestionDetails(screen: Screen, state: RunState, columns: number): readonly (readonly Line[])[] {
  const command = state.pendingConfirmation?.command;
  if (!command) return [];
  const row = canConfirmRow(state) ? describeChoiceEffects('all workers', state) : [];
  return [
    withTitle(
      'Command:',
      listCalls(command).flatMap((call) => fullCommandLines(screen.upgrade.shown(call), columns)),
    ),
    forecastListLines(listPendingInterruptions(state), getCurrentStep(state)?.node.name ?? '', columns),
    itemLines(
      describeStepQuestion(state).map(({ text }) => text),
      columns,
    ),
    withTitle(
      'With all remaining workers:',
      itemLines(
        row.map(({ text }) => text),
        columns,
      ),
    ),
  ];
}

function listDetails(screen: Screen, run: RunProgress, columns: number): readonly (readonly Line[])[] {
  const { state, startedAt } = run;
  const { stop, offers, evidence, nodes } = getRunOverview(run);
  const whole = listAllFacts(buildScreenRunPage(screen, run, screen.now())).map((one) =>
    one.label === 'cause' ? { ...one, items: [...new Set([...one.items, ...(stop?.causes ?? [])])] } : one,
  );
  const turn = getCurrentStep(state);
  const afterTalosctl = runUserChoices
    .filter((choice) => endsTalosctlFirst(state, choice, toRunFacts(run).reported))
    .map((choice) => ({ choice, isRecommended: false }));
  const choices =
    stop && turn && findRunControlBlocker(screen) === null
      ? [...afterTalosctl, ...offers].map((offer) => ({
          ...toPageChoice(state, turn, offer),
          key: getChoiceKey(screen, offer.choice),
        }))
      : [];
  // The details of a stop leave out what has not caused it, and what its causes say already.
  const shownChecks = stop ? run.checks.filter(({ status }) => status === 'blocked') : run.checks;
  const shownNodes = stop ? [] : nodes;
  const compared = describeComparison(state.comparison, null).filter(
    (line) => !stop?.causes.some((cause) => line.endsWith(cause)),
  );
  const checks = shownChecks.flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...wrapHanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((one) => findingLines(one, one.address && screen.nodeName(one.address), columns)),
    ...(findings.length > 0 ? [blankLine] : []),
  ]);
  const files = summarizeRun(run, 1)
    .reported.filter(([label]) => label === 'report')
    .map(formatSummaryItem);
  return [
    ...listQuestionDetails(screen, state, columns),
    withTitle('What you can do, after Esc:', keyChoiceLines(choices, columns)),
    factLines(whole, columns),
    withTitle(
      'Temporary changes:',
      itemLines(
        describeTemporaryChanges(state.temporary ?? noTemporaryChanges, selectAdvise(screen.cluster())),
        columns,
      ),
    ),
    evidenceTableLines(state, evidence),
    withTitle('Compared with the start:', itemLines(compared, columns)),
    withTitle('The last checks:', checks),
    withTitle(
      `${formatRunHeading(state.plan)}, started ${formatClockTime(startedAt)}:`,
      itemLines([...files, ...shownNodes.map(({ node, status }) => `${node.name}: ${status}`)], columns),
    ),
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
