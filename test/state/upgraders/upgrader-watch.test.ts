import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { PastChange } from '../../../source/domain/cluster/history/history.ts';
import { selectFindings } from '../../../source/state/findings.ts';
import { selectProblems } from '../../../source/state/problems.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { createUpgraderWatch } from '../../../source/state/upgraders/upgrader-watch.ts';
import { describeOnlyPlannedOutages, listPlannedOutages } from '../../../source/ui/overview/planned-outage.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { appKey, appPod } from '../../helpers/apps.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { ok } from '../../helpers/nodes.ts';
import { minute, type NodeParts, troubledApp, tupprAt, upgradeNodes } from '../../helpers/upgrades.ts';

beforeEach(() => vi.useFakeTimers({ now: minute(0) }));
afterEach(() => vi.useRealTimers());

const [intel = '', m1mac = ''] = upgradeNodes().map(({ address }) => address);

async function watchCluster(app: string, changes: readonly PastChange[] = []) {
  const cluster = createClusterStore(clusterOf(upgradeNodes(), { clock: minute(0) }));
  const server = { tuppr: tupprAt({ phase: 'idle' }), isDown: false, reads: 0 };
  const watch = createUpgraderWatch({
    cluster,
    readKubernetes: async (read, signal) =>
      server.isDown ? { problem: 'refused' } : read(toAccess('', { signal, timeoutMs: 1 })),
    async readUpgraders() {
      server.reads += 1;
      return [server.tuppr];
    },
    readChanges: () => changes,
  });
  watch.start();
  onTestFinished(watch.stop);
  const key = appKey(app);
  cluster.setState({
    apps: ok(new Map([[key, troubledApp(0, [appPod('a-1', 'ryzen')], { key, hasProblem: false })]])),
  });
  await vi.advanceTimersByTimeAsync(0);
  async function show(...parts: readonly NodeParts[]) {
    cluster.setState({ nodes: clusterOf(upgradeNodes(...parts)).nodes });
    await vi.advanceTimersByTimeAsync(0);
    const state = cluster.getState();
    return describeOnlyPlannedOutages(state, listPlannedOutages(state, null));
  }
  return { cluster, server, show };
}

it('asks nothing of a cluster without a controller, even while a node is upgraded by hand', async () => {
  const { server, show, cluster } = await watchCluster('web');
  expect(await show({ stage: 'upgrading' })).toBe('intel is being upgraded');
  await show({ upgraded: 0 });
  await vi.advanceTimersByTimeAsync(600_000);
  expect([server.reads, cluster.getState().outsideUpgrade, vi.getTimerCount()]).toEqual([0, null, 0]);
});

it('does not take a step in the audit log for the work of somebody else', async () => {
  const step = { kind: 'reboot', at: minute(-1), node: intel, machine: null, restarts: true } as PastChange;
  const { show } = await watchCluster('web', [step]);
  expect(await show({ stage: 'upgrading' })).toBeNull();
});

it('reads an idle controller twice a minute, and changes nothing in the store', async () => {
  const { server, cluster } = await watchCluster('tuppr');
  const before = cluster.getState();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(server.reads).toBe(3);
  expect(cluster.getState()).toBe(before);
});

it('reads at once after a cordon, and keeps the plan while the API is away with the node', async () => {
  const { server, show, cluster } = await watchCluster('tuppr');
  server.tuppr = tupprAt({ current: ['intel'] });
  expect(await show({ isCordoned: true })).toBe('tuppr is upgrading intel, 1 of 3');
  server.isDown = true;
  expect(await show({ isCordoned: true, silent: 0 })).toBe('tuppr is upgrading intel, 1 of 3');
  expect(selectProblems(cluster.getState()).map(({ excuse }) => excuse)).toEqual(['planned']);
  await vi.advanceTimersByTimeAsync(16 * 60_000);
  expect(cluster.getState().outsideUpgrade).toBeNull();
});

it('raises the alarm if another node fails meanwhile', async () => {
  const { server, show, cluster } = await watchCluster('tuppr');
  server.tuppr = tupprAt({ current: ['intel'] });
  expect(await show({ isCordoned: true }, { silent: 0 })).toBeNull();
  expect(selectProblems(cluster.getState())).toMatchObject([{ subject: { address: m1mac }, excuse: null }]);
});

it('makes a stuck upgrade a problem of its node', async () => {
  const { server, show, cluster } = await watchCluster('tuppr');
  const blocked = [{ pod: 'apps/ledger-0', budget: 'apps/keep-primary', isPermanent: true }];
  server.tuppr = tupprAt({ current: ['intel'] }, { cordonedAt: minute(0), blocked });
  await show({ isCordoned: true });
  await vi.advanceTimersByTimeAsync(90_000);
  expect(await show({ isCordoned: true })).toBeNull();
  expect(selectFindings(cluster.getState())).toMatchObject([{ name: 'upgrade-stuck', node: intel }]);
});
