import { toCanonicalHost } from '../../base/address.ts';
import { getLastValue } from '../../base/loaded.ts';
import { compareNames } from '../../base/order.ts';
import { findEtcdMemberId } from '../etcd/etcd.ts';
import { getNodeIdentity } from '../nodes/machine.ts';
import { createNodeRecord, failureThreshold, type NodeRecord, type NodeRole, type NodeSource } from '../nodes/node.ts';
import { type AddressHints, rankAddresses } from './choose-address.ts';
import { getKubernetesName, listKubernetesOnlyNodes, type MembershipLists } from './kubernetes-nodes.ts';

export interface NodeInventory {
  readonly ids: readonly string[];
  readonly byId: Readonly<Record<string, NodeRecord>>;
}

/** The addresses are normalised hosts (see address.ts). */
interface ListedMachine {
  readonly source: NodeSource;
  readonly hostname: string | null;
  readonly role: NodeRole | null;
  readonly addresses: readonly string[];
  readonly nodeId: string | null;
  readonly memberId: string | null;
}

function collectListedMachines(lists: MembershipLists): readonly ListedMachine[] {
  const { members, etcdMembers } = lists;
  const discovered = (members ?? []).map(
    ({ addresses, ...member }): ListedMachine => ({
      ...member,
      source: 'members',
      addresses: addresses.map(toCanonicalHost),
      memberId: null,
    }),
  );
  const inEtcd = (etcdMembers ?? []).map(
    (member): ListedMachine => ({
      source: 'etcd',
      hostname: member.hostname || null,
      role: 'controlplane',
      addresses: member.hosts.map(toCanonicalHost),
      nodeId: null,
      memberId: member.id,
    }),
  );
  const rank = (a: ListedMachine): string => `${a.role === 'controlplane' ? 0 : 1} ${a.hostname ?? ''}`;
  const byRank = (a: ListedMachine, b: ListedMachine): number => compareNames(rank(a), rank(b));
  const inKubernetes = listKubernetesOnlyNodes(lists).map(
    ({ name, role, addresses }): ListedMachine => ({
      source: 'kubernetes',
      hostname: name,
      role,
      addresses: addresses.map(toCanonicalHost),
      nodeId: null,
      memberId: null,
    }),
  );
  return [...discovered.sort(byRank), ...inEtcd, ...inKubernetes.sort(byRank)];
}

/** Detects an endpoint whose address is not a machine's own, e.g. a virtual IP or a load balancer. */
function isProxyEndpoint(node: NodeRecord, lists: MembershipLists): boolean {
  const onlyEndpoint = node.sources.length === 1 && node.sources[0] === 'endpoint';
  const members = lists.members ?? [];
  if (!onlyEndpoint || members.length === 0) return false;
  const host = toCanonicalHost(node.address);
  return !members.some(
    ({ addresses, hostname }) =>
      toCanonicalHost(hostname) === host || addresses.some((address) => toCanonicalHost(address) === host),
  );
}

/** Returns the hosts that several machines list. */
function findSharedHosts({ members, etcdMembers }: MembershipLists): ReadonlySet<string> {
  const seen = new Map<string, string>();
  const shared = new Set<string>();
  const note = (host: string, machine: string): void => {
    if ((seen.get(host) ?? machine) !== machine) shared.add(host);
    seen.set(host, machine);
  };
  for (const { addresses, nodeId } of members ?? [])
    for (const address of addresses) note(toCanonicalHost(address), nodeId);
  seen.clear();
  for (const { hosts, id } of etcdMembers ?? []) for (const host of hosts) note(toCanonicalHost(host), id);
  return shared;
}

/** Nodes that the user named or that respond show which networks are reachable. */
export function buildAddressHints(nodes: readonly NodeRecord[], lists: MembershipLists): AddressHints {
  const named = nodes.filter(isNamedByUser);
  const near = named.length > 0 ? named : nodes.filter(isReachable);
  return {
    shared: findSharedHosts(lists),
    etcdHosts: new Set((lists.etcdMembers ?? []).flatMap(({ hosts }) => hosts.map(toCanonicalHost))),
    near: [...new Set(near.map(({ address }) => toCanonicalHost(address)))].slice(0, maxNearbyHosts),
  };
}

