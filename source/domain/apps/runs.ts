import { toWorkloadKey } from '../kubernetes/workload.ts';
import { CronJobRecorder } from './cron-jobs.ts';
import type { EventSubject } from './event-reads.ts';
import { JobRecorder } from './jobs.ts';
import type { Application, AppRecord } from './types.ts';
import type { EventReading } from './warnings.ts';

/** Keeps the CronJobs and Jobs that belong in the record: those whose last run has failed, or cannot start. */
export class RunRecorder {
  readonly cronJobs = new CronJobRecorder();
  readonly jobs = new JobRecorder();
  #failedCronJobs: readonly Application[] = [];
  #troubled: AppRecord = new Map();

  findProblemApps(key: string): Application | undefined {
    return this.#troubled.get(key);
  }

  listEventSubjects(now: number): readonly EventSubject[] {
    return this.jobs.listEventSubjects((key) => this.#troubled.has(key), now);
  }

  /** Returns the keys of those that have changed. */
  settle(events: EventReading, downNodes: ReadonlySet<string>, now: number): readonly string[] {
    const before = this.#troubled;
    this.#failedCronJobs = this.cronJobs.settle() ?? this.#failedCronJobs;
    const ofJobs = this.jobs.listProblemJobs(
      {
        downNodes,
        listEvents: (job, pods) => events.listFor(toWorkloadKey('Job', job), pods),
        findFailedPod: (job) => this.cronJobs.findFailedPod(job),
      },
      now,
    );
    const withEvents = (app: Application): Application =>
      app.failedPod ? { ...app, events: events.listFor(app.key, [app.failedPod], before.get(app.key)?.events) } : app;
    this.#troubled = new Map([...this.#failedCronJobs, ...ofJobs].map((app) => [app.key, withEvents(app)]));
    return [...before.keys(), ...this.#troubled.keys()].filter(
      (key) => JSON.stringify(before.get(key)) !== JSON.stringify(this.#troubled.get(key)),
    );
  }
}
