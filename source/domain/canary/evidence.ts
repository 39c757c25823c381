import { minuteMs, secondMs } from '../duration.ts';
import type { Disruptions, NodeStep, Outage } from './disruptions.ts';
import { listOccurrences, type SignalKind, type SignalSeries } from './signals.ts';

export interface CanaryContext extends Disruptions {
  readonly now: number;
  /** When the run began. */
  readonly begunAt: number;
  /** `upgrade.patience`: for how long something may keep happening after a reboot or a move. */
  readonly patienceMs: number;
  /** The nodes that have the change, by their names in Kubernetes. `since` is set if no step shows when they got it. */
  readonly newNodes: ReadonlyMap<string, { readonly name: string; readonly since?: number | undefined }>;
}

/** One occurrence of a signal, with its place in the run. */
export interface RunOccurrence {
  readonly series: SignalSeries;
  readonly at: number;
  readonly count: number;
  /** `new`: on a node that has the change, or anywhere since the first node got it. */
  readonly group: 'before' | 'old' | 'new';
  /** What was going on then, or had ended just before. */
  readonly excuse: 'reboot' | 'control plane' | 'outage' | null;
  /** The excuse was still going on. */
  readonly isDuring: boolean;
}

/** For how long after a reboot or an outage each kind of signal is to be expected. */
const soonMsByKind: Readonly<Record<SignalKind, number>> = {
  warning: 2 * minuteMs,
  starting: 2 * minuteMs,
  failed: minuteMs,
  boot: minuteMs,
  unready: 30 * secondMs,
  crash: 30 * secondMs,
};
/** An application that stays down for longer has a problem of its own, and explains nothing. */
const maxOutageMs = 15 * minuteMs;
/** The record of applications learns of an outage a moment after its clients, and events have whole seconds. */
const leadMs = 2 * secondMs;

interface Excuse {
  readonly name: NonNullable<RunOccurrence['excuse']>;
  readonly from: number;
  readonly to: number;
}

const getEnd = ({ to }: { readonly to: number | null }): number => to ?? Number.POSITIVE_INFINITY;

const isWarning = (kind: SignalKind): boolean => kind === 'warning' || kind === 'starting';

const toOutageExcuse = (outage: Outage): Excuse => ({
  name: outage.subject === '' ? 'control plane' : 'outage',
  from: outage.from,
  to: Math.min(getEnd(outage), outage.from + maxOutageMs),
});

/** What happened on other nodes, or to other applications. */
function listOtherExcuses({ kind, subject, node }: SignalSeries, { steps, outages }: CanaryContext): readonly Excuse[] {
  if (kind === 'boot') return [];
  // Peers warn of any node that is away. But only an API server's absence makes other things fail.
  const away = steps.flatMap((step): Excuse | [] =>
    step.downAt !== null && (isWarning(kind) || step.isControlPlane)
      ? { name: 'control plane', from: step.downAt, to: getEnd(step) }
      : [],
  );
  const relevant = outages.filter((one) => {
    if (subject === '' && node !== null) return one.subject === '';
    return (one.isDown || node === null) && (isWarning(kind) || one.subject !== subject);
  });
  return [...away, ...relevant.map(toOutageExcuse)];
}

const listNear = (all: readonly Excuse[], kind: SignalKind, at: number): readonly Excuse[] =>
  all.filter(({ from, to }) => at >= from - leadMs && at <= to + soonMsByKind[kind]);

/** Null for what counts for neither side: a node's own step, and a node that had the change and lost it. */
export function getOccurrenceGroup(
  node: string | null,
  at: number,
  steps: readonly NodeStep[],
  context: CanaryContext,
): RunOccurrence['group'] | null {
  const changedAt = steps.find(({ downAt }) => downAt !== null)?.from ?? Number.POSITIVE_INFINITY;
  if (node === null) return at < changedAt ? 'before' : 'new';
  if (steps.some((step) => at >= step.from - leadMs && at <= getEnd(step))) return null;
  const known = context.newNodes.get(node);
  if (at > (known?.since ?? changedAt)) return known ? 'new' : null;
  return at < context.begunAt ? 'before' : 'old';
}

