import { isIpAddress, type LinkAddress, toCanonicalHost } from '../../base/address.ts';
import { findEtcdMemberId } from '../etcd/etcd.ts';
import { getNodeIdentity } from '../nodes/machine.ts';
import type { NodeRecord } from '../nodes/node.ts';
import { getAddressProximity, rankAddresses } from './choose-address.ts';
import { buildAddressHints } from './inventory.ts';
import { getKubernetesName, type MembershipLists } from './kubernetes-nodes.ts';

export interface AlternateAddresses {
  /** The addresses that the cluster lists for this machine alone, best first, without the one in use. */
  readonly addresses: readonly string[];
  /** Whether the address in use may not belong to the machine, because it is a virtual IP or an old address. */
  readonly isDoubtful: boolean;
  /** Whether the address in use is a virtual IP, which can move to another machine. */
  readonly isVirtual: boolean;
  /** The addresses that the machine announces only because it holds a virtual IP now. */
  readonly virtual: readonly string[];
  /**
   * An address that belongs to this machine alone according to the cluster's lists, by default the one in use. It is
   * null if there are only shared ones. Only the machine itself knows for sure (`findStableAddresses`).
   */
  readonly own: string | null;
}

/** These links belong to one machine: tunnels, and "external", Talos' name for addresses that a cloud assigns. */
const exclusiveLinkPattern = /^(external$|tailscale|wg|tun|kubespan)/;

/** Every machine has 127.0.0.1. Azure also gives each machine the address of its load balancer. */
const isSharedLink = (link: string, platform: string | null): boolean =>
  link === 'lo' || (link === 'external' && platform === 'azure');

/**
 * Returns the addresses that cannot move to another machine: `host` (where it responds now) if that is stable, or else
 * the kubelet's addresses, which are never a virtual IP. A /32 address such as 192.168.1.100/32 may be a virtual IP,
 * but some clouds assign such addresses too.
 * @param listed - the result of `get addresses`
 * @param kubeletAddresses - the result of `get nodeips`
 */
export function findStableAddresses(
  host: string,
  listed: readonly Pick<LinkAddress, 'address' | 'link'>[],
  kubeletAddresses: readonly string[],
  platform: string | null = null,
): readonly string[] {
  const hasNetwork = (otherAddress: string): boolean =>
    !otherAddress.endsWith(otherAddress.includes(':') ? '/128' : '/32');
  const isStable = listed.some(
    ({ address, link }) =>
      toCanonicalHost(address) === host &&
      !isSharedLink(link, platform) &&
      (hasNetwork(address) || exclusiveLinkPattern.test(link)),
  );
  const hosts = kubeletAddresses.map(toCanonicalHost);
  return isStable || hosts.includes(host) ? [host] : hosts;
}

/** The lookup returns no hosts for a null key. */
function createHostLookup<T>(
  all: readonly T[] | null | undefined,
  getKey: (item: T) => string,
  addressesOf: (item: T) => readonly string[],
): (key: string | null) => readonly string[] {
  const hosts = new Map<string, string[]>();
  for (const item of all ?? []) {
    const known = hosts.get(getKey(item)) ?? [];
    known.push(...addressesOf(item).map(toCanonicalHost));
    hosts.set(getKey(item), known);
  }
  return (key) => (key === null ? undefined : hosts.get(key)) ?? [];
}

/** Finds addresses by a machine's node ID, etcd member ID and Kubernetes name. One lookup serves many machines. */
export function createAddressLookup(
  nodes: readonly NodeRecord[],
  lists: MembershipLists,
): (node: NodeRecord) => AlternateAddresses {
  const hints = buildAddressHints(nodes, lists);
  const used = new Map(nodes.map((node) => [toCanonicalHost(node.address), getNodeIdentity(node)]));
  const discovered = createHostLookup(
    lists.members,
    ({ nodeId }) => nodeId,
    ({ addresses }) => addresses,
  );
  const inEtcd = createHostLookup(
    lists.etcdMembers,
    ({ id }) => id,
    ({ hosts, clientHosts }) => [...hosts, ...clientHosts],
  );
  const inKubernetes = createHostLookup(
    lists.kubernetes,
    ({ name }) => name,
    ({ addresses }) => addresses,
  );

  return (node) => {
    const host = toCanonicalHost(node.address);
    const identity = getNodeIdentity(node);
    const listed = discovered(identity);
    const peers = inEtcd(findEtcdMemberId(node, lists.etcdMembers));
    const known = [...peers, ...listed];
    // etcd keeps the address that a machine had when its member first started.
    const current = peers.filter((peer) => listed.length === 0 || listed.includes(peer));
    // Talos never announces a virtual IP as the address of an etcd member.
    const isVirtual = (host: string): boolean =>
      hints.shared.has(host) ||
      (!peers.includes(host) && current.some((peer) => getAddressProximity(peer, host) === 2));
    const isElsewhere = known.length > 0 && !known.includes(host);
    const isDoubtful = isIpAddress(host) && (isVirtual(host) || isElsewhere);
    const others = rankAddresses(
      [...new Set([...known, ...inKubernetes(getKubernetesName(node))])].filter(
        (announced) => isIpAddress(announced) && announced !== host && !hints.shared.has(announced),
      ),
      hints,
    );
    const isOwnedByOther = (host: string): boolean => identity !== null && (used.get(host) ?? identity) !== identity;
    const exclusive = others.filter((host) => !isVirtual(host) && !isOwnedByOther(host));
    const isCertain = isIpAddress(host) && !isDoubtful;
    return {
      addresses: others.filter((host) => !used.has(host) && !isVirtual(host)),
      isDoubtful,
      virtual: listed.filter(isVirtual),
      isVirtual: isIpAddress(host) && isVirtual(host),
      own: isCertain ? node.address : (exclusive[0] ?? (isDoubtful ? null : node.address)),
    };
  };
}
