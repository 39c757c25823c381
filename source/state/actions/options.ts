import type { ActionRequest } from '../../domain/actions/types.ts';
import { minuteMs, secondMs } from '../../domain/base/duration.ts';
import type { MoveReading, PodToRelease } from '../../domain/drain/moves.ts';
import type { ReleasedPod } from '../../domain/drain/temporary-changes.ts';
import type { PodSelector } from '../../domain/forecast/drain-order.ts';
import type { PlanInput } from '../../domain/preflight/plan.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { AuditEntry } from '../audit.ts';
import type { ApiCallLimits } from '../call-limits.ts';
import type { ChangeGate } from '../change-gate.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import type { SurveyStore } from '../preflight/survey-store.ts';
import type { ClusterStore } from '../store.ts';

/** What a drain needs to start new pods first. Each call throws an AppError without secrets on failure. */
interface MoveCalls {
  /** `upgrade.startPodsFirst`. What an earlier drain has left is undone even without it. */
  readonly isEnabled: boolean;
  readonly read: (kubeconfig: string, namespaces: readonly string[], limits: ApiCallLimits) => Promise<MoveReading>;
  /** Returns the reason if Kubernetes refuses. */
  readonly release: (kubeconfig: string, pod: PodToRelease, limits: ApiCallLimits) => Promise<string | null>;
  readonly restore: (kubeconfig: string, pod: ReleasedPod, limits: ApiCallLimits) => Promise<void>;
  readonly setTaints: (
    kubeconfig: string,
    nodes: readonly string[],
    isWanted: boolean,
    limits: ApiCallLimits,
  ) => Promise<void>;
}

/** All values are in ms. */
interface ActionTimings {
  /** The timeout of the command itself, by kind of request. */
  readonly command: Readonly<Record<ActionRequest['kind'], number>>;
  /** The timeout for the result to appear after the command. */
  readonly watch: Readonly<Record<ActionRequest['kind'], number>>;
  /** The interval between two polls while waiting for a step's result. */
  readonly observe: number;
  /** The timeout for the calls of one check. */
  readonly call: number;
  /** The timeout for one batch of Kubernetes API requests. */
  readonly kubernetes: number;
  /** If the user confirms later than this after a check, the confirmation is discarded and the check is repeated. */
  readonly question: number;
  /** The interval between two rounds of evictions. */
  readonly evict: number;
}

const defaultTimeoutMsByKind = {
  service: 2 * minuteMs,
  defragment: 5 * minuteMs,
  'forfeit leadership': minuteMs,
  disarm: minuteMs,
  'remove member': minuteMs,
  'delete node': minuteMs,
  cordon: minuteMs,
  drain: minuteMs,
  uncordon: minuteMs,
  // These take longer because the machine restarts and a database can be gigabytes in size.
  'wipe etcd': 15 * minuteMs,
  'restore etcd': 30 * minuteMs,
} as const;

export const defaultActionTimings: ActionTimings = {
  command: { ...defaultTimeoutMsByKind, drain: 5 * minuteMs },
  // A restart loses the restore request, which is only in memory. That is assumed if etcd has not started in time.
  watch: { ...defaultTimeoutMsByKind, 'restore etcd': 5 * minuteMs },
  observe: secondMs,
  call: 10 * secondMs,
  kubernetes: 20 * secondMs,
  question: 10 * minuteMs,
  evict: 2 * secondMs,
};

export interface ActionDependencies {
  readonly changeGate: ChangeGate;
  readonly cluster: ClusterStore;
  readonly feed: Pick<ClusterFeed, 'readFromNodes' | 'readNow' | 'note'>;
  /** This client is audited, so every command that changes something is logged before and after it runs. */
  readonly client: TalosClient;
  /** This provides the kubeconfig for changing a Node object. */
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'programVersion'>;
  readonly surveyStore: SurveyStore;
  /** Returns what is currently known about the cluster. */
  readonly input: () => PlanInput;
  /** @throws AppError if the nodes cannot be read. The error never contains a secret. */
  readonly listNodes: (kubeconfig: string, limits: ApiCallLimits) => Promise<KubernetesReport['nodes']>;
  /** @throws AppError if the change is refused. The error never contains a secret. */
  readonly deleteNode: (kubeconfig: string, name: string, limits: ApiCallLimits) => Promise<void>;
  /** @throws AppError if the change is refused. The error never contains a secret. */
  readonly setCordon: (kubeconfig: string, name: string, isCordoned: boolean, limits: ApiCallLimits) => Promise<void>;
  /** Reads the data that a drain needs. @throws AppError on failure. The error never contains a secret. */
  readonly readKubernetes: (kubeconfig: string, limits: ApiCallLimits) => Promise<KubernetesReport>;
  /**
   * Runs one round of evictions and returns the pods that were still there. `before` receives each eviction's path
   * before it is sent. @throws AppError on failure. The error never contains a secret.
   */
  readonly evictPods: (
    kubeconfig: string,
    name: string,
    limits: ApiCallLimits,
    before: (path: string) => void,
    select?: PodSelector,
  ) => Promise<readonly { readonly pod: string; readonly refusal: string | null }[]>;
  readonly moves: MoveCalls;
  /** Logs a change made without talosctl to the audit log. @throws AppError if the log cannot be written. */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
  readonly getBusyReason: (address: string) => string | null;
  /** Names a run of this computer that is in the middle of a step. */
  readonly describeWorkingRun?: () => string | null;
  /** Returns a hint on how to open a service's log on the named node. The default names the live view's key. */
  readonly logHint?: ((service: string, node: string) => string) | undefined;
  readonly limits: ActionTimings;
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
}
