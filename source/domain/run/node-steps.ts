import { hasRebooted, isCodeZero } from './health.ts';
import type { Turn } from './kinds/kind.ts';
import { actions, kinds } from './kinds.ts';
import {
  getCommandTraits,
  getProgressStepNames,
  type ProgressState,
  type ProgressStep,
  type ReportedProgress,
  type StepName,
} from './progress.ts';
import { getCurrentStep, upgradeIn } from './turn.ts';
import type { RunState, Step } from './types.ts';

/** talos-tui adds the `verify` step because talosctl's report alone is not enough. */
type RowName = StepName | 'verify';

/** This is one row in a node's progress list. */
export type StepRow = Omit<ProgressStep, 'name'> & { readonly name: RowName };

/** Each time is in ms since the epoch, or null if the node has not reached that point yet. */
export interface NodeMilestoneTimes {
  readonly address: string;
  /** This is when the node was first observed to be down after the step started. */
  readonly downAt: number | null;
  /** This is when the node first responded after booting. */
  readonly bootedAt: number | null;
  /** This is when the node first reached the stage `running` after booting. */
  readonly runningAt: number | null;
  /** This is when the node's verdict became final. */
  readonly verifiedAt: number | null;
}

interface Watched {
  readonly turn: Turn;
  readonly step: Step;
  readonly told: ReportedProgress | null;
  readonly seen: NodeMilestoneTimes | null;
}

/** This is the node's progress as observed by talos-tui rather than reported by talosctl. */
interface OwnWatch {
  readonly isDown: boolean;
  readonly isBooted: boolean;
  readonly isRunning: boolean;
  readonly areServicesUp: boolean;
  readonly isUncordoned: boolean;
}

/** Before this point, a silent node suggests a network problem rather than a reboot. */
function mayGoDown({ step, told: reported }: Watched): boolean {
  if (reported === null || step.end !== null) return true;
  const hasBegun = (name: StepName) => reported.steps.some((one) => one.name === name && one.state !== 'waiting');
  return hasBegun('reboot') || (reported.generation === 'legacy' && hasBegun('install'));
}

function getObservedProgress(watched: Watched): OwnWatch {
  const { seen, turn, told: reported } = watched;
  const { before, seen: now } = turn.own;
  const isBootReported = reported?.steps.some(({ name, state }) => name === 'boot' && state === 'done') ?? false;
  const isBooted =
    (seen?.bootedAt ?? null) !== null || (before !== null && now !== null && hasRebooted(before, now) === true);
  const isAway = (seen?.downAt ?? null) !== null && now?.answers !== true;
  const isRunning = isBooted && ((seen?.runningAt ?? null) !== null || now?.stage === 'running');
  const isBack = isBooted || isBootReported;
  return {
    isDown: isAway && !isBooted && mayGoDown(watched),
    isBooted,
    isRunning,
    areServicesUp: isRunning && now?.servicesDown?.length === 0,
    isUncordoned: isBack && now?.answers === true && now.cordoned === false,
  };
}

type OwnState = Extract<ProgressState, 'running' | 'done'>;

const stateFrom = (isDone: boolean, isOn: boolean): OwnState | null => {
  if (isDone) return 'done';
  return isOn ? 'running' : null;
};

/** Returns null if the observations say nothing about this row. */
function ownState(name: RowName, watch: OwnWatch): OwnState | null {
  const { isDown, isBooted, isRunning, areServicesUp, isUncordoned } = watch;
  if (name === 'down') return stateFrom(isBooted, isDown);
  if (name === 'boot') return stateFrom(isRunning, isBooted);
  if (name === 'services') return stateFrom(areServicesUp, isRunning);
  return name === 'uncordon' ? stateFrom(areServicesUp && isUncordoned, false) : null;
}

function ownTimes(name: RowName, seen: NodeMilestoneTimes | null): Pick<StepRow, 'startedAt' | 'endedAt'> {
  const { downAt = null, bootedAt = null, runningAt = null } = seen ?? {};
  if (name === 'down') return { startedAt: downAt, endedAt: bootedAt };
  if (name === 'boot') return { startedAt: bootedAt, endedAt: runningAt };
  return { startedAt: name === 'services' ? runningAt : null, endedAt: null };
}

