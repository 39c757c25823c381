import { minuteMs } from '../base/duration.ts';
import type { AppEvidence } from './evidence.ts';
import { findProbeKill } from './probe-kills.ts';
import type { Application, AppPod, FailingContainer } from './types.ts';

// A pod in a crash loop is ready for a while after each restart. That is no recovery.

/** The kubelet forgets a crash loop after a container has run for this long. */
export const stableRunMs = 10 * minuteMs;
/** The kubelet needs a moment to report an exit. */
const reportDelayMs = 15_000;
/** A loop that was not watched shows only in this many restarts, and a short last run. */
const unwatchedLoop = { minRestarts: 5, maxRunMs: 2 * minuteMs };

/** One restart is no alarm, but for this long it is too early to call its application healthy. */
const freshRestartMs = 2 * minuteMs;

export const hasRestarted = ({ pods }: Application): boolean => pods.some(({ failing }) => failing?.restart);

/** A reboot of its node does not count. */
export const hasJustRestarted = ({ pods }: Application, now: number): boolean =>
  pods.some(({ failing }) => failing?.restart && now - failing.restart.at < freshRestartMs);

/** Whether a restarted container has not yet run for twice as long as the last time. */
export function mayExitAgain({ restart }: FailingContainer, now: number): boolean {
  if (!restart || restart.lastRunMs >= stableRunMs) return false;
  return now - restart.at < Math.min(stableRunMs, 2 * restart.lastRunMs + reportDelayMs);
}

export const isRestartingAgain = ({ restarts, failing }: AppPod, now: number): boolean =>
  restarts >= 2 && failing !== undefined && mayExitAgain(failing, now);

/** An exit explains nothing if the container had recovered from it by the time that the pod became unready. */
export function withoutOldExit(pod: AppPod): AppPod {
  const { problem, failing, changedAt } = pod;
  if (problem === null || !failing?.restart || changedAt === null) return pod;
  if (changedAt - failing.restart.at < reportDelayMs || mayExitAgain(failing, changedAt)) return pod;
  const { restart, lastRun, ...container } = failing;
  return { ...pod, crash: null, failing: { ...container, exit: null } };
}

/** Like `findRecentExit`, but by the record, for a pod whose status has lost its last exit. */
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

/** Without a readiness probe, such a pod never looks unready. */
const isKilledAgain = (pod: AppPod, { listEvents }: AppEvidence, now: number): boolean =>
  isRestartingAgain(pod, now) && findProbeKill(pod, listEvents())?.isRepeated === true;

/**
 * Returns the exit that is likely to happen again. It only prolongs trouble, except at the first look, and for a probe
 * that has killed twice.
 */
export function findRecurringExit(evidence: AppEvidence, before: Application | undefined, now: number) {
  for (const pod of evidence.pods) {
    if (pod.isLeaving || pod.restarts < 2) continue;
    const isKnownLoop = before ? before.hasProblem : isInUnwatchedLoop(pod);
    if (!isKnownLoop && !isKilledAgain(pod, evidence, now)) continue;
    const exit = findRecordedCrash(pod, evidence, now) ?? findRecentExit(pod, now);
    if (exit !== null) return { exit, node: pod.node };
  }
  return null;
}
