import { describeLastSeen, describeTypicalDuration, formatDuration } from '../../domain/base/duration.ts';
import type { BlockedEviction } from '../../domain/preflight/survey.ts';
import { describeDrainDelay, filterSlowEvictions } from '../../domain/run/choices/choice-text.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { buildNodeStepRows, getStepDurationKind } from '../../domain/run/machine/node-steps.ts';
import { getCurrentStep, getTaskAt } from '../../domain/run/machine/transitions.ts';
import { describeTrialCountdown } from '../../domain/run/machine/trial.ts';
import { buildRunOverview } from '../../domain/run/overview/overview.ts';
import { describeRunPhase } from '../../domain/run/overview/run-text.ts';
import { buildRunPage, formatPageFacts } from '../../domain/run/page/page.ts';
import { describeMissingNode } from '../../domain/run/recheck/missing-node.ts';
import { formatEvidence } from '../../domain/run/verify/evidence.ts';
import { listDoneNodeDurations, toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import { prefixWithNodeName } from './progress-lines.ts';

const trialReminderIntervalMs = 30_000;

/** Describes the time left until Talos reverts an unconfirmed change. Returns null if there is no such change. */
function trialCountdownLine(view: RunView, now: number): string | null {
  const run = getRunProgress(view);
  if (run?.trialEndsAt == null) return null;
  return describeTrialCountdown(run.state, run.trialEndsAt - now);
}

/** Returns a function to call often. It periodically prints the time left until an unconfirmed change is reverted. */
export function createTrialReminder(print: (line: string) => void): (view: RunView, now: number) => void {
  let lastPrinted = '';
  return (view, now) => {
    const run = getRunProgress(view);
    const ends = run?.trialEndsAt ?? now;
    const step = `${Math.ceil((ends - now) / trialReminderIntervalMs)} ${run?.state.step?.isRevertChosen}`;
    const line = trialCountdownLine(view, now);
    if (step !== lastPrinted && line !== null) print(line);
    lastPrinted = step;
  };
}

interface RunStatusContext {
  /** The current time in ms since the epoch. */
  readonly at: number;
  /** The evictions that PodDisruptionBudgets block, according to the Kubernetes API. */
  readonly blocked: readonly BlockedEviction[];
}

function drainStatusLines(
  { step }: RunProgress,
  { at, blocked }: RunStatusContext,
  includeOptions: boolean,
): readonly string[] {
  if (!step || step.endedAt !== null) return [];
  const { pods, options } = describeDrainDelay(filterSlowEvictions(step.reported.evictions, at), blocked, at);
  return [...pods.map((pod) => `drain: ${pod}`), ...(includeOptions ? options : [])];
}

/** Describes the running step, e.g. "intel: reboot since 1 min 12 s", and when a node that is down was last seen. */
function currentStepLines(run: RunProgress, at: number): readonly string[] {
  const name = getCurrentStep(run.state)?.node.name;
  const row = buildNodeStepRows(run).find(({ state }) => state === 'running');
  if (name === undefined || !row || run.state.phase !== 'working') return [];
  const since = row.startedAt === null ? '' : ` since ${formatDuration(at - row.startedAt)}`;
  const lastPrinted = row.text === null || row.text === '' ? '' : `: ${row.text}`;
  const isAway = row.name === 'down' || row.name === 'boot' || row.name === 'reboot';
  const advice = describeMissingNode(run.state, run.milestones, at);
  return [
    `${name}: ${row.name}${since}${lastPrinted}`,
    ...(isAway
      ? [
          `${name}: ${describeLastSeen(run.milestones?.answeredAt ?? null, at, !isDownAfterTask(getTaskAt(run.state.plan, run.state.at)))}`,
        ]
      : []),
    ...(advice === null ? [] : [`${name}: ${advice}`]),
  ];
}

function currentActivityLines({ activity }: RunProgress, at: number): readonly string[] {
  return activity ? [`${activity.text}, since ${formatDuration(at - activity.since)}`] : [];
}

/** Returns a short progress report, or no lines if nothing is in progress. */
export function heartbeatLinesForRun(view: RunView, context: RunStatusContext): readonly string[] {
  const run = getRunProgress(view);
  if (view.kind === 'looking') return ['still looking for an unfinished upgrade'];
  if (!run || ['paused', 'failed', 'confirming', 'ended'].includes(run.state.phase)) return [];
  const lines = [
    ...currentStepLines(run, context.at),
    ...currentActivityLines(run, context.at),
    ...drainStatusLines(run, context, false),
  ];
  return lines.length > 0 ? lines : [describeRunPhase(run.state)];
}

/** These lines are printed when the user presses Enter on an empty line. */
export function fullRunStatusLines(view: RunView, context: RunStatusContext): readonly string[] {
  if (view.kind === 'looking') return ['looking for an unfinished upgrade'];
  const run = getRunProgress(view);
  if (!run) return 'text' in view ? [view.text] : [];
  const { state, step, problem } = run;
  const { progress, row, stop, nodes, evidence } = buildRunOverview(toRunFacts(run), context.at);
  const page = buildRunPage({ ...toRunFacts(run), trialEndsAt: null }, context.at);
  const isWorking = state.phase === 'working';
  const trial = trialCountdownLine(view, context.at);
  const lastPrinted = isWorking && step?.endedAt === null ? step.output.at(-1) : undefined;
  return [
    ...(view.kind === 'theirs' ? [view.text] : []),
    ...(trial === null ? [] : [trial]),
    ...(progress.length > 0 ? [[...progress, ...(row ? [row] : [])].join('; ')] : []),
    ...(stop ? [stop.headline.text, ...stop.causes] : [page.answer.text]),
    ...nodes.map(({ node, status }) => prefixWithNodeName(node.name, status)),
    ...formatEvidence(evidence, state.plan.step),
    ...formatPageFacts(page, ['failing', 'waiting', 'down', 'restarts', 'risk']),
    ...(isWorking
      ? [`per node: ${describeTypicalDuration(listDoneNodeDurations(run), getStepDurationKind(state))}`]
      : []),
    ...currentStepLines(run, context.at),
    ...currentActivityLines(run, context.at),
    ...drainStatusLines(run, context, true),
    ...(lastPrinted === undefined ? [] : [`last output of talosctl: ${lastPrinted}`]),
    ...(problem === null ? [] : [`the run cannot continue: ${problem}`]),
  ];
}
