import type { AdviceStep } from '../advice/steps.ts';

/** An issue is shown to the user. Its `key` stays the same while it lasts, so it can be accepted or overridden. */
interface StorageIssue {
  /** The key is unique in the cluster, e.g. "longhorn/degraded/pvc-1". */
  readonly key: string;
  /** The name that users know, e.g. "media/photos". */
  readonly subject: string;
  /** A complete statement, e.g. "Longhorn is rebuilding media/photos, 62 %". */
  readonly message: string;
  readonly remedy: string | null;
}

export interface DataDamage extends StorageIssue {
  /** Shows more about it. */
  readonly look?: AdviceStep;
  /** The message without its details, if it has any. */
  readonly short?: string;
  readonly details?: string | undefined;
  /** The key of the application whose pods serve this data, if they are its own. */
  readonly servedBy?: string;
  /** The key of a damage that this one may hide, e.g. while a volume is not in use. It has not healed meanwhile. */
  readonly dormantKey?: string;
  /**
   * `degraded` means that copies are missing, and `unavailable` that the data cannot be read. A `notice` is shown but
   * never waited for.
   */
  readonly severity: 'notice' | 'degraded' | 'unavailable';
  /**
   * Explains why the state of the data is unknown, e.g. a stale status. The data then counts as degraded, and the rest
   * of the system is still evaluated.
   */
  readonly problem?: string;
  /** The damage needs attention even if no copy is missing, e.g. because volumes stall or soon will. */
  readonly isUrgent?: true;
  /** A higher number is worse, e.g. more missing replicas. It does not change as a rebuild progresses. */
  readonly extent?: number;
  /** Lists the node of each failed copy, if known, to tell the effects of a drain from other failures. */
  readonly lostCopyNodes?: readonly string[];
  readonly isRebuilding?: true;
  /** Waiting will not end this damage, e.g. because somebody has fenced an instance. */
  readonly needsUser?: true;
  /** This notice says that a check was not possible. */
  readonly isUnchecked?: true;
}

/** A hazard is a reason not to take a particular node down. */
export interface NodeHazard extends StorageIssue {
  /** The node's name in Kubernetes. */
  readonly node: string;
  readonly status: 'blocked' | 'warning';
  /** A `drain` hazard applies only if the node is drained. A `down` hazard applies however the node stops. */
  readonly when: 'drain' | 'down';
  /** The NAMESPACE/NAME of the disruption budget that the hazard explains, if there is one. */
  readonly budget: string | null;
  /** If the user overrides the hazard, the drain deletes this pod (NAMESPACE/NAME), whose data is on a volume. */
  readonly stoppablePod?: string;
  /** What that pod does while it stops, as the predicate of a sentence. */
  readonly stopNote?: string;
}

/** Describes a copy of data that wiping the node would destroy. */
export interface DataCopy {
  /** The node's name in Kubernetes. */
  readonly node: string;
  readonly subject: string;
  /** Counts the other nodes that have a good copy. It is null if the number is unknown. */
  readonly elsewhere: number | null;
}

export interface DatabasePrimary {
  readonly subject: string;
  /** The node's name in Kubernetes, or null if the primary has no pod. */
  readonly node: string | null;
  /** Whether clients can reach a primary. They cannot during a switchover or failover. */
  readonly isServing: boolean;
  /** A cordon starts a `switchover`, and an eviction a `failover`. It is null if no instance can take over. */
  readonly leavesBy: 'switchover' | 'failover' | null;
  /** The operator begins no switchover before such a replica has left the node. */
  readonly isBesideReplica?: boolean;
}

export interface StorageState {
  readonly damages: readonly DataDamage[];
  readonly hazards: readonly NodeHazard[];
  readonly copies: readonly DataCopy[];
  /**
   * The operator lifts these budgets (NAMESPACE/NAME) once a node is cordoned, so they block no plan. If one will not
   * be lifted, a `NodeHazard` reports that.
   */
  readonly liftedBudgets: readonly string[];
  /** These budgets block a drain only until the data is healthy again. */
  readonly healingBudgets: readonly string[];
  readonly primaries: readonly DatabasePrimary[];
  /** These pods (NAMESPACE/NAME) have a long grace period, but will not need it when they are evicted. */
  readonly quickPods: readonly string[];
  /** A reboot would interrupt these jobs, e.g. backups, so they are worth a short wait. `node` is null if unknown. */
  readonly busy: readonly (StorageIssue & { readonly node: string | null })[];
  /** The operator does not consider these nodes to be back yet, so its status predates their return. */
  readonly absentNodes: readonly string[];
  /**
   * When the operator last refreshed its status, by the cluster's clock, in ms since the epoch. It is null if
   * the status is always current. A system with several clusters has one time per cluster name.
   */
  readonly checkedAt: number | Readonly<Record<string, number>> | null;
}

/** If an installed system cannot be read, `problem` gives the reason. Its unknown state is then a blocker. */
export type StorageReading = { readonly id: string; readonly title: string } & (
  | { readonly state: StorageState }
  | { readonly problem: string }
);
