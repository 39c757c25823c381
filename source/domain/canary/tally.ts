import { minuteMs } from '../duration.ts';
import type { NodeStep } from './disruptions.ts';
import { type CanaryContext, getOccurrenceGroup } from './evidence.ts';
import { listOccurrences, type SignalSeries } from './signals.ts';

/** How often something has happened since the run began. It is for the user's eyes; `judge.ts` decides. */
export interface SignalCount {
  readonly onNew: number;
  readonly onOld: number;
  /** The subject that has had it most often on new nodes. */
  readonly mostly: string | null;
}

export interface SignalTally {
  readonly crashes: SignalCount;
  readonly warnings: SignalCount;
}

/** A container that has never been ready has the kind `starting`, but it crashes all the same. */
const isCrash = ({ kind, signature }: SignalSeries): boolean =>
  signature === 'crash' || ['crash', 'failed', 'boot'].includes(kind);

/** Every healthy boot makes a node warn about itself for a moment. */
const isBootWarning = (series: SignalSeries, at: number, steps: readonly NodeStep[]): boolean =>
  series.subject === '' && !isCrash(series) && steps.some(({ to }) => to !== null && at > to && at <= to + minuteMs);

function countSignals(all: readonly SignalSeries[], context: CanaryContext): SignalCount {
  const stepsByNode = Map.groupBy(context.steps, ({ node }) => node);
  const seen = all.flatMap((series) => {
    const { node, subject } = series;
    if (node === null) return [];
    const steps = stepsByNode.get(node) ?? [];
    return listOccurrences(series)
      .filter(([at]) => !isBootWarning(series, at, steps))
      .map(([at, count]) => ({
        subject: subject || node,
        count,
        group: getOccurrenceGroup(node, at, steps, context),
      }));
  });
  const sum = (some: typeof seen): number => Math.round(some.reduce((total, { count }) => total + count, 0));
  const onNew = seen.filter(({ group }) => group === 'new');
  const [most] = [...Map.groupBy(onNew, ({ subject }) => subject)].sort(([, a], [, b]) => sum(b) - sum(a));
  return { onNew: sum(onNew), onOld: sum(seen.filter(({ group }) => group === 'old')), mostly: most?.[0] ?? null };
}

/** Counts the signals on new and on old nodes, without those of a node's own drain and reboot. */
export const tallySignals = (all: readonly SignalSeries[], context: CanaryContext): SignalTally => ({
  crashes: countSignals(all.filter(isCrash), context),
  warnings: countSignals(
    all.filter((series) => !isCrash(series) && series.kind !== 'starting'),
    context,
  ),
});
