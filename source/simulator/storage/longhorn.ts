import {
  buildApplicationPod,
  type ClusterConditions,
  getClaimVolumeName,
  getPodPlacement,
  hasStorageFault,
  isWorkloadRunning,
  type PlacementsByPod,
  parseNamespacedName,
  type SimulatedBudget,
  type WorkloadPod,
} from './workloads.ts';

/* Simulates Longhorn with its default settings. The objects and rules follow longhorn-manager. */

const photos = 'media/photos';
const documents = 'home/documents';
const archive = 'backup/archive';

/** A number is the progress of a rebuild, in percent. */
type ReplicaState = 'good' | 'failed' | number;

/** Each claim's replicas are in the order of the hosts. */
export type ReplicasByClaim = Readonly<Record<string, readonly ReplicaState[]>>;

export const createHealthyReplicas = ({ hosts }: ClusterConditions): ReplicasByClaim =>
  Object.fromEntries([photos, documents, archive].map((claim) => [claim, hosts.map(() => 'good' as const)]));

const buildManagerPod = (node: string): WorkloadPod => ({
  id: `longhorn-system/instance-manager-${node}`,
  owner: 'InstanceManager',
  labels: { 'longhorn.io/component': 'instance-manager', 'longhorn.io/node': node },
  home: node,
});

/** No pod uses the archive volume, so it stays detached. */
export function listLonghornPods({ hosts }: ClusterConditions): readonly WorkloadPod[] {
  const [first = '', second = first] = hosts;
  return [buildApplicationPod(photos, first), buildApplicationPod(documents, second), ...hosts.map(buildManagerPod)];
}

const isVolumeFaulted = (claim: string, conditions: ClusterConditions): boolean =>
  claim === documents && hasStorageFault(conditions, 'volume-faulted');

function findAttachedNode(claim: string, pods: PlacementsByPod, conditions: ClusterConditions): string | null {
  const user = listLonghornPods(conditions).find((pod) => pod.claim === claim);
  return user && !isVolumeFaulted(claim, conditions) ? getPodPlacement(pods, user).attachedTo : null;
}

const rebuildPercentPerTick = 9;
const stalledRebuildPercent = 62;

function advanceRebuild(replica: ReplicaState, isStalled: boolean): ReplicaState {
  if (replica === 'good') return replica;
  const progress = replica === 'failed' ? 0 : replica + rebuildPercentPerTick;
  if (isStalled) return Math.min(progress, stalledRebuildPercent);
  return progress >= 100 ? 'good' : progress;
}

/** Advances by one tick. Only an attached volume detects a lost replica and rebuilds it. */
export function reconcileReplicas(
  before: ReplicasByClaim,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): ReplicasByClaim {
  const lastReplicaFault = conditions.faults.find(
    ({ name, node }) => name === 'last-replica' && conditions.hosts.includes(node ?? ''),
  );
  const serves = conditions.hosts.map((node) => isWorkloadRunning(pods, buildManagerPod(node)));
  const next = (claim: string, replicas: readonly ReplicaState[]): readonly ReplicaState[] => {
    if (claim === photos && lastReplicaFault)
      return conditions.hosts.map((node) => (node === lastReplicaFault.node ? 'good' : 'failed'));
    const hasSource = replicas.some((replica, index) => replica === 'good' && serves[index]);
    // A volume that is detached or has no working replica is left unchanged, so its last good replicas can return.
    if (findAttachedNode(claim, pods, conditions) === null || !hasSource) return replicas;
    return replicas.map((replica, index) =>
      serves[index]
        ? advanceRebuild(replica, hasStorageFault(conditions, 'rebuild-hangs', conditions.hosts[index]))
        : 'failed',
    );
  };
  return Object.fromEntries(Object.entries(before).map(([claim, own]) => [claim, next(claim, own)]));
}

/**
 * A cordoned node's budget is removed once no volume is attached to the node and every volume has a good replica on a
 * schedulable node.
 */
