import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { getAwaitedBlockers, listDistinctRemedies } from '../../domain/run/drain/storage-wait.ts';
import type { CurrentStep } from '../../domain/run/kinds/kind.ts';
import { formatRunTitle, getRunUnit } from '../../domain/run/kinds.ts';
import {
  getCurrentStep,
  hasRunSucceeded,
  isInFinalCheck,
  isRunComplete,
  isStopped,
} from '../../domain/run/machine/transitions.ts';
import { describeRunPhase, describeVerification } from '../../domain/run/overview/run-text.ts';
import { formatStopPage, listAllFacts } from '../../domain/run/page/page.ts';
import { listPageSteps } from '../../domain/run/page/steps.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import { describeDowngradeOption, describeNextUpgradeStep } from '../../domain/run/report/report.ts';
import { isAwaitingDiagnosis, isSameStop } from '../../domain/run/stop/diagnosis.ts';
import type { RunState, TalosctlExit } from '../../domain/run/types.ts';
import { isMovingBack } from '../../domain/run/undo/undo-state.ts';
import { describeComparison } from '../../domain/run/verify/comparison.ts';
import { formatEvidence, listEvidenceRows } from '../../domain/run/verify/evidence.ts';
import { formatSummaryItem, getRecordedPage, summarizeRun, toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import { describeStepChanges, factLinesWithLabels, maxPrintedItems, type PageReader } from './page-lines.ts';

/** Lists the current node's progress and the errors that talosctl printed. */
function stepProgressLines(before: RunProgress | null, now: RunProgress, at: number): readonly string[] {
  const turn = getCurrentStep(now.state);
  if (!turn) return [];
  const isSameStep = before !== null && before.state.step?.ticket === now.state.step?.ticket;
  const facts = toRunFacts(now);
  // An error of talosctl has a line of its own.
  const steps = listPageSteps(facts, at).map((step) =>
    step.state === 'failed' && facts.reported?.problems.length ? { ...step, text: '' } : step,
  );
  const changes = describeStepChanges(isSameStep ? listPageSteps(toRunFacts(before), at) : [], steps);
  return [...changes.map((text) => `${turn.node.name}: ${text}`), ...talosctlErrorLines(before, now)];
}

function talosctlErrorLines(before: RunProgress | null, { step, state }: RunProgress): readonly string[] {
  if (!step) return [];
  const known = before?.step?.ticket === step.ticket ? before.step.reported.problems.length : 0;
  const name = state.plan.nodes.find(({ address }) => address === step.address)?.name ?? step.address;
  return step.reported.problems
    .slice(known)
    .flatMap(({ message, hint }) => [
      `${name}: talosctl says: ${message}`,
      ...(hint === null ? [] : [`what to do: ${hint}`]),
    ]);
}

/** A progress line lists at most this many reasons. Pressing Enter shows the rest. */
const maxReasonsPerLine = 3;

const isChanged = (before: unknown, now: unknown): boolean => JSON.stringify(before) !== JSON.stringify(now);

function viewKindChangeLines(before: RunView, now: RunView): readonly string[] {
  if (now.kind === before.kind) return [];
  if (now.kind === 'looking') return ['looking for an unfinished upgrade'];
  return 'text' in now ? [now.text] : [];
}

function headerLinesForRun({ state, journal, meanwhile }: RunProgress): readonly string[] {
  const { nodes } = state.plan;
  return [
    `${formatRunTitle(state.plan)}, ${pluralize(nodes.length, getRunUnit(nodes))}`,
    `journal: ${journal}`,
    ...(meanwhile.length === 0 ? [] : ['while you were away:', ...meanwhile]),
  ];
}

function describeProcessEnd(end: TalosctlExit): string {
  if (end.isStopped) return 'exited because talos-tui stopped it';
  return end.kind === 'code' ? `exited with code ${end.code}` : 'is gone; result unknown';
}

/** Reports that talosctl has exited, without claiming success or failure, because its exit code is unreliable. */
function talosctlExitLines(before: RunState | null, { step, plan, at }: RunState): readonly string[] {
  const old = before?.step;
  if (!step?.end || (old?.ticket === step.ticket && old.end !== null)) return [];
  return [`${plan.nodes[at]?.name ?? 'the node'}: talosctl ${describeProcessEnd(step.end)}`];
}

const getNodeStatus = (run: RunProgress, index: number): string =>
  getRecordedPage(run).nodes.find(({ at }) => at === index)?.status ?? '';

/** The versions are shown only if they differ, as in a Talos upgrade. */
function describeDoneStep(run: RunProgress, index: number, { nodeState }: CurrentStep): string {
  const { startedAt = null, endedAt = null } = run.turns[index] ?? {};
  const took = startedAt === null || endedAt === null ? '' : ` after ${formatDuration(endedAt - startedAt)}`;
  const { from, to } = nodeState.direction;
  return (from === to ? getNodeStatus(run, index) : `from ${from} to ${to}`) + took;
}

function nodeVerdictLines(run: RunProgress, index: number): readonly string[] {
  const step = getCurrentStep({ ...run.state, at: index });
  if (!step) return [];
  const { node, nodeState } = step;
  if (nodeState.state === 'skipped') return [`${node.name}: ${getNodeStatus(run, index)}`];
  if (nodeState.state !== 'done') return [];
  const compared = describeComparison(nodeState.observation?.workloads?.comparison, node.name);
  const texts = [describeDoneStep(run, index, step), describeVerification(step), ...compared];
  return texts
    .filter((text) => text !== null)
    .map((text) => `${node.name}: ${text.replaceAll(' → ', ' to ').replaceAll(' · ', '; ')}`);
}

function nodeChangeLines(before: RunState | null, run: RunProgress): readonly string[] {
  const { plan, nodes } = run.state;
  return plan.nodes.flatMap((node, index) => {
    const old = before?.nodes[index];
    const own = nodes[index];
    if (!own) return [];
    if (old?.state !== own.state) return nodeVerdictLines(run, index);
    const isWaiting = own.state === 'working' && own.reasons.length > 0 && isChanged(old?.reasons, own.reasons);
    return isWaiting ? [`${node.name}: waiting: ${joinFirst(own.reasons, maxReasonsPerLine)}`] : [];
  });
}

function stopLines(run: RunProgress, { isUnattended, readPage }: Audience): readonly string[] {
  const page = readPage(run, { endsAtStop: isUnattended });
  const lines = formatStopPage(page, maxPrintedItems);
  return page.outlook === undefined ? lines : [...lines, page.outlook];
}

/** What is down comes and goes, and is no reason to print a whole stop again. */
function getStopContent(run: RunProgress) {
  const page = getRecordedPage(run);
  return [page.answer, page.outlook, listAllFacts(page).filter(({ label }) => label !== 'down')];
}

/** Printed after each node, and when a row begins. */
function overviewLines(before: RunProgress | null, run: RunProgress): readonly string[] {
  const { progress, row } = getRecordedPage(run);
  const evidence = run.evidence ? listEvidenceRows(run.evidence) : [];
  const countDone = ({ state }: RunProgress): number => state.nodes.filter((node) => node.state === 'done').length;
  const hasAdvanced = before !== null && countDone(run) > countDone(before);
  const hasRowBegun = row !== null && before !== null && getRecordedPage(before).row === null;
  if (progress.length === 0 || !(hasAdvanced || hasRowBegun)) return [];
  return [
    ...(hasAdvanced ? formatEvidence(evidence, run.state.plan.step) : []),
    [...progress, ...(row ? [row] : [])].join('; '),
  ];
}

interface Audience {
  /** Only the talos-tui that owns a run diagnoses its stops. */
  readonly isOwn: boolean;
  /** No user is asked, so no line says that the run is waiting for an answer. */
  readonly isUnattended: boolean;
  readonly readPage: PageReader;
}

function stopChangeLines(last: RunProgress | null, run: RunProgress, audience: Audience) {
  const isHeldBack = ({ state }: RunProgress): boolean => audience.isOwn && isAwaitingDiagnosis(state);
  if (isHeldBack(run)) return last && isSameStop(last.state, run.state) ? [] : ['checking what can be done next'];
  const wasShown = last?.state.phase === run.state.phase && !isHeldBack(last);
  return wasShown && !isChanged(getStopContent(last), getStopContent(run)) ? [] : stopLines(run, audience);
}

function phaseChangeLines(last: RunProgress | null, run: RunProgress, audience: Audience): readonly string[] {
  const { state } = run;
  const before = last?.state;
  if (isStopped(state)) return stopChangeLines(last, run, audience);
  const statusFields = ({ phase, at, reasons, pauseWanted, action, isGatePassed }: RunState) => [
    isGatePassed,
    phase,
    at,
    reasons,
    pauseWanted,
    action,
  ];
  if (before && !isChanged(statusFields(before), statusFields(state))) return [];
  const turn = getCurrentStep(state);
  if (state.phase === 'ended' || !turn) return endedRunLines(run, audience.readPage(run));
  if (audience.isUnattended && state.phase === 'confirming') return [];
  const text = describeRunPhase(state);
  if (isInFinalCheck(state) || isMovingBack(state)) return [text];
  const { length } = state.plan.nodes;
  const position = length === 1 ? '' : `${getRunUnit(state.plan.nodes)} ${state.at + 1} of ${length}: `;
  return [position + text];
}

/** Printed once the report has been written. It ends with how to go back, and the next step of the upgrade path. */
function closingLines(run: RunProgress): readonly string[] {
  const { damage, reported } = summarizeRun(run, 6);
  const next = isRunComplete(run.state) && describeNextUpgradeStep(run.state);
  return [
    ...damage,
    ...reported.map(formatSummaryItem),
    ...describeDowngradeOption(run.state),
    ...(next ? [next] : []),
  ];
}

function endedRunLines(run: RunProgress, page: RunPageData): readonly string[] {
  const { outcome, known } = summarizeRun(run, 0);
  const heading = `the run ${hasRunSucceeded(run.state) ? 'is' : 'has'} ${outcome}`;
  const closing = run.report === null ? [] : closingLines(run);
  return [heading, ...known.map(formatSummaryItem), ...factLinesWithLabels(page, ['down', 'risk']), ...closing];
}

function newReportLines(before: RunProgress | null, run: RunProgress): readonly string[] {
  const isNew = before?.state.phase === 'ended' && before.report === null && run.report !== null;
  return run.state.phase === 'ended' && isNew ? closingLines(run) : [];
}

function newEtcdSnapshotLines(before: RunState | null, { snapshot }: RunState): readonly string[] {
  if (!snapshot || !isChanged(before?.snapshot, snapshot)) return [];
  const { path, bytes, sha256 } = snapshot;
  return [`etcd snapshot: ${path}`, `etcd snapshot: ${bytes} bytes, SHA-256 ${sha256}`];
}

function newActivityLines(before: RunProgress | null, { activity }: RunProgress, at: number): readonly string[] {
  if (!activity || before?.activity?.text === activity.text) return [];
  const { text, until } = activity;
  return [until === null || until <= at ? text : `${text}, for ${formatDuration(until - at)} at most`];
}

function newRemedyLines(before: RunState | null, now: RunState): readonly string[] {
  const printed = before ? listDistinctRemedies(getAwaitedBlockers(before)) : [];
  return listDistinctRemedies(getAwaitedBlockers(now)).flatMap((remedy) =>
    printed.includes(remedy) ? [] : [`what to do: ${remedy}`],
  );
}

const podWatchLines = (before: RunState | null, { podWatch, phase }: RunState): readonly string[] =>
  podWatch === 'running' && phase === 'working' && before?.podWatch !== 'running'
    ? ['to skip the watch of the moved pods, type "skip watch"']
    : [];

const jobWaitLines = (before: RunState | null, { isAwaitingJobs }: RunState): readonly string[] =>
  isAwaitingJobs && !before?.isAwaitingJobs ? ['to stop waiting for the Jobs, type "skip jobs"'] : [];

function progressChangeLines(
  before: RunProgress | null,
  now: RunProgress,
  at: number,
  audience: Audience,
): readonly string[] {
  const old = before?.state ?? null;
  return [
    ...(before === null ? headerLinesForRun(now) : []),
    ...(before !== null && isChanged(before.meanwhile, now.meanwhile) ? now.meanwhile : []),
    ...newEtcdSnapshotLines(old, now.state),
    ...newActivityLines(before, now, at),
    ...(audience.isUnattended ? [] : [...podWatchLines(old, now.state), ...jobWaitLines(old, now.state)]),
    ...newRemedyLines(old, now.state),
    ...stepProgressLines(before, now, at),
    ...talosctlExitLines(old, now.state),
    ...nodeChangeLines(old, now),
    ...overviewLines(before, now),
    ...phaseChangeLines(before, now, audience),
    ...newReportLines(before, now),
    ...(now.problem === null || now.problem === before?.problem ? [] : [`the run cannot continue: ${now.problem}`]),
  ];
}

/**
 * Returns one line for each change between two views of the run.
 * @param at - the current time in ms since the epoch
 */
export function describeRunChanges(
  before: RunView,
  now: RunView,
  at: number,
  isUnattended: boolean,
  readPage: PageReader,
): readonly string[] {
  const run = getRunProgress(now);
  const isOwn = now.kind === 'ours';
  return [
    ...viewKindChangeLines(before, now),
    ...(run
      ? progressChangeLines(getRunProgress(before), run, at, { isOwn, readPage, isUnattended: isUnattended && isOwn })
      : []),
  ];
}
