import { formatNameList } from '../../base/count-text.ts';
import type { DatabasePrimary, DataCopy, NodeHazard, StorageState } from '../types.ts';
import { liftFenceRemedy, listDatabaseDamages, listFencedNames } from './postgres-damages.ts';
import {
  buildPostgresDatabases,
  type PostgresDatabase,
  type PostgresInstance,
  type PostgresObjects,
  postgresObjectLists,
} from './postgres-objects.ts';
import { assessReplication, buildStatusRequest, type Replication } from './postgres-replication.ts';
import type { CoreObjects, ResponsesByPod, StorageSystem } from './system.ts';

type AssessedDatabase = PostgresDatabase & { readonly replication: Replication };

/** A replica that does not stream has old data, so it is no substitute for the primary. */
const listGoodInstances = ({ instances, replication }: AssessedDatabase): readonly PostgresInstance[] =>
  instances.filter(({ name, isReady }) => isReady && !replication.stalled.some((replica) => replica.name === name));

type DrainBlocker = readonly [kind: string, why: string, remedy: string];

const disableBudgetsRemedy = 'set spec.enablePDB to false';
const moveInstanceRemedy = `move an instance to another node, or ${disableBudgetsRemedy}`;

/** A deleted primary begins with PostgreSQL's smart shutdown (instance_manager.md in CloudNativePG). */
const describeShutdown = ({ smartShutdownSeconds }: PostgresDatabase): string =>
  `refuses new clients at once, and waits up to ${smartShutdownSeconds} s for those that are connected`;

function findFenceBlocker(database: PostgresDatabase): DrainBlocker | null {
  const names = listFencedNames(database);
  return names.length === 0 ? null : ['fenced', `has a fence on ${formatNameList(names)}`, liftFenceRemedy];
}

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
    return [
      'one-instance',
      'has only one instance',
      `add a second instance, ${disableBudgetsRemedy}, or override this: the drain then stops it gracefully. It ${describeShutdown(database)}`,
    ];
  if (database.isPaused) {
    return ['paused', 'is not being reconciled', 'remove its annotation cnpg.io/reconciliationLoop'];
  }
  const fence = findFenceBlocker(database);
  if (fence) return fence;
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
  const [other] = replicas.flatMap((replica) => replica.node ?? []);
  if (other !== undefined && replicas.every((replica) => replica.node !== node && cordoned.has(replica.node ?? ''))) {
    return ['cordoned', 'has all its replicas on cordoned nodes', `uncordon ${other}`];
  }
  return null;
}

/** The budget allows one replica to be evicted, but a replica with a local volume cannot start elsewhere. */
function findReplicaBlocker(database: PostgresDatabase, node: string): DrainBlocker | null {
  const { instances, primary, recreatesInstances, wanted } = database;
  const replicas = instances.filter(({ name }) => name !== primary);
  const staying = replicas.filter((replica) => replica.isReady && replica.node !== node);
  // A fenced replica is the one that the budget can spare.
  const isBudgetSpent = staying.length < wanted - 2 && replicas.some(({ isFenced }) => isFenced);
  if (isBudgetSpent && replicas.some((replica) => replica.node === node)) return findFenceBlocker(database);
  const tied = replicas.filter(({ dataNode }) => dataNode === node);
  if (tied.length < 2 || recreatesInstances) return null;
  return ['same-node', `has ${tied.length} replicas on local volumes of this node`, moveInstanceRemedy];
}

function findDrainHazard(database: PostgresDatabase, node: string, cordoned: ReadonlySet<string>): NodeHazard | null {
  const { id, instances, primary, guardsPrimary, guardsReplicas } = database;
  const hasPrimary = guardsPrimary && instances.some((instance) => instance.name === primary && instance.node === node);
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
    ...(kind === 'one-instance' && {
      stoppablePod: `${database.namespace}/${primary}`,
      stopNote: describeShutdown(database),
    }),
  };
}

