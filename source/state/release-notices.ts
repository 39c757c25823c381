import { isDeepStrictEqual } from 'node:util';
import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { getKubernetesVersion, getTalosVersion } from '../domain/cluster/nodes/node-facts.ts';
import { buildReleaseNotice, type ReleaseNotice } from '../domain/releases/notices.ts';
import { listClusterVersionLags } from '../domain/releases/version-lag.ts';
import type { ClusterState } from './cluster.ts';
import { selectKubernetesVersions, selectTalosVersions } from './selectors.ts';

function buildNotices(
  { releases, clock, mutedKinds = [] }: ClusterState,
  running: Parameters<typeof listClusterVersionLags>[0],
): readonly ReleaseNotice[] {
  return releases
    ? listClusterVersionLags(running, releases, clock).map((lag) => buildReleaseNotice(lag, mutedKinds))
    : [];
}

let noticeCache: { readonly from: readonly unknown[]; readonly notices: readonly ReleaseNotice[] } | null = null;

/** Returns a notice for every running version, even an up-to-date one: Talos first, oldest first. */
export function selectReleaseNotices(state: ClusterState): readonly ReleaseNotice[] {
  const running = {
    talos: selectTalosVersions(state.nodes),
    kubernetes: selectKubernetesVersions(state.nodes),
  };
  // The result is cached because the header calls this on every change, and the release list is long.
  const inputs = [running, state.releases, state.clock, state.mutedKinds];
  if (!noticeCache || !isDeepStrictEqual(noticeCache.from, inputs))
    noticeCache = { from: inputs, notices: buildNotices(state, running) };
  return noticeCache.notices;
}

export const getNodeReleaseNotices = (state: ClusterState, node: NodeRecord): readonly ReleaseNotice[] =>
  buildNotices(state, { talos: [getTalosVersion(node)], kubernetes: [getKubernetesVersion(node)] });
