import type { Method } from '../apply/change.ts';
import type { ChangedPods } from '../apply/derived.ts';
import type { Role } from '../node.ts';
import type { Afterwards, PowerCheckId, PowerOverride, PowerTask } from '../power/types.ts';
import type { CheckId, Choices, OverrideOf, PlannedCommand, TalosStep } from '../preflight/plan.ts';
import type { Obstacle, Tolerated } from '../storage/obstacles.ts';

/** What `domain/power` plans. */
export type PowerStepTask = PowerTask & { readonly overrides: readonly PowerOverride[] };

/** An override of any plan. */
export type RunOverride = OverrideOf<CheckId | PowerCheckId, string | null>;

/** What a step does to its node. */
export type RunTask = { readonly kind: 'upgrade' } | PowerStepTask;

/** A step of a run: one node, and the expected result, frozen when the run begins. */
export interface RunNode {
  readonly address: string;
  /** The host name, otherwise the address: the text to type to confirm a control plane. */
  readonly name: string;
  /** Its node id. A step does not start if another machine responds. null: it was unknown. */
  readonly identity: string | null;
  readonly role: Role | null;
  readonly fromVersion: string;
  /** Equal to `fromVersion` if it is not an upgrade. */
  readonly toVersion: string;
  /** null if it is not an upgrade. */
  readonly image: string | null;
  /** null: the image has none, or it is unknown. */
  readonly schematic: string | null;
  /** Names of the extensions that must be installed afterwards. */
  readonly extensions: readonly string[];
  /**
   * As planned. The command that actually runs comes from the last check and was shown to the user: by then the
   * endpoint may be different.
   */
  readonly command: PlannedCommand;
  /** `cluster`: type the name of the cluster, because the cluster is gone afterwards. */
  readonly confirmation: 'y' | 'name' | 'cluster';
  /** Only if this step does something else than the run's task. */
  readonly task?: RunTask | undefined;
}

/** Everything that was decided before the first node. It is the first line of the journal. */
export interface RunPlan {
  readonly clusterId: string;
  readonly clusterName: string;
  /** Of every step that has none of its own. */
  readonly task: RunTask;
  /** The step of the upgrade path; null for any other task. */
  readonly step: TalosStep | null;
  /** The choices behind the plan. The preflight before each node uses them to plan again. */
  readonly choices: Choices;
  /** The steps, in order. A node may have several. */
  readonly nodes: readonly RunNode[];
  /** Seconds to wait between two nodes. */
  readonly soak: number;
  /** A program with arguments that must exit with 0 between two nodes; null if there is none. */
  readonly gateCommand: readonly string[] | null;
  /** How often to retry the gate command before it counts as failed. */
  readonly gateRetries: number;
  /** Overridden blockers, one sentence each, for the report. */
  readonly overridden: readonly string[];
  /** Whether the etcd minor changes: once all members run the new one, the old one no longer starts. */
  readonly etcdMinor: 'same' | 'changes' | 'not known';
  /** Number of control planes outside the run that certainly keep the old etcd. */
  readonly controlPlanesStaying: number;
  /** Manual steps that remain after the last node. */
  readonly afterwards: readonly Afterwards[];
  /** Missing if no storage system was found. */
  readonly storage?: PlannedStorage | undefined;
  /**
   * Keys of the problems that the cluster had before the run; the final check reports all others. Missing if the run takes
   * the cluster down on purpose, and in journals before version 5. Such a run has no final check.
   */
  readonly baseline?: readonly string[] | undefined;
}

interface PlannedStorage {
  readonly systems: readonly { readonly id: string; readonly title: string }[];
  /** What was wrong when the user accepted the plan. It is not waited for, unless it gets worse. */
  readonly accepted: readonly Tolerated[];
  /** The disruption budgets that the operators lift, in case a system cannot be read later. */
  readonly budgets: readonly string[];
}

/** The wait until the data is whole, before a node goes down. */
export interface StorageWait {
  /** What the run is waiting for now. */
  readonly awaited: readonly Obstacle[];
  /** What the user chose not to wait for, for the current step only. */
  readonly overridden: readonly Obstacle[];
  /** True if a node went down since the last wait ended, so a status may be outdated. */
  readonly wasNodeDown: boolean;
  /** True if the current node has failed, and may be the reason why data is degraded. */
  readonly isRepair: boolean;
}

