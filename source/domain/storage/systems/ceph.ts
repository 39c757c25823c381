import { formatNameList } from '../../base/count-text.ts';
import type { DataCopy, NodeHazard, StorageState } from '../types.ts';
import { findCephDamages, getOsdId } from './ceph-damages.ts';
import { type CephCluster, type CephPool, cephResourceParsers } from './ceph-objects.ts';
import {
  type CoreObjects,
  groupPodsByNode,
  isPodServing,
  type ParsedObjects,
  type StoragePod,
  type StorageSystem,
} from './system.ts';

function findMonHazards(cluster: CephCluster, title: string, monitors: readonly StoragePod[]): readonly NodeHazard[] {
  const total = cluster.monitors || monitors.length;
  const up = monitors.filter(isPodServing);
  return groupPodsByNode(up).flatMap(([node, own]): NodeHazard[] => {
    if (up.length - own.length > total / 2) return [];
    const about = { subject: title, node, when: 'down', budget: null } as const;
    const message = `${title} loses its monitor quorum while ${node} is down, and all its volumes stall`;
    if (total - own.length > total / 2) {
      const remedy = 'bring back the monitor that is down first';
      return [{ ...about, key: `ceph/quorum/${cluster.id}/${node}`, status: 'blocked', message, remedy }];
    }
    const remedy = 'run three monitors, each on a different node';
    const key = `ceph/monitors/${cluster.id}/${node}`;
    return [{ ...about, key, status: 'warning', message, remedy }];
  });
}

function findPoolHazards(
  { id }: CephCluster,
  pools: readonly CephPool[],
  osds: readonly StoragePod[],
): readonly NodeHazard[] {
  return groupPodsByNode(osds).flatMap(([node, own]): NodeHazard[] => {
    const exposed = pools.filter(({ size, spansHosts }) => size === 1 || (!spansHosts && own.length > 1));
    if (exposed.length === 0) return [];
    const subject = formatNameList([...new Set(exposed.map((pool) => pool.id))]);
    const message = `Ceph data in ${subject} may be unavailable while ${node} is down: its copies need not be on other nodes`;
    const remedy = 'give each pool at least two replicas and the failure domain host';
    const key = `ceph/pools/${id}/${node}`;
    return [{ key, subject, node, status: 'warning', when: 'down', budget: null, message, remedy }];
  });
}

function listDataCopies(
  pools: readonly CephPool[],
  osds: readonly StoragePod[],
  isHealthy: boolean,
): readonly DataCopy[] {
  const isKnown = isHealthy && pools.length > 0 && pools.every(({ size, spansHosts }) => size > 0 && spansHosts);
  const counted = isKnown ? Math.min(...pools.map(({ size }) => size)) - 1 : null;
  const elsewhere = pools.some(({ size }) => size === 1) ? 0 : counted;
  return groupPodsByNode(osds).flatMap(([node, own]) =>
    own.map((pod) => ({
      node,
      subject: `Ceph OSD ${getOsdId(pod)}`,
      elsewhere,
    })),
  );
}

function assessCeph(objects: ParsedObjects<typeof cephResourceParsers>, core: CoreObjects): Partial<StorageState> {
  const clusters = objects.cephclusters;
  const isOnlyCluster = clusters.length === 1;
  const allPools = [...objects.cephblockpools, ...objects.cephfilesystems, ...objects.cephobjectstores].flat();
  const parts = clusters.map((cluster) => {
    const title = isOnlyCluster ? 'Ceph' : `Ceph ${cluster.id}`;
    const isOwn = ({ namespace }: { readonly namespace: string }) => namespace === cluster.namespace;
    const daemons = (app: string) =>
      core.pods.filter((pod) => isOwn(pod) && pod.labels.app === app && pod.labels.mon_canary !== 'true');
    const budgets = core.budgets.filter(
      (budget) => isOwn(budget) && /^rook-ceph-(osd|mon|mgr|mds|rgw)\b/.test(budget.name),
    );
    const pools = allPools.filter(isOwn);
    const osds = daemons('rook-ceph-osd');
    const damages = findCephDamages({ cluster, title, isOnlyCluster, osds, budgets }, core.now);
    return {
      damages,
      hazards: [...findMonHazards(cluster, title, daemons('rook-ceph-mon')), ...findPoolHazards(cluster, pools, osds)],
      copies: listDataCopies(
        pools,
        osds,
        damages.every(({ severity }) => severity === 'notice'),
      ),
      budgets: budgets.map(({ namespace, name }) => `${namespace}/${name}`),
    };
  });
  const times = clusters.flatMap(({ id, isExternal, isUnwatched, checkedAt }) =>
    isExternal || isUnwatched || checkedAt === null ? [] : [[id, checkedAt] as const],
  );
  const [first] = times;
  return {
    damages: parts.flatMap(({ damages }) => damages),
    hazards: parts.flatMap(({ hazards }) => hazards),
    copies: parts.flatMap(({ copies }) => copies),
    healingBudgets: parts.flatMap(({ budgets }) => budgets),
    checkedAt: first && !isOnlyCluster ? Object.fromEntries(times) : (first?.[1] ?? null),
  };
}

export const cephSystem: StorageSystem<typeof cephResourceParsers> = {
  id: 'ceph',
  title: 'Ceph',
  group: 'ceph.rook.io',
  version: 'v1',
  lists: cephResourceParsers,
  detectedBy: ['cephclusters'],
  pods: 'app in (rook-ceph-osd,rook-ceph-mon)',
  judge: assessCeph,
};
