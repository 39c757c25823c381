import type { FailureKind } from '../base/failure.ts';
import type { TargetMachine } from '../cluster/nodes/machine.ts';
import type { ForecastRequest } from '../forecast/interruptions.ts';
import type { PlannedCommand } from '../preflight/plan.ts';
import type { ServiceVerb } from '../talos/service-verbs.ts';

export interface ServiceTarget {
  readonly address: string;
  readonly service: string;
}

/** The user's answers to each {@link StopOffer}. */
export interface StopAnswers {
  readonly stoppedPods?: readonly string[];
  readonly keptPods?: readonly string[];
}

/** Asks whether a drain may stop a pod whose disruption budget never allows an eviction. */
export interface StopOffer {
  readonly pod: string;
  readonly text: string;
  /** What to type for yes, and what that does. */
  readonly word: string;
  readonly purpose: string;
}

/** A request for a short command that changes one or more targets in turn. */
export type ActionRequest =
  | { readonly kind: 'service'; readonly verb: ServiceVerb; readonly targets: readonly ServiceTarget[] }
  /** Frees unused space in the etcd database on these nodes. Each member is unavailable meanwhile. */
  | { readonly kind: 'defragment'; readonly addresses: readonly string[] }
  /** Plans moving the etcd leadership away from this node. */
  | { readonly kind: 'forfeit leadership'; readonly address: string }
  /** Disarms all etcd alarms through this node. */
  | { readonly kind: 'disarm'; readonly address: string }
  /** Removes a permanently dead member from etcd. `memberId` has sixteen hexadecimal digits. */
  | { readonly kind: 'remove member'; readonly memberId: string }
  /** Deletes the Node object with this name through the Kubernetes API, once its machine is gone. */
  | { readonly kind: 'delete node'; readonly name: string }
  /** Gives the pods that a drain has left on the node with this name back to their ReplicaSets. */
  | { readonly kind: 'clean up'; readonly name: string }
  /** Sets Kubernetes' out-of-service taint on a machine that is off, or lifts it. */
  | { readonly kind: 'out of service' | 'in service'; readonly address: string }
  /** Both use the Kubernetes API, as kubectl does. A drain also cordons the node. */
  | { readonly kind: 'cordon'; readonly address: string }
  | ({ readonly kind: 'drain'; readonly address: string } & StopAnswers)
  /** Removes the cordons that talos-tui runs left behind, or any cordon if `includesManualCordons` is set. */
  | { readonly kind: 'uncordon'; readonly addresses: readonly string[]; readonly includesManualCordons?: boolean }
  /**
   * Wipes a control plane's etcd data for a restore. `isApart` means that the data has its own partition. `isCorrupt`
   * means that etcd has a leader but no sound data. The step then ends as soon as the machine goes down, so that the
   * next machine can be wiped before this one rejoins. `savedIndex` is the raft index up to which the data is saved.
   */
  | {
      readonly kind: 'wipe etcd';
      readonly address: string;
      readonly isApart: boolean;
      readonly isCorrupt?: boolean;
      readonly savedIndex?: number | undefined;
    }
  /** Starts etcd for a new cluster on this control plane. */
  | { readonly kind: 'bootstrap'; readonly address: string }
  /** Starts etcd on one control plane from a snapshot. `isCopy` marks a file copied from disk, with no checksum. */
  | {
      readonly kind: 'restore etcd';
      readonly address: string;
      readonly file: string;
      readonly isCopy: boolean;
    };

