import { secondMs } from '../../base/duration.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { infoByAction, stepDefinitionByKind } from '../kinds.ts';
import type { RunState, StepAttempt } from '../types.ts';
import { hasRebooted, isSuccessfulExit } from '../verify/health.ts';
import {
  getCallTraits,
  getProgressStepNames,
  type ProgressState,
  type ProgressStep,
  type ProgressStepName,
  type ReportedProgress,
} from './progress.ts';
import { getCurrentStep, getKubeUpgrade } from './transitions.ts';

/** talos-tui adds the `verify` step because talosctl's report alone is not enough. */
type StepRowName = ProgressStepName | 'verify';

export type StepRow = Omit<ProgressStep, 'name'> & { readonly name: StepRowName };

/** Each time is in ms since the epoch, or null if the node has not reached that point yet. */
export interface NodeMilestoneTimes {
  readonly address: string;
  /** When the node was first observed to be down after the step started. */
  readonly downAt: number | null;
  /** When the node first responded after booting. */
  readonly bootedAt: number | null;
  /** When the node first reached the stage `running` after booting. */
  readonly runningAt: number | null;
  /** When the node's verdict became final. */
  readonly verifiedAt: number | null;
}

interface StepRowContext {
  readonly turn: CurrentStep;
  readonly step: StepAttempt;
  readonly reported: ReportedProgress | null;
  readonly milestones: NodeMilestoneTimes | null;
}

/** The node's progress as observed by talos-tui rather than reported by talosctl. */
interface ObservedProgress {
  readonly isDown: boolean;
  readonly isBooted: boolean;
  readonly isRunning: boolean;
  readonly areServicesUp: boolean;
  readonly isUncordoned: boolean;
}

/** Whether the node may be rebooting by now. Any earlier, a silent node suggests a network problem. */
function isDowntimeExpected({ step, reported }: StepRowContext): boolean {
  if (step.withheldReboot) return false;
  if (reported === null || step.end !== null) return true;
  const hasStarted = (name: ProgressStepName) =>
    reported.steps.some((progressStep) => progressStep.name === name && progressStep.state !== 'waiting');
  return hasStarted('reboot') || (reported.generation === 'legacy' && hasStarted('install'));
}

function getObservedProgress(watched: StepRowContext): ObservedProgress {
  const { milestones, turn, reported } = watched;
  const { before, observation: now } = turn.nodeState;
  const isBootReported = reported?.steps.some(({ name, state }) => name === 'boot' && state === 'done') ?? false;
  const isBooted =
    (milestones?.bootedAt ?? null) !== null || (before !== null && now !== null && hasRebooted(before, now) === true);
  const isAway = (milestones?.downAt ?? null) !== null && now?.answers !== true;
  const isRunning = isBooted && ((milestones?.runningAt ?? null) !== null || now?.stage === 'running');
  const isBack = isBooted || isBootReported;
  return {
    isDown: isAway && !isBooted && isDowntimeExpected(watched),
    isBooted,
    isRunning,
    areServicesUp: isRunning && now?.servicesDown?.length === 0,
    isUncordoned: isBack && now?.answers === true && now.cordoned === false,
  };
}

type ObservedRowState = Extract<ProgressState, 'running' | 'done'>;

const toObservedRowState = (isDone: boolean, isOn: boolean): ObservedRowState | null => {
  if (isDone) return 'done';
  return isOn ? 'running' : null;
};

/** Returns null if the observations say nothing about this row. */
function getObservedRowState(name: StepRowName, watch: ObservedProgress): ObservedRowState | null {
  const { isDown, isBooted, isRunning, areServicesUp, isUncordoned } = watch;
  if (name === 'down') return toObservedRowState(isBooted, isDown);
  if (name === 'boot') return toObservedRowState(isRunning, isBooted);
  if (name === 'services') return toObservedRowState(areServicesUp, isRunning);
  return name === 'uncordon' ? toObservedRowState(areServicesUp && isUncordoned, false) : null;
}

function getObservedRowTimes(
  name: StepRowName,
  seen: NodeMilestoneTimes | null,
): Pick<StepRow, 'startedAt' | 'endedAt'> {
  const { downAt = null, bootedAt = null, runningAt = null } = seen ?? {};
  if (name === 'down') return { startedAt: downAt, endedAt: bootedAt };
  // If one observation saw both, the duration is unknown.
  if (name === 'boot') return { startedAt: bootedAt === runningAt ? null : bootedAt, endedAt: runningAt };
  return { startedAt: name === 'services' ? runningAt : null, endedAt: null };
}

/** A row that talosctl reports as done is kept. For any other row, the observed state overrides talosctl's report. */
function mergeObservedState(row: StepRow, watch: ObservedProgress, seen: NodeMilestoneTimes | null): StepRow {
  const own = getObservedRowState(row.name, watch);
  if (own === null || row.state === 'done' || row.state === own) return row;
  const { startedAt, endedAt } = getObservedRowTimes(row.name, seen);
  const isDone = own === 'done';
  return {
    ...row,
    state: own,
    text: isDone ? null : row.text,
    startedAt: row.startedAt ?? startedAt,
    endedAt: isDone ? endedAt : null,
  };
}

