import { afterEach, expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { AppPod } from '../../source/domain/apps/types.ts';
import { parseAppPod } from '../../source/kubernetes/apps/app-objects.ts';
import { createBackgroundPace } from '../../source/state/doctor/background-pace.ts';
import type { DoctorController } from '../../source/state/doctor/doctor.ts';
import { FindingWatch } from '../../source/state/doctor/finding-watch.ts';
import { selectDiagnosis } from '../../source/state/doctor/select-diagnosis.ts';
import { selectProblems } from '../../source/state/problems.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { appKey, appPod, crashLoop, openRecorder } from '../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { addresses, doctorInput } from '../helpers/doctor.ts';
import { ago, iso } from '../helpers/doctor-findings.ts';
import { ok, readAt } from '../helpers/nodes.ts';

afterEach(() => vi.useRealTimers());

const problems = [{ type: 'DiskPressure', message: '', since: ago(20) }];
const kubernetesNodes = ok([
  { name: 'intel', role: 'controlplane', ready: true, addresses: [addresses.intel], problems } as const,
]);
const mounts = [{ device: '/dev/sda4', place: '/var', totalBytes: 1e11, availableBytes: 3e9, usedPercent: 97 }];

function podOf(app: string, nodeName: string, status: object): AppPod {
  const pod = parseAppPod({ metadata: { namespace: 'apps', name: `${app}-9` }, spec: { nodeName }, status });
  return { ...(pod ?? expect.unreachable()), workload: appKey(app), ownerApi: undefined };
}

function waiting(minutes: number, taint = ' {node.kubernetes.io/disk-pressure: }', app = 'db'): AppPod {
  const message = `0/3 nodes are available: 1 node(s) had untolerated taint${taint}, 2 node(s) didn't match Pod's node affinity/selector.`;
  const conditions = [{ type: 'PodScheduled', status: 'False', message, lastTransitionTime: iso(minutes) }];
  return { ...podOf(app, '', { phase: 'Pending', conditions }), createdAt: ago(minutes) };
}

const evicted = (node: string) => podOf('db', node, { phase: 'Failed', reason: 'Evicted' });

function examine(...pods: readonly AppPod[]) {
  const { recorder, own } = openRecorder();
  own('db');
  for (const pod of pods) recorder.putPod(pod, ago(2));
  recorder.settle(ago(2));
  const cluster = clusterOf(homelabNodes, { kubernetesNodes, apps: ok(recorder.settle(readAt)), clock: readAt });
  const warnings = ok(pods.flatMap((pod) => pod.warnings));
  const { viewState } = doctorInput({ cluster, warnings, read: { intel: { mounts } } });
  return { listed: selectProblems(cluster), chains: selectDiagnosis(cluster, viewState).chains };
}

it.each([
  ['has just begun to wait', waiting(2)],
  ['has waited for long', waiting(20)],
  ['waits for a taint that the scheduler does not name', waiting(2, '(s)')],
  ['was evicted and has no new pod', evicted('intel')],
])('an application that %s is an effect of the node’s pressure', (_, pod) => {
  const { listed, chains } = examine(pod);
  expect(listed).toMatchObject([{ subject: { name: 'intel' }, takesDown: { apps: ['apps/db'] } }]);
  expect(chains).toMatchObject([{ cause: { name: 'disk-full' } }]);
  expect(chains[0]?.follows.at(-1)?.next).toContain('Free some disk space on intel.');
});

it.each([
  ['waited before the pressure', [waiting(600)]],
  ['waits for another taint', [waiting(2, ' {gpu: }')]],
  ['was evicted from another node', [evicted('ryzen')]],
  ['crashes after its eviction', [evicted('intel'), appPod('db-1', 'ryzen', crashLoop)]],
])('an application that %s is a problem of its own', (_, pods) => {
  const { listed, chains } = examine(...pods);
  expect(listed.map(({ subject }) => subject.kind)).toEqual(['node', 'app']);
  expect(chains.map(({ cause }) => cause.name)).toEqual(['disk-full', 'application']);
});

it('keeps a pod that waits for the node apart from one that never fitted', () => {
  const { chains } = examine(waiting(20), waiting(600, '(s)', 'old'));
  expect(chains[0]?.follows.at(-1)?.pods).toEqual(['apps/db-9']);
  expect(chains[1]?.cause.pods).toEqual(['apps/old-9']);
});

it('forgets an eviction once the application is up', () => {
  const { app, change } = openRecorder(evicted('intel'), appPod('db-1', 'ryzen'));
  change(10, 'db-1', { problem: 'not ready' });
  expect(app('db', 100)).not.toHaveProperty('evictedFrom');
});

it.each([
  ['names a full disk that a second read confirms', mounts, 'disk-full'],
  ['does not name one that has space again', [], 'node-condition'],
])('while a slow examination lasts, the live view %s', async (_, secondRead, name) => {
  vi.useFakeTimers({ now: readAt });
  const cluster = createClusterStore(clusterOf(homelabNodes, { kubernetesNodes }));
  const readingsWith = (found: typeof mounts) => doctorInput({ read: { intel: { mounts: found } } }).viewState;
  const store = createStore(() => readingsWith([]));
  const doctor: DoctorController = {
    store,
    read: () => new Promise(() => store.setState(readingsWith(mounts))),
    async readRequested(requests) {
      if (requests.some(({ reading }) => reading === 'mounts')) store.setState(readingsWith(secondRead));
    },
    readWarnings: async () => {},
    readAppEvidence: async () => {},
    followChanges: () => expect.unreachable(),
    collect: () => expect.unreachable(),
  };
  const watch = new FindingWatch(
    cluster,
    doctor,
    createBackgroundPace(cluster, () => 0),
  );
  store.setState(readingsWith([]));
  await vi.advanceTimersByTimeAsync(10_000);
  watch.stop();
  expect(selectProblems(cluster.getState())).toMatchObject([{ finding: { name } }]);
});
