import { formatBytes } from '../../domain/bytes.ts';
import { listDecisiveDifferences } from '../../domain/compare/patience.ts';
import { joinFirst } from '../../domain/count-text.ts';
import { keyLabel } from '../../domain/custom-keys.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { describeDrainDelay, filterSlowEvictions } from '../../domain/run/choice-text.ts';
import { listAvailableChoices, runChoices } from '../../domain/run/choices.ts';
import { describeStepQuestion, describeStop, listOffers } from '../../domain/run/dialogue.ts';
import type { RunCheck } from '../../domain/run/recheck-repair.ts';
import { describeRunPhase, getRunConfirmationText } from '../../domain/run/run-text.ts';
import { getAwaitedBlockers, listDistinctRemedies } from '../../domain/run/storage-wait.ts';
import { getCurrentStep, isInFinalCheck } from '../../domain/run/transitions.ts';
import type { RunPhase, RunUserChoice } from '../../domain/run/types.ts';
import { canConfirmRow, describeRowEnd } from '../../domain/run/worker-row.ts';
import { summarizeBlockers } from '../../domain/storage/blockers.ts';
import { splitIntoChunks } from '../../state/batches.ts';
import { describeFailedStep, getOwnStep } from '../../state/run/run-summary.ts';
import type { FollowedStep } from '../../state/run/run-view.ts';
import { fitToWidth, truncate } from '../../text/width.ts';
import { formatClockTime } from '../../views/format.ts';
import type { Screen } from '../core/screen.ts';
import { getChoiceBindingName } from '../pages/run-view.ts';
import { checkSentenceLines, formatFoldedRow } from '../text/check-lines.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { statementLines } from '../text/forecast-lines.ts';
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
import { nextKeyLines } from '../text/summary.ts';
import { findRunControlBlocker } from './commands.ts';
import { comparisonLines, describeOtherNodes } from './comparison-lines.ts';
import { endedRunLines, type RunLinesInput } from './end-lines.ts';

export interface RunBodyInput extends RunLinesInput {
  /** The rows in which a question needs no scrolling. */
  readonly questionRows?: number;
  readonly now: number;
}

const maxDescribedOffers = 3;

function availableChoiceLines({ screen, run, columns, isBrief }: RunBodyInput, only?: RunUserChoice): readonly Line[] {
  if (findRunControlBlocker(screen) !== null) return [];
  const offers = listOffers(run.state, getOwnStep(run)?.reported ?? null)
    .filter(({ choice }) => choice === (only ?? choice))
    .map((one) => ({
      ...one,
      key: keyLabel(getChoiceBindingName(one.choice), String(runChoices[one.choice].keys[0])),
    }));
  // Each choice that changes something explains itself before it is confirmed.
  const brief =
    !isBrief && (hasSpaceForGaps(screen) || offers.length <= maxDescribedOffers)
      ? []
      : offers.filter((one) => !one.isRecommended);
  const described = offers
    .filter((one) => !brief.includes(one))
    .map(({ key, label, does, isRecommended }) => ({
      key,
      does: `${label}: ${does}${isRecommended ? ' Recommended.' : ''}`,
    }));
  const pairs = splitIntoChunks(brief, 2).map((pair) =>
    pair.flatMap(({ key, label }) => [
      span(` ${key} `, 'accent'),
      span(fitToWidth(label, Math.min(36, (columns >> 1) - 4))),
    ]),
  );
  return [...nextKeyLines(described, columns), ...pairs];
}

/** The details sheet has the rest. */
const getMaxStatements = ({ screen, isBrief }: RunBodyInput): number => (isBrief ? 1 : hasSpaceForGaps(screen) ? 8 : 3);

/** The path and checksum are left out because the summary and the report show them. */
function snapshotSavedLines({ run, columns }: RunLinesInput): readonly Line[] {
  const { snapshot } = run.state;
  if (!snapshot) return [];
  return wrapHanging(
    ` ${statusGlyphs.passed} `,
    `etcd snapshot saved (${formatBytes(snapshot.bytes)})`,
    columns,
    'passed',
  );
}

/** Names the nodes that are pulling their image or failed to. The line above counts the others. */
function imagePullLines({ screen, run, columns }: RunLinesInput): readonly Line[] {
  const { pulls } = screen.upgrade.survey.getState();
  const started = run.state.plan.nodes.flatMap(({ address, name, image }) => {
    const known = pulls[address];
    return known?.image === image ? { name, ...known.pull } : [];
  });
  const pulling = started.filter(({ state }) => state === 'pulling').map(({ name }) => name);
  const failed = started.flatMap((one) => (one.state === 'failed' ? `${one.name}: pull failed: ${one.message}` : []));
  const busy = pulling.length === 0 ? [] : [`pulling the image on ${joinFirst(pulling, 3)}`];
  return [
    ...bulletLines(busy, columns, statusGlyphs.reading, 'reading'),
    ...bulletLines(failed, columns, statusGlyphs.blocked, 'blocked'),
  ];
}

