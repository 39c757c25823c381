import type { DifferenceVerdict } from '../compare/types.ts';
import { minuteMs, secondMs } from '../duration.ts';
import { type CanaryContext, type RunOccurrence, sumOccurrences } from './evidence.ts';
import type { SignalKind } from './signals.ts';

/** How many occurrences without an excuse are a pattern. For warnings, a whole streak is one. */
export const patternSizeByKind: Readonly<Record<SignalKind, number>> = {
  boot: 1,
  crash: 2,
  failed: 3,
  unready: 3,
  warning: 3,
  starting: Number.POSITIVE_INFINITY,
};

/** Occurrences this close together are one incident. */
const sameIncidentMs = 5 * secondMs;
/** A longer pause ends a streak. Kubernetes retries most things at least every two minutes. */
const maxStreakGapMs = 150 * secondMs;
/** A container that gives up this quickly, and this soon after a reboot or a move, may be waiting for something. */
const start = { maxUptimeMs: minuteMs, withinMs: 2 * minuteMs };
const repeatWaitsMs = { min: 15 * secondMs, single: minuteMs, max: 5 * minuteMs };

/** Occurrences on one node without a long pause, oldest first. */
type Streak = readonly RunOccurrence[];

export const getLastOccurrence = (all: readonly RunOccurrence[]): RunOccurrence => all.at(-1) as RunOccurrence;
export const sortOccurrences = (all: readonly RunOccurrence[]): readonly RunOccurrence[] =>
  all.toSorted((a, b) => a.at - b.at);
const getSpanMs = (all: readonly RunOccurrence[]): number => getLastOccurrence(all).at - Number(all[0]?.at);

export function listIncidents(all: readonly RunOccurrence[]): readonly RunOccurrence[] {
  const incidents: RunOccurrence[] = [];
  for (const one of all)
    if (one.at - (incidents.at(-1)?.at ?? Number.NEGATIVE_INFINITY) >= sameIncidentMs) incidents.push(one);
  return incidents;
}

/** Splits occurrences by node and at pauses. For those without a node, each node that goes down also starts a new streak. */
function listStreaks(all: readonly RunOccurrence[], { steps }: CanaryContext): readonly Streak[] {
  const streaks: RunOccurrence[][] = [];
  for (const [node, own] of Map.groupBy(all, ({ series }) => series.node)) {
    const downTimes = steps.flatMap((step) => (node === null || step.node === node ? (step.downAt ?? []) : []));
    for (const [index, one] of own.entries()) {
      const lastAt = own[index - 1]?.at ?? Number.NEGATIVE_INFINITY;
      // An occurrence with a count stands for all since the one before it.
      const gapMs = (one.at - lastAt) / Math.max(1, one.count);
      if (gapMs > maxStreakGapMs || downTimes.some((at) => lastAt < at && at < one.at)) streaks.push([one]);
      else streaks.at(-1)?.push(one);
    }
  }
  return streaks;
}

/** Until when the next one of a streak can be expected, or 0 if it has not repeated. Twice the gap allows for a back-off. */
function getNextDueAt(streak: Streak): number {
  const incidents = listIncidents(streak).slice(-3);
  if (incidents.length < 2) return 0;
  const gapMs = Math.max(...incidents.slice(1).map(({ at }, index) => at - Number(incidents[index]?.at)));
  return (
    getLastOccurrence(streak).at + Math.min(repeatWaitsMs.max, Math.max(repeatWaitsMs.min, 2 * gapMs + sameIncidentMs))
  );
}

const getReturnTime = ({ at, series }: RunOccurrence, { steps }: CanaryContext): number =>
  steps.findLast(({ node, to }) => node === series.node && to !== null && to <= at)?.to ?? Number.NEGATIVE_INFINITY;

/** When its node came back, or its subject's moved pods did, whichever was later. */
function getStartTime(one: RunOccurrence, context: CanaryContext): number {
  const moves = context.outages.filter(
    ({ subject, from }) => subject === one.series.subject && subject !== '' && from <= one.at,
  );
  return Math.max(
    getReturnTime(one, context),
    ...moves.map(({ from, to }) => (to !== null && to <= one.at ? to : from)),
  );
}

/** What has failed after some time may do so again after as long. */
function getRepeatDeadline(one: RunOccurrence, context: CanaryContext): number {
  const { at, series } = one;
  if (series.kind === 'warning') return at + repeatWaitsMs.single;
  const uptimeMs = Math.min(series.uptimeMs ?? Number.POSITIVE_INFINITY, at - getReturnTime(one, context));
  return at + Math.min(repeatWaitsMs.max, repeatWaitsMs.single + 1.5 * uptimeMs);
}

