import { formatDuration, minuteMs, secondMs } from '../../base/duration.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { UpgradePlan } from '../../preflight/plan.ts';
import type { PlanSurvey } from '../../preflight/survey.ts';
import type { RunState } from '../types.ts';
import { isMovingBack } from '../undo/undo-state.ts';

// Neither estimate includes the time that questions wait for their answers.

/** The settings of these names, in seconds. */
export interface RunWaits {
  readonly steadyTime: number;
  readonly podWatchTime: number;
  readonly soak: number;
}

/** When a step was confirmed and when it ended, in ms since the epoch, and how long its parts have taken so far. */
export interface TurnTimes {
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** When it was last confirmed, if that was not the first time. */
  readonly retriedAt?: number;
  /** The soak, gate, wait for storage and checks before its confirmation. */
  readonly beforeMs?: number;
  /** The watch of moved pods. */
  readonly watchMs?: number;
  /** The time since talosctl was started. */
  readonly changeMs?: number;
  /** The time at stops and questions after its first confirmation. */
  readonly userMs?: number;
}

/** How long a step took without the waits for the user, or null if it has not ended. */
export function getWorkMs(turn: TurnTimes | undefined): number | null {
  if (!turn?.startedAt || !turn.endedAt) return null;
  return turn.endedAt - turn.startedAt - (turn.userMs ?? 0);
}

export interface RunTimes {
  readonly state: RunState;
  readonly turns: readonly TurnTimes[];
  /** When the last event happened. The parts of `turns` are counted until then. */
  readonly changedAt?: number | null | undefined;
  /** `upgrade.podWatchTime` */
  readonly podWatchMs?: number | undefined;
}

/** From a node's confirmation until its pods are ready again. */
const usualNodeMs = { min: 2 * minuteMs, max: 5 * minuteMs };
const usualCheckMs = 10 * secondMs;
const usualPreparationMs = 30 * secondMs;
/** The time left follows this many of the latest nodes. */
const estimateWindow = 5;

function getMedian(values: readonly number[]): number | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const [lower, upper] = [Math.floor, Math.ceil].map((round) => sorted[round((sorted.length - 1) / 2)]);
  return lower === undefined || upper === undefined ? undefined : (lower + upper) / 2;
}

const toMinutes = (ms: number): number => Math.max(1, Math.round(ms / minuteMs));

/** In whole minutes, and from an hour on in tens of them. */
export function formatEstimate(ms: number): string {
  const minutes = toMinutes(ms);
  return formatDuration((minutes < 60 ? minutes : Math.round(minutes / 10) * 10) * minuteMs);
}

function formatRange(minMs: number, maxMs: number): string {
  const min = toMinutes(maxMs) < 60 ? toMinutes(minMs) : formatEstimate(minMs);
  return `${min} to ${formatEstimate(maxMs)}`;
}

/** How long a node took in this cluster's last upgrade. The slowest of several is left out: its pods were watched. */
function findPastNodeMs({ past, cluster }: PlanSurvey): number | undefined {
  const id = getLastValue(cluster.clusterId);
  const all = past?.upgrades?.find(
    ({ clusterId, nodeSeconds }) => clusterId === id && nodeSeconds?.length,
  )?.nodeSeconds;
  const sorted = (all ?? []).map((seconds) => seconds * secondMs).sort((a, b) => a - b);
  return getMedian(sorted.length > 1 ? sorted.slice(0, -1) : sorted);
}

/** Returns e.g. "7 to 16 min". Null if the plan upgrades no node. */
export function estimateRunDuration({ step, nodes }: UpgradePlan, survey: PlanSurvey, waits: RunWaits): string | null {
  const count = nodes.filter(({ part }) => part === 'upgrade').length;
  if (step === null || count === 0) return null;
  const isWatched = count > 1 || nodes.some(({ part, from }) => part !== 'upgrade' && from === step.to);
  const waitSeconds = (count - 1) * waits.soak + (isWatched ? waits.podWatchTime : 0);
  const getTotalMs = (nodeMs: number): number =>
    usualPreparationMs + count * (usualCheckMs + nodeMs) + waitSeconds * secondMs;
  const pastMs = findPastNodeMs(survey);
  const steadyMs = waits.steadyTime * secondMs;
  return pastMs === undefined
    ? formatRange(getTotalMs(usualNodeMs.min + steadyMs), getTotalMs(usualNodeMs.max + steadyMs))
    : `about ${formatEstimate(getTotalMs(pastMs))}`;
}

/** One image of Kubernetes on one node, with its trial. */
const usualImageMs = { min: 30 * secondMs, max: 90 * secondMs };

/** For a way of several runs. */
export interface WaySize {
  readonly runs: number;
  readonly reboots: number;
  /** One for each component of Kubernetes on each node, in each of its upgrades. */
  readonly images: number;
}

