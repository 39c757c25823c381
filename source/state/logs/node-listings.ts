import type { ReadingName, ReadingValues } from '../../domain/base/freshness.ts';
import { podLogsFolder } from '../../domain/logs/saved-files.ts';
import type { ContainerListings } from '../../domain/logs/selection-matches.ts';
import { isSafeLogName } from '../../domain/logs/source.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ReadingRequest } from '../../talosctl/readings/table.ts';
import type { FailoverChannel } from '../feed/feed.ts';

/** Lists many nodes with one call. A node that could not be read is absent from the result. */
export interface NodeLister {
  listContainers(addresses: readonly string[], signal: AbortSignal): Promise<ContainerListings>;
  /** Returns the names in a folder. Any role may list one. */
  listFolder(
    addresses: readonly string[],
    path: string,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, readonly string[]>>;
}

const maxNodesPerListing = 50;

export function splitIntoListings(addresses: readonly string[]): readonly (readonly string[])[] {
  return [...Map.groupBy(addresses, (_, index) => Math.floor(index / maxNodesPerListing)).values()];
}

export function createNodeLister(channel: Pick<FailoverChannel, 'readFromNodes'>, client: TalosClient): NodeLister {
  async function read<K extends ReadingName>(
    request: K | ReadingRequest<K>,
    addresses: readonly string[],
    signal: AbortSignal,
  ) {
    const entries: [string, ReadingValues[K]][] = [];
    for (const batch of splitIntoListings(addresses)) {
      if (signal.aborted) break;
      const { values } = await channel.readFromNodes(batch, (nodes, via) => client.read(request, nodes, via), {
        signal,
      });
      entries.push(...values);
    }
    return entries;
  }

  return {
    listContainers: async (addresses, signal) => new Map(await read('containers', addresses, signal)),
    async listFolder(addresses, path, signal) {
      const folders = await read({ reading: 'list', args: [path] }, addresses, signal);
      return new Map(
        folders.map(([address, { entries }]) => [address, entries.map(({ name }) => name).filter(isSafeLogName)]),
      );
    },
  };
}

/** Turns the kubelet's "NAMESPACE_POD_UID" into "NAMESPACE/POD". */
export const getPodOfFolder = (folder: string): string => folder.split('_', 2).join('/');

/** Returns IDs without a hash, by which Talos reads the logs of a pod that it no longer lists. */
export async function listFolderContainers(
  lister: NodeLister,
  address: string,
  folder: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const names = (await lister.listFolder([address], `${podLogsFolder}/${folder}`, signal)).get(address) ?? [];
  return names.map((name) => `${getPodOfFolder(folder)}:${name}`);
}
