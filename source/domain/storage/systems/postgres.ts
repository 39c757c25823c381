import { kubectlLine } from '../../command-line.ts';
import type { DataCopy, DataDamage, NodeHazard, StorageState } from '../types.ts';
import {
  buildPostgresDatabases,
  type PostgresDatabase,
  type PostgresObjects,
  postgresObjectLists,
} from './postgres-objects.ts';
import type { CoreObjects, StorageSystem } from './system.ts';

const healthyPhase = 'Cluster in healthy state';
/**
 * In these phases all instances run, and an update waits for its turn or for a user (`primaryUpdateStrategy:
 * supervised`).
 */
const pendingUpdatePhases = ['Waiting for user action', 'Cluster upgrade delayed'];

function findDatabaseDamage(database: PostgresDatabase): DataDamage | null {
  const { id, namespace, name, wanted, ready, instances, phase, primary, nextPrimary } = database;
  if (database.isHibernated) return null;
  const damage = (kind: string, gravity: DataDamage['gravity'], problem: string): DataDamage => ({
    key: `postgres/${kind}/${id}`,
    subject: id,
    gravity,
    message: `the database ${id} ${problem}`,
    remedy: `run: ${kubectlLine('describe', 'clusters.postgresql.cnpg.io', name, '-n', namespace)}`,
  });
  const fenced = instances.filter(({ isFenced }) => isFenced).length;
  const missing = wanted - fenced - ready;
  if (missing > 0) {
    // A database that has never had a primary has no data yet, so it does not count as unavailable.
    if (ready === 0 && primary !== '') return damage('down', 'unavailable', 'has no ready instance');
    return {
      ...damage('degraded', 'degraded', `has ${ready} of ${wanted} instances ready`),
      extent: missing,
    };
  }
  if (fenced > 0) return damage('fenced', 'notice', `has ${fenced} of ${wanted} instances fenced`);
  if (primary !== nextPrimary) return damage('switchover', 'degraded', 'is switching to another primary');
  if (phase === healthyPhase) return null;
  const problem = `reports "${phase || 'no phase'}"`;
  return pendingUpdatePhases.includes(phase)
    ? damage('resting', 'notice', problem)
    : damage('phase', 'degraded', problem);
}

type DrainBlocker = readonly [kind: string, why: string, remedy: string];

const disableBudgetsRemedy = 'set spec.enablePDB to false';
const moveInstanceRemedy = `move an instance to another node, or ${disableBudgetsRemedy}`;

/**
 * Explains why the operator will not move the primary off this node after the cordon. This follows the operator's
 * `setPrimaryOnSchedulableNode`, which also applies to replica clusters and supervised updates.
 */
function findPrimaryBlocker(
  database: PostgresDatabase,
  node: string,
  cordoned: ReadonlySet<string>,
): DrainBlocker | null {
  const { wanted, ready, instances, primary } = database;
  if (wanted === 1)
    return ['one-instance', 'has only one instance', `add a second instance, or ${disableBudgetsRemedy}`];
  if (database.isPaused) {
    return ['paused', 'is not being reconciled', 'remove its annotation cnpg.io/reconciliationLoop'];
  }
  if (instances.some(({ isFenced }) => isFenced)) {
    return ['fenced', 'has a fenced instance', 'remove its annotation cnpg.io/fencedInstances'];
  }
  if (ready < wanted) {
    return [
      'not-ready',
      'switches its primary only when all instances are ready',
      'bring back its other instances first',
    ];
  }
  const replicas = instances.filter(({ name }) => name !== primary);
  if (!database.recreatesInstances && replicas.some(({ dataNode }) => dataNode === node)) {
    return ['same-node', 'has its primary and a replica on local volumes of this node', moveInstanceRemedy];
  }
  const [other] = replicas.flatMap((one) => one.node ?? []);
  if (other !== undefined && replicas.every((one) => one.node !== node && cordoned.has(one.node ?? ''))) {
    return ['cordoned', 'has all its replicas on cordoned nodes', `run: ${kubectlLine('uncordon', other)}`];
  }
  return null;
}

/** The budget allows one replica to be evicted, but a replica with a local volume cannot start elsewhere. */
function findReplicaBlocker(
  { instances, primary, recreatesInstances }: PostgresDatabase,
  node: string,
): DrainBlocker | null {
  const tied = instances.filter(({ name, dataNode }) => name !== primary && dataNode === node);
  if (tied.length < 2 || recreatesInstances) return null;
  return ['same-node', `has ${tied.length} replicas on local volumes of this node`, moveInstanceRemedy];
}

