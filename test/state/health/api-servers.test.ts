import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Readyz } from '../../../source/domain/upgrade-k8s/serving.ts';
import { watchApiServers } from '../../../source/state/health/api-servers.ts';
import { selectClusterVerdict } from '../../../source/state/selectors.ts';
import { createClient } from '../../../source/talosctl/client.ts';
import { startLab } from '../../helpers/feed-lab.ts';

const minute = 60_000;
const refused = { error: { kind: 'refused', message: 'refused the connection', hint: null } } as const;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function watched() {
  const lab = startLab();
  const client = createClient(lab.runner);
  const readPart = vi.fn(client.readPart);
  const server = { readyz: { kind: 'serving' } as Readyz };
  const askServers = vi.fn(async (addresses: readonly string[]) => addresses.map(() => server.readyz));
  const watch = watchApiServers({
    cluster: lab.store,
    client: { readPart },
    askAll: lab.feed.askAll,
    askServers,
  });
  watch.keepUp();
  await vi.advanceTimersByTimeAsync(10_000);
  const health = () => selectClusterVerdict(lab.state()).health;
  return { lab, server, readPart, askServers, health };
}

describe('the API servers', () => {
  it('of an idle cluster cost two calls in ten minutes, and no request to Kubernetes', async () => {
    const { readPart, askServers, health } = await watched();
    await vi.advanceTimersByTimeAsync(11 * minute);
    expect(readPart).toHaveBeenCalledTimes(4);
    expect(askServers).not.toHaveBeenCalled();
    expect(health()).toBe('healthy');
  });

  it('that this computer cannot reach are no fault of the cluster', async () => {
    const { lab, server, askServers, health } = await watched();
    server.readyz = { kind: 'silent', problem: 'refused' };
    lab.feed.noteKubernetes(refused);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(askServers).toHaveBeenCalledOnce();
    expect(health()).toBe('healthy');
  });

  it('that say they are not ready make the cluster unhealthy, until they serve', async () => {
    const { lab, server, health } = await watched();
    server.readyz = { kind: 'failing', checks: ['etcd'] };
    lab.feed.noteKubernetes(refused);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(health()).toBe('unhealthy');
    server.readyz = { kind: 'serving' };
    await vi.advanceTimersByTimeAsync(minute);
    expect(health()).toBe('healthy');
  });
});
