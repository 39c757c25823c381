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

/** All values are in ms. */
interface ActionLimits {
  /** The timeout of the command itself, by kind of request. */
  readonly command: Readonly<Record<ActionRequest['kind'], number>>;
  /** The timeout for the result to appear after the command. */
  readonly watch: Readonly<Record<ActionRequest['kind'], number>>;
  /** The interval between two checks. */
  readonly look: number;
  /** The timeout for the calls of one check. */
  readonly call: number;
  /** The timeout for one batch of Kubernetes API requests. */
  readonly kubernetes: number;
  /** If a confirmation prompt's check is older than this, the prompt is withdrawn and the check is repeated. */
  readonly question: number;
  /** The interval between two rounds of evictions. */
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
  // These take longer because the machine restarts and a database can be gigabytes in size.
  'wipe etcd': 15 * minute,
  'restore etcd': 30 * minute,
} as const;

export const actionLimits: ActionLimits = {
  command: { ...usual, drain: 5 * minute },
  // The restore request is held only in the machine's memory. If etcd has not started by then, a restart lost it.
  watch: { ...usual, 'restore etcd': 5 * minute },
  look: second,
  call: 10 * second,
  kubernetes: 20 * second,
  question: 10 * minute,
  evict: 2 * second,
};

export interface ApiLimits {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
}

export interface ActionOptions {
  readonly cluster: ClusterStore;
  readonly feed: Pick<Feed, 'readFromNodes' | 'readNow' | 'note'>;
  /** This client is audited, so every command that changes something is logged before and after it runs. */
  readonly client: Client;
  /** This provides the kubeconfig for changing a Node object. */
  readonly survey: Pick<SurveyReader, 'readKubeconfig' | 'programVersion'>;
  readonly surveyStore: SurveyStore;
  /** Returns what is currently known about the cluster. */
  readonly input: () => PlanInput;
  /** @throws AppError if the nodes cannot be read. The error never contains a secret. */
  readonly listNodes: (kubeconfig: string, limits: ApiLimits) => Promise<KubernetesReport['nodes']>;
  /** @throws AppError if the change is refused. The error never contains a secret. */
  readonly deleteNode: (kubeconfig: string, name: string, limits: ApiLimits) => Promise<void>;
  /** @throws AppError if the change is refused. The error never contains a secret. */
  readonly setCordon: (kubeconfig: string, name: string, isCordoned: boolean, limits: ApiLimits) => Promise<void>;
  /** Reads the data that a drain needs. @throws AppError on failure. The error never contains a secret. */
  readonly readKubernetes: (kubeconfig: string, limits: ApiLimits) => Promise<KubernetesReport>;
  /**
   * Runs one round of evictions and returns the pods that were still there. `before` receives each eviction's path
   * before it is sent. @throws AppError on failure. The error never contains a secret.
   */
  readonly evictPods: (
    kubeconfig: string,
    name: string,
    limits: ApiLimits,
    before: (path: string) => void,
    keepsUnmanaged?: boolean,
  ) => Promise<readonly { readonly pod: string; readonly refusal: string | null }[]>;
  /** Logs a change made without talosctl to the audit log. @throws AppError if the log cannot be written. */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
  /** Returns a reason if a run is working on the node, and otherwise null. */
  readonly getBusyReason: (address: string) => string | null;
  /** Returns a hint on how to open a service's log on the named node. The default names the live view's key. */
  readonly forLog?: ((service: string, node: string) => string) | undefined;
  readonly limits: ActionLimits;
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
}
