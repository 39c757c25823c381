import type { HttpProbe } from '../kubernetes/pod-request.ts';

/** A ready pod in the pod network that has such a probe. */
export interface ProbedPod {
  /** "NAMESPACE/NAME" */
  readonly name: string;
  readonly workload: string;
  readonly node: string;
  readonly probe: HttpProbe;
}

export interface PodCall {
  readonly pod: ProbedPod;
  /** The control plane whose API server connects. Null for the cluster endpoint, which may lead to any of them. */
  readonly from: string | null;
}

/** The cluster endpoint may lead to the pod's own node. Such a call needs no network between nodes, and passes any policy. */
export const mayBeLocal = ({ pod, from }: PodCall, controlPlanes: readonly string[]): boolean =>
  from === null && controlPlanes.includes(pod.node);

/** It is `unknown` if the API server did not try, or could not be asked. */
export type CallOutcome = 'reached' | 'lost' | 'unknown';

export interface PodCallResult extends PodCall {
  readonly outcome: CallOutcome;
}

export interface WorkloadReach {
  readonly isReached: boolean;
  /** It was reached only on this control plane, perhaps by the API server there, which no network policy keeps out. */
  readonly onlyOn?: string | undefined;
}

/** By workload: whether its pods were reached on nodes that had not changed yet. By `getPathKey`: a path that was lost. */
export type NetworkBaseline = Readonly<Record<string, WorkloadReach>>;

/** All names are those in Kubernetes. */
export interface PodNetwork {
  readonly pods: readonly ProbedPod[];
  readonly controlPlanes: readonly string[];
  /** The control planes whose own API servers can be asked. */
  readonly servers: readonly string[];
  /** The nodes that are on trial, such as the upgraded ones. */
  readonly changed: ReadonlySet<string>;
  readonly baseline: NetworkBaseline;
}

/** Whether others reach the node's pods (`in`), or its API server reaches theirs (`out`). */
export interface NetworkPath {
  readonly node: string;
  readonly direction: 'in' | 'out';
}

export type PathVerdict =
  { readonly kind: 'reached' | 'untested' | 'unknown' } | { readonly kind: 'lost'; readonly pods: readonly string[] };
