import { describe, expect, it } from 'vitest';
import { readStorageSystems } from '../../../source/kubernetes/cluster/read-kubernetes.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { cephCluster, postgresCluster } from '../../helpers/storage-objects.ts';
import { addNode, addPod } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { takeSharedKubernetes } from './server.ts';

async function define({ must, request }: RealKubernetes, group: string, kind: string): Promise<void> {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  await must('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  });
  const isServed = async () =>
    (await request('GET', `/apis/${group}/v1/${plural}`)).status === 200 &&
    JSON.stringify(await must('GET', '/apis')).includes(group);
  await expect.poll(isServed, { timeout: 30_000 }).toBe(true);
}

describe.skipIf(lacksKubernetes)('storage systems on a real API server', () => {
  it('are found once they have objects, and their pods are selected', async () => {
    const real = await takeSharedKubernetes();
    const read = () => readStorageSystems(toAccess(real.kubeconfig, unhurried));
    expect(await read()).toEqual([]);
    await define(real, 'ceph.rook.io', 'CephCluster');
    await define(real, 'postgresql.cnpg.io', 'Cluster');
    expect(await read()).toEqual([]);

    await addNode(real, 'ryzen');
    const nodes = ['ryzen'];
    const objects = [...cephCluster({ osds: nodes, monitors: nodes }), ...postgresCluster({ nodes })];
    for (const name of ['rook-ceph', 'data']) await real.must('POST', '/api/v1/namespaces', { metadata: { name } });
    for (const object of objects) {
      const { apiVersion, kind, metadata } = object;
      const namespace = String(metadata.namespace);
      if (kind === 'Pod') {
        await addPod(real, {
          namespace,
          name: metadata.name,
          node: 'ryzen',
          metadata: { labels: metadata.labels },
        });
      } else if (kind.endsWith('Cluster')) {
        await real.must('POST', `/apis/${apiVersion}/namespaces/${namespace}/${kind.toLowerCase()}s`, object);
      }
    }
    expect(await read()).toMatchObject([
      {
        id: 'ceph',
        state: { damages: [], hazards: [{ node: 'ryzen' }], copies: [{ subject: 'Ceph OSD 0' }] },
      },
      { id: 'postgres', state: { damages: [], hazards: [{ status: 'blocked' }, { status: 'warning' }] } },
    ]);
  });
});
