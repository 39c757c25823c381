import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { getCurrentApps } from '../../source/domain/apps/summary.ts';
import type { Failure } from '../../source/domain/base/failure.ts';
import { getLoadError, loadingState } from '../../source/domain/base/loaded.ts';
import { getKubernetesName, type KubernetesMachine } from '../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../source/domain/cluster/nodes/node.ts';
import { AppWatch, type AppWatchOptions } from '../../source/state/apps/app-watch.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { createKubeconfigLender } from '../../source/state/preflight/kept-kubeconfig.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { AppError } from '../../source/text/errors.ts';
import { appKey, appPod } from '../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { workers } from '../helpers/plans.ts';

const worker = workers(1)[0] as NodeRecord;
const name = getKubernetesName(worker) ?? '';
const refused: Failure = { kind: 'unavailable', message: 'refused', hint: null };
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);

function openWatch(changes: Partial<ClusterState> = {}, options: Partial<AppWatchOptions> = {}) {
  vi.useFakeTimers();
  const cluster = createClusterStore({ ...clusterOf([...homelabNodes, worker]), ...changes });
  const server = {
    error: null as AppError | null,
    requests: [] as { timeoutMs: number; signal?: AbortSignal | undefined; server?: object | undefined }[],
    events: { onCurrent() {}, onExpired() {}, onNodes(_machines: readonly KubernetesMachine[]) {} },
    end() {},
  };
  const doubtKubeconfig = vi.fn();
  const watch = new AppWatch({
    cluster,
    withKubeconfig: createKubeconfigLender(async () => ({ value: '' }), doubtKubeconfig),
    getApiServerPort: () => 6443,
    async openSource(recorder) {
      async function list(limits: (typeof server.requests)[number]) {
        server.requests.push(limits);
        if (server.error) throw server.error;
        recorder.putPod(appPod('web-1', name), Date.now());
      }
      return {
        forgetVersions() {},
        list,
        async watch(limits, events) {
          await list(limits);
          server.events = events;
          events.onCurrent();
          await new Promise<void>((end) => {
            server.end = end;
            limits.signal?.addEventListener('abort', () => end());
          });
        },
      };
    },
    ...options,
  });
  onTestFinished(() => {
    watch.stop();
    vi.useRealTimers();
  });
  return {
    watch,
    cluster,
    server,
    doubtKubeconfig,
    app: () => getCurrentApps(cluster.getState())?.get(appKey('web')),
    problem: () => getLoadError(cluster.getState().apps ?? loadingState),
  };
}

async function startWatch() {
  const opened = openWatch();
  opened.watch.start();
  await pass(11);
  return opened;
}

describe('a read without a watch', () => {
  it('lists once for callers at the same time, and again for a later one', async () => {
    const { watch, server, app } = openWatch({ roles: null, patienceMs: 30_000 });
    expect(await Promise.all([watch.read(), watch.read()])).toEqual([null, null]);
    expect(app()?.state).toBe('up');
    await watch.read();
    expect(server.requests.map(({ timeoutMs }) => timeoutMs)).toEqual([30_000, 30_000]);
  });

  it('asks nothing without os:admin, or without a kubeconfig', async () => {
    const reader = openWatch({ roles: ['os:reader'] });
    expect((await reader.watch.read())?.kind).toBe('permission');
    const without = openWatch({}, { withKubeconfig: async () => ({ problem: refused }) });
    expect(await without.watch.read()).toEqual(refused);
    expect([...reader.server.requests, ...without.server.requests]).toEqual([]);
  });

  it.each([
    ['certificate', 1],
    ['unavailable', 0],
  ] as const)('reports a failure of the kind %s, and doubts the kubeconfig %i times', async (kind, doubts) => {
    const { watch, server, doubtKubeconfig } = openWatch();
    server.error = new AppError(kind, 'failed');
    expect((await watch.read())?.kind).toBe(kind);
    expect(doubtKubeconfig).toHaveBeenCalledTimes(doubts);
  });
});

describe('a node that does not respond', () => {
  const answeredAt = { [worker.address]: 1 };
  const listed = (ready: boolean) =>
    ({ kubernetesNodes: { status: 'ok', at: 0, value: [{ name, ready }] } }) as unknown as Partial<ClusterState>;

  it.each<[string, string, Partial<ClusterState>, Failure]>([
    ['down', 'it has responded before', { answeredAt }, refused],
    ['down', 'Kubernetes calls it not ready', listed(false), refused],
    ['up', 'it may be behind a firewall', listed(true), refused],
    ['up', 'no node can be asked', { answeredAt, accessFailure: refused }, refused],
    ['up', 'this computer is too busy', { answeredAt }, { ...refused, isLocal: true }],
  ])('leaves its pods %s if %s', async (state, _, changes, error) => {
    const silent: NodeRecord = { ...worker, contact: { state: 'failing', failures: 2, error, since: 0 } };
    const { nodes } = clusterOf([...homelabNodes, silent]);
    const { watch, app } = openWatch({ nodes, answeredAt: {}, ...changes });
    await watch.read();
    expect(app()?.state).toBe(state);
  });

  it.each([
    ['down', 60, true],
    ['up', 130, true],
    ['down', 130, false],
  ])('leaves its pods %s after %i s, if Ready is %s', async (state, seconds, isReady) => {
    const contact = { state: 'failing', failures: 2, error: refused, since: Date.now() - seconds * 1000 } as const;
    const { nodes } = clusterOf([...homelabNodes, { ...worker, contact }]);
    const { watch, app } = openWatch({ nodes, answeredAt, ...listed(isReady) });
    await watch.read();
    expect(app()?.state).toBe(state);
  });

  it.each([
    ['up', 'timeout', true],
    ['down', 'timeout', false],
    ['up', 'endpoint', true],
    ['up', 'certificate-expired', true],
  ] as const)('leaves its pods %s after the failure "%s", if Ready is %s', async (state, kind, isReady) => {
    const contact = { state: 'failing', failures: 2, error: { ...refused, kind }, since: Date.now() } as const;
    const { nodes } = clusterOf([...homelabNodes, { ...worker, contact }]);
    const { watch, app } = openWatch({ nodes, answeredAt, ...listed(isReady) });
    await watch.read();
    expect(app()?.state).toBe(state);
  });
});

