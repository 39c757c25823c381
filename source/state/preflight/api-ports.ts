import type { Client } from '../../talosctl/client.ts';
import type { Channel } from '../channel.ts';

export const defaultApiPort = 6443;

/** The local port of each control plane's API server, by address. Nodes whose configuration cannot be read are left out. */
export async function readApiPorts(
  addresses: readonly string[],
  { client, askAll }: { readonly client: Pick<Client, 'readSurvey'>; readonly askAll: Channel['askAll'] },
  limits: { readonly signal: AbortSignal; readonly timeoutMs: number },
): Promise<ReadonlyMap<string, number>> {
  const { values } = await askAll(addresses, (asked, via) => client.readSurvey('configuration', asked, via), limits);
  return new Map([...values].map(([address, { apiServerPort }]) => [address, apiServerPort ?? defaultApiPort]));
}
