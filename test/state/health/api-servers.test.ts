import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ReadyzResult } from '../../../source/domain/upgrade-k8s/serving.ts';
import { selectFindings } from '../../../source/state/findings.ts';
import { waitUntilFullyRead } from '../../../source/state/fully-read.ts';
import { watchApiServers } from '../../../source/state/health/api-servers.ts';
import { selectClusterVerdict, selectReasons } from '../../../source/state/problems.ts';
import { createTalosClient, type TalosClient } from '../../../source/talosctl/client.ts';
import { startLab } from '../../helpers/feed-lab.ts';

const minute = 60_000;
const refused = { problem: { kind: 'refused', message: 'refused the connection', hint: null } } as const;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const failing: ReadyzResult = { kind: 'failing', checks: ['etcd'] };

interface Watched {
  readonly readyz?: ReadyzResult;
  /** What Kubernetes says when it is asked for the Node objects. */
  readonly list?: 'listed' | 'refused' | 'hangs';
  readonly fixedNodes?: boolean;
  readonly isShown?: boolean;
  readonly roles?: readonly string[];
}

async function watched(options: Watched = {}) {
  const {
    readyz = { kind: 'serving' },
    list = 'listed',
    fixedNodes = false,
    isShown = true,
    roles = ['os:admin'],
  } = options;
  const lab = startLab();
  lab.store.setState({ roles });
  const client = createTalosClient(lab.runner);
  const readRequest = vi.fn(client.read);
  const server = { readyz };
  const probeApiServers = vi.fn(async (addresses: readonly string[]) => addresses.map(() => server.readyz));
  const watch = watchApiServers({
    cluster: lab.store,
    client: { read: readRequest as TalosClient['read'] },
    readFromNodes: lab.feed.readFromNodes,
    probeApiServers,
    fixedNodes,
  });
  watch.keepUpdated(isShown);
  const health = () => selectClusterVerdict(lab.state()).health;
  const seen = [health()];
  lab.store.subscribe(() => seen.at(-1) !== health() && seen.push(health()));
  if (!fixedNodes && list !== 'hangs') {
    void waitUntilFullyRead(lab.store, minute).then(() =>
      setTimeout(() => lab.feed.saveKubernetesNodes(list === 'listed' ? { value: [] } : refused), 500),
    );
  }
  await vi.advanceTimersByTimeAsync(10_000);
  return { seen, lab, server, readRequest, probeApiServers, health };
}

describe('the API servers', () => {
  it('of an idle cluster cost two calls in ten minutes, and no request to Kubernetes', async () => {
    const { readRequest, probeApiServers, health } = await watched();
    await vi.advanceTimersByTimeAsync(11 * minute);
    expect(readRequest).toHaveBeenCalledTimes(4);
    expect(probeApiServers).not.toHaveBeenCalled();
    expect(health()).toBe('healthy');
  });

  it('are reported as an endpoint problem, not a node fault, if unreachable from this computer', async () => {
    const { lab, server, probeApiServers } = await watched();
    server.readyz = { kind: 'silent', problem: 'refused' };
    lab.feed.saveKubernetesNodes(refused);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(probeApiServers).toHaveBeenCalledOnce();
    expect(selectReasons(lab.store.getState(), 'etcd', 'api', 'node')).toEqual([]);
    expect(selectFindings(lab.store.getState())).toMatchObject([{ name: 'api-down', node: null, severity: 'warning' }]);
  });

  it.each<[Watched, string]>([
    [{}, 'healthy'],
    [{ list: 'hangs', readyz: { kind: 'silent', problem: 'timed out' } }, 'healthy'],
    [{ list: 'refused', readyz: failing }, 'unhealthy'],
    [{ list: 'hangs', readyz: failing }, 'unhealthy'],
    [{ fixedNodes: true, readyz: failing }, 'unhealthy'],
  ])('are read before the cluster gets its first verdict: %j', async (options, verdict) => {
    expect((await watched(options)).seen).toEqual(['unknown', verdict]);
  });

  it.each<Watched>([{ isShown: false }, { roles: ['os:reader'] }])(
    'are not probed with a fixed node list and %j',
    async (options) => {
      const { probeApiServers, health } = await watched({ ...options, fixedNodes: true });
      expect(probeApiServers).not.toHaveBeenCalled();
      expect(health()).toBe('healthy');
    },
  );

  it('make the cluster unhealthy while they report not ready', async () => {
    const { lab, server, health } = await watched();
    server.readyz = failing;
    lab.feed.saveKubernetesNodes(refused);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(health()).toBe('unhealthy');
    server.readyz = { kind: 'serving' };
    await vi.advanceTimersByTimeAsync(minute);
    expect(health()).toBe('degraded');
    lab.feed.saveKubernetesNodes({ value: [] });
    expect(health()).toBe('healthy');
  });
});
