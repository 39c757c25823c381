/** A message for people about one thing. Its `key` stays the same while the thing lasts, so that it can be accepted or overridden. */
interface Concern {
  /** Unique in the cluster, e.g. "longhorn/degraded/pvc-1". */
  readonly key: string;
  /** As people know it, e.g. "media/photos". */
  readonly subject: string;
  /** A whole statement, e.g. "Longhorn is rebuilding media/photos, 62%". */
  readonly message: string;
  readonly remedy: string | null;
}

/** Data that is not whole now. */
export interface Damage extends Concern {
  /** `degraded`: copies are missing. `unavailable`: the data cannot be read. `notice`: it is shown, and never waited for. */
  readonly gravity: 'notice' | 'degraded' | 'unavailable';
  /** Why the state of this data is unknown, e.g. an old status. It counts as degraded, and the rest of the system is still judged. */
  readonly problem?: string;
  /** It needs attention even if no copy is missing, e.g. because volumes stall or soon will. */
  readonly isPressing?: true;
  /** Bigger is worse, e.g. the number of missing replicas. It does not change with the progress of a rebuild. */
  readonly extent?: number;
  /** The node of each copy that has failed, if the system tells. It separates other failures from what a drain causes. */
  readonly lostOn?: readonly string[];
  /** The system is restoring the missing copies right now. */
  readonly isRebuilding?: true;
}

/** What speaks against taking one node down. */
export interface Hazard extends Concern {
  /** Its name in Kubernetes. */
  readonly node: string;
  readonly status: 'blocked' | 'warning';
  /** `drain`: it only matters if the node is drained. `down`: it matters however the node stops. */
  readonly when: 'drain' | 'down';
  /** NAMESPACE/NAME of the disruption budget that this explains; null if there is none. */
  readonly budget: string | null;
}

/** Data that a wipe of this node destroys. */
export interface DataCopy {
  /** Its name in Kubernetes. */
  readonly node: string;
  readonly subject: string;
  /** The number of other nodes with a good copy; null if that is unknown. */
  readonly elsewhere: number | null;
}

/** What the objects of one storage system or database operator say. */
export interface StorageState {
  readonly damages: readonly Damage[];
  readonly hazards: readonly Hazard[];
  readonly copies: readonly DataCopy[];
  /** NAMESPACE/NAME of the budgets that the operator lifts once a node is cordoned. They block no plan; a `Hazard` says if one will hold. */
  readonly liftedBudgets: readonly string[];
  /** Those that hold only until the data is whole again. */
  readonly healingBudgets: readonly string[];
  /** Work that a reboot would break off, and that is worth a short wait, e.g. a running backup. `node`: null if unknown. */
  readonly busy: readonly (Concern & { readonly node: string | null })[];
  /** Nodes that the operator does not count as back yet, so its status is still from before their return. */
  readonly absentNodes: readonly string[];
  /**
   * When the operator last refreshed its status, by the cluster's clock, in ms since the epoch; null if it is kept current. A system
   * with several clusters has a time for each, by its name.
   */
  readonly checkedAt: number | Readonly<Record<string, number>> | null;
}

/** A system that is installed. `problem`: why it cannot be read; its state is then unknown, which blocks. */
export type StorageReading = { readonly id: string; readonly title: string } & (
  | { readonly state: StorageState }
  | { readonly problem: string }
);
