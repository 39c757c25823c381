import { getAppName } from '../apps/summary.ts';
import { joinFirst } from '../count-text.ts';
import { minuteMs } from '../duration.ts';
import { type RestartCount, sortDifferences } from './compare.ts';
import { hasReplicas } from './compare-workloads.ts';
import type { Comparison, Difference, DifferenceVerdict } from './types.ts';

// Progress is a state that this wait has not seen before, so a crash loop renews nothing. It counts for all
// differences, because a kubelet pulls one image at a time.

/** What one wait remembers between comparisons. Its times count from the start of the wait, unless they are dates. */
export interface Patience {
  readonly lastDate: number;
  readonly waitedMs: number;
  readonly progressAtMs: number;
  /** Everything that has been settling. It stays after it has healed, so that flapping renews nothing. */
  readonly seen: ReadonlyMap<string, { readonly atMs: number; readonly date: number }>;
  /** The progress that has counted already. */
  readonly marks: ReadonlySet<string>;
  readonly restarts: ReadonlyMap<string, number>;
  /** For each crash loop, its restarts when there was last anything that it might be waiting for. */
  readonly crashes: ReadonlyMap<string, number>;
  /** For how long everything has been fine, or null if it is not. */
  readonly steadyMs: number | null;
}

/** A longer gap between comparisons is a suspended computer. */
const maxGapMs = 2 * minuteMs;
/** Keeps the journal and the screen small. The others show once these have healed or are accepted. */
const maxDifferences = 40;

/** A pull says nothing of its progress, so it has a limit of its own. */
const maxPullMs = 30 * minuteMs;
/** With the kubelet's back-off, this many restarts take at least 70 s. */
const maxCrashes = 4;

/** For this long, a wait takes up new signals, and pods that begin to fail on other nodes. */
const maxBystanderWaitMs = 10 * minuteMs;

const getId = ({ key, node }: Pick<Difference, 'key' | 'node'>): string => `${node} ${key}`;

export const getOverallVerdict = ({ differences }: Comparison): DifferenceVerdict => differences[0]?.verdict ?? 'fine';

interface PatienceInput {
  readonly comparison: Comparison;
  readonly restarts?: readonly RestartCount[];
  readonly date: number;
  readonly patienceMs: number;
}

function listOpenDifferences(
  { comparison: { differences }, restarts = [] }: PatienceInput,
  last: Patience | null,
): readonly Difference[] {
  const restarted = restarts
    .filter(
      (one) =>
        one.count > (last?.restarts.get(one.label) ?? one.count) &&
        !differences.some((other) => getId(other) === getId(one) && other.verdict !== 'fine'),
    )
    .map(
      ({ label, count: _count, ...about }): Difference => ({
        ...about,
        verdict: 'settling',
        text: `${label} has restarted again`,
        extent: 1,
      }),
    );
  // In a large cluster something is always restarting, and the wait would never end. The next wait takes it up.
  const isLateBystander = (one: Difference): boolean =>
    (one.isElsewhere === true || (one.endsByItself === true && one.verdict === 'settling')) &&
    last !== null &&
    !last.seen.has(getId(one)) &&
    !((one.wasReady || one.endsByItself) && last.waitedMs < maxBystanderWaitMs);
  return [...differences.filter((one) => !isLateBystander(one)), ...restarted];
}

/** A crash loop may be waiting for anything else that is missing, so its crashes count only while nothing is. */
function getCrashesAtStart(all: readonly Difference[], last: Patience | null): Patience['crashes'] {
  const missing = all.filter(({ key, extent }) => extent > 0 && hasReplicas(key));
  if (missing.some(({ crashes }) => crashes === undefined)) return new Map();
  return new Map(missing.map(({ key, crashes = 0 }) => [key, last?.crashes.get(key) ?? crashes]));
}

/**
 * Turns `settling` into `worse` once nothing has made progress for the whole patience. Any progress counts for all,
 * because a kubelet pulls one image at a time, and an application waits for its database.
 */
