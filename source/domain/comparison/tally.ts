import { createOccurrenceLister, type RunContext, type RunOccurrence, sumOccurrences } from './occurrences.ts';
import type { SignalSeries } from './signals.ts';

/** How often something has happened since the run began. It is for the user's eyes; `count-signals.ts` decides. */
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

function summarize(all: readonly RunOccurrence[]): SignalCount {
  const sum = (some: readonly RunOccurrence[]): number => Math.round(sumOccurrences(some));
  const onNew = all.filter(({ group }) => group === 'new');
  const [most] = [...Map.groupBy(onNew, ({ series }) => series.subject || series.node)].sort(
    ([, a], [, b]) => sum(b) - sum(a),
  );
  return { onNew: sum(onNew), onOld: sum(all.filter(({ group }) => group === 'old')), mostly: most?.[0] ?? null };
}

/** Counts the signals on new and on old nodes, without those that a reboot or an outage of the run explains. */
export function tallySignals(all: readonly SignalSeries[], context: RunContext): SignalTally {
  const counted = all
    .filter(({ node, kind }) => node !== null && kind !== 'starting')
    .flatMap(createOccurrenceLister(context))
    .filter(({ excuse }) => excuse === null);
  const isCrash = ({ series }: RunOccurrence): boolean => ['crash', 'failed', 'boot'].includes(series.kind);
  return {
    crashes: summarize(counted.filter(isCrash)),
    warnings: summarize(counted.filter((occurrence) => !isCrash(occurrence))),
  };
}
