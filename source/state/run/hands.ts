import type { PlannedCommand } from '../../domain/preflight/plan.ts';
import type { ReleaseTable } from '../../domain/releases.ts';
import type { CordonedNode } from '../../domain/run/left-running.ts';
import type { RunCheck } from '../../domain/run/recheck-power.ts';
import type { InstallImage } from '../../domain/run/report.ts';
import type { StorageAnswer } from '../../domain/run/storage-wait.ts';
import type {
  Action,
  Asked,
  Observation,
  RunNode,
  RunOverride,
  RunPlan,
  RunSnapshot,
  RunState,
} from '../../domain/run/types.ts';
import type { ListedWorkloads } from '../../domain/run/workloads.ts';
import type { StorageReading } from '../../domain/storage/types.ts';
import type { runGate } from '../../run-step/run-gate.ts';
import type { Client } from '../../talosctl/client.ts';
import type { ActionOptions, ApiLimits } from '../actions/options.ts';
import type { NewConfigurations } from '../apply/new-configurations.ts';
import type { AuditEntry } from '../audit.ts';
import type { Feed } from '../feed.ts';
import type { SurveyReader } from '../preflight/survey.ts';
import type { SurveyStore } from '../preflight/survey-store.ts';
import type { ClusterStore } from '../store.ts';
import type { ControlPlanesOptions } from '../upgrade-k8s/control-planes.ts';

/** Shows the current activity in one line. @param until - its latest end, in ms since the epoch. */
export type Tell = (words: string, until?: number) => void;

export interface DrainProgress {
  readonly tell: Tell;
  /** Reports a problem that does not stop the step. */
  readonly warn: (problem: string) => void;
  /** Judges the cluster again after a wait. @returns why the drain must not begin; null if it may */
  readonly whyNot: () => Promise<string | null>;
}

/** What a check has found; see the event `checked`. */
export interface CheckResult {
  readonly blocked: readonly string[];
  readonly found: Asked | null;
  readonly checks: readonly RunCheck[];
  /** Overrides whose blocker has gone; missing if there are none. */
  readonly endedOverrides?: readonly RunOverride[];
}

/** The current state of the other etcd members. */
export interface MembersAnswer {
  /** Why the node must stay up, because etcd would lose quorum. null: it may go down. */
  readonly against: string | null;
  /** False if none of them responded; then the network here may be down. */
  readonly isHeard: boolean;
}

/**
 * What a run does in the cluster, but for the step itself. None of these throws for a fault of talosctl or of the
 * cluster, and none starts anything once the signal is aborted: it then ends its children and settles soon.
 */