function checkSummaryLines(checks: readonly RunCheck[], columns: number): readonly Line[] {
  const passed = checks.filter(({ status }) => status === 'passed');
  const others = checks.filter(({ status }) => status !== 'passed' && status !== 'skipped');
  const folded = passed.length === 0 ? [] : [[span(' '), ...formatFoldedRow(passed)]];
  return [...checkSentenceLines(others, columns), ...folded];
}

function activityLines({ run, columns }: RunBodyInput): readonly Line[] {
  const { activity } = run;
  if (!activity) return wrapHanging(' … ', describeRunPhase(run.state), columns);
  const until = activity.until === null ? '' : ` (until ${formatClockTime(activity.until)} at the latest)`;
  return wrapHanging(' … ', `${activity.text}${until}`, columns);
}

const minRowsForGaps = 34;

export const hasSpaceForGaps = (screen: Screen): boolean => screen.layout().page >= minRowsForGaps;

const liveComparisonLines = ({ screen, run, now, columns }: RunBodyInput): readonly Line[] =>
  comparisonLines(run.state, now, columns, hasSpaceForGaps(screen) ? 8 : 3);

/** While the run waits for differences, its activity only repeats them. */
const activityOrComparisonLines = (input: RunBodyInput): readonly Line[] => [
  ...liveComparisonLines(input),
  ...(listDecisiveDifferences(input.run.state.comparison).length > 0 ? [] : activityLines(input)),
];

function confirmingLines(input: RunBodyInput): readonly Line[] {
  const { screen, run, columns } = input;
  const { pendingConfirmation, plan, at } = run.state;
  const name = plan.nodes[at]?.name ?? '';
  const prompt = getRunConfirmationText(run.state);
  if (!pendingConfirmation || !prompt) return [];

  // Warnings are already listed as findings, so do not repeat them as checks.
  const checks = run.checks.filter(({ status }) => status !== 'warning');
  const isFirst = run.state.nodes.every(({ starts }) => starts === 0);

  const statements = describeStepQuestion(run.state, getMaxStatements(input));
  const command = [
    toLine(` Will run on ${name}:`, 'dim'),
    ...fullCommandLines(screen.upgrade.shown(pendingConfirmation.command), columns),
  ];
  const offer = canConfirmRow(run.state) ? [toLine(' Type all to confirm the remaining workers together.')] : [];
  const rowEnd = describeRowEnd(run.state);
  const rowEndLines = (texts: readonly string[]) => texts.flatMap((text) => wrapHanging(' ', text, columns, 'bold'));
  const parts = [
    rowEndLines(rowEnd),
    comparisonLines(run.state, input.now, columns, hasSpaceForGaps(screen) ? 8 : 1),
    statementLines(statements, columns),
    command,
    [...checkSummaryLines(checks, columns), ...(isFirst ? snapshotSavedLines(input) : [])],
    [...wrapHanging(' ', prompt.scope, columns, 'dim'), ...offer],
  ];
  const whole = hasSpaceForGaps(screen) ? joinParagraphs(parts) : parts.flat();
  if (run.state.action !== 'upgrade') return whole;
  // What is fine gives way first, and then the ends of sentences. The command never does.
  const brief = [(text: string) => text, (text: string) => truncate(text, columns - 4)].map((cut) => [
    ...rowEndLines(rowEnd.map(cut)),
    ...statementLines(
      statements.map((one) => ({ ...one, text: cut(one.text) })),
      columns,
    ),
    ...command,
    ...offer,
  ]);
  return [whole, ...brief].find(({ length }) => length <= (input.questionRows ?? Infinity)) ?? whole;
}

/** Each error includes its remedy, if one is known. */
const listTalosctlErrors = (step: FollowedStep | null): readonly string[] =>
  (step?.reported.problems ?? []).map(
    ({ message, hint }) => `talosctl: ${message}${hint === null ? '' : ` (${hint})`}`,
  );