/** An accepted obstacle that has become smaller. `extent` is null if it has gone. */
export interface ReducedObstacle {
  readonly key: string;
  readonly extent: number | null;
}

export const workloadKinds = ['static pod', 'DaemonSet pod', 'service', 'API server'] as const;

export type WorkloadKind = (typeof workloadKinds)[number];

interface WorkloadId {
  readonly kind: WorkloadKind;
  readonly id: string;
}

/** What ran on a node before it went down. */
export interface NotedWorkloads {
  /** null if it was not registered. */
  readonly kubernetesName: string | null;
  /** null if they were unknown. */
  readonly extensions: readonly string[] | null;
  /** These must be ready again. */
  readonly ready: readonly (WorkloadId & { readonly restarts: number })[];
  /** These did not work before either, so they do not count. */
  readonly broken: readonly WorkloadId[];
  /** Missing in the journals of older versions. */
  readonly faults?: NotedFaults | undefined;
}

/** What the doctor saw on a node before it went down. */
export interface NotedFaults {
  /** The commands of the checks that could be read. Only these are compared. */
  readonly read: readonly string[];
  /** The keys of their findings. */
  readonly found: readonly string[];
  /** The kernel log no longer had the boot, so the errors of the next boot cannot be compared. */
  readonly isLogWrapped?: boolean | undefined;
}

/** The same workloads after the reboot. */
export interface WorkloadReport {
  /** `settling`: all are ready, but not for long enough. `broken`: waiting no longer helps. */
  readonly state: 'starting' | 'settling' | 'steady' | 'broken';
  readonly problems: readonly string[];
}

/** The state of a node right before its own upgrade. */
export interface Before {
  readonly version: string;
  readonly bootId: string | null;
  readonly bootMarker: string | null;
  readonly schematic: string | null;
  /** null: not registered in Kubernetes. If this cannot be read, the check blocks. */
  readonly cordoned: boolean | null;
  /** null for workers. */
  readonly memberId: string | null;
  /** Only where a configuration is applied. */
  readonly configuration?: Replacement | undefined;
  /** The run drains it and waits for its volumes before talosctl starts. */
  readonly isDrainedFirst?: boolean | undefined;
  /** Only for a node that goes down and comes back. Journals before version 5 lack it. */
  readonly workloads?: NotedWorkloads | undefined;
  /** Data without a good copy on another node, which the confirmation names. Missing if there is none. */
  readonly onlyCopies?: readonly string[] | undefined;
  /** The version of the boot loader's default entry. Only if that is known, and not the one that runs. */
  readonly defaultVersion?: string | undefined;
}

/** A configuration and the one that replaces it, as digests. */
export interface Replacement {
  readonly method: Method;
  readonly from: string;
  readonly to: string;
  /** The static pods that its trial waits for; missing if it changes none, and in an upgrade of Kubernetes. */
  readonly pods?: ChangedPods | undefined;
}

/** What the check found for the node to confirm: what would happen, and its current state. */
export interface Asked {
  readonly before: Before;
  /** The exact command; nothing else runs. */
  readonly command: PlannedCommand;
  /** It goes to another address of the node than the planned one: see `aimCommand`. */
  readonly isAimed?: boolean | undefined;
  /** What happens to it, one sentence each; empty for an upgrade. */
  readonly does: readonly string[];
  /** What stays available while it is down, a few words each. */
  readonly meanwhile: readonly string[];
  /** Risks that do not block, one sentence each, including overridden blockers. */
  readonly warnings: readonly string[];
}

/** An etcd snapshot taken before the first node. */
export interface RunSnapshot {
  readonly path: string;
  readonly bytes: number;
  /** SHA-256, hexadecimal. */
  readonly sha256: string;
}