/** A few hosts are enough, because even hundreds of named nodes are in only a few networks. */
const maxNearbyHosts = 32;

const isReachable = ({ contact, sources }: NodeRecord): boolean =>
  contact.state === 'answering' || sources.includes('endpoint');

function isSameMachine(
  node: NodeRecord,
  listed: ListedMachine,
  lists: MembershipLists,
  { shared }: Pick<AddressHints, 'shared'>,
): boolean {
  const identity = getNodeIdentity(node);
  if (listed.nodeId && identity) return listed.nodeId === identity;
  if (listed.memberId && findEtcdMemberId(node, lists.etcdMembers) === listed.memberId) return true;
  if (listed.source === 'kubernetes' && getKubernetesName(node) === listed.hostname) return true;
  const host = toCanonicalHost(node.address);
  const known = [host, ...node.announced.addresses];
  const isKnown = (address: string): boolean => known.includes(address) && !shared.has(address);
  return listed.addresses.some(isKnown) || getNormalizedHostname(listed) === host;
}

/** Host names are case-insensitive. */
function getNormalizedHostname({ hostname }: ListedMachine): string | null {
  return hostname === null ? null : toCanonicalHost(hostname);
}

function withListedData(node: NodeRecord, listed: ListedMachine, isFirst: boolean): NodeRecord {
  // Addresses listed earlier may belong to another machine now.
  const others = isFirst ? [] : node.announced.addresses;
  const nodeId = listed.nodeId ?? node.announced.nodeId;
  const announced = {
    hostname: listed.hostname ?? node.announced.hostname,
    role: listed.role ?? node.announced.role,
    addresses: [...new Set([...others, ...listed.addresses])],
    ...(nodeId === undefined ? {} : { nodeId }),
  };
  const sources = node.sources.includes(listed.source) ? node.sources : [...node.sources, listed.source];
  return { ...node, announced, sources };
}

function isSameAnnounced(a: NodeRecord['announced'], b: NodeRecord['announced']): boolean {
  return (
    a.hostname === b.hostname &&
    a.role === b.role &&
    a.nodeId === b.nodeId &&
    a.addresses.length === b.addresses.length &&
    a.addresses.every((address, index) => address === b.addresses[index])
  );
}

function reuseIfUnchanged(before: NodeRecord | undefined, now: NodeRecord): NodeRecord {
  if (!before || now.sources.length > before.sources.length) return now;
  return isSameAnnounced(before.announced, now.announced) ? before : now;
}

/** Returns true if a listed machine should update or add a row. */
const shouldMerge = (row: NodeRecord | undefined, { addresses }: ListedMachine, fixed: boolean): boolean =>
  row !== undefined || (!fixed && addresses.length > 0);

/** A machine has left if it came only from the lists, is no longer in any of them and does not respond. */
function hasLeftCluster(
  node: NodeRecord,
  listed: readonly ListedMachine[],
  lists: MembershipLists,
  hints: AddressHints,
): boolean {
  const onlyListed = node.sources.every((source) => membershipSources.includes(source));
  if (!onlyListed || node.contact.failures < failureThreshold || !lists.members) return false;
  return !listed.some((entry) => isSameMachine(node, entry, lists, hints));
}

const membershipSources: readonly NodeSource[] = ['members', 'etcd', 'kubernetes'];

export function isNamedByUser({ sources }: NodeRecord): boolean {
  return sources.includes('configuration') || sources.includes('talosconfig');
}

/** Drops extra rows for the same machine. Rows that the user named always stay, since a virtual IP can move. */
function withoutAliases(nodes: readonly NodeRecord[]): readonly NodeRecord[] {
  const named = nodes.filter(isNamedByUser).map(({ facts }) => getLastValue(facts.identity));
  const seen = new Set(named);
  return nodes.filter((node) => {
    const identity = getLastValue(node.facts.identity);
    if (!identity || isNamedByUser(node)) return true;
    if (seen.has(identity)) return false;
    seen.add(identity);
    return true;
  });
}

/** A node that the user did not name, and that has not reported its identity, may be an alias of another machine. */
function isUnidentified(node: NodeRecord): boolean {
  return !isNamedByUser(node) && getLastValue(node.facts.identity) === null;
}