/** A row that talosctl reports as done is kept. For other rows, the node itself is the better source. */
function overlaid(row: StepRow, watch: OwnWatch, seen: NodeMilestoneTimes | null): StepRow {
  const own = ownState(row.name, watch);
  if (own === null || row.state === 'done' || row.state === own) return row;
  const { startedAt, endedAt } = ownTimes(row.name, seen);
  const isDone = own === 'done';
  return {
    ...row,
    state: own,
    words: isDone ? null : row.words,
    startedAt: row.startedAt ?? startedAt,
    endedAt: isDone ? endedAt : null,
  };
}

/** These steps are over once the node goes down or comes back. That cannot be inferred for the others. */
const endedByBoot: readonly RowName[] = ['stop', 'reboot', 'down'];

/** A step that the node has already passed cannot still be running. */
function passed(row: StepRow, seen: NodeMilestoneTimes | null): StepRow {
  const endedAt = row.endedAt ?? seen?.downAt ?? seen?.bootedAt ?? null;
  if (row.state === 'waiting') return { ...row, state: 'not seen' };
  const isCutOff = row.state === 'not seen' && row.startedAt !== null;
  const hasEnded = endedByBoot.includes(row.name) && (row.state === 'running' || isCutOff);
  if (hasEnded) return { ...row, state: 'done', endedAt: seen?.downAt ?? endedAt };
  return row.state === 'running' ? { ...row, state: 'not seen', endedAt } : row;
}

function verifyRow(row: StepRow, { turn, step, seen, told: reported }: Watched, watch: OwnWatch): StepRow {
  const { condition, state, reasons } = turn.own;
  const times = { startedAt: seen?.bootedAt ?? null, endedAt: seen?.verifiedAt ?? null };
  const isAsWanted =
    condition === kinds[turn.task.kind].wanted || (step.action === 'rollback' && condition === 'rolled back');
  if (isAsWanted) return { ...row, ...times, state: 'done' };
  const words = reasons.length > 0 ? reasons.join('; ') : null;
  const isPastServices = reported?.steps.some(({ name, state: how }) => name === 'services' && how === 'done') ?? false;
  // For a machine that stays down, other members still report whether its etcd member left.
  const isAwayForGood = condition === 'not well' && turn.own.seen?.answers === false;
  if (!watch.isBooted && !isPastServices && !isAwayForGood) return row;
  if (state !== 'working') return { ...row, ...times, state: 'failed', words };
  return { ...row, startedAt: times.startedAt, words };
}

/** A node that was never drained is never uncordoned. */
function isNeverDrained({ told: reported }: Watched, { isBooted }: OwnWatch): boolean {
  const drain = reported?.steps.find(({ name }) => name === 'drain');
  return isBooted && drain !== undefined && ['waiting', 'not seen'].includes(drain.state) && !drain.startedAt;
}

function withOwnWatch(all: readonly StepRow[], watched: Watched): readonly StepRow[] {
  const watch = getObservedProgress(watched);
  const isSkipped = ({ name, state }: StepRow): boolean =>
    name === 'uncordon' && state === 'waiting' && isNeverDrained(watched, watch);
  const rows = all.filter((row) => !isSkipped(row));
  const { seen } = watched;
  const far = rows.findLastIndex(({ name }) => name !== 'uncordon' && ownState(name, watch) !== null);
  return rows.map((row, index) => {
    if (row.name === 'verify') return verifyRow(row, watched, watch);
    const own = overlaid(row, watch, seen);
    return index < far ? passed(own, seen) : own;
  });
}

interface Work {
  readonly isAtWork: boolean;
  readonly step: Step;
}

/** These steps follow automatically once the node is back, so the next one counts as running. */
const followsBoot: readonly RowName[] = ['boot', 'services', 'uncordon', 'verify'];

const ended = (row: StepRow): StepRow => (row.state === 'running' ? { ...row, state: 'not seen' } : row);

