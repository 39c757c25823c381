import { minuteMs } from '../base/duration.ts';
import {
  type Assessment,
  type Comparison,
  type Difference,
  differenceVerdicts,
  type RunFinding,
  type Subject,
} from './findings.ts';
import { findSteadySince } from './ready-times.ts';
import type { WorkloadReading } from './types.ts';

/** What one wait remembers between assessments. Its times count from the start of the wait, unless they are dates. */
export interface Clock {
  readonly lastDate: number;
  readonly waitedMs: number;
  readonly progressAtMs: number;
  /** Everything that has held the run. It stays after it has healed, so that flapping renews nothing. */
  readonly seen: ReadonlyMap<string, { readonly atMs: number; readonly date: number }>;
  /** The progress that has counted already, by what has needed patience. */
  readonly marks: ReadonlyMap<string, ReadonlySet<string | undefined>>;
  /** For how long only signals and pods on untouched nodes have held the run, or null if they do not. */
  readonly doubtMs: number | null;
  /** For how long nothing has been missing, or null if something is. */
  readonly steadyMs: number | null;
  readonly missing: readonly Subject[];
}

/** A longer gap between assessments is a suspended computer. */
const maxGapMs = 2 * minuteMs;
/** Keeps the journal and the screen small. The others show once these have healed or are accepted. */
const maxDifferences = 40;
/** A pull says nothing of its progress, so it has a limit of its own. */
const maxPullMs = 30 * minuteMs;
/** In a large cluster something is always restarting. After this long, further doubts are notes, or the wait would never end. */
const maxDoubtMs = 10 * minuteMs;

const getId = ({ key, node }: RunFinding): string => `${node} ${key}`;

const isDoubt = ({ waitUntil, isElsewhere }: RunFinding): boolean =>
  typeof waitUntil === 'number' || isElsewhere === true;

function toDifference(finding: RunFinding, isWaiting: boolean, firstSeenAt: number | undefined): Difference {
  const { verdict, waitUntil, progress: _progress, isPulling: _pull, isElsewhere: _other, ...rest } = finding;
  const { counts, reason: _reason, since = firstSeenAt, ...about } = rest;
  const text = counts ? `${about.text} (${counts})` : about.text;
  const doubt = isWaiting && typeof waitUntil === 'number' && { isInDoubt: true };
  if (verdict === 'stop') return { ...about, text, since, verdict: isWaiting ? 'settling' : 'worse', ...doubt };
  return { ...about, text, verdict: 'fine', ...(verdict === 'note' && { isNote: true }) };
}

const getRank = ({ verdict, isNote }: Difference): number => differenceVerdicts.indexOf(verdict) + (isNote ? 0.5 : 0);

/**
 * Ends the wait of each finding whose time has come. The patience runs while nothing reaches a state that this wait has
 * not seen. Any progress counts for all, because a kubelet pulls one image at a time, and an application waits for its
 * database.
 */
export function decide(
  { findings, workloads, network }: Assessment,
  { date, patienceMs }: { readonly date: number; readonly patienceMs: number },
  last: Clock | null,
): { readonly comparison: Comparison; readonly clock: Clock } {
  const gapMs = last ? Math.max(0, Math.min(maxGapMs, date - last.lastDate)) : 0;
  const addGap = (ms: number | null | undefined): number => (ms == null ? 0 : ms + gapMs);
  const waitedMs = addGap(last?.waitedMs);
  const isLate = (finding: RunFinding): boolean =>
    addGap(last?.doubtMs) >= maxDoubtMs && isDoubt(finding) && !last?.seen.has(getId(finding));
  const all = findings.map((finding): RunFinding => (isLate(finding) ? { ...finding, verdict: 'note' } : finding));
  const open = all.filter(({ verdict }) => verdict === 'stop');
  const seen = new Map([
    ...open.map((finding) => [getId(finding), { atMs: waitedMs, date }] as const),
    ...(last?.seen ?? []),
  ]);
  const getAgeMs = (finding: RunFinding): number => waitedMs - (seen.get(getId(finding))?.atMs ?? 0);

  const states = new Map(
    open.flatMap((finding) => (finding.waitUntil === 'patience' ? [[getId(finding), finding.progress]] : [])),
  );
  const getState = (id: string) => (states.has(id) ? states.get(id) : 'healed');
  const hasProgress =
    [...(last?.marks ?? [])].some(([id, known]) => !known.has(getState(id))) ||
    open.some((finding) => finding.isPulling && getAgeMs(finding) < maxPullMs - patienceMs);
  const progressAtMs = hasProgress ? waitedMs : (last?.progressAtMs ?? 0);
  const marks = new Map(
    [...(last?.marks.keys() ?? []), ...states.keys()].map((id) => [id, new Set(last?.marks.get(id)).add(getState(id))]),
  );

  const isWaiting = (finding: RunFinding): boolean =>
    finding.waitUntil === 'patience'
      ? Math.min(getAgeMs(finding), waitedMs - progressAtMs) < patienceMs
      : Number(finding.waitUntil) > date;
  const differences = all
    .map((finding) => toDifference(finding, isWaiting(finding), seen.get(getId(finding))?.date))
    .sort((a, b) => getRank(b) - getRank(a))
    .slice(0, maxDifferences);
  const doubtMs = open.length > 0 && open.every(isDoubt) ? addGap(last?.doubtMs) : null;
  const missing = open.flatMap(({ waitUntil, subject }) => (typeof waitUntil === 'number' ? [] : subject));
  const steadyMs = missing.length > 0 ? null : addGap(last?.steadyMs);
  return {
    comparison: { workloads, differences, ...(network && { network }) },
    clock: { lastDate: date, waitedMs, progressAtMs, seen, marks, doubtMs, steadyMs, missing },
  };
}

/** Lets a steady time that has just begun count from when the pods became ready. */
export function backdateSteadyTime(clock: Clock, last: Clock | null, reading: WorkloadReading): Clock {
  const { lastDate: now, steadyMs } = clock;
  if (steadyMs === null || last?.steadyMs !== null || now - last.lastDate > maxGapMs) return clock;
  return { ...clock, steadyMs: now - findSteadySince({ at: last.lastDate, missing: last.missing }, reading, now) };
}

/** Nothing is steady until the node is back, and no pod can tell when that was. */
export const withNodeMissing = (clock: Clock): Clock => ({ ...clock, steadyMs: null, missing: [{ kind: 'node' }] });

/** When the steady time is over. Null while something is missing or in doubt. */
export const getSteadyEnd = (clock: Clock | null, steadyMs: number): number | null =>
  clock?.steadyMs == null || clock.doubtMs !== null ? null : clock.lastDate - clock.steadyMs + steadyMs;
