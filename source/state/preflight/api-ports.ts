import { defaultApiServerPort } from '../../talosctl/run-client.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { ReadTabsOptions } from '../tabs/read-tabs.ts';

/** Returns each control plane's local API server port by address. Nodes with an unreadable configuration are omitted. */
export async function readApiServerPorts(
  addresses: readonly string[],
  { client, readFromNodes }: Pick<ReadTabsOptions, 'client' | 'readFromNodes'>,
  limits: ApiCallLimits,
): Promise<ReadonlyMap<string, number>> {
  const { values } = await readFromNodes(addresses, (nodes, via) => client.read('configuration', nodes, via), limits);
  return new Map([...values].map(([address, { apiServerPort }]) => [address, apiServerPort ?? defaultApiServerPort]));
}
