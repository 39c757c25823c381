import type { ApplyMethod } from '../apply/change.ts';
import type { StaticPodGroups } from '../apply/derived.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import type { TemporaryChanges } from '../drain/temporary-changes.ts';
import type { DrainForecast } from '../forecast/types.ts';
import type { AcceptedDifference, Comparison } from '../judge/findings.ts';
import type { NodeBaseline, RecordedItem, WorkloadBaseline, WorkloadOwners } from '../judge/types.ts';
import type { NetworkBaseline } from '../pod-network/types.ts';
import type { FollowUpStep, PowerOverride, PowerTask } from '../power/types.ts';
import type { CheckId, PowerCheckId } from '../preflight/check-list.ts';
import type { BlockerOverride, PlannedCommand, TalosUpgradeStep, UpgradeChoices } from '../preflight/plan.ts';
import type { KeyedWarning, WarningKey } from '../preflight/warning-keys.ts';
import type { AcceptedStorageBlocker, StorageBlocker } from '../storage/blockers.ts';

export type PowerStepTask = PowerTask & { readonly overrides: readonly PowerOverride[] };

export type RunOverride = BlockerOverride<CheckId | PowerCheckId, string | null>;

export type RunTask = { readonly kind: 'upgrade' } | PowerStepTask;

/** One step of a run: a node and its expected result, frozen when the run starts. */
export interface RunPlanNode {
  readonly address: string;
  /** The host name, or the address if that is unknown. The user types it to confirm a control plane. */
  readonly name: string;
  /** The node id, or null if it was unknown. A step does not start if the responding machine has another id. */
  readonly identity: string | null;
  readonly role: NodeRole | null;
  readonly fromVersion: string;
  /** This equals `fromVersion` unless the run is an upgrade or a downgrade. */
  readonly toVersion: string;
  /** Null unless the step is an upgrade. */
  readonly image: string | null;
  /** Null if the image has no schematic or its schematic is unknown. */
  readonly schematic: string | null;
  /** These extensions must be installed after the step. */
  readonly extensions: readonly string[];
  /** The planned command. The one that runs comes from the last check and may use another endpoint. */
  readonly command: PlannedCommand;
  /** With `cluster`, the user must type the cluster's name, because the task destroys the cluster. */
  readonly confirmation: 'y' | 'name' | 'cluster';
  /** Set only if the step's task differs from the run's. */
  readonly task?: RunTask | undefined;
}

/** A node that a run reads, cordons or names, whether or not it has a step. */
export type RunNodeRef = Pick<RunPlanNode, 'address' | 'name' | 'identity' | 'role'>;

/** A node that ran the target before the run began. */
export interface UpgradedNode extends RunNodeRef {
  readonly kubernetesName: string | null;
  /** In ms since the epoch, or null if it is unknown. */
  readonly bootedAt: number | null;
  /** False for a control plane whose taint keeps ordinary pods out. */
  readonly takesPods: boolean;
}

/** This holds everything that was decided before the first node. It is the first line of the journal. */
export interface RunPlan {
  readonly clusterId: string;
  readonly clusterName: string;
  /** This task applies to every step that has none of its own. */
  readonly task: RunTask;
  /** The step of the upgrade path, or null if the run is not a Talos upgrade. */
  readonly step: TalosUpgradeStep | null;
  /** The preflight before each node uses these choices to plan again. */
  readonly choices: UpgradeChoices;
  /** The steps, in order. A node may appear several times. */
  readonly nodes: readonly RunPlanNode[];
  /** Only in a Talos upgrade, and not in journals before version 9. */
  readonly upgradedBefore?: readonly UpgradedNode[] | undefined;
  /** The run waits this many seconds between two nodes. */
  readonly soak: number;
  /** If set, this command must exit with 0 between two nodes. */
  readonly gateCommand: readonly string[] | null;
  /** The gate command is retried this many times before it counts as failed. */
  readonly gateRetries: number;
  /** The gate command also runs before the first node and after the last. */
  readonly gateAtEnds?: boolean | undefined;
  /** These sentences describe the overridden blockers for the report. */
  readonly overridden: readonly string[];
  /** Says whether the etcd minor version changes. If so, the old etcd cannot start once all members run the new one. */
  readonly etcdMinor: 'same' | 'changes' | 'not known';
  /** This many control planes outside the run are sure to keep the old etcd. */
  readonly controlPlanesStaying: number;
  /** These manual steps remain after the last node. */
  readonly afterwards: readonly FollowUpStep[];
  /** Omitted if no storage system was found. */
  readonly storage?: PlannedStorage | undefined;
  /**
   * The keys of the problems that predate the run; the final check reports all others. There is no baseline,
   * and so no final check, if the run takes the cluster down on purpose or its journal is older than version 5.
   */
  readonly baseline?: readonly string[] | undefined;
  /** Only in a downgrade: the workloads that worked before the upgrade, and fail now. The final check waits for them. */
  readonly failing?: readonly string[] | undefined;
}

