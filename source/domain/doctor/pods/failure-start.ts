import type { Application, AppPod } from '../../apps/types.ts';
import { minuteMs } from '../../base/duration.ts';
import { findFailingPod, listFailingPods } from './app-facts.ts';

/** When an application began to fail. Kubernetes dates only a pod's last exit, so this may be a range. */
export interface FailureStart {
  readonly earliest: number;
  readonly latest: number;
}

/** A failure this soon after a change is blamed on it. */
const maxChangeDelayMs = 10 * minuteMs;
/** A Deployment that recreates its pods is unavailable while the old ones stop, before it has its new revision. */
const maxStopMs = minuteMs;
/** Failures that are further apart are not the same trouble. */
const maxFailureGapMs = 15 * minuteMs;

/** The kubelet restarts a container at once, then after 10 s, and doubles that delay up to five minutes. */
const firstBackOffsMs = [0, 10_000, 20_000, 40_000, 80_000, 160_000];
const maxBackOffMs = 5 * minuteMs;
/** A container that keeps failing usually runs for less than this each time. */
const usualRunMs = minuteMs;

function estimateLoopStart({ crash, failing, restarts, createdAt, changedAt }: AppPod): number {
  const exitAt = crash?.at ?? failing?.restart?.at;
  // A pod that has been unready for longer is dated by that.
  if (exitAt === undefined || Math.abs(exitAt - (changedAt ?? 0)) > maxFailureGapMs) return Infinity;
  const firstMs = firstBackOffsMs.slice(0, restarts).reduce((sum, ms) => sum + ms, 0);
  const laterMs = Math.max(0, restarts - firstBackOffsMs.length) * maxBackOffMs;
  return Math.max(createdAt ?? 0, exitAt - firstMs - laterMs - restarts * usualRunMs);
}

export function estimateFailureStart(app: Application): FailureStart {
  const pods = [...listFailingPods(app), findFailingPod(app) ?? []].flat();
  let latest = Math.min(
    app.unavailableSince ?? Infinity,
    app.problemSince ?? Infinity,
    app.state === 'up' ? Infinity : app.since,
    ...pods.map(
      ({ problem, changedAt, createdAt }) => (problem === null ? null : (changedAt ?? createdAt)) ?? Infinity,
    ),
  );
  for (const { at } of app.failures.toSorted((a, b) => b.at - a.at))
    if (at < latest && latest - at < maxFailureGapMs) latest = at;
  return { earliest: Math.min(latest, ...pods.map(estimateLoopStart)), latest };
}

export const hasBegunWith = (changedAt: number, { earliest, latest }: FailureStart): boolean =>
  changedAt > earliest - maxChangeDelayMs && changedAt <= latest + maxStopMs;

/** In a wide range, a later change may as well be an attempt at a repair. */
export const isNearEarliest = (changedAt: number, { earliest }: FailureStart): boolean =>
  changedAt <= earliest + maxChangeDelayMs;
