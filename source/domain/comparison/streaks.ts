import { minuteMs, secondMs } from '../base/duration.ts';
import { type RunContext, type RunOccurrence, sumOccurrences } from './occurrences.ts';
import { listOccurrences, minUptimeMs, type SignalKind, type SignalSeries } from './signals.ts';
import { readIntervalsMs } from './warning-objects.ts';

/** What stops a run: so many separate times, or a streak that has lasted this long. Warnings count by streaks. */
const limitsByKind: Readonly<Partial<Record<SignalKind, { readonly times: number; readonly lastingMs?: number }>>> = {
  boot: { times: 1 },
  // With the kubelet's back-off, that is five or six crashes in a row.
  crash: { times: 2, lastingMs: 2 * minuteMs },
  failed: { times: 3 },
  unready: { times: 3 },
  warning: { times: 3 },
};

/** A streak that begins this soon after a reboot or an outage may be part of the start, and counts only if it lasts. */
const startMs = 2 * minuteMs;
/** Occurrences this close together are one burst. */
const sameBurstMs = 5 * secondMs;
/** A longer pause ends a streak, unless a back-off explains it. Kubernetes retries most things sooner. */
const maxPauseMs = 150 * secondMs;
const waitsMs = { min: 15 * secondMs, single: minuteMs, max: 5 * minuteMs, maxBackOff: 6 * minuteMs };
/** A pattern stops the run for at least this long after it last happened. */
export const patternMemoryMs = waitsMs.max;
/** client-go writes 25 events about an object, and then one every five minutes. */
const throttle = { burst: 25, ms: 5 * minuteMs };
/**
 * Before client-go 0.32, Normal events use up the same 25, and the run does not see them. Assuming many can cost five
 * minutes, so it does that only for a warning that neither a start nor an outage explains.
 */
const assumedNormalEvents = { usual: 5, unexplained: 15 };

/** Occurrences on one node, oldest first. */
type Streak = readonly RunOccurrence[];

export const getLast = (all: readonly RunOccurrence[]): RunOccurrence => all.at(-1) as RunOccurrence;
export const sortOccurrences = (all: readonly RunOccurrence[]): readonly RunOccurrence[] =>
  all.toSorted((a, b) => a.at - b.at);

export function listBursts(all: readonly RunOccurrence[]): readonly RunOccurrence[] {
  const bursts: RunOccurrence[] = [];
  for (const occurrence of all)
    if (occurrence.at - (bursts.at(-1)?.at ?? Number.NEGATIVE_INFINITY) >= sameBurstMs) bursts.push(occurrence);
  return bursts;
}

/** Twice the longest recent gap allows for a back-off. It is 0 if nothing has repeated. */
function getRhythmMs(streak: Streak): number {
  const bursts = listBursts(streak).slice(-4);
  const gapsMs = bursts.slice(1).map(({ at }, index) => at - Number(bursts[index]?.at));
  return gapsMs.length === 0 ? 0 : Math.min(waitsMs.maxBackOff, 2 * Math.max(...gapsMs) + sameBurstMs);
}

function listStreaks(all: readonly RunOccurrence[], { isHeldBack }: StreakSources): readonly Streak[] {
  return [...Map.groupBy(all, ({ series }) => series.node).values()].flatMap((own) => {
    const streaks: RunOccurrence[][] = [];
    const limitMs = maxPauseMs + (isHeldBack(getLast(own)) ? throttle.ms : 0);
    for (const occurrence of own) {
      const streak = streaks.at(-1);
      // An occurrence with a count stands for all since the one before it.
      const pauseMs = streak ? (occurrence.at - getLast(streak).at) / Math.max(1, occurrence.count) : 0;
      if (streak && (pauseMs <= limitMs || pauseMs <= getRhythmMs(streak))) streak.push(occurrence);
      else streaks.push([occurrence]);
    }
    return streaks;
  });
}