interface PlannedStorage {
  readonly systems: readonly { readonly id: string; readonly title: string }[];
  /** These problems existed when the user accepted the plan. The run waits for them only if they get worse. */
  readonly accepted: readonly AcceptedStorageBlocker[];
  /** The storage operators lift these disruption budgets themselves. They are saved in case a system becomes unreadable. */
  readonly budgets: readonly string[];
}

/** Before a node goes down, the run waits until the storage is healthy. */
export interface StorageWaitState {
  readonly awaited: readonly StorageBlocker[];
  /** The user chose not to wait for these blockers. That applies to the current step only. */
  readonly overridden: readonly StorageBlocker[];
  /** If true, a node went down since the last wait ended, so a status may be outdated. */
  readonly wasNodeDown: boolean;
  /** If true, the current node has failed and may itself be why data is degraded. */
  readonly isRepair: boolean;
}

/** An accepted blocker that has shrunk. `extent` is null if it is gone. */
export interface HealedStorageBlocker {
  readonly key: string;
  readonly extent: number | null;
}

/** Times are by the API server's clock, in ms since the epoch. */
export interface LeaseHolder {
  readonly identity: string;
  readonly node: string;
  readonly since: number;
  readonly until: number;
}

/** A service or static pod whose state does not count against its node. */
export type ExcusedItem = Pick<RecordedItem, 'kind' | 'id'>;

interface RecordedWorkloads {
  readonly broken: readonly ExcusedItem[];
  /** Journals before version 6 lack it. */
  readonly baseline?: NodeBaseline | undefined;
}

/** What the comparison means for a node that has rebooted. */
export interface WorkloadReport {
  /** `settling` means that all are ready but not yet for long enough. `broken` means that waiting will not help. */
  readonly state: 'starting' | 'settling' | 'steady' | 'broken';
  readonly problems: readonly string[];
  readonly comparison?: Comparison | undefined;
  /** Muted or accepted. */
  readonly excused?: readonly ExcusedItem[] | undefined;
}

/** The applications that are ready on new nodes, and for how long they have been. */
export interface TriedApplications {
  readonly count: number;
  readonly shortestMs: number;
  readonly longestMs: number;
}

/** The workloads on a node that a new node could take. The names of nodes are those in Kubernetes. */
export interface TriableApplications {
  readonly from: string;
  readonly workloads: readonly string[];
  readonly nodes: readonly { readonly name: string; readonly readySince?: number | undefined }[];
}

export interface StateBeforeStep {
  readonly version: string;
  readonly bootId: string | null;
  readonly bootMarker: string | null;
  readonly schematic: string | null;
  /** Null if the node is not registered in Kubernetes. An unreadable cordon state blocks the step instead. */
  readonly cordoned: boolean | null;
  /** Null for workers. */
  readonly memberId: string | null;
  /** The digest of its machine configuration, if that was read. */
  readonly configDigest?: string | undefined;
  /** Set only if the step applies a configuration. */
  readonly configuration?: ConfigReplacement | undefined;
  /** If true, the run drains the node and waits for its volumes before talosctl starts. */
  readonly isDrainedFirst?: boolean | undefined;
  /** Set only for a node that goes down and comes back. Journals before version 5 lack it. */
  readonly workloads?: RecordedWorkloads | undefined;
  /** Set if the node goes down and Kubernetes was read. */
  readonly forecast?: DrainForecast | undefined;
  /** Set only while no new node runs an application. */
  readonly triable?: TriableApplications | undefined;
  /** This data has no good copy on another node, so the confirmation names it. */
  readonly onlyCopies?: readonly string[] | undefined;
  /** The version of the default boot entry. It is set only if it is known and not the running version. */
  readonly defaultVersion?: string | undefined;
}

