import { minuteMs } from '../base/duration.ts';
import { toWorkloadKey } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import { toRunApplication } from './cron-jobs.ts';
import { type EventSubject, listPodSubjects, usualStartMs } from './event-reads.ts';
import { errorGraceMs, findSchedulerVerdict, hasLastingError, isLastingRefusal } from './stated-errors.ts';
import type { Application, AppPod } from './types.ts';

export interface WatchedJob {
  /** "NAMESPACE/NAME" */
  readonly id: string;
  /** The key of its CronJob, or else its own. */
  readonly key: string;
  readonly createdAt: number;
  /** It has not ended, is not suspended, and by its status has no ready pod. */
  readonly isWaiting: boolean;
  /** Set if it has failed and has no owner that would try again. */
  readonly failure?: { readonly reason: string; readonly at: number };
}

interface JobSurroundings {
  readonly downNodes: ReadonlySet<string>;
  listEvents(job: string, pods: readonly AppPod[]): readonly PodWarning[];
  findFailedPod(job: string): AppPod | undefined;
}

/** A failed Job may stay for ever. It is news for as long as Kubernetes keeps its events. */
const failureNewsMs = 60 * minuteMs;

/** Jobs often queue for room by design. */
const queuePattern = /Insufficient |Too many pods|exceeded quota/;
/** The scheduler says this of every node if the pod would not even fit an empty one. */
const neverFitsPattern = /0\/(\d+) nodes are available: \1 Preemption is not helpful/;

/** Follows what a CronJob's status does not show: Jobs that cannot start, and failed Jobs that have no owner. */
export class JobRecorder {
  readonly #jobs = new Map<string, WatchedJob>();
  /** The unfinished pods that belong to no application, by their ID. */
  readonly #pods = new Map<string, AppPod>();
  #blocked: readonly Application[] = [];

  put(job: WatchedJob): void {
    if (job.isWaiting || job.failure) this.#jobs.set(job.id, job);
    else this.remove(job.id);
  }

  remove(id: string): void {
    this.#jobs.delete(id);
  }

  putPod(pod: AppPod): void {
    if (pod.owner !== undefined) this.#pods.set(pod.id, pod);
  }

  removePod(id: string): void {
    this.#pods.delete(id);
  }

  #listWaiting(now: number, minAgeMs: number) {
    const late = [...this.#jobs.values()].filter(
      ({ isWaiting, createdAt }) => isWaiting && now - createdAt >= minAgeMs,
    );
    if (late.length === 0) return [];
    const byJob = Map.groupBy(this.#pods.values(), ({ id, owner }) => id.replace(/\/.*/, `/${owner}`));
    return late.map((job) => ({ job, pods: byJob.get(job.id) ?? [] }));
  }

  listEventSubjects(isReported: (key: string) => boolean, now: number): readonly EventSubject[] {
    return this.#listWaiting(now, usualStartMs).flatMap(({ job, pods }) => {
      if (pods.length === 0) return { key: toWorkloadKey('Job', job.id), version: '', isReported: isReported(job.key) };
      const pod = pods.find(isUnstarted);
      return pod ? listPodSubjects(pod, isReported(job.key)) : [];
    });
  }

  listProblemJobs(surroundings: JobSurroundings, now: number): readonly Application[] {
    const reported = this.#blocked.flatMap(({ pods }) => pods);
    this.#blocked = this.#listWaiting(now, errorGraceMs).flatMap(
      ({ job, pods }) => findBlockedRun(job, pods, { ...surroundings, reported }, now) ?? [],
    );
    const failed = [...this.#jobs.values()].flatMap(({ id, key, failure }) => {
      if (!failure || now - failure.at > failureNewsMs) return [];
      const failedJob = { name: id.replace(/.*\//, ''), reason: failure.reason };
      const failedPod = surroundings.findFailedPod(id);
      const app = toRunApplication(key, { since: failure.at, reason: `it has failed: ${failure.reason}`, failedJob });
      return { ...app, ...(failedPod && { failedPod }) };
    });
    return [...failed, ...this.#blocked];
  }
}

function isUnstarted(pod: AppPod): boolean {
  const verdict = findSchedulerVerdict(pod) ?? '';
  return pod.phase === 'Pending' && !pod.isLeaving && (!queuePattern.test(verdict) || neverFitsPattern.test(verdict));
}

function findBlockedRun(
  { id, key, createdAt }: WatchedJob,
  pods: readonly AppPod[],
  { downNodes, listEvents, reported }: JobSurroundings & { readonly reported: readonly AppPod[] },
  now: number,
): Application | undefined {
  const pod = pods.find(isUnstarted);
  if (!pod && pods.length > 0) return undefined;
  const events = listEvents(id, pod ? [pod] : []);
  const isRefusal = (event: PodWarning): boolean =>
    isLastingRefusal(event, createdAt) && !queuePattern.test(event.message);
  const isReported = reported.some(({ uid }) => uid === pod?.uid);
  const isBlocked = pod
    ? hasLastingError(pod, { downNodes, listEvents: () => events, isReported }, now)
    : events.some(isRefusal);
  if (!isBlocked) return undefined;
  const app = toRunApplication(key, { since: createdAt, reason: pod?.problem ?? 'its pod cannot be created' });
  return { ...app, trouble: 'blocked run', events, ...(pod && { pods: [pod], node: pod.node }) };
}