/** The observed state of the node at one moment; null for values not reported. */
export interface Observation {
  readonly answers: boolean;
  /** The endpoint that could not reach it; missing if it responds, or was asked directly. */
  readonly through?: string | undefined;
  readonly version: string | null;
  readonly bootId: string | null;
  readonly bootMarker: string | null;
  readonly schematic: string | null;
  readonly extensions: readonly string[] | null;
  readonly stage: string | null;
  readonly ready: boolean | null;
  /** Names of the conditions that keep it from being ready; missing if there are none. */
  readonly unmet?: readonly string[] | undefined;
  readonly servicesDown: readonly string[] | null;
  readonly kubernetesReady: boolean | null;
  readonly cordoned: boolean | null;
  /** Digests of its configurations; null: it has none, or cannot tell. Only where a configuration is applied. */
  readonly configuration?: { readonly active: string | null; readonly disk: string | null } | undefined;
  /** What is missing until a new image or static pod runs well. Only in such a step. */
  readonly lacks?: readonly string[] | undefined;
  /** What has exited during that step, with exit code and last log line. */
  readonly causes?: readonly string[] | undefined;
  /** True if its own API server has passed /readyz. */
  readonly servesKubernetes?: boolean | undefined;
  /** Only after its reboot, and if its workloads were noted. */
  readonly workloads?: WorkloadReport | undefined;
  /** The version of the boot loader's default entry. Only after a reboot that has kept the version, and if it can be read. */
  readonly defaultVersion?: string | undefined;
  /** State of its etcd member: `healthy` includes in sync; null if it has none. */
  readonly member: 'healthy' | 'behind' | 'gone' | 'not known' | null;
}

/** The named condition of a node. Every failure ends in one of them. */
export type Condition =
  | 'untouched'
  | 'installed, not rebooted'
  /** talosctl is gone and its last output is unclear: the next boot may start the new system. */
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
  /** It has the new configuration, which reverts unless it is kept. */
  | 'on trial'
  /** Somebody stopped the timer of the trial: only a reboot brings the previous configuration back. */
  | 'on trial, without an end'
  | 'reverted'
  /** The new configuration waits for a reboot. */
  | 'staged'
  | 'configured';

export interface StepVerdict {
  readonly condition: Condition;
  /** What is missing or wrong, one sentence each; empty for `upgraded`. */
  readonly reasons: readonly string[];
  /** Its previous configuration is back, and that was not enough. */
  readonly needsReboot?: true;
  /** False if waiting may still change it. */
  readonly isFinal: boolean;
}

/** How the supervised talosctl ended. `unknown`: it is gone, and its exit code was not recorded. */
export type StepEnd = { readonly kind: 'code'; readonly code: number } | { readonly kind: 'unknown' };

/** The action started on a node. `keep` makes a configuration on trial permanent. */
export type Action = RunTask['kind'] | 'keep';

/** Whether the new system is on the disk and waits for a boot, according to talosctl's output. */
export type Installed = 'yes' | 'no' | 'not known';

/** One talosctl that changes a node. It may be running from its confirmation on, even if its start was not recorded. */
export interface Step {
  /** Its number, unique within the run. */
  readonly ticket: number;
  readonly action: Action;
  readonly command: PlannedCommand;
  /** True once its start is recorded. If false, it may have been started anyway. */
  readonly isStarted: boolean;
  /** null while talosctl may be running. */
  readonly end: StepEnd | null;
  /** Final once talosctl has ended. */
  readonly installed: Installed;
  /** talosctl reported that the node completed the shutdown or reset. */
  readonly isSequenceDone: boolean;
  /** The time of the trial is over, with some seconds to spare. */
  readonly isTrialOver?: boolean | undefined;
  /** Why the configuration was not kept, as last seen during its trial. */
  readonly whyNotKept?: readonly string[] | undefined;
  /** The user lets the trial revert: do not ask again. */
  readonly isRevertChosen?: boolean | undefined;
  /** talosctl disappeared while it drained the node, so nothing has asked for the reboot. */
  readonly isLostInDrain?: boolean | undefined;
  /** The state before it, to restore if it turns out that it never ran. */
  readonly prior: { readonly step: Step | null; readonly node: NodeState };
}

/** Choices that only the user can make. */
export type Choice =
  | 'retry'
  /** Watch the node again until there is a verdict; starts nothing. */
  | 'watch'
  /** Judge the node by what was seen, because it will not get better. */
  | 'stop waiting'
  | 'reboot'
  | 'uncordon'
  | 'rollback'
  | 'end talosctl'
  | 'keep'
  | 'revert'
  /** Stop waiting for what the storage reports now, or continue although the drain has failed. */
  | 'override'
  | 'skip'
  | 'abort';