/** `from` and `to` are the digests of the old and the new configuration. */
export interface ConfigReplacement {
  readonly method: ApplyMethod;
  readonly from: string;
  readonly to: string;
  /** The trial waits for these static pods. This is omitted if none change, and in a Kubernetes upgrade. */
  readonly pods?: StaticPodGroups | undefined;
}

/** What the user is asked to confirm: what would happen to the node, and its current state. */
export interface PendingConfirmation {
  /** The keys of its warnings. Add a warning with `withWarnings`: one without keys is always new. */
  readonly folded?: readonly KeyedWarning[] | undefined;
  /** What the workers after this one will interrupt. Absent unless they may be confirmed together. */
  readonly ahead?: DrainForecast | undefined;
  readonly laterWarnings?: readonly KeyedWarning[] | undefined;
  /** Set in an upgrade, if there is a new node and Kubernetes was read. */
  readonly tried?: TriedApplications | undefined;
  readonly before: StateBeforeStep;
  /** Exactly this command runs, and nothing else. */
  readonly command: PlannedCommand;
  /** If true, the command targets a different address of the node than planned (see `resolveTarget`). */
  readonly isAimed?: boolean | undefined;
  /** Each sentence describes one effect on the node. The list is empty for an upgrade. */
  readonly does: readonly string[];
  /** Each phrase says what stays available while the node is down. */
  readonly meanwhile: readonly string[];
  /** These risks do not block the step. They include overridden blockers. */
  readonly warnings: readonly string[];
}

/** This etcd snapshot is taken before the first node. */
export interface RunSnapshot {
  readonly path: string;
  readonly bytes: number;
  /** The digest is in hexadecimal. */
  readonly sha256: string;
}

/** The state of the node at one moment. A field is null if the node did not report it. */
export interface NodeObservation {
  readonly answers: boolean;
  /** The endpoint that failed to reach the node. It is omitted if the node responds or was read directly. */
  readonly through?: string | undefined;
  readonly version: string | null;
  readonly bootId: string | null;
  readonly bootMarker: string | null;
  readonly schematic: string | null;
  readonly extensions: readonly string[] | null;
  readonly stage: string | null;
  readonly ready: boolean | null;
  /** The names of the conditions that keep the node from being ready, if any. */
  readonly unmet?: readonly string[] | undefined;
  readonly servicesDown: readonly string[] | null;
  readonly kubernetesReady: boolean | null;
  readonly cordoned: boolean | null;
  /** These digests are read only if a configuration is applied. Each is null if absent or unreadable. */
  readonly configuration?: { readonly active: string | null; readonly disk: string | null } | undefined;
  /** In a step that changes an image or static pod, this lists what is not healthy yet. */
  readonly lacks?: readonly string[] | undefined;
  /** This lists what exited during such a step, with its exit code and last log line. */
  readonly causes?: readonly string[] | undefined;
  /** True if the node's own API server has passed /readyz. */
  readonly servesKubernetes?: boolean | undefined;
  /** Set only after the reboot, and only if the node has a workload baseline. */
  readonly workloads?: WorkloadReport | undefined;
  /** The version of the default boot entry. It is read only if a step has left the version as it was. */
  readonly defaultVersion?: string | undefined;
  /** Whether Talos' installer runs. It is read only if talosctl has exited without reporting an installation. */
  readonly isInstalling?: boolean | undefined;
  /** The state of the node's etcd member, or null if it has none. `healthy` implies that it is in sync. */
  readonly member: 'healthy' | 'behind' | 'gone' | 'not known' | null;
}

/** Every step, including one that fails, leaves its node in one of these conditions. */
export type NodeCondition =
  | 'untouched'
  | 'installed, not rebooted'
  /** talosctl is gone and its last output is unclear, so the next boot may start the new system. */
  | 'perhaps installed'
  | 'left cordoned'
  | 'on its way'
  | 'does not answer'
  | 'rolled back'
  | 'not as planned'
  | 'not well'
  | 'upgraded'
  | 'rebooted'
  | 'shut down'
  | 'reset'
  /** The node has the new configuration, which reverts unless it is kept. */
  | 'on trial'
  /** Somebody stopped the trial's timer, so only a reboot brings the previous configuration back. */
  | 'on trial, without an end'
  | 'reverted'
  /** The new configuration takes effect at the next reboot. */
  | 'staged'
  | 'configured';

