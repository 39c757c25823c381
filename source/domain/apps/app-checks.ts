import { minuteMs } from '../base/duration.ts';
import { stableRunMs } from './restart-loops.ts';
import type { Application, AppPod, AppRecord } from './types.ts';

/** An application that did not work when it was checked. */
export interface FailingApp {
  readonly key: string;
  /** The Talos version of the node that it failed on, or null if it had no node. */
  readonly version: string | null;
  /** These two stay as they were first noted, for as long as it keeps failing. */
  readonly since: number;
  readonly changedAt: number;
  /** It was only starting or rolling out. */
  readonly isBrief?: boolean | undefined;
}

/** How the applications were at `until`. The nodes kept their versions from `at` on. */
export interface AppCheck {
  readonly at: number;
  readonly until: number;
  readonly count: number;
  readonly failing: readonly FailingApp[];
}

/** A pod in a crash loop is ready for a moment now and then, so only its restarts show how long that may have lasted. */
function getEarliestFailure({ createdAt, changedAt, restarts }: AppPod, now: number): number {
  const since = restarts > 0 ? Math.min(changedAt ?? now, now - restarts * stableRunMs) : (changedAt ?? 0);
  return Math.max(since, createdAt ?? 0) || now;
}

/** The earliest time from which the application may have been failing without a break. */
export function estimateFailingSince({ pods, periods, since }: Application, now: number): number {
  const starts = pods.flatMap((pod) => (pod.problem === null ? [] : getEarliestFailure(pod, now)));
  const stableUntil = periods.flatMap(({ state, since: from }, index) => {
    const until = periods[index + 1]?.since ?? now;
    return state === 'up' && until - from >= stableRunMs ? until : [];
  });
  return Math.max(Math.min(since, ...starts), ...stableUntil);
}

/** What is only being moved off a node has not failed. */
const isFailing = ({ state, hasProblem, isRollingOut, isFiller, periods }: Application): boolean =>
  hasProblem || isRollingOut || (state !== 'up' && !isFiller && !periods.at(-1)?.isDisrupted);

/** The first check after an upgrade is kept as it is from this long after it, as the upgrade's result. */
const resultAfterMs = 5 * minuteMs;
/** With more, the cluster is no baseline, and the note would crowd out others. */
const maxFailingApps = 200;

export interface AppCheckInput {
  readonly apps: AppRecord;
  /** By the node's name in Kubernetes. */
  readonly versions: ReadonlyMap<string | null, string | null>;
  /** When a node last changed its version, or 0. */
  readonly changedAt: number;
  readonly now: number;
}

/** Returns the last check brought up to date, or the next one. @param checks - oldest first */
export function checkApps(
  checks: readonly AppCheck[],
  { apps, versions, changedAt, now }: AppCheckInput,
): AppCheck | null {
  const last = checks.at(-1);
  const previous = checks.at(-2);
  const failing = [...apps.values()].filter(isFailing).map((app): FailingApp => {
    const known = last?.failing.find(({ key, isBrief }) => key === app.key && !isBrief);
    return {
      key: app.key,
      version: known ? known.version : (versions.get(app.pods.find(({ problem }) => problem)?.node ?? '') ?? null),
      since: known?.since ?? estimateFailingSince(app, now),
      changedAt: known?.changedAt ?? app.changedAt ?? 0,
      ...(!app.hasProblem && !known && { isBrief: true }),
    };
  });
  if (failing.length > maxFailingApps) return null;
  const isResult = last && previous && previous.at < changedAt && last.until - changedAt >= resultAfterMs;
  const at = !last || last.at < changedAt || isResult ? now : last.at;
  return { at, until: now, count: apps.size, failing };
}

/** Whether it already failed for a reason that this version cannot be. */
export const hasFailedBefore = ({ failing }: AppCheck, key: string, version: string): boolean =>
  failing.some((app) => app.key === key && app.version !== version);
