import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { createPracticeCluster } from '../../../source/simulator/practice/practice.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { controlledBy } from '../../helpers/scheduling.ts';
import { addNode, addPod, type PodParts, podsPath } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { addNamespace, unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { takeSharedKubernetes } from './server.ts';

let podCount = 0;

/** Only a pod with an address becomes an endpoint. */
async function addServingPod(real: RealKubernetes, pod: PodParts): Promise<void> {
  podCount += 1;
  const status = { podIP: `10.244.0.${podCount}`, podIPs: [{ ip: `10.244.0.${podCount}` }] };
  await addPod(real, pod);
  await real.must('PATCH', `${podsPath(pod.namespace)}/${pod.name}/status`, { status });
}

const addService = ({ must }: RealKubernetes, namespace: string, name: string, selector: object) =>
  must('POST', `/api/v1/namespaces/${namespace}/services`, {
    metadata: { name },
    spec: { selector, ports: [{ port: 80 }] },
  });

const readPlacement = async (kubeconfig: string) =>
  (await readKubernetesReport(toAccess(kubeconfig, unhurried))).placement ?? expect.unreachable();

describe.skipIf(lacksKubernetes)("the controller's EndpointSlices", () => {
  it("make the forecast name the leader's Service, on the leader's node alone", async () => {
    const real = await takeSharedKubernetes();
    const namespace = 'leader';
    await addNamespace(real, namespace);
    for (const [index, role] of ['primary', 'replica'].entries()) {
      const name = `db-${index}`;
      const metadata = { labels: { app: 'db', role, name }, ...controlledBy('StatefulSet', 'db') };
      await addNode(real, role);
      await addServingPod(real, { namespace, name, node: role, metadata });
      await addService(real, namespace, name, { name });
      await addService(real, namespace, index === 0 ? 'db-rw' : 'db-ro', { role });
    }
    await addService(real, namespace, 'db-r', { app: 'db' });
    async function forecastServices() {
      const placement = await readPlacement(real.kubeconfig);
      const endpoints = placement.slices?.filter(({ id }) => id.startsWith('leader/')).flatMap((one) => one.endpoints);
      return [endpoints?.length, ...['primary', 'replica'].map((node) => forecastDrain(placement, node)[0]?.services)];
    }
    await expect.poll(forecastServices).toEqual([6, ['leader/db-rw'], undefined]);
  });

  it('match those of the practice cluster for the same pods', async () => {
    const namespace = 'network';
    const cluster = createPracticeCluster({ scenario: { applications: homelabApplications } });
    onTestFinished(cluster.remove);
    onTestFinished((await startKubernetesApi(cluster.directory)).stop);
    const practice = readFileSync(join(cluster.directory, 'kubeconfig'), 'utf8');
    const real = await takeSharedKubernetes();
    const { nodes, pods } = await readPlacement(practice);
    const own = pods.filter((pod) => pod.namespace === namespace);
    await addNamespace(real, namespace);
    for (const { name } of nodes) await addNode(real, name);
    for (const { name, node, labels, isReady } of own)
      await addServingPod(real, {
        namespace,
        name: name.slice(namespace.length + 1),
        node: String(node),
        isReady,
        metadata: { labels },
      });
    for (const name of new Set(own.map(({ labels }) => String(labels['app.kubernetes.io/name']))))
      await addService(real, namespace, name, { 'app.kubernetes.io/name': name });
    const listEndpoints = async (kubeconfig: string) =>
      ((await readPlacement(kubeconfig)).slices ?? [])
        .filter(({ id }) => id.startsWith(`${namespace}/`))
        .flatMap(({ service, endpoints }) => endpoints.map((one) => JSON.stringify({ service, ...one })))
        .toSorted();
    const expected = await listEndpoints(practice);
    expect(expected).toHaveLength(7);
    await expect.poll(() => listEndpoints(real.kubeconfig)).toEqual(expected);
  });
});