export interface StepVerdict {
  readonly condition: NodeCondition;
  /** Each sentence says what is missing or wrong. The list is empty for `upgraded`. */
  readonly reasons: readonly string[];
  /** Set if the previous configuration is back but the node has not recovered. */
  readonly needsReboot?: true;
  /** False if waiting may still change the verdict. */
  readonly isFinal: boolean;
}

/** `unknown` means that talosctl is gone and its exit code was not recorded, or says nothing. */
export type TalosctlExit = { readonly kind: 'code'; readonly code: number } | { readonly kind: 'unknown' };

/** An action is started on a node. `keep` makes a trial configuration permanent. */
export type RunAction = RunTask['kind'] | 'keep';

/** This says whether the new system is on the disk and ready to boot, according to talosctl's output. */
export type InstallStatus = 'yes' | 'no' | 'not known';

/** One talosctl command that changes a node. Once confirmed, it may be running even without a recorded start. */
export interface StepAttempt {
  /** The ticket is unique within the run. */
  readonly ticket: number;
  readonly action: RunAction;
  readonly command: PlannedCommand;
  /** True once the start is recorded. If it is false, the command may have been started anyway. */
  readonly isStarted: boolean;
  /** Null while talosctl may still be running. */
  readonly end: TalosctlExit | null;
  /** This value is final once talosctl has ended. */
  readonly installed: InstallStatus;
  /** True if talosctl reported that the node completed the shutdown or reset. */
  readonly isSequenceDone: boolean;
  /** True once the trial's time, plus a margin of a few seconds, has passed. */
  readonly isTrialOver?: boolean | undefined;
  /** The reasons why the configuration was not kept, as last observed during its trial. */
  readonly saveProblem?: readonly string[] | undefined;
  /** If true, the user chose to let the trial revert and is not asked again. */
  readonly isRevertChosen?: boolean | undefined;
  /** If true, the user chose to stop talosctl. */
  readonly isEndChosen?: boolean | undefined;
  /** If true, talosctl disappeared during the drain, so nothing has requested the reboot. */
  readonly isLostInDrain?: boolean | undefined;
  /** This earlier state is restored if the command turns out never to have run. */
  readonly prior: { readonly step: StepAttempt | null; readonly node: RunNodeState };
}

/** What only the user can decide, by the words of `--plain` and the journal. `--plain` also numbers them in this order. */
export const runUserChoices = [
  'move back',
  'retry',
  'watch',
  'end talosctl',
  'stop waiting',
  'all workers',
  'accept',
  'accept all',
  'override',
  'take over',
  'revert',
  'keep',
  'reboot',
  'uncordon',
  'rollback',
  'skip',
  'abort',
  'skip watch',
  'skip jobs',
  'go back',
] as const;

export type RunUserChoice = (typeof runUserChoices)[number];

/** The nodes that a rollback takes back, as indexes of the plan's steps. */
export interface WayBack {
  /** The suspects, in order. In the run's state, those after the current node. */
  readonly steps: readonly number[];
  /** The other upgraded nodes, which follow only while something still fails. */
  readonly reserve: readonly number[];
  /** Whether something had broken, so that the result says something about the version. */
  readonly hasFault: boolean;
  /** When that was first seen, in ms since the epoch. */
  readonly since?: number | undefined;
}

/** The applications after their pods have moved back. */
export interface Recovery {
  readonly total: number;
  /** Their names, as NAMESPACE/NAME. */
  readonly failing: readonly string[];
  /** Since the fault was first seen. */
  readonly tookMs?: number | undefined;
}

export type RunPhase =
  /** The run takes the etcd snapshot and pulls images before the first node. */
  | 'preparing'
  | 'checking'
  | 'confirming'
  /** talosctl is running, or has ended and the node is still coming back. */
  | 'working'
  /** This covers the soak, gate and storage wait before a node, moving pods back, and the final check. */
  | 'between'
  /** Something blocks the run, or the user paused it. It never continues on its own. */
  | 'paused'
  /** A node has failed, and the run is waiting for the user's choice. */
  | 'failed'
  | 'ended';

