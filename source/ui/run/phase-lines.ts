import { formatBytes } from '../../domain/bytes.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { listAvailableChoices } from '../../domain/run/choices.ts';
import type { RunCheck } from '../../domain/run/recheck-power.ts';
import { getAwaitedBlockers, listDistinctRemedies } from '../../domain/run/storage-wait.ts';
import { getCurrentStep, isInFinalCheck } from '../../domain/run/turn.ts';
import type { RunPhase } from '../../domain/run/types.ts';
import {
  describeDrainDelay,
  describeRunChoice,
  describeRunPhase,
  describeStepCondition,
  filterSlowEvictions,
  getRunConfirmationText,
} from '../../domain/run/words.ts';
import { summarizeStorageBlockers } from '../../domain/storage/obstacles.ts';
import { formatShortList } from '../../domain/words.ts';
import type { FollowedStep, RunProgress } from '../../state/run/run-view.ts';
import { clockTime } from '../../views/words.ts';
import type { Screen } from '../core/screen.ts';
import { choiceKeys, choiceName } from '../pages/run-view.ts';
import { formatChecks, formatFoldedRow } from '../text/check-lines.ts';
import { exactCommandLines } from '../text/commands.ts';
import { blank, hanging, type Line, paragraphs, type Span, span, statusGlyphs, toLine } from '../text/lines.ts';
import { nextKeyLines } from '../text/summary.ts';
import { findRunControlBlocker } from './commands.ts';
import { endedRunLines } from './end-lines.ts';

export interface BodyInput {
  readonly screen: Screen;
  readonly run: RunProgress;
  readonly now: number;
  readonly columns: number;
}

export const items = (texts: readonly string[], columns: number, sign: string, tone: Span['tone']): readonly Line[] =>
  texts.flatMap((text) => hanging(` ${sign} `, text, columns, tone));

/** Lists each available choice with its key, name and effect. */
function choiceLines({ screen, run, columns }: BodyInput): readonly Line[] {
  if (findRunControlBlocker(screen) !== null) return [];
  const { state, step } = run;
  const told = step?.ticket === state.step?.ticket ? (step?.told ?? null) : null;
  const choices = listAvailableChoices(state).map((choice) => {
    const { label, does } = describeRunChoice(choice, state, told);
    return { key: actionKeyLabel(choiceName(choice), choiceKeys[choice]), does: `${label}: ${does}` };
  });
  return nextKeyLines(choices, columns);
}

interface Input {
  readonly screen: Screen;
  readonly run: RunProgress;
  readonly columns: number;
}

/** The path and checksum are left out because the summary and the report show them. */
function snapshotLines({ run, columns }: Input): readonly Line[] {
  const { snapshot } = run.state;
  if (!snapshot) return [];
  return hanging(` ${statusGlyphs.passed} `, `etcd snapshot saved (${formatBytes(snapshot.bytes)})`, columns, 'passed');
}

/** Names the nodes that are pulling their image or failed to. The line above counts the others. */
function pullLines({ screen, run, columns }: Input): readonly Line[] {
  const { pulls } = screen.upgrade.survey.getState();
  const begun = run.state.plan.nodes.flatMap(({ address, name, image }) => {
    const known = pulls[address];
    return known?.image === image ? { name, ...known.pull } : [];
  });
  const pulling = begun.filter(({ state }) => state === 'pulling').map(({ name }) => name);
  const failed = begun.flatMap((one) => (one.state === 'failed' ? `${one.name}: pull failed: ${one.message}` : []));
  const busy = pulling.length === 0 ? [] : [`pulling the image on ${formatShortList(pulling, 3)}`];
  return [
    ...items(busy, columns, statusGlyphs.reading, 'reading'),
    ...items(failed, columns, statusGlyphs.blocked, 'blocked'),
  ];
}

/** Counts the checks that passed, and lists the others by name. */
function checkLines(checks: readonly RunCheck[], columns: number): readonly Line[] {
  const passed = checks.filter(({ status }) => status === 'passed');
  const others = checks.filter(({ status }) => status !== 'passed' && status !== 'skipped');
  const folded = passed.length === 0 ? [] : [[span(' '), ...formatFoldedRow(passed)]];
  return [...formatChecks(others, columns), ...folded];
}

function activityLines({ run, columns }: BodyInput): readonly Line[] {
  const { activity } = run;
  if (!activity) return hanging(' … ', describeRunPhase(run.state), columns);
  const until = activity.until === null ? '' : ` (until ${clockTime(activity.until)} at the latest)`;
  return hanging(' … ', `${activity.words}${until}`, columns);
}

const minRowsForGaps = 34;

/** A tall page has blank lines between its parts. */
export const hasRoomForGaps = (screen: Screen): boolean => screen.layout().page >= minRowsForGaps;

function confirming(input: BodyInput): readonly Line[] {
  const { screen, run, columns } = input;
  const { asked, plan, at } = run.state;
  const name = plan.nodes[at]?.name ?? '';
  const prompt = getRunConfirmationText(run.state);
  if (!asked || !prompt) return [];
  const while_ = asked.meanwhile.length === 0 ? [] : [`While it is down: ${asked.meanwhile.join('; ')}`];
  // Warnings are already listed as findings, so do not repeat them as checks.
  const checks = run.checks.filter(({ status }) => status !== 'warning');
  const isFirst = run.state.nodes.every(({ starts }) => starts === 0);
  const effects = [
    ...items(asked.warnings, columns, statusGlyphs.warning, 'warning'),
    ...items(asked.does, columns, '·', 'plain'),
    ...while_.flatMap((text) => hanging(' ', text, columns)),
  ];
  const parts = [
    effects,
    [toLine(` Will run on ${name}:`, 'dim'), ...exactCommandLines(screen.upgrade.shown(asked.command), columns)],
    [...checkLines(checks, columns), ...(isFirst ? snapshotLines(input) : [])],
    hanging(' ', prompt.why, columns, 'dim'),
  ];
  return hasRoomForGaps(screen) ? paragraphs(parts) : parts.flat();
}

