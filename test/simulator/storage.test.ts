import { describe, expect, it } from 'vitest';
import { noteFailure } from '../../source/domain/apps/assess.ts';
import { parseAppPod } from '../../source/kubernetes/apps/app-objects.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../source/simulator/cluster/world.ts';
import { listEvictablePods } from '../../source/simulator/kubernetes/kubernetes-objects.ts';
import {
  listCustomObjects,
  listStorageApis,
  listStorageBudgets,
  listStoragePods,
  listVolumeAttachments,
} from '../../source/simulator/storage/objects.ts';

const start = Date.UTC(2026, 11, 1);
const scenario = { ...createHomelabScenario(start), storage: true } as const;
const node = '192.168.1.101';

const on = (second: number, fault: FaultName, where: string | null = node): RecordedAction => ({
  at: start + second * 1000,
  fault,
  node: where,
});
const off = (second: number, clear: FaultName): RecordedAction => ({ at: start + second * 1000, clear, node: null });
const evict = (second: number, evictedPod: string): RecordedAction => ({
  at: start + second * 1000,
  node,
  evictedPod,
});

/** The cluster so many seconds after its start. */
function at(second: number, actions: readonly RecordedAction[]) {
  const world = getWorldAt(scenario, actions, start + second * 1000);
  const list = (api: string) => (resource: string) => listCustomObjects(world, api, resource);
  return {
    heldOnRyzen: world.nodes
      .slice(0, 1)
      .flatMap((state) => listEvictablePods(world, state))
      .filter(({ isHeld }) => isHeld)
      .map(({ name }) => name),
    attachedToRyzen: listVolumeAttachments(world).filter(({ spec }) => spec.nodeName === 'ryzen').length,
    osdBudgets: listStorageBudgets(world)
      .map(({ metadata }) => metadata.name)
      .filter((name) => name.includes('osd')),
    longhorn: list('longhorn.io/v1beta2'),
    ceph: list('ceph.rook.io/v1')('cephclusters')[0],
    shop: list('postgresql.cnpg.io/v1')('clusters')[0],
  };
}

const manager = 'longhorn-system/instance-manager-ryzen';
const outage = [on(16, 'node-down'), off(40, 'node-down')];
const rebuildAt = (progress: number) => ({
  status: { rebuildStatus: { 'tcp://10.244.0.7:10000': { isRebuilding: true, progress } } },
});

it('has no storage in the plain homelab, until a fault needs it', () => {
  const apis = (actions: readonly RecordedAction[]) =>
    listStorageApis(getWorldAt(createHomelabScenario(start), actions, start + 1000));
  expect(apis([])).toEqual([]);
  expect(apis([on(0, 'volume-faulted', null)])).toHaveLength(3);
});

describe('a drain', () => {
  const drain = [on(10, 'cordoned'), evict(20, 'media/photos-0')];

  it('is at first blocked by disruption budgets in a healthy cluster', () => {
    expect(at(5, drain).heldOnRyzen).toEqual([manager, 'data/shop-1']);
  });

  it('replaces an evicted pod with a new one, so that its start is no failure', () => {
    const countFailures = (actions: readonly RecordedAction[]) => {
      const [before, after] = [19, 21].map((second) =>
        listStoragePods(getWorldAt(scenario, actions, start + second * 1000))
          .map((pod) => parseAppPod(pod))
          .find((pod) => pod?.id === 'rook-ceph/rook-ceph-mon-a'),
      );
      return after && noteFailure([], before ?? undefined, after, 0).length;
    };
    expect(countFailures([on(10, 'cordoned'), evict(20, 'rook-ceph/rook-ceph-mon-a')])).toBe(0);
    expect(countFailures([on(20, 'not-ready')])).toBe(1);
  });

  it('moves the primary after the cordon', () => {
    expect(at(10, drain).shop).toMatchObject({
      status: { currentPrimary: 'shop-1', targetPrimary: 'shop-2' },
    });
    expect(at(19, drain).shop).toMatchObject({ status: { currentPrimary: 'shop-2', readyInstances: 3 } });
    expect(at(19, drain).heldOnRyzen).toEqual([manager]);
  });

  it('frees the instance manager once the volume has followed its pod', () => {
    expect(at(21, drain)).toMatchObject({ attachedToRyzen: 1, heldOnRyzen: [manager] });
    expect(at(25, drain)).toMatchObject({ attachedToRyzen: 0, heldOnRyzen: [] });
  });

  it.each([
    ['last-replica', manager],
    ['single-database', 'home/wiki-1'],
  ] as const)('never ends with %s', (fault, pod) => {
    expect(at(3600, [on(0, fault), ...drain]).heldOnRyzen).toEqual([pod]);
  });

  it('leaves a volume behind with volume-never-detaches', () => {
    const moves = [on(1, 'cordoned', 'm1mac'), evict(2, 'cloud/files-0'), ...drain, evict(20, 'cloud/files-0')];
    expect(at(3600, moves).attachedToRyzen).toBe(0);
    expect(at(3600, [...moves, on(9, 'volume-never-detaches', null)]).attachedToRyzen).toBe(1);
  });
});

describe('a node that goes down and returns', () => {
  it('degrades the attached volumes, which Longhorn then rebuilds', () => {
    const robustness = (...all: readonly string[]) => all.map((one) => ({ status: { robustness: one } }));
    expect(at(30, outage).longhorn('volumes')).toMatchObject(robustness('degraded', 'degraded', 'unknown'));
    expect(at(45, outage).longhorn('engines')[0]).toMatchObject(rebuildAt(36));
    expect(at(60, outage).longhorn('volumes')).toMatchObject(robustness('healthy', 'healthy', 'unknown'));
  });

  it('leaves the Longhorn rebuild stuck with rebuild-hangs', () => {
    expect(at(3600, [on(0, 'rebuild-hangs'), ...outage]).longhorn('engines')[0]).toMatchObject(rebuildAt(62));
  });

  it('shows in the status of Ceph only at its next check', () => {
    const health = (one: string) => ({ status: { ceph: { health: one } } });
    expect([29, 30, 59, 60].map((second) => at(second, outage).ceph)).toMatchObject(
      ['HEALTH_OK', 'HEALTH_WARN', 'HEALTH_WARN', 'HEALTH_OK'].map(health),
    );
  });

  it('makes Rook protect the other hosts until Ceph has recovered', () => {
    expect(at(44, outage).osdBudgets).toEqual(['rook-ceph-osd-host-intel', 'rook-ceph-osd-host-m1mac']);
    expect(at(50, outage).osdBudgets).toEqual(['rook-ceph-osd']);
  });
});
