import { request } from 'node:https';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readWarningEvents } from '../../source/kubernetes/apps/list-warnings.ts';
import { withKubernetesClient } from '../../source/kubernetes/client/api.ts';
import { readResourceList } from '../../source/kubernetes/client/list.ts';
import { listKubernetesMachines } from '../../source/kubernetes/cluster/machines.ts';
import { podsListRequest } from '../../source/kubernetes/cluster/read-kubernetes.ts';
import { readRemovedApiUsage } from '../../source/kubernetes/cluster/removed-apis.ts';
import { cordonNode, deleteNode, listNodes } from '../../source/kubernetes/drain/change-nodes.ts';
import { toAccess } from '../helpers/api-access.ts';
import { openHttpProxy, openSocksProxy } from '../helpers/proxy-server.ts';
import { failureOf } from '../kubernetes/lab.ts';
import { createAuthority } from './helpers/certificates.ts';
import { type Access, rawRequest, realKubeconfig } from './helpers/client.ts';
import { addNode, podSpec, podsPath } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addNamespace, unhurried } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';

let cluster: RealKubernetes;

const nodeNamed = async (name: string) =>
  (await listNodes(toAccess(cluster.kubeconfig, unhurried))).find((node) => node.name === name);

describe.skipIf(lacksKubernetes)('with a real API server', () => {
  beforeAll(async () => {
    // The cache would keep serving the pages of a list for a while after etcd has forgotten them.
    cluster = await startKubernetes({ apiServerFlags: ['--watch-cache=false'] });
  });
  afterAll(() => cluster?.stop());

  describe('a Node', () => {
    it('is read with its role, address and readiness', async () => {
      const labels = { 'node-role.kubernetes.io/control-plane': '' };
      await addNode(cluster, 'plane', { labels, address: '2001:db8::1' });
      await addNode(cluster, 'worker', { isReady: false });
      const taints = ['node.kubernetes.io/not-ready'];
      expect(await listKubernetesMachines(toAccess(cluster.kubeconfig, unhurried))).toEqual(
        expect.arrayContaining([
          { name: 'plane', role: 'controlplane', ready: true, addresses: ['2001:db8::1'], labels },
          { name: 'worker', role: 'worker', ready: false, addresses: ['192.0.2.1'], labels: {}, taints },
        ]),
      );
    });

    it('is cordoned and uncordoned, and keeps its taints', async () => {
      await addNode(cluster, 'tainted');
      const taints = [{ key: 'dedicated', value: 'storage', effect: 'NoSchedule' }];
      await cluster.must('PATCH', '/api/v1/nodes/tainted', { spec: { taints } });
      for (const cordoned of [true, true, false]) {
        await cordonNode(toAccess(cluster.kubeconfig, unhurried), 'tainted', cordoned);
        expect(await nodeNamed('tainted')).toMatchObject({ cordoned, taints });
      }
    });

    it('is deleted idempotently, and cannot be cordoned afterwards', async () => {
      for (const name of ['old.example.com', 'kept']) await addNode(cluster, name);
      await deleteNode(toAccess(cluster.kubeconfig, unhurried), 'old.example.com');
      await deleteNode(toAccess(cluster.kubeconfig, unhurried), 'old.example.com');
      expect([await nodeNamed('old.example.com'), await nodeNamed('kept')]).toEqual([undefined, expect.anything()]);
      const { kind } = await failureOf(cordonNode(toAccess(cluster.kubeconfig, unhurried), 'old.example.com', true));
      expect(kind).toBe('unimplemented');
    });
  });

  describe('a list that is longer than a page', () => {
    const names = Array.from({ length: 260 }, (_, index) => `pod-${String(index).padStart(3, '0')}`);
    const list = { ...podsListRequest, path: podsPath('many') };
    const create = (name: string) => cluster.must('POST', list.path, { metadata: { name }, spec: podSpec('full') });

    beforeAll(async () => {
      await addNamespace(cluster, 'many');
      for (let at = 0; at < names.length; at += 20) await Promise.all(names.slice(at, at + 20).map(create));
    });

    /** The names that the client reads, and which of its requests were answered with a page. */
    function readPods(afterFirstPage: () => Promise<void>) {
      return withKubernetesClient(toAccess(cluster.kubeconfig, unhurried), async (api) => {
        const pages: boolean[] = [];
        async function get(path: string, resource: string): Promise<unknown> {
          if (pages.length === 1) await afterFirstPage();
          const page = await api.get(path, resource);
          pages.push(page !== null);
          return page;
        }
        const pods = await readResourceList({ ...api, get }, list);
        return { pages, names: pods.map(({ name }) => name) };
      });
    }

    it('is read completely', async () => {
      expect(await readPods(async () => {})).toEqual({ pages: [true, true], names });
    });

    it('is read again from the start if its continue token has expired', async () => {
      const read = await readPods(async () => {
        // It belongs on the first page, so only a new start finds it.
        const { metadata } = (await create('a-new-one')) as { metadata: { resourceVersion: string } };
        await cluster.etcd.etcdctl('compact', metadata.resourceVersion, '--physical');
      });
      expect(read).toEqual({ pages: [true, false, true, true], names: ['a-new-one', ...names] });
    });
  });

  it('a throttled request is retried after Retry-After', async () => {
    const access = await userWithOneSeat();
    const release = await occupySeat(access);
    await addNode(cluster, 'patient');
    const rejected = async () => {
      const metrics = await withKubernetesClient(toAccess(cluster.kubeconfig, unhurried), (api) =>
        api.text('/metrics', 'metrics'),
      );
      return Number(/^apiserver_flowcontrol_rejected_requests_total\{.*one-seat.*\} (\d+)/m.exec(metrics ?? '')?.[1]);
    };
    const before = await rejected();
    const cordoning = cordonNode(toAccess(realKubeconfig(access), unhurried), 'patient', true);
    await expect.poll(rejected).toBeGreaterThan(before);
    release();
    await cordoning;
    expect(await nodeNamed('patient')).toMatchObject({ cordoned: true });
  });

  it('the warnings are found by their field selector', async () => {
    const involvedObject = { kind: 'ReplicaSet', namespace: 'default', name: 'web' };
    const event = { involvedObject, reason: 'FailedCreate', message: 'violates PodSecurity' };
    for (const type of ['Warning', 'Normal'])
      await cluster.must('POST', '/api/v1/namespaces/default/events', {
        ...event,
        type,
        metadata: { name: type.toLowerCase() },
      });
    const found = await readWarningEvents(toAccess(cluster.kubeconfig, unhurried));
    // A new API server warns about its own service if its repair loop sees that before the address is allocated.
    expect(found.filter(({ object }) => object !== 'Service/kubernetes')).toMatchObject([
      { object: 'ReplicaSet/web', reason: 'FailedCreate' },
    ]);
  });

  it('counts all objects of an API, and none for an API that is not served', async () => {
    const schemas = 'flowcontrol.apiserver.k8s.io/v1/flowschemas';
    const { items } = await cluster.must<{ items: unknown[] }>('GET', `/apis/${schemas}`);
    const { lost } = await readRemovedApiUsage(
      toAccess(cluster.kubeconfig, unhurried),
      ['1.34', '1.35'],
      [schemas, 'no.such.io/v1/things'],
    );
    expect(lost).toEqual([`${items.length} objects of ${schemas}`]);
  });

  it('the credentials or the CA of another cluster are refused', async () => {
    const other = createAuthority();
    const kindWith = async (change: Partial<Access>) =>
      (await failureOf(listNodes(toAccess(realKubeconfig({ ...cluster.access, ...change }), unhurried)))).kind;
    expect(await kindWith({ user: other.client('admin', 'system:masters') })).toBe('permission');
    expect(await kindWith({ authority: other.certificate })).toBe('certificate');
  });

  describe('through a proxy', () => {
    afterEach(() => vi.unstubAllEnvs());

    it.each([
      ['http', openHttpProxy],
      ['socks5', openSocksProxy],
    ])('%s: connects using a host name that only the proxy can resolve', async (scheme, openProxy) => {
      const proxy = await openProxy();
      vi.stubEnv('HTTPS_PROXY', `${scheme}://${proxy.host}`);
      const target = `api.cluster.test:${new URL(cluster.access.url).port}`;
      const kubeconfig = realKubeconfig({ ...cluster.access, url: `https://${target}` });
      expect(await listNodes(toAccess(kubeconfig, unhurried))).toEqual(
        await listNodes(toAccess(cluster.kubeconfig, unhurried)),
      );
      expect(proxy.targets).toEqual([target]);
    });
  });
});