export interface RunNodeState {
  readonly state: 'waiting' | 'working' | 'done' | 'failed' | 'skipped';
  /** This counts the commands that were started on the node, or may have been. */
  readonly starts: number;
  /** This counts the node's confirmations. It is never less than `starts`. */
  readonly confirmations: number;
  readonly condition: NodeCondition;
  readonly reasons: readonly string[];
  /** This is copied from the node's last verdict. */
  readonly needsReboot?: true | undefined;
  /** The node's state before the current attempt. Its cordon and etcd member date from before the first attempt. */
  readonly before: StateBeforeStep | null;
  /** The latest observation since the node's last step started or ended, if there is one. */
  readonly observation: NodeObservation | null;
  /** This says what the last finished upgrade left on the disk. */
  readonly installed: InstallStatus;
  /** True if the node was done while its talosctl was still hanging, so the process was left running. */
  readonly isTalosctlLeft: boolean;
  /** The run cordoned the node for a step that did not start. Removing that cordon may have failed. */
  readonly wasDrained?: boolean | undefined;
}

export interface RunState {
  /** What the user saw when they confirmed the remaining workers together. */
  readonly row?: PendingConfirmation | undefined;
  /** Why that row has ended early, until the next step is confirmed. */
  readonly rowEnd?: string | undefined;
  readonly isAwaitingJobs?: boolean | undefined;
  readonly plan: RunPlan;
  readonly phase: RunPhase;
  readonly at: number;
  readonly nodes: readonly RunNodeState[];
  /** This action is the next to be checked, confirmed and started on the current node. */
  readonly action: RunAction;
  /** The latest attempt on the current node, or null if there was none. */
  readonly step: StepAttempt | null;
  /** Null unless a confirmation is pending. */
  readonly pendingConfirmation: PendingConfirmation | null;
  /** The user has already confirmed a prompt that showed these warnings. */
  readonly accepted?: readonly WarningKey[];
  /** Null if no snapshot was taken. */
  readonly snapshot: RunSnapshot | null;
  /** The last ticket issued. A response with another ticket is late and is ignored. */
  readonly ticket: number;
  readonly isPrepared: boolean;
  /** False if the soak and gate still have to run before the current node. */
  readonly isGatePassed: boolean;
  /** Missing until a storage system has been found. */
  readonly storage?: StorageWaitState | undefined;
  /** Set if the run's own drain failed and the command would take the node down anyway. The next confirmation clears it. */
  readonly failedDrain?: { readonly reason: string; readonly isOverridden: boolean } | undefined;
  /** Missing until Kubernetes has been read before a node. */
  readonly workloadBaseline?: WorkloadBaseline | undefined;
  readonly workloadOwners?: WorkloadOwners | undefined;
  readonly networkBaseline?: NetworkBaseline | undefined;
  /** Once in a run, the pods that have moved to an upgraded node are watched before the next one goes down. */
  readonly podWatch?: 'running' | 'done' | null | undefined;
  /** The latest one. It is dropped when talosctl starts on the next node. */
  readonly comparison?: Comparison | undefined;
  /** Why the run has stopped for a version that no application has run on, if it ever has. */
  readonly untried?: string | undefined;
  /** What a drain has changed, or is about to change, and has not surely undone. */
  readonly temporary?: TemporaryChanges | undefined;
  /** Set from the choice of a rollback until the user goes on with the upgrade. */
  readonly wayBack?: WayBack | undefined;
  /** The last check has found that only an installation can take the node back. */
  readonly needsInstall?: boolean | undefined;
  /** The user has ended the run for a downgrade. */
  readonly isGoingBack?: boolean | undefined;
  readonly isMovingBack?: boolean | undefined;
  /** The ticket of the last move back that succeeded. */
  readonly movedBackTicket?: number | undefined;
  readonly recovery?: Recovery | undefined;
  /** The addresses of the nodes that were cordoned to move their pods back, until they are seen uncordoned. */
  readonly emptied?: readonly string[] | undefined;
  /** Set while another run holds the cluster's lease. */
  readonly awaitedLease?: LeaseHolder | undefined;
  readonly leaseTakenFrom?: LeaseHolder | undefined;
  readonly acceptedDifferences?: readonly AcceptedDifference[] | undefined;
  /** The problems found by the final check. This is missing until the last step is over. */
  readonly finalProblems?: readonly string[] | undefined;
  /** If set, the run pauses for these reasons once the node in progress has its verdict. */
  readonly pauseWanted: readonly string[] | null;
  /** The reasons for a current or pending pause that the user did not request. */
  readonly disturbances: readonly string[];
  /** These explain why the run is paused, refused a choice or ended early, and what state that left. */
  readonly reasons: readonly string[];
  /** Null until the run has ended. */
  readonly outcome: 'complete' | 'aborted' | null;
}

