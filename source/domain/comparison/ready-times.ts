import { secondMs } from '../base/duration.ts';
import { isPodWell } from './compare-workloads.ts';
import { type Subject, toWorkloadSubject } from './findings.ts';
import type { WorkloadPod, WorkloadReading } from './types.ts';

/** Kubernetes cuts a condition's time down to the second. */
const roundingMs = secondMs;
/** A reading may miss a pod that became ready this long before it ended. */
const maxReadingLagMs = 5 * secondMs;

/** By our clock, when the last of the ready pods became ready. One that does not say counts from `now`. */
function findLastReadyAt(pods: readonly WorkloadPod[], { clockLeadMs = 0 }: WorkloadReading, now: number): number {
  return pods
    .filter(isPodWell)
    .map(({ readySince }) => (readySince === undefined ? now : Math.min(now, readySince - clockLeadMs + roundingMs)))
    .reduce((last, at) => Math.max(last, at), Number.NEGATIVE_INFINITY);
}

/**
 * Since when nothing has been missing, if this reading is the first to say so. Only pods tell when they became ready,
 * so anything else counts from `now`.
 * @param last - the previous reading: when it ended, and what it missed
 */
export function findSteadySince(
  last: { readonly at: number; readonly missing: readonly Subject[] },
  reading: WorkloadReading,
  now: number,
): number {
  const workloads = [...reading.workloads].map(([key, { pods }]) => ({
    subject: toWorkloadSubject(key),
    readyAt: findLastReadyAt(pods, reading, now),
  }));
  // Without a newly ready pod, the finding has ended for another reason, such as fewer replicas.
  const isProven = ({ kind, app }: Subject): boolean =>
    workloads.some(
      ({ subject, readyAt }) => subject.kind === kind && subject.app === app && readyAt >= last.at - maxReadingLagMs,
    );
  if (last.missing.length === 0 || !last.missing.every(isProven)) return now;
  const lastReadyAt = workloads.reduce((latest, { readyAt }) => Math.max(latest, readyAt), last.at);
  return Math.min(now, lastReadyAt);
}

/**
 * Since when the pods on these nodes count as watched.
 * @param notBefore - when the step's drain began or last evicted a replaced pod, or null if it has no drain
 */
export function findWatchedSince(
  reading: WorkloadReading,
  nodes: readonly string[],
  notBefore: number | null,
  now: number,
): number {
  const names = new Set<string | null>(nodes);
  const pods = [...reading.workloads.values()]
    .flatMap((workload) => workload.pods)
    .filter(({ node }) => names.has(node));
  return Math.max(notBefore ?? now, findLastReadyAt(pods, reading, now));
}