function findOutageHazard(database: AssessedDatabase, node: string): NodeHazard | null {
  const { id, instances, wanted, replication } = database;
  const ready = listGoodInstances(database);
  if (ready.length === 0 || ready.some((instance) => instance.node !== node)) return null;
  const about = { subject: id, node, when: 'down', budget: null } as const;
  if (instances.filter((instance) => instance.node === node).length >= wanted) {
    const message = `the database ${id} stops with ${node}: it has no instance on another node`;
    return { ...about, key: `postgres/single/${id}/${node}`, status: 'warning', message, remedy: null };
  }
  const hasStalled = replication.stalled.length > 0;
  const message = `${node} runs the only ${hasStalled ? 'up-to-date' : 'ready'} instance of the database ${id}`;
  const remedy = `wait until an instance on another node ${hasStalled ? 'streams' : 'is ready'}`;
  return { ...about, key: `postgres/last-instance/${id}/${node}`, status: 'blocked', message, remedy };
}

function findDatabaseHazards(database: AssessedDatabase, cordoned: ReadonlySet<string>): readonly NodeHazard[] {
  if (database.isHibernated) return [];
  const nodes = new Set(database.instances.flatMap(({ node }) => node ?? []));
  return [...nodes].flatMap((node) =>
    [findDrainHazard(database, node, cordoned), findOutageHazard(database, node)].filter((hazard) => hazard !== null),
  );
}

function listDataCopies(database: AssessedDatabase): readonly DataCopy[] {
  const { id, instances, isHibernated } = database;
  return [...new Set(instances.flatMap(({ dataNode }) => dataNode ?? []))].map((node) => ({
    node,
    subject: id,
    elsewhere: isHibernated
      ? null
      : listGoodInstances(database).filter((instance) => instance.dataNode !== node).length,
  }));
}

function describePrimary(database: PostgresDatabase, cordoned: ReadonlySet<string>): DatabasePrimary {
  const { id, instances, primary, hasPrimary, isPaused } = database;
  const own = instances.find(({ name }) => name === primary);
  const node = own?.node ?? null;
  const state = { subject: id, node, isServing: hasPrimary };
  const hasSuccessor = instances.some((instance) => instance.isReady && instance.node !== node);
  if (node === null || !hasSuccessor || isPaused || own?.isFenced) return { ...state, leavesBy: null };
  return {
    ...state,
    leavesBy: findPrimaryBlocker(database, node, cordoned) ? 'failover' : 'switchover',
    ...(instances.some((instance) => instance !== own && instance.node === node) && { isBesideReplica: true }),
  };
}

/** An evicted primary waits for its clients to leave. One with a budget is a replica by the time it is evicted. */
const listQuickPods = ({ namespace, instances, primary, guardsPrimary }: PostgresDatabase): readonly string[] =>
  instances.filter(({ name }) => guardsPrimary || name !== primary).map(({ name }) => `${namespace}/${name}`);

function assessPostgres(objects: PostgresObjects, core: CoreObjects, responses: ResponsesByPod): Partial<StorageState> {
  const databases = buildPostgresDatabases(objects, core).map((database) => ({
    ...database,
    replication: assessReplication(database, responses.get(`${database.namespace}/${database.primary}`)),
  }));
  const cordoned = new Set(core.nodes.filter((node) => node.cordoned).map(({ name }) => name));
  const nodeByPod = new Map(core.pods.map(({ namespace, name, node }) => [`${namespace}/${name}`, node]));
  return {
    damages: databases.flatMap((database) => listDatabaseDamages(database, database.replication)),
    hazards: databases.flatMap((database) => findDatabaseHazards(database, cordoned)),
    copies: databases.flatMap(listDataCopies),
    liftedBudgets: databases.filter(({ guardsPrimary }) => guardsPrimary).map(({ id }) => `${id}-primary`),
    healingBudgets: databases.filter(({ guardsReplicas }) => guardsReplicas).map(({ id }) => id),
    primaries: databases
      .filter(({ isHibernated }) => !isHibernated)
      .map((database) => describePrimary(database, cordoned)),
    quickPods: databases.flatMap(listQuickPods),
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
  listPodRequests: (objects, core) =>
    buildPostgresDatabases(objects, core).flatMap((database) => buildStatusRequest(database) ?? []),
  judge: assessPostgres,
};