describe('the watch', () => {
  it('starts once, and serves a read without a list', async () => {
    const { watch, server, app } = openWatch();
    watch.start();
    watch.start();
    const seen = watch.read().then(() => app()?.state);
    await pass(11);
    expect([await seen, server.requests.length]).toEqual(['up', 1]);
  });

  it('says "not seen" as soon as it has expired, and keeps that time in the record', async () => {
    const { server, app, problem } = await startWatch();
    server.events.onExpired();
    await pass(6);
    expect([app(), problem()?.kind]).toEqual([undefined, 'unavailable']);
    server.events.onCurrent();
    await pass(0.6);
    expect(app()?.periods.map(({ state }) => state)).toEqual(['up', 'not seen', 'up']);
  });

  it('counts the time in which the computer slept as not seen', async () => {
    const { app } = await startWatch();
    vi.setSystemTime(Date.now() + 600_000);
    await pass(6);
    expect(app()?.periods.map(({ state }) => state)).toEqual(['up', 'not seen', 'up']);
  });

  it('goes on without a gap when a connection that has worked ends', async () => {
    const { server, app } = await startWatch();
    await pass(5);
    server.events.onCurrent();
    server.end();
    await pass(1);
    expect(server.requests.map((one) => one.server)).toEqual([undefined, undefined]);
    expect(app()?.periods).toHaveLength(1);
  });

  it('leaves the state alone while nothing changes', async () => {
    const { cluster } = await startWatch();
    const before = cluster.getState();
    await pass(20);
    expect(cluster.getState()).toBe(before);
  });

  it('calls an outage trouble after a minute, even if nothing else changes', async () => {
    const { cluster, server, app } = await startWatch();
    cluster.setState({ nodes: clusterOf([...homelabNodes, { ...worker, isTakenDown: true }]).nodes });
    await pass(30);
    server.events.onCurrent();
    await pass(1);
    expect(app()).toMatchObject({ state: 'down', hasProblem: false });
    await pass(40);
    expect(app()?.hasProblem).toBe(true);
  });

  it('counts the pods of a rebooted node again once Kubernetes has seen it go and return', async () => {
    const { cluster, server, app } = await startWatch();
    async function markTakenDown(isTakenDown: boolean): Promise<void> {
      cluster.setState({ nodes: clusterOf([...homelabNodes, { ...worker, isTakenDown }]).nodes });
      await pass(1);
    }
    async function reportReady(ready: boolean): Promise<void> {
      server.events.onNodes([{ name, ready, role: 'worker', addresses: [] }]);
      await pass(1);
    }
    await markTakenDown(true);
    await reportReady(true);
    expect(app()?.state).toBe('down');
    await reportReady(false);
    await reportReady(true);
    expect(app()?.state).toBe('up');
    await markTakenDown(false);
    await markTakenDown(true);
    expect(app()?.state).toBe('down');
  });

  it('keeps its connection when a worker follows a control plane that is down already', async () => {
    const { cluster, server } = await startWatch();
    for (const down of [[0], [0, 3]]) {
      const nodes = [...homelabNodes, worker].map((one, at) =>
        down.includes(at) ? { ...one, isTakenDown: true } : one,
      );
      cluster.setState({ nodes: clusterOf(nodes).nodes });
      await pass(2);
    }
    expect(server.requests).toHaveLength(2);
  });

  it('tries only the endpoint, and ever more rarely, if Kubernetes was never reached', async () => {
    const { watch, server, problem } = openWatch();
    server.error = new AppError('unavailable', 'refused');
    watch.start();
    await pass(400);
    // After 0, 15, 45, 105, 225 and 345 s.
    expect(server.requests.map((one) => one.server)).toEqual(Array(6).fill(undefined));
    expect(problem()?.message).toBe('refused');
  });

  it('closes its connection, and leaves no timer and no change, when it is stopped', async () => {
    const { watch, cluster, server } = await startWatch();
    const before = cluster.getState().apps;
    server.events.onCurrent();
    watch.stop();
    server.events.onExpired();
    await pass(0);
    expect(server.requests.map(({ signal }) => signal?.aborted)).toEqual([true]);
    expect(cluster.getState().apps).toBe(before);
    expect(vi.getTimerCount()).toBe(0);
  });
});
