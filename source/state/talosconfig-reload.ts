import { createNodeRecord, getBootMarker, type NodeSource } from '../domain/cluster/nodes/node.ts';
import type { ClusterState, InitialClusterOptions } from './cluster.ts';
import type { ClusterStore } from './store.ts';

/** These fields change when the talosconfig is replaced while the program runs. */
type ReloadedTalosconfig = Pick<
  InitialClusterOptions,
  'endpoints' | 'nodes' | 'source' | 'roles' | 'certificateNotAfter'
>;

function withAddedNodes(state: ClusterState, addresses: readonly string[], source: NodeSource): ClusterState['nodes'] {
  const added = addresses.filter((address) => state.nodes.byId[address] === undefined);
  if (added.length === 0) return state.nodes;
  const records = added.map((address) => [address, createNodeRecord(address, [source])]);
  return {
    ids: [...state.nodes.ids, ...added],
    byId: { ...state.nodes.byId, ...Object.fromEntries(records) },
  };
}

/** Adds new nodes. Nodes that the talosconfig no longer names are retained, so their data stays on screen. */
export function applyReloadedTalosconfig(state: ClusterState, reloaded: ReloadedTalosconfig): ClusterState {
  const { endpoints, nodes, source, roles, certificateNotAfter } = reloaded;
  return {
    ...state,
    talosconfigNodes: source === 'talosconfig' ? nodes : [],
    endpoints,
    roles,
    certificateNotAfter,
    accessFailure: null,
    nodes: withAddedNodes(state, nodes, source),
  };
}

/** A node's stream must restart when this snapshot changes, which happens on an endpoint switch, reboot or refresh. */
interface ConnectionSnapshot {
  readonly transport: string;
  /** The node's boot marker, or null while it is unknown. */
  readonly boot: string | null;
}

function getConnectionSnapshot({ endpoint, nodes, refreshed }: ClusterState, address: string): ConnectionSnapshot {
  return { transport: `${endpoint} ${refreshed}`, boot: getBootMarker(nodes.byId[address]) };
}

/** A boot marker that only just became known does not count as a reboot. */
const isSameConnection = (before: ConnectionSnapshot, now: ConnectionSnapshot): boolean =>
  before.transport === now.transport && (before.boot === null || now.boot === null || before.boot === now.boot);

/**
 * Calls back when a stream from this node should restart because it may have died silently. It never does so while the
 * node is unreachable, because no stream could start. Returns a function that unsubscribes.
 */
export function onStreamRestartNeeded(store: ClusterStore, address: string, callback: () => void): () => void {
  let snapshot = getConnectionSnapshot(store.getState(), address);
  return store.subscribe((state) => {
    if (state.endpoint === null) return;
    if (state.nodes.byId[address]?.contact.state === 'failing') {
      snapshot = { ...snapshot, transport: 'away' };
      return;
    }
    const now = getConnectionSnapshot(state, address);
    const hasChanged = !isSameConnection(snapshot, now);
    snapshot = { ...now, boot: now.boot ?? snapshot.boot };
    if (hasChanged) callback();
  });
}
