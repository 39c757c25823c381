import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import type { AppPod } from '../../../source/domain/apps/types.ts';
import { parseAppOwner, parseAppPod } from '../../../source/kubernetes/apps/app-objects.ts';
import { createOwnerReader } from '../../../source/kubernetes/apps/owners.ts';
import type { KubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { serviceSlice } from '../../helpers/apps.ts';
import { loadKubeletRecording } from '../../helpers/kubelet-recording.ts';
import {
  loadPostgresRecording,
  type RecordedObject,
  replayPostgresRecording,
} from '../../helpers/postgres-recordings.ts';

const parsePod = (object: unknown): AppPod => parseAppPod(object) ?? expect.unreachable();

it('finds the crashes that real kubelets reported, but no clean exit, eviction or shutdown', () => {
  const crashes = loadKubeletRecording()
    .filter(({ object }) => object.kind === 'Pod')
    .map(({ object }) => parsePod(object))
    .flatMap(({ workload, crash }) => (crash ? `${workload?.replace(/.*\//, '')}: ${crash.reason}` : []));
  expect(new Set(crashes)).toEqual(
    new Set(['ledger: exit code 3', 'search: OOMKilled, exit code 137', 'picky: exit code 1']),
  );
});

describe('a pod', () => {
  const running = { name: 'main', ready: true, state: { running: {} } };
  const exit = { terminated: { exitCode: 143, reason: 'Error', finishedAt: '2026-12-30T12:00:00Z' } };
  const looping = { restartCount: 9, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: exit };
  const build = (status: object, spec: object = { nodeName: 'intel' }) =>
    parsePod({ metadata: { namespace: 'apps', name: 'web' }, spec, status: { phase: 'Running', ...status } });

  it('has the template hash of its label, because a long name may lack it', () => {
    const metadata = { namespace: 'apps', name: 'web', labels: { 'pod-template-hash': '5d8f' } };
    expect(parsePod({ metadata }).templateHash).toBe('5d8f');
  });

  it.each([
    [looping, 'CrashLoopBackOff, exit code 143'],
    [{ state: { running: {} } }, 'running, but not ready'],
    [{ state: { terminated: { exitCode: 0 } } }, 'running, but not ready'],
  ])('with the init container or sidecar %j has the problem "%s"', (init, problem) => {
    const status = { containerStatuses: [running], initContainerStatuses: [{ name: 'tunnel', ...init }] };
    expect(build(status).problem).toBe(problem);
  });

  it.each([
    ['crashed if its sandbox is older than the exit', 'True', '11:00', {}, 'exit code 143'],
    ['did not crash if its sandbox is newer', 'True', '12:03', {}, undefined],
    ['did not crash if its sandbox is gone', 'False', '11:00', {}, undefined],
    ['crashed if it keeps losing its sandbox', 'True', '12:03', looping, 'exit code 143'],
  ])('%s', (_, status, time, more, reason) => {
    const conditions = [{ type: 'PodReadyToStartContainers', status, lastTransitionTime: `2026-12-30T${time}:00Z` }];
    expect(build({ conditions, containerStatuses: [{ ...running, lastState: exit, ...more }] }).crash?.reason).toBe(
      reason,
    );
  });

  it.each([
    [-1000, '0/3 nodes are available: 1 Insufficient cpu', true],
    [0, '0/3 nodes are available: 1 Insufficient cpu', undefined],
    [-1000, 'pod has unbound immediate PersistentVolumeClaims', undefined],
  ])('with priority %i that waits because of "%s" is a filler: %s', (priority, message, isFiller) => {
    const pod = build(
      { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', message }] },
      { priority },
    );
    expect([pod.isFiller, pod.warnings.length]).toEqual([isFiller, isFiller ? 0 : 1]);
  });
});

it('reads a missed deadline and misscheduled pods from an owner', () => {
  const status = { numberMisscheduled: 1, conditions: [{ type: 'Progressing', reason: 'ProgressDeadlineExceeded' }] };
  const parse = (more: object) => parseAppOwner('DaemonSet', { metadata: { namespace: 'a', name: 'b' }, ...more });
  expect(parse({ status })).toMatchObject({ isPastDeadline: true, misscheduled: 1 });
  expect(Object.keys(parse({}) ?? {})).toEqual(['id', 'wanted', 'isRollingOut', 'problem']);
});

it.each([
  ['an edit of its spec', { fieldsV1: { 'f:spec': {} } }, '12:00'],
  ['not an annotation', { fieldsV1: { 'f:metadata': {} } }, '10:00'],
  ['not an autoscaler', { fieldsV1: { 'f:spec': {} }, subresource: 'scale' }, '10:00'],
  ['not a manager that also writes the status', { fieldsV1: { 'f:spec': {}, 'f:status': {} } }, '10:00'],
])("dates an object's last change by its creation or %s", async (_, entry, time) => {
  const metadata = {
    creationTimestamp: '2026-12-30T10:00:00Z',
    managedFields: [{ ...entry, time: '2026-12-30T12:00:00Z' }],
  };
  const api = { text: async () => JSON.stringify({ metadata }) } as unknown as KubernetesClient;
  const { changedAt } = await createOwnerReader(api)('Deployment apps/web', undefined);
  expect(changedAt).toBe(Date.parse(`2026-12-30T${time}:00Z`));
});

describe('the recordings of CloudNativePG', () => {
  function readOwner(objects: readonly RecordedObject[], name: string) {
    const cluster = objects.find(({ kind, metadata }) => kind === 'Cluster' && metadata.name === name);
    const resources = [{ name: 'clusters', kind: 'Cluster' }];
    const text = async (path: string) => JSON.stringify(path.endsWith(name) ? cluster : { resources });
    return createOwnerReader({ text } as unknown as KubernetesClient)(`Cluster apps/${name}`, 'postgresql.cnpg.io/v1');
  }

  /** No slices were recorded, so they follow from the labels that the operator's Services select. */
  async function update(recorder: AppRecorder, objects: readonly RecordedObject[], name: string, now: number) {
    const pods = objects.filter(({ kind }) => kind === 'Pod');
    const parsed = pods.map(parsePod);
    for (const { id } of recorder.listPods()) if (!parsed.some((one) => one.id === id)) recorder.removePod(id);
    for (const pod of parsed) recorder.putPod(pod, now);
    const isPrimary = ({ metadata }: RecordedObject) => (metadata.labels as { role?: string }).role === 'primary';
    recorder.putSlice(serviceSlice(`${name}-rw`, ...pods.filter(isPrimary).map(parsePod)));
    recorder.setCustomOwner(`Cluster apps/${name}`, await readOwner(objects, name));
    return recorder.settle(now).get(`Cluster apps/${name}`);
  }

  async function replay(name: Parameters<typeof replayPostgresRecording>[0]) {
    const recorder = new AppRecorder();
    for (const { objects, seconds } of replayPostgresRecording(name))
      await update(recorder, objects, 'shop', seconds * 1000);
    const app = recorder.settle(0).get('Cluster apps/shop');
    return {
      periods: app?.periods.map(({ since, state }) => `${Math.round(since / 1000)} ${state}`),
      crashes: app?.failures.flatMap(({ crash }) => crash ?? []),
    };
  }

  it('show a switchover as down while writes failed (17 to 39 s), and no crash', async () => {
    expect(await replay('drain-and-switchover')).toEqual({
      periods: ['0 up', '17 down', '38 short', '58 up', '345 short', '416 up'],
      crashes: [],
    });
  });

  it('show a failover as down until the new primary answered (4 to 51 s)', async () => {
    expect(await replay('failover')).toEqual({
      periods: ['0 up', '5 down', '50 short', '79 up'],
      crashes: ['exit code 1'],
    });
  });

  it('show an evicted only instance as down', async () => {
    const app = await update(new AppRecorder(), loadPostgresRecording('one-instance-stopping'), 'solo', 0);
    expect(app).toMatchObject({ state: 'down', ready: 0, wanted: 1 });
  });

  it('show no outage when a database hibernates', async () => {
    const recorder = new AppRecorder();
    expect((await update(recorder, loadPostgresRecording('one-instance'), 'solo', 0))?.state).toBe('up');
    const hibernated = loadPostgresRecording('fenced-and-hibernated').filter(({ kind }) => kind !== 'Pod');
    expect(await update(recorder, hibernated, 'solo', 60_000)).toBeUndefined();
  });

  it('show a replica that keeps exiting with 0 as crashing', () => {
    const pods = loadPostgresRecording('replica-damaged').filter(({ kind }) => kind === 'Pod');
    expect(pods.map(parsePod).flatMap(({ crash }) => crash?.reason ?? [])).toEqual(['Completed, exit code 0']);
  });
});
