import { getObjectNames, type ObjectField } from './field.ts';
import { type CoreObjects, isPodServing, type ParsedObjects } from './system.ts';

const defaultSmartShutdownSeconds = 180;

function parseCluster(object: ObjectField) {
  const annotation = (name: string) => object.at('metadata.annotations').key(`cnpg.io/${name}`).text();
  const window = object.at('spec.nodeMaintenanceWindow');
  const inMaintenance = window.at('inProgress').flag();
  const reusesVolumes = window.at('reusePVC').flag(true);
  const wanted = object.at('spec.instances').required().number();
  const hasBudgets = object.at('spec.enablePDB').flag(true);
  const waitsForNode = inMaintenance && reusesVolumes;
  return {
    ...getObjectNames(object),
    wanted,
    smartShutdownSeconds: object.at('spec.smartShutdownTimeout').number(defaultSmartShutdownSeconds),
    // These conditions follow the operator's `reconcilePodDisruptionBudget`.
    guardsPrimary: hasBudgets && !(waitsForNode && wanted === 1),
    guardsReplicas: hasBudgets && !waitsForNode && wanted >= 3,
    /** The operator replaces an instance whose volume ties it to a cordoned node. */
    recreatesInstances: inMaintenance && !reusesVolumes,
    isHibernated: annotation('hibernation') === 'on',
    isPaused: annotation('reconciliationLoop') === 'disabled',
    /** The annotation is a JSON list of instance names; "*" means all. */
    fenced: [...annotation('fencedInstances').matchAll(/"([^"]+)"/g)].map(([, name]) => name),
    ready: object.at('status.readyInstances').number(),
    primary: object.at('status.currentPrimary').text(),
    nextPrimary: object.at('status.targetPrimary').text(),
    phase: object.at('status.phase').text(),
    names: object
      .at('status.instanceNames')
      .items()
      .map((name) => name.text()),
  };
}

/**
 * Each provisioner of local volumes uses its own label, e.g. kubernetes.io/hostname, openebs.io/nodename or
 * topology.topolvm.io/node.
 */
const nodeLabelPattern = /[/.](hostname|node|nodename|nodeid|name)$/;

function parseVolume(object: ObjectField) {
  const terms = object.at('spec.nodeAffinity.required.nodeSelectorTerms').items();
  const nodes = terms
    .flatMap((term) => [...term.at('matchExpressions').items(), ...term.at('matchFields').items()])
    .filter((rule) => nodeLabelPattern.test(rule.at('key').text()) && rule.at('operator').text() === 'In')
    .flatMap((rule) => rule.at('values').items());
  const claim = object.at('spec.claimRef');
  return {
    claim: `${claim.at('namespace').text()}/${claim.at('name').text()}`,
    isReleased: object.at('status.phase').text() === 'Released',
    /** Null if the volume is not tied to a single node. */
    node: nodes.length === 1 ? (nodes[0]?.text() ?? null) : null,
  };
}

/** The fields come from api/v1 in CloudNativePG. */
export const postgresObjectLists = {
  clusters: { parse: parseCluster },
  persistentvolumes: { api: '/api/v1', isOptional: true, parse: parseVolume },
  backups: {
    isOptional: true,
    parse: (object: ObjectField) => ({
      ...getObjectNames(object),
      cluster: object.at('spec.cluster.name').text(),
      pod: object.at('status.instanceID.podName').text(),
      isRunning: ['started', 'running', 'finalizing'].includes(object.at('status.phase').text()),
    }),
  },
};

export type PostgresObjects = ParsedObjects<typeof postgresObjectLists>;

export function buildPostgresDatabases({ clusters, persistentvolumes }: PostgresObjects, { pods }: CoreObjects) {
  // The cluster's label alone does not identify an instance, because poolers and jobs carry it too.
  const podsByCluster = Map.groupBy(
    pods.filter(({ labels }) => labels['cnpg.io/podRole'] === 'instance' || 'cnpg.io/instanceRole' in labels),
    ({ namespace, labels }) => `${namespace}/${labels['cnpg.io/cluster']}`,
  );
  const volumes = new Map(
    persistentvolumes.filter((volume) => !volume.isReleased).map((volume) => [volume.claim, volume]),
  );
  return clusters.map((cluster) => {
    const own = new Map((podsByCluster.get(cluster.id) ?? []).map((pod) => [pod.name, pod]));
    const instances = [...new Set([...cluster.names, ...own.keys()])].map((name) => {
      const pod = own.get(name);
      // An instance's claim has the name of its pod.
      const volume = volumes.get(`${cluster.namespace}/${name}`);
      const node = pod?.node ?? null;
      return {
        name,
        node,
        isReady: pod !== undefined && isPodServing(pod),
        /** The Service for writes selects its pod by this label. */
        role: pod?.labels['cnpg.io/instanceRole'] ?? pod?.labels.role,
        isFenced: cluster.fenced.includes(name) || cluster.fenced.includes('*'),
        /** The node that holds the data, or null for network storage. An unknown volume counts as local. */
        dataNode: volume?.node === null ? null : (node ?? volume?.node ?? null),
      };
    });
    // The ready pods are counted too, because the status is stale while the operator itself is being moved.
    const ready = Math.min(cluster.ready, instances.filter(({ isReady }) => isReady).length);
    const hasPrimary =
      cluster.primary === cluster.nextPrimary &&
      instances.some(({ name, isReady, role }) => name === cluster.primary && isReady && role === 'primary');
    return { ...cluster, instances, ready, hasPrimary };
  });
}

export type PostgresDatabase = ReturnType<typeof buildPostgresDatabases>[number];
export type PostgresInstance = PostgresDatabase['instances'][number];
