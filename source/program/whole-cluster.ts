import type { ClusterSetup } from './cluster-setup.ts';

/** Cluster-wide tasks need this, because a fixed list of nodes in config.json would hide the other nodes. */
export function withAllNodes(setup: ClusterSetup): ClusterSetup {
  // Without any nodes, discovery starts at the endpoints.
  const nodesFrom = setup.settings.nodes.length === 0 ? 'none' : 'talosconfig';
  return { ...setup, settings: { ...setup.settings, nodesFrom } };
}

/** This allows two attempts (5 s each, plus a pause) for a node that drops packets, with time to spare. */
export const clusterReadTimeoutMs = 45_000;
