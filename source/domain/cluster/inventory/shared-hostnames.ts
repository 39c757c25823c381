import { toCanonicalHost } from '../../base/address.ts';
import { getLastValue } from '../../base/loaded.ts';
import { getHostname, type NodeRecord } from '../nodes/node.ts';
import type { NodeInventory } from './inventory.ts';

/** Two addresses of the same machine share a host name, which is not a conflict. */
function isOneMachine(nodes: readonly NodeRecord[]): boolean {
  const identities = new Set(nodes.map(({ facts }) => getLastValue(facts.identity)));
  return identities.size === 1 && !identities.has(null);
}

/** Returns the addresses of nodes whose host name another machine also has. */
function findSharedNameAddresses({ ids, byId }: NodeInventory): ReadonlySet<string> {
  const known = ids.flatMap((id) => byId[id] ?? []).filter((node) => getHostname(node) !== null);
  const byName = Map.groupBy(known, (node) => toCanonicalHost(getHostname(node) ?? ''));
  const shared = [...byName.values()].filter((nodes) => nodes.length > 1 && !isOneMachine(nodes));
  return new Set(shared.flat().map(({ address }) => address));
}

/** Updates `sharesName` on each node. Objects that do not change keep their identity. */
export function withSharedNames(nodes: NodeInventory): NodeInventory {
  const shared = findSharedNameAddresses(nodes);
  const changed = nodes.ids
    .flatMap((id) => nodes.byId[id] ?? [])
    .filter(({ address, sharesName }) => shared.has(address) !== sharesName)
    .map((node) => [node.address, { ...node, sharesName: !node.sharesName }] as const);
  if (changed.length === 0) return nodes;
  return { ids: nodes.ids, byId: { ...nodes.byId, ...Object.fromEntries(changed) } };
}
