import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { AppRecorder, watchedOwnerKinds } from '../../../../source/domain/apps/recorder.ts';
import type { Application } from '../../../../source/domain/apps/types.ts';
import { findKeyErrorLines } from '../../../../source/domain/doctor/logs/log-errors.ts';
import { explainApp } from '../../../../source/domain/doctor/pods/app-cause.ts';
import { findFailingPod, toAppFacts } from '../../../../source/domain/doctor/pods/app-facts.ts';
import { getAppName } from '../../../../source/domain/kubernetes/workload.ts';
import { parseAppOwner, parseAppPod } from '../../../../source/kubernetes/apps/app-objects.ts';
import { parseCronJob, parseJob } from '../../../../source/kubernetes/apps/job-objects.ts';
import { typedEventSchema } from '../../../../source/kubernetes/apps/list-warnings.ts';
import { commandsOf } from '../../../helpers/advice.ts';

interface RecordedCase {
  readonly name: string;
  readonly app: string;
  readonly isBroken: boolean;
  readonly causePattern: string;
  readonly remedyPattern: string;
}

/** What Kubernetes had about one workload at `at`. Both times are in seconds. */
interface Recording {
  readonly brokenAt: number;
  readonly at: number;
  readonly logs: Readonly<Record<string, string>>;
  readonly items: readonly { readonly kind: string }[];
}

const readFixture = (name: string): Buffer =>
  readFileSync(new URL(`../../../fixtures/workloads/${name}`, import.meta.url));

const cases: readonly RecordedCase[] = JSON.parse(readFixture('cases.json').toString());
const readRecording = (name: string): Recording => JSON.parse(gunzipSync(readFixture(`${name}.json.gz`)).toString());

/** Returns the applications that a view alarms about if it opens at the time of the recording. */
function replay({ items, at }: Recording, laterSeconds = 0): readonly Application[] {
  const now = (at + laterSeconds) * 1000;
  const recorder = new AppRecorder();
  const listKind = (kind: string) => items.filter((item) => item.kind === kind);
  for (const kind of watchedOwnerKinds)
    for (const owner of listKind(kind).flatMap((item) => parseAppOwner(kind, item) ?? []))
      recorder.setOwner(owner.id, owner);
  for (const cronJob of listKind('CronJob').flatMap((item) => parseCronJob(item) ?? [])) recorder.cronJobs.put(cronJob);
  for (const job of listKind('Job').flatMap((item) => parseJob(item) ?? [])) {
    recorder.jobs.put(job);
    if (job.run) recorder.cronJobs.putRun(job.run);
  }
  for (const pod of listKind('Pod').flatMap((item) => parseAppPod(item) ?? []))
    if (pod.phase !== 'Succeeded') recorder.putPod(pod, now);
  const events = listKind('Event').map((item) => typedEventSchema.parse(item));
  for (const key of recorder.takeEventsToRead(now)) {
    const own = events.filter(({ event }) => event.object.replace('/', ` ${event.namespace}/`) === key);
    recorder.setObjectEvents(
      key,
      own.map(({ event }) => event),
    );
  }
  recorder.setEvents(events.filter(({ isWarning }) => isWarning).map(({ event }) => event));
  return [...recorder.settle(now).values()].filter(({ hasProblem }) => hasProblem);
}

function explain(app: Application, { logs, at }: Recording) {
  const { id = '', crash } = findFailingPod(app) ?? {};
  const container = crash?.container ?? '';
  const log = logs[container.replace(/:.*/, '')]?.split('\n') ?? [];
  const lines = findKeyErrorLines(log, { now: at * 1000, hasExited: true });
  const { brief, evidence, remedy } = explainApp(
    app,
    toAppFacts({ crashErrors: new Map([[id, { container, lines }]]) }),
  );
  return {
    cause: [brief, ...evidence.map(({ label, text }) => `${label}: ${text}`)].join(' '),
    remedy: `${remedy.next} ${commandsOf(remedy) ?? ''}`,
  };
}

/** Only the program's log, which no finding may quote, or what has changed names their cause. */
const unstatedCauses = [
  'args-changed',
  'configmap-edited',
  'cronjob-target-changed',
  'digest-changed',
  'env-removed',
  'network-policy-added',
];

/** Nothing tells it from an init container that migrates a database. */
const merelySlow = 'init-container-waits-forever';

const listNames = (apps: readonly Application[]) => apps.map(({ key }) => getAppName(key));

describe('workloads that were recorded on real kubelets', () => {
  const broken = cases.filter(({ isBroken }) => isBroken);

  it.each(broken.filter(({ name }) => name !== merelySlow))('alarms about $name within three minutes', (recorded) => {
    const recording = readRecording(recorded.name);
    expect(recording.at - recording.brokenAt).toBeLessThanOrEqual(180);
    expect(listNames(replay(recording))).toEqual([recorded.app]);
  });

  it.each(broken.filter(({ name }) => !unstatedCauses.includes(name)))('explains $name', (recorded) => {
    const recording = readRecording(recorded.name);
    const [app] = replay(recording, recorded.name === merelySlow ? 600 : 0);
    const { cause, remedy } = explain(app ?? expect.unreachable(), recording);
    expect(cause).toMatch(new RegExp(recorded.causePattern, 'i'));
    expect(remedy).toMatch(new RegExp(recorded.remedyPattern, 'i'));
  });

  it.each(cases.filter(({ isBroken }) => !isBroken))('stays quiet about $name', ({ name }) => {
    expect(replay(readRecording(name))).toEqual([]);
  });
});