function workingLines(input: RunBodyInput): readonly Line[] {
  const { screen, run, now, columns } = input;
  const [{ state }, step] = [run, getOwnStep(run)];
  const kubernetes = getLastValue(screen.upgrade.survey.getState().cluster.kubernetes);
  const isDraining = step?.reported.steps.some(({ name, state: how }) => name === 'drain' && how === 'running');
  const late = step && isDraining ? filterSlowEvictions(step.reported.evictions, now) : [];
  const { pods, options } = describeDrainDelay(late, kubernetes?.blocked ?? [], now);
  const others = describeOtherNodes(screen.cluster(), state);
  return [
    ...(run.activity === null ? liveComparisonLines(input) : activityOrComparisonLines(input)),
    ...availableChoiceLines(input, 'skip watch'),
    ...availableChoiceLines(input, 'skip jobs'),
    ...bulletLines(listTalosctlErrors(step), columns, statusGlyphs.warning, 'warning'),
    ...(pods.length === 0 ? [] : [toLine(' The drain waits for:', 'bold')]),
    ...bulletLines(pods, columns, '▲', 'warning'),
    ...bulletLines(options, columns, '→', 'plain'),
    ...bulletLines(getCurrentStep(state)?.nodeState.observation?.lacks ?? [], columns, '· waiting:', 'plain'),
    ...bulletLines(state.pauseWanted ?? [], columns, '▲ pauses after this node:', 'warning'),
    ...(others === '' ? [] : wrapHanging(' other nodes: ', others, columns, 'dim')),
  ];
}

function failedLines(input: RunBodyInput): readonly Line[] {
  const { run, columns } = input;
  const { state } = run;
  if (!getCurrentStep(state)) return [];
  const { heading, explanation } = describeFailedStep(run, state.at);
  const choices = availableChoiceLines(input);
  return [
    ...wrapHanging(' ✖ ', heading, columns, 'blocked'),
    ...(explanation === '' ? [] : wrapHanging('   ', explanation, columns)),
    ...statementLines(describeStop(state, listTalosctlErrors(getOwnStep(run)), getMaxStatements(input)), columns),
    ...(choices.length === 0 ? [] : [blankLine, toLine(' What you can do:', 'bold'), ...choices]),
  ];
}

const continueHint = 'continue; checks again, and no node goes down before you confirm it';

function pausedLines(input: RunBodyInput): readonly Line[] {
  const { run, columns } = input;
  const choices = availableChoiceLines(input);
  return [
    ...statementLines(describeStop(run.state, [], getMaxStatements(input)), columns),
    ...(choices.length === 0 ? [] : nextKeyLines([{ key: keyLabel('pause', 'p'), does: continueHint }], columns)),
    ...choices,
    ...checkSummaryLines(
      run.checks.filter(({ status }) => status === 'blocked'),
      columns,
    ),
  ];
}

function finalCheckLines(input: RunBodyInput): readonly Line[] {
  const { run, columns } = input;
  const problems = run.state.finalProblems ?? [];
  return [
    ...wrapHanging(' … ', describeRunPhase(run.state), columns),
    ...bulletLines(problems, columns, statusGlyphs.warning, 'warning'),
    ...(problems.length === 0 ? [] : [blankLine, ...availableChoiceLines(input)]),
  ];
}

function betweenNodesLines(input: RunBodyInput): readonly Line[] {
  const { screen, run, columns } = input;
  if (isInFinalCheck(run.state)) return finalCheckLines(input);
  if (run.state.isMovingBack) return activityLines(input);
  const canOverride = findRunControlBlocker(screen) === null && listAvailableChoices(run.state).includes('override');
  const override = `${keyLabel(getChoiceBindingName('override'), 'o')} overrides the wait, at the risk of losing data.`;
  const awaited = getAwaitedBlockers(run.state);
  // A talos-tui that only watches the run reads its journal, which has no live progress.
  const summary =
    awaited.length > 0 && !run.activity
      ? wrapHanging(' … ', summarizeBlockers(awaited), columns)
      : activityLines(input);
  return [
    ...liveComparisonLines(input),
    ...summary,
    ...bulletLines(listDistinctRemedies(awaited), columns, '→', 'plain'),
    ...(canOverride ? wrapHanging(' ', override, columns, 'dim') : []),
    toLine(` ${keyLabel('pause', 'p')} pauses. Nothing starts before you confirm it.`, 'dim'),
  ];
}

export const lineBuildersByPhase: Readonly<Record<RunPhase, (input: RunBodyInput) => readonly Line[]>> = {
  preparing: (input) => [...activityLines(input), ...snapshotSavedLines(input), ...imagePullLines(input)],
  // The results of the previous preflight are hidden because they no longer apply.
  checking: (input) => [...activityOrComparisonLines(input), ...snapshotSavedLines(input)],
  confirming: confirmingLines,
  working: workingLines,
  between: betweenNodesLines,
  paused: pausedLines,
  failed: failedLines,
  ended: endedRunLines,
};
