import { computeCpuPercent, type ReadingPair } from './processes.ts';

/** Describes one row of `talosctl containers`, for Talos itself or, with `-k`, for Kubernetes. */
export interface Container {
  readonly namespace: string;
  /**
   * talosctl accepts this ID, e.g. in `logs -k`. In Kubernetes it is `NAMESPACE/POD` for a pod's sandbox, and otherwise
   * `NAMESPACE/POD:NAME[:HASH]`.
   */
  readonly id: string;
  /** The ID in readable form. */
  readonly name: string;
  /** True if talosctl lists the container below its pod. */
  readonly isInPod: boolean;
  readonly image: string;
  /** Null once the container has exited. */
  readonly pid: number | null;
  /** Examples are RUNNING, CONTAINER_RUNNING, SANDBOX_READY and CONTAINER_EXITED. */
  readonly status: string;
}

/** Describes one row of `talosctl stats`. */
export interface ContainerUsage {
  readonly id: string;
  readonly memoryBytes: number;
  /** The total CPU time since the container started. */
  readonly cpuSeconds: number;
}

/** Holds the kubelet's status of a pod that Talos runs, from `get staticpodstatus`. */
export interface StaticPod {
  /** The format is `NAMESPACE/NAME`. */
  readonly id: string;
  /** Examples are Running, Pending and Failed. It is null if the kubelet does not report it. */
  readonly phase: string | null;
  /** Null if the kubelet does not report it. */
  readonly isReady: boolean | null;
  /** When readiness last changed, if known, by the machine's clock, in ms since the epoch. */
  readonly changedAt?: number | null;
  /** Lists the conditions that are not met, with the reasons that Kubernetes gives. */
  readonly unmet: readonly string[];
  /** The total over all containers, or null if the kubelet does not report it. */
  readonly restarts: number | null;
  /** The images of the containers that are running or ran last. */
  readonly images: readonly string[];
  /** Gives the first running container, if any is reported, and its start time by the machine's clock. */
  readonly running?: { readonly container: string; readonly since: number };
  /** Describes the first container that has exited or was restarted, if there is one. */
  readonly lastExit?: {
    readonly container: string;
    readonly code: number;
    readonly ranMs?: number;
    /** Its reason is OOMKilled. */
    readonly isOutOfMemory?: true;
    /** Explains why the runtime could not start the container. Such a container has no log. */
    readonly startError?: string;
  };
  /** Explains why a container cannot start, e.g. "ErrImagePull: …". Waiting for a restart does not count. */
  readonly waiting?: string;
}

/** Maps each container ID to its CPU usage between two readings, in percent of one CPU. */
export function getContainerCpuPercents({
  now,
  at,
  before,
  beforeAt,
}: ReadingPair<readonly ContainerUsage[]>): ReadonlyMap<string, number> {
  const known = new Map(before.map(({ id, cpuSeconds }) => [id, cpuSeconds]));
  return new Map(
    now.flatMap(({ id, cpuSeconds }) => {
      const old = known.get(id);
      const share = old === undefined ? null : computeCpuPercent(cpuSeconds, old, at - beforeAt);
      return share === null ? [] : [[id, share] as const];
    }),
  );
}

const statusLabels: Readonly<Record<string, string>> = {
  RUNNING: 'running',
  CONTAINER_RUNNING: 'running',
  // Only Kubernetes knows whether the pod is ready.
  SANDBOX_READY: 'running',
  SANDBOX_NOTREADY: 'stopped',
  CONTAINER_EXITED: 'ended',
  CONTAINER_CREATED: 'created',
  CONTAINER_UNKNOWN: 'unknown',
};

export function formatContainerStatus(status: string): string {
  return statusLabels[status] ?? status.toLowerCase().replaceAll('_', ' ');
}

export const isContainerRunning = ({ status }: Container): boolean => formatContainerStatus(status) === 'running';

/**
 * Returns the IDs of pods in which only the sandbox runs, because their image cannot be pulled or they keep exiting.
 * The sandbox of such a pod is still reported as running.
 */
export function findSandboxOnlyPods(containers: readonly Container[]): ReadonlySet<string> {
  const running = containers
    .filter((container) => container.isInPod && isContainerRunning(container))
    .map(({ id }) => id.split(':')[0]);
  const inUse = new Set(running);
  return new Set(containers.flatMap(({ id, isInPod }) => (isInPod || inUse.has(id) ? [] : [id])));
}

/** `talosctl image list` prints one row for each name of an image. */
export interface ImageListRow {
  /** Examples are "registry.k8s.io/pause:3.10", "registry.k8s.io/pause@sha256:…" and "sha256:…". */
  readonly name: string;
  readonly digest: string;
  /** The compressed size, rounded to two or three digits, or null if it cannot be parsed. */
  readonly bytes: number | null;
  /** When the machine pulled the image, in ms since the epoch, or null if it cannot be parsed. */
  readonly createdAt: number | null;
  /** The labels are kept as talosctl prints them. This is null if there are none, and before talosctl 1.13. */
  readonly labels: string | null;
}

/** An image has several names, because containerd lists its tag, digest and configuration separately. */
export interface ContainerImage extends Omit<ImageListRow, 'name'> {
  /** The name with a tag comes first. */
  readonly names: readonly string[];
  /** Names the containers that use the image. Any that refer to it by another name may be missing. */
  readonly usedBy: readonly string[];
}

export type ImageSortKey = 'size' | 'name';

const rankImageName = (name: string): number => (name.startsWith('sha256:') ? 2 : name.includes('@') ? 1 : 0);

export const getImageName = ({ names }: ContainerImage): string => names[0] ?? '';

/** Merges the rows of each image, and adds the containers that use it. */
export function groupImages(
  rows: readonly ImageListRow[],
  containers: readonly Container[],
): readonly ContainerImage[] {
  const same = Map.groupBy(rows, ({ digest, name }) => digest || name);
  return [...same.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { name: _, ...rest } = first;
    const names = group.map(({ name }) => name).toSorted((a, b) => rankImageName(a) - rankImageName(b));
    const usedBy = containers.filter(({ image }) => names.includes(image)).map(({ name }) => name);
    return [{ ...rest, names, usedBy }];
  });
}

const compareImageNames = (a: ContainerImage, b: ContainerImage): number =>
  getImageName(a) < getImageName(b) ? -1 : 1;

/** Sorts by name, or by size with the largest first. */
export function sortImages(images: readonly ContainerImage[], sort: ImageSortKey): readonly ContainerImage[] {
  if (sort === 'name') return images.toSorted(compareImageNames);
  return images.toSorted((a, b) => (b.bytes ?? -1) - (a.bytes ?? -1) || compareImageNames(a, b));
}
