import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createRequester } from '../../../source/kubernetes/client/requests.ts';
import { cordonNode, deleteNode, evictPods, listNodes } from '../../../source/kubernetes/drain/change-nodes.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { parseApiConnection } from '../../../source/kubernetes/kubeconfig/kubeconfig.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { createPracticeCluster, parseFault } from '../../../source/simulator/practice/practice.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { addNode, addPod } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { addBudget, unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { takeSharedKubernetes } from './server.ts';

async function ask(kubeconfig: string, method: string, path: string, value?: object) {
  const { request, close } = createRequester(parseApiConnection(kubeconfig), unhurried);
  const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
  const { status, text } = await request(method, path, value && { type, value }).finally(close);
  return { status, body: JSON.parse(text) };
}

/** Gives the real cluster the Nodes, pods and budgets of the practice cluster. It computes their status itself. */
async function copy(practice: string, real: RealKubernetes): Promise<void> {
  const items = async (path: string) => (await ask(practice, 'GET', path)).body.items;
  for (const { metadata, status } of await items('/api/v1/nodes'))
    await addNode(real, metadata.name, { labels: metadata.labels, address: status.addresses[0].address });
  for (const { metadata, spec } of await items('/api/v1/pods')) {
    const ownerReferences = [{ ...metadata.ownerReferences[0], apiVersion: 'apps/v1', uid: '1' }];
    await addPod(real, { ...metadata, node: spec.nodeName, metadata: { ...metadata, ownerReferences } });
  }
  for (const { metadata, spec, status } of await items('/apis/policy/v1/poddisruptionbudgets')) {
    const minAvailable = status.desiredHealthy;
    await addBudget(real, { ...metadata, healthy: status.currentHealthy }, { ...spec, minAvailable });
  }
}

const byJson = <T>(list: readonly T[]): readonly T[] =>
  list.toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));

/** What our client makes of a drain and of deleting a Node, step by step. */
async function session(kubeconfig: string) {
  const report = await readKubernetesReport(toAccess(kubeconfig, unhurried));
  await cordonNode(toAccess(kubeconfig, unhurried), 'intel', true);
  const cordoned = await listNodes(toAccess(kubeconfig, unhurried));
  const left = await evictPods(toAccess(kubeconfig, unhurried), 'intel', () => {});
  await deleteNode(toAccess(kubeconfig, unhurried), 'm1mac');
  const remaining = await listNodes(toAccess(kubeconfig, unhurried));
  // The controller manager taints a cordoned Node, and none runs here. Each server makes its own uids.
  const nodes = [report.nodes, cordoned, remaining].map((list) =>
    list.map((node) => (node.cordoned ? { ...node, taints: null } : node)),
  );
  const pods = left.map(({ uid, ...pod }) => ({ ...pod, hasUid: Boolean(uid) }));
  const lists = [...nodes, pods].map((list) => byJson<object>(list));
  return { ...report, nodes: null, placement: null, lists };
}

const eviction = (name: string) =>
  [
    'POST',
    `/api/v1/namespaces/default/pods/${name}/eviction`,
    { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace: 'default', name } },
  ] as const;

const refused: readonly (readonly [method: string, path: string, body?: object])[] = [
  eviction('database-intel-0'),
  eviction('no-such-pod'),
  ['GET', '/api/v1/nodes/no-such-node'],
  ['PATCH', '/api/v1/nodes/no-such-node', { spec: { unschedulable: true } }],
  ['DELETE', '/api/v1/nodes/no-such-node'],
];

/** The parts of these refusals that a client decides on, or shows. */
const refusals = (kubeconfig: string) =>
  Promise.all(
    refused.map(async (request) => {
      const { status, body } = await ask(kubeconfig, ...request);
      return { request, status, message: body.message, causes: body.details?.causes };
    }),
  );

/** The sizes of the pages of a list with three Nodes. */
async function pages(kubeconfig: string): Promise<readonly unknown[]> {
  const { body: first } = await ask(kubeconfig, 'GET', '/api/v1/nodes?limit=2');
  const { body: last } = await ask(kubeconfig, 'GET', `/api/v1/nodes?limit=2&continue=${first.metadata.continue}`);
  return [first.items.length, last.items.length, last.metadata.continue];
}

describe.skipIf(lacksKubernetes)('the Kubernetes API of the practice cluster', () => {
  it('responds like a real API server that holds the same objects', async () => {
    const cluster = createPracticeCluster({ faults: [parseFault('budget:intel')] });
    onTestFinished(cluster.remove);
    onTestFinished((await startKubernetesApi(cluster.directory)).stop);
    const practice = readFileSync(join(cluster.directory, 'kubeconfig'), 'utf8');
    const real = await takeSharedKubernetes();
    await copy(practice, real);
    for (const look of [pages, refusals, session])
      expect.soft(await look(practice), look.name).toEqual(await look(real.kubeconfig));
  });
});
