import { minuteMs } from '../base/duration.ts';
import type { AppEvidence } from './assess.ts';
import type { Application, AppPod, FailingContainer } from './types.ts';

// A pod in a crash loop is ready for a while after each restart. That is no recovery.

/** The kubelet forgets a crash loop after a container has run for this long. */
export const stableRunMs = 10 * minuteMs;
/** The kubelet needs a moment to report an exit. */
const reportDelayMs = 15_000;
/** A loop that was not watched shows only in this many restarts, and a short last run. */
const unwatchedLoop = { minRestarts: 5, maxRunMs: 2 * minuteMs };

/** Whether a restarted container has not yet run for twice as long as the last time. */
export function mayExitAgain({ restart }: FailingContainer, now: number): boolean {
  if (!restart || restart.lastRunMs >= stableRunMs) return false;
  return now - restart.at < Math.min(stableRunMs, 2 * restart.lastRunMs + reportDelayMs);
}

/** The same by the record, for a pod whose status has lost its last exit. */
function findRecordedCrash({ id, changedAt }: AppPod, { failures }: AppEvidence, now: number): string | null {
  const last = failures.findLast(({ pod }) => pod === id);
  if (!last?.crash || last.readyMs <= 0 || last.readyMs >= stableRunMs) return null;
  const recoveryMs = Math.min(stableRunMs, Math.max(minuteMs, 2 * last.readyMs));
  return now - (changedAt ?? last.at) < recoveryMs ? last.crash : null;
}

/** A program that a probe has killed may exit with 0, so any exit counts. */
function findRecentExit({ failing, crash }: AppPod, now: number): string | null {
  if (!failing?.exit || !mayExitAgain(failing, now)) return null;
  return crash?.reason ?? `exit code ${failing.exit.code}`;
}

const isInUnwatchedLoop = ({ restarts, failing }: AppPod): boolean =>
  restarts >= unwatchedLoop.minRestarts && (failing?.restart?.lastRunMs ?? Infinity) < unwatchedLoop.maxRunMs;

/** Returns the exit that is likely to happen again. It only prolongs trouble, except at the first look. */
export function findRecurringExit(evidence: AppEvidence, before: Application | undefined, now: number) {
  if (before && !before.isTroubled) return null;
  for (const pod of evidence.pods) {
    if (pod.isLeaving || pod.restarts < 2 || (!before && !isInUnwatchedLoop(pod))) continue;
    const exit = findRecordedCrash(pod, evidence, now) ?? findRecentExit(pod, now);
    if (exit !== null) return { exit, node: pod.node };
  }
  return null;
}
