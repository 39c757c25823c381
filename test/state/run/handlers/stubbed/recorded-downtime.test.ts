import { expect, it, vi } from 'vitest';
import { AppRecorder } from '../../../../../source/domain/apps/recorder.ts';
import { describeDowntimes, measureDowntime } from '../../../../../source/domain/run/report/report-downtime.ts';
import type { TimedEvent } from '../../../../../source/domain/run/report/report-history.ts';
import { parseAppPod } from '../../../../../source/kubernetes/apps/app-objects.ts';
import { parseEndpointSlice } from '../../../../../source/kubernetes/apps/endpoint-slices.ts';
import { ok } from '../../../../helpers/nodes.ts';
import {
  loadPostgresRecording,
  type RecordedMoment,
  replayPostgresRecording,
} from '../../../../helpers/postgres-recordings.ts';
import { listPostgresSlices, sliceObject } from '../../../../helpers/slices.ts';
import { runOf, stubHandlers } from './handler-stubs.ts';

/** Passes each moment through the record of applications and the sampler, and returns the report's lines. */
function reportDowntime(cluster: string, moments: readonly Omit<RecordedMoment, 'seen'>[]): readonly string[] {
  const startedAt = Date.parse('2026-12-30T12:46:15Z');
  const run = runOf([{}], { workloadBaseline: { [`Cluster apps/${cluster}`]: 1 } });
  const recorder = new AppRecorder();
  const entries: TimedEvent[] = [];
  let watched: readonly string[] = [];
  for (const { seconds, objects } of moments) {
    const at = startedAt + seconds * 1000;
    const pods = objects.flatMap((one) => (one.kind === 'Pod' && parseAppPod(one)) || []);
    for (const { id } of recorder.listPods()) if (!pods.some((pod) => pod.id === id)) recorder.removePod(id);
    for (const pod of pods) recorder.putPod(pod, at);
    for (const slice of listPostgresSlices(objects, cluster))
      recorder.putSlice(parseEndpointSlice(slice) ?? expect.unreachable());
    const { handlers } = stubHandlers({}, { apps: ok(recorder.settle(at)) });
    vi.setSystemTime(at);
    const sample = handlers.sampleAvailability(run, watched);
    watched = [...sample.keys()];
    const event = {
      type: 'availability',
      up: [],
      down: [],
      ...Object.groupBy(watched, (key) => sample.get(key) ?? 'unknown'),
    } as const;
    entries.push({ at, event });
  }
  return describeDowntimes(measureDowntime(entries, entries.at(-1)?.at ?? startedAt));
}

it("gives the time of a switchover, in which the client's writes failed for 22 s", () => {
  expect(reportDowntime('shop', [...replayPostgresRecording('drain-and-switchover')])).toEqual([
    'Service apps/shop-rw: about 21 s without a ready endpoint',
  ]);
});

it('counts an only instance as down from its eviction on, and does not repeat its Services', () => {
  const running = loadPostgresRecording('one-instance');
  const moments = [
    { seconds: 0, objects: running },
    { seconds: 10, objects: loadPostgresRecording('one-instance-stopping') },
    { seconds: 190, objects: [] },
    { seconds: 250, objects: running },
  ];
  expect(reportDowntime('solo', moments)).toEqual(['Cluster apps/solo: about 4 min']);
});

it.each([
  ['still serves', { ready: false, serving: true, terminating: true }, 'up'],
  ['is still listed as ready', { ready: true, serving: true, terminating: false }, 'up'],
  ['no longer serves', { ready: false, serving: false, terminating: true }, 'down'],
])('samples an application and its Service if its terminating pod %s', (_, conditions, status) => {
  const recorder = new AppRecorder();
  function record(objects: RecordedMoment['objects'], endpoint: object) {
    const pods = objects.flatMap((one) => (one.kind === 'Pod' && parseAppPod(one)) || []);
    for (const pod of pods) recorder.putPod(pod, Date.now());
    const slice = sliceObject('solo-rw', ['solo-1'], 'apps');
    const endpoints = slice.endpoints.map((one) => ({ ...one, conditions: endpoint }));
    recorder.putSlice(parseEndpointSlice({ ...slice, endpoints }) ?? expect.unreachable());
    return recorder.settle(Date.now());
  }
  record(loadPostgresRecording('one-instance'), { ready: true });
  const { handlers } = stubHandlers(
    {},
    { apps: ok(record(loadPostgresRecording('one-instance-stopping'), conditions)) },
  );
  const sample = handlers.sampleAvailability(runOf([{}]), ['Cluster apps/solo', 'Service apps/solo-rw']);
  expect([...sample.values()]).toEqual([status, status]);
});
