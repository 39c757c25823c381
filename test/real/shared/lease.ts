import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { LeaseRequest } from '../../../source/domain/run/machine/lease.ts';
import { leaseDurationMs } from '../../../source/domain/run/machine/lease.ts';
import { readCordons, requestLease } from '../../../source/kubernetes/cluster/lease.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { addNode } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { takeSharedKubernetes } from './server.ts';

const path = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/talos-tui';

describe.skipIf(lacksKubernetes)('the lease, on a real API server', () => {
  let cluster: RealKubernetes;
  beforeAll(async () => {
    cluster = await takeSharedKubernetes();
  });
  beforeEach(async () => void (await cluster.request('DELETE', path)));

  const send = async (identity: string, action: LeaseRequest['action'], takeFrom?: LeaseRequest['takeFrom'] | null) =>
    (
      await requestLease(toAccess(cluster.kubeconfig, unhurried), {
        identity,
        action,
        durationMs: leaseDurationMs,
        node: `node of ${identity}`,
        takeFrom: takeFrom ?? undefined,
      })
    ).holder;

  it('goes to exactly one of eight runs that race for it, whether it is new or released', async () => {
    const runs = [...'abcdefgh'];
    for (let round = 0; round < 5; round++) {
      const holders = await Promise.all(runs.map((one) => send(one, 'hold')));
      const identity = runs[holders.indexOf(null)] ?? '';
      expect(holders.filter(Boolean)).toMatchObject(Array(7).fill({ identity, node: `node of ${identity}` }));
      await send(identity, 'release');
    }
  });

  it('is not created by a read or a release', async () => {
    await Promise.all([send('a', 'read'), send('a', 'release')]);
    expect((await cluster.request('GET', path)).status).toBe(404);
  });

  it('is found only while somebody else holds it, and stays as it is', async () => {
    expect(await send('a', 'find')).toBeNull();
    expect((await cluster.request('GET', path)).status).toBe(404);
    await send('a', 'hold');
    expect([await send('a', 'find'), await send('b', 'find')]).toMatchObject([null, { identity: 'a' }]);
  });

  it('keeps its acquireTime on renewal, and is free once it has expired', async () => {
    const past = '2020-01-01T00:00:00.000000Z';
    await send('a', 'hold');
    await cluster.must('PATCH', path, { spec: { acquireTime: past } });
    await send('a', 'hold');
    expect(await send('b', 'hold')).toMatchObject({ since: Date.parse(past) });
    await cluster.must('PATCH', path, { spec: { renewTime: past } });
    expect(await send('b', 'hold')).toBeNull();
  });

  it('is taken over only from the holder that the user saw, who can no longer renew or release it', async () => {
    await send('a', 'hold');
    const seen = await send('b', 'read');
    expect(await send('b', 'hold', seen)).toBeNull();
    expect([await send('a', 'release'), await send('a', 'hold'), await send('c', 'hold', seen)]).toMatchObject(
      Array(3).fill({ identity: 'b' }),
    );
  });

  it('reports the last renewal, and a takeover', async () => {
    await send('a', 'hold');
    const request = { identity: 'b', action: 'hold', node: '', durationMs: 1000 } as const;
    const { holder, renewedAt } = await requestLease(toAccess(cluster.kubeconfig, unhurried), request);
    expect(renewedAt).toBe((holder?.until ?? 0) - leaseDurationMs);
    expect(
      await requestLease(toAccess(cluster.kubeconfig, unhurried), { ...request, takeFrom: holder ?? undefined }),
    ).toMatchObject({ isTakenOver: true });
  });

  it('reads the cordons of named nodes', async () => {
    await Promise.all([addNode(cluster, 'open'), addNode(cluster, 'closed')]);
    await cluster.must('PATCH', '/api/v1/nodes/closed', { spec: { unschedulable: true } });
    expect(await readCordons(toAccess(cluster.kubeconfig, unhurried), ['open', 'closed', 'gone'])).toEqual([
      false,
      true,
      null,
    ]);
  });
});
