import type * as z from 'zod';
import type { Advise } from '../advice/steps.ts';
import type { LeaseHolder } from '../cluster/history/lease-holder.ts';
import type { AcceptedDifference, Comparison } from '../comparison/findings.ts';
import type { RecordedItem, WorkloadBaseline, WorkloadOwners } from '../comparison/types.ts';
import type { TemporaryChanges } from '../drain/temporary-changes.ts';
import type { NetworkBaseline } from '../pod-network/types.ts';
import type { PlannedCommand } from '../preflight/plan.ts';
import type { WarningKey } from '../preflight/warning-keys.ts';
import type { StorageBlocker } from '../storage/blockers.ts';
import type { runUserChoices } from './choices/choice-words.ts';
import type { eventSchema } from './journal/event-schema.ts';
import type { planSchema } from './journal/plan-schema.ts';
import type { StopReason } from './stop/reasons.ts';

// What a journal stores gets its type from the schemas in `journal`, which also describe the fields.

type Immutable<Value> = Value extends object ? { readonly [Key in keyof Value]: Immutable<Value[Key]> } : Value;

export type RunTask = RunPlan['task'];

export type PowerStepTask = Exclude<RunTask, { readonly kind: 'upgrade' }>;

export type RunOverride = NonNullable<RunEventOfType<'checked'>['endedOverrides']>[number];

/** One step of a run: a node and its expected result, frozen when the run starts. */
export type RunPlanNode = RunPlan['nodes'][number];

/** A node that a run reads, cordons or names, whether or not it has a step. */
export type RunNodeRef = Pick<RunPlanNode, 'address' | 'name' | 'identity' | 'role'>;

/** A node that ran the target before the run began. */
export type UpgradedNode = NonNullable<RunPlan['upgradedBefore']>[number];

/** This holds everything that was decided before the first node. It is the first line of the journal. */
export type RunPlan = Immutable<z.output<typeof planSchema>>;

/** Before a node goes down, the run waits until the storage is healthy. */
export interface StorageWaitState {
  readonly awaited: readonly StorageBlocker[];
  /** The user chose not to wait for these blockers. That applies to the current step only. */
  readonly overridden: readonly StorageBlocker[];
  /** If true, a node went down since the last wait ended, so a status may be outdated. */
  readonly wasNodeDown: boolean;
  /** If true, the current node has failed and may itself be why data is degraded. */
  readonly isRepair: boolean;
  /** If true, the run has stopped because `awaited` made no progress. */
  readonly isStalled?: boolean | undefined;
}

/** An accepted blocker that has shrunk. `extent` is null if it is gone. */
export type HealedStorageBlocker = RunEventOfType<'storage improved'>['reduced'][number];

/** A service or static pod whose state does not count against its node. */
export type ExcusedItem = Pick<RecordedItem, 'kind' | 'id'>;

/** What the comparison means for a node that has rebooted. */
export type WorkloadReport = NonNullable<NodeObservation['workloads']>;

/** The applications that are ready on new nodes, and for how long they have been. */
export type TriedApplications = NonNullable<PendingConfirmation['tried']>;

/** The workloads on a node that a new node could take. The names of nodes are those in Kubernetes. */
export type TriableApplications = NonNullable<StateBeforeStep['triable']>;

export type StateBeforeStep = PendingConfirmation['before'];

/** `from` and `to` are the digests of the old and the new configuration. */
export type ConfigReplacement = NonNullable<StateBeforeStep['configuration']>;

/** What the user is asked to confirm: what would happen to the node, and its current state. */
export type PendingConfirmation = NonNullable<RunEventOfType<'checked'>['found']>;

/** This etcd snapshot is taken before the first node. */
export type RunSnapshot = NonNullable<RunEventOfType<'prepared'>['snapshot']>;

/** The state of the node at one moment. A field is null if the node did not report it. */
export type NodeObservation = RunEventOfType<'observed'>['observation'];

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
  /** The reasons that do not come from the comparison. Missing if all do. */
  readonly ownReasons?: readonly string[];
  /** Set if the previous configuration is back but the node has not recovered. */
  readonly needsReboot?: true;
  /** False if waiting may still change the verdict. */
  readonly isFinal: boolean;
}

/** `unknown` means that talosctl is gone and its exit code was not recorded, or says nothing. */
export type TalosctlExit = RunEventOfType<'step ended'>['end'];

/** An action is started on a node. `keep` makes a trial configuration permanent. */
export type RunAction = RunTask['kind'] | 'keep';

/** This says whether the new system is on the disk and ready to boot, according to talosctl's output. */
export type InstallStatus = RunEventOfType<'step ended'>['installed'];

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
  /** What blocked the last check before keeping the configuration. */
  readonly keepBlockers?: readonly string[] | undefined;
  /** Why the trial may have ended without a fault: talos-tui was closed or asleep, or its question stayed open. */
  readonly missedTrial?: 'away' | 'unanswered' | undefined;
  /** If true, the user chose to let the trial revert and is not asked again. */
  readonly isRevertChosen?: boolean | undefined;
  /** If true, the user chose to stop talosctl. */
  readonly isEndChosen?: boolean | undefined;
  /** If true, talosctl disappeared during the drain, so nothing has requested the reboot. */
  readonly isLostInDrain?: boolean | undefined;
  /** If true, the run has lifted the cordon of its drain, so any later one is somebody else's. */
  readonly isCordonLifted?: boolean | undefined;
  /** Set once the first of the command's two parts may have started. `isStarted` and `end` are about the second. */
  readonly install?: Pick<StepAttempt, 'end' | 'installed'> | undefined;
  /** Why the step has ended with that installation. It was `interrupted` if talos-tui was closed. */
  readonly withheldReboot?: 'refused' | 'interrupted' | undefined;
  /** This earlier state is restored if the command turns out never to have run. */
  readonly prior: { readonly step: StepAttempt | null; readonly node: RunNodeState };
}

