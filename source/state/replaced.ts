import { bootMarkerOf, type NodeSource, newNode } from '../domain/node.ts';
import type { ClusterState, Start } from './cluster.ts';
import type { ClusterStore } from './store.ts';

/** Applies a talosconfig that was replaced while the program runs. */
type Replaced = Pick<Start, 'endpoints' | 'nodes' | 'source' | 'roles' | 'certificateNotAfter'>;

function withNodes(state: ClusterState, addresses: readonly string[], source: NodeSource): ClusterState['nodes'] {
  const added = addresses.filter((address) => state.nodes.byId[address] === undefined);
  if (added.length === 0) return state.nodes;
  const records = added.map((address) => [address, newNode(address, [source])]);
  return {
    ids: [...state.nodes.ids, ...added],
    byId: { ...state.nodes.byId, ...Object.fromEntries(records) },
  };
}

/** New nodes are added; those that it no longer names stay, as whatever was read stays on the screen. */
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

/**
 * What a stream from a node depends on; after a change of endpoint, a reboot or a refresh, it must restart.
 */
interface Sign {
  readonly way: string;
  /** null while it is not known. */
  readonly boot: string | null;
}

function signOf({ endpoint, nodes, refreshed }: ClusterState, address: string): Sign {
  return { way: `${endpoint} ${refreshed}`, boot: bootMarkerOf(nodes.byId[address]) };
}

/** Learning the current boot marker is not a reboot. */
const isSame = (before: Sign, now: Sign): boolean =>
  before.way === now.way && (before.boot === null || now.boot === null || before.boot === now.boot);

/**
 * Calls back when a stream from this node should restart, because the current one may have died silently.
 * Returns a function that stops this. Never calls while the node is silent, because a stream could not start.
 */
export function onRenewal(store: ClusterStore, address: string, callback: () => void): () => void {
  let sign = signOf(store.getState(), address);
  return store.subscribe((state) => {
    if (state.endpoint === null) return;
    if (state.nodes.byId[address]?.contact.state === 'failing') {
      sign = { ...sign, way: 'away' };
      return;
    }
    const now = signOf(state, address);
    const isOther = !isSame(sign, now);
    sign = { ...now, boot: now.boot ?? sign.boot };
    if (isOther) callback();
  });
}
