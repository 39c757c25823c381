import type { ActionRequest } from '../../domain/actions/types.ts';
import { minute, second } from '../../domain/duration.ts';
import type { PlanInput } from '../../domain/preflight/plan.ts';
import type { KubernetesReport } from '../../domain/preflight/survey.ts';
import type { Client } from '../../talosctl/client.ts';
import type { AuditEntry } from '../audit.ts';
import type { Feed } from '../feed.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import type { SurveyStore } from '../preflight/survey-store.ts';
import type { ClusterStore } from '../store.ts';

/** The time limits of a request, in ms. */
interface ActionLimits {
  /** For the command itself, by kind of request. */
  readonly command: Readonly<Record<ActionRequest['kind'], number>>;
  /** For the result to appear after the command. */
  readonly watch: Readonly<Record<ActionRequest['kind'], number>>;
  /** Between two checks. */
  readonly look: number;
  /** For the calls of one check. */
  readonly call: number;
  /** Of the Kubernetes API, for all that is asked of it at once. */
  readonly kubernetes: number;
  /** If its check is older than this, a question is withdrawn and the check repeated. */
  readonly question: number;
  /** Between two rounds of evictions. */
  readonly evict: number;
}

const usual = {
  service: 2 * minute,
  defragment: 5 * minute,
  'forfeit leadership': minute,
  disarm: minute,
  'remove member': minute,
  'delete node': minute,
  cordon: minute,
  drain: minute,
  uncordon: minute,
  // The machine restarts, and a database can have gigabytes.
  'wipe etcd': 15 * minute,
  'restore etcd': 30 * minute,
} as const;

export const actionLimits: ActionLimits = {
  command: { ...usual, drain: 5 * minute },
  // The order is only in the memory of the machine: if etcd has not started by then, it was forgotten in a restart.
  watch: { ...usual, 'restore etcd': 5 * minute },
  look: second,
  call: 10 * second,
  kubernetes: 20 * second,
  question: 10 * minute,
  evict: 2 * second,
};

/** Until when the API server is asked. */
export interface ApiLimits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

/** What short commands work with. */
export interface ActionOptions {
  readonly cluster: ClusterStore;
  readonly feed: Pick<Feed, 'askAll' | 'readNow' | 'note'>;
  /** Audited: every command that changes something is logged before and after it runs. */
  readonly client: Client;
  /** The source of the kubeconfig for deleting a Node object. */
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'programVersion'>;
  readonly surveyStore: SurveyStore;
  /** The cluster as it is known now. */
  readonly input: () => PlanInput;
  /** @throws AppError if it cannot be read; never contains a secret. */
  readonly listNodes: (kubeconfig: string, limits: ApiLimits) => Promise<KubernetesReport['nodes']>;
  /** @throws AppError if the change was refused; never contains a secret. */
  readonly deleteNode: (kubeconfig: string, name: string, limits: ApiLimits) => Promise<void>;
  /** @throws AppError if the change was refused; never contains a secret. */
  readonly setCordon: (kubeconfig: string, name: string, isCordoned: boolean, limits: ApiLimits) => Promise<void>;
  /** What a drain needs to know. @throws AppError if it cannot be read; never contains a secret. */
  readonly readKubernetes: (kubeconfig: string, limits: ApiLimits) => Promise<KubernetesReport>;
  /**
   * Evicts the pods of a node once, with the path of each eviction told before it is sent.
   *
   * @returns those that were still there. @throws AppError if that was not possible; never contains a secret.
   */
  readonly evictPods: (
    kubeconfig: string,
    name: string,
    limits: ApiLimits,
    before: (path: string) => void,
    keepsUnmanaged?: boolean,
  ) => Promise<readonly { readonly pod: string; readonly refusal: string | null }[]>;
  /** Writes to the audit log, for changes without talosctl. @throws AppError when it cannot be written. */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
  /** Why a node is busy, because a run is working on it; null if it is not. */
  readonly whyBusy: (address: string) => string | null;
  /** How to open the log of a service on the node with this name. Default: with the key of the live view. */
  readonly forLog?: ((service: string, node: string) => string) | undefined;
  readonly limits: ActionLimits;
  /** In ms since the epoch. */
  readonly now: () => number;
}
