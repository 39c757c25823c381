import { afterEach, describe, expect, it, vi } from 'vitest';
import { describeTooFewRead } from '../../source/domain/cluster/etcd/etcd.ts';
import { isUnresponsive } from '../../source/domain/cluster/nodes/node.ts';
import { getServerWarning } from '../../source/domain/kubeconfig/messages.ts';
import { createHomelabScenario } from '../../source/simulator/practice/practice.ts';
import { selectClusterVerdict } from '../../source/state/problems.ts';
import { selectEtcd, selectMemberLists, selectNodes } from '../../source/state/selectors.ts';
import { applyReading } from '../../source/state/updates.ts';
import { toTerminationFailure } from '../../source/talosctl/runner.ts';
import { addresses, type FeedLabOptions, standardPoll, startLab } from '../helpers/feed-lab.ts';

async function readCluster(options: FeedLabOptions = {}) {
  vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') });
  const lab = startLab({ poll: standardPoll, ...options });
  await vi.advanceTimersByTimeAsync(5000);
  return lab;
}

describe('the live view', () => {
  afterEach(() => vi.useRealTimers());

  it('reports no outage if calls suddenly slow each other down', async () => {
    const lab = await readCluster();
    let alarms = 0;
    lab.store.subscribe((state) => {
      if (selectNodes(state.nodes).some(isUnresponsive) || selectEtcd(state).quorum?.held === false) alarms++;
    });
    lab.runner.fault({ name: 'overloaded', node: null });
    lab.feed.refresh();
    await vi.advanceTimersByTimeAsync(300_000);
    expect(alarms).toBe(0);
    expect(selectClusterVerdict(lab.state())).toEqual({ health: 'healthy', reasons: [] });
  });

  it('calls etcd unknown, not without quorum, if two statuses time out while the third member has a leader', async () => {
    const errors = new Map(addresses.slice(1).map((address) => [address, toTerminationFailure('timeout', 5000)]));
    const state = applyReading((await readCluster()).state(), 'etcdStatus', new Map(), errors, Date.now());
    expect(describeTooFewRead(selectEtcd(state))).toBe('only 1 of 3 etcd members could be read');
    expect(selectClusterVerdict(state).health).toBe('unknown');
  });

  it('shows unknown health while Kubernetes is too slow to report the storage status', async () => {
    const state = (await readCluster()).state();
    expect(selectClusterVerdict(state).health).toBe('healthy');
    expect(selectClusterVerdict({ ...state, isKubernetesSlow: true }).health).toBe('unknown');
  });

  it('does not take a virtual IP for the address of the node that announces it', async () => {
    const virtualAddress = '192.168.1.100';
    const nodes = createHomelabScenario(Date.now()).nodes.map((node) => ({
      ...node,
      installation: { ...node.installation, virtualAddress },
    }));
    const state = (await readCluster({ scenario: { nodes } })).state();
    const warn = (host: string) =>
      getServerWarning(`https://${host}:6443`, selectNodes(state.nodes), selectMemberLists(state));
    expect(state.nodes.byId[addresses[0]]?.announced.addresses).toContain(virtualAddress);
    expect(warn(virtualAddress)).toBeNull();
    expect(warn(addresses[0])).toContain('is ryzen');
  });
});

describe('a command that asks for everything at once', () => {
  afterEach(() => vi.useRealTimers());

  it.each([
    { cluster: 'slow', faults: ['overloaded'] as const, atOnce: 2 },
    { cluster: 'quick', faults: [], atOnce: 6 },
  ])('sends a $cluster cluster $atOnce calls at a time', async ({ faults, atOnce }) => {
    let running = 0;
    let most = 0;
    const lab = await readCluster({
      faults: faults.map((name) => ({ name, node: null })),
      intercept(_, answer) {
        most = Math.max(most, ++running);
        return answer().finally(() => running--);
      },
    });
    lab.client.pace.expectBurst();
    await vi.advanceTimersByTimeAsync(60_000);
    await lab.feed.stop();
    const via = { endpoint: addresses[0], timeoutMs: 5000, signal: new AbortController().signal };
    const parts = ['links', 'addresses', 'routes', 'volumes', 'timeStatus'] as const;
    const reads = parts.flatMap((reading) => addresses.map((address) => lab.client.read(reading, [address], via)));
    most = 0;
    await vi.advanceTimersByTimeAsync(120_000);
    expect((await Promise.all(reads)).map(({ values }) => values.size)).toEqual(Array(15).fill(1));
    expect(most).toBe(atOnce);
  });
});
