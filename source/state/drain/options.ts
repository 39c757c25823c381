import type { MoveQuery, MoveReading, PodToRelease } from '../../domain/drain/moves.ts';
import type { PodPort, PortResponse } from '../../domain/drain/serving.ts';
import type { PodSelector } from '../../domain/drain/stages.ts';
import type { ReleasedPod } from '../../domain/drain/temporary-changes.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import type { AuditEntry } from '../audit.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { KubernetesAccess, KubernetesCall } from '../preflight/call-kubernetes.ts';

/** What a drain needs beyond evictions. */
export interface MoveCalls {
  /** `upgrade.startPodsFirst`. What an earlier drain has left is undone even without it. */
  readonly isEnabled: boolean;
  readonly read: (kubeconfig: string, query: MoveQuery, limits: ApiCallLimits) => Promise<MoveReading>;
  /** Returns the reason if Kubernetes refuses. */
  readonly release: (kubeconfig: string, pod: PodToRelease, limits: ApiCallLimits) => Promise<string | null>;
  readonly restore: (kubeconfig: string, pod: ReleasedPod, limits: ApiCallLimits) => Promise<void>;
  readonly setTaints: (
    kubeconfig: string,
    nodes: readonly string[],
    isWanted: boolean,
    limits: ApiCallLimits,
  ) => Promise<void>;
  readonly listReleased: (kubeconfig: string, node: string, limits: ApiCallLimits) => Promise<readonly string[]>;
  readonly deletePod: (kubeconfig: string, pod: string, uid: string, limits: ApiCallLimits) => Promise<void>;
  /** Absent if `upgrade.testPodNetwork` is off. */
  readonly callPorts?: (
    kubeconfig: string,
    ports: readonly PodPort[],
    limits: ApiCallLimits,
  ) => Promise<readonly PortResponse[]>;
}

/** Each call throws an AppError without secrets on failure. */
export interface DrainCalls {
  readonly setCordon: (kubeconfig: string, name: string, isCordoned: boolean, limits: ApiCallLimits) => Promise<void>;
  readonly readKubernetes: KubernetesCall<KubernetesReport>;
  /** Runs one round of evictions, and returns the pods that were still there. `before` gets each one's path first. */
  readonly evictPods: (
    kubeconfig: string,
    name: string,
    limits: ApiCallLimits,
    before: (path: string) => void,
    select?: PodSelector,
  ) => Promise<readonly { readonly pod: string; readonly uid: string; readonly refusal: string | null }[]>;
  readonly moves: MoveCalls;
}

export interface AuditedAccess extends KubernetesAccess {
  /** Logs a change made without talosctl to the audit log. @throws AppError if the log cannot be written */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
}

export interface DrainOptions extends AuditedAccess, DrainCalls {
  /** In ms: the timeout of each wait, and the interval between two rounds of evictions. */
  readonly limits: { readonly command: { readonly drain: number }; readonly evict: number };
  readonly now: () => number;
}

export interface DrainedNodeRef {
  /** Its name in Kubernetes. */
  readonly name: string;
  /** For the audit log. */
  readonly address: string | null;
}
