import { expect, it } from 'vitest';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import { parseCronJob, parseJob } from '../../../source/kubernetes/apps/job-objects.ts';

const time = (hour: number) => `2026-01-01T0${hour}:00:00Z`;
const metadata = { namespace: 'apps', name: 'backup', uid: 'first' };
const job = (hour: number, type?: string) => ({
  metadata: {
    namespace: 'apps',
    name: `backup-${hour}`,
    creationTimestamp: time(hour),
    ownerReferences: [{ kind: 'CronJob', ...metadata }],
  },
  status: {
    failed: 1,
    conditions: type && [{ type, status: 'True', reason: 'BackoffLimitExceeded', lastTransitionTime: time(hour) }],
  },
});

function deliver(recorder: AppRecorder, cronJob: object, ...jobs: readonly object[]) {
  recorder.cronJobs.put(parseCronJob({ metadata, ...cronJob }) ?? expect.unreachable());
  for (const item of jobs) {
    const { run } = parseJob(item) ?? expect.unreachable();
    if (run) recorder.cronJobs.putRun(run);
  }
  return recorder.settle(0);
}

it('lists a CronJob from its failed run until the next one has succeeded', () => {
  const recorder = new AppRecorder();
  const record = deliver(recorder, {}, job(2, 'Failed'), job(1, 'Complete'));
  expect(record.get('CronJob apps/backup')).toMatchObject({
    hasProblem: true,
    reason: 'its last run failed: BackoffLimitExceeded (Job backup-2)',
  });
  expect(deliver(recorder, {}, job(3))).toBe(record);
  expect(deliver(recorder, {}, job(3, 'Complete')).size).toBe(0);
});

it.each([
  ['has succeeded since', {}, [job(2, 'Complete'), job(1, 'Failed')]],
  ['has succeeded since, and keeps no such Job', { status: { lastSuccessfulTime: time(2) } }, [job(1, 'Failed')]],
  ['still retries', {}, [job(1)]],
  ['is suspended', { spec: { suspend: true } }, [job(1, 'Failed')]],
  ['was created again', { metadata: { ...metadata, uid: 'second' } }, [job(1, 'Failed')]],
])('leaves out a CronJob that %s', (_, cronJob, jobs) => {
  expect(deliver(new AppRecorder(), cronJob, ...jobs).size).toBe(0);
});

const status = { lastScheduleTime: time(2), lastSuccessfulTime: time(1) };

it('lists a CronJob whose failed Job was removed, until a later run has succeeded', () => {
  const recorder = new AppRecorder();
  const record = deliver(recorder, { status }, job(1, 'Complete'));
  expect(record.get('CronJob apps/backup')).toMatchObject({
    hasProblem: true,
    since: Date.parse(time(2)),
    reason: 'its last run did not succeed, and its Job was removed',
  });
  expect(deliver(recorder, { status: { ...status, lastScheduleTime: time(3), active: [{}] } })).toBe(record);
  expect(deliver(recorder, { status: { lastScheduleTime: time(3), lastSuccessfulTime: time(3) } }).size).toBe(0);
});

it.each([
  ['is suspended', { spec: { suspend: true } }, []],
  ['still runs', { status: { ...status, active: [{}] } }, []],
  ['was then run by hand', {}, [job(3, 'Complete')]],
  ['has not recorded its success yet', {}, [job(2, 'Complete')]],
  ['was restored from a backup', { metadata: { ...metadata, creationTimestamp: time(3) } }, []],
  ['loses each Job at once', { spec: { jobTemplate: { spec: { ttlSecondsAfterFinished: 0 } } } }, []],
  ['never records a success', { spec: { successfulJobsHistoryLimit: 0 }, status: { lastScheduleTime: time(2) } }, []],
])('does not take a missing success for a failure if the CronJob %s', (_, cronJob, jobs) => {
  expect(deliver(new AppRecorder(), { status, ...cronJob }, ...jobs).size).toBe(0);
});