export interface Hands {
  /** Takes the etcd snapshot and pulls the images; skips what is already done. */
  prepare(
    state: RunState,
    tell: Tell,
    signal: AbortSignal,
  ): Promise<{ readonly problems: readonly string[]; readonly snapshot: RunSnapshot | null }>;
  /** The preflight for one node and one action, from values that were read after the call began. */
  check(state: RunState, node: RunNode, action: Action, tell: Tell, signal: AbortSignal): Promise<CheckResult>;
  /** Checks with the other etcd members, with a short time limit, whether this node may go down. */
  askMembers(state: RunState, node: RunNode, signal: AbortSignal): Promise<MembersAnswer>;
  /** Checks which machine would get the command. @returns why it is not the node; null if it is. */
  whyOtherMachine(node: RunNode, command: PlannedCommand, signal: AbortSignal): Promise<string | null>;
  /**
   * Checks whether a node still has the configuration that a command was confirmed for. @returns why it does not; null if it does, or if
   * none is applied.
   */
  whyOtherConfiguration(state: RunState, node: RunNode, action: Action, signal: AbortSignal): Promise<string | null>;
  /** Asks all API servers once more, because a confirmation or a drain takes minutes. @returns why that of the node must stay up */
  whyNoRestart(state: RunState, node: RunNode, action: Action, signal: AbortSignal): Promise<string | null>;
  /** What has broken on nodes since the run verified them, one sentence each. */
  findRegressions(state: RunState, signal: AbortSignal): Promise<readonly string[]>;
  /** Reads the cluster again. @returns what has broken since the run began, except in the storage; one sentence each */
  findNewProblems(state: RunState, signal: AbortSignal): Promise<readonly string[]>;
  /** Whether somebody else has ended the trial on a node; null if that cannot be read. */
  isTrialChanged(state: RunState, node: RunNode, signal: AbortSignal): Promise<boolean | null>;
  /** The new configuration for a node, right after a check has found it; null: there is none. Full of secrets. */
  configurationFor(node: RunNode): string | null;
  /** Where that configuration differs from the node's, e.g. "machine.sysctls"; empty if unknown. */
  changedPlaces(node: RunNode): readonly string[];
  /** Checks the node once; never through itself if there is another endpoint. */
  observe(state: RunState, node: RunNode, signal: AbortSignal): Promise<Observation>;
  /**
   * Cordons the node, evicts its pods and waits for its volumes, if its step wants that. It never removes the cordon.
   *
   * @returns why the step must not start; null if it may
   */
  drain(state: RunState, node: RunNode, progress: DrainProgress, signal: AbortSignal): Promise<string | null>;
  /** @returns why the Kubernetes API refused it; null if it did not. */
  setCordon(node: RunNode, cordoned: boolean, signal: AbortSignal): Promise<string | null>;
  /** Waits, then runs the gate command until it exits 0. @returns why it did not; null if it did. */
  gate(plan: RunPlan, next: RunNode, tell: Tell, signal: AbortSignal): Promise<string | null>;
  /** Whether Kubernetes had a storage system when it was last read for a check. */
  hasStorage(): boolean;
  /** Reads the storage systems now, before this node goes down. */
  readStorage(node: RunNode, signal: AbortSignal): Promise<StorageAnswer>;
  /** Collects a support bundle of the node. @returns a sentence about where it is, or why there is none. */
  collectSupport(node: RunNode, signal: AbortSignal): Promise<string>;
  /** The installer image in each configuration, read again, by address; null: it names none. A node that was not read is left out. */
  installImages(plan: RunPlan, signal: AbortSignal): Promise<Readonly<Record<string, InstallImage | null>>>;
  /** The nodes of the cluster that are cordoned now, whoever did that. */
  listCordons(signal: AbortSignal): Promise<readonly CordonedNode[]>;
  /** What is left to do if Talos has newer manifests than run in Kubernetes, a sentence each. */
  manifestsLeft(signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Calls back with the reasons when quorum or health is lost beside the node at work, or somebody else upgrades.
   *
   * @returns ends the watch
   */
  watchCluster(current: () => RunState, onDisturbed: (reasons: readonly string[]) => void): () => void;
}

/** Cordons or uncordons a node by its name in Kubernetes. @throws AppError when that was not taken, without a secret. */
type SetCordon = (
  kubeconfig: string,
  name: string,
  cordoned: boolean,
  limits: { readonly signal: AbortSignal; readonly timeoutMs: number },
) => Promise<void>;

/** What a run needs to act in the cluster. */
export interface HandsOptions {
  readonly cluster: ClusterStore;
  readonly feed: Pick<Feed, 'ask' | 'askAll' | 'readNow' | 'note' | 'seek'>;
  readonly client: Client;
  /** Started where it was not; whoever stops it in the midst of a run has the run's checks blocked. */
  readonly survey: SurveyReader;
  readonly surveyStore: SurveyStore;
  readonly releases: ReleaseTable;
  /** Made where they are not there: absolute, and for their user alone. */
  readonly snapshotsFolder: string;
  readonly supportFolder: string;
  /** For a run that applies configurations. */
  readonly configurations: NewConfigurations;
  /** Path of the talosconfig, for the gate command. */
  readonly talosconfig: string;
  readonly setCordon: SetCordon;
  readonly askReadyz: ControlPlanesOptions['askReadyz'];
  readonly evictPods: ActionOptions['evictPods'];
  /** The volumes that are attached to a node although no pod there uses them. @throws AppError, without a secret. */
  readonly listDetaching: (kubeconfig: string, name: string, limits: ApiLimits) => Promise<readonly string[]>;
  /** @throws AppError if the Kubernetes API cannot be reached, without a secret. */
  readonly readStorage: (
    kubeconfig: string,
    limits: { readonly signal: AbortSignal; readonly timeoutMs: number },
  ) => Promise<readonly StorageReading[]>;
  /** The DaemonSet pods and static pods of a node. @throws AppError, without a secret. */
  readonly listWorkloads: (
    kubeconfig: string,
    name: string,
    expectedDaemonSets: readonly string[],
    limits: ApiLimits,
  ) => Promise<ListedWorkloads>;
  /** How long the workloads of a rebooted node must stay ready, in ms. */
  readonly steadyMs: number;
  /** Writes to the audit log, for changes without talosctl. @throws AppError when it cannot be written. */
  readonly note: (entry: Omit<AuditEntry, 'cluster'>) => void;
  /** One try of the gate command: what a test takes the place of. */
  readonly runGate: typeof runGate;
  /** In ms since the epoch. */
  readonly now: () => number;
}
