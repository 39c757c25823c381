import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getCurrentApps } from '../../source/domain/apps/summary.ts';
import { SignalRecord } from '../../source/domain/comparison/record.ts';
import { createAppSource } from '../../source/kubernetes/apps/app-source.ts';
import { AppWatch } from '../../source/state/apps/app-watch.ts';
import { createKubeconfigLender } from '../../source/state/preflight/kept-kubeconfig.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { listen } from '../helpers/api-server.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { makeNode } from '../helpers/nodes.ts';
import { podObject } from '../helpers/scheduling.ts';
import { rawRequest } from './helpers/client.ts';
import { podsPath } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addObjects } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';

/** A link to a port of 127.0.0.1, which can be cut, or swallow everything on the connections that it has. */
async function openLink(url: string) {
  const sockets = new Set<Socket>();
  const link = {
    to: Number(new URL(url).port),
    cut: () => [...sockets].map((one) => one.destroy()),
    freeze: () => [...sockets].map((one) => one.unpipe()),
  };
  const server = createServer((near) => {
    const far = connect(link.to, '127.0.0.1').on('error', () => near.destroy());
    near
      .on('close', () => far.destroy())
      .pipe(far)
      .pipe(near);
    sockets.add(near).add(far);
  });
  return Object.assign(link, { url: `https://127.0.0.1:${await listen(server)}` });
}

const closedPort = 1;

/** A record that watches through a link. The control plane's own API server is at first not there. */
async function openRecord(kubernetes: RealKubernetes) {
  const link = await openLink(kubernetes.access.url);
  const ownServer = { port: closedPort };
  const cluster = createClusterStore(clusterOf([makeNode('127.0.0.1')]));
  const watch = new AppWatch({
    cluster,
    withKubeconfig: createKubeconfigLender(
      async () => ({ value: kubernetes.kubeconfig.replace(kubernetes.access.url, link.url) }),
      () => {},
    ),
    getApiServerPort: () => ownServer.port,
    openSource: async (recorder) => createAppSource(recorder),
  });
  onTestFinished(() => watch.stop());
  const list = () =>
    [...(getCurrentApps(cluster.getState())?.keys() ?? ['/not seen'])]
      .map((key) => key.split('/')[1])
      .sort()
      .join();
  const add = (name: string) => addObjects(kubernetes, [podObject(name, null)]);

  return { link, ownServer, cluster, watch, list, add };
}

it.skipIf(lacksKubernetes)(
  'the record follows a real API server through a cut link, a compaction, silence and a restart',
  async () => {
    // Without its cache, the server forgets what etcd has compacted.
    const kubernetes = await startKubernetes({ apiServerFlags: ['--watch-cache=false'] });
    onTestFinished(kubernetes.stop);
    const { link, ownServer, cluster, watch, list, add } = await openRecord(kubernetes);

    await add('a');
    watch.start();
    await expect.poll(list).toBe('a');
    await add('b');
    await expect.poll(list).toBe('a,b');

    const port = link.to;
    link.to = closedPort;
    link.cut();
    await expect.poll(list).toBe('not seen');
    await kubernetes.must('DELETE', `${podsPath('default')}/b`);
    await add('c');
    const { metadata } = await kubernetes.must<{ metadata: { resourceVersion: string } }>('GET', podsPath('default'));
    await kubernetes.etcd.etcdctl('compact', metadata.resourceVersion);
    link.to = port;
    await expect.poll(list).toBe('a,c');
    expect(getCurrentApps(cluster.getState())?.get('ReplicaSet default/a')?.periods).toContainEqual({
      state: 'not seen',
      since: expect.any(Number),
    });

    const other = await kubernetes.startApiServer();
    link.freeze();
    await add('d');
    await expect.poll(list).toBe('a,c,d');

    await other.server.until(async () => (await rawRequest(other.access, 'GET', '/readyz')).status === 200);
    ownServer.port = Number(new URL(other.access.url).port);
    await kubernetes.apiServer.stop();
    await rawRequest(other.access, 'DELETE', `${podsPath('default')}/a`);
    await expect.poll(list).toBe('c,d');
  },
);

