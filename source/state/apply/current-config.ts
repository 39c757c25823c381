import { type ActiveAndDiskConfigs, inferPendingKind, type PendingConfigKind } from '../../domain/drift/node-drift.ts';
import type { ConfigReplacement, NodeObservation } from '../../domain/run/types.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { computeConfigDigest } from '../../talosctl/parse/configuration-digest.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import type { CurrentNodeConfig, UnreadyStatus } from './from-folder.ts';

export interface ConfigReadOptions {
  readonly client: Pick<TalosClient, 'readConfigurations'>;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
}

/** Returns each node's configuration by address, or the reason why it cannot be read. */
export async function readCurrentConfigs(
  { client, channel }: ConfigReadOptions,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, CurrentNodeConfig | UnreadyStatus>> {
  const reading = await channel.readFromNodes(addresses, client.readConfigurations, { signal });
  const entries = addresses.map((address): readonly [string, CurrentNodeConfig | UnreadyStatus] => {
    const configs = reading.values.get(address);
    const kept = configs?.disk?.text ?? configs?.active?.text;
    if (configs && kept !== undefined) return [address, { ...configs, kept }];
    const failure = reading.errors.get(address) ?? reading.endpointFailure;
    const reason = `its configuration cannot be read: ${failure?.message ?? 'no response'}`;
    return [
      address,
      {
        kind: 'blocked',
        reason,
        remedy: failure?.hint ?? null,
        isUnread: true,
        ...(failure?.kind === 'permission' && { isForbidden: true }),
      },
    ];
  });
  return new Map(entries);
}

/** Computes the digests of the active and saved configurations. `replacement` holds digests from a run's journal. */
export function getConfigDigests(
  { active, disk }: ActiveAndDiskConfigs,
  replacement?: ConfigReplacement,
): NonNullable<NodeObservation['configuration']> {
  const known = replacement && [replacement.from, replacement.to];
  const [used, kept] = [active, disk].map((configuration) =>
    configuration?.documents ? computeConfigDigest(configuration.documents, known) : null,
  );
  return { active: used ?? null, disk: kept ?? null };
}

/** Detects a configuration that is on trial or staged. Every value is compared, unlike on the differences page. */
export function findPendingConfig(configs: ActiveAndDiskConfigs): PendingConfigKind | null {
  const { active, disk } = getConfigDigests(configs);
  if (disk === null || active === null || active === disk) return null;
  return inferPendingKind(configs);
}

/** Returns a blocker if applying now would end another trial or drop a staged configuration, or else null. */
export function findPendingConfigBlocker(configs: ActiveAndDiskConfigs): UnreadyStatus | null {
  const pending = findPendingConfig(configs);
  if (pending === null) return null;
  const [reason, remedy] =
    pending === 'trial'
      ? ['another configuration is on trial', 'wait until it reverts, or reboot the node if it does not']
      : ['a staged configuration would be lost', 'reboot the node first'];
  return { kind: 'blocked', reason, remedy };
}
