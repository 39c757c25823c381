import { keepLastByKey } from '../base/order.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import type { NetworkPath, PodCall, PodNetwork, ProbedPod } from './types.ts';

const maxPods = { firstSample: 24, laterSample: 6, path: 3, others: 3 };

/** Puts those first that pass the first test, then the second, and so on. */
export const prefer = <T>(all: readonly T[], ...tests: readonly ((item: T) => boolean)[]): readonly T[] =>
  tests.reduceRight((rest, test) => [...rest.filter(test), ...rest.filter((item) => !test(item))], all);

/** Takes one of each group in turn, so that a small sample has many groups. */
export function spread<T>(all: readonly T[], getGroup: (item: T) => string): readonly T[] {
  const turns = [...Map.groupBy(all, getGroup).values()].flatMap((group) =>
    group.map((item, turn) => ({ item, turn })),
  );
  return turns.sort((a, b) => a.turn - b.turn).map(({ item }) => item);
}

const wasReached = ({ baseline }: PodNetwork, { workload }: ProbedPod): boolean =>
  baseline[workload]?.isReached === true;

export const isAnyReached = (baseline: PodNetwork['baseline']): boolean =>
  Object.values(baseline).some(({ isReached }) => isReached);

/** The API servers that can test a node, best first. Its own would not use the network between nodes. */
function listCallers({ servers, controlPlanes, changed }: PodNetwork, node: string): readonly (string | null)[] {
  const others = prefer(
    servers.filter((server) => server !== node),
    (server) => !changed.has(server),
  );
  return others.length === 0 && controlPlanes.some((controlPlane) => controlPlane !== node) ? [null] : others;
}

const callFromBest = (network: PodNetwork, pods: readonly ProbedPod[], count = 1): readonly PodCall[] =>
  pods.flatMap((pod) =>
    listCallers(network, pod.node)
      .slice(0, count)
      .map((from) => ({ pod, from })),
  );

/**
 * Chooses pods of workloads that the baseline lacks. The first sample covers the cluster, and later ones only the node
 * that goes down next, whose pods will move to changed nodes. If nothing was ever reached, there are no later ones.
 */
export function chooseBaselineCalls(network: PodNetwork, next: string): readonly PodCall[] {
  const { pods, baseline, changed, controlPlanes } = network;
  const isFirst = Object.keys(baseline).length === 0;
  if (!isFirst && !isAnyReached(baseline)) return [];
  const fresh = pods.filter(
    ({ workload, node }) =>
      !baseline[workload] && !changed.has(node) && (isFirst || node === next) && listCallers(network, node).length > 0,
  );
  // A DaemonSet is on every node, and policies often spare kube-system.
  const ranked = prefer(
    fresh,
    ({ workload }) => isOfKind(workload, 'DaemonSet'),
    ({ name }) => name.startsWith('kube-system/'),
    ({ node }) => !controlPlanes.includes(node),
  );
  const places = [...Map.groupBy(ranked, ({ workload }) => workload).values()].flatMap((own) => {
    const isDoubtful = ({ node }: ProbedPod) => controlPlanes.includes(node) && listCallers(network, node)[0] === null;
    return spread(own, ({ node }) => node).slice(0, own.every(isDoubtful) ? 2 : 1);
  });
  return callFromBest(network, places.slice(0, isFirst ? maxPods.firstSample : maxPods.laterSample));
}

/** Pods on other nodes that were reached before: on unchanged nodes if there are any, and on as many as possible. */
function chooseOtherPods(network: PodNetwork, node: string): readonly ProbedPod[] {
  const others = network.pods.filter((pod) => pod.node !== node && wasReached(network, pod));
  return prefer(
    spread(others, (pod) => pod.node),
    (pod) => !network.changed.has(pod.node),
  ).slice(0, maxPods.others);
}

export const listNodePaths = ({ controlPlanes }: PodNetwork, node: string): readonly NetworkPath[] => [
  { node, direction: 'in' },
  ...(controlPlanes.includes(node) ? [{ node, direction: 'out' } as const] : []),
];

/** Chooses a few calls, of which one has to succeed. A workload that was hidden before is left alone. */
export function choosePathCalls(network: PodNetwork, { node, direction }: NetworkPath): readonly PodCall[] {
  const { pods, baseline, servers } = network;
  if (direction === 'out') {
    // While other API servers can be asked, this one is only starting.
    if (servers.length > 0 && !servers.includes(node)) return [];
    return chooseOtherPods(network, node).map((pod) => ({ pod, from: servers.length > 0 ? node : null }));
  }
  const own = pods.filter((pod) => pod.node === node && baseline[pod.workload]?.isReached !== false);
  const ranked = prefer(
    spread(own, ({ workload }) => workload),
    (pod) => wasReached(network, pod),
    ({ workload }) => baseline[workload]?.onlyOn === undefined,
  );
  return callFromBest(network, ranked.slice(0, maxPods.path));
}

/** For a path that has failed: its calls again, and those that tell whether the node is to blame. */
export function chooseCrossChecks(network: PodNetwork, path: NetworkPath): readonly PodCall[] {
  const calls = choosePathCalls(network, path);
  const pods = calls.map(({ pod }) => pod);
  if (path.direction === 'out') {
    const servers = network.servers.filter((server) => server !== path.node);
    return servers.length === 0 ? calls : [...calls, ...callFromBest({ ...network, servers }, pods)];
  }
  const twins = pods.flatMap(
    ({ workload }) => network.pods.find((pod) => pod.workload === workload && !network.changed.has(pod.node)) ?? [],
  );
  return [
    ...callFromBest(network, pods, 2),
    ...callFromBest(network, [...twins, ...chooseOtherPods(network, path.node)]),
  ];
}

export const withoutRepeats = (calls: readonly PodCall[]): readonly PodCall[] =>
  keepLastByKey(calls, ({ from, pod }) => `${from} ${pod.name}`);
