import type { ReadingName } from '../../base/freshness.ts';
import type { Health } from './health.ts';

/** Defines how a kind of finding affects health, plans and runs. `npm run docs` copies it to docs/dev/findings.md. */
export interface FindingKindRules<Name extends string = string> {
  /**
   * The worst health that this problem can give the cluster. With `apart`, only the doctor's exit code changes. With
   * `notice`, the finding never counts as a problem.
   */
  readonly health: Exclude<Health, 'healthy'> | 'apart' | 'notice';
  /**
   * The effect on a plan that takes a node down. `guard` leaves the decision to a dedicated check. `block` blocks an
   * upgrade, but only warns in other plans, because a reboot or a reset may be the fix.
   */
  readonly beforeDown: 'guard' | 'block' | 'warn' | 'ignore';
  /** `wait` delays verifying the node while it has the finding. `stop` stops the run if the finding is new. */
  readonly afterStep: 'wait' | 'stop' | 'ignore';
  /** `pause` pauses the run if the finding appears on another node. */
  readonly duringRun: 'pause' | 'ignore';
  /** The possible causes, with the most basic first. `canCause` decides each individual case. */
  readonly causes?: readonly Name[];
  /** The mildest transition in which the finding is normal. Booting includes joining etcd and restarting the kubelet. */
  readonly normalWhile?: 'reconfigured' | 'joining' | 'booting';
  readonly traits?: readonly FindingTrait[];
  /** Names it in a node's row, and fits the narrowest HEALTH cell. A kind without one keeps the words of its node. */
  readonly label?: string;
  /** Names it in a clause that quotes no error, for the headline of a stopped run. */
  readonly brief?: string;
  /** The node's tab that shows more about it. The default is the overview. */
  readonly tab?: FindingTab;
  /** The log that the live view opens, unless the finding names one. */
  readonly log?: 'kernel' | 'controller-runtime' | 'etcd';
  /** The readings that show whether it still holds. The default is the reading of its check, if that shows a state. */
  readonly readings?: readonly ReadingName[];
  /** The label of its details, if that is not "details". */
  readonly detailsLabel?: 'error' | 'size';
  /** The errors that programs get from it. */
  readonly errors?: ErrorClass;
  /** The condition of a Kubernetes Node that it can cause. */
  readonly nodeCondition?: 'DiskPressure' | 'MemoryPressure' | 'NetworkUnavailable';
}

export type ErrorClass = 'network' | 'lookup' | 'clock' | 'disk' | 'no space' | 'memory';

export type FindingTab = 'overview' | 'services' | 'containers' | 'etcd' | 'network' | 'disks' | 'processes' | 'events';

export type FindingTrait =
  /** It is never the cause of another finding. */
  | 'alone'
  /** Clusters often run with this problem for a long time, so it is listed last unless it causes others. */
  | 'lasting'
  /** A machine usually survives it, so it only explains problems that started at about the same time. */
  | 'one-off'
  /** Its start time is reliable. Others may be dated from a log that has lost its oldest lines. */
  | 'dated'
  /** It is reported for another node or the cluster, but is about the machines in its `concerns`. */
  | 'indirect'
  /** It is reported once for the cluster, but is a problem of each node in its `concerns`, so it marks their rows. */
  | 'marks rows'
  /** As an effect, it only repeats that something else is down. */
  | 'echo'
  /** A machine's or etcd's own status shows it too, and rows prefer those words. */
  | 'self-reported'
  /** A node shows it when its pod network fails. */
  | 'pod network'
  /** The kernel may log it once at every boot. Disk and link errors repeat, so they show even in a wrapped log. */
  | 'logged once'
  /** It is about etcd. */
  | 'etcd'
  /** No reboot causes it, neither the machine's own nor that of another. So a second read confirms it at any time. */
  | 'machine fault'
  /** It crashes programs in ways that their errors do not show. A lost network or a wrong clock only makes them wait. */
  | 'crashes programs'
  /** It can make one of the cluster's jobs fail without showing in that job's error. */
  | 'network setting'
  /** A node with it runs no pods, or none that can be reached. */
  | 'stops pods'
  /** The machine is on, and refuses the talosconfig. */
  | 'refusal'
  /** Its error names no setting, so the machine config is not searched for it. */
  | 'names no setting'
  /** A comparison with other nodes adds nothing: no setting or version explains it, or it already names them. */
  | 'needs no comparison'
  /** Neither a setting nor a version of Talos causes it, as with a worn disk or an object in Kubernetes. */
  | 'not from changes'
  /** A new kernel can cause it, but the machine config cannot. */
  | 'not from settings'
  /** A missing or added firmware or driver extension can cause it. */
  | 'from drivers'
  /** It says less than a run knows itself, so it is never named as the cause of a stop. */
  | 'vague'
  /** The old version would have it too, or a rollback cannot reach the node. */
  | 'outlasts rollback'
  /** The timeline records it as another kind of period, or it concerns only this computer. */
  | 'not in timeline';