export function trackPatience(
  input: PatienceInput,
  last: Patience | null,
): { readonly comparison: Comparison; readonly patience: Patience } {
  const { comparison, restarts = [], date, patienceMs } = input;
  const gapMs = last ? Math.max(0, Math.min(maxGapMs, date - last.lastDate)) : 0;
  const waitedMs = (last?.waitedMs ?? 0) + gapMs;
  const all = listOpenDifferences(input, last);
  const open = new Map(all.filter(({ verdict }) => verdict !== 'fine').map((one) => [getId(one), one]));
  const getMark = (id: string): string => `${id} ${open.has(id) ? open.get(id)?.progress : 'healed'}`;
  const hasProgress = [...(last?.seen.keys() ?? [])].some((id) => !last?.marks.has(getMark(id)));
  const isPulling = all.some(
    (one) => one.isPulling && waitedMs - (last?.seen.get(getId(one))?.atMs ?? 0) < maxPullMs - patienceMs,
  );
  const crashes = getCrashesAtStart(all, hasProgress ? null : last);
  const progressAtMs = hasProgress || isPulling ? waitedMs : (last?.progressAtMs ?? 0);
  const seen = new Map([
    ...[...open.keys()].map((id) => [id, { atMs: waitedMs, date }] as const),
    ...(last?.seen ?? []),
  ]);
  const differences = all.map(
    ({
      progress: _progress,
      isElsewhere: _isElsewhere,
      isPulling: _isPulling,
      wasReady: _wasReady,
      endsByItself,
      crashes: count = 0,
      ...one
    }): Difference => {
      const first = seen.get(getId(one));
      if (one.verdict !== 'settling' || !first) return one;
      const isOver =
        waitedMs - Math.max(first.atMs, progressAtMs) >= patienceMs ||
        count - (crashes.get(one.key) ?? count) >= maxCrashes;
      return { ...one, since: first.date, verdict: isOver && !endsByItself ? 'worse' : 'settling' };
    },
  );
  const steadyMs = last?.steadyMs == null ? 0 : last.steadyMs + gapMs;
  return {
    comparison: { ...comparison, differences: sortDifferences(differences).slice(0, maxDifferences) },
    patience: {
      lastDate: date,
      waitedMs,
      progressAtMs,
      seen,
      crashes,
      marks: new Set([...(last?.marks ?? []), ...[...seen.keys()].map(getMark)]),
      restarts: new Map(restarts.map(({ label, count }) => [label, count])),
      steadyMs: open.size > 0 ? null : steadyMs,
    },
  };
}

/** The differences that hold the run up: the worse ones, or else those that it waits for. */
export const listDecisiveDifferences = (comparison: Comparison | undefined): readonly Difference[] =>
  comparison?.differences.filter(({ verdict }) => verdict !== 'fine' && verdict === getOverallVerdict(comparison)) ??
  [];

/** @param about - a node that the text around it names already */
export const formatDifference = (
  { node, text }: Pick<Difference, 'node' | 'text'>,
  about: string | null = null,
): string => (node === null || node === about ? text : `${node}: ${text}`);

/** Returns e.g. "kernel 6.18.5 → 6.18.9 · 41 of 42 applications up", and the differences that this leaves out. */
export function summarizeComparison<T extends Pick<Difference, 'key' | 'text'>>({
  workloads,
  differences,
}: Pick<Comparison, 'workloads'> & { readonly differences: readonly T[] }): {
  readonly summary: string;
  readonly details: readonly T[];
} {
  const details = differences.filter(({ key }) => key !== 'kernel');
  const parts = [
    ...differences.filter(({ key }) => key === 'kernel').map(({ text }) => text),
    workloads ? `${workloads.back} of ${workloads.total} applications up` : 'applications not compared',
    ...(details.length === 0 ? ['nothing else changed'] : []),
  ];
  return { summary: parts.join(' · '), details };
}

/** Names a cause once, however many workloads share it. */
export const formatDifferences = (all: readonly Difference[], about: string | null = null): readonly string[] =>
  [...Map.groupBy(all, (one) => one.cause ?? one).values()].flatMap((same) =>
    same.length < 2
      ? same.map((one) => formatDifference(one, about))
      : `${same.length} applications are not ready ${same[0]?.cause} (${joinFirst(
          same.map(({ key }) => getAppName(key)),
          3,
        )})`,
  );
