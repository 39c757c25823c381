import type { Application } from './types.ts';

export interface WatchedCronJob {
  /** "CronJob NAMESPACE/NAME" */
  readonly id: string;
  readonly uid: string;
  readonly isSuspended: boolean;
  /** By the cluster's clock, like the times of its runs. It is 0 if no run has succeeded. */
  readonly succeededAt: number;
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

/** Nothing is down between two runs, so it wants no pod, and is `up`. */
const toApplication = (key: string, run: CronJobRun): Application => ({
  key,
  state: 'up',
  since: run.endedAt,
  ready: 0,
  wanted: 0,
  reason: `its last run failed: ${run.failure} (Job ${run.name})`,
  node: '',
  isTroubled: true,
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

/** Remembers each CronJob's last run, also after its Job was deleted. */
export class CronJobRecorder {
  readonly #cronJobs = new Map<string, WatchedCronJob>();
  /** By the UID of the CronJob. */
  readonly #lastRuns = new Map<string, CronJobRun>();
  #hasChanged = false;

  put(cronJob: WatchedCronJob): void {
    this.#cronJobs.set(cronJob.id, cronJob);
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

  /** Lists the CronJobs whose last run has failed. Returns null if nothing has arrived since the last call. */
  settle(): readonly Application[] | null {
    if (!this.#hasChanged) return null;
    this.#hasChanged = false;
    const cronJobs = [...this.#cronJobs.values()];
    const uids = new Set(cronJobs.map(({ uid }) => uid));
    for (const uid of this.#lastRuns.keys()) if (!uids.has(uid)) this.#lastRuns.delete(uid);
    return cronJobs.flatMap(({ id, uid, isSuspended, succeededAt }) => {
      const run = this.#lastRuns.get(uid);
      return run?.failure && run.endedAt > succeededAt && !isSuspended ? toApplication(id, run) : [];
    });
  }
}
