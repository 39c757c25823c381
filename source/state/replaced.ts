import { createNodeRecord, getBootMarker, type NodeSource } from '../domain/node.ts';
import type { ClusterState, Start } from './cluster.ts';
import type { ClusterStore } from './store.ts';

/** These fields change when the talosconfig is replaced while the program runs. */
type Replaced = Pick<Start, 'endpoints' | 'nodes' | 'source' | 'roles' | 'certificateNotAfter'>;

function withNodes(state: ClusterState, addresses: readonly string[], source: NodeSource): ClusterState['nodes'] {
  const added = addresses.filter((address) => state.nodes.byId[address] === undefined);
  if (added.length === 0) return state.nodes;
  const records = added.map((address) => [address, createNodeRecord(address, [source])]);
  return {
    ids: [...state.nodes.ids, ...added],
    byId: { ...state.nodes.byId, ...Object.fromEntries(records) },
  };
}

/** Adds new nodes. Nodes that the talosconfig no longer names are retained, so their data stays on screen. */
export function applyReplaced(state: ClusterState, replaced: Replaced): ClusterState {
  const { endpoints, nodes, source, roles, certificateNotAfter } = replaced;
  return {
    ...state,
    endpoints,
    roles,
    certificateNotAfter,
    trouble: null,
    reloadFailure: null,
    nodes: withNodes(state, nodes, source),
  };
}

/** A node's stream must restart when this changes: after an endpoint switch, a reboot or a refresh. */
interface Sign {
  readonly way: string;
  /** This is the node's boot marker, or null while it is unknown. */
  readonly boot: string | null;
}

function getConnectionSnapshot({ endpoint, nodes, refreshed }: ClusterState, address: string): Sign {
  return { way: `${endpoint} ${refreshed}`, boot: getBootMarker(nodes.byId[address]) };
}

/** A boot marker that only just became known does not count as a reboot. */
const isSame = (before: Sign, now: Sign): boolean =>
  before.way === now.way && (before.boot === null || now.boot === null || before.boot === now.boot);

/**
 * Calls back when a stream from this node should restart because it may have died silently. It never does so while the
 * node is unreachable, because no stream could start. Returns a function that unsubscribes.
 */
export function onRenewal(store: ClusterStore, address: string, callback: () => void): () => void {
  let sign = getConnectionSnapshot(store.getState(), address);
  return store.subscribe((state) => {
    if (state.endpoint === null) return;
    if (state.nodes.byId[address]?.contact.state === 'failing') {
      sign = { ...sign, way: 'away' };
      return;
    }
    const now = getConnectionSnapshot(state, address);
    const isOther = !isSame(sign, now);
    sign = { ...now, boot: now.boot ?? sign.boot };
    if (isOther) callback();
  });
}
