import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../cluster.ts';
import type { FactReader } from '../reader/arrivals.ts';
import type { CallBudget } from '../reader/budget.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

/** The node's names in discovery and in Kubernetes, and the date of its configuration. Each is null while unknown. */
function listSignsOfName({ round }: ClusterState, node: NodeRecord): readonly unknown[] {
  const configurationAt = round?.readings.getNodeReadings(node).getReading?.('configurationAt');
  return [
    node.announced.hostname,
    getLastValue(node.facts.kubernetes)?.name ?? null,
    configurationAt ? getLastValue(configurationAt) : null,
  ];
}

/** A host name is seldom polled and its change sends no event, so it is read again at any sign of one. */
export function watchHostnames(
  store: ClusterStore,
  { facts, budget }: { readonly facts: Pick<FactReader, 'read'>; readonly budget: Pick<CallBudget, 'awaitTurn'> },
): () => void {
  /** The last known value of each sign, by address. A renamed node is missing from Kubernetes for a moment. */
  const known = new Map<string, readonly unknown[]>();

  function hasNewSign(state: ClusterState, node: NodeRecord): boolean {
    const before = known.get(node.address) ?? [];
    const signs = listSignsOfName(state, node).map((sign, index) => sign ?? before[index] ?? null);
    known.set(node.address, signs);
    return before.some((sign, index) => sign !== null && sign !== signs[index]);
  }

  for (const node of selectNodes(store.getState().nodes)) hasNewSign(store.getState(), node);
  return store.subscribe((state, before) => {
    const hasSameReadings = state.round?.readings === before.round?.readings;
    if (hasSameReadings && state.nodes === before.nodes) return;
    const addresses = selectNodes(state.nodes)
      .filter((node) => !hasSameReadings || node !== before.nodes.byId[node.address])
      .filter((node) => hasNewSign(state, node))
      .map(({ address }) => address);
    if (addresses.length > 0) void budget.awaitTurn('health').then(() => facts.read('hostname', addresses));
  });
}
