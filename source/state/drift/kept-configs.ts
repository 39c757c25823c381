import type { ActiveAndDiskConfigs } from '../../domain/drift/node-drift.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { Reading } from '../../talosctl/reading.ts';
import type { FailoverChannel } from '../feed/feed.ts';

type ConfigReading = Pick<Reading<ActiveAndDiskConfigs>, 'values' | 'errors' | 'endpointFailure'>;

export type NodeConfigReader = (addresses: readonly string[], signal: AbortSignal) => Promise<ConfigReading>;

export const createNodeConfigReader =
  (
    channel: Pick<FailoverChannel, 'readFromNodes'>,
    client: Pick<TalosClient, 'readConfigurations'>,
  ): NodeConfigReader =>
  (addresses, signal) =>
    channel.readFromNodes(addresses, client.readConfigurations, { signal });

/** Reads each node only once. A failure is kept too, because a struggling node needs fewer calls, not more. */
export function keepNodeConfigs(read: NodeConfigReader): NodeConfigReader {
  const kept = new Map<string, Promise<ConfigReading>>();
  return async (addresses, signal) => {
    const missing = addresses.filter((address) => !kept.has(address));
    if (missing.length > 0) {
      const reading = read(missing, signal);
      for (const address of missing) kept.set(address, reading);
    }
    const readings = await Promise.all(new Set(addresses.flatMap((address) => kept.get(address) ?? [])));
    const isRequested = ([address]: readonly [string, unknown]): boolean => addresses.includes(address);
    return {
      values: new Map(readings.flatMap(({ values }) => [...values].filter(isRequested))),
      errors: new Map(readings.flatMap(({ errors }) => [...errors].filter(isRequested))),
      endpointFailure: readings.find((reading) => reading.endpointFailure)?.endpointFailure ?? null,
    };
  };
}
