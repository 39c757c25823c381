import {
  application,
  type Conditions,
  type Guard,
  getClaimVolumeName,
  getPodPlacement,
  isRunning,
  type Placements,
  parseNamespacedName,
  suffers,
  type Workload,
} from './workloads.ts';

/* Simulates Longhorn with its default settings. The objects and rules follow longhorn-manager. */

const [photos, documents, archive] = ['media/photos', 'home/documents', 'backup/archive'] as const;

/** A number is the progress of a rebuild, in percent. */
type Replica = 'good' | 'failed' | number;

/** Each claim's replicas are in the order of the hosts. */
export type Replicas = Readonly<Record<string, readonly Replica[]>>;

export const wholeReplicas = ({ hosts }: Conditions): Replicas =>
  Object.fromEntries([photos, documents, archive].map((claim) => [claim, hosts.map(() => 'good' as const)]));

const manager = (node: string): Workload => ({
  id: `longhorn-system/instance-manager-${node}`,
  owner: 'InstanceManager',
  labels: { 'longhorn.io/component': 'instance-manager', 'longhorn.io/node': node },
  home: node,
});

/** No pod uses the archive volume, so it stays detached. */
export function longhornPods({ hosts }: Conditions): readonly Workload[] {
  const [first = '', second = first] = hosts;
  return [application(photos, first), application(documents, second), ...hosts.map(manager)];
}

const isFaulted = (claim: string, now: Conditions): boolean => claim === documents && suffers(now, 'volume-faulted');

function attachedNode(claim: string, pods: Placements, now: Conditions): string | null {
  const user = longhornPods(now).find((pod) => pod.claim === claim);
  return user && !isFaulted(claim, now) ? getPodPlacement(pods, user).attachedTo : null;
}

const percentPerTick = 9;
const hangsAt = 62;

function rebuilt(replica: Replica, hangs: boolean): Replica {
  if (replica === 'good') return replica;
  const progress = replica === 'failed' ? 0 : replica + percentPerTick;
  if (hangs) return Math.min(progress, hangsAt);
  return progress >= 100 ? 'good' : progress;
}

/** Advances by one tick. Only an attached volume detects a lost replica and rebuilds it. */
export function reconcileReplicas(before: Replicas, pods: Placements, now: Conditions): Replicas {
  const keeper = now.faults.find(({ name, node }) => name === 'last-replica' && now.hosts.includes(node ?? ''));
  const serves = now.hosts.map((node) => isRunning(pods, manager(node)));
  const next = (claim: string, replicas: readonly Replica[]): readonly Replica[] => {
    if (claim === photos && keeper) return now.hosts.map((node) => (node === keeper.node ? 'good' : 'failed'));
    const hasSource = replicas.some((replica, index) => replica === 'good' && serves[index]);
    // Longhorn salvages the last good replicas when they return.
    if (attachedNode(claim, pods, now) === null || !hasSource) return replicas;
    return replicas.map((replica, index) =>
      serves[index] ? rebuilt(replica, suffers(now, 'rebuild-hangs', now.hosts[index])) : 'failed',
    );
  };
  return Object.fromEntries(Object.entries(before).map(([claim, own]) => [claim, next(claim, own)]));
}

/**
 * A cordoned node's budget is removed once no volume is attached to the node and every volume has a good replica on a
 * schedulable node.
 */
export function longhornGuards(all: Replicas, pods: Placements, now: Conditions): readonly Guard[] {
  const isSafe = (replicas: readonly Replica[]) =>
    now.hosts.some((node, index) => replicas[index] === 'good' && !now.cordoned.includes(node));
  const isLifted = (node: string) =>
    now.cordoned.includes(node) &&
    Object.entries(all).every(
      ([claim, replicas]) => attachedNode(claim, pods, now) !== node && isSafe(replicas) && !isFaulted(claim, now),
    );
  return now.hosts
    .filter((node) => !isLifted(node))
    .map(manager)
    .filter((pod) => isRunning(pods, pod))
    .map(({ id, labels }) => ({ id, labels, rule: { minAvailable: 1 } }));
}

const named = (name: string) => ({ metadata: { namespace: 'longhorn-system', name } });

function volumeObjects(claim: string, stored: readonly Replica[], pods: Placements, now: Conditions, at: string) {
  const volumeName = getClaimVolumeName(claim);
  const node = attachedNode(claim, pods, now);
  const replicas = now.hosts.map((host, index) => ({
    host,
    replica: isFaulted(claim, now) ? 'failed' : (stored[index] ?? 'failed'),
    serves: isRunning(pods, manager(host)),
  }));
  const good = replicas.filter(({ replica, serves }) => replica === 'good' && serves).length;
  const isLost = isFaulted(claim, now) || (node !== null && good === 0);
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
      ...named(volumeName),
      spec: { numberOfReplicas: replicas.length, accessMode: 'rwo', dataLocality: 'disabled' },
      status: {
        state: isAttached ? 'attached' : 'detached',
        robustness: isLost ? 'faulted' : isAttached ? whileAttached : 'unknown',
        currentNodeID: isAttached ? node : '',
        kubernetesStatus: { namespace, pvcName, pvName: volumeName },
      },
    },
    engine: {
      ...named(`${volumeName}-e-0`),
      spec: { volumeName, nodeID: isAttached ? node : '' },
      status: {
        currentState: isAttached ? 'running' : 'stopped',
        rebuildStatus: Object.fromEntries(rebuilds),
      },
    },
    replicas: replicas.map(({ host, replica, serves }) => ({
      ...named(`${volumeName}-r-${host}`),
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
export function longhornResources(all: Replicas, pods: Placements, now: Conditions, at: string) {
  const volumes = Object.entries(all).map(([claim, own]) => volumeObjects(claim, own, pods, now, at));
  return {
    volumes: volumes.map(({ volume }) => volume),
    engines: volumes.map(({ engine }) => engine),
    replicas: volumes.flatMap(({ replicas }) => replicas),
    settings: [{ ...named('node-drain-policy'), value: 'block-if-contains-last-replica' }],
    nodes: now.hosts.map((node) => ({
      ...named(node),
      spec: { allowScheduling: true },
      status: { conditions: [{ type: 'Ready', status: now.up.includes(node) ? 'True' : 'False' }] },
    })),
  };
}