export type RunUserChoice = (typeof runUserChoices)[number];

/** The nodes that a rollback takes back, as indexes of the plan's steps. */
export type GoBackPlan = NonNullable<RunEventOfType<'chosen'>['wayBack']>;

/** The applications after their pods have moved back. */
export type MovedApps = NonNullable<RunEventOfType<'moved back'>['recovery']>;

/** Pods move back from the upgraded nodes to old ones. */
export type MoveBack = {
  /** The addresses of the nodes that were cordoned for that, until they are seen uncordoned. */
  readonly emptied: readonly string[];
} & (
  | { readonly status: 'moving' | 'unfinished' }
  | { readonly status: 'moved'; readonly ticket: number; readonly apps?: MovedApps | undefined }
);

/** Nodes go back to the old version: by rollbacks in this run, or in a downgrade that follows it. */
export interface GoBack {
  readonly status: 'rolling back' | 'needs installation' | 'downgrade chosen';
  readonly plan?: GoBackPlan | undefined;
  /** The fault was still there after the last rollback, so that is not what may end it. */
  readonly hasFaultStayed?: true;
}

interface Undo {
  readonly pods?: MoveBack | undefined;
  readonly nodes?: GoBack | undefined;
  /** The key of the doctor's cause when a rollback was chosen. */
  readonly causeKey?: string;
}

/** The version that a node leaves, and the one that it goes to. They are equal if a step changes none. */
export interface Direction {
  readonly from: string;
  readonly to: string;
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
  /** The direction of the last action that was confirmed, or else of the plan. */
  readonly direction: Direction;
  readonly condition: NodeCondition;
  readonly reasons: readonly string[];
  /** This field and the next are copied from the node’s last verdict. */
  readonly ownReasons?: readonly string[] | undefined;
  readonly needsReboot?: true | undefined;
  /** The node's state before the current attempt. Its cordon and etcd member date from before the first attempt. */
  readonly before: StateBeforeStep | null;
  /** The latest observation since the node's last step started or ended, if there is one. */
  readonly observation: NodeObservation | null;
  /** This says what the last finished upgrade left on the disk. */
  readonly installed: InstallStatus;
  /** True if the node was done while its talosctl was still hanging, so the process was left running. */
  readonly isTalosctlLeft: boolean;
  /** The run cordoned the node for a step that did not start. */
  readonly wasDrained?: boolean | undefined;
  /** The run’s cordon could not be removed. The node’s next command takes it over. */
  readonly mayBeCordoned?: boolean | undefined;
}

export interface ConfirmedRow extends PendingConfirmation {
  readonly pool?: string | undefined;
}

export interface RunState {
  /** Binds the commands in its texts to the cluster. It is no part of the journal. */
  readonly advise: Advise;
  /** What the user saw when they confirmed the remaining workers together. */
  readonly row?: ConfirmedRow | undefined;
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
  /** Why the last attempt at a snapshot has failed. */
  readonly snapshotProblem?: string | undefined;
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
  /** Missing until the user chooses to move pods back, or to go back. */
  readonly undo?: Undo | undefined;
  /** Set while another run holds the cluster's lease. */
  readonly awaitedLease?: LeaseHolder | undefined;
  readonly leaseTakenFrom?: LeaseHolder | undefined;
  readonly acceptedDifferences?: readonly AcceptedDifference[] | undefined;
  /** The problems found by the final check. This is missing until the last step is over. */
  readonly finalProblems?: readonly string[] | undefined;
  /** If set, the run pauses for these reasons once the node in progress has its verdict. */
  readonly pauseWanted: readonly StopReason[] | null;
  /** The reasons for a current or pending pause that the user did not request. */
  readonly disturbances: readonly StopReason[];
  /** Why the run is paused, has refused a choice or has ended early, and what state that has left. */
  readonly reasons: readonly StopReason[];
  /** Missing outside a stop, and until its first result. */
  readonly diagnosis?: StopDiagnosis | undefined;
  /** Null until the run has ended. */
  readonly outcome: 'complete' | 'aborted' | null;
}

/** What has caused a stop, and which choice can help. */
export type StopDiagnosis = RunEventOfType<'diagnosed'>['diagnosis'];

export type StopCause = NonNullable<StopDiagnosis['cause']>;

/** `continue` ends a pause. */
export type OfferedChoice = RunUserChoice | 'continue';

/** What the pods tell of an outage while talos-tui was closed. The times are in ms since the epoch. */
export type MissedOutage = NonNullable<RunEventOfType<'availability'>['missed']>[number];

/** These events are stored in the journal. Their time is the `at` of the journal line. */
export type RunEvent = Immutable<z.output<typeof eventSchema>>;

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
