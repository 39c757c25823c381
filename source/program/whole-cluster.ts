import type { ClusterSetup } from './find.ts';

/** For what concerns the whole cluster: a fixed list of nodes in config.json would hide the others. */
export function withAllNodes(found: ClusterSetup): ClusterSetup {
  // Without any nodes, the search starts at the endpoints.
  const nodesFrom = found.settings.nodes.length === 0 ? 'none' : 'talosconfig';
  return { ...found, settings: { ...found.settings, nodesFrom } };
}

/** A snapshot gives a black-holed node its two tries (5 s each and a pause), and then some. */
export const readDeadlineMs = 45_000;
