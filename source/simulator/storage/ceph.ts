import {
  application,
  type Conditions,
  type Guard,
  isRunning,
  type Placements,
  parseNamespacedName,
  suffers,
  type Workload,
} from './workloads.ts';

/* Simulates Rook-Ceph with an OSD and a monitor on each host. Budgets follow Rook's `reconcilePDBsForOSDs`. */

export const cephClaim = 'cloud/files';

/** This is null while all placement groups are clean. */
export type Recovery = {
  /** The host whose OSD stopped first. */
  readonly host: string;
  readonly degradedGroups: number;
} | null;

const groups = { all: 33, healedPerTick: 5 } as const;
const hostLabel = 'topology-location-host';

const osds = ({ hosts }: Conditions): readonly Workload[] =>
  hosts.map((home, index) => ({
    id: `rook-ceph/rook-ceph-osd-${index}`,
    owner: 'ReplicaSet',
    labels: { app: 'rook-ceph-osd', 'ceph-osd-id': String(index), [hostLabel]: home },
    home,
  }));

const monitors = ({ hosts }: Conditions): readonly Workload[] =>
  hosts.map((home, index) => ({
    id: `rook-ceph/rook-ceph-mon-${'abc'[index]}`,
    owner: 'ReplicaSet',
    labels: { app: 'rook-ceph-mon' },
    home,
  }));

export const cephPods = (now: Conditions): readonly Workload[] => [
  application(cephClaim, now.hosts.at(-1) ?? ''),
  ...osds(now),
  ...monitors(now),
];

/** Advances the recovery by one tick. */
export function reconcileRecovery(before: Recovery, pods: Placements, now: Conditions): Recovery {
  const down = osds(now).find((pod) => !isRunning(pods, pod));
  if (down) return { host: before?.host ?? down.home, degradedGroups: groups.all };
  if (before === null || before.degradedGroups <= groups.healedPerTick) return null;
  return { ...before, degradedGroups: before.degradedGroups - groups.healedPerTick };
}

export function cephGuards(recovery: Recovery, { hosts }: Conditions): readonly Guard[] {
  const guard = (name: string, labels: Guard['labels'], maxUnavailable: number): Guard => ({
    id: `rook-ceph/rook-ceph-${name}`,
    labels,
    rule: { maxUnavailable },
  });
  const others = hosts.filter((host) => host !== recovery?.host);
  return [
    guard('mon-pdb', { app: 'rook-ceph-mon' }, 1),
    ...(recovery === null
      ? [guard('osd', { app: 'rook-ceph-osd' }, 1)]
      : others.map((host) => guard(`osd-host-${host}`, { [hostLabel]: host }, 0))),
  ];
}

function healthChecks(recovery: Recovery, pods: Placements, now: Conditions): Record<string, string> {
  const osdsDown = osds(now).filter((pod) => !isRunning(pods, pod)).length;
  const quorum = monitors(now).filter((pod) => isRunning(pods, pod));
  const monitorsDown = now.hosts.length - quorum.length;
  const pgs = recovery?.degradedGroups ?? 0;
  const [objects, total] = [pgs * 100, groups.all * 300];
  const share = ((100 * objects) / total).toFixed(3);
  return {
    ...(osdsDown > 0 && { OSD_DOWN: `${osdsDown} osds down` }),
    ...(monitorsDown > 0 && {
      MON_DOWN: `${monitorsDown}/${now.hosts.length} mons down, quorum ${quorum.map(({ id }) => id.at(-1))}`,
    }),
    ...((osdsDown > 1 || suffers(now, 'ceph-unavailable')) && {
      PG_AVAILABILITY: 'Reduced data availability: 12 pgs inactive',
    }),
    ...(pgs > 0 && {
      PG_DEGRADED: `Degraded data redundancy: ${objects}/${total} objects degraded (${share}%), ${pgs} pgs degraded`,
    }),
  };
}

/** Returns the objects by resource type. The arguments describe the time of Rook's last check of Ceph. */
export function cephResources(recovery: Recovery, pods: Placements, now: Conditions, lastChecked: string) {
  const checks = Object.entries(healthChecks(recovery, pods, now));
  const details = Object.fromEntries(checks.map(([code, message]) => [code, { severity: 'HEALTH_WARN', message }]));
  const ceph = checks.length === 0 ? { health: 'HEALTH_OK' } : { health: 'HEALTH_WARN', details };
  const size = now.hosts.length;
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
