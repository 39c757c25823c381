import { secondMs } from '../../base/duration.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { infoByAction, isDownAfterTask } from '../kinds.ts';
import { isBeforeReboot } from '../machine/installation.ts';
import { buildNodeStepRows, getStepDurationKind, type StepRow } from '../machine/node-steps.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { PageStep, RunPageInput } from './types.ts';

/** Rough times for a small machine with few pods. They are no timeouts. */
const usualSeconds: Readonly<Record<PageStep['name'], number | null>> = {
  'move pods': 60,
  install: 60,
  'leave etcd': 15,
  wipe: 50,
  reboot: 90,
  'shut down': null,
  start: 60,
  verify: 90,
};

/** When its image changes, a real API server is down for about 50 s, and must then keep serving for 30 s. */
const usualImageSwapMs = 90_000;
const lateFactor = 2;

type TimedStep = Omit<PageStep, 'usualMs' | 'isLate'>;

/** Says to which of the user's steps each of talosctl's belongs. */
function mapStepNames(
  rows: readonly StepRow[],
  { task, nodeState }: CurrentStep,
): Record<StepRow['name'], PageStep['name']> {
  const reboot = isDownAfterTask(task) ? 'shut down' : 'reboot';
  const main = (['install', 'wipe'] as const).find((name) => rows.some((row) => row.name === name)) ?? reboot;
  return {
    pull: 'install',
    install: 'install',
    // After the run's own drain, talosctl's has little left to do.
    drain: nodeState.before?.isDrainedFirst ? main : 'move pods',
    leave: 'leave etcd',
    stop: main,
    wipe: 'wipe',
    reboot,
    down: reboot,
    boot: 'start',
    services: 'start',
    uncordon: 'start',
    verify: 'verify',
  };
}

function joinRows(name: PageStep['name'], rows: readonly StepRow[], isFurthest: boolean): TimedStep {
  const has = (state: StepRow['state']): boolean => rows.some((row) => row.state === state);
  // A finished pull says nothing about an installer whose end nobody has seen.
  const isEndUnseen = name === 'install' && isFurthest && rows.at(-1)?.state === 'not seen';
  const settled = has('done') && !isEndUnseen ? 'done' : 'not seen';
  const worst = (['running', 'failed', 'waiting'] as const).find(has) ?? settled;
  const isBetweenRows = isFurthest && worst === 'waiting' && has('done');
  return {
    name,
    state: isBetweenRows ? 'running' : worst,
    text: rows.findLast(({ state }) => state === worst)?.text ?? null,
    startedAt: rows.find(({ startedAt }) => startedAt !== null)?.startedAt ?? null,
    endedAt: rows.findLast(({ endedAt }) => endedAt !== null)?.endedAt ?? null,
  };
}

function listTimedSteps(
  { state, step = null, milestones = null, turns, podMove }: RunPageInput,
  turn: CurrentStep,
): readonly TimedStep[] {
  const rows = buildNodeStepRows({ state, step, milestones });
  const names = mapStepNames(rows, turn);
  const furthest = rows.find((row) => row.state === 'running') ?? rows.findLast((row) => row.state !== 'waiting');
  // An older Talos drains between the pull and the installation, so a step stands where its last row does.
  const steps = [...Map.groupBy(rows.toReversed(), (row) => names[row.name])].reverse().map(([name, own]) =>
    joinRows(
      name,
      own.toReversed(),
      own.some((row) => row === furthest),
    ),
  );
  const startedAt = turns[state.at]?.retriedAt ?? turns[state.at]?.startedAt ?? null;
  if (!infoByAction[state.action].takesDown)
    return steps.map((timedStep) =>
      timedStep.name === 'verify' && timedStep.state === 'waiting'
        ? { ...timedStep, state: 'running', startedAt }
        : timedStep,
    );
  if (!turn.nodeState.before?.isDrainedFirst) return steps;
  const move = podMove?.ticket === state.step?.ticket ? podMove : undefined;
  const isMoving = state.step?.isStarted === false && (!state.step.install || move?.endedAt === null);
  // The last evictions and checks belong to the reboot.
  const isLastDrain = !isMoving && isBeforeReboot(state.step) && state.step?.install?.installed === 'yes';
  const readyAt = Math.max(steps[0]?.endedAt ?? 0, move?.endedAt ?? 0);
  const withLastDrain = (timedStep: TimedStep): TimedStep =>
    isLastDrain && timedStep.name === 'reboot'
      ? { ...timedStep, state: 'running', startedAt: readyAt || null }
      : timedStep;
  return [
    {
      name: 'move pods',
      state: isMoving ? 'running' : 'done',
      text: null,
      startedAt,
      endedAt: move ? move.endedAt : (steps[0]?.startedAt ?? null),
    },
    ...steps.map(withLastDrain),
  ];
}

/**
 * A node may pass its verification while an earlier step still runs, for example if it has rebooted by itself. Only the
 * installation really runs beside an earlier step.
 */
function withLaterStepsWaiting(steps: readonly TimedStep[], hasInstallBegun: boolean): readonly TimedStep[] {
  const running = steps.findIndex(({ state }) => state === 'running');
  return steps.map((step, index) =>
    running >= 0 && index > running && !(step.name === 'install' && hasInstallBegun)
      ? { ...step, state: 'waiting' }
      : step,
  );
}

function getUsualMs({ name }: TimedStep, { state, turns, podWatchMs = 0 }: RunPageInput): number | null {
  const kind = getStepDurationKind(state);
  if (kind !== 'reboot') return kind === 'image' ? usualImageSwapMs : null;
  const seconds = usualSeconds[name];
  if (seconds === null || (name === 'move pods' && state.isAwaitingJobs)) return null;
  const watchMs = state.podWatch === 'running' ? podWatchMs : (turns[state.at]?.watchMs ?? 0);
  return seconds * secondMs + (name === 'move pods' ? watchMs : 0);
}

/** A resumed run has missed the beginning of the step. */
const getFirstSight = ({ name, state }: TimedStep, { step, milestones }: RunPageInput): number | null =>
  state === 'running' ? (name === 'start' && milestones?.bootedAt) || (step?.startedAt ?? null) : null;

/** The few steps that a user follows while a node is in progress. */
export function listPageSteps(input: RunPageInput, now: number): readonly PageStep[] {
  const turn = getCurrentStep(input.state);
  if (!turn || input.state.phase !== 'working') return [];
  const steps = withLaterStepsWaiting(listTimedSteps(input, turn), Boolean(input.state.step?.install));
  return steps.map((step, index, all) => {
    const usualMs = getUsualMs(step, input);
    // Verifying begins with the boot, but is not waited for until the node has started.
    const startedAt =
      (step.name === 'verify' && all[index - 1]?.endedAt) || (step.startedAt ?? getFirstSight(step, input));
    const isLate = step.state === 'running' && now - (startedAt ?? now) > lateFactor * (usualMs ?? Infinity);
    return { ...step, startedAt, usualMs, isLate };
  });
}