/** These steps must be over once the node goes down or comes back. A reboot proves nothing about the other steps. */
const rowsEndedByBoot: readonly StepRowName[] = ['stop', 'reboot', 'down'];

/** A step that the node has already passed cannot still be running. */
function markRowPassed(row: StepRow, seen: NodeMilestoneTimes | null): StepRow {
  const endedAt = row.endedAt ?? seen?.downAt ?? seen?.bootedAt ?? null;
  if (row.state === 'waiting') return { ...row, state: 'not seen' };
  const isCutOff = row.state === 'not seen' && row.startedAt !== null;
  const hasEnded = rowsEndedByBoot.includes(row.name) && (row.state === 'running' || isCutOff);
  if (hasEnded) return { ...row, state: 'done', endedAt: seen?.downAt ?? endedAt };
  return row.state === 'running' ? { ...row, state: 'not seen', endedAt } : row;
}

function buildVerifyRow(
  row: StepRow,
  { turn, step, milestones, reported }: StepRowContext,
  watch: ObservedProgress,
): StepRow {
  const { condition, state, reasons } = turn.nodeState;
  const times = { startedAt: milestones?.bootedAt ?? null, endedAt: milestones?.verifiedAt ?? null };
  const isAsExpected =
    condition === stepDefinitionByKind[turn.task.kind].wanted ||
    (step.action === 'rollback' && condition === 'rolled back');
  if (isAsExpected) return { ...row, ...times, state: 'done' };
  const text = reasons.length > 0 ? reasons.join('; ') : null;
  const isPastServices = reported?.steps.some(({ name, state: how }) => name === 'services' && how === 'done') ?? false;
  // A machine that stays down can still be verified, because the other etcd members report whether it has left.
  const isWipeWatched = condition === 'on its way' && step.action === 'reset' && step.isSequenceDone;
  const isAwayForGood = (condition === 'not well' || isWipeWatched) && turn.nodeState.observation?.answers === false;
  if (!watch.isBooted && !isPastServices && !isAwayForGood) return row;
  if (state !== 'working') return { ...row, ...times, state: 'failed', text };
  return { ...row, startedAt: times.startedAt, text };
}

/** A node that was never drained is never uncordoned. */
function isNeverDrained({ reported }: StepRowContext, { isBooted }: ObservedProgress): boolean {
  const drain = reported?.steps.find(({ name }) => name === 'drain');
  return isBooted && drain !== undefined && ['waiting', 'not seen'].includes(drain.state) && !drain.startedAt;
}

function withObservedProgress(all: readonly StepRow[], watched: StepRowContext): readonly StepRow[] {
  const watch = getObservedProgress(watched);
  const isSkipped = ({ name, state }: StepRow): boolean =>
    name === 'uncordon' && state === 'waiting' && isNeverDrained(watched, watch);
  const rows = all.filter((row) => !isSkipped(row));
  const { milestones } = watched;
  const furthestIndex = rows.findLastIndex(
    ({ name }) => name !== 'uncordon' && getObservedRowState(name, watch) !== null,
  );
  return rows.map((row, index) => {
    if (row.name === 'verify') return buildVerifyRow(row, watched, watch);
    const own = mergeObservedState(row, watch, milestones);
    return index < furthestIndex ? markRowPassed(own, milestones) : own;
  });
}

/** talosctl does not time the run's own drain. A boot that seems to take no time was first seen when it was over. */
function withoutFalseDuration(row: StepRow, { nodeState }: CurrentStep): StepRow {
  const { name, state, startedAt, endedAt } = row;
  if (state !== 'done' || startedAt === null || endedAt === null) return row;
  const isOwnDrain = name === 'drain' && nodeState.before?.isDrainedFirst === true;
  return isOwnDrain || (name === 'boot' && endedAt - startedAt < secondMs) ? { ...row, startedAt: null } : row;
}

/** Talos finishes an installation without talosctl, so the node knows better how it went. */
function withObservedInstall(row: StepRow, { nodeState: { condition, observation } }: CurrentStep): StepRow {
  if (row.name !== 'install' || row.state === 'done') return row;
  const untimed = { ...row, text: null, startedAt: null, endedAt: null };
  if (condition === 'installed, not rebooted') return { ...untimed, state: 'done' };
  if (row.state !== 'failed' && row.state !== 'not seen') return row;
  if (observation?.isInstalling) return { ...row, text: null, state: 'running' };
  return condition === 'perhaps installed' ? { ...untimed, state: 'not seen' } : row;
}

/** talosctl's last event comes before the wipe, so only the verdict can say that it is done. */
function withUnprovenWipe(row: StepRow, { nodeState: { condition, before } }: CurrentStep): StepRow {
  if (row.name !== 'wipe' || row.state !== 'done' || !before?.wipeMarks || condition === 'reset') return row;
  return { ...row, state: 'not seen', startedAt: null, endedAt: null };
}

