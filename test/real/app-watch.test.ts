import { connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { getCurrentApps } from '../../source/domain/apps/summary.ts';
import { getLoadError, loadingState } from '../../source/domain/loaded.ts';
import { createAppSource } from '../../source/kubernetes/app-source.ts';
import { AppWatch } from '../../source/state/apps/app-watch.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { listen } from '../helpers/api-server.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { makeNode } from '../helpers/nodes.ts';
import { podObject } from '../helpers/scheduling.ts';
import { rawRequest } from './helpers/client.ts';
import { podsPath } from './helpers/kubelet.ts';
import { startKubernetes } from './helpers/kubernetes.ts';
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

it.skipIf(lacksKubernetes)(
  'the record follows a real API server through a cut link, a compaction, silence and a restart',
  async () => {
    // Without its cache, the server forgets what etcd has compacted.
    const kubernetes = await startKubernetes({ apiServerFlags: ['--watch-cache=false'] });
    onTestFinished(kubernetes.stop);
    const link = await openLink(kubernetes.access.url);
    const closedPort = 1;
    let ownPort = closedPort;
    const cluster = createClusterStore(clusterOf([makeNode('127.0.0.1')]));
    const watch = new AppWatch({
      cluster,
      readKubeconfig: async () => ({ value: kubernetes.kubeconfig.replace(kubernetes.access.url, link.url) }),
      doubtKubeconfig() {},
      getApiServerPort: () => ownPort,
      openSource: async (ledger) => createAppSource(ledger),
    });
    onTestFinished(() => watch.stop());
    const errors = new Set<string | undefined>();
    cluster.subscribe(({ apps }) => errors.add(getLoadError(apps ?? loadingState)?.message));
    const list = () =>
      [...(getCurrentApps(cluster.getState())?.keys() ?? ['/not seen'])]
        .map((key) => key.split('/')[1])
        .sort()
        .join();
    const add = (name: string) => addObjects(kubernetes, [podObject(name, null)]);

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
    expect(errors).toContain('the pods are being listed again');
    expect(getCurrentApps(cluster.getState())?.get('ReplicaSet default/a')?.periods).toContainEqual({
      state: 'not seen',
      since: expect.any(Number),
    });

    const other = await kubernetes.startApiServer();
    link.freeze();
    await add('d');
    await expect.poll(list).toBe('a,c,d');

    await other.server.until(async () => (await rawRequest(other.access, 'GET', '/readyz')).status === 200);
    ownPort = Number(new URL(other.access.url).port);
    await kubernetes.apiServer.stop();
    await rawRequest(other.access, 'DELETE', `${podsPath('default')}/a`);
    await expect.poll(list).toBe('c,d');
  },
);
