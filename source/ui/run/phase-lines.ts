import { formatClockTime } from '../../domain/base/clock-time.ts';
import { joinFirst } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { listDecisiveDifferences } from '../../domain/judge/findings.ts';
import { describeDrainDelay, filterSlowEvictions } from '../../domain/run/choices/choice-text.ts';
import { getAwaitedBlockers, listDistinctRemedies } from '../../domain/run/drain/storage-wait.ts';
import { getCurrentStep, isInFinalCheck } from '../../domain/run/machine/transitions.ts';
import { describeRunPhase } from '../../domain/run/overview/run-text.ts';
import { listTalosctlErrors } from '../../domain/run/stop/classify.ts';
import { listReasonTexts } from '../../domain/run/stop/reasons.ts';
import type { OfferedChoice, RunPhase } from '../../domain/run/types.ts';
import { isMovingBack } from '../../domain/run/undo/undo-state.ts';
import { summarizeBlockers } from '../../domain/storage/blockers.ts';
import { getOwnStep } from '../../state/run/run-summary.ts';
import { statusGlyphs } from '../../views/check-text.ts';
import { blankLine, bulletLines, type Line, toLine, wrapHanging } from '../text/lines.ts';
import { comparisonLines, describeOtherNodes, evidenceLines } from './comparison-lines.ts';
import { endedRunLines } from './end-lines.ts';
import { layoutQuestion, snapshotSavedLines } from './question-lines.ts';
import { hasSpaceForGaps, type RunBodyInput } from './run-body.ts';
import { offerLines, stopLines } from './stop-lines.ts';

const choiceLines = ({ screen, overview, columns }: RunBodyInput, choices: readonly OfferedChoice[]): readonly Line[] =>
  offerLines(
    screen,
    overview.offers.filter(({ choice }) => choices.includes(choice)),
    columns,
    // Its text would repeat the blockers above it, and its confirmation shows that text.
    ({ choice }) => choice !== 'override',
  );

/** Names the nodes that are pulling their image or failed to. The line above counts the others. */
function imagePullLines({ screen, run, columns }: RunBodyInput): readonly Line[] {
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

function activityLines({ run, columns }: RunBodyInput): readonly Line[] {
  const { activity } = run;
  if (!activity) return wrapHanging(' … ', describeRunPhase(run.state), columns);
  const until = activity.until === null ? '' : ` (until ${formatClockTime(activity.until)} at the latest)`;
  return wrapHanging(' … ', `${activity.text}${until}`, columns);
}

const liveComparisonLines = ({ screen, run, now, columns }: RunBodyInput): readonly Line[] =>
  comparisonLines(run.state, now, columns, hasSpaceForGaps(screen) ? 8 : 3);

/** While the run waits for differences, its activity only repeats them. */
const activityOrComparisonLines = (input: RunBodyInput): readonly Line[] => [
  ...liveComparisonLines(input),
  ...(listDecisiveDifferences(input.run.state.comparison).length > 0 ? [] : activityLines(input)),
];

function workingLines(input: RunBodyInput): readonly Line[] {
  const { screen, run, now, columns } = input;
  const { state } = run;
  const step = getOwnStep(run);
  const kubernetes = getLastValue(screen.upgrade.survey.getState().cluster.kubernetes);
  const isDraining = step?.reported.steps.some(({ name, state: how }) => name === 'drain' && how === 'running');
  const late = step && isDraining ? filterSlowEvictions(step.reported.evictions, now) : [];
  const { pods, options } = describeDrainDelay(late, kubernetes?.blocked ?? [], now);
  const isHeld = input.overview.nodes.some(({ mark }) => mark === 'doubtful');
  const others = isHeld ? '' : describeOtherNodes(screen.cluster(), state);
  const held =
    isHeld && state.step?.isStarted === false
      ? [`${getCurrentStep(state)?.node.name} stays up until these pods are ready. If they are not, the run stops.`]
      : [];
  return [
    ...bulletLines(held, columns, statusGlyphs.warning, 'warning'),
    ...(run.activity === null ? liveComparisonLines(input) : activityOrComparisonLines(input)),
    ...choiceLines(input, ['skip watch', 'skip jobs']),
    ...bulletLines(listTalosctlErrors(step?.reported.problems), columns, statusGlyphs.warning, 'warning'),
    ...(pods.length === 0 ? [] : [toLine(' The drain waits for:', 'bold')]),
    ...bulletLines(pods, columns, '▲', 'warning'),
    ...bulletLines(options, columns, '→', 'plain'),
    ...bulletLines(getCurrentStep(state)?.nodeState.observation?.lacks ?? [], columns, '· waiting:', 'plain'),
    ...bulletLines(listReasonTexts(state.pauseWanted ?? []), columns, '▲ pauses after this node:', 'warning'),
    ...(others === '' ? [] : wrapHanging(' other nodes: ', others, columns, 'dim')),
    ...evidenceLines(input),
  ];
}

function finalCheckLines(input: RunBodyInput): readonly Line[] {
  const { run, columns } = input;
  const problems = run.state.finalProblems ?? [];
  return [
    ...wrapHanging(' … ', describeRunPhase(run.state), columns),
    ...bulletLines(problems, columns, statusGlyphs.warning, 'warning'),
    ...(problems.length === 0 ? [] : [blankLine, ...choiceLines(input, ['stop waiting', 'abort'])]),
  ];
}

function betweenNodesLines(input: RunBodyInput): readonly Line[] {
  const { run, columns } = input;
  if (isInFinalCheck(run.state)) return finalCheckLines(input);
  if (isMovingBack(run.state)) return activityLines(input);
  const awaited = getAwaitedBlockers(run.state);
  const next = getCurrentStep(run.state)?.node.name;
  // A talos-tui that only watches the run reads its journal, which has no live progress.
  const blockers = awaited.length > 0 ? wrapHanging(' … ', summarizeBlockers(awaited), columns) : [];
  const isAsked = !input.overview.row && !run.state.row;
  return [
    ...liveComparisonLines(input),
    ...(run.activity ? activityLines(input) : blockers),
    ...bulletLines(listDistinctRemedies(awaited), columns, '→', 'plain'),
    ...(isAsked ? [toLine(` Nothing happens to ${next} until you confirm.`, 'dim')] : []),
    ...choiceLines(input, ['override']),
    ...evidenceLines(input),
  ];
}

export const lineBuildersByPhase: Readonly<Record<RunPhase, (input: RunBodyInput) => readonly Line[]>> = {
  preparing: (input) => [...activityLines(input), ...snapshotSavedLines(input), ...imagePullLines(input)],
  // The results of the previous preflight are hidden because they no longer apply.
  checking: (input) => [
    ...activityOrComparisonLines(input),
    ...choiceLines(input, ['take over']),
    ...(input.run.evidence ? evidenceLines(input) : snapshotSavedLines(input)),
  ],
  confirming: (input) => layoutQuestion(input).lines,
  working: workingLines,
  between: betweenNodesLines,
  paused: stopLines,
  failed: stopLines,
  ended: endedRunLines,
};
