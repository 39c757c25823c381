import { hostOf, isAddress } from './address.ts';
import type { Lists, Member } from './kubernetes-nodes.ts';
import { type NodeRecord, roleOfNode } from './node.ts';
import type { OtherAddresses } from './other-addresses.ts';

const loopback = /^(127\.|::1$)/;

/**
 * True for an endpoint address that belongs to no node: a virtual IP, which moves between nodes and is briefly gone
 * when its node goes down, or a load balancer (Talos documentation, "Virtual (shared) IP": "don't use the VIP as the
 * endpoint in the talosconfig"). Excluded are loopback addresses (the user's own tunnel) and host names (unknown).
 *
 * @param members - the cluster's own list of machines, of which `nodes` may be a part. Call this only if the list was
 * read
 */
export function isForeignEndpoint(endpoint: string, nodes: readonly NodeRecord[], members: readonly Member[]): boolean {
  const host = hostOf(endpoint);
  if (!isAddress(host) || loopback.test(host)) return false;
  const isListed = members.some(({ addresses }) => addresses.some((address) => hostOf(address) === host));
  return (
    !isListed && !nodes.some(({ address, announced }) => hostOf(address) === host || announced.addresses.includes(host))
  );
}

/** One that does not respond costs a few seconds. */
const mostInstead = 2;

/**
 * Control planes to send a command through instead of an endpoint that no single machine has: a virtual IP moves in the
 * middle of the command. Empty if the endpoint is one machine's own, or a tunnel or a name, which is the user's choice.
 */
export function endpointsInstead(
  endpoint: string,
  target: string,
  {
    nodes,
    lists,
    addressesOf,
  }: {
    readonly nodes: readonly NodeRecord[];
    readonly lists: Lists;
    readonly addressesOf: (node: NodeRecord) => OtherAddresses;
  },
): readonly string[] {
  const host = hostOf(endpoint);
  if (!isAddress(host) || loopback.test(host) || !lists.etcdMembers) return [];
  const isMember = lists.etcdMembers.some(({ hosts }) => hosts.some((one) => hostOf(one) === host));
  if (isMember) return [];
  const able = nodes.filter((node) => node.contact.state === 'answering' && roleOfNode(node) === 'controlplane');
  const isOfNode = nodes.some((node) => hostOf(node.address) === host && !addressesOf(node).isVirtual);
  if (isOfNode) return [];
  return [...new Set(able.flatMap((node) => addressesOf(node).own ?? []))]
    .filter((one) => isAddress(hostOf(one)) && one !== target)
    .slice(0, mostInstead);
}
