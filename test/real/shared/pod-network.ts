import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { reachPods } from '../../../source/kubernetes/probes/reach-pods.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { addPod, podsPath } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { freePort } from '../helpers/server.ts';
import { takeSharedKubernetes } from './server.ts';

/** The proxy refuses loopback. Only the network namespace of `.ci/only-loopback` has another address that is ours. */
const ownAddress = networkInterfaces().nowhere?.find(({ family }) => family === 'IPv4')?.address;

describe.skipIf(lacksKubernetes)("the test of the pod network, through a real API server's proxy", () => {
  let cluster: RealKubernetes;
  beforeAll(async () => {
    cluster = await takeSharedKubernetes();
  });

  async function addPodAt(name: string, podIP: string): Promise<void> {
    await addPod(cluster, { namespace: 'default', name, node: 'w1' });
    await cluster.must('PATCH', `${podsPath('default')}/${name}/status`, {
      status: { podIP, podIPs: [{ ip: podIP }] },
    });
  }

  const pod = (name: string, port: number, path = '/', scheme: 'http' | 'https' = 'http') => ({
    name: `default/${name}`,
    workload: name,
    node: 'w1',
    probe: { scheme, port, path },
  });

  it('knows nothing of a pod that is gone, or that the API server refuses to call', async () => {
    await addPodAt('local', '127.0.0.1');
    const pods = [pod('gone', 80), pod('local', await freePort())];
    expect(await reachPods(toAccess(cluster.kubeconfig, { ...unhurried, silenceMs: 60_000 }), pods)).toEqual([
      'unknown',
      'unknown',
    ]);
  });

  it.skipIf(!ownAddress)(
    'takes any response or refusal for reached and silence for lost, and calls as a probe, without credentials',
    async () => {
      const callers = new Set<string>();
      const server = createServer(({ url, headers }, response) => {
        callers.add(`${headers['user-agent']} ${headers.authorization}`);
        if (url !== '/silent') response.writeHead(Number(url?.slice(1))).end('text');
      }).listen(0, ownAddress);
      onTestFinished(() => server.close().closeAllConnections());
      await Promise.all([once(server, 'listening'), addPodAt('web', String(ownAddress))]);
      const { port } = server.address() as AddressInfo;
      const responding = ['/200', '/404', '/503'].map((path) => pod('web', port, path));
      const pods = [...responding, pod('web', await freePort()), pod('web', port, '/200', 'https')];
      expect(await reachPods(toAccess(cluster.kubeconfig, { ...unhurried, silenceMs: 60_000 }), pods)).toEqual(
        pods.map(() => 'reached'),
      );
      expect(
        await reachPods(toAccess(cluster.kubeconfig, { ...unhurried, silenceMs: 500 }), [pod('web', port, '/silent')]),
      ).toEqual(['lost']);
      expect([...callers]).toEqual(['kube-probe/talos-tui undefined']);
    },
  );
});
