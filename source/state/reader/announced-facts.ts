import { toCanonicalHost } from '../../domain/base/address.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { type ImpliedFacts, listImpliedFacts } from '../../domain/cluster/inventory/implied-facts.ts';
import type { DiscoveryMember } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { FactName, FactValues, NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../cluster.ts';

type NoteFact = <K extends FactName>(fact: K, values: ReadonlyMap<string, FactValues[K]>) => void;

/** A machine that was reinstalled is listed twice for a while, and only the node knows which member it is. */
function findOnlyMembers(state: ClusterState, nodes: readonly NodeRecord[]): ReadonlyMap<string, DiscoveryMember> {
  const claims = (getLastValue(state.members) ?? []).flatMap((member) =>
    member.addresses.map((address) => ({ host: toCanonicalHost(address), member })),
  );
  const claimsByHost = Map.groupBy(claims, ({ host }) => host);
  const members = new Map<string, DiscoveryMember>();
  for (const { address } of nodes) {
    const [claim, another] = claimsByHost.get(toCanonicalHost(address)) ?? [];
    if (claim && !another) members.set(address, claim.member);
  }
  return members;
}

/** Takes facts from the member list instead of reading each node. No change is ever based on them. */
export function saveAnnouncedFacts(
  state: ClusterState,
  note: NoteFact,
  addresses: readonly string[],
  isTrusted: (node: NodeRecord) => boolean,
): void {
  const nodes = addresses.flatMap((address) => state.nodes.byId[address] ?? []).filter(isTrusted);
  const members = [...findOnlyMembers(state, nodes)];
  const workers = members.filter(([, { role }]) => role === 'worker');
  // A name with a dot may include a domain, and only the node knows where its host name ends.
  const named = members.filter(([, { hostname }]) => hostname !== '' && !hostname.includes('.'));
  note('machineType', new Map(members.flatMap(([address, { role }]) => (role ? [[address, role]] : []))));
  note('etcdMemberId', new Map(workers.map(([address]) => [address, null])));
  note('identity', new Map(members.map(([address, { nodeId }]) => [address, nodeId])));
  note('hostname', new Map(named.map(([address, { hostname }]) => [address, hostname])));
}

/** Stores those unread facts that the nodes' other readings prove, and returns them by fact and address. */
export function saveImpliedFacts(
  state: ClusterState,
  note: NoteFact,
  addresses: readonly string[],
): ReadonlyMap<FactName, ReadonlyMap<string, unknown>> {
  const nodes = addresses.flatMap((address) => state.nodes.byId[address] ?? []);
  const members = findOnlyMembers(state, nodes);

  function save<K extends keyof ImpliedFacts>(fact: K): ReadonlyMap<string, FactValues[K]> {
    const values = new Map<string, FactValues[K]>();
    for (const node of nodes) {
      const member = members.get(node.address);
      if (!member || node.facts[fact].status !== 'loading') continue;
      const value = listImpliedFacts(node, member)[fact];
      if (value !== undefined) values.set(node.address, value as FactValues[K]);
    }
    if (values.size > 0) note(fact, values);
    return values;
  }

  return new Map((['machineType', 'hostname', 'etcdMemberId'] as const).map((fact) => [fact, save(fact)]));
}
