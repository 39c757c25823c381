import { describeLastSeen, describeTypicalDuration } from '../../domain/base/duration.ts';
import { listDecisiveDifferences } from '../../domain/judge/findings.ts';
import { infoByAction, isDownAfterTask } from '../../domain/run/kinds.ts';
import { buildNodeStepRows, getStepDurationKind, type StepRow } from '../../domain/run/machine/node-steps.ts';
import { getTaskAt, isAwaitingStorage } from '../../domain/run/machine/transitions.ts';
import { isRunDrainingNode } from '../../domain/run/recheck/leftovers.ts';
import { describeMissingNode } from '../../domain/run/recheck/missing-node.ts';
import type { RunState } from '../../domain/run/types.ts';
import { listDoneNodeDurations } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import { type Line, wrapHanging } from '../text/lines.ts';
import { foldedPhaseLine, isPhaseSlow, type ProgressPhase, progressLines } from '../text/progress.ts';
import { hasSpaceForGaps, type RunBodyInput } from './run-body.ts';

/** These are rough times for a small machine with few pods. They only scale the bars and are not timeouts. */
const typicalSecondsByStep: Readonly<Record<StepRow['name'], number>> = {
  pull: 10,
  install: 30,
  drain: 60,
  leave: 10,
  stop: 30,
  wipe: 20,
  reboot: 30,
  down: 60,
  boot: 30,
  services: 30,
  uncordon: 10,
  verify: 60,
};

/** When its image changes, a real API server is down for about 50 s, and must then keep serving for 30 s. */
const typicalImageSwapMs = 90_000;

/** Converts a step to a progress phase, without talosctl's text (its log has that). Typical durations assume a reboot. */
function toProgressPhase(row: StepRow, { state, turns }: RunProgress): ProgressPhase {
  const kind = getStepDurationKind(state);
  // Without a reboot, the verification is the only step to wait for.
  if (row.name === 'verify' && row.state === 'waiting' && state.phase === 'working' && kind !== 'reboot') {
    const startedAt = turns[state.at]?.startedAt ?? null;
    return { ...row, text: null, state: 'running', startedAt, usualMs: kind === 'image' ? typicalImageSwapMs : null };
  }
  const staysDown = row.name === 'down' && isDownAfterTask(getTaskAt(state.plan, state.at));
  const isTimed = infoByAction[state.action].takesDown && !staysDown;
  return { ...row, text: null, usualMs: isTimed ? typicalSecondsByStep[row.name] * 1000 : null };
}

/** A slow drain does not count, because it waits for pods. */
export function isNodeLate(run: RunProgress, now: number): boolean {
  if (run.state.phase !== 'working') return false;
  return (
    describeMissingNode(run.state, run.milestones, now) !== null ||
    buildNodeStepRows(run).some((row) => row.name !== 'drain' && isPhaseSlow(toProgressPhase(row, run), now))
  );
}

function nameCurrentWait(state: RunState): string | null {
  if (isAwaitingStorage(state)) return 'storage';
  if (state.phase !== 'working' || state.step?.isStarted !== false) return null;
  if (state.isAwaitingJobs) return 'jobs';
  if (state.podWatch === 'running') return 'watch';
  return isRunDrainingNode(state) && state.step.install?.end !== null ? 'move pods' : null;
}

/** The run's own waits come before talosctl's phases. */
function listWaitPhases({ state, activity, turns }: RunProgress): readonly ProgressPhase[] {
  const name = nameCurrentWait(state);
  if (name === null) return [];
  const startedAt = activity?.until
    ? activity.since
    : (turns[state.at]?.startedAt ?? turns[state.at - 1]?.endedAt ?? null);
  const usualMs = activity?.until ? activity.until - activity.since : typicalSecondsByStep.drain * 1000;
  return [{ name, state: 'running', text: null, startedAt, endedAt: null, usualMs }];
}

/** Returns e.g. "last seen 20 s ago · the last node took 2 min 41 s". */
function describeWaitTime(run: RunProgress, now: number): string {
  const { state, milestones } = run;
  const observation = state.nodes[state.at]?.observation ?? null;
  const isDown = observation !== null && !observation.answers;
  const isBackSoon = !isDownAfterTask(getTaskAt(state.plan, state.at));
  const done = listDoneNodeDurations(run);
  const kind = getStepDurationKind(state);
  return [
    ...(isDown && milestones ? [describeLastSeen(milestones.answeredAt, now, isBackSoon && done.length === 0)] : []),
    // The typical duration is left out if the "last seen" text or the progress bar of a new image already shows it.
    ...(done.length === 0 && ((isDown && milestones) || !isBackSoon || kind === 'image')
      ? []
      : [`${done.length === 0 && kind === 'reboot' ? 'in all, ' : ''}${describeTypicalDuration(done, kind)}`]),
  ].join(' · ');
}

/**
 * Returns the details shown below the row of the node in progress.
 * @param space - the number of lines that they should fit in
 */
export function nodeProgressLines({ screen, run, now, columns }: RunBodyInput, space: number): readonly Line[] {
  const { state, step, milestones } = run;
  if (state.phase !== 'working') return progressLines(listWaitPhases(run), now, columns, 1);
  const rows = buildNodeStepRows({ state, step, milestones });
  const phases = [...listWaitPhases(run), ...rows.map((row) => toProgressPhase(row, run))];
  const { reasons = [], observation } = state.nodes[state.at] ?? {};
  const isInComparison =
    listDecisiveDifferences(state.comparison).length > 0 &&
    reasons.length <= (observation?.workloads?.problems.length ?? 0);
  const verify = rows.find(({ name, state: how }) => name === 'verify' && how !== 'done');
  // While a node boots on time, it is normal that nothing works yet.
  const missing = verify && (verify.state !== 'waiting' || isNodeLate(run, now)) ? verify.text : null;
  const away = describeWaitTime(run, now);
  const advice = describeMissingNode(state, milestones, now);
  const notes = [
    ...(missing === null || isInComparison ? [] : wrapHanging('   ', `not yet: ${missing}`, columns, 'warning')),
    ...(away === '' ? [] : wrapHanging('   ', away, columns, 'dim')),
    ...(advice === null ? [] : wrapHanging('   ', advice, columns, 'warning')),
  ];
  const hasBars = hasSpaceForGaps(screen) && phases.length <= space - notes.length;
  return [
    ...(hasBars ? progressLines(phases, now, columns, phases.length) : [foldedPhaseLine(phases, now, columns)]),
    ...notes,
  ];
}
