import {
  type ClusterConditions,
  canSchedulePods,
  isWorkloadRunning,
  type PlacementsByPod,
  parseNamespacedName,
  type SimulatedBudget,
  type WorkloadPod,
  withPodRestarted,
} from './workloads.ts';

/* Simulates CloudNativePG with local volumes. The switchover follows its `setPrimaryOnSchedulableNode`. */

/** The host indexes of the data/shop database's current and next primary. They differ in a switchover or failover. */
export interface PostgresPrimary {
  readonly current: number;
  readonly target: number;
}

interface PostgresCluster extends PostgresPrimary {
  readonly id: string;
  readonly hosts: readonly string[];
}

const buildShopDatabase = (primary: PostgresPrimary, { hosts }: ClusterConditions): PostgresCluster => ({
  id: 'data/shop',
  hosts,
  ...primary,
});

function listDatabases(primary: PostgresPrimary, conditions: ClusterConditions): readonly PostgresCluster[] {
  const node = conditions.faults.find(({ name }) => name === 'single-database')?.node;
  return [
    buildShopDatabase(primary, conditions),
    ...(node ? [{ id: 'home/wiki', hosts: [node], current: 0, target: 0 }] : []),
  ];
}

const buildInstanceLabels = (id: string, role: 'primary' | 'replica') => ({
  'cnpg.io/cluster': parseNamespacedName(id).name,
  'cnpg.io/instanceRole': role,
});

const listInstancePods = ({ id, hosts, current }: PostgresCluster): readonly WorkloadPod[] =>
  hosts.map((home, index) => ({
    id: `${id}-${index + 1}`,
    owner: 'Cluster',
    labels: { ...buildInstanceLabels(id, index === current ? 'primary' : 'replica'), 'cnpg.io/podRole': 'instance' },
    home,
    graceSeconds: 1800,
  }));

export const listPostgresPods = (primary: PostgresPrimary, conditions: ClusterConditions): readonly WorkloadPod[] =>
  listDatabases(primary, conditions).flatMap(listInstancePods);

/** Advances by one tick. After a switchover, the old primary restarts as a replica. */
export function reconcilePrimary(
  primary: PostgresPrimary,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): { readonly primary: PostgresPrimary; readonly pods: PlacementsByPod } {
  const { current, target } = primary;
  const instances = listInstancePods(buildShopDatabase(primary, conditions));
  const old = instances[current];
  if (!old) return { primary, pods };
  if (current !== target) return { primary: { current: target, target }, pods: withPodRestarted(pods, old) };
  const switchesOver = conditions.cordoned.includes(old.home) && instances.every((pod) => isWorkloadRunning(pods, pod));
  if (isWorkloadRunning(pods, old) && !switchesOver) return { primary, pods };
  const next = instances.findIndex((pod) => isWorkloadRunning(pods, pod) && canSchedulePods(conditions, pod.home));
  return { primary: { current, target: next < 0 ? current : next }, pods };
}

export function listPostgresBudgets(
  primary: PostgresPrimary,
  conditions: ClusterConditions,
): readonly SimulatedBudget[] {
  return listDatabases(primary, conditions).flatMap(({ id, hosts: { length } }) => [
    { id: `${id}-primary`, labels: buildInstanceLabels(id, 'primary'), rule: { minAvailable: 1 } },
    ...(length < 3 ? [] : [{ id, labels: buildInstanceLabels(id, 'replica'), rule: { minAvailable: length - 2 } }]),
  ]);
}

export function buildPostgresResources(primary: PostgresPrimary, pods: PlacementsByPod, conditions: ClusterConditions) {
  const clusters = listDatabases(primary, conditions).map((database) => {
    const { id, current, target } = database;
    const instances = listInstancePods(database);
    const instanceNames = instances.map((pod) => parseNamespacedName(pod.id).name);
    const readyInstances = instances.filter((pod) => isWorkloadRunning(pods, pod)).length;
    const isFullyReady = readyInstances === instances.length;
    const changingPhase = isFullyReady ? 'Switchover in progress' : 'Failing over';
    const stablePhase = isFullyReady ? 'Cluster in healthy state' : 'Waiting for the instances to become active';
    return {
      metadata: parseNamespacedName(id),
      spec: { instances: instances.length, enablePDB: true },
      status: {
        instances: instances.length,
        readyInstances,
        instanceNames,
        currentPrimary: instanceNames[current],
        targetPrimary: instanceNames[target],
        phase: current === target ? stablePhase : changingPhase,
      },
    };
  });
  return { clusters };
}

/** Returns the instance's /pg/status, or null if the pod is no running instance. Every running replica streams. */
export function buildInstanceStatus(
  podId: string,
  primary: PostgresPrimary,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): object | null {
  for (const database of listDatabases(primary, conditions)) {
    const instances = listInstancePods(database);
    const running = instances.filter((pod) => isWorkloadRunning(pods, pod)).map(({ id }) => id);
    if (!running.includes(podId)) continue;
    if (instances[database.current]?.id !== podId) return { isPrimary: false };
    const replicas = running.filter((id) => id !== podId).map((id) => parseNamespacedName(id).name);
    return {
      isPrimary: true,
      replicationInfo: replicas.map((name) => ({ applicationName: name, state: 'streaming' })),
    };
  }
  return null;
}
