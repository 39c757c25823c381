import { describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import { loadAppEvidence } from '../../../source/state/doctor/app-evidence.ts';
import { initialDoctorState } from '../../../source/state/doctor/doctor.ts';
import type { DoctorReader } from '../../../source/state/doctor/doctor-reader.ts';
import { type DoctorState, selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { collectReport } from '../../../source/state/doctor/share-reads.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { emptyTabsState } from '../../../source/state/tabs/tab-store.ts';
import { getReadingKey } from '../../../source/talosctl/readings/table.ts';
import { buildSharedReport } from '../../../source/views/share/report.ts';
import { appPod } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

it('keeps the deciding line of a Job for the report, and for no finding, when its pod is deleted', async () => {
  const node = homelabNode('intel');
  const cluster = createClusterStore(clusterOf([node]));
  const store = createStore<DoctorState>(() => initialDoctorState);
  const recorder = new AppRecorder();
  const crash = { at: readAt, reason: 'exit code 1', container: 'main:0123456789ab' };
  const readLog = async (): Promise<void> => {
    const reading = { loaded: ok(['Fatal: unable to open repository']), at: readAt, previous: null };
    const key = getReadingKey({ reading: 'containerLog', args: [`apps/sync-1:${crash.container}`] });
    store.setState({ nodes: new Map([[node.address, { ...emptyTabsState, readings: { [key]: reading } }]]) });
  };
  async function load(): Promise<void> {
    cluster.setState({ apps: ok(recorder.settle(readAt)), crashedJobPods: recorder.cronJobs.listRestartingPods() });
    const parts = { read: readLog } as unknown as DoctorReader;
    await loadAppEvidence({
      cluster,
      store,
      reader: parts,
      readClaims: async () => [],
      signal: new AbortController().signal,
    });
    store.setState({ nodes: new Map() });
  }

  recorder.putPod(appPod('sync-1', 'intel', { workload: null, owner: 'sync', crash }), readAt);
  await load();
  recorder.removePod('apps/sync-1');
  await load();
  const failure = { reason: 'BackoffLimitExceeded', at: readAt };
  recorder.jobs.put({ id: 'apps/sync', key: 'Job apps/sync', createdAt: 0, isWaiting: false, failure });
  await load();

  const collected = await collectReport(
    cluster,
    store,
    {},
    async () => {},
    async () => ({ problem: 'gone' }),
  );
  const report = buildSharedReport({ ...collected, cluster: cluster.getState(), timeline: [], now: readAt });
  expect(report.parts.flatMap(({ lines }) => lines).join('\n')).toContain('unable to open repository');
  const findings = JSON.stringify(selectDiagnosis(cluster.getState(), store.getState()).groups);
  expect(findings).toContain('sync');
  expect(findings).not.toContain('unable to open');
});

describe('the errors that were read from Jobs', () => {
  const container = 'main:0123456789ab';

  function open() {
    const node = homelabNode('intel');
    const cluster = createClusterStore(clusterOf([node]));
    const store = createStore<DoctorState>(() => initialDoctorState);
    const recorder = new AppRecorder();
    const crash = { at: readAt, reason: 'exit code 1', container };
    function load(read: () => Promise<void>): Promise<void> {
      cluster.setState({ apps: ok(recorder.settle(readAt)), crashedJobPods: recorder.cronJobs.listRestartingPods() });
      const parts = { read } as unknown as DoctorReader;
      return loadAppEvidence({
        cluster,
        store,
        reader: parts,
        readClaims: async () => [],
        signal: new AbortController().signal,
      });
    }
    const respondFor = (job: string) => async () => {
      const reading = { loaded: ok([`Fatal: ${job} failed`]), at: readAt, previous: null };
      const key = getReadingKey({ reading: 'containerLog', args: [`apps/${job}-1:${container}`] });
      store.setState({ nodes: new Map([[node.address, { ...emptyTabsState, readings: { [key]: reading } }]]) });
    };
    return {
      recorder,
      load,
      respondFor,
      crashPod: (job: string, phase = 'Running') =>
        recorder.putPod(appPod(`${job}-1`, 'intel', { workload: null, owner: job, crash, phase }), readAt),
      failJob(job: string): void {
        const failure = { reason: 'BackoffLimitExceeded', at: readAt };
        recorder.jobs.put({ id: `apps/${job}`, key: `Job apps/${job}`, createdAt: 0, isWaiting: false, failure });
      },
      findLines: (job: string) => store.getState().crashErrors?.get(`apps/${job}-1`)?.lines,
    };
  }

  it('outlast a slower load that began before them', async () => {
    const { load, respondFor, crashPod, findLines } = open();
    const slowRead = Promise.withResolvers<void>();
    crashPod('backup');
    const slowLoad = load(() => slowRead.promise.then(respondFor('backup')));
    crashPod('sync');
    await load(respondFor('sync'));
    slowRead.resolve();
    await slowLoad;
    expect(findLines('sync')).toEqual(['sync failed']);
    expect(findLines('backup')).toEqual(['backup failed']);
  });

  it('stay while five other Jobs come first, and go with their Job', async () => {
    const { recorder, load, respondFor, crashPod, failJob, findLines } = open();
    const fail = (job: string): void => {
      crashPod(job, 'Failed');
      failJob(job);
    };
    for (const job of ['a', 'b', 'c', 'd', 'e']) failJob(job);
    fail('sync');
    await load(respondFor('sync'));
    for (const job of ['a', 'b', 'c', 'd', 'e']) fail(job);
    await load(async () => {});
    expect(findLines('sync')).toEqual(['sync failed']);
    recorder.jobs.remove('apps/sync');
    await load(async () => {});
    expect(findLines('sync')).toBeUndefined();
  });
});
