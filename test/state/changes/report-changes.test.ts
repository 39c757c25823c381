import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import type { NoticedChange } from '../../../source/domain/changes/health-observations.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { type ChangeReporterOptions, reportHealthChanges } from '../../../source/state/changes/report-changes.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, makeNode } from '../../helpers/nodes.ts';

beforeEach(() => vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => vi.useRealTimers());

const [ryzen, intel, m1mac] = homelabNodes;
const down = (node: NodeRecord): NodeRecord => ({ ...node, contact: failingContact(2) });

function openLab(options: Partial<ChangeReporterOptions> = {}) {
  const cluster = createClusterStore(clusterOf(homelabNodes));
  const reported: (readonly NoticedChange[])[] = [];
  const stop = reportHealthChanges({
    cluster,
    steadyMs: 10_000,
    gatherMs: 2000,
    pauseMs: 60_000,
    shouldReportNew: true,
    decideReport: () => 'tell',
    notify: (changes) => reported.push(changes),
    ...options,
  });
  return {
    cluster,
    stop,
    show: (...nodes: readonly NodeRecord[]) => cluster.setState(clusterOf(nodes)),
    /** What was told each time, as "intel unhealthy". */
    told: () => reported.map((changes) => changes.map(({ now, before }) => `${(now ?? before)?.name} ${now?.health}`)),
    changes: () => reported.flat(),
  };
}

describe('cluster changes', () => {
  it('are reported in one batch once they have persisted', () => {
    const { show, told: reported, changes } = openLab();
    show(ryzen, down(intel), m1mac);
    vi.advanceTimersByTime(1500);
    show(ryzen, down(intel), down(m1mac));
    vi.advanceTimersByTime(10_000);
    expect(reported()).toEqual([]);
    vi.advanceTimersByTime(1000);
    expect(reported()).toEqual([['intel unhealthy', 'm1mac unhealthy', 'etcd unhealthy']]);
    expect(changes()[0]?.since).toBe(1_000_000);
  });

  it('are not reported if they revert quickly', () => {
    const { show, told: reported } = openLab();
    show(ryzen, down(intel), m1mac);
    vi.advanceTimersByTime(5000);
    show(...homelabNodes);
    vi.advanceTimersByTime(600_000);
    expect(reported()).toEqual([]);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('are reported at most once a minute, with the latest state', () => {
    const { show, told: reported } = openLab();
    show(down(ryzen), intel, m1mac);
    vi.advanceTimersByTime(12_000);
    show(down(ryzen), down(intel), m1mac);
    vi.advanceTimersByTime(30_000);
    show(down(ryzen), intel, down(m1mac));
    vi.advanceTimersByTime(29_000);
    expect(reported()).toHaveLength(1);
    vi.advanceTimersByTime(1000);
    expect(reported()[1]).toEqual(['m1mac unhealthy', 'etcd unhealthy']);
  });

  it('can be deferred or dropped', () => {
    let wanted: 'wait' | 'tell' | 'drop' = 'wait';
    const { show, told: reported } = openLab({ decideReport: () => wanted, pauseMs: 0 });
    show(ryzen, down(intel), m1mac);
    vi.advanceTimersByTime(100_000);
    expect(reported()).toEqual([]);
    wanted = 'drop';
    vi.advanceTimersByTime(10_000);
    wanted = 'tell';
    vi.advanceTimersByTime(100_000);
    expect(reported()).toEqual([]);
    show(...homelabNodes);
    vi.advanceTimersByTime(12_000);
    expect(reported()).toEqual([['intel healthy', 'etcd healthy']]);
  });

  it('include added and removed nodes', () => {
    const { show, changes } = openLab({ pauseMs: 0 });
    const worker = makeNode('10.0.0.9', {
      hostname: 'w9',
      machineType: 'worker',
      etcdMemberId: null,
      etcdStatus: loadingState,
    });
    show(...homelabNodes, worker);
    vi.advanceTimersByTime(12_000);
    expect(changes()).toMatchObject([{ before: null, now: { name: 'w9' } }]);
    show(...homelabNodes);
    vi.advanceTimersByTime(12_000);
    expect(changes()[1]).toMatchObject({ before: { name: 'w9' }, now: null });
    vi.advanceTimersByTime(100_000);
    expect(changes()).toHaveLength(2);
  });

  it("exclude a new node's initial state if shouldReportNew is false", () => {
    const { show, told: reported } = openLab({ shouldReportNew: false });
    const worker = makeNode('10.0.0.9', { hostname: 'w9', machineType: 'worker', etcdMemberId: null });
    show(...homelabNodes, worker);
    vi.advanceTimersByTime(3000);
    show(...homelabNodes, down(worker));
    vi.advanceTimersByTime(100_000);
    expect(reported()).toEqual([['w9 unhealthy']]);
  });

  it('exclude a machine moving to a new address', () => {
    const { cluster, told: reported } = openLab();
    const moved = { ...homelabNode('intel'), address: '10.0.0.7' };
    cluster.setState(clusterOf([ryzen, moved, m1mac], { moved: { [intel.address]: moved.address } }));
    vi.advanceTimersByTime(100_000);
    expect(reported()).toEqual([]);
  });

  it('are not reported after stop()', () => {
    const { show, told: reported, stop } = openLab();
    show(ryzen, down(intel), m1mac);
    stop();
    vi.advanceTimersByTime(100_000);
    expect(reported()).toEqual([]);
  });
});
