import { isDeepStrictEqual } from 'node:util';
import type { NodeRecord } from '../domain/node.ts';
import { kubernetesVersionOf, talosVersionOf } from '../domain/node-facts.ts';
import { clusterBehind } from '../domain/releases/behind.ts';
import { type ReleaseNotice, releaseNoticeOf } from '../domain/releases/notices.ts';
import type { ClusterState } from './cluster.ts';
import { selectKubernetesVersions, selectTalosVersions } from './selectors.ts';

function noticesOf(
  { releases, clock, muted = [] }: ClusterState,
  running: Parameters<typeof clusterBehind>[0],
): readonly ReleaseNotice[] {
  return releases ? clusterBehind(running, releases, clock).map((one) => releaseNoticeOf(one, muted)) : [];
}

let last: { readonly from: readonly unknown[]; readonly notices: readonly ReleaseNotice[] } | null = null;

/** One for each version that runs, also if there is nothing to say: Talos first, oldest first. */
export function selectReleaseNotices(state: ClusterState): readonly ReleaseNotice[] {
  const running = {
    talos: selectTalosVersions(state.nodes),
    kubernetes: selectKubernetesVersions(state.nodes),
  };
  // The header asks at every change of the cluster, and the list of releases is long.
  const from = [running, state.releases, state.clock, state.muted];
  if (!last || !isDeepStrictEqual(last.from, from)) last = { from, notices: noticesOf(state, running) };
  return last.notices;
}

/** The same for the versions of one node. */
export const nodeReleaseNotices = (state: ClusterState, node: NodeRecord): readonly ReleaseNotice[] =>
  noticesOf(state, { talos: [talosVersionOf(node)], kubernetes: [kubernetesVersionOf(node)] });
