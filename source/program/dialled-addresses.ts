import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { toCanonicalHost } from '../domain/base/address.ts';
import { joinHostPort, toDialAddress } from '../jump/forwarder.ts';

type AddressLookup = (name: string) => Promise<readonly { readonly address: string }[]>;

const lookupTimeoutMs = 2000;

const lookUpAddresses: AddressLookup = (name) =>
  Promise.race([lookup(name, { all: true }), setTimeout(lookupTimeoutMs, [], { ref: false })]);

/**
 * Lists what talosctl compares with NO_PROXY. Given one endpoint, it resolves the name first (`getTarget` in Talos'
 * pkg/machinery/client/connection.go), so only an IP address or a network matches. An unknown name is returned as it is.
 */
export async function listDialledAddresses(endpoint: string, lookUp = lookUpAddresses): Promise<readonly string[]> {
  const host = toCanonicalHost(endpoint);
  const dialAddress = toDialAddress(endpoint);
  const found = isIP(host) ? [] : await lookUp(host).catch(() => []);
  const port = Number(dialAddress.split(':').at(-1));
  return found.length === 0 ? [dialAddress] : found.map(({ address }) => joinHostPort(address, port));
}
