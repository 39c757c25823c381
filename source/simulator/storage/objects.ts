import type { World } from '../world-state.ts';
import { cephClaim, cephGuards, cephResources } from './ceph.ts';
import { longhornGuards, longhornResources } from './longhorn.ts';
import { postgresGuards, postgresResources } from './postgres.ts';
import { getOperatorTickMs, hasStorage, listStorageWorkloads, type Operators, operatorsAt } from './replay.ts';
import {
  getClaimVolumeName,
  getPodPlacement,
  isRunning,
  parseNamespacedName,
  toKubernetesTimestamp,
  type Workload,
} from './workloads.ts';

/** The real Rook checks Ceph once a minute. The practice cluster does so more often. */
const ticksBetweenChecks = 15;

type Resources = Readonly<Record<string, readonly object[]>>;

/** The keys have the form GROUP/VERSION. */
const customResources: Readonly<Record<string, (world: World) => Resources>> = {
  'longhorn.io/v1beta2': (world) => {
    const { replicas, pods, conditions } = operatorsAt(world, world.now);
    return longhornResources(replicas, pods, conditions, toKubernetesTimestamp(world.scenario.startedAt));
  },
  'ceph.rook.io/v1': (world) => {
    const checkedAt =
      world.now - ((world.now - world.scenario.startedAt) % (ticksBetweenChecks * getOperatorTickMs(world)));
    const { recovery, pods, conditions } = operatorsAt(world, checkedAt);
    return cephResources(recovery, pods, conditions, toKubernetesTimestamp(checkedAt));
  },
  'postgresql.cnpg.io/v1': (world) => {
    const { primary, pods, conditions } = operatorsAt(world, world.now);
    return postgresResources(primary, pods, conditions);
  },
};

/** Returns the GROUP/VERSION of each installed operator. */
export const storageApis = (world: World): readonly string[] => (hasStorage(world) ? Object.keys(customResources) : []);

export const customObjects = (world: World, api: string, resource: string): readonly object[] =>
  new Map(Object.entries(customResources[api]?.(world) ?? {})).get(resource) ?? [];

/** Wraps `list` so that it returns an empty array for a cluster without storage. */
const ifInstalled =
  <Item>(list: (operators: Operators) => readonly Item[]) =>
  (world: World): readonly Item[] =>
    hasStorage(world) ? list(operatorsAt(world, world.now)) : [];

const getClaimId = ({ claim, id, owner }: Workload): string | null => claim ?? (owner === 'Cluster' ? id : null);

export const storagePods = ifInstalled((operators) =>
  listStorageWorkloads(operators).flatMap((pod) => {
    const { id, owner, labels, graceSeconds = 30 } = pod;
    const { node } = getPodPlacement(operators.pods, pod);
    // Longhorn creates no instance manager for a cordoned node.
    if (node === null && owner === 'InstanceManager') return [];
    const claim = getClaimId(pod);
    const metadata = parseNamespacedName(id);
    return {
      metadata: {
        ...metadata,
        labels,
        ownerReferences: [{ kind: owner, name: metadata.name, controller: true }],
      },
      spec: {
        ...(node !== null && { nodeName: node }),
        terminationGracePeriodSeconds: graceSeconds,
        volumes: claim ? [{ name: 'data', persistentVolumeClaim: { claimName: parseNamespacedName(claim).name } }] : [],
      },
      status: {
        phase: node === null ? 'Pending' : 'Running',
        conditions: [{ type: 'Ready', status: isRunning(operators.pods, pod) ? 'True' : 'False' }],
      },
    };
  }),
);

export const persistentVolumes = ifInstalled((operators) =>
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

export const volumeAttachments = ifInstalled((operators) =>
  listStorageWorkloads(operators).flatMap((pod) => {
    const { attachedTo: nodeName } = getPodPlacement(operators.pods, pod);
    if (pod.claim === undefined || nodeName === null) return [];
    const persistentVolumeName = getClaimVolumeName(pod.claim);
    const attacher = pod.claim === cephClaim ? 'rook-ceph.rbd.csi.ceph.com' : 'driver.longhorn.io';
    return {
      metadata: { name: `csi-${persistentVolumeName}-${nodeName}` },
      spec: { attacher, nodeName, source: { persistentVolumeName } },
      status: { attached: true },
    };
  }),
);

/** Counts each budget's healthy and desired pods in the same way as the disruption controller. */
function countedGuards(operators: Operators) {
  const { replicas, recovery, primary, pods, conditions } = operators;
  return [
    ...longhornGuards(replicas, pods, conditions),
    ...cephGuards(recovery, conditions),
    ...postgresGuards(primary, conditions),
  ].map(({ id, labels, rule }) => {
    const covered = listStorageWorkloads(operators).filter((pod) =>
      Object.entries(labels).every(([key, value]) => pod.labels[key] === value),
    );
    const healthy = covered.filter((pod) => isRunning(pods, pod)).length;
    const desired = 'minAvailable' in rule ? rule.minAvailable : covered.length - rule.maxUnavailable;
    return { id, labels, rule, covered: covered.map((pod) => pod.id), healthy, desired };
  });
}

export const storageBudgets = ifInstalled((operators) =>
  countedGuards(operators).map(({ id, labels, rule, covered, healthy, desired }) => ({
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
export const guardedPods = ifInstalled((operators) => {
  const guards = countedGuards(operators);
  return listStorageWorkloads(operators).map((pod) => {
    // Evicting a pod that is not ready does not count against its budget.
    const cost = isRunning(operators.pods, pod) ? 1 : 0;
    const holder = guards.find((one) => one.covered.includes(pod.id) && one.healthy - cost < one.desired);
    return {
      id: pod.id,
      node: getPodPlacement(operators.pods, pod).node,
      heldBy: holder ? { ...holder, name: parseNamespacedName(holder.id).name } : null,
    };
  });
});