interface StepActivity {
  readonly isAtWork: boolean;
  readonly step: StepAttempt;
}

/** These steps follow automatically once the node is back, so the first one still waiting is shown as running. */
const rowsAfterBoot: readonly StepRowName[] = ['boot', 'services', 'uncordon', 'verify'];

const markRunningRowNotSeen = (row: StepRow): StepRow =>
  row.state === 'running' ? { ...row, state: 'not seen' } : row;

/** `talosctl rollback` exits immediately, and the node reboots afterwards. */
function isRollbackRebooting({ name, state }: StepRow, { action, end }: StepAttempt): boolean {
  return action === 'rollback' && isSuccessfulExit(end) && name === 'reboot' && state !== 'done';
}

/** Returns -1 if no row is running. */
function findRunningRowIndex(rows: readonly StepRow[], step: StepAttempt): number {
  const running = rows.findIndex(({ state }) => state === 'running');
  if (running >= 0) return running;
  const rollback = rows.findIndex((row) => isRollbackRebooting(row, step));
  const isRebootSeen = rows.some(({ name, state }) => name === 'down' && state !== 'waiting');
  if (rollback >= 0 && !isRebootSeen) return rollback;
  const isBack = rows.some(({ name, state }) => name === 'down' && state === 'done');
  const next = rows.findIndex(({ state }) => state === 'waiting');
  return isBack && rowsAfterBoot.includes(rows[next]?.name ?? 'pull') ? next : -1;
}

/** Marks at most one row as running while the node is in progress, and none afterwards. */
function withSingleRunningRow(rows: readonly StepRow[], { isAtWork, step }: StepActivity): readonly StepRow[] {
  if (!isAtWork) return rows.map(markRunningRowNotSeen);
  const at = findRunningRowIndex(rows, step);
  return rows.map((row, index) => {
    if (index !== at) return row.state === 'running' ? { ...row, state: 'waiting' } : row;
    const startedAt = row.startedAt ?? rows[index - 1]?.endedAt ?? null;
    return { ...row, state: 'running', startedAt, endedAt: null };
  });
}

interface NodeStepsInput {
  readonly state: RunState;
  /** The progress of the last talosctl process that was followed. */
  readonly step: { readonly ticket: number; readonly reported: ReportedProgress } | null;
  readonly milestones: NodeMilestoneTimes | null;
}

/** Returns the steps that talosctl is expected to report, for use before it has printed any. */
const getExpectedStepNames = (step: StepAttempt): readonly ProgressStepName[] =>
  getProgressStepNames(getCallTraits(step));

const createWaitingRow = (name: StepRow['name']): StepRow => ({
  name,
  state: 'waiting',
  text: null,
  startedAt: null,
  endedAt: null,
});

function buildReportedRows(
  { node, nodeState }: CurrentStep,
  step: StepAttempt,
  reported: ReportedProgress | null,
): readonly StepRow[] {
  const all: readonly StepRow[] = reported?.steps ?? getExpectedStepNames(step).map(createWaitingRow);
  // The command is the same for all nodes, but a worker has no etcd to leave.
  const rows = all.filter(({ name }) => name !== 'leave' || node.role !== 'worker');
  const names = rows.map(({ name }) => name);
  // An old Talos drains and uncordons itself without reporting the uncordon, so that row is added here.
  const isUncordonOwn =
    step.action === 'upgrade' &&
    names.includes('drain') &&
    !names.includes('uncordon') &&
    nodeState.before?.cordoned === false;
  return [...rows, ...(isUncordonOwn ? [createWaitingRow('uncordon')] : []), createWaitingRow('verify')];
}

/**
 * Combines talosctl's report with the observations of the current node. At most one row is running, and none once the
 * step is over. The list is empty if nothing was started on the node.
 */
export function buildNodeStepRows({ state, step: followed, milestones }: NodeStepsInput): readonly StepRow[] {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!turn || !step || turn.nodeState.starts === 0) return [];
  const reported = followed?.ticket === step.ticket ? followed.reported : null;
  const seen = milestones?.address === turn.node.address ? milestones : null;
  const watched = withObservedProgress(buildReportedRows(turn, step, reported), {
    turn,
    step,
    reported,
    milestones: seen,
  });
  const rows = watched.map((row) => withoutFalseDuration(withUnprovenWipe(withObservedInstall(row, turn), turn), turn));
  return withSingleRunningRow(rows, { isAtWork: turn.nodeState.state === 'working', step });
}

/** Classifies the current step by what determines its typical duration. */
export function getStepDurationKind({ action, plan }: RunState): 'reboot' | 'image' | 'setting' {
  if (infoByAction[action].takesDown) return 'reboot';
  return getKubeUpgrade(plan.task) === null ? 'setting' : 'image';
}
