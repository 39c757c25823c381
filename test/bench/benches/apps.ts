import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { createAppSource } from '../../../source/kubernetes/apps/app-source.ts';
import { buildKubeconfig } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { AppWatch } from '../../../source/state/apps/app-watch.ts';
import { createKubeconfigLender } from '../../../source/state/preflight/kept-kubeconfig.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { headerTexts } from '../../../source/ui/format/header.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { controlledBy, podObject, readyConditions, requesting } from '../../helpers/scheduling.ts';
import { type Figure, figure } from '../report.ts';

const podCount = 15_000;
const serviceCount = 3000;
const changesPerSecond = 50;
const seconds = 20;

/** About 6 kB, with three replicas for each application. */
function buildPod(index: number, isReady: boolean): object {
  const env = Array.from({ length: 100 }, (_, at) => ({ name: `SETTING_NUMBER_${at}`, value: `value of ${index}` }));
  const pod = podObject(
    `app${Math.floor(index / 3)}-${index}`,
    `worker-${index % 500}`,
    requesting({ memory: '128Mi' }, { env, image: `registry.test/team/app:${index}` }),
    {
      uid: `00000000-0000-0000-0000-${index}`,
      labels: { 'pod-template-hash': 'abcde' },
      ...controlledBy('ReplicaSet', `app${Math.floor(index / 3)}-abcde`),
    },
  );
  return {
    ...pod,
    status: {
      phase: 'Running',
      conditions: readyConditions(isReady),
      containerStatuses: [{ name: 'main', ready: isReady, state: { running: {} } }],
    },
  };
}

/** The Service of one application, with its three pods. */
function buildSlice(app: number, unreadyPod = -1): object {
  const endpoints = [3 * app, 3 * app + 1, 3 * app + 2].map((index) => ({
    addresses: ['10.244.0.1'],
    conditions: { ready: index !== unreadyPod },
    nodeName: `worker-${index % 500}`,
    targetRef: { kind: 'Pod', namespace: 'default', name: `app${app}-${index}` },
  }));
  const labels = { 'kubernetes.io/service-name': `app${app}` };
  return { metadata: { namespace: 'default', name: `app${app}-abcde`, labels }, endpoints };
}

/** Each change of a pod also changes its slice. */
const resources = {
  pods: {
    count: podCount,
    build: (index: number) => buildPod(index, true),
    change: (count: number) => buildPod(count >> 1, count % 2 === 1),
  },
  endpointslices: {
    count: serviceCount,
    build: buildSlice,
    change: (count: number) => buildSlice(Math.floor(count / 6), count % 2 === 1 ? -1 : count >> 1),
  },
};

function serve(): void {
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1');
    const resource = Object.entries(resources).find(([name]) => pathname.endsWith(name))?.[1];
    if (!resource) return response.end('{"items":[]}');
    let changes = 0;
    const getEvent = () => `${JSON.stringify({ type: 'MODIFIED', object: resource.change(changes++) })}\n`;
    if (searchParams.has('watch')) return setInterval(() => response.write(getEvent()), 1000 / changesPerSecond);
    const from = Number(searchParams.get('continue'));
    const length = Number(searchParams.get('limit'));
    const metadata = { resourceVersion: '1', continue: from + length < resource.count ? String(from + length) : '' };
    const items = Array.from({ length }, (_, at) => resource.build(from + at));
    return response.end(JSON.stringify({ metadata, items }));
  }).listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
}

if (process.argv[1] === import.meta.filename) serve();

export function measureHeapMb(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

/** The record in this process, fed by a server in another. */
export async function apps(): Promise<readonly Figure[]> {
  const server = fork(import.meta.filename);
  const [port] = await once(server, 'message');
  const cluster = createClusterStore(clusterOf([]));
  const value = buildKubeconfig('bench', `http://127.0.0.1:${port}`, 'token');
  const watch = new AppWatch({
    cluster,
    withKubeconfig: createKubeconfigLender(
      async () => ({ value }),
      () => {},
    ),
    getApiServerPort: () => port,
    openSource: async (recorder) => createAppSource(recorder),
  });
  try {
    const emptyMb = measureHeapMb();
    const startedAt = performance.now();
    const delay = monitorEventLoopDelay({ resolution: 5 });
    cluster.subscribe(headerTexts);
    watch.start();
    await watch.read();
    const listSeconds = (performance.now() - startedAt) / 1000;
    const before = process.cpuUsage();
    delay.enable();
    await sleep(seconds * 1000);
    delay.disable();
    const { user, system } = process.cpuUsage(before);
    return [
      figure(`first list of ${watch.listPods().length} pods and ${serviceCount} Services`, listSeconds, 's'),
      figure(`CPU at ${changesPerSecond} changes a second`, (user + system) / seconds / 10_000, '%', 'goal: 10'),
      figure('longest wait that it adds to a key', delay.max / 1e6, 'ms', 'goal: 50'),
      figure('heap', measureHeapMb() - emptyMb, 'MiB', 'goal: 40'),
    ];
  } finally {
    watch.stop();
    server.kill();
  }
}
