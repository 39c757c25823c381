import { getLastValue } from '../../domain/base/loaded.ts';
import { hasNewBootMarker } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../cluster.ts';
import { selectVerdictLookup } from '../problems.ts';

/**
 * Returns the addresses of nodes that may have had an out-of-memory kill or a new configuration. Polling would start
 * many processes, so a boot or a drop in used memory is taken as a hint, as is a change of health.
 */
export function findNodesWorthReading(state: ClusterState, before: ClusterState): readonly string[] {
  if (state.nodes === before.nodes) return [];
  return state.nodes.ids.filter((address) => {
    const old = before.nodes.byId[address];
    const node = state.nodes.byId[address];
    const [then, memory] = [old, node].map((record) => record && getLastValue(record.facts.memory));
    const hasFreed = then && memory && then.usedBytes - memory.usedBytes > memory.totalBytes / 10;
    return hasFreed || hasNewBootMarker(old, node);
  });
}

/** Returns a function that lists the nodes whose health has changed since its last call. */
export function trackHealthChanges(): (state: ClusterState) => readonly string[] {
  let last = new Map<string, string>();
  return (state) => {
    const before = last;
    const getVerdict = selectVerdictLookup(state);
    const joinKeys = (address: string) =>
      getVerdict(address)
        .details.map(({ key }) => key)
        .join();
    last = new Map(state.nodes.ids.map((address) => [address, joinKeys(address)]));
    return state.nodes.ids.filter((address) => last.get(address) !== before.get(address));
  };
}
