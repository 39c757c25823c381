import type {
  ConfigureAction,
  LifeCycleAction,
  MachineAction,
  PowerDownAction,
  PowerDownKind,
  SimulatedConfiguration,
} from '../bare/life-cycle-actions.ts';
import type { OtherUpgradeAction } from '../other-upgrader/types.ts';
import type { ActiveFault, FaultName } from './fault-catalogue.ts';

export type ServiceVerb = 'start' | 'stop' | 'restart';

/** Each action is one line of actions.jsonl. `at` is in ms since the epoch. */
export type RecordedAction = FaultAction | NodeAction | SchematicAction | OtherUpgradeAction;

export interface SchematicAction {
  readonly at: number;
  readonly node: null;
  readonly schematic: string;
  readonly contents: string;
}

/** Records that a node accepted a machine configuration. */
export interface ApplyAction extends MachineAction {
  readonly applied: SimulatedConfiguration;
  /** `no-reboot` is saved and active at once, `staged` is active after the next boot, and `try` is temporary. */
  readonly mode: 'no-reboot' | 'staged' | 'try';
  /** How long a trial lasts, in ms. */
  readonly trialMs?: number;
  /** If this is set, the kubelet is unhealthy while this configuration is active. */
  readonly breaksKubelet?: true;
  /** A trial on top of another one reverts both. */
  readonly isFirm?: true;
  /** A boot with this configuration never finishes. */
  readonly failsBoot?: true;
}

/** Records that the configuration on trial stays active, and is not reverted before the next boot. */
interface KeepTrialAction extends MachineAction {
  readonly keepsTrial: true;
}

export type ConfigurationAction = ApplyAction | KeepTrialAction;

/** Records what talosctl did to a machine. An action dated in the future is still in progress on the machine. */
type NodeAction =
  | PullAction
  | InstallAction
  | RebootAction
  | PowerDownAction
  | EvictAction
  | EvictPodAction
  | ReleasePodAction
  | TaintAction
  | NoteAction
  | ForfeitLeaderAction
  | ServiceAction
  | HealthTimeoutAction
  | DefragmentAction
  | ConfigureAction
  | ConfigurationAction
  | LifeCycleAction;

/** The machine runs this image from its next boot on. Null means the image from before the last upgrade. */
export interface InstallAction extends MachineAction {
  readonly install: string | null;
  /** The installer runs from this time until `at`. */
  readonly startedAt?: number;
}

/** A machine goes down and boots. The times are in ms after `at`. */
export interface RebootAction extends MachineAction {
  readonly reboot: RebootOutcome;
  readonly away: number;
  readonly booting: number;
  readonly running: number;
  /** Set if the machine goes down for something other than a reboot. */
  readonly descent?: PowerDownKind;
}

/**
 * `rolled back` boots the previous version regardless of what was installed, and `old chosen` does so for this boot
 * only. `maintenance` boots without a machine configuration. A `stuck` machine responds, but never finishes its boot.
 */
export type RebootOutcome =
  'well' | 'never' | 'rolled back' | 'old chosen' | 'not ready' | 'etcd lost' | 'maintenance' | 'stuck';

/** Records that the machine's web pod was evicted. It comes back when the machine is uncordoned. */
interface EvictAction extends MachineAction {
  readonly evicted: true;
}

/** Records the eviction of one pod of an application or a storage system. */
interface EvictPodAction extends MachineAction {
  /** This has the form `NAMESPACE/NAME`. */
  readonly evictedPod: string;
  /** Set if it was deleted, which asks no budget. */
  readonly deletedPod?: string;
}

/** Records that an application's pod was taken from its ReplicaSet, or given back. */
interface ReleasePodAction extends MachineAction {
  /** This has the form `NAMESPACE/NAME`. */
  readonly releasedPod: string;
  readonly isReleased: boolean;
}

/** Records a node's new taints. `isTainted` is that of a drain, which makes pods prefer other nodes. */
interface TaintAction extends MachineAction {
  readonly isTainted: boolean;
  readonly isOutOfService?: true;
}

/** Records what talos-tui has noted on a Node for colleagues. */
interface NoteAction extends MachineAction {
  readonly workNotes: string;
}

/** Records that the machine's etcd member gave up its leadership. */
export interface ForfeitLeaderAction extends MachineAction {
  readonly forfeit: true;
}

export interface ServiceAction extends MachineAction {
  /** A service ID such as "kubelet". */
  readonly service: string;
  readonly verb: ServiceVerb;
  readonly ending: 'stopped' | 'runs' | 'failed';
  /** How long the service takes to reach `ending`, in ms. */
  readonly settles: number;
  /** The failure message. Without it, the default text is used. */
  readonly message?: string;
}

/** Records that a service's health check timed out. It passes again after `lasts` ms. */
export interface HealthTimeoutAction extends MachineAction {
  readonly timedOut: 'apid' | 'containerd' | 'cri' | 'kubelet';
  readonly lasts: number;
}

/** Records that the machine's etcd database released its unused space. */
interface DefragmentAction extends MachineAction {
  readonly defragmented: true;
}

/** Records that an image was pulled. `node` is an address. */
export interface PullAction extends MachineAction {
  readonly image: string;
  readonly namespace: 'cri' | 'system' | 'inmem';
}

export function isPullAction(action: RecordedAction): action is PullAction {
  return 'image' in action;
}

/** Cordons and uncordons also count as fault actions, as does anything else that the user breaks. */
export function isFaultAction(action: RecordedAction): action is FaultAction {
  return 'fault' in action || 'clear' in action;
}

/** Records that a fault started or ended. With `clear`, a null node means every node. */
export type FaultAction =
  | { readonly at: number; readonly fault: FaultName; readonly node: string | null }
  | {
      readonly at: number;
      readonly clear: FaultName | 'all';
      readonly node: string | null;
      readonly deletedPod?: string;
    };

/** Describes one control plane's relation to the etcd cluster. */
export interface EtcdMembership {
  readonly address: string;
  /** This has 16 hexadecimal digits. In the state `waits`, it is the ID that the member will get. */
  readonly id: string;
  /**
   * `removed`: no longer a member, but still has its data. `waits`: has lost its data, and joins when it can.
   * `stranded`: runs with the data of a cluster that no longer exists.
   */
  readonly state: 'member' | 'removed' | 'waits' | 'stranded';
  /** These member IDs belonged to the node's lost data. They are still listed, but nothing runs them. */
  readonly stale: readonly string[];
  /** The fault `quorum-lost` sets this. When the fault ends, the data comes back. */
  readonly isLost?: true;
}

/** The faults that are active between one action and the next. `at` is in ms since the epoch. */
export interface FaultPeriod {
  readonly at: number;
  readonly faults: readonly ActiveFault[];
  readonly members: readonly EtcdMembership[];
  /** The address of the machine whose etcd member gave up leadership at the start of this period. */
  readonly forfeit?: string;
}

/** An interval in which a fault was active on a node, in ms since the epoch. */
export interface TimeInterval {
  readonly from: number;
  /** This is Infinity while the fault is still active. */
  readonly to: number;
}
