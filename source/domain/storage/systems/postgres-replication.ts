import type { PodRequest, PodResponse } from '../../kubernetes/pod-request.ts';
import { ObjectField, ObjectShapeError } from './field.ts';
import type { PostgresDatabase, PostgresInstance } from './postgres-objects.ts';

// A replica is Ready as soon as it accepts connections. Only its primary knows whether it also receives changes.

export interface Replication {
  /** These replicas are Ready, but do not stream from the primary. */
  readonly stalled: readonly { readonly name: string; readonly hasLostWal: boolean }[];
  /** Explains why it is unknown which replicas stream. */
  readonly problem: string | null;
}

const listReadyReplicas = ({ instances, primary }: PostgresDatabase): readonly PostgresInstance[] =>
  instances.filter(({ name, isReady, isFenced }) => name !== primary && isReady && !isFenced);

/** `kubectl cnpg status` sends the same request. Returns null if there is no primary to ask, or no replica to ask about. */
export function buildStatusRequest(database: PostgresDatabase): PodRequest | null {
  const { namespace, primary, hasPrimary, isHibernated } = database;
  if (!hasPrimary || isHibernated || listReadyReplicas(database).length === 0) return null;
  return { namespace, name: primary, scheme: 'https', port: 8000, path: '/pg/status' };
}

/** A slot's name is a prefix, then the instance's name with underscores. */
const isSlotOf = (slot: string, instance: string): boolean => slot.endsWith(instance.replaceAll(/[^a-z0-9]/g, '_'));

const unknownReplication = (problem: string): Replication => ({ stalled: [], problem });

/** The fields come from `PostgresqlStatus` in CloudNativePG. */
function parseStatus(database: PostgresDatabase, status: ObjectField): Replication {
  // The first instance of a replica cluster follows another database, and lists no replicas.
  if (!status.at('isPrimary').required().flag()) return unknownReplication(`${database.primary} is itself a replica`);
  // The instance then hides its errors, and sends what it has.
  if (status.at('mightBeUnavailable').flag()) return unknownReplication(`${database.primary} may be restarting`);
  const streaming = status
    .at('replicationInfo')
    .items()
    .filter((sender) => sender.at('state').text() === 'streaming')
    .map((sender) => sender.at('applicationName').text());
  const lostSlots = status
    .at('replicationSlotsInfo')
    .items()
    .filter((slot) => slot.at('walStatus').text() === 'lost')
    .map((slot) => slot.at('slotName').text());
  const stalled = listReadyReplicas(database)
    .filter(({ name }) => !streaming.includes(name))
    .map(({ name }) => ({ name, hasLostWal: lostSlots.some((slot) => isSlotOf(slot, name)) }));
  return { stalled, problem: null };
}

export function assessReplication(database: PostgresDatabase, response: PodResponse | undefined): Replication {
  if (buildStatusRequest(database) === null) return { stalled: [], problem: null };
  if (response === undefined) return unknownReplication(`${database.primary} was not asked`);
  if ('problem' in response) return unknownReplication(response.problem);
  try {
    return parseStatus(database, new ObjectField(JSON.parse(response.text)));
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof ObjectShapeError)) throw error;
    return unknownReplication(`talos-tui does not understand the status of ${database.primary}`);
  }
}