/** The phase of the whole run. */
export type Phase =
  /** Taking the etcd snapshot and pulling images, before the first node. */
  | 'preparing'
  /** Running the preflight for this node. */
  | 'checking'
  /** Waiting for the confirmation of this node. */
  | 'confirming'
  /** talosctl is running, or has ended and the node is still coming back. */
  | 'working'
  /** Before a node: soak and gate, then the wait for the storage. After the last node: the final check. */
  | 'between'
  /** Something blocks the run, or the user paused it. It never continues on its own. */
  | 'paused'
  /** A node has failed; waiting for a choice. */
  | 'failed'
  | 'ended';

export interface NodeState {
  readonly state: 'waiting' | 'working' | 'done' | 'failed' | 'skipped';
  /** How many steps were started on it, or may have been. */
  readonly starts: number;
  /** How often it was confirmed; never less than `starts`. */
  readonly confirmations: number;
  readonly condition: Condition;
  readonly reasons: readonly string[];
  /** Of its last verdict. */
  readonly needsReboot?: true | undefined;
  /** Its state before the current step. Cordon and etcd member are those from before its first step. */
  readonly before: Before | null;
  /** The last observation since its last step began or ended; null if there is none. */
  readonly seen: Observation | null;
  /** What the last finished upgrade left on the disk. */
  readonly installed: Installed;
  /** True if the node was done while its talosctl was still running: it hangs and was left behind. */
  readonly isTalosctlLeft: boolean;
}

export interface RunState {
  readonly plan: RunPlan;
  readonly phase: Phase;
  /** Index of the current step. */
  readonly at: number;
  readonly nodes: readonly NodeState[];
  /** The action to check, confirm and start next on the current node. */
  readonly action: Action;
  /** The last step of the current node; null if it had none. */
  readonly step: Step | null;
  /** What the check found for the node to confirm; null if no confirmation is pending. */
  readonly asked: Asked | null;
  /** Warnings that were shown with a question which the user confirmed. */
  readonly accepted?: readonly string[];
  /** null if none was taken. */
  readonly snapshot: RunSnapshot | null;
  /** The last number used. Answers with another number are late and ignored. */
  readonly ticket: number;
  readonly isPrepared: boolean;
  /** False if soak and gate still have to run before the current node. */
  readonly isGatePassed: boolean;
  /** Missing until a storage system was seen. */
  readonly storage?: StorageWait | undefined;
  /** Set if our drain has failed before a command that would ignore that. It lasts until the next confirmation. */
  readonly failedDrain?: { readonly reason: string; readonly isOverridden: boolean } | undefined;
  /** What the final check has found wrong. Missing until the last step is over. */
  readonly finalProblems?: readonly string[] | undefined;
  /** Why to pause after the node in progress has its verdict; null: continue. */
  readonly pauseWanted: readonly string[] | null;
  /** The part of `pauseWanted`, or of the reasons of a pause, that the user did not ask for. */
  readonly disturbances: readonly string[];
  /** Why it is paused, refuses a choice, or ended early and what state that left; otherwise empty. */
  readonly reasons: readonly string[];
  /** How it ended; null if it has not. */
  readonly outcome: 'complete' | 'aborted' | null;
}

/** The answer to the effect with the same ticket. */
interface Answer {
  readonly ticket: number;
}

interface NodeAnswer extends Answer {
  readonly address: string;
}

