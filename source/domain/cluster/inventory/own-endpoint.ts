import { isIpAddress, toCanonicalHost } from '../../base/address.ts';
import { getNodeRole, type NodeRecord } from '../nodes/node.ts';
import type { DiscoveryMember, MembershipLists } from './kubernetes-nodes.ts';
import type { AlternateAddresses } from './other-addresses.ts';

const loopbackPattern = /^(127\.|::1$)/;

/**
 * Detects an endpoint that is a load balancer or a virtual IP, which is briefly gone when its node goes down (Talos
 * docs, "Virtual (shared) IP": "don't use the VIP as the endpoint in the talosconfig"). Loopback addresses (the user's
 * own tunnel) and host names (unknown) do not count.
 * @param members - the cluster's own list of machines, which must have been read. `nodes` may be a subset.
 */
export function isNonNodeEndpoint(
  endpoint: string,
  nodes: readonly NodeRecord[],
  members: readonly DiscoveryMember[],
): boolean {
  const host = toCanonicalHost(endpoint);
  if (!isIpAddress(host) || loopbackPattern.test(host)) return false;
  const isListed = members.some(({ addresses }) => addresses.some((address) => toCanonicalHost(address) === host));
  return (
    !isListed &&
    !nodes.some(({ address, announced }) => toCanonicalHost(address) === host || announced.addresses.includes(host))
  );
}

/** The number is limited because each endpoint that does not respond costs a few seconds. */
const maxFallbackEndpoints = 2;

/**
 * Returns control planes to use instead of a shared endpoint, because a virtual IP can move during a command. The list
 * is empty if the endpoint belongs to one machine, or is a tunnel or host name that the user chose.
 */
export function findFallbackEndpoints(
  endpoint: string,
  target: string,
  {
    nodes,
    lists,
    addressesOf,
  }: {
    readonly nodes: readonly NodeRecord[];
    readonly lists: MembershipLists;
    readonly addressesOf: (node: NodeRecord) => AlternateAddresses;
  },
): readonly string[] {
  const host = toCanonicalHost(endpoint);
  if (!isIpAddress(host) || loopbackPattern.test(host) || !lists.etcdMembers) return [];
  const isMember = lists.etcdMembers.some(({ hosts }) =>
    hosts.some((candidate) => toCanonicalHost(candidate) === host),
  );
  if (isMember) return [];
  const responding = nodes.filter((node) => node.contact.state === 'answering' && getNodeRole(node) === 'controlplane');
  const isNodeAddress = nodes.some((node) => toCanonicalHost(node.address) === host && !addressesOf(node).isVirtual);
  if (isNodeAddress) return [];
  return [...new Set(responding.flatMap((node) => addressesOf(node).own ?? []))]
    .filter((host) => isIpAddress(toCanonicalHost(host)) && host !== target)
    .slice(0, maxFallbackEndpoints);
}
