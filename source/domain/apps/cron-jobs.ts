import { parseWorkloadKey } from '../kubernetes/workload.ts';
import type { Application, AppPod } from './types.ts';

export interface WatchedCronJob {
  /** "CronJob NAMESPACE/NAME" */
  readonly id: string;
  readonly uid: string;
  readonly isSuspended: boolean;
  /** By the cluster's clock, like the times of its runs. It is 0 if no run has succeeded. */
  readonly succeededAt: number;
  /** When its last run was due. It is 0 while one is active, or if the status might not show that it succeeded. */
  readonly endedRunScheduledAt: number;
}

/** A finished Job of a CronJob. */
export interface CronJobRun {
  readonly name: string;
  readonly cronJobUid: string;
  readonly createdAt: number;
  readonly endedAt: number;
  /** E.g. "BackoffLimitExceeded". Null if it has succeeded. */
  readonly failure: string | null;
}

type RunFailure = Pick<Application, 'since' | 'reason' | 'failedJob'>;

/** A Job says why it failed. Once it is removed, the CronJob still shows a run that no success has followed. */
function findRunFailure(cronJob: WatchedCronJob, run: CronJobRun | undefined): RunFailure | null {
  const { isSuspended, succeededAt, endedRunScheduledAt } = cronJob;
  if (isSuspended) return null;
  if (run?.failure && run.endedAt > succeededAt)
    return {
      since: run.endedAt,
      reason: `its last run failed: ${run.failure} (Job ${run.name})`,
      failedJob: { name: run.name, reason: run.failure },
    };
  if (endedRunScheduledAt <= Math.max(succeededAt, run?.endedAt ?? 0)) return null;
  return { since: endedRunScheduledAt, reason: 'its last run did not succeed, and its Job was removed' };
}

/** Nothing is down between two runs, so it wants no pod, and is `up`. */
export const toRunApplication = (key: string, failure: RunFailure): Application => ({
  key,
  state: 'up',
  ...failure,
  ready: 0,
  wanted: 0,
  node: '',
  hasProblem: true,
  trouble: 'failed run',
  isRollingOut: false,
  isFiller: false,
  services: [],
  emptyServices: [],
  refusal: null,
  pods: [],
  periods: [],
  failures: [],
});

/** Jobs that belong to no CronJob may fail without end. */
const maxFailedPods = 200;
const maxRestartingPods = 3;

/** Remembers each CronJob's last run, also after its Job was deleted. */
export class CronJobRecorder {
  readonly #cronJobs = new Map<string, WatchedCronJob>();
  /** By the UID of the CronJob. */
  readonly #lastRuns = new Map<string, CronJobRun>();
  /** The newest failed pod of each Job, by "NAMESPACE/JOB". A Job deletes some of them when it gives up. */
  readonly #failedPods = new Map<string, AppPod>();
  #hasChanged = false;

  put(cronJob: WatchedCronJob): void {
    const before = this.#cronJobs.get(cronJob.id);
    // The next run replaces the time in the status, but a failure lasts until that run has succeeded.
    const remembered = before?.uid === cronJob.uid ? before.endedRunScheduledAt : 0;
    this.#cronJobs.set(cronJob.id, { ...cronJob, endedRunScheduledAt: cronJob.endedRunScheduledAt || remembered });
    this.#hasChanged = true;
  }

  remove(id: string): void {
    this.#cronJobs.delete(id);
    this.#hasChanged = true;
  }

  putRun(run: CronJobRun): void {
    if (run.createdAt < (this.#lastRuns.get(run.cronJobUid)?.createdAt ?? 0)) return;
    this.#lastRuns.set(run.cronJobUid, run);
    this.#hasChanged = true;
  }

  putPod(pod: AppPod): void {
    if (pod.isLeaving) this.removePod(pod.id);
    const isKnown = pod.isLeaving && [...this.#failedPods.values()].some(({ id }) => id === pod.id);
    // The exit with which a deleted pod ends is not the one that it has failed with.
    if (isKnown || pod.owner === undefined || !(pod.phase === 'Failed' || pod.crash)) return;
    const job = pod.id.replace(/\/.*/, `/${pod.owner}`);
    if ((pod.createdAt ?? 0) < (this.#failedPods.get(job)?.createdAt ?? 0)) return;
    this.#failedPods.set(job, pod);
    const [oldest] = this.#failedPods.keys();
    if (oldest && this.#failedPods.size > maxFailedPods) this.#failedPods.delete(oldest);
    this.#hasChanged = true;
  }

  /** Keeps how the pod has failed, and notes that no command can name it any more. */
  removePod(id: string): void {
    for (const [job, pod] of this.#failedPods) {
      if (pod.id !== id || pod.isLeaving) continue;
      this.#failedPods.set(job, { ...pod, isLeaving: true });
      this.#hasChanged = true;
    }
  }

  /** @param job - "NAMESPACE/NAME" */
  findFailedPod(job: string): AppPod | undefined {
    return this.#failedPods.get(job);
  }

  /** Lists the latest pods that restart in place. Their Job deletes them when it gives up, and their logs with them. */
  listRestartingPods(): readonly AppPod[] {
    return [...this.#failedPods.values()].filter(({ phase }) => phase !== 'Failed').slice(-maxRestartingPods);
  }

  /** Lists the CronJobs whose last run has failed. Returns null if nothing has arrived since the last call. */
  settle(): readonly Application[] | null {
    if (!this.#hasChanged) return null;
    this.#hasChanged = false;
    const cronJobs = [...this.#cronJobs.values()];
    const uids = new Set(cronJobs.map(({ uid }) => uid));
    for (const uid of this.#lastRuns.keys()) if (!uids.has(uid)) this.#lastRuns.delete(uid);
    return cronJobs.flatMap((cronJob) => {
      const run = this.#lastRuns.get(cronJob.uid);
      const failure = findRunFailure(cronJob, run);
      if (!failure) return [];
      const { namespace } = parseWorkloadKey(cronJob.id);
      const failedPod = failure.failedJob && this.#failedPods.get(`${namespace}/${failure.failedJob.name}`);
      return { ...toRunApplication(cronJob.id, failure), ...(failedPod && { failedPod }) };
    });
  }
}
