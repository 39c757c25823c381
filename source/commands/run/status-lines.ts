import { describeTypicalDuration } from '../../domain/base/duration.ts';
import type { FactLabel } from '../../domain/base/frame.ts';
import { describeStepQuestion } from '../../domain/run/machine/dialogue.ts';
import { getStepDurationKind } from '../../domain/run/machine/node-steps.ts';
import { describeTrialCountdown } from '../../domain/run/machine/trial.ts';
import { formatFacts, listAllFacts } from '../../domain/run/page/page.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import { formatEvidence, listEvidenceRows } from '../../domain/run/verify/evidence.ts';
import { listDoneNodeDurations } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import { factLinesWithLabels, type PageReader, runningStepLines } from './page-lines.ts';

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

/** Returns the page while the run goes on by itself, and null while it waits for the user. */
export function readBusyPage(view: RunView, readPage: PageReader): RunPageData | null {
  const run = getRunProgress(view);
  return run && !['paused', 'failed', 'confirming', 'ended'].includes(run.state.phase) ? readPage(run) : null;
}

const heartbeatLabels: readonly FactLabel[] = ['waiting', 'now', 'what to do'];

/**
 * Returns a short progress report, or no lines if nothing is in progress.
 * @param page - the result of `readBusyPage`
 */
export function heartbeatLinesForRun(view: RunView, at: number, page: RunPageData | null): readonly string[] {
  if (view.kind === 'looking') return ['still looking for an unfinished upgrade'];
  if (!page) return [];
  return [page.answer.text, ...runningStepLines(page, at), ...factLinesWithLabels(page, heartbeatLabels)];
}

/** What the screen has in its details. */
function detailLines(run: RunProgress, { symptoms = [] }: RunPageData): readonly string[] {
  const { state, step } = run;
  const evidence = run.evidence ? listEvidenceRows(run.evidence) : [];
  const isWorking = state.phase === 'working';
  const lastPrinted = isWorking && step?.endedAt === null ? step.output.at(-1) : undefined;
  return [
    ...symptoms.map((text) => `also seen: ${text}`),
    ...formatEvidence(evidence, state.plan.step),
    ...(isWorking
      ? [`per node: ${describeTypicalDuration(listDoneNodeDurations(run), getStepDurationKind(state))}`]
      : []),
    ...(lastPrinted === undefined ? [] : [`last output of talosctl: ${lastPrinted}`]),
  ];
}

/** These lines are printed when the user presses Enter on an empty line. */
export function fullRunStatusLines(view: RunView, at: number, readPage: PageReader): readonly string[] {
  if (view.kind === 'looking') return ['looking for an unfinished upgrade'];
  const run = getRunProgress(view);
  if (!run) return 'text' in view ? [view.text] : [];
  const page = readPage(run);
  const { text, aside } = page.answer;
  const trial = trialCountdownLine(view, at);
  // A question has its risks and effects in full here, instead of the page's selection.
  const question = run.state.phase === 'confirming' ? describeStepQuestion(run.state) : [];
  const facts = listAllFacts(page).filter(({ label }) => !question.some((item) => item.label === label));
  return [
    ...(view.kind === 'theirs' ? [view.text] : []),
    ...(trial === null ? [] : [trial]),
    aside ? `${text} (${aside})` : text,
    ...page.nodes.map(({ node, status }) => `${node.name}: ${status}`),
    ...runningStepLines(page, at),
    ...formatFacts(facts),
    ...question.map((item) => `${item.label}: ${item.text}`),
    ...detailLines(run, page),
  ];
}
