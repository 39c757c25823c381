import { parseContainerId } from '../logs/source.ts';
import type { Container, ContainerUsage, StaticPod } from './containers.ts';

/** Holds the container details that only Kubernetes reports, not Talos. */
export interface ContainerReport {
  readonly name: string;
  readonly restarts: number;
  /** The reason why the container is not running, e.g. "ImagePullBackOff", or null if it is. */
  readonly waiting: string | null;
  /** An example is "OOMKilled". It is null if the container has never exited. */
  readonly lastExitReason: string | null;
  readonly memoryLimitBytes: number | null;
  readonly cpuLimitCores: number | null;
}

export interface PodReport {
  /** The format is `NAMESPACE/NAME`. */
  readonly id: string;
  readonly node: string;
  readonly phase: string;
  /** This is Kubernetes' message about a waiting container, or empty if none is waiting. */
  readonly message: string;
  readonly containers: readonly ContainerReport[];
}

export interface PodUsage extends ContainerUsage {
  /** In percent of one core, and null until there are two readings. */
  readonly cpuPercent: number | null;
}

export type PodSortKey = 'name' | 'cpu' | 'memory' | 'restarts';

const sumValues = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

/**
 * Maps each pod ID to its usage. Talos reports zero for a pod's own row, so its containers are added up.
 * @param cpuPercents - see `getContainerCpuPercents`
 */
export function getPodUsages(
  usages: readonly ContainerUsage[],
  cpuPercents: ReadonlyMap<string, number>,
): ReadonlyMap<string, PodUsage> {
  const containers = usages.filter(({ id }) => parseContainerId(id).container !== null);
  const pods = [...Map.groupBy(containers, ({ id }) => parseContainerId(id).pod)].map(([id, own]) => {
    const known = own.flatMap((usage) => cpuPercents.get(usage.id) ?? []);
    const use: PodUsage = {
      id,
      memoryBytes: sumValues(own.map(({ memoryBytes }) => memoryBytes)),
      cpuSeconds: sumValues(own.map(({ cpuSeconds }) => cpuSeconds)),
      cpuPercent: known.length === 0 ? null : sumValues(known),
    };
    return [id, use] as const;
  });
  return new Map(pods);
}

/** Puts the busiest pod first, by CPU once that is known, and otherwise by memory. */
export const compareByLoad = (a: PodUsage | undefined, b: PodUsage | undefined): number =>
  (b?.cpuPercent ?? -1) - (a?.cpuPercent ?? -1) || (b?.memoryBytes ?? -1) - (a?.memoryBytes ?? -1);

/**
 * Adds up the reports of a pod's containers. The total has a memory or CPU limit only if every container has that
 * limit.
 */
export function sumContainerReports(containers: readonly ContainerReport[]): Omit<ContainerReport, 'name'> {
  const limit = (limits: readonly (number | null)[]): number | null =>
    limits.length === 0 || limits.includes(null) ? null : sumValues(limits.map(Number));
  const ends = containers.flatMap(({ lastExitReason }) => lastExitReason ?? []);
  return {
    restarts: sumValues(containers.map(({ restarts }) => restarts)),
    waiting: containers.find(({ waiting }) => waiting !== null)?.waiting ?? null,
    lastExitReason: ends.find((end) => end === 'OOMKilled') ?? ends[0] ?? null,
    memoryLimitBytes: limit(containers.map(({ memoryLimitBytes }) => memoryLimitBytes)),
    cpuLimitCores: limit(containers.map(({ cpuLimitCores }) => cpuLimitCores)),
  };
}

/** Combines what Talos and Kubernetes report about a pod. */
export interface NodePod {
  readonly id: string;
  /** These are Talos' rows for the sandbox and then the containers. There are none if the pod never started. */
  readonly rows: readonly Container[];
  readonly use: PodUsage | undefined;
  readonly report: PodReport | undefined;
}

const countPodRestarts = ({ report }: NodePod): number => sumContainerReports(report?.containers ?? []).restarts;

const podComparators: Readonly<Record<PodSortKey, (a: NodePod, b: NodePod) => number>> = {
  name: () => 0,
  cpu: (a, b) => compareByLoad(a.use, b.use),
  memory: (a, b) => (b.use?.memoryBytes ?? -1) - (a.use?.memoryBytes ?? -1),
  restarts: (a, b) => countPodRestarts(b) - countPodRestarts(a),
};

/** Pending pods that only Kubernetes knows about come before the pods that Talos lists. */
export function buildNodePods(
  containers: readonly Container[],
  usages: ReadonlyMap<string, PodUsage>,
  reports: readonly PodReport[],
  sort: PodSortKey,
): readonly NodePod[] {
  const rowsByPod = Map.groupBy(containers, ({ id }) => parseContainerId(id).pod);
  const reported = new Map(reports.map((report) => [report.id, report]));
  const toNodePod = (id: string): NodePod => ({
    id,
    rows: rowsByPod.get(id) ?? [],
    use: usages.get(id),
    report: reported.get(id),
  });
  const pending = reports.filter(({ id, phase }) => phase === 'Pending' && !rowsByPod.has(id));
  return [
    ...pending.map(({ id }) => toNodePod(id)),
    ...[...rowsByPod.keys()].sort().map(toNodePod).sort(podComparators[sort]),
  ];
}

/** A failing pod, as reported by the kubelet, the Kubernetes API or the container list. */
export interface PodFailure extends Pick<StaticPod, 'id' | 'restarts' | 'running' | 'lastExit' | 'waiting'> {
  readonly container?: string;
  /** That container's limit, if it is known to have one. */
  readonly memoryLimitBytes?: number;
  /** A runtime from a Talos extension, e.g. "kata" or "nvidia". It is missing for the default runtime. */
  readonly runtimeClass?: string;
}

/** A pod that is waiting for its image, or a warning event about a controller that creates pods. */
export interface PodWarning {
  readonly namespace: string;
  /** The kind and name of the object, e.g. "ReplicaSet/web-6d4cf56db6". */
  readonly object: string;
  readonly reason: string;
  readonly message: string;
  /** The start time in ms since the epoch, or null if not reported. */
  readonly at: number | null;
  /** The time when Kubernetes last reported the warning. It is missing for a current status. */
  readonly lastAt?: number | null;
  /** Set if the whole pod is waiting to be scheduled or to terminate. */
  readonly held?: { readonly state: 'Pending' | 'Terminating'; readonly node: string };
  /** This describes the affected container and its node. It is missing for an event. */
  readonly pod?: PodFailure & { readonly node: string; readonly isReady: boolean };
}
