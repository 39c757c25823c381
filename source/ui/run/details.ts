import { formatClockTime } from '../../domain/base/clock-time.ts';
import { formatDifferences } from '../../domain/comparison/findings.ts';
import { describeTemporaryChanges, noTemporaryChanges } from '../../domain/drain/temporary-changes.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { listPendingInterruptions } from '../../domain/run/drain/pending-forecast.ts';
import { formatRunHeading } from '../../domain/run/kinds.ts';
import { describeChoiceEffects, describeStepQuestion } from '../../domain/run/machine/dialogue.ts';
import { getCurrentStep, isStopped } from '../../domain/run/machine/transitions.ts';
import { canConfirmRow, describeRowScope } from '../../domain/run/machine/worker-row.ts';
import { describeVerification } from '../../domain/run/overview/run-text.ts';
import { listAllFacts } from '../../domain/run/page/page.ts';
import type { PageNode } from '../../domain/run/page/types.ts';
import type { RunState } from '../../domain/run/types.ts';
import { listStoppingDifferences } from '../../domain/run/undo/move-back.ts';
import { describeComparison } from '../../domain/run/verify/comparison.ts';
import { type EvidenceRow, hasNewNodes, listEvidenceRows } from '../../domain/run/verify/evidence.ts';
import { selectAdvise } from '../../state/advice.ts';
import { formatSummaryItem, summarizeRun } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { padEnd, padStart } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { emptyContent, type PageContent } from '../pages/page.ts';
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
      `With ${describeRowScope(state)}:`,
      itemLines(
        row.map(({ text }) => text),
        columns,
      ),
    ),
  ];
}

function describeNode(state: RunState, { node, at, mark, status }: PageNode): string {
  const step = mark === 'done' && at !== null ? getCurrentStep({ ...state, at }) : null;
  const verification = step && describeVerification(step);
  return verification ? `${node.name}: ${status}; ${verification}` : `${node.name}: ${status}`;
}

/** The causes and symptoms of a stop already have the differences that stop the run. */
function describeOtherDifferences(state: RunState): readonly string[] {
  const { comparison } = state;
  const stopping = isStopped(state) ? listStoppingDifferences(state) : [];
  if (!comparison || stopping.length === 0) return describeComparison(comparison, null);
  return formatDifferences(comparison.differences.filter((difference) => !stopping.includes(difference)));
}

function listDetails(screen: Screen, run: RunProgress, columns: number): readonly (readonly Line[])[] {
  const { state, startedAt, evidence } = run;
  const page = buildScreenRunPage(screen, run, screen.now());
  const isStop = isStopped(state);
  const offers = isStop && findRunControlBlocker(screen) === null ? [...page.choices, ...page.otherChoices] : [];
  const choices = offers.map((offer) => ({ ...offer, key: getChoiceKey(screen, offer.choice) }));
  // The details of a stop leave out what has not caused it.
  const shownChecks = isStop ? run.checks.filter(({ status }) => status === 'blocked') : run.checks;
  const shownNodes = isStop ? [] : page.nodes;
  const checks = shownChecks.flatMap(({ status, title, summary, findings }): readonly Line[] => [
    ...wrapHanging(` ${statusGlyphs[status]} `, `${title}: ${summary}`, columns, status),
    ...findings.flatMap((finding) =>
      findingLines(finding, finding.address && screen.nodeName(finding.address), columns),
    ),
    ...(findings.length > 0 ? [blankLine] : []),
  ]);
  const files = summarizeRun(run, 1)
    .reported.filter(([label]) => label === 'report')
    .map(formatSummaryItem);
  return [
    ...listQuestionDetails(screen, state, columns),
    withTitle('What you can do, after Esc:', keyChoiceLines(choices, columns)),
    factLines(listAllFacts(page), columns),
    withTitle('Also seen:', itemLines(page.symptoms ?? [], columns)),
    withTitle(
      'Temporary changes:',
      itemLines(
        describeTemporaryChanges(state.temporary ?? noTemporaryChanges, selectAdvise(screen.cluster())),
        columns,
      ),
    ),
    evidenceTableLines(state, evidence ? listEvidenceRows(evidence) : []),
    withTitle('Compared with the start:', itemLines(describeOtherDifferences(state), columns)),
    withTitle('The last checks:', checks),
    withTitle(
      `${formatRunHeading(state.plan)}, started ${formatClockTime(startedAt)}:`,
      itemLines([...files, ...shownNodes.map((node) => describeNode(state, node))], columns),
    ),
  ];
}

/** Everything that the run page leaves out. */
export function runDetailsContent(screen: Screen, columns: number): PageContent {
  const run = getRunProgress(screen.upgrade.run.getState());
  return {
    ...emptyContent,
    title: 'details',
    details: joinParagraphs(run ? listDetails(screen, run, columns) : []),
  };
}
