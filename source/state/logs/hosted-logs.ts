import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import {
  createHostedContainerLogSource,
  createVirtualMachineLogSource,
  isSafeLogName,
  type LogSource,
} from '../../domain/logs/source.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import type { ClusterStore } from '../store.ts';

interface HostedLogOptions {
  readonly store: Pick<ClusterStore, 'getState'>;
  readonly feed: Pick<ClusterFeed, 'request'>;
  readonly client: Pick<TalosClient, 'readOne'>;
}

/** Lists the logs of what a node's Talos runs itself. If that cannot be read, the containers tab says why. */
export async function readHostedLogs(
  { store, feed, client }: HostedLogOptions,
  address: string,
): Promise<readonly LogSource[]> {
  const node = store.getState().nodes.byId[address];
  if (!node || !hasFeature('hostedStatuses', getTalosVersion(node))) return [];
  const [containers, machines] = await Promise.all([
    feed.request(address, client.readOne('hostedContainers')),
    feed.request(address, client.readOne('hostedMachines')),
  ]);
  const listNames = (found: readonly { readonly name: string }[] = []): readonly string[] =>
    found.map(({ name }) => name).filter(isSafeLogName);
  return [
    ...listNames(containers.values.get(address)).map((name) => createHostedContainerLogSource(address, name)),
    ...listNames(machines.values.get(address)).map((name) => createVirtualMachineLogSource(address, name)),
  ];
}
