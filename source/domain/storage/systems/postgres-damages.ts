import { lookWithKubectl } from '../../advice/steps.ts';
import { formatNameList } from '../../base/count-text.ts';
import { withDetails } from '../../base/sentence.ts';
import type { DataDamage } from '../types.ts';
import type { PostgresDatabase } from './postgres-objects.ts';
import type { Replication } from './postgres-replication.ts';

const healthyPhase = 'Cluster in healthy state';
const switchoverPhase = 'Switchover in progress';
const failoverPhase = 'Failing over';
/**
 * In these phases all instances run, and an update waits for its turn or for a user (`primaryUpdateStrategy:
 * supervised`).
 */
const pendingUpdatePhases = ['Waiting for user action', 'Cluster upgrade delayed'];

export const liftFenceRemedy = 'remove its annotation cnpg.io/fencedInstances: a fence does not end by itself';

function buildDamage(
  { id, namespace, name }: PostgresDatabase,
  kind: string,
  severity: DataDamage['severity'],
  problem: string,
  details?: string,
): DataDamage {
  const { short, text } = withDetails(`the database ${id} ${problem}`, details);
  return {
    key: `postgres/${kind}/${id}`,
    subject: id,
    severity,
    ...(severity === 'unavailable' && { servedBy: `Cluster ${id}` }),
    message: text,
    short,
    details,
    remedy: `check the status of the Cluster ${namespace}/${name}`,
    look: lookWithKubectl('describe', 'clusters.postgresql.cnpg.io', name, '-n', namespace),
  };
}

export const listFencedNames = ({ instances }: PostgresDatabase): readonly string[] =>
  instances.filter(({ isFenced }) => isFenced).map(({ name }) => name);

function findPrimaryDamage(database: PostgresDatabase): DataDamage | null {
  const { instances, phase, primary, nextPrimary, hasPrimary, ready } = database;
  const own = instances.find(({ name }) => name === primary);
  // A database that has never had a primary has no data yet, so it does not count as unavailable.
  if (primary === '' || own?.isFenced) return null;
  if (ready === 0) return buildDamage(database, 'down', 'unavailable', 'has no ready instance');
  if (hasPrimary) return null;
  // A drain causes a switchover, so that must not count as an outage which stops the drain.
  if (phase === switchoverPhase || (own?.isReady && phase !== failoverPhase)) {
    return buildDamage(database, 'switchover', 'degraded', 'is switching to another primary');
  }
  // Until the operator has chosen an instance, its target is "pending".
  const isChosen =
    phase === failoverPhase && instances.some((instance) => instance.name === nextPrimary && instance.isReady);
  const reason = isChosen ? `it is failing over to ${nextPrimary}` : `${primary} is not ready`;
  return buildDamage(database, 'no-primary', 'unavailable', 'has no primary', reason);
}

function findInstanceDamage(database: PostgresDatabase): DataDamage | null {
  const { wanted, ready, phase } = database;
  const fenced = listFencedNames(database).length;
  const missing = wanted - fenced - ready;
  if (missing > 0) {
    const damage = buildDamage(database, 'degraded', 'degraded', `has ${ready} of ${wanted} instances ready`);
    return { ...damage, extent: missing };
  }
  if (fenced > 0 || phase === healthyPhase) return null;
  const problem = `reports "${phase || 'no phase'}"`;
  return pendingUpdatePhases.includes(phase)
    ? buildDamage(database, 'resting', 'notice', problem)
    : buildDamage(database, 'phase', 'degraded', problem);
}

function findFenceDamage(database: PostgresDatabase): DataDamage | null {
  const names = listFencedNames(database);
  if (names.length === 0) return null;
  const effect = names.includes(database.primary) ? 'has no primary' : 'lacks a replica';
  const details = `${formatNameList(names)} ${names.length === 1 ? 'is' : 'are'} fenced`;
  return { ...buildDamage(database, 'fenced', 'notice', effect, details), remedy: liftFenceRemedy, needsUser: true };
}

function findReplicationDamage(database: PostgresDatabase, { stalled, problem }: Replication): DataDamage | null {
  const { id, namespace } = database;
  if (problem !== null) {
    const { short, text, details } = withDetails(`the replication of the database ${id} is unchecked`, problem);
    return {
      ...buildDamage(database, 'unchecked', 'notice', ''),
      message: text,
      short,
      details,
      remedy: 'check that its replicas stream, e.g. with the cnpg plugin of kubectl',
      isUnchecked: true,
    };
  }
  const [first] = stalled;
  if (!first) return null;
  const names = formatNameList(stalled.map(({ name }) => name));
  const details = `${names} ${stalled.length === 1 ? 'is Ready but does' : 'are Ready but do'} not stream`;
  const damage = {
    ...buildDamage(database, 'not-streaming', 'degraded', 'lacks a replica', details),
    extent: stalled.length,
  };
  const lost = stalled.find(({ hasLostWal }) => hasLostWal);
  if (!lost)
    return {
      ...damage,
      remedy: `check the log of ${first.name}`,
      look: lookWithKubectl('logs', first.name, '-n', namespace),
    };
  return {
    ...damage,
    remedy: `unless ${lost.name} catches up from a WAL archive, delete its volume claims and its pod: the primary has dropped the WAL that it needs`,
    needsUser: true,
  };
}

export function listDatabaseDamages(database: PostgresDatabase, replication: Replication): readonly DataDamage[] {
  if (database.isHibernated) return [];
  const outage = findPrimaryDamage(database) ?? findInstanceDamage(database);
  const streaming = findReplicationDamage(database, replication);
  // These two can hide a replica that does not stream.
  const dormantKey = `postgres/not-streaming/${database.id}`;
  return [
    outage && { ...outage, dormantKey },
    findFenceDamage(database),
    streaming?.isUnchecked ? { ...streaming, dormantKey } : streaming,
  ].filter((damage) => damage !== null);
}