/** Each error includes its remedy, if one is known. */
const listTalosctlErrors = (step: FollowedStep | null): readonly string[] =>
  (step?.told.problems ?? []).map(({ message, hint }) => `talosctl: ${message}${hint === null ? '' : ` (${hint})`}`);

function working(input: BodyInput): readonly Line[] {
  const { screen, run, now, columns } = input;
  const { state, step } = run;
  const kubernetes = getLastValue(screen.upgrade.survey.getState().cluster.kubernetes);
  const isCurrent = step !== null && step.ticket === state.step?.ticket;
  const isDraining = isCurrent && step.told.steps.some(({ name, state: how }) => name === 'drain' && how === 'running');
  const late = isDraining ? filterSlowEvictions(step.told.evictions, now) : [];
  const { pods, options } = describeDrainDelay(late, kubernetes?.blocked ?? [], now);
  return [
    ...(run.activity === null ? [] : activityLines(input)),
    ...items(listTalosctlErrors(isCurrent ? step : null), columns, statusGlyphs.warning, 'warning'),
    ...(pods.length === 0 ? [] : [toLine(' The drain waits for:', 'bold')]),
    ...items(pods, columns, '▲', 'warning'),
    ...items(options, columns, '→', 'plain'),
    ...items(getCurrentStep(state)?.own.seen?.lacks ?? [], columns, '· waiting:', 'plain'),
    ...items(state.pauseWanted ?? [], columns, '▲ pauses after this node:', 'warning'),
  ];
}

function failed(input: BodyInput): readonly Line[] {
  const { run, columns } = input;
  const { state, step } = run;
  const turn = getCurrentStep(state);
  if (!turn) return [];
  const ended = step?.ticket === state.step?.ticket ? step : null;
  const isReportedDone = ended?.told.isPostCheckPassed === true;
  const { heading, explanation } = describeStepCondition(state, state.at, isReportedDone);
  const choices = choiceLines(input);
  return [
    ...hanging(' ✖ ', heading, columns, 'blocked'),
    ...(explanation === '' ? [] : hanging('   ', explanation, columns)),
    // The run's own reasons come first, because talosctl's errors may only be a consequence.
    ...items(state.reasons, columns, '✖', 'blocked'),
    ...items(turn.own.reasons, columns, '·', 'plain'),
    ...items(listTalosctlErrors(ended), columns, '·', 'plain'),
    ...(choices.length === 0 ? [] : [blank, toLine(' What you can do:', 'bold'), ...choices]),
  ];
}

const goesOn = 'continue; checks again, and no node goes down before you confirm it';

function paused(input: BodyInput): readonly Line[] {
  const { run, columns } = input;
  const choices = choiceLines(input);
  return [
    ...items(run.state.reasons, columns, '▲', 'warning'),
    ...(choices.length === 0 ? [] : nextKeyLines([{ key: actionKeyLabel('pause', 'p'), does: goesOn }], columns)),
    ...choices,
    ...checkLines(
      run.checks.filter(({ status }) => status === 'blocked'),
      columns,
    ),
  ];
}

function finalCheck(input: BodyInput): readonly Line[] {
  const { run, columns } = input;
  const problems = run.activity ? [run.activity.words] : (run.state.finalProblems ?? []);
  return [
    ...hanging(' … ', describeRunPhase(run.state), columns),
    ...items(problems, columns, statusGlyphs.warning, 'warning'),
    ...(problems.length === 0 ? [] : [blank, ...choiceLines(input)]),
  ];
}

function between(input: BodyInput): readonly Line[] {
  const { screen, run, columns } = input;
  if (isInFinalCheck(run.state)) return finalCheck(input);
  const canOverride = findRunControlBlocker(screen) === null && listAvailableChoices(run.state).includes('override');
  const override = `${actionKeyLabel(choiceName('override'), choiceKeys.override)} overrides the wait, at the risk of losing data.`;
  const awaited = getAwaitedBlockers(run.state);
  // A talos-tui that only watches the run reads its journal, which has no live progress.
  const summary =
    awaited.length > 0 && !run.activity
      ? hanging(' … ', summarizeStorageBlockers(awaited), columns)
      : activityLines(input);
  return [
    ...summary,
    ...items(listDistinctRemedies(awaited), columns, '→', 'plain'),
    ...(canOverride ? hanging(' ', override, columns, 'dim') : []),
    toLine(` ${actionKeyLabel('pause', 'p')} pauses. Nothing starts before you confirm it.`, 'dim'),
  ];
}

export const phaseLines: Readonly<Record<RunPhase, (input: BodyInput) => readonly Line[]>> = {
  preparing: (input) => [...activityLines(input), ...snapshotLines(input), ...pullLines(input)],
  // The results of the previous preflight are hidden because they no longer apply.
  checking: (input) => [...activityLines(input), ...snapshotLines(input)],
  confirming,
  working,
  between,
  paused,
  failed,
  ended: endedRunLines,
};
