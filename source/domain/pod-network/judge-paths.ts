import {
  mayBeLocal,
  type NetworkBaseline,
  type NetworkPath,
  type PathVerdict,
  type PodCallResult,
  type PodNetwork,
  type WorkloadReach,
} from './types.ts';

const isReached = ({ outcome }: PodCallResult): boolean => outcome === 'reached';

const isKnown = ({ outcome }: PodCallResult): boolean => outcome !== 'unknown';

export const getPathKey = ({ node, direction }: NetworkPath): string => `${direction} ${node}`;

/** What these calls say about the workloads. A changed node says nothing, since it may be the cause. */
export function toNetworkBaseline(
  { changed, controlPlanes }: PodNetwork,
  results: readonly PodCallResult[],
): NetworkBaseline {
  const telling = results.filter((call) => isKnown(call) && !changed.has(call.pod.node));
  const entries = [...Map.groupBy(telling, ({ pod }) => pod.workload)].map(([key, own]): [string, WorkloadReach] => {
    const reached = own.filter(isReached);
    const [onlyOn, second] = new Set(reached.map(({ pod }) => pod.node));
    const isDoubtful = !second && reached.every((call) => mayBeLocal(call, controlPlanes));
    return [key, { isReached: reached.length > 0, ...(onlyOn && isDoubtful && { onlyOn }) }];
  });
  return Object.fromEntries(entries);
}

/** The calls whose pods should have responded. Of two nodes, at most one is the API server's own. */
function listMissed(baseline: NetworkBaseline, lost: readonly PodCallResult[]): readonly PodCallResult[] {
  const missed = lost.filter(({ pod }) => baseline[pod.workload]?.isReached);
  const places = new Set(missed.map(({ pod }) => baseline[pod.workload]?.onlyOn));
  return places.has(undefined) || places.size > 1 ? missed : [];
}

function judgeLoss(missed: readonly PodCallResult[], isExcused: boolean): PathVerdict {
  if (isExcused || missed.length === 0) return { kind: 'untested' };
  return { kind: 'lost', pods: [...new Set(missed.map(({ pod }) => pod.name))] };
}

/**
 * A path is lost if none of its calls arrived, although they did before or do on unchanged nodes. It is not if
 * unchanged nodes fail in the same way, or it did so before its node changed. Where none is left to compare with, the time before decides alone.
 */
export function judgePath(network: PodNetwork, path: NetworkPath, results: readonly PodCallResult[]): PathVerdict {
  const { node, direction } = path;
  const known = results.filter(isKnown);
  const caller = network.servers.length > 0 ? node : null;
  const isOwn = ({ pod, from }: PodCallResult): boolean =>
    direction === 'in' ? pod.node === node : from === caller && pod.node !== node;
  const own = known.filter(isOwn);
  if (own.length === 0) return { kind: 'unknown' };
  // A load balancer may have sent a call to the API server on the pod's own node, so the others count too.
  const isDoubtful = direction === 'in' && own.every((call) => mayBeLocal(call, network.controlPlanes));
  const lost = own.filter((call) => !isReached(call));
  if (own.some(isReached) && !(isDoubtful && listMissed(network.baseline, lost).length > 0)) return { kind: 'reached' };
  if (network.baseline[getPathKey(path)]?.isReached === false) return { kind: 'untested' };
  const others = known.filter((call) => !isOwn(call));
  if (direction === 'out') {
    const same = others.filter(({ pod }) => own.some((call) => call.pod.name === pod.name));
    return judgeLoss(listMissed(network.baseline, own), same.length > 0 && !same.some(isReached));
  }
  const now = Object.entries(toNetworkBaseline(network, others));
  // Being reached on a single control plane takes nothing from a surer baseline.
  const news = now.filter(([key, { onlyOn }]) => !onlyOn || !network.baseline[key]);
  const isEverywhere =
    !others.some(isReached) &&
    others.some(({ pod }) => !network.changed.has(pod.node) && network.baseline[pod.workload]?.isReached);
  return judgeLoss(listMissed({ ...network.baseline, ...Object.fromEntries(news) }, lost), isEverywhere);
}

/** Routes and firewalls differ by node, so the baseline also has the paths that do not work before a node changes. */
export function toPathBaseline(
  network: PodNetwork,
  paths: readonly NetworkPath[],
  results: readonly PodCallResult[],
): NetworkBaseline {
  return Object.fromEntries(
    paths.flatMap((path) => {
      const { kind } = judgePath(network, path, results);
      const key = getPathKey(path);
      return kind === 'lost' || (kind === 'reached' && key in network.baseline)
        ? [[key, { isReached: kind === 'reached' }]]
        : [];
    }),
  );
}
