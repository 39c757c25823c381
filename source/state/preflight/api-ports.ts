import type { TalosClient } from '../../talosctl/client.ts';
import { defaultApiServerPort } from '../../talosctl/survey-client.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { FailoverChannel } from '../feed/feed.ts';

/** Returns each control plane's local API server port by address. Nodes with an unreadable configuration are omitted. */
export async function readApiServerPorts(
  addresses: readonly string[],
  {
    client,
    readFromNodes,
  }: { readonly client: Pick<TalosClient, 'read'>; readonly readFromNodes: FailoverChannel['readFromNodes'] },
  limits: ApiCallLimits,
): Promise<ReadonlyMap<string, number>> {
  const { values } = await readFromNodes(addresses, (nodes, via) => client.read('configuration', nodes, via), limits);
  return new Map([...values].map(([address, { apiServerPort }]) => [address, apiServerPort ?? defaultApiServerPort]));
}