/** What the pods tell of an outage while talos-tui was closed. The times are in ms since the epoch. */
export interface MissedOutage {
  readonly workload: string;
  readonly from: number;
  readonly to: number;
}

/** A response belongs to the effect with the same ticket. */
interface EffectResponse {
  readonly ticket: number;
}

interface NodeEffectResponse extends EffectResponse {
  readonly address: string;
}

/** These events are stored in the journal. Their time is the `at` of the journal line. */
export type RunEvent =
  /** The snapshot was taken and the images were pulled, unless `problems` says otherwise. */
  | ({
      readonly type: 'prepared';
      readonly problems: readonly string[];
      readonly snapshot: RunSnapshot | null;
    } & EffectResponse)
  /** The preflight of the current node is done. It passed if `blocked` is empty and `found` is set. */
  | ({
      readonly type: 'checked';
      readonly blocked: readonly string[];
      /** Null if the node could not be read or no command can be built. `blocked` then has the reason. */
      readonly found: PendingConfirmation | null;
      /** If true, the check found a storage system that the run did not know about. */
      readonly isStorageFound?: boolean | undefined;
      readonly needsInstall?: boolean | undefined;
      /** Only the entries that have changed. */
      readonly baseline?: WorkloadBaseline | undefined;
      readonly owners?: WorkloadOwners | undefined;
      readonly network?: NetworkBaseline | undefined;
      /** The addresses of emptied nodes that take pods again. */
      readonly uncordoned?: readonly string[] | undefined;
      /** The blockers of these overrides are gone. */
      readonly endedOverrides?: readonly RunOverride[] | undefined;
    } & NodeEffectResponse)
  /** The user typed something. Only the exact confirmation text counts. */
  | ({ readonly type: 'confirmed'; readonly typed: string } & NodeEffectResponse)
  /** The supervisor received talosctl's command. */
  | ({ readonly type: 'started' } & NodeEffectResponse)
  /** The command certainly never ran, because the supervisor failed to start it or was itself never started. */
  | ({
      readonly type: 'not started';
      /** talos-tui was closed before it could start talosctl. */
      readonly isInterrupted?: boolean | undefined;
      readonly reason: string;
      /** If true, the run's drain failed, and the command would take the node down regardless. The user may accept that. */
      readonly isDrainFailed?: boolean | undefined;
    } & NodeEffectResponse)
  /** `installed` is inferred from the full output. It is also `no` if the server refused the request or rollback. */
  | ({
      readonly type: 'step ended';
      readonly end: TalosctlExit;
      readonly installed: InstallStatus;
      /** The command ended this many ms ago. This is set only if no program was watching at the time. */
      readonly ago?: number | undefined;
      /** If true, talosctl disappeared while it was draining the node. */
      readonly isLostInDrain?: boolean | undefined;
      /** talosctl reported these errors during an upgrade. */
      readonly errors?: readonly string[] | undefined;
    } & NodeEffectResponse)
  /** talosctl reported that the node completed everything requested. talosctl itself may still be waiting. */
  | ({ readonly type: 'sequence done' } & NodeEffectResponse)
  | ({ readonly type: 'observed'; readonly observation: NodeObservation } & NodeEffectResponse)
  /** There is no point in waiting any longer. */
  | ({ readonly type: 'time is up' } & NodeEffectResponse)
  /** The trial configuration was not kept in time. */
  | ({ readonly type: 'trial over' } & NodeEffectResponse)
  /** While the user was being asked to keep the trial, the node got another configuration or stopped responding. */
  | ({ readonly type: 'trial changed' } & NodeEffectResponse)
  /** The Kubernetes API refused to set or remove a cordon. */
  | ({ readonly type: 'cordon failed'; readonly reason: string } & NodeEffectResponse)
  | {
      readonly type: 'chosen';
      readonly address: string;
      readonly choice: RunUserChoice;
      /** What a rollback covers. */
      readonly wayBack?: WayBack | undefined;
      /** The addresses of the other upgraded nodes, which are cordoned while pods move back. */
      readonly avoided?: readonly string[] | undefined;
    }
  /** `uncordoned` has the addresses of the nodes that the move did not get to. */
  | ({
      readonly type: 'moved back';
      readonly problem: string | null;
      readonly uncordoned: readonly string[];
      readonly recovery?: Recovery | undefined;
    } & EffectResponse)
  | ({ readonly type: 'gate passed' } & EffectResponse)
  | ({ readonly type: 'gate failed'; readonly reason: string } & EffectResponse)
  | ({ readonly type: 'storage awaited'; readonly awaited: readonly StorageBlocker[] } & EffectResponse)
  | ({ readonly type: 'storage whole' } & EffectResponse)
  | { readonly type: 'storage improved'; readonly reduced: readonly HealedStorageBlocker[] }
  | { readonly type: 'lease awaited'; readonly holder: LeaseHolder | null }
  | { readonly type: 'compared'; readonly comparison: Comparison }
  | { readonly type: 'pod watch'; readonly status: 'running' | 'done' | null }
  /** It lists all of them, and is written before one is made. */
  | { readonly type: 'temporary changes'; readonly changes: TemporaryChanges }
  | { readonly type: 'jobs awaited'; readonly isWaiting: boolean }
  /** These workloads have lost their last ready pod, have one, or could not be read. Only the report uses it. */
  | {
      readonly type: 'availability';
      readonly down: readonly string[];
      readonly up: readonly string[];
      readonly unknown?: readonly string[] | undefined;
      readonly missed?: readonly MissedOutage[] | undefined;
    }
  /** One round of the final check. Unless `isFinal` is set, it keeps waiting for the problems to clear. */
  | ({
      readonly type: 'cluster checked';
      readonly problems: readonly string[];
      readonly isFinal: boolean;
    } & EffectResponse)
  /** Quorum or health was lost, or somebody else is upgrading. Problems of the node in progress are not reported here. */
  | { readonly type: 'disturbed'; readonly reasons: readonly string[] }
  | { readonly type: 'paused' }
  | { readonly type: 'continued' }
  /** A new talos-tui process has resumed the run. */
  | { readonly type: 'resumed' };

