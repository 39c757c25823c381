import type { World } from '../cluster/world-state.ts';
import { buildCephResources, cephClaimId, listCephBudgets } from './ceph.ts';
import { buildLonghornResources, listLonghornBudgets } from './longhorn.ts';
import { buildInstanceStatus, buildPostgresResources, listPostgresBudgets } from './postgres.ts';
import { getOperatorTickMs, hasStorage, listStorageWorkloads, type OperatorState, replayOperators } from './replay.ts';
import {
  getClaimVolumeName,
  getPodPlacement,
  isWorkloadRunning,
  parseNamespacedName,
  toKubernetesTimestamp,
  type WorkloadPod,
} from './workloads.ts';

/** The real Rook checks Ceph once a minute. The practice cluster does so more often. */
const cephCheckIntervalTicks = 15;

type ObjectsByResource = Readonly<Record<string, readonly object[]>>;

/** The keys have the form GROUP/VERSION. */
const customResourcesByApi: Readonly<Record<string, (world: World) => ObjectsByResource>> = {
  'longhorn.io/v1beta2': (world) => {
    const { replicas, pods, conditions } = replayOperators(world, world.now);
    return buildLonghornResources(replicas, pods, conditions, toKubernetesTimestamp(world.scenario.startedAt));
  },
  'ceph.rook.io/v1': (world) => {
    const checkedAt =
      world.now - ((world.now - world.scenario.startedAt) % (cephCheckIntervalTicks * getOperatorTickMs(world)));
    const { recovery, pods, conditions } = replayOperators(world, checkedAt);
    return buildCephResources(recovery, pods, conditions, toKubernetesTimestamp(checkedAt));
  },
  'postgresql.cnpg.io/v1': (world) => {
    const { primary, pods, conditions } = replayOperators(world, world.now);
    return buildPostgresResources(primary, pods, conditions);
  },
};

/** Returns the GROUP/VERSION of each installed operator. */
export const listStorageApis = (world: World): readonly string[] =>
  hasStorage(world) ? Object.keys(customResourcesByApi) : [];

export const listCustomObjects = (world: World, api: string, resource: string): readonly object[] =>
  new Map(Object.entries(customResourcesByApi[api]?.(world) ?? {})).get(resource) ?? [];

/** Returns null unless the path is that of a database instance's status, behind the pod proxy. */
export function findInstanceStatus(world: World, path: string): object | null {
  const [, namespace, name] =
    /^\/api\/v1\/namespaces\/([^/]+)\/pods\/https:([^/]+):8000\/proxy\/pg\/status$/.exec(path) ?? [];
  if (name === undefined || !hasStorage(world)) return null;
  const { primary, pods, conditions } = replayOperators(world, world.now);
  return buildInstanceStatus(`${namespace}/${name}`, primary, pods, conditions);
}

/** Wraps `list` so that it returns an empty array for a cluster without storage. */
const createStorageLister =
  <Item>(list: (operators: OperatorState, world: World) => readonly Item[]) =>
  (world: World): readonly Item[] =>
    hasStorage(world) ? list(replayOperators(world, world.now), world) : [];

const getClaimId = ({ claim, id, owner }: WorkloadPod): string | null => claim ?? (owner === 'Cluster' ? id : null);

export const listStoragePods = createStorageLister((operators, { actions, now }) =>
  listStorageWorkloads(operators).flatMap((pod) => {
    const { id, owner, labels, graceSeconds = 30 } = pod;
    const { node, replacements } = getPodPlacement(operators.pods, pod);
    // Longhorn creates no instance manager for a cordoned node.
    if (node === null && owner === 'InstanceManager') return [];
    const claim = getClaimId(pod);
    const metadata = parseNamespacedName(id);
    const eviction = actions.findLast(
      (action) => 'evictedPod' in action && action.evictedPod === id && action.at <= now,
    );
    return {
      metadata: {
        ...metadata,
        uid: `practice-${metadata.name}-${replacements}`,
        ...(eviction && replacements > 0 && { creationTimestamp: toKubernetesTimestamp(eviction.at) }),
        labels,
        ownerReferences: [{ kind: owner, name: labels['cnpg.io/cluster'] ?? metadata.name, controller: true }],
      },
      spec: {
        ...(node !== null && { nodeName: node }),
        ...(claim === null && { nodeSelector: { 'kubernetes.io/hostname': pod.home } }),
        terminationGracePeriodSeconds: graceSeconds,
        volumes: claim ? [{ name: 'data', persistentVolumeClaim: { claimName: parseNamespacedName(claim).name } }] : [],
      },
      status: {
        phase: node === null ? 'Pending' : 'Running',
        conditions: [{ type: 'Ready', status: isWorkloadRunning(operators.pods, pod) ? 'True' : 'False' }],
      },
    };
  }),
);

