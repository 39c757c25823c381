import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { readAvailability } from '../../source/kubernetes/availability.ts';
import { buildKubeconfig } from '../../source/simulator/kubernetes-api.ts';

const podOf = (kind: string, name: string, nodeName: string, metadata = {}) => ({
  metadata: { namespace: 'apps', name, ownerReferences: [{ kind, name, controller: true }], ...metadata },
  spec: { nodeName },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
});
const items = [
  podOf('StatefulSet', 'web', 'a'),
  podOf('StatefulSet', 'leaving', 'a', { deletionTimestamp: '2026-01-01T00:00:00Z' }),
  podOf('Cluster', 'db', 'b'),
];
const usual = ['StatefulSet apps/web', 'StatefulSet apps/leaving', 'Cluster apps/db'];

async function sample(podCount: number, silentNode: string | null, workloads = usual) {
  const paths: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    paths.push(url.replace(/\?.*/, ''));
    if (url.endsWith('removed')) response.statusCode = 404;
    const spec = { replicas: url.endsWith('idle') ? 0 : 1 };
    response.end(
      JSON.stringify(
        url.includes('/pods') ? { items } : { spec, status: url.endsWith('web') ? { readyReplicas: 1 } : {} },
      ),
    );
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const kubeconfig = buildKubeconfig('lab', `http://127.0.0.1:${(server.address() as AddressInfo).port}`, 'token');
  const limits = { signal: new AbortController().signal, timeoutMs: 60_000 };
  const found = await readAvailability(kubeconfig, { workloads, silentNode, podCount }, limits);
  return { statuses: [...found.values()], paths: paths.toSorted() };
}

it('reads a small cluster with one list, and asks only the owners that have no pod', async () => {
  expect(await sample(50, null)).toEqual({
    statuses: ['up', 'down', 'up'],
    paths: ['/api/v1/pods', '/apis/apps/v1/namespaces/apps/statefulsets/leaving'],
  });
});

it('never lists all pods of a large cluster', async () => {
  const owners = ['leaving', 'web'].map((name) => `/apis/apps/v1/namespaces/apps/statefulsets/${name}`);
  expect(await sample(15_000, null)).toEqual({
    statuses: ['up', 'down', 'up'],
    paths: ['/api/v1/namespaces/apps/pods', ...owners],
  });
});

it.each([50, 15_000])('does not trust a ready pod on a silent node, among %i pods', async (podCount) => {
  expect((await sample(podCount, 'a')).statuses).toEqual(['unknown', 'down', 'up']);
});

it.each([50, 15_000])(
  'sees no outage in a workload that was removed or scaled to 0, among %i pods',
  async (podCount) => {
    const keys = ['removed', 'idle', 'refused'].map((name) => `Deployment apps/${name}`);
    expect((await sample(podCount, null, keys)).statuses).toEqual(['up', 'up', 'down']);
  },
);
