import { inferPendingKind, type NodeConfigurations, type PendingConfigKind } from '../../domain/drift/node-drift.ts';
import type { ConfigReplacement, RunNodeObservation } from '../../domain/run/types.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { computeConfigDigest } from '../../talosctl/parse/configuration-digest.ts';
import type { Channel } from '../channel.ts';
import type { Kept, NotReady } from './from-folder.ts';

export interface ReadNodesOptions {
  readonly client: Pick<TalosClient, 'readConfigurations'>;
  readonly channel: Pick<Channel, 'readFromNodes'>;
}

/** Returns each node's configuration by address, or the reason why it cannot be read. */
export async function readKept(
  { client, channel }: ReadNodesOptions,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Kept | NotReady>> {
  const reading = await channel.readFromNodes(addresses, client.readConfigurations, { signal });
  const entries = addresses.map((address): readonly [string, Kept | NotReady] => {
    const there = reading.values.get(address);
    const kept = there?.disk?.text ?? there?.active?.text;
    if (there && kept !== undefined) return [address, { ...there, kept }];
    const failure = reading.errors.get(address) ?? reading.endpointFailure;
    const reason = `its configuration cannot be read: ${failure?.message ?? 'no response'}`;
    return [address, { kind: 'blocked', reason, remedy: failure?.hint ?? null, isUnread: true }];
  });
  return new Map(entries);
}

/** `replacement` holds the digests as a journal recorded them. */
export function getConfigDigests(
  { active, disk }: NodeConfigurations,
  replacement?: ConfigReplacement,
): NonNullable<RunNodeObservation['configuration']> {
  const known = replacement && [replacement.from, replacement.to];
  const [used, kept] = [active, disk].map((one) => (one?.documents ? computeConfigDigest(one.documents, known) : null));
  return { active: used ?? null, disk: kept ?? null };
}

/** Detects a trial or staged configuration. Unlike the differences page, this compares every value. */
export function pendingOn(there: NodeConfigurations): PendingConfigKind | null {
  const { active, disk } = getConfigDigests(there);
  if (disk === null || active === null || active === disk) return null;
  return inferPendingKind(there);
}

/** Returns a blocker if applying now would end another trial or drop a staged configuration, or else null. */
export function findPendingConfigBlocker(there: NodeConfigurations): NotReady | null {
  const pending = pendingOn(there);
  if (pending === null) return null;
  const [reason, remedy] =
    pending === 'trial'
      ? ['another configuration is on trial', 'wait until it reverts, or reboot the node if it does not']
      : ['a staged configuration would be lost', 'reboot the node first'];
  return { kind: 'blocked', reason, remedy };
}
