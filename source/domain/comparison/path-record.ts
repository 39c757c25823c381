import { joinFirst } from '../base/count-text.ts';
import { minuteMs } from '../base/duration.ts';
import { choosePathCalls, listNodePaths } from '../pod-network/choose-calls.ts';
import { getPathKey } from '../pod-network/judge-paths.ts';
import type { NetworkPath, PathVerdict, PodNetwork, ProbedPod } from '../pod-network/types.ts';
import { isFinalStop, type RunFinding } from './findings.ts';
import type { NetworkCounts, WorkloadReading } from './types.ts';

/** What a run remembers of one path, until its node goes down again. */
export interface PathRecord extends NetworkPath {
  readonly verdict: PathVerdict;
  /** When it first had this verdict, and when last, in ms since the epoch. */
  readonly since: number;
  readonly at: number;
  /** The node's pods at that time, of the workloads that were reached before. */
  readonly pods: ReadonlySet<string>;
}

/** After a boot, other nodes have to learn the routes to the node's pods. */
const settleMs = 2 * minuteMs;
/** Bounds the requests of one comparison, also after a resume in a large cluster. */
const maxPathsAtOnce = 6;

const podNetwork = { key: 'pod network', subject: { kind: 'pod network' } } as const;

/** A node that is not Ready may still list ready pods. */
export const listProbedPods = ({ workloads, nodes }: WorkloadReading): readonly ProbedPod[] =>
  [...workloads].flatMap(([workload, { pods }]) =>
    pods.flatMap(({ name, node, problem, probe }) =>
      probe && node && problem === null && nodes.get(node)?.readySince ? { name, workload, node, probe } : [],
    ),
  );

const listKnownPods = ({ pods, baseline }: PodNetwork): readonly ProbedPod[] =>
  pods.filter(({ workload }) => baseline[workload]?.isReached);

/**
 * A path is tested until it has a verdict, while it is lost, and again when pods that were reached elsewhere arrive on
 * its node. Lost ones come first, then the latest nodes. Those that could not be tested take turns.
 * @param nodes - oldest first
 */
export function listDuePaths(
  network: PodNetwork,
  nodes: readonly string[],
  records: ReadonlyMap<string, PathRecord>,
): readonly NetworkPath[] {
  const { pods, baseline } = network;
  const known = Map.groupBy(listKnownPods(network), ({ node }) => node);
  const withPods = new Set(pods.flatMap(({ workload, node }) => (baseline[workload]?.isReached === false ? [] : node)));
  const paths = nodes.toReversed().flatMap((node) => listNodePaths(network, node));
  const due = paths.flatMap((path) => {
    const last = records.get(getPathKey(path));
    if (last?.verdict.kind === 'lost') return { path, rank: -1 };
    const isOpen = !last || last.verdict.kind === 'unknown';
    const hasNewPods = known.get(path.node)?.some(({ name }) => !last?.pods.has(name));
    const isDue = path.direction === 'out' ? isOpen : hasNewPods || (isOpen && withPods.has(path.node));
    return isDue ? { path, rank: last?.at ?? 0 } : [];
  });
  return due
    .sort((a, b) => a.rank - b.rank)
    .slice(0, maxPathsAtOnce)
    .map(({ path }) => path);
}

/** A test that failed to be made neither clears a loss nor confirms it. The loss ends if no pod is left to ask. */
export function updatePathRecord(
  network: PodNetwork,
  last: PathRecord | undefined,
  test: Omit<PathRecord, 'since' | 'pods'>,
): PathRecord {
  const { kind } = test.verdict;
  if (last?.verdict.kind === 'lost' && kind === 'unknown' && choosePathCalls(network, test).length > 0) return last;
  const pods = new Set(listKnownPods(network).flatMap(({ name, node }) => (node === test.node ? name : [])));
  return { ...test, pods, since: last?.verdict.kind === kind ? last.since : test.at };
}

/** @param name - what the run calls the node */
export function toNetworkFindings(name: string, records: readonly PathRecord[]): readonly RunFinding[] {
  const about = { ...podNetwork, node: name };
  const losses = records.flatMap(({ direction, verdict, since, at }): readonly RunFinding[] => {
    if (verdict.kind !== 'lost') return [];
    const what = direction === 'in' ? 'other nodes cannot reach its pods' : 'it cannot reach the pods of other nodes';
    const text = `pod network: ${what} (tried ${joinFirst(verdict.pods, 2)})`;
    const waitUntil = at - since < settleMs ? 'patience' : undefined;
    return [
      { ...about, verdict: 'stop', waitUntil, text, brief: 'the pod network is broken', extent: 1, failsOn: [name] },
    ];
  });
  const worst = losses.find(isFinalStop) ?? losses[0];
  if (worst) return [worst];
  const text = 'pod network untested: no pod responded, perhaps because of a network policy';
  const kinds = records.map(({ verdict }) => verdict.kind);
  return kinds.includes('untested') && !kinds.includes('reached')
    ? [{ ...about, verdict: 'pass', text, extent: 0 }]
    : [];
}

export const untestedNetwork: RunFinding = {
  ...podNetwork,
  node: null,
  verdict: 'pass',
  text: 'pod network untested: the API server reached no pod on another node before the run either',
  extent: 0,
};

/** @param old - by unchanged node, whether a pod on it was reached */
export function countTestedNodes(records: readonly PathRecord[], old: ReadonlyMap<string, boolean>): NetworkCounts {
  const count = (all: readonly boolean[]) => ({ reachable: all.filter(Boolean).length, tested: all.length });
  const tested = records.filter(({ verdict }) => verdict.kind === 'reached' || verdict.kind === 'lost');
  const byNode = [...Map.groupBy(tested, ({ node }) => node).values()];
  return {
    new: count(byNode.map((own) => own.every(({ verdict }) => verdict.kind === 'reached'))),
    old: count([...old.values()]),
  };
}
