import { getAppName } from '../apps/summary.ts';
import type { Application, AppRecord, Setback } from '../apps/types.ts';
import { formatNameList } from '../count-text.ts';
import { hourMs, minuteMs, secondMs } from '../duration.ts';
import type { Difference } from './types.ts';

/** What the record of applications adds to a comparison, which otherwise sees only one moment. */
export interface AppHistory {
  readonly apps: AppRecord;
  readonly now: number;
  /** When the first node of the run booted. What failed earlier shows what is usual. */
  readonly begunAt: number;
  /** Since when all nodes are back, or null while one is not. */
  readonly backAt: number | null;
}

/** Pods stumble for this long after a node or another application has returned. */
const afterNodeMs = 30_000;
const afterOutageMs = 15_000;
/** A pod without a probe is ready for a moment between its crashes. `trackPatience` judges such loops. */
const minReadyMs = 10_000;
const memoryMs = 15 * minuteMs;
const probationLimitsMs = { min: minuteMs, max: 5 * minuteMs };
/** What fails more rarely than this is not expected to fail during a run. */
const maxUsualGapMs = 2 * hourMs;
/** Failing this many times as often as before is still chance. */
const chanceFactor = 3;

interface Outage {
  readonly app: Application;
  readonly from: number;
  readonly to: number;
}

/** The times in which an application was down through no fault of its own, and its clients may have failed with it. */
const listDisplacements = ({ apps, now }: AppHistory): readonly Outage[] =>
  [...apps.values()].flatMap((app) =>
    app.periods.flatMap(({ state, since, isDisplaced }, index) =>
      state === 'down' && isDisplaced
        ? { app, from: since - secondMs, to: app.periods[index + 1]?.since ?? Math.min(now, since + memoryMs) }
        : [],
    ),
  );

/** The mean time between its setbacks before the run. */
function getUsualGapMs(setbacks: readonly Setback[], begunAt: number): number {
  const earlier = setbacks.filter(({ at }) => at < begunAt && begunAt - at < maxUsualGapMs);
  const seen = earlier.length > 1 ? [(begunAt - Math.min(...earlier.map(({ at }) => at))) / earlier.length] : [];
  return Math.min(...seen, ...earlier.flatMap(({ meanGapMs }) => meanGapMs ?? []));
}

/** Returns the new setbacks of the pod that has most, unless the application had as many before. */
function listRelapses(
  app: Application,
  isExcused: (one: Setback) => boolean,
  { now, begunAt, backAt }: AppHistory,
): readonly Setback[] {
  const from = Math.max((backAt ?? now) + afterNodeMs, now - memoryMs);
  const recent = app.setbacks.filter(
    ({ at, crash, readyMs, pod }) =>
      at >= from && (crash === null || readyMs >= minReadyMs) && app.pods.some(({ id }) => id === pod),
  );
  const [most = []] = [...Map.groupBy(recent, ({ pod }) => pod).values()].sort((a, b) => b.length - a.length);
  const gapMs = getUsualGapMs(
    app.setbacks.filter((one) => !isExcused(one)),
    begunAt,
  );
  return gapMs < maxUsualGapMs && most.length <= Math.ceil((chanceFactor * (now - from)) / gapMs) ? [] : most;
}

/** Names the pods that came to a returned node shortly before this one failed. */
export function describeMovesBefore(
  { at, pod }: Setback,
  { apps }: AppHistory,
  returned: ReadonlyMap<string | null, string>,
): string {
  const isNear = (createdAt: number | null): boolean =>
    createdAt !== null && createdAt - at < minReadyMs && at - createdAt < 3 * minuteMs;
  const moved = [...apps.values()]
    .flatMap(({ key, pods }) =>
      pods
        .filter((one) => one.id !== pod && returned.has(one.node) && isNear(one.createdAt))
        .map(({ node, createdAt }) => ({ key, node, gapMs: Math.abs(at - Number(createdAt)) })),
    )
    .sort((a, b) => a.gapMs - b.gapMs);
  if (moved.length === 0) return '';
  const list = (names: readonly string[]): string => formatNameList([...new Set(names)]);
  return `; just before, ${list(moved.map(({ key }) => getAppName(key)))} moved to ${list(moved.map(({ node }) => node))}`;
}

function judgeRelapses(
  app: Application,
  outages: readonly Outage[],
  history: AppHistory,
  returned: ReadonlyMap<string | null, string>,
): Difference | null {
  const isExcused = ({ at }: Setback): boolean =>
    outages.some((one) => one.app !== app && at >= one.from && at <= one.to + afterOutageMs);
  // On a returned node, an excused crash proves nothing either, but is a reason to wait for another.
  const all = listRelapses(app, isExcused, history).filter(
    (one) => !isExcused(one) || (one.crash && returned.has(one.node)),
  );
  const [{ key }, first, last] = [app, all[0], all.at(-1)];
  if (!first || !last) return null;
  const node = returned.get(last.node);
  // One setback may be chance, and so may two failed probes. The wait is long enough for the next one.
  const isPattern = !isExcused(last) && (all.length >= 3 || all.filter(({ crash }) => crash !== null).length >= 2);
  const { min, max } = probationLimitsMs;
  const isOnProbation =
    history.now - last.at < Math.min(max, min + 1.5 * Math.min(last.readyMs, last.at - (history.backAt ?? 0)));
  const times = all.length === 1 ? 'once' : `${all.length} times`;
  const what =
    last.crash === null
      ? `became unready ${times} on ${last.node}`
      : `failed ${times} on ${last.node}: crashed with ${last.crash}`;
  return {
    key: `relapse ${key}`,
    node: null,
    verdict: isPattern ? 'worse' : isOnProbation ? 'settling' : 'fine',
    text: `${key} ${what}${node ? '' : describeMovesBefore(first, history, returned)}`,
    extent: 0,
    isOnProbation: true,
    ...(node ? { failsOn: [node] } : !isPattern && { isElsewhere: true, hasRelapsed: true }),
  };
}

/**
 * Finds the workloads that fail now and then, on any node, although they may be ready at this moment.
 * @param returned - the names of the returned nodes, by their names in Kubernetes
 */
export function findRelapses(
  history: AppHistory,
  returned: ReadonlyMap<string | null, string>,
  isWatched: (key: string) => boolean,
): readonly Difference[] {
  const outages = listDisplacements(history);
  return [...history.apps.values()]
    .filter(({ key, setbacks, isRollingOut }) => setbacks.length > 0 && !isRollingOut && isWatched(key))
    .flatMap((app) => judgeRelapses(app, outages, history, returned) ?? []);
}