/** The plan for one target of a request, based on the current state. */
export interface ActionStep {
  /** The key is unique within the request, and stays the same if the request is planned again. */
  readonly key: string;
  /** The node that receives the command, or null if talosctl is not used. */
  readonly address: string | null;
  /** The node that the step affects without sending it the command (e.g. a dead node), or null. */
  readonly about: string | null;
  /** A display name, such as "kubelet on intel". */
  readonly name: string;
  /** Null if the step uses the Kubernetes API or no endpoint reaches the node. */
  readonly command: PlannedCommand | null;
  /** The machine that the command is meant for, or null if there is no command. */
  readonly machine: TargetMachine | null;
  /** The equivalent command if talosctl is not used, e.g. "kubectl delete node intel", or else null. */
  readonly instead: string | null;
  /** Each entry is one sentence about what happens or what stays available. */
  readonly does: readonly string[];
  /** Only a step that moves pods has one. */
  readonly forecastRequest?: ForecastRequest | undefined;
  /** A person is asked this before the step's own question. A script is not. */
  readonly stopOffer?: StopOffer | undefined;
  /** Each entry gives a reason that the step is blocked, and how to fix it. */
  readonly blocked: readonly string[];
  /** The sentence of `does` that only restates the question. */
  readonly goal?: string;
  /** The sentence of `does` that says what is unavailable meanwhile. */
  readonly outage?: string;
  /** These risks do not block the step. */
  readonly warnings: readonly string[];
  /** The exact text to type as confirmation, which is "y" or a name. */
  readonly word: string;
  /** Set if an etcd member is removed although its machine responds. */
  readonly isMachineUp?: true;
}

export interface ActionPlan {
  readonly request: ActionRequest;
  /** A short title, such as "restart kubelet". */
  readonly title: string;
  readonly steps: readonly ActionStep[];
}

export interface ActionStepProgress {
  readonly state: 'waiting' | 'checking' | 'confirming' | 'working' | 'watching' | 'done' | 'failed' | 'skipped';
  /** Describes what the step is waiting for, or its result. It is null if there is nothing to report. */
  readonly text: string | null;
  /** The kind of failure, if the step failed because Talos refused the command. */
  readonly refusal?: FailureKind | undefined;
  /** True if the step failed because its check returned another step, and not because of its blockers. */
  readonly hasChanged?: true | undefined;
  /** The time is in ms since the epoch, or null if the step has not started. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

/** The state of a running request. Each step in turn is checked again, confirmed, run and verified. */
export interface ActionState {
  readonly plan: ActionPlan;
  /** The index of the current step. It equals the number of steps once all are done. */
  readonly at: number;
  /** There is one entry per step, in the same order. */
  readonly progress: readonly ActionStepProgress[];
  /** The ticket increases with each question or effect, and an answer with an older ticket is ignored. */
  readonly ticket: number;
  /** True if nothing is left to do or the remaining steps were cancelled. */
  readonly isOver: boolean;
}

/** The command was accepted (`taken`) or refused, or its outcome is unknown (`lost`). */
export type ActionCommandOutcome =
  | { readonly kind: 'taken' }
  | { readonly kind: 'refused'; readonly text: string; readonly refusal?: FailureKind }
  /** The response was lost, so the command may have run. Its result must be checked, never guessed. */
  | { readonly kind: 'lost'; readonly text: string };

/** An event with a ticket answers the effect or question that has the same ticket. */
export type ActionEvent =
  /** The step has been planned again from fresh data, including its blockers. */
  | { readonly type: 'checked'; readonly ticket: number; readonly step: ActionStep }
  /** The user typed something. Only the exact confirmation text counts. */
  | { readonly type: 'confirmed'; readonly ticket: number; readonly typed: string }
  /** The checks that were made before the question are now outdated. */
  | { readonly type: 'outdated'; readonly ticket: number }
  | { readonly type: 'ended'; readonly ticket: number; readonly end: ActionCommandOutcome }
  /** Watching has ended, because the goal was reached or the time ran out. */
  | { readonly type: 'watched'; readonly ticket: number; readonly isGoalReached: boolean; readonly text: string }
  /** This event reports what the step is waiting for. */
  | { readonly type: 'told'; readonly ticket: number; readonly text: string }
  | { readonly type: 'retried' }
  | { readonly type: 'skipped' }
  | { readonly type: 'closed' };

/** Describes work that the caller of the state machine must perform. */
export type ActionEffect =
  | { readonly type: 'check'; readonly ticket: number; readonly index: number }
  | { readonly type: 'start'; readonly ticket: number; readonly step: ActionStep }
  | {
      readonly type: 'watch';
      readonly ticket: number;
      readonly step: ActionStep;
      /** The reason that it is unknown whether the command ran, or null if it was accepted. */
      readonly lost: string | null;
      /** The time at which the command started, in ms since the epoch. */
      readonly startedAt: number;
    };

export interface ActionTransition {
  readonly state: ActionState;
  readonly effects: readonly ActionEffect[];
}