/** An admin for whom the server works on one request at a time, and rejects the others. system:masters is never throttled. */
async function userWithOneSeat(): Promise<Access> {
  const metadata = { name: 'one-seat' };
  const flowControl = '/apis/flowcontrol.apiserver.k8s.io/v1';
  const limited = {
    nominalConcurrencyShares: 0,
    borrowingLimitPercent: 0,
    limitResponse: { type: 'Reject' },
  };
  await cluster.must('POST', `${flowControl}/prioritylevelconfigurations`, {
    metadata,
    spec: { type: 'Limited', limited },
  });
  const everything = {
    verbs: ['*'],
    apiGroups: ['*'],
    resources: ['*'],
    namespaces: ['*'],
    clusterScope: true,
  };
  const rules = [{ subjects: [{ kind: 'Group', group: metadata }], resourceRules: [everything] }];
  await cluster.must('POST', `${flowControl}/flowschemas`, {
    metadata,
    spec: { priorityLevelConfiguration: metadata, rules },
  });
  await cluster.must('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata,
    subjects: [{ kind: 'Group', ...metadata }],
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
  });
  return { ...cluster.access, user: cluster.authority.client('throttled', metadata.name) };
}

/** Sends requests whose bodies never end, until the server rejects this user. Returns what ends them. */
async function occupySeat(access: Access): Promise<() => void> {
  const { url, authority: ca, user } = access;
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const options = { method: 'POST', ca, cert: user.certificate, key: user.key, signal: stop.signal };
  const oneMore = () => {
    request(`${url}/api/v1/nodes`, options)
      .on('error', () => {})
      .write('{');
    return rawRequest(access, 'GET', '/api/v1/nodes');
  };
  await expect
    .poll(oneMore, { interval: 500 })
    .toMatchObject({ status: 429, headers: { 'retry-after': expect.any(String) } });
  return () => stop.abort();
}
