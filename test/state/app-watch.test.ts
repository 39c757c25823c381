import { expect, it, onTestFinished, vi } from 'vitest';
import { getCurrentApps } from '../../source/domain/apps/summary.ts';
import { getKubernetesName } from '../../source/domain/kubernetes-nodes.ts';
import { AppWatch } from '../../source/state/apps/app-watch.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { appKey, appPod } from '../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { workers } from '../helpers/plans.ts';

async function startWatch() {
  vi.useFakeTimers();
  const cluster = createClusterStore(clusterOf([...homelabNodes, ...workers(1)]));
  const source = { forgetVersions: vi.fn(), list: async () => {} };
  const connections: (() => void)[] = [];
  const watch = new AppWatch({
    cluster,
    readKubeconfig: async () => ({ value: '' }),
    doubtKubeconfig() {},
    getApiServerPort: () => 6443,
    openSource: async (ledger) => ({
      ...source,
      watch: (_, { signal }, { onCurrent }) =>
        new Promise((end) => {
          ledger.putPod(appPod('web-1', workers(1).map(getKubernetesName).join()), Date.now());
          onCurrent();
          connections.push(end);
          signal?.addEventListener('abort', () => end());
        }),
    }),
  });
  onTestFinished(() => {
    watch.stop();
    vi.useRealTimers();
  });
  watch.start();
  await vi.advanceTimersByTimeAsync(15_000);
  async function takeDown(index: number) {
    const nodes = [...homelabNodes, ...workers(1)].map((one, at) =>
      at === index ? { ...one, isTakenDown: true } : one,
    );
    cluster.setState({ nodes: clusterOf(nodes).nodes });
    await vi.advanceTimersByTimeAsync(1000);
  }
  return {
    ...source,
    connections,
    takeDown,
    state: () => getCurrentApps(cluster.getState())?.get(appKey('web'))?.state,
  };
}

it('connects again when a control plane goes down, and goes on without a list', async () => {
  const { takeDown, connections, forgetVersions, state } = await startWatch();
  await takeDown(0);
  expect([connections.length, forgetVersions.mock.calls.length, state()]).toEqual([2, 0, 'up']);
});

it('keeps its connection when a worker goes down, and lists again if it is lost during the outage', async () => {
  const { takeDown, connections, forgetVersions, state } = await startWatch();
  await takeDown(3);
  expect([connections.length, state()]).toEqual([1, 'down']);
  connections[0]?.();
  await vi.advanceTimersByTimeAsync(0);
  expect(forgetVersions).toHaveBeenCalledOnce();
});
