import { getConditionStatus, getObjectNames, type ObjectField } from './field.ts';
import type { CoreObjects, ParsedObjects } from './system.ts';

function parseVolume(object: ObjectField) {
  const { name } = getObjectNames(object);
  const claim = object.at('status.kubernetesStatus');
  const pvc = claim.at('pvcName').text();
  const workloads = claim.at('workloadsStatus').items();
  return {
    name,
    subject: pvc === '' ? name : `${claim.at('namespace').text()}/${pvc}`,
    wanted: object.at('spec.numberOfReplicas').required().number(),
    isStrictLocal: object.at('spec.dataLocality').text() === 'strict-local',
    /** An erasure-coded volume has shards instead of replicas, so only its robustness is known. */
    isSharded: object.at('spec.dataLayout.type').text() === 'sharded',
    softAntiAffinity: object.at('spec.replicaSoftAntiAffinity').text(),
    state: object.at('status.state').text(),
    robustness: object.at('status.robustness').oneOf(['healthy', 'degraded', 'faulted', 'unknown'], 'unknown'),
    attachedTo: object.at('status.currentNodeID').text(),
    isUnschedulable: getConditionStatus(object, 'Scheduled') === 'False',
    isStandby: object.at('status.isStandby').flag(),
    // A standby volume does not count as restoring, because Longhorn always reports it that way.
    isRestoring: object.at('status.restoreRequired').flag() && !object.at('status.isStandby').flag(),
    isCloning: object.at('status.cloneStatus.state').text() === 'initiated',
    // A shared (rwx) volume is not held by a DaemonSet: it is attached to its share manager's node, and a drain moves
    // that pod.
    isHeldByDaemonSet:
      object.at('spec.accessMode').text() !== 'rwx' &&
      claim.at('lastPodRefAt').text() === '' &&
      workloads.some((workload) => workload.at('workloadType').text() === 'DaemonSet'),
  };
}

function parseReplica(object: ObjectField) {
  const wasHealthy = object.at('spec.healthyAt').text() !== '';
  const hasFailed = object.at('spec.failedAt').text() !== '';
  return {
    volume: object.at('spec.volumeName').required().text(),
    node: object.at('spec.nodeID').text(),
    /** The UUID of the replica's disk. */
    disk: object.at('spec.diskID').text(),
    isIntact: wasHealthy && !hasFailed && object.at('metadata.deletionTimestamp').text() === '',
    /** A replica that has never been complete holds nothing that Longhorn protects. */
    isUsed: wasHealthy || hasFailed,
    isRunning: object.at('status.currentState').text() === 'running',
  };
}

const drainPolicies = [
  'block-if-contains-last-replica',
  'allow-if-replica-is-stopped',
  'always-allow',
  'block-for-eviction',
  'block-for-eviction-if-contains-last-replica',
] as const;

export type DrainPolicy = (typeof drainPolicies)[number];

function parseSetting(object: ObjectField): { policy?: DrainPolicy; sharesNodes?: boolean } {
  const { name } = getObjectNames(object);
  const value = object.at('value');
  if (name === 'node-drain-policy') return { policy: value.oneOf(drainPolicies, drainPolicies[0]) };
  return name === 'replica-soft-anti-affinity' ? { sharesNodes: value.text() === 'true' } : {};
}

/** The fields come from k8s/pkg/apis/longhorn/v1beta2 in longhorn-manager. */
export const longhornLists = {
  volumes: { parse: parseVolume },
  replicas: { parse: parseReplica },
  settings: { parse: parseSetting },
  nodes: {
    parse: (object: ObjectField) => ({
      name: getObjectNames(object).name,
      isReady: getConditionStatus(object, 'Ready') === 'True',
      takesReplicas: object.at('spec.allowScheduling').flag(),
      reportsDisks: object.at('status.diskStatus').exists(),
      disks: object
        .at('status.diskStatus')
        .entries()
        .map(([, disk]) => ({
          id: disk.at('diskUUID').text(),
          isReady: getConditionStatus(disk, 'Ready', 'conditions') === 'True',
        })),
    }),
  },
  engines: {
    parse: (object: ObjectField) => ({
      volume: object.at('spec.volumeName').text(),
      rebuilds: object
        .at('status.rebuildStatus')
        .entries()
        .filter(([, rebuild]) => rebuild.at('isRebuilding').flag(true))
        .map(([, rebuild]) => rebuild.at('progress').number()),
    }),
  },
  volumeattachments: {
    parse: (object: ObjectField) => ({
      volume: object.at('spec.volume').text(),
      isManual: object
        .at('spec.attachmentTickets')
        .entries()
        .some(([, ticket]) => ticket.at('type').text() === 'longhorn-api'),
    }),
  },
  backups: {
    isOptional: true,
    parse: (object: ObjectField) => ({
      name: getObjectNames(object).name,
      volume: object.at('status.volumeName').text() || object.at('metadata.labels.backup-volume').text(),
      isRunning: ['Pending', 'InProgress'].includes(object.at('status.state').text()),
      progress: object.at('status.progress').number(),
    }),
  },
};

export type LonghornObjects = ParsedObjects<typeof longhornLists>;

type Replica = LonghornObjects['replicas'][number];

/**
 * Longhorn marks a replica as failed only while its volume is attached. The replica of a detached volume therefore
 * still looks healthy on a wiped or missing disk, so its node and disk must be checked too.
 */
function findMissingNodeOrDisk(
  { node, disk }: Replica,
  readyInKubernetes: ReadonlySet<string>,
  longhornNodes: ReadonlyMap<string, LonghornObjects['nodes'][number]>,
): 'node' | 'disk' | null {
  if (!readyInKubernetes.has(node)) return 'node';
  if (longhornNodes.size === 0) return null;
  const own = longhornNodes.get(node);
  if (!own?.isReady) return 'node';
  if (!own.reportsDisks) return null;
  return own.disks.some(({ id, isReady }) => isReady && (disk === '' || id === disk)) ? null : 'disk';
}

export function buildLonghornVolumes(objects: LonghornObjects, { nodes }: CoreObjects) {
  const replicasByVolume = Map.groupBy(objects.replicas, ({ volume }) => volume);
  const enginesByVolume = Map.groupBy(objects.engines, ({ volume }) => volume);
  const manual = new Set(
    objects.volumeattachments.filter((attachment) => attachment.isManual).map((attachment) => attachment.volume),
  );
  const ready = new Set(nodes.filter((node) => node.ready).map(({ name }) => name));
  const longhornNodes = new Map(objects.nodes.map((node) => [node.name, node]));
  return objects.volumes
    .filter(({ state }) => state !== 'deleting')
    .map((volume) => {
      const replicas = (replicasByVolume.get(volume.name) ?? [])
        .filter(({ node }) => node !== '')
        .map((replica) => ({ ...replica, missing: findMissingNodeOrDisk(replica, ready, longhornNodes) }));
      // A good replica need not be running if its volume is detached. Its node is checked too, as Longhorn notices a
      // loss late.
      const good = replicas.filter(
        ({ isIntact, isRunning, missing }) =>
          isIntact && missing === null && (isRunning || volume.state !== 'attached'),
      );
      return {
        ...volume,
        replicas,
        goodReplicaNodes: good.map(({ node }) => node),
        /** Each number is the progress of one rebuild, in percent. */
        rebuilds: (enginesByVolume.get(volume.name) ?? []).flatMap(({ rebuilds }) => rebuilds),
        isAttachedManually: manual.has(volume.name),
      };
    });
}

export type LonghornVolume = ReturnType<typeof buildLonghornVolumes>[number];