it.skipIf(lacksKubernetes)('the record notices a restore of etcd, and a server that has lost etcd', async () => {
  const kubernetes = await startKubernetes();
  onTestFinished(kubernetes.stop);
  const { link, watch, list, add } = await openRecord(kubernetes);
  const snapshot = join(kubernetes.etcd.directory, 'snapshot.db');
  await add('a');
  await kubernetes.etcd.etcdctl('snapshot', 'save', snapshot);
  for (let count = 0; count < 200; count++)
    await kubernetes.must('PATCH', '/api/v1/namespaces/default', { metadata: { labels: { count: String(count) } } });
  await add('b');
  watch.start();
  await expect.poll(list).toBe('a,b');

  // The record never finds its server missing, so only the versions can show the restore.
  link.freeze();
  await kubernetes.apiServer.stop();
  await kubernetes.etcd.restore(snapshot);
  const { server, access } = await kubernetes.startApiServer();
  await server.until(async () => (await rawRequest(access, 'GET', '/readyz')).status === 200);
  link.to = Number(new URL(access.url).port);
  link.cut();
  await expect.poll(list).toBe('a');

  await kubernetes.etcd.stop();
  await expect.poll(list, { timeout: 90_000 }).toBe('not seen');
  const watched = await rawRequest(access, 'GET', `${podsPath('default')}?resourceVersion=0`);
  expect(watched.status, 'the server still responds from its cache').toBe(200);
});

it.skipIf(lacksKubernetes)(
  'a run gets the warnings of a real API server, and learns which objects were edited',
  async () => {
    const kubernetes = await startKubernetes();
    onTestFinished(kubernetes.stop);
    const { watch, list, add } = await openRecord(kubernetes);
    const servicesPath = '/api/v1/namespaces/default/services';
    const warn = (name: string, type = 'Warning') =>
      kubernetes.must('POST', '/apis/events.k8s.io/v1/namespaces/default/events', {
        ...{ metadata: { generateName: 'odd-' }, type, reason: 'Odd', action: 'Sync', note: 'it is odd' },
        ...{ reportingController: 'test', reportingInstance: 'test', eventTime: '2020-01-01T00:00:00.000000Z' },
        series: { count: 2, lastObservedTime: new Date().toISOString().replace('Z', '000Z') },
        regarding: { apiVersion: 'v1', kind: 'Service', namespace: 'default', name },
      });
    // A busy API server may itself warn of a new Service's address (ClusterIPNotAllocated), so these have none.
    const spec = { clusterIP: 'None', ports: [{ port: 80 }] };
    for (const name of ['edited', 'annotated'])
      await kubernetes.must('POST', servicesPath, { metadata: { name }, spec });
    await add('a');
    await warn('earlier');
    watch.start();
    await expect.poll(list).toBe('a');

    const begunAt = Date.now();
    const record = new SignalRecord((id) => watch.findPod(id), begunAt);
    const listSubjects = () => record.signals.list().map(({ subject }) => subject);
    watch.listen(record.collector);
    // Kubernetes dates an edit in whole seconds.
    await expect.poll(() => Date.now() - begunAt).toBeGreaterThan(1000);
    await expect.poll(listSubjects).toEqual(['default/earlier']);
    await kubernetes.must('PATCH', `${servicesPath}/edited?fieldManager=user`, {
      spec: { sessionAffinity: 'ClientIP' },
    });
    await kubernetes.must('PATCH', `${servicesPath}/annotated?fieldManager=operator`, {
      metadata: { annotations: { a: 'b' } },
    });
    await warn('calm', 'Normal');
    const lastTransitionTime = new Date().toISOString().replace(/\.\d+/, '');
    const conditions = [{ type: 'Ready', status: 'False', reason: 'Odd', message: '', lastTransitionTime }];
    await kubernetes.must('PATCH', `${servicesPath}/annotated/status`, { status: { conditions } });
    for (const name of ['annotated', 'edited']) await warn(name);
    await expect.poll(() => record.current.changed).toEqual(['default/edited']);
    expect(listSubjects()).toEqual(['default/earlier', 'default/annotated', 'default/edited']);
    expect(record.signals.list().map(({ state }) => state?.isFailing)).toEqual([undefined, true, undefined]);
  },
);
