import { minuteMs, secondMs } from '../base/duration.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { AppPod } from './types.ts';
import { isAboutPod } from './warnings.ts';

export interface ProbeKill {
  readonly probe: 'liveness' | 'startup';
  /** How the probe fails, or else that the kubelet restarts the container for it. */
  readonly message: string;
  /** The probe already failed before the run that was killed. */
  readonly isRepeated: boolean;
}

/** What a program exits with after SIGTERM if it has a handler, after SIGKILL, and after SIGTERM without a handler. */
const signalExitCodes = [0, 137, 143];
/** As the first process of a container, a Go program without a handler exits with this. So does one that panics. */
const goExitCode = 2;
/** The kubelet stops repeating its events, while the kills go on. */
const maxEventAgeMs = 15 * minuteMs;
/** A program that has no handler ends at once, but the times have whole seconds. */
const promptExitMs = 2 * secondMs;
/** The default `terminationGracePeriodSeconds`. */
const stopMs = 30 * secondMs;

/** @param delayMs - from the last event to the exit. That event states the kill, or else only that the probe has failed. */
function isExitOfKill(code: number, delayMs: number, isKillStated: boolean): boolean {
  if (signalExitCodes.includes(code)) return true;
  if (code === goExitCode) return isKillStated || Math.abs(delayMs) <= promptExitMs;
  return isKillStated && delayMs >= -promptExitMs && delayMs <= stopMs;
}

/**
 * Returns the probe for which the kubelet has ended the container's last run. A container that crashes by itself fails
 * its probes too, so a failed probe alone proves nothing.
 * @param failingSince - when this failure was first seen, if that was before the last exit
 */
export function findProbeKill(pod: AppPod, all: readonly PodWarning[], failingSince = Infinity): ProbeKill | null {
  const { failing, crash } = pod;
  if (!failing?.exit || failing.exit.reason === 'OOMKilled') return null;
  const { code } = failing.exit;
  const exitedAt = failing.lastRun?.until ?? crash?.at ?? failing.restart?.at ?? 0;
  // While a pod stays unready, its failure is the same one, however old its events grow.
  const unreadySince = (pod.problem === null ? null : pod.changedAt) ?? Infinity;
  const since = Math.min(unreadySince, Math.min(exitedAt, failingSince) - maxEventAgeMs);
  const events = all.filter((event) => isAboutPod(pod, event) && (event.lastAt ?? 0) >= since);
  const kill = events.findLast(({ message }) => message.startsWith(`Container ${failing.name} failed `));
  const failure = events.findLast(({ message }) => /^(?:Liveness|Startup) probe/.test(message));
  const stated = kill ?? failure;
  if (!stated) return null;
  if (!isExitOfKill(code, exitedAt - (stated.lastAt ?? 0), kill !== undefined)) return null;
  const startedAt = failing.lastRun?.since ?? 0;
  return {
    probe: /startup probe/i.test(stated.message) ? 'startup' : 'liveness',
    message: (failure ?? stated).message,
    isRepeated: (stated.at ?? Infinity) <= startedAt,
  };
}
