import { expect, it } from 'vitest';
import { readWorkloads } from '../../../source/kubernetes/apps/workloads.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { json } from '../lab.ts';

const minutesAgo = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();

function buildPod(age: number, crashAge: number | null, restartCount: number): object {
  const lastState = crashAge === null ? {} : { terminated: { exitCode: 1, finishedAt: minutesAgo(crashAge) } };
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', controller: true };
  return {
    metadata: { namespace: 'shop', name: 'db-0', creationTimestamp: minutesAgo(age), ownerReferences: [owner] },
    spec: { nodeName: 'intel', containers: [{ name: 'db' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'db', ready: true, state: { running: {} }, restartCount, lastState }],
    },
  };
}

async function readPods(pods: readonly object[]) {
  const server = await openApiServer((request, response) =>
    json(response, { metadata: {}, items: request.url?.startsWith('/api/v1/pods') ? pods : [] }),
  );
  const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
  const { workloads } = await readWorkloads(
    toAccess(kubeconfigOf({ server: `https://127.0.0.1:${server.port}` }), limits),
    {},
    new Map(),
  );
  return workloads.get('StatefulSet shop/db')?.pods;
}

it.each([
  ['is young and has crashed once', 9, 1, 1, true],
  ['is young and has never crashed', 9, null, 0, false],
  ['is older and has just crashed for the fourth time', 11, 1, 4, false],
  ['is older and has just crashed for the fifth time', 11, 1, 5, true],
  ['has run for ten minutes since its fifth crash', 60, 11, 5, false],
])('tells whether a ready pod is unstable if it %s', async (_, age, crashAge, restarts, isUnstable) => {
  const pods = [buildPod(age, crashAge, restarts)];
  expect(await readPods(pods)).toMatchObject([{ problem: null, isUnstable }]);
});

it.each([
  ['is being created', 1, { waiting: { reason: 'ContainerCreating' } }, 0, true],
  ['has just begun to run', 1, { running: {} }, 0, true],
  ['cannot pull its image', 1, { waiting: { reason: 'ErrImagePull' } }, 0, undefined],
  ['has restarted', 1, { running: {} }, 1, undefined],
  ['is old', 60, { running: {} }, 0, undefined],
])('tells whether an unready pod is starting if it %s', async (_, age, state, restartCount, isStarting) => {
  const status = { phase: 'Running', containerStatuses: [{ name: 'db', ready: false, state, restartCount }] };
  const pods = await readPods([{ ...buildPod(age, null, 0), status }]);
  expect(pods?.map((pod) => pod.isStarting)).toEqual([isStarting]);
});

it.each([
  ['ryzen', ['ryzen']],
  [undefined, ['ryzen', 'intel']],
  [undefined, []],
])('names %s as the holder if the volume of a waiting pod on intel is attached to %j', async (holder, nodes) => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const itemsByPath: Readonly<Record<string, readonly object[]>> = {
    '/api/v1/pods': [{ ...buildPod(2, null, 0), spec: { nodeName: 'intel', volumes }, status: { phase: 'Pending' } }],
    '/api/v1/persistentvolumes': [
      { metadata: { name: 'pv' }, spec: { claimRef: { namespace: 'shop', name: 'data' } } },
    ],
    '/apis/storage.k8s.io/v1/volumeattachments': nodes.map((nodeName) => ({
      metadata: { name: nodeName },
      spec: { nodeName, source: { persistentVolumeName: 'pv' } },
    })),
  };
  const server = await openApiServer((request, response) =>
    json(response, { metadata: {}, items: itemsByPath[request.url?.split('?')[0] ?? ''] ?? [] }),
  );
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${server.port}` });
  const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };
  const { workloads } = await readWorkloads(toAccess(kubeconfig, limits), { 'StatefulSet shop/db': 1 }, new Map());
  expect(workloads.get('StatefulSet shop/db')?.pods.map(({ volumeHolder }) => volumeHolder)).toEqual([holder]);
});