export function listLonghornBudgets(
  all: ReplicasByClaim,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
): readonly SimulatedBudget[] {
  const isSafe = (replicas: readonly ReplicaState[]) =>
    conditions.hosts.some((node, index) => replicas[index] === 'good' && !conditions.cordoned.includes(node));
  const isLifted = (node: string) =>
    conditions.cordoned.includes(node) &&
    Object.entries(all).every(
      ([claim, replicas]) =>
        findAttachedNode(claim, pods, conditions) !== node && isSafe(replicas) && !isVolumeFaulted(claim, conditions),
    );
  return conditions.hosts
    .filter((node) => !isLifted(node))
    .map(buildManagerPod)
    .filter((pod) => isWorkloadRunning(pods, pod))
    .map(({ id, labels }) => ({ id, labels, rule: { minAvailable: 1 } }));
}

const buildLonghornMetadata = (name: string) => ({ metadata: { namespace: 'longhorn-system', name } });

function buildVolumeObjects(
  claim: string,
  stored: readonly ReplicaState[],
  pods: PlacementsByPod,
  conditions: ClusterConditions,
  at: string,
) {
  const volumeName = getClaimVolumeName(claim);
  const node = findAttachedNode(claim, pods, conditions);
  const replicas = conditions.hosts.map((host, index) => ({
    host,
    replica: isVolumeFaulted(claim, conditions) ? 'failed' : (stored[index] ?? 'failed'),
    serves: isWorkloadRunning(pods, buildManagerPod(host)),
  }));
  const good = replicas.filter(({ replica, serves }) => replica === 'good' && serves).length;
  const isLost = isVolumeFaulted(claim, conditions) || (node !== null && good === 0);
  const isAttached = node !== null && !isLost;
  const whileAttached = good === replicas.length ? 'healthy' : 'degraded';
  const { namespace, name: pvcName } = parseNamespacedName(claim);
  const rebuilds = replicas.flatMap(({ replica: progress }, index) =>
    typeof progress === 'number' && isAttached
      ? [[`tcp://10.244.${index}.7:10000`, { isRebuilding: true, progress, state: 'in_progress', error: '' }]]
      : [],
  );
  return {
    volume: {
      ...buildLonghornMetadata(volumeName),
      spec: { numberOfReplicas: replicas.length, accessMode: 'rwo', dataLocality: 'disabled' },
      status: {
        state: isAttached ? 'attached' : 'detached',
        robustness: isLost ? 'faulted' : isAttached ? whileAttached : 'unknown',
        currentNodeID: isAttached ? node : '',
        kubernetesStatus: { namespace, pvcName, pvName: volumeName },
      },
    },
    engine: {
      ...buildLonghornMetadata(`${volumeName}-e-0`),
      spec: { volumeName, nodeID: isAttached ? node : '' },
      status: {
        currentState: isAttached ? 'running' : 'stopped',
        rebuildStatus: Object.fromEntries(rebuilds),
      },
    },
    replicas: replicas.map(({ host, replica, serves }) => ({
      ...buildLonghornMetadata(`${volumeName}-r-${host}`),
      spec: {
        volumeName,
        nodeID: host,
        healthyAt: typeof replica === 'number' ? '' : at,
        failedAt: replica === 'failed' ? at : '',
      },
      status: { currentState: isAttached && serves && replica !== 'failed' ? 'running' : 'stopped' },
    })),
  };
}

/** Returns the objects by resource type. `at` is the timestamp that they carry. */
export function buildLonghornResources(
  all: ReplicasByClaim,
  pods: PlacementsByPod,
  conditions: ClusterConditions,
  at: string,
) {
  const volumes = Object.entries(all).map(([claim, own]) => buildVolumeObjects(claim, own, pods, conditions, at));
  return {
    volumes: volumes.map(({ volume }) => volume),
    engines: volumes.map(({ engine }) => engine),
    replicas: volumes.flatMap(({ replicas }) => replicas),
    settings: [{ ...buildLonghornMetadata('node-drain-policy'), value: 'block-if-contains-last-replica' }],
    nodes: conditions.hosts.map((node) => ({
      ...buildLonghornMetadata(node),
      spec: { allowScheduling: true },
      status: { conditions: [{ type: 'Ready', status: conditions.up.includes(node) ? 'True' : 'False' }] },
    })),
  };
}