function findDrainHazard(database: PostgresDatabase, node: string, cordoned: ReadonlySet<string>): NodeHazard | null {
  const { id, instances, primary, guardsPrimary, guardsReplicas } = database;
  const hasPrimary = guardsPrimary && instances.some((one) => one.name === primary && one.node === node);
  const primaryBlocker = hasPrimary ? findPrimaryBlocker(database, node, cordoned) : null;
  const blocker = primaryBlocker ?? (guardsReplicas ? findReplicaBlocker(database, node) : null);
  if (blocker === null) return null;
  const [kind, reason, remedy] = blocker;
  return {
    key: `postgres/${kind}/${id}/${node}`,
    subject: id,
    node,
    status: 'blocked',
    when: 'drain',
    budget: primaryBlocker ? `${id}-primary` : id,
    message: `CloudNativePG will block the drain of ${node}: the database ${id} ${reason}`,
    remedy,
  };
}

function findOutageHazard({ id, instances, wanted }: PostgresDatabase, node: string): NodeHazard | null {
  const ready = instances.filter(({ isReady }) => isReady);
  if (ready.length === 0 || ready.some((one) => one.node !== node)) return null;
  const about = { subject: id, node, when: 'down', budget: null } as const;
  if (instances.filter((one) => one.node === node).length >= wanted) {
    const message = `the database ${id} stops with ${node}: it has no instance on another node`;
    return { ...about, key: `postgres/single/${id}/${node}`, status: 'warning', message, remedy: null };
  }
  const message = `${node} runs the only ready instance of the database ${id}`;
  const remedy = 'wait until an instance on another node is ready';
  return { ...about, key: `postgres/last-instance/${id}/${node}`, status: 'blocked', message, remedy };
}

function findDatabaseHazards(database: PostgresDatabase, cordoned: ReadonlySet<string>): readonly NodeHazard[] {
  if (database.isHibernated) return [];
  const nodes = new Set(database.instances.flatMap(({ node }) => node ?? []));
  return [...nodes].flatMap((node) =>
    [findDrainHazard(database, node, cordoned), findOutageHazard(database, node)].filter((one) => one !== null),
  );
}

function listDataCopies({ id, instances, isHibernated }: PostgresDatabase): readonly DataCopy[] {
  return [...new Set(instances.flatMap(({ dataNode }) => dataNode ?? []))].map((node) => ({
    node,
    subject: id,
    elsewhere: isHibernated ? null : instances.filter((one) => one.isReady && one.dataNode !== node).length,
  }));
}

function assessPostgres(objects: PostgresObjects, core: CoreObjects): Partial<StorageState> {
  const databases = buildPostgresDatabases(objects, core);
  const cordoned = new Set(core.nodes.filter((node) => node.cordoned).map(({ name }) => name));
  const nodeByPod = new Map(core.pods.map(({ namespace, name, node }) => [`${namespace}/${name}`, node]));
  return {
    damages: databases.flatMap((database) => findDatabaseDamage(database) ?? []),
    hazards: databases.flatMap((database) => findDatabaseHazards(database, cordoned)),
    copies: databases.flatMap(listDataCopies),
    liftedBudgets: databases.filter(({ guardsPrimary }) => guardsPrimary).map(({ id }) => `${id}-primary`),
    healingBudgets: databases.filter(({ guardsReplicas }) => guardsReplicas).map(({ id }) => id),
    busy: objects.backups
      .filter(({ isRunning }) => isRunning)
      .map(({ id, namespace, cluster, pod }) => ({
        key: `postgres/backup/${id}`,
        subject: `${namespace}/${cluster}`,
        message: `CloudNativePG is backing up ${namespace}/${cluster}`,
        remedy: null,
        node: nodeByPod.get(`${namespace}/${pod}`) ?? null,
      })),
  };
}

export const postgresSystem: StorageSystem<typeof postgresObjectLists> = {
  id: 'postgres',
  title: 'CloudNativePG',
  group: 'postgresql.cnpg.io',
  version: 'v1',
  lists: postgresObjectLists,
  detectedBy: ['clusters'],
  pods: 'cnpg.io/cluster',
  judge: assessPostgres,
};