/** Two spellings of one address are the same node. */
function dedupeByAddress(nodes: readonly NodeRecord[]): readonly NodeRecord[] {
  const seen = new Set<string>();
  return nodes.filter(({ address }) => !seen.has(toCanonicalHost(address)) && seen.add(toCanonicalHost(address)));
}

/** Finds the rows of a listed machine by any of its names, without scanning all rows. */
interface NodeIndex {
  /** Returns the row indexes in ascending order. The first row represents the machine. */
  find(listed: ListedMachine): readonly number[];
  put(node: NodeRecord, index: number): void;
}

function createNodeIndex(nodes: readonly NodeRecord[], lists: MembershipLists, hints: AddressHints): NodeIndex {
  const byName = new Map<string, number[]>();
  const records: NodeRecord[] = [];
  const add = (name: string, index: number): void => {
    const known = byName.get(name);
    if (!known) byName.set(name, [index]);
    else if (!known.includes(index)) known.push(index);
  };
  const nodeIndex: NodeIndex = {
    find(listed) {
      const names = [listed.nodeId, listed.memberId, getNormalizedHostname(listed), ...listed.addresses];
      const found = new Set(names.flatMap((name) => (name === null ? [] : (byName.get(name) ?? []))));
      const same = [...found].filter((index) => {
        const node = records[index];
        // A reinstalled machine has a new identity at its old address, and an address has only one row.
        return (
          node && (isSameMachine(node, listed, lists, hints) || listed.addresses[0] === toCanonicalHost(node.address))
        );
      });
      return same.sort((a, b) => a - b);
    },
    put(node, index) {
      records[index] = node;
      const host = toCanonicalHost(node.address);
      const names = [host, ...node.announced.addresses, getNodeIdentity(node)];
      for (const name of [...names, findEtcdMemberId(node, lists.etcdMembers)]) if (name) add(name, index);
      add(toCanonicalHost(getKubernetesName(node) ?? host), index);
    },
  };
  nodes.forEach(nodeIndex.put);
  return nodeIndex;
}

/**
 * Returns the nodes to watch: those that the user named and, unless `fixed`, those from discovery, etcd and Kubernetes.
 * They are merged by identity (`get identity` equals `members.spec.nodeId`), etcd member ID, address or host name. The
 * user's nodes come first, then control planes and workers by name. An endpoint that was used because no node was named
 * is replaced by the member behind it.
 * @param fixed - true if the user named the exact nodes on the command line or in config.json
 */
export function mergeInventory(nodes: NodeInventory, lists: MembershipLists, fixed: boolean): NodeInventory {
  const hints = buildAddressHints(
    nodes.ids.flatMap((id) => nodes.byId[id] ?? []),
    lists,
  );
  const listed = collectListedMachines(lists).map((machine) => ({
    ...machine,
    addresses: rankAddresses(machine.addresses, hints),
  }));
  const known = dedupeByAddress(nodes.ids.flatMap((id) => nodes.byId[id] ?? []));
  const records = known.filter((node) => !isProxyEndpoint(node, lists));
  const before = [...records];
  const nodeIndex = createNodeIndex(records, lists, hints);
  const aliases = new Set<number>();
  const announcedNow = new Set<number>();
  for (const entry of listed) {
    const [found, ...others] = nodeIndex.find(entry);
    const [address] = entry.addresses;
    const row = found === undefined ? undefined : records[found];
    if (!shouldMerge(row, entry, fixed)) continue;
    const index = found ?? records.length;
    const node = withListedData(row ?? createNodeRecord(address ?? '', []), entry, !announcedNow.has(index));
    announcedNow.add(index);
    records[index] = node;
    nodeIndex.put(node, index);
    for (const other of others) {
      const second = records[other];
      if (second && isUnidentified(second)) aliases.add(other);
    }
  }
  const merged = records.map((node, index) => reuseIfUnchanged(before[index], node));
  const left = withoutAliases(merged.filter((_, index) => !aliases.has(index)));
  const remaining = left.filter((node) => !hasLeftCluster(node, listed, lists, hints));
  return {
    ids: remaining.map((node) => node.address),
    byId: Object.fromEntries(remaining.map((node) => [node.address, node])),
  };
}
