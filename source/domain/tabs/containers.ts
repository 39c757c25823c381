import { processCpuPercent, type Two } from './processes.ts';

/** One row of `talosctl containers`, from Talos itself or (`-k`) from Kubernetes. */
export interface Container {
  readonly namespace: string;
  /**
   * The id for talosctl (`logs -k`); in Kubernetes `NAMESPACE/POD` for a pod's sandbox, otherwise
   * `NAMESPACE/POD:NAME[:HASH]`.
   */
  readonly id: string;
  /** The id in readable form. */
  readonly name: string;
  /** True if the container is listed below its pod. */
  readonly isInPod: boolean;
  readonly image: string;
  /** null if it has exited. */
  readonly pid: number | null;
  /** RUNNING, CONTAINER_RUNNING, SANDBOX_READY, CONTAINER_EXITED, … */
  readonly status: string;
}

/** One row of `talosctl stats`. */
export interface ContainerUse {
  readonly id: string;
  readonly memoryBytes: number;
  /** CPU time since its start, in seconds. */
  readonly cpuSeconds: number;
}

/** `get staticpodstatus`: the kubelet's status of a pod that Talos runs. */
export interface StaticPod {
  /** `NAMESPACE/NAME`. */
  readonly id: string;
  /** Running, Pending, Failed, …; null if not reported. */
  readonly phase: string | null;
  /** null if not reported. */
  readonly isReady: boolean | null;
  /** Since when it is ready, or is not, by the machine's clock, in ms since the epoch; null or missing if unknown. */
  readonly changedAt?: number | null;
  /** Conditions that are not met, with the reason from Kubernetes. */
  readonly unmet: readonly string[];
  /** Sum of all its containers; null if not reported. */
  readonly restarts: number | null;
  /** Of the containers that run, or ran last. */
  readonly images: readonly string[];
  /** Its first running container, and when that started by the machine's clock; missing if none is reported. */
  readonly running?: { readonly container: string; readonly since: number };
  /** The first of its containers that has ended, or was restarted; missing if there is none. */
  readonly lastExit?: {
    readonly container: string;
    readonly code: number;
    readonly ranMs?: number;
    /** Why the runtime could not start it. Such a container has no log. */
    readonly startError?: string;
  };
  /** Why a container cannot start, e.g. "ErrImagePull: …"; missing if it only waits for its next restart. */
  readonly waiting?: string;
}

/** CPU usage of each container between two readings, in percent of one CPU, by its ID. */
export function containerShares({
  now,
  at,
  before,
  beforeAt,
}: Two<readonly ContainerUse[]>): ReadonlyMap<string, number> {
  const known = new Map(before.map(({ id, cpuSeconds }) => [id, cpuSeconds]));
  return new Map(
    now.flatMap(({ id, cpuSeconds }) => {
      const old = known.get(id);
      const share = old === undefined ? null : processCpuPercent(cpuSeconds, old, at - beforeAt);
      return share === null ? [] : [[id, share] as const];
    }),
  );
}

const words: Readonly<Record<string, string>> = {
  RUNNING: 'running',
  CONTAINER_RUNNING: 'running',
  SANDBOX_READY: 'ready',
  SANDBOX_NOTREADY: 'not ready',
  CONTAINER_EXITED: 'ended',
  CONTAINER_CREATED: 'created',
  CONTAINER_UNKNOWN: 'unknown',
};

/** A status as one word. Unknown values stay as Talos has them. */
export function statusWord(status: string): string {
  return words[status] ?? status.toLowerCase().replaceAll('_', ' ');
}

export const isRunning = ({ status }: Container): boolean => ['running', 'ready'].includes(statusWord(status));

/**
 * Pods of which nothing runs but the sandbox, by their IDs: their image cannot be pulled, or they end again and again. The
 * sandbox itself is "ready" all the same.
 */
export function emptyPods(containers: readonly Container[]): ReadonlySet<string> {
  const running = containers.filter((one) => one.isInPod && isRunning(one)).map(({ id }) => id.split(':')[0]);
  const inUse = new Set(running);
  return new Set(containers.flatMap(({ id, isInPod }) => (isInPod || inUse.has(id) ? [] : [id])));
}

/** One row of `talosctl image list`: one name of an image. */
export interface ImageName {
  /** E.g. "registry.k8s.io/pause:3.10", "registry.k8s.io/pause@sha256:…" or "sha256:…". */
  readonly name: string;
  readonly digest: string;
  /** Compressed size as pulled, rounded to two or three digits. null if it cannot be parsed. */
  readonly bytes: number | null;
  /** When this machine got it, in ms since the epoch; null if it cannot be parsed. */
  readonly createdAt: number | null;
  /** As printed by talosctl; null if there are none, and before talosctl 1.13. */
  readonly labels: string | null;
}

/** An image with all its names: containerd has one each for its tag, digest and configuration. */
export interface Image extends Omit<ImageName, 'name'> {
  /** The name with a tag comes first. */
  readonly names: readonly string[];
  /** Names of the containers created from it. Some may be missing if they refer to the image by another name. */
  readonly usedBy: readonly string[];
}

export type ImageSort = 'size' | 'name';

const rankOf = (name: string): number => (name.startsWith('sha256:') ? 2 : name.includes('@') ? 1 : 0);

export const nameOf = ({ names }: Image): string => names[0] ?? '';

/** Each image once, with the containers that use it. */
export function imagesOf(listed: readonly ImageName[], containers: readonly Container[]): readonly Image[] {
  const same = Map.groupBy(listed, ({ digest, name }) => digest || name);
  return [...same.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { name: _, ...rest } = first;
    const names = group.map(({ name }) => name).toSorted((a, b) => rankOf(a) - rankOf(b));
    const usedBy = containers.filter(({ image }) => names.includes(image)).map(({ name }) => name);
    return [{ ...rest, names, usedBy }];
  });
}

const byName = (a: Image, b: Image): number => (nameOf(a) < nameOf(b) ? -1 : 1);

/** By size (largest first) or by name. */
export function sortImages(images: readonly Image[], sort: ImageSort): readonly Image[] {
  if (sort === 'name') return images.toSorted(byName);
  return images.toSorted((a, b) => (b.bytes ?? -1) - (a.bytes ?? -1) || byName(a, b));
}