/** Returns e.g. "50 min to 2 h". */
export function estimateWayDuration({ runs, reboots, images }: WaySize, survey: PlanSurvey, waits: RunWaits): string {
  const pastMs = findPastNodeMs(survey);
  const getTotalMs = (end: 'min' | 'max'): number => {
    const nodeMs = pastMs ?? usualNodeMs[end] + waits.steadyTime * secondMs;
    const runMs = usualPreparationMs + waits.podWatchTime * secondMs;
    return runs * runMs + reboots * (usualCheckMs + nodeMs + waits.soak * secondMs) + images * usualImageMs[end];
  };
  const minMs = getTotalMs('min');
  const maxMs = getTotalMs('max');
  return minMs === maxMs ? `about ${formatEstimate(minMs)}` : formatRange(minMs, maxMs);
}

export function describeRunDuration(plan: UpgradePlan, survey: PlanSurvey, waits: RunWaits): string | null {
  const time = estimateRunDuration(plan, survey, waits);
  return time && `The run should take ${time}, plus the time for your answers.`;
}

/** Adds the time since the last event to the part of its turn that the run is in. */
export function addTurnTime(turn: TurnTimes, { phase, podWatch, step }: RunState, ms: number): TurnTimes {
  const { beforeMs = 0, watchMs = 0, changeMs = 0 } = turn;
  if (ms <= 0) return turn;
  if (phase === 'working' && podWatch === 'running') return { ...turn, watchMs: watchMs + ms };
  if (phase === 'working' && (step?.isStarted || step?.install)) return { ...turn, changeMs: changeMs + ms };
  const isWaiting = phase === 'failed' || phase === 'paused' || phase === 'confirming';
  if (isWaiting && turn.startedAt !== null) return { ...turn, userMs: (turn.userMs ?? 0) + ms };
  const isBefore = turn.startedAt === null && (phase === 'between' || phase === 'checking');
  return isBefore ? { ...turn, beforeMs: beforeMs + ms } : turn;
}

/** The medians of the latest steps, without the watch, which comes only once. Null until a step is done. */
function findUsualTimes({ state, turns }: RunTimes) {
  const soakMs = state.plan.soak * secondMs;
  const latest = turns
    .flatMap(({ startedAt, endedAt, beforeMs = 0, watchMs = 0, changeMs = 0 }, at) =>
      state.nodes[at]?.state === 'done' && startedAt !== null && endedAt !== null
        ? // No soak precedes the first node.
          { stepMs: endedAt - startedAt - watchMs, changeMs, beforeMs: at === 0 ? beforeMs + soakMs : beforeMs }
        : [],
    )
    .slice(-estimateWindow);
  if (latest.length === 0) return null;
  const get = (part: keyof (typeof latest)[number]): number => getMedian(latest.map((sample) => sample[part])) ?? 0;
  return { stepMs: get('stepMs'), changeMs: get('changeMs'), beforeMs: Math.max(soakMs, get('beforeMs')) };
}

/** Whether the watch runs, or a step that it may precede has yet to start talosctl. See `isPodWatchDue`. */
function isPodWatchAhead({ plan, nodes, at, step, podWatch }: RunState): boolean {
  if (plan.task.kind !== 'upgrade' || podWatch === 'done') return false;
  const taken = plan.nodes.filter((_, index) => nodes[index]?.state !== 'skipped');
  const seconds = [taken, ...Map.groupBy(taken, ({ role }) => role).values()].flatMap((own) => own[1] ?? []);
  return seconds.some((node) => plan.nodes.indexOf(node) >= at + Number(step?.isStarted === true));
}

/** What is left of the current step and the wait before it. */
function estimateCurrentStep(state: RunState, turn: TurnTimes, usual: UsualTimes, now: number): number {
  const { startedAt, beforeMs = 0, watchMs = 0, changeMs = 0 } = turn;
  if (state.phase === 'working') {
    const spentMs = now - (startedAt ?? now) - watchMs;
    // However long the drain has taken, the reboot is still to come.
    return Math.max(0, usual.stepMs - spentMs, usual.changeMs - changeMs);
  }
  if (state.phase === 'confirming') return usual.stepMs;
  const spentMs = Math.max(beforeMs, state.phase === 'checking' ? state.plan.soak * secondMs : 0);
  return usual.stepMs + Math.max(0, usual.beforeMs - spentMs);
}

type UsualTimes = NonNullable<ReturnType<typeof findUsualTimes>>;

/** In ms. Null until a step is done, and once the run has stopped. */
export function estimateTimeLeft(times: RunTimes, now: number): number | null {
  const { state, turns, changedAt, podWatchMs = 0 } = times;
  const usual = findUsualTimes(times);
  const open = state.nodes.filter((nodeState) => nodeState.state === 'waiting' || nodeState.state === 'working').length;
  if (usual === null || open === 0 || ['failed', 'paused', 'ended'].includes(state.phase) || isMovingBack(state))
    return null;
  if (state.action === 'rollback') return null;
  const turn = addTurnTime(turns[state.at] ?? { startedAt: null, endedAt: null }, state, now - (changedAt ?? now));
  const watchMs = isPodWatchAhead(state) ? Math.max(0, podWatchMs - (turn.watchMs ?? 0)) : 0;
  return estimateCurrentStep(state, turn, usual, now) + watchMs + (open - 1) * (usual.beforeMs + usual.stepMs);
}