export type RunEventOfType<Type extends RunEvent['type']> = Extract<RunEvent, { readonly type: Type }>;

interface StepEffect {
  readonly address: string;
  readonly ticket: number;
}

/** This effect concerns an action that was or will be started on the node. */
interface ActionEffect extends StepEffect {
  readonly action: RunAction;
}

/** An effect tells the caller what to do. The result comes back as an event with the effect's ticket. */
export type RunEffect =
  | { readonly type: 'prepare'; readonly ticket: number }
  | ({ readonly type: 'check' } & ActionEffect)
  | ({ readonly type: 'ask' } & ActionEffect)
  | ({ readonly type: 'start' } & ActionEffect)
  /** This follows a step that an earlier process started, or may have started. It never starts anything. */
  | ({ readonly type: 'attach' } & ActionEffect)
  /** This watches the node until its verdict is final. One watch per ticket is enough. */
  | ({ readonly type: 'watch' } & StepEffect)
  /** Only talosctl's exit or the uncordon is missing, so this waits briefly and then sends `time is up`. */
  | ({ readonly type: 'grace' } & StepEffect)
  /** This stops talosctl after the user has confirmed that. */
  | ({ readonly type: 'end step' } & StepEffect)
  | ({ readonly type: 'uncordon' } & StepEffect)
  | ({ readonly type: 'cordon' } & StepEffect)
  | { readonly type: 'gate'; readonly ticket: number }
  | { readonly type: 'await storage'; readonly ticket: number }
  | { readonly type: 'move back'; readonly ticket: number }
  | { readonly type: 'final check'; readonly ticket: number }
  | { readonly type: 'report' };

export interface RunTransition {
  readonly state: RunState;
  readonly effects: readonly RunEffect[];
}
