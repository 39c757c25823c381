import { minuteMs, secondMs } from '../duration.ts';
import type { Disruptions, NodeStep } from './disruptions.ts';
import { listOccurrences, type SignalKind, type SignalSeries } from './signals.ts';

export interface CanaryContext extends Disruptions {
  readonly now: number;
  /** When the run began. */
  readonly begunAt: number;
  /** The nodes that have the change, by their names in Kubernetes. `since` is set if an earlier run made it. */
  readonly newNodes: ReadonlyMap<string, { readonly name: string; readonly since?: number | undefined }>;
}

/** One occurrence of a signal, with its place in the run. */
export interface Sighting {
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
  readonly name: NonNullable<Sighting['excuse']>;
  readonly from: number;
  readonly to: number;
}

const getEnd = ({ to }: { readonly to: number | null }): number => to ?? Number.POSITIVE_INFINITY;

function listExcuses({ kind, subject, node }: SignalSeries, { steps, outages }: CanaryContext): readonly Excuse[] {
  const isWarning = kind === 'warning' || kind === 'starting';
  const own = steps
    .filter((step) => step.node === node)
    .map((step) => ({ name: 'reboot', from: step.from, to: getEnd(step) }) as const);
  if (kind === 'boot') return own;
  // Peers warn of any node that is away. But only an API server's absence makes other things fail.
  const others = steps.flatMap((step) =>
    step.downAt !== null && (isWarning || step.isControlPlane)
      ? ({ name: 'control plane', from: step.downAt, to: getEnd(step) } as const)
      : [],
  );
  const relevant = outages.filter((one) => {
    if (subject === '' && node !== null) return one.subject === '';
    if (one.subject === subject) return isWarning;
    return one.isDown || node === null;
  });
  const lacking = relevant.map(
    ({ subject: other, from, to }) =>
      ({
        name: other === '' ? 'control plane' : 'outage',
        from,
        to: Math.min(getEnd({ to }), from + maxOutageMs),
      }) as const,
  );
  return [...own, ...others, ...lacking];
}

/** Null for what counts for neither side: a node's own step, and a node that had the change and lost it. */
function getGroup(
  node: string | null,
  at: number,
  steps: readonly NodeStep[],
  context: CanaryContext,
): Sighting['group'] | null {
  const changedAt = steps.find(({ downAt }) => downAt !== null)?.from ?? Number.POSITIVE_INFINITY;
  if (node === null) return at < changedAt ? 'before' : 'new';
  if (steps.some((step) => at >= step.from - leadMs && at <= getEnd(step))) return null;
  const known = context.newNodes.get(node);
  if (at > (known?.since ?? changedAt)) return known ? 'new' : null;
  return at < context.begunAt ? 'before' : 'old';
}

/** Places each occurrence of a series in the run. */
export function listSightings(series: SignalSeries, context: CanaryContext): readonly Sighting[] {
  const { node, kind } = series;
  const steps = node === null ? context.steps : context.steps.filter((step) => step.node === node);
  let excuses: readonly Excuse[] | undefined;
  return listOccurrences(series).flatMap(([at, count]) => {
    const group = getGroup(node, at, steps, context);
    if (group === null) return [];
    if (at < context.begunAt) return { series, at, count, group, excuse: null, isDuring: false };
    excuses ??= listExcuses(series, context);
    const near = excuses.filter(({ from, to }) => at >= from - leadMs && at <= to + soonMsByKind[kind]);
    return { series, at, count, group, excuse: near[0]?.name ?? null, isDuring: near.some(({ to }) => at <= to) };
  });
}

export const countSightings = (all: readonly Sighting[]): number => all.reduce((sum, { count }) => sum + count, 0);

const countNodes = (all: readonly Sighting[]): number => new Set(all.map(({ series }) => series.node)).size;

/** Failing this many times as often as usual is still chance. */
const chanceFactor = 3;
/** So are a few more than that, if it usually happens within this time. */
const slack = { count: 3, ms: 30 * minuteMs };

/** Occurrences a millisecond, from the first of them until `end`. */
const getRate = (all: readonly Sighting[], end: number): number =>
  all.length === 0 ? 0 : countSightings(all) / Math.max(minuteMs, end - Math.min(...all.map(({ at }) => at)));

/**
 * Whether the time before or the old nodes show these signals about as often.
 * @param usual - sightings of any group, of which those on new nodes are left out
 */
export function isUsual(
  found: readonly Sighting[],
  usual: readonly Sighting[],
  { now, begunAt }: CanaryContext,
): boolean {
  const before = usual.filter(({ group }) => group === 'before');
  // What old nodes report only because of a reboot or an outage shows what is usual for just as long.
  const isCurrent = ({ at, series }: Sighting): boolean => series.kind === 'warning' && now - at < minuteMs;
  const old = usual.filter((one) => one.group === 'old' && (one.excuse === null || isCurrent(one)));
  const oldRate = getRate(old, now) * Math.max(1, countNodes(found) / Math.max(1, countNodes(old)));
  const rate = Math.max(getRate(before, Math.max(begunAt, ...before.map(({ at }) => at))), oldRate);
  const spanMs = Math.max(minuteMs, now - Math.min(...found.map(({ at }) => at)));
  return countSightings(found) <= Math.ceil(chanceFactor * rate * spanMs + Math.min(slack.count, rate * slack.ms));
}