interface Weighing {
  /** The occurrences that count, oldest first. */
  readonly evidence: readonly RunOccurrence[];
  /** How many separate times it has happened. */
  readonly size: number;
  /** It has outlasted the patience, and has not stopped. */
  readonly isEndless: boolean;
  /** Until when it is worth waiting for another. */
  readonly waitUntil: number;
}

/** The crashes of a start, such as those of a CSI sidecar that waits for its driver. */
function listStartCrashes(all: readonly RunOccurrence[], context: CanaryContext): readonly RunOccurrence[] {
  return listStreaks(all, context).flatMap((streak) => {
    const first = streak[0] as RunOccurrence;
    const startedAt = getStartTime(first, context);
    const isEarly = Number(first.series.uptimeMs) < start.maxUptimeMs && first.at - startedAt <= start.withinMs;
    return isEarly ? streak.filter(({ at }) => at - startedAt < context.patienceMs) : [];
  });
}

/** An excused crash is no proof that all is well either. It is waited for, and counts if one without an excuse follows. */
function weighCrashes(all: readonly RunOccurrence[], context: CanaryContext): Weighing {
  // After a reboot, and without an API server, too many programs exit for a wait to be worth it.
  const suspects = all.filter(
    ({ excuse, series }) => excuse === null || excuse === 'outage' || (excuse === 'control plane' && series.isKilled),
  );
  const early = new Set(listStartCrashes(suspects, context));
  const evidence = suspects.slice(0, suspects.findLastIndex((one) => one.excuse === null && !early.has(one)) + 1);
  const waitUntil = suspects.reduce((until, one) => Math.max(until, getRepeatDeadline(one, context)), 0);
  return { evidence, size: sumOccurrences(evidence), isEndless: false, waitUntil };
}

/** Warnings, failed probes and refused pods may go on for a while after a reboot or a move, if they then stop. */
function weighStreaks(all: readonly RunOccurrence[], isNovel: boolean, context: CanaryContext): Weighing {
  const { kind } = getLastOccurrence(all).series;
  const streaks = listStreaks(
    all.filter(({ isDuring }) => !isDuring),
    context,
  );
  // What began during an outage and outlives it has shown its rhythm already.
  const outliving = listStreaks(all, context).filter((streak) => !getLastOccurrence(streak).isDuring);
  const endless = streaks.filter(
    (streak) =>
      context.now < getNextDueAt(streak) &&
      getSpanMs(streak) >= context.patienceMs &&
      sumOccurrences(streak) >= patternSizeByKind[kind],
  );
  const unexcused = streaks.filter(([first]) => first?.excuse === null);
  const evidence = sortOccurrences((endless.length > 0 ? endless : unexcused).flat());
  const separate = kind === 'warning' ? sortOccurrences(unexcused.flatMap((streak) => streak.slice(0, 1))) : evidence;
  // Single warnings are too common to wait for, unless the cluster has had none of that sort.
  const awaited = kind === 'warning' ? unexcused.filter((streak) => isNovel && getNextDueAt(streak) === 0) : unexcused;
  const deadlines = [
    ...[...streaks, ...outliving].map(getNextDueAt),
    ...awaited.map((streak) => getRepeatDeadline(getLastOccurrence(streak), context)),
  ];
  return {
    evidence,
    size: kind === 'failed' ? sumOccurrences(evidence) : listIncidents(separate).length,
    isEndless: endless.length > 0,
    waitUntil: deadlines.reduce((latest, at) => Math.max(latest, at), 0),
  };
}

/** A pattern has not ended while its next occurrence is not overdue. */
function isGoingOn({ evidence, size }: Weighing, now: number): boolean {
  const meanGapMs = getSpanMs(evidence) / Math.max(1, size - 1);
  return now - getLastOccurrence(evidence).at <= Math.max(repeatWaitsMs.max, 2 * meanGapMs);
}

/**
 * Says whether unusual signals go on. Null if all of them have an excuse and have ended.
 * @param found - the occurrences on new nodes of one signature and kind, oldest first
 * @param isNovel - no subject has had this signature before, or on an old node
 */
export function judgePattern(
  found: readonly RunOccurrence[],
  { minSize, isNovel }: { readonly minSize: number; readonly isNovel: boolean },
  context: CanaryContext,
): DifferenceVerdict | null {
  const { kind } = getLastOccurrence(found).series;
  const weighing =
    kind === 'crash' || kind === 'boot' ? weighCrashes(found, context) : weighStreaks(found, isNovel, context);
  if (weighing.isEndless || (weighing.size >= minSize && isGoingOn(weighing, context.now))) return 'worse';
  if (context.now < weighing.waitUntil) return 'settling';
  return weighing.evidence.length > 0 ? 'fine' : null;
}
