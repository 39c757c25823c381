import {
  buildApplicationPod,
  type ClusterConditions,
  hasStorageFault,
  isWorkloadRunning,
  type PlacementsByPod,
  parseNamespacedName,
  type SimulatedBudget,
  type WorkloadPod,
} from './workloads.ts';

/* Simulates Rook-Ceph with an OSD and a monitor on each host. Budgets follow Rook's `reconcilePDBsForOSDs`. */

export const cephClaimId = 'cloud/files';

/** Null while all placement groups are clean. */
export type CephRecovery = {
  /** The host whose OSD stopped first. */
  readonly host: string;
  readonly degradedGroups: number;
} | null;

const placementGroupCounts = { all: 33, healedPerTick: 5 } as const;
const hostLabelKey = 'topology-location-host';

const listOsdPods = ({ hosts }: ClusterConditions): readonly WorkloadPod[] =>
  hosts.map((home, index) => ({
    id: `rook-ceph/rook-ceph-osd-${index}`,
    owner: 'ReplicaSet',
    labels: { app: 'rook-ceph-osd', 'ceph-osd-id': String(index), [hostLabelKey]: home },
    home,
  }));

const listMonitorPods = ({ hosts }: ClusterConditions): readonly WorkloadPod[] =>
  hosts.map((home, index) => ({
    id: `rook-ceph/rook-ceph-mon-${'abc'[index]}`,
    owner: 'ReplicaSet',
    labels: { app: 'rook-ceph-mon' },
    home,
  }));

export const listCephPods = (conditions: ClusterConditions): readonly WorkloadPod[] => [
  buildApplicationPod(cephClaimId, conditions.hosts.at(-1) ?? ''),
  ...listOsdPods(conditions),
  ...listMonitorPods(conditions),
];

/** Advances the recovery by one tick. */
export function reconcileRecovery(
  before: CephRecovery,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): CephRecovery {
  const down = listOsdPods(conditions).find((pod) => !isWorkloadRunning(pods, pod));
  if (down) return { host: before?.host ?? down.home, degradedGroups: placementGroupCounts.all };
  if (before === null || before.degradedGroups <= placementGroupCounts.healedPerTick) return null;
  return { ...before, degradedGroups: before.degradedGroups - placementGroupCounts.healedPerTick };
}

export function listCephBudgets(recovery: CephRecovery, { hosts }: ClusterConditions): readonly SimulatedBudget[] {
  const makeBudget = (name: string, labels: SimulatedBudget['labels'], maxUnavailable: number): SimulatedBudget => ({
    id: `rook-ceph/rook-ceph-${name}`,
    labels,
    rule: { maxUnavailable },
  });
  const others = hosts.filter((host) => host !== recovery?.host);
  return [
    makeBudget('mon-pdb', { app: 'rook-ceph-mon' }, 1),
    ...(recovery === null
      ? [makeBudget('osd', { app: 'rook-ceph-osd' }, 1)]
      : others.map((host) => makeBudget(`osd-host-${host}`, { [hostLabelKey]: host }, 0))),
  ];
}

function getCephHealthChecks(
  recovery: CephRecovery,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): Record<string, string> {
  const osdsDown = listOsdPods(conditions).filter((pod) => !isWorkloadRunning(pods, pod)).length;
  const quorum = listMonitorPods(conditions).filter((pod) => isWorkloadRunning(pods, pod));
  const monitorsDown = conditions.hosts.length - quorum.length;
  const pgs = recovery?.degradedGroups ?? 0;
  const objects = pgs * 100;
  const total = placementGroupCounts.all * 300;
  const share = ((100 * objects) / total).toFixed(3);
  return {
    ...(osdsDown > 0 && { OSD_DOWN: `${osdsDown} osds down` }),
    ...(monitorsDown > 0 && {
      MON_DOWN: `${monitorsDown}/${conditions.hosts.length} mons down, quorum ${quorum.map(({ id }) => id.at(-1))}`,
    }),
    ...((osdsDown > 1 || hasStorageFault(conditions, 'ceph-unavailable')) && {
      PG_AVAILABILITY: 'Reduced data availability: 12 pgs inactive',
    }),
    ...(pgs > 0 && {
      PG_DEGRADED: `Degraded data redundancy: ${objects}/${total} objects degraded (${share}%), ${pgs} pgs degraded`,
    }),
  };
}

/** Returns the objects by resource type. The arguments hold the state at Rook's last health check of Ceph. */
export function buildCephResources(
  recovery: CephRecovery,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
  lastChecked: string,
) {
  const checks = Object.entries(getCephHealthChecks(recovery, pods, conditions));
  const details = Object.fromEntries(checks.map(([code, message]) => [code, { severity: 'HEALTH_WARN', message }]));
  const ceph = checks.length === 0 ? { health: 'HEALTH_OK' } : { health: 'HEALTH_WARN', details };
  const size = conditions.hosts.length;
  return {
    cephclusters: [
      {
        metadata: parseNamespacedName('rook-ceph/rook-ceph'),
        spec: { mon: { count: size }, disruptionManagement: { managePodBudgets: true } },
        status: { phase: 'Ready', ceph: { ...ceph, lastChecked } },
      },
    ],
    cephblockpools: [
      {
        metadata: parseNamespacedName('rook-ceph/replicapool'),
        spec: { failureDomain: 'host', replicated: { size } },
      },
    ],
  };
}