/** @param all - the series of events with the same subject and node */
export function isThrottled({ at: lastAt, excuse, calmFrom }: RunOccurrence, all: readonly SignalSeries[]): boolean {
  const events = all.flatMap(listOccurrences).sort(([a], [b]) => a - b);
  let used = 0;
  for (const [index, [at, count]] of events.entries())
    used = Math.min(throttle.burst, Math.max(0, used - (at - (events[index - 1]?.[0] ?? at)) / throttle.ms) + count);
  // An event needs a whole place, so one that is only partly free again does not count.
  used = Math.ceil(used);
  const maxOfOneObject = Math.max(...all.map(({ objectWarnings = used }) => objectWarnings));
  const isUnexplained = excuse === null && lastAt - calmFrom > startMs;
  return (
    Math.min(used, maxOfOneObject) + assumedNormalEvents[isUnexplained ? 'unexplained' : 'usual'] >= throttle.burst
  );
}

/** What has failed after some time may do so again after as long. */
function getRepeatMs(streak: Streak, { steps }: RunContext): number {
  const { at, series } = getLast(streak);
  const rhythmMs = getRhythmMs(streak);
  if (series.kind === 'warning') return rhythmMs === 0 ? waitsMs.single : Math.max(waitsMs.min, rhythmMs);
  const backAt = steps.findLast(({ node, to }) => node === series.node && to !== null && to <= at)?.to ?? 0;
  const uptimeMs = Math.min(series.uptimeMs ?? at, at - backAt);
  // What comes and goes has no rhythm.
  const pauseMs = series.kind === 'unready' && rhythmMs > 0 ? maxPauseMs : 0;
  return Math.min(waitsMs.max, Math.max(rhythmMs, pauseMs, waitsMs.single + 1.5 * uptimeMs));
}

/** Its first occurrence without an excuse since the run last took a step. A later outage cannot be its cause. */
function findOrigin(streak: Streak, { steps }: RunContext): number | undefined {
  const lastAt = getLast(streak).at;
  const { from = 0, downAt, to } = steps.findLast((step) => step.from < lastAt) ?? {};
  const stepAt = Math.max(from, ...[downAt, to].map((at) => (at && at < lastAt ? at : 0)));
  return streak.find(({ at, excuse }) => excuse === null && at > stepAt)?.at;
}

/** Its object has recovered, or its pod was evicted. */
const hasEnded = ({ at, series: { state } }: RunOccurrence): boolean => state?.isFailing === false && state.at >= at;

/** Returns when the next occurrence is due, or 0 if the run need not wait for one. */
function getDueAt(streak: Streak, context: RunContext & StreakSources): number {
  const { at, excuse, calmFrom, series } = getLast(streak);
  const { kind, source, state, uptimeMs = 0 } = series;
  const isRepeating = getRhythmMs(streak) > 0 && (at > calmFrom || (source === 'log' && context.now > calmFrom));
  // An outage may explain a crash, but does not prove that it was the cause. A pod that stays down is compared.
  const isSuspect = kind === 'crash' && excuse === 'outage' && uptimeMs >= minUptimeMs;
  const isAwaited = findOrigin(streak, context) !== undefined || isRepeating || isSuspect;
  const dueAt = at + getRepeatMs(streak, context);
  const isHeld = context.now > calmFrom && !hasEnded(getLast(streak)) && context.isHeldBack(getLast(streak));
  const heldUntil = isHeld ? dueAt + throttle.ms : 0;
  return isAwaited ? Math.max(dueAt, heldUntil, state?.isFailing ? state.at + 2 * readIntervalsMs.max : 0) : heldUntil;
}

/** The kubelet waits 80 s after the fourth crash in a row. The first ones often fall into the node's own step. */
const longBackOffMs = 75 * secondMs;
/** A Job gives up long before this many of its pods have failed. */
const minStormPods = 30;

/** Whether a container has crashed again after a long back-off, although all that it needs has been back for a while. */
function isDeepInBackOff(streak: Streak): boolean {
  const { at, calmFrom, series } = getLast(streak);
  const [before] = listBursts(streak).slice(-2);
  const neverRuns = series.kind === 'crash' && Number(series.uptimeMs) < minUptimeMs;
  return neverRuns && at - Number(before?.at) >= longBackOffMs && at - calmFrom >= minuteMs;
}