export const listVolumeClaims = createStorageLister((operators) =>
  listStorageWorkloads(operators)
    .flatMap((pod) => getClaimId(pod) ?? [])
    .map((claim) => ({ metadata: parseNamespacedName(claim), spec: { volumeName: getClaimVolumeName(claim) } })),
);

export const listPersistentVolumes = createStorageLister((operators) =>
  listStorageWorkloads(operators).flatMap((pod) => {
    const claim = getClaimId(pod);
    if (claim === null) return [];
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [pod.home] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    return {
      metadata: { name: getClaimVolumeName(claim) },
      spec: { claimRef: parseNamespacedName(claim), ...(pod.claim === undefined && { nodeAffinity }) },
      status: { phase: 'Bound' },
    };
  }),
);

export const listVolumeAttachments = createStorageLister((operators) =>
  listStorageWorkloads(operators).flatMap((pod) => {
    const { attachedTo: nodeName } = getPodPlacement(operators.pods, pod);
    if (pod.claim === undefined || nodeName === null) return [];
    const persistentVolumeName = getClaimVolumeName(pod.claim);
    const attacher = pod.claim === cephClaimId ? 'rook-ceph.rbd.csi.ceph.com' : 'driver.longhorn.io';
    return {
      metadata: { name: `csi-${persistentVolumeName}-${nodeName}` },
      spec: { attacher, nodeName, source: { persistentVolumeName } },
      status: { attached: true },
    };
  }),
);

/** Counts each budget's healthy and desired pods in the same way as the disruption controller. */
function evaluateBudgets(operators: OperatorState) {
  const { replicas, recovery, primary, pods, conditions } = operators;
  return [
    ...listLonghornBudgets(replicas, pods, conditions),
    ...listCephBudgets(recovery, conditions),
    ...listPostgresBudgets(primary, conditions),
  ].map(({ id, labels, rule }) => {
    const covered = listStorageWorkloads(operators).filter((pod) =>
      Object.entries(labels).every(([key, value]) => pod.labels[key] === value),
    );
    const healthy = covered.filter((pod) => isWorkloadRunning(pods, pod)).length;
    const desired = 'minAvailable' in rule ? rule.minAvailable : covered.length - rule.maxUnavailable;
    return { id, labels, rule, covered: covered.map((pod) => pod.id), healthy, desired };
  });
}

export const listStorageBudgets = createStorageLister((operators) =>
  evaluateBudgets(operators).map(({ id, labels, rule, covered, healthy, desired }) => ({
    metadata: parseNamespacedName(id),
    spec: { ...rule, selector: { matchLabels: labels } },
    status: {
      currentHealthy: healthy,
      desiredHealthy: desired,
      expectedPods: covered.length,
      disruptionsAllowed: Math.max(0, healthy - desired),
    },
  })),
);

/** Returns all pods, each with the budget that currently blocks its eviction, if any. */
export const listPodEvictionBlockers = createStorageLister((operators) => {
  const budgets = evaluateBudgets(operators);
  return listStorageWorkloads(operators).map((pod) => {
    // Evicting a pod that is not ready does not count against its budget.
    const cost = isWorkloadRunning(operators.pods, pod) ? 1 : 0;
    const blocker = budgets.find((budget) => budget.covered.includes(pod.id) && budget.healthy - cost < budget.desired);
    return {
      id: pod.id,
      node: getPodPlacement(operators.pods, pod).node,
      heldBy: blocker ? { ...blocker, name: parseNamespacedName(blocker.id).name } : null,
    };
  });
});
