import type { FailureKind } from '../failure.ts';
import type { Machine } from '../machine.ts';
import type { PlannedCommand } from '../preflight/plan.ts';
import type { ServiceVerb } from '../service-verbs.ts';

export interface ServiceTarget {
  readonly address: string;
  readonly service: string;
}

/** A short command that changes something, for one or more targets in turn. */
export type ActionRequest =
  | { readonly kind: 'service'; readonly verb: ServiceVerb; readonly targets: readonly ServiceTarget[] }
  /** Frees unused space in the etcd database. The member is unavailable meanwhile. By address. */
  | { readonly kind: 'defragment'; readonly addresses: readonly string[] }
  /** Moves etcd leadership away from this node. */
  | { readonly kind: 'forfeit leadership'; readonly address: string }
  /** Disarms all etcd alarms through this node. */
  | { readonly kind: 'disarm'; readonly address: string }
  /** Removes a permanently dead member from etcd. Sixteen hexadecimal digits. */
  | { readonly kind: 'remove member'; readonly memberId: string }
  /** Deletes the Node object of a machine that is gone, through the Kubernetes API. By Node name. */
  | { readonly kind: 'delete node'; readonly name: string }
  /** Through the Kubernetes API, like kubectl. A drain also cordons. */
  | { readonly kind: 'cordon' | 'drain'; readonly address: string }
  /** Removes cordons through the Kubernetes API: those that our runs left, or with `isAnyones` any other, too. */
  | { readonly kind: 'uncordon'; readonly addresses: readonly string[]; readonly isAnyones?: boolean }
  /**
   * Wipes the etcd data of a control plane for a restore. `isApart`: it is on a partition of its own. `isCorrupt`: etcd has a leader,
   * but no sound data; the step ends once the machine goes down, so that the next one can follow before this one rejoins.
   */
  | {
      readonly kind: 'wipe etcd';
      readonly address: string;
      readonly isApart: boolean;
      readonly isCorrupt?: boolean;
    }
  /** Starts etcd on one control plane from a snapshot. `isCopy`: the file was copied from a disk, and has no checksum. */
  | {
      readonly kind: 'restore etcd';
      readonly address: string;
      readonly file: string;
      readonly isCopy: boolean;
    };

/** One target of a request, as it would run now. */
export interface ActionStep {
  /** Unique within the request, and the same after planning again. */
  readonly key: string;
  /** The node that gets the command; null if talosctl is not used. */
  readonly address: string | null;
  /** The dead node this is about, if another node (or none) gets the command; otherwise null. */
  readonly about: string | null;
  /** E.g. "kubelet on intel". */
  readonly name: string;
  /** null if it uses the Kubernetes API or no endpoint reaches the node. */
  readonly command: PlannedCommand | null;
  /** The machine the command is meant for; null without a command. */
  readonly machine: Machine | null;
  /** The equivalent command if talosctl is not used, e.g. "kubectl delete node intel"; otherwise null. */
  readonly instead: string | null;
  /** What happens and what stays available, one sentence each. */
  readonly does: readonly string[];
  /** Why it is blocked, and how to fix that. */
  readonly blocked: readonly string[];
  /** Risks that do not block it. */
  readonly warnings: readonly string[];
  /** The exact text to type as confirmation: "y" or a name. */
  readonly word: string;
}

export interface ActionPlan {
  readonly request: ActionRequest;
  /** E.g. "restart kubelet". */
  readonly title: string;
  readonly steps: readonly ActionStep[];
}

export interface ActionProgress {
  readonly state: 'waiting' | 'checking' | 'confirming' | 'working' | 'watching' | 'done' | 'failed' | 'skipped';
  /** What the step is waiting for, or its result; null if there is nothing to say. */
  readonly words: string | null;
  /** Why Talos refused the command, if the step failed that way. */
  readonly refusal?: FailureKind | undefined;
  /** In ms since the epoch; null if not started. */
  readonly startedAt: number | null;
  readonly endedAt: number | null;
}

/** A running request. Steps run one at a time: check again, confirm, run, verify. */
export interface ActionState {
  readonly plan: ActionPlan;
  /** Index of the current step; the number of steps when all are done. */
  readonly at: number;
  /** One entry per step, in order. */
  readonly progress: readonly ActionProgress[];
  /** Counts the questions. An answer with an older ticket is ignored. */
  readonly ticket: number;
  /** True if nothing is left to do or the rest was cancelled. */
  readonly isOver: boolean;
}

/** How the command ended: accepted, refused or unknown. */
export type CommandEnd =
  | { readonly kind: 'taken' }
  | { readonly kind: 'refused'; readonly words: string; readonly refusal?: FailureKind }
  /** The response was lost, so the command may have run. Check the result, never guess. */
  | { readonly kind: 'lost'; readonly words: string };

/** What happened. An event with a ticket answers the effect or question with the same ticket. */
export type ActionEvent =
  /** The step, planned again from fresh data, including what blocks it. */
  | { readonly type: 'checked'; readonly ticket: number; readonly step: ActionStep }
  /** The user typed something. Only the exact confirmation text counts. */
  | { readonly type: 'confirmed'; readonly ticket: number; readonly typed: string }
  /** The checks made before the question are outdated. */
  | { readonly type: 'outdated'; readonly ticket: number }
  | { readonly type: 'ended'; readonly ticket: number; readonly end: CommandEnd }
  /** Watching ended: the goal was reached or the time ran out. */
  | { readonly type: 'watched'; readonly ticket: number; readonly isSo: boolean; readonly words: string }
  /** What the step is waiting for. */
  | { readonly type: 'told'; readonly ticket: number; readonly words: string }
  | { readonly type: 'retried' }
  | { readonly type: 'skipped' }
  | { readonly type: 'closed' };

/** What the caller should do, as data. */
export type ActionEffect =
  | { readonly type: 'check'; readonly ticket: number; readonly index: number }
  | { readonly type: 'start'; readonly ticket: number; readonly step: ActionStep }
  | {
      readonly type: 'watch';
      readonly ticket: number;
      readonly step: ActionStep;
      /** Why it is unknown whether the command ran; null if it was accepted. */
      readonly lost: string | null;
      /** Start time in ms since the epoch. */
      readonly startedAt: number;
    };

export interface ActionAdvance {
  readonly state: ActionState;
  readonly effects: readonly ActionEffect[];
}
