import { hostOf, isAddress, type LinkAddress } from './address.ts';
import { nearness, rankAddresses } from './choose-address.ts';
import { memberIdOf } from './etcd.ts';
import { addressHints } from './inventory.ts';
import { kubernetesNameOf, type Lists } from './kubernetes-nodes.ts';
import { identityOf } from './machine.ts';
import type { NodeRecord } from './node.ts';

export interface OtherAddresses {
  /** Addresses that the cluster lists for it and for no other machine, except the one in use; best first. */
  readonly addresses: readonly string[];
  /** True if the address in use may not belong to the machine: a virtual IP, or an old address. */
  readonly isDoubtful: boolean;
  /** True if it is a virtual IP, which moves to another machine. */
  readonly isVirtual: boolean;
  /**
   * As far as the cluster's lists say, an address that belongs to this machine alone; the one in use if they say
   * nothing. null: others have it, too. Only the machine itself is sure (`keptAddresses`).
   */
  readonly own: string | null;
}

/** Links with addresses of a single machine: tunnels, and what Talos calls the addresses that a cloud gives to a machine. */
const ofOneMachine = /^(external$|tailscale|wg|tun|kubespan)/;

/** Every machine has 127.0.0.1. Azure also tells each machine the address of the load balancer before it. */
const isOfMany = (link: string, platform: string | null): boolean =>
  link === 'lo' || (link === 'external' && platform === 'azure');

/**
 * The addresses that a machine keeps whatever happens to the others, as it says itself: the given one, if it is among
 * them, otherwise those of its kubelet.
 *
 * A virtual IP has no network of its own (192.168.1.100/32), nor have the addresses of some clouds. Talos never gives
 * the kubelet a virtual IP.
 *
 * @param host - where it responds now
 * @param listed - `get addresses`
 * @param ofKubelet - `get nodeips`
 * @param platform - as the machine calls it; null if unknown
 */
export function keptAddresses(
  host: string,
  listed: readonly Pick<LinkAddress, 'address' | 'link'>[],
  ofKubelet: readonly string[],
  platform: string | null = null,
): readonly string[] {
  const hasNetwork = (one: string): boolean => !one.endsWith(one.includes(':') ? '/128' : '/32');
  const isKept = listed.some(
    ({ address, link }) =>
      hostOf(address) === host && !isOfMany(link, platform) && (hasNetwork(address) || ofOneMachine.test(link)),
  );
  const hosts = ofKubelet.map(hostOf);
  return isKept || hosts.includes(host) ? [host] : hosts;
}

/** Finds the hosts under a key; none for null. */
function hostsBy<T>(
  all: readonly T[] | null | undefined,
  keyOf: (one: T) => string,
  addressesOf: (one: T) => readonly string[],
): (key: string | null) => readonly string[] {
  const hosts = new Map<string, string[]>();
  for (const one of all ?? []) {
    const known = hosts.get(keyOf(one)) ?? [];
    known.push(...addressesOf(one).map(hostOf));
    hosts.set(keyOf(one), known);
  }
  return (key) => (key === null ? undefined : hosts.get(key)) ?? [];
}

/** Finds them by the machine's node id, etcd member id and Kubernetes name. One book serves many machines. */
export function addressBook(nodes: readonly NodeRecord[], lists: Lists): (node: NodeRecord) => OtherAddresses {
  const hints = addressHints(nodes, lists);
  const used = new Map(nodes.map((node) => [hostOf(node.address), identityOf(node)]));
  const discovered = hostsBy(
    lists.members,
    ({ nodeId }) => nodeId,
    ({ addresses }) => addresses,
  );
  const inEtcd = hostsBy(
    lists.etcdMembers,
    ({ id }) => id,
    ({ hosts, clientHosts }) => [...hosts, ...clientHosts],
  );
  const inKubernetes = hostsBy(
    lists.kubernetes,
    ({ name }) => name,
    ({ addresses }) => addresses,
  );

  return (node) => {
    const host = hostOf(node.address);
    const identity = identityOf(node);
    const listed = discovered(identity);
    const peers = inEtcd(memberIdOf(node, lists.etcdMembers));
    const known = [...peers, ...listed];
    // etcd keeps the address that a machine had when etcd began there.
    const current = peers.filter((peer) => listed.length === 0 || listed.includes(peer));
    // Talos never announces a virtual IP as the address of an etcd member.
    const isVirtual = (one: string): boolean =>
      hints.shared.has(one) || (!peers.includes(one) && current.some((peer) => nearness(peer, one) === 2));
    const isElsewhere = known.length > 0 && !known.includes(host);
    const isDoubtful = isAddress(host) && (isVirtual(host) || isElsewhere);
    const others = rankAddresses(
      [...new Set([...known, ...inKubernetes(kubernetesNameOf(node))])].filter(
        (one) => isAddress(one) && one !== host && !hints.shared.has(one),
      ),
      hints,
    );
    const isAnothers = (one: string): boolean => identity !== null && (used.get(one) ?? identity) !== identity;
    const alone = others.filter((one) => !isVirtual(one) && !isAnothers(one));
    const isCertain = isAddress(host) && !isDoubtful;
    return {
      addresses: others.filter((one) => !used.has(one)),
      isDoubtful,
      isVirtual: isAddress(host) && isVirtual(host),
      own: isCertain ? node.address : (alone[0] ?? (isDoubtful ? null : node.address)),
    };
  };
}