/** Returns a function that places each occurrence of a series in the run. */
export function createOccurrenceLister(context: CanaryContext): (series: SignalSeries) => readonly RunOccurrence[] {
  const stepsByNode = Map.groupBy(context.steps, ({ node }) => node);
  const outagesBySubject = Map.groupBy(context.outages, ({ subject }) => subject);
  // A storm has thousands of warnings, which share their excuses.
  const otherExcuses = new Map<string, { all: readonly Excuse[]; bySecond: Map<number, readonly Excuse[]> }>();

  function listOthersNear(series: SignalSeries, at: number): readonly Excuse[] {
    const { kind, subject, node } = series;
    const id = `${kind} ${node === null} ${isWarning(kind) ? subject === '' : subject}`;
    const known = otherExcuses.get(id) ?? { all: listOtherExcuses(series, context), bySecond: new Map() };
    otherExcuses.set(id, known);
    const second = Math.round(at / secondMs) * secondMs;
    const near = known.bySecond.get(second) ?? listNear(known.all, kind, second);
    known.bySecond.set(second, near);
    return near;
  }

  return (series) => {
    const { node, kind, subject } = series;
    const steps = stepsByNode.get(node ?? '') ?? [];
    const own = [
      ...steps.map((step): Excuse => ({ name: 'reboot', from: step.from, to: getEnd(step) })),
      ...(isWarning(kind) ? (outagesBySubject.get(subject) ?? []).map(toOutageExcuse) : []),
    ];
    return listOccurrences(series).flatMap(([at, count]) => {
      const group = getOccurrenceGroup(node, at, node === null ? context.steps : steps, context);
      if (group === null) return [];
      const near = at < context.begunAt ? [] : [...listNear(own, kind, at), ...listOthersNear(series, at)];
      return { series, at, count, group, excuse: near[0]?.name ?? null, isDuring: near.some(({ to }) => at <= to) };
    });
  };
}

export const sumOccurrences = (all: readonly RunOccurrence[]): number => all.reduce((sum, { count }) => sum + count, 0);

const countNodes = (all: readonly RunOccurrence[]): number => new Set(all.map(({ series }) => series.node)).size;

/** Failing this many times as often as usual is still chance. */
const chanceFactor = 3;
/** So are a few more than that, if it usually happens within this time. */
const slack = { count: 3, ms: 30 * minuteMs };

/** From the first of them until `end`. */
const getSpanUntil = (all: readonly RunOccurrence[], end: number): number =>
  Math.max(minuteMs, end - all.reduce((first, { at }) => Math.min(first, at), end));

/** How often something happens without the change, in occurrences a millisecond. */
export interface UsualRates {
  readonly before: number;
  readonly old: number;
  readonly oldNodes: number;
}

/**
 * A pod that keeps failing is replaced, and the scheduler prefers the node that was just emptied. From then on, the
 * quiet on old nodes proves nothing. Returns that time, or null if no pod kept failing on them.
 */
function findMoveTime(all: readonly RunOccurrence[], onOldNodes: readonly RunOccurrence[]): number | null {
  const failures = onOldNodes.filter(({ series }) => series.kind === 'failed');
  const first = failures[0];
  const last = failures.at(-1);
  if (!first || !last || last.at - first.at < minuteMs || failures.every(({ excuse }) => excuse !== null)) return null;
  return all.find(({ group, at }) => group === 'new' && at > last.at)?.at ?? null;
}

/** @param all - occurrences of any group, oldest first, of which those on new nodes are left out */
export function getUsualRates(all: readonly RunOccurrence[], { now, begunAt }: CanaryContext): UsualRates {
  const before = all.filter(({ group }) => group === 'before');
  // What old nodes report only because of a reboot or an outage shows what is usual for just as long.
  const isCurrent = ({ at, series }: RunOccurrence): boolean => series.kind === 'warning' && now - at < minuteMs;
  const onOldNodes = all.filter(({ group }) => group === 'old');
  const movedAt = findMoveTime(all, onOldNodes);
  const old = onOldNodes.filter((one) => one.excuse === null || movedAt !== null || isCurrent(one));
  // A signal without a node could have come at any time since, so the quiet until its return counts too.
  const returnedAt = all.find(({ group, series }) => group === 'new' && series.node === null)?.at ?? begunAt;
  const beforeEnd = before.reduce((last, { at }) => Math.max(last, at), Math.max(begunAt, returnedAt));
  return {
    before: sumOccurrences(before) / getSpanUntil(before, beforeEnd),
    old: sumOccurrences(old) / getSpanUntil(old, movedAt ?? now),
    oldNodes: countNodes(old),
  };
}

/** Whether the time before or the old nodes show these signals about as often. */
export function isUsual(found: readonly RunOccurrence[], { before, old, oldNodes }: UsualRates): boolean {
  const rate = Math.max(before, old * Math.max(1, countNodes(found) / Math.max(1, oldNodes)));
  // Counting until now would make a signal usual again between two of its occurrences.
  const expected = rate * getSpanUntil(found, found.at(-1)?.at ?? 0);
  return sumOccurrences(found) <= Math.ceil(chanceFactor * expected + Math.min(slack.count, rate * slack.ms));
}