/** `talosctl rollback` exits immediately, and the node reboots afterwards. */
function isRollbackOn({ name, state }: StepRow, { action, end }: Step): boolean {
  return action === 'rollback' && isCodeZero(end) && name === 'reboot' && state !== 'done';
}

/** Returns -1 if no row is running. */
function runningIndex(rows: readonly StepRow[], step: Step): number {
  const running = rows.findIndex(({ state }) => state === 'running');
  if (running >= 0) return running;
  const rollback = rows.findIndex((row) => isRollbackOn(row, step));
  const isRebootSeen = rows.some(({ name, state }) => name === 'down' && state !== 'waiting');
  if (rollback >= 0 && !isRebootSeen) return rollback;
  const isBack = rows.some(({ name, state }) => name === 'down' && state === 'done');
  const next = rows.findIndex(({ state }) => state === 'waiting');
  return isBack && followsBoot.includes(rows[next]?.name ?? 'pull') ? next : -1;
}

/** While the node is in progress, only the first row that talosctl or the node shows as running stays running. */
function oneRunning(rows: readonly StepRow[], { isAtWork, step }: Work): readonly StepRow[] {
  if (!isAtWork) return rows.map(ended);
  const at = runningIndex(rows, step);
  return rows.map((row, index) => {
    if (index !== at) return row.state === 'running' ? { ...row, state: 'waiting' } : row;
    const startedAt = row.startedAt ?? rows[index - 1]?.endedAt ?? null;
    return { ...row, state: 'running', startedAt, endedAt: null };
  });
}

interface NodeStepsInput {
  readonly state: RunState;
  /** This is the progress of the last talosctl process that was followed. */
  readonly step: { readonly ticket: number; readonly told: ReportedProgress } | null;
  readonly milestones: NodeMilestoneTimes | null;
}

/** Returns the steps that talosctl is expected to report, for use before it has printed any. */
const getExpectedStepNames = ({ action, command: { command } }: Step): readonly StepName[] =>
  getProgressStepNames(getCommandTraits(action, command));

const waiting = (name: StepRow['name']): StepRow => ({
  name,
  state: 'waiting',
  words: null,
  startedAt: null,
  endedAt: null,
});

function buildReportedRows({ node, own }: Turn, step: Step, reported: ReportedProgress | null): readonly StepRow[] {
  const all: readonly StepRow[] = reported?.steps ?? getExpectedStepNames(step).map(waiting);
  // The command is the same for all nodes, but a worker has no etcd to leave.
  const rows = all.filter(({ name }) => name !== 'leave' || node.role !== 'worker');
  const names = rows.map(({ name }) => name);
  // An old Talos drains and uncordons itself without reporting the uncordon, so that row is added here.
  const isUncordonOwn =
    step.action === 'upgrade' &&
    names.includes('drain') &&
    !names.includes('uncordon') &&
    own.before?.cordoned === false;
  return [...rows, ...(isUncordonOwn ? [waiting('uncordon')] : []), waiting('verify')];
}

/**
 * Combines talosctl's report with the observations of the current node. At most one row is running, and none once the
 * step is over. The list is empty if nothing was started on the node.
 */
export function nodeSteps({ state, step: followed, milestones: sightings }: NodeStepsInput): readonly StepRow[] {
  const [turn, { step }] = [getCurrentStep(state), state];
  if (!turn || !step || turn.own.starts === 0) return [];
  const reported = followed?.ticket === step.ticket ? followed.told : null;
  const seen = sightings?.address === turn.node.address ? sightings : null;
  const watched = withOwnWatch(buildReportedRows(turn, step, reported), { turn, step, told: reported, seen });
  return oneRunning(watched, { isAtWork: turn.own.state === 'working', step });
}

/** Classifies the current step by what determines its typical duration. */
export function getStepDurationKind({ action, plan }: RunState): 'reboot' | 'image' | 'setting' {
  if (actions[action].takesDown) return 'reboot';
  return upgradeIn(plan.task) === null ? 'setting' : 'image';
}