/** Events as stored in the journal. The time is the journal line's own `at`. */
export type RunEvent =
  /** Snapshot taken and images pulled, or why not. */
  | ({
      readonly type: 'prepared';
      readonly problems: readonly string[];
      readonly snapshot: RunSnapshot | null;
    } & Answer)
  /** The preflight of the current node. Nothing blocks if `blocked` is empty and `found` is set. */
  | ({
      readonly type: 'checked';
      readonly blocked: readonly string[];
      /** null if the node could not be read or no command can be built; then `blocked` has the reason. */
      readonly found: Asked | null;
      /** It found a storage system that the run did not know about. */
      readonly isStorageFound?: boolean | undefined;
      /** Overrides whose blocker has gone; missing if there are none. */
      readonly endedOverrides?: readonly RunOverride[] | undefined;
    } & NodeAnswer)
  /** The user typed something. Only the exact confirmation text counts. */
  | ({ readonly type: 'confirmed'; readonly typed: string } & NodeAnswer)
  /** The supervisor received talosctl's command. */
  | ({ readonly type: 'started' } & NodeAnswer)
  /** It certainly never ran: the supervisor could not start it, or never started itself. */
  | ({
      readonly type: 'not started';
      readonly reason: string;
      /** Our drain has failed, and Talos would go down anyway. The user may accept that. */
      readonly isDrainFailed?: boolean | undefined;
    } & NodeAnswer)
  /**
   * `installed` comes from the full output (see Installed); `no` also if the server refused the request or the
   * rollback.
   */
  | ({
      readonly type: 'step ended';
      readonly end: StepEnd;
      readonly installed: Installed;
      /** How long ago it ended, in ms; only if nobody was there to see it. */
      readonly ago?: number | undefined;
      /** It disappeared while it drained the node. */
      readonly isLostInDrain?: boolean | undefined;
      /** The errors that talosctl reported during an upgrade; missing if there were none. */
      readonly errors?: readonly string[] | undefined;
    } & NodeAnswer)
  /** talosctl reported that the node completed everything requested. talosctl itself may still be waiting. */
  | ({ readonly type: 'sequence done' } & NodeAnswer)
  | ({ readonly type: 'observed'; readonly observation: Observation } & NodeAnswer)
  /** Waiting longer makes no sense. */
  | ({ readonly type: 'time is up' } & NodeAnswer)
  /** Nobody has kept the configuration on trial in time. */
  | ({ readonly type: 'trial over' } & NodeAnswer)
  /** While the user was asked whether to keep it, the node got another configuration, or stopped answering. */
  | ({ readonly type: 'trial changed' } & NodeAnswer)
  /** The Kubernetes API refused to set or remove a cordon. */
  | ({ readonly type: 'cordon failed'; readonly reason: string } & NodeAnswer)
  | { readonly type: 'chosen'; readonly address: string; readonly choice: Choice }
  | ({ readonly type: 'gate passed' } & Answer)
  | ({ readonly type: 'gate failed'; readonly reason: string } & Answer)
  /** What the run waits for has changed. */
  | ({ readonly type: 'storage awaited'; readonly awaited: readonly Obstacle[] } & Answer)
  | ({ readonly type: 'storage whole' } & Answer)
  | { readonly type: 'storage improved'; readonly reduced: readonly ReducedObstacle[] }
  /** The final check. Unless `isFinal` is set, it keeps waiting for the problems to clear. */
  | ({
      readonly type: 'cluster checked';
      readonly problems: readonly string[];
      readonly isFinal: boolean;
    } & Answer)
  /** Quorum or health was lost, or somebody else is upgrading. The node in progress does not count. */
  | { readonly type: 'disturbed'; readonly reasons: readonly string[] }
  | { readonly type: 'paused' }
  | { readonly type: 'continued' }
  /** A new program has resumed the run. */
  | { readonly type: 'resumed' };

/** The event of this type. */
export type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { readonly type: Type }>;

/** About the step with this ticket. */
interface StepEffect {
  readonly address: string;
  readonly ticket: number;
}

/** About an action that will be, or was, started on the node. */
interface ActionEffect extends StepEffect {
  readonly action: Action;
}

/** What the caller must do, as data. The result comes back as an event with the effect's ticket. */
export type RunEffect =
  | { readonly type: 'prepare'; readonly ticket: number }
  | ({ readonly type: 'check' } & ActionEffect)
  | ({ readonly type: 'ask' } & ActionEffect)
  | ({ readonly type: 'start' } & ActionEffect)
  /** Follow a step that an earlier program started, or may have started. Never starts anything. */
  | ({ readonly type: 'attach' } & ActionEffect)
  /** Watch the node until its verdict is final. One watch per ticket is enough. */
  | ({ readonly type: 'watch' } & StepEffect)
  /** Only the end of talosctl, or of a cordon, is missing: wait a little, then send `time is up`. */
  | ({ readonly type: 'grace' } & StepEffect)
  /** Stop talosctl, as confirmed by the user. */
  | ({ readonly type: 'end step' } & StepEffect)
  | ({ readonly type: 'uncordon' } & StepEffect)
  | ({ readonly type: 'cordon' } & StepEffect)
  | { readonly type: 'gate'; readonly ticket: number }
  | { readonly type: 'await storage'; readonly ticket: number }
  | { readonly type: 'final check'; readonly ticket: number }
  | { readonly type: 'report' };

export interface Advance {
  readonly state: RunState;
  readonly effects: readonly RunEffect[];
}