/** A controller replaces a refused pod at once, and one of them may reach an old node before the patience is over. */
function isStorm(streak: Streak): boolean {
  const { at, calmFrom, series } = getLast(streak);
  const since = Math.max(Number(streak[0]?.at), calmFrom);
  return series.kind === 'failed' && sumOccurrences(streak) >= minStormPods && at - since >= startMs;
}

function hasLasted(streak: Streak, context: RunContext): boolean {
  if (isDeepInBackOff(streak) || isStorm(streak)) return true;
  const { at, calmFrom, series } = getLast(streak);
  const { times = Infinity, lastingMs = context.patienceMs } = limitsByKind[series.kind] ?? {};
  const failingAt = series.state?.isFailing && at > calmFrom ? series.state.at : 0;
  const from = Math.min(Math.max(Number(streak[0]?.at), calmFrom), findOrigin(streak, context) ?? Infinity);
  return Math.max(at, failingAt) - from >= lastingMs && (failingAt > 0 || sumOccurrences(streak) >= times);
}

/** Whether a streak may be part of a start. What had worked for a minute before it crashed was past that. */
function mayBeStart([first]: Streak): boolean {
  const { at, calmFrom, series } = first as RunOccurrence;
  return at - calmFrom <= startMs && (series.kind !== 'crash' || Number(series.uptimeMs) < minuteMs);
}

/** Returns the separate times that it has happened without an excuse, and apart from a start. */
function listTimes(streaks: readonly Streak[], kind: SignalKind): readonly RunOccurrence[] {
  const later = streaks.filter((streak) => !mayBeStart(streak));
  if (kind === 'warning') {
    // Once on each of several nodes is nothing that goes on.
    const byNode = Map.groupBy(later.map(getLast), ({ series }) => series.node);
    return [...byNode.values()].sort((a, b) => b.length - a.length)[0] ?? [];
  }
  const all = sortOccurrences(later.flat());
  // A crash during an outage counts after all if another follows without one.
  const lastAt = kind === 'crash' ? Number(all.findLast(({ excuse }) => excuse === null)?.at) : 0;
  return all.filter(({ excuse, at }) => excuse === null || (excuse === 'outage' && at < lastAt));
}

export interface StreakSources {
  /** Up to which time its source has been read. */
  readonly getReadAt: (occurrence: RunOccurrence) => number;
  /** Whether Kubernetes is holding back the events of its object. */
  readonly isHeldBack: (occurrence: RunOccurrence) => boolean;
}

/**
 * Says whether unusual signals stop the run, and when the next is due. Silence proves nothing: a streak has ended only
 * once its source has been read after that time. `dueAt` is 0 if all have ended.
 * @param found - the occurrences on new nodes of one signature and kind, oldest first
 * @param minTimes - replaces the limit of their kind
 */
export function weighStreaks(
  found: readonly RunOccurrence[],
  context: RunContext & StreakSources,
  minTimes?: number,
): { readonly stops: boolean; readonly dueAt: number } {
  const { kind } = getLast(found).series;
  const limit = limitsByKind[kind];
  if (!limit) return { stops: false, dueAt: 0 };
  const streaks = listStreaks(found, context);
  const open = streaks
    .map((streak) => ({ streak, dueAt: getDueAt(streak, context) }))
    .filter(({ streak, dueAt }) => context.getReadAt(getLast(streak)) < dueAt);
  const times = listTimes(streaks, kind);
  const count = kind === 'failed' ? sumOccurrences(times) : listBursts(times).length;
  const meanGapMs = (Number(times.at(-1)?.at) - Number(times[0]?.at)) / Math.max(1, count - 1);
  const isPattern =
    count >= (minTimes ?? limit.times) &&
    !times.every(hasEnded) &&
    context.now - getLast(times).at <= Math.max(patternMemoryMs, 2 * meanGapMs);
  return {
    stops: isPattern || open.some(({ streak }) => !hasEnded(getLast(streak)) && hasLasted(streak, context)),
    dueAt: Math.max(0, ...open.map(({ dueAt }) => dueAt)),
  };
}
