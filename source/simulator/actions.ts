import type { Configuration, ConfigureAction, Descent, DescentAction, LifeCycleMoment } from './bare/configure.ts';
import type { ActiveFault, FaultName } from './fault-catalogue.ts';

export type ServiceVerb = 'start' | 'stop' | 'restart';

/** One line of actions.jsonl. `at` is in ms since the epoch. */
export type Action = FaultAction | NodeAction | SchematicAction;

/** A schematic was posted to the Image Factory. */
export interface SchematicAction {
  readonly at: number;
  readonly node: null;
  readonly schematic: string;
  readonly contents: string;
}

/** A node took a machine configuration. */
export interface ApplyAction {
  readonly at: number;
  readonly node: string;
  readonly applied: Configuration;
  /** `no-reboot`: in use and on disk at once; `staged`: on disk, in use after the next boot; `try`: in use for a while. */
  readonly mode: 'no-reboot' | 'staged' | 'try';
  /** How long a trial lasts, in ms. */
  readonly lasts?: number;
  /** The kubelet is unhealthy as long as it is in use. */
  readonly breaksKubelet?: true;
}

/** Whatever is on trial on the node stays in use: nothing takes it back before the next boot. */
interface TrialEndAction {
  readonly at: number;
  readonly node: string;
  readonly keepsTrial: true;
}

export type ConfigurationAction = ApplyAction | TrialEndAction;

/** What talosctl did to a machine. One that lies in the future is under way in the machine itself. */
type NodeAction =
  | PullAction
  | InstallAction
  | RebootAction
  | DescentAction
  | EvictAction
  | EvictPodAction
  | ForfeitAction
  | ServiceAction
  | DefragmentAction
  | ConfigureAction
  | ConfigurationAction
  | LifeCycleMoment;

/** From the next boot on the machine runs this image; null: what ran before the last upgrade. */
export interface InstallAction {
  readonly at: number;
  readonly node: string;
  readonly install: string | null;
}

/** A machine goes down and boots. The times are in ms after `at`. */
export interface RebootAction {
  readonly at: number;
  readonly node: string;
  readonly reboot: RebootOutcome;
  readonly away: number;
  readonly booting: number;
  readonly running: number;
  /** What it goes down for, where that is no reboot. */
  readonly descent?: Descent;
}

/**
 * How a boot ends; `rolled back`: with what ran before, whatever was installed; `old chosen`: the same, but only for this boot; `maintenance`: without a machine
 * configuration.
 */
export type RebootOutcome = 'well' | 'never' | 'rolled back' | 'old chosen' | 'not ready' | 'etcd lost' | 'maintenance';

/** The pods of the machine were evicted: they come back when it is uncordoned. */
interface EvictAction {
  readonly at: number;
  readonly node: string;
  readonly evicted: true;
}

/** One pod of a storage system, or one that uses it, was evicted. */
interface EvictPodAction {
  readonly at: number;
  readonly node: string;
  /** `NAMESPACE/NAME`. */
  readonly evictedPod: string;
}

/** The etcd member of the machine gave up the leadership. */
export interface ForfeitAction {
  readonly at: number;
  readonly node: string;
  readonly forfeit: true;
}

/** A service was started, stopped or restarted. */
export interface ServiceAction {
  readonly at: number;
  readonly node: string;
  /** As in "kubelet". */
  readonly service: string;
  readonly verb: ServiceVerb;
  readonly ending: 'stopped' | 'runs' | 'failed';
  /** How long until then, in ms. */
  readonly settles: number;
  /** Why it has failed; else the usual words. */
  readonly message?: string;
}

/** The database of the machine's etcd member gave back what it did not use. */
interface DefragmentAction {
  readonly at: number;
  readonly node: string;
  readonly defragmented: true;
}

/** An image was pulled; `node` is an address. */
export interface PullAction {
  readonly at: number;
  readonly image: string;
  readonly namespace: 'cri' | 'system';
  readonly node: string;
}

export function isPull(action: Action): action is PullAction {
  return 'image' in action;
}

/** Of a cordon, an uncordon and whatever the user breaks. */
export function isOfFault(action: Action): action is FaultAction {
  return 'fault' in action || 'clear' in action;
}

/** A fault came or went; a null node with `clear` means every node. */
export type FaultAction =
  | { readonly at: number; readonly fault: FaultName; readonly node: string | null }
  | { readonly at: number; readonly clear: FaultName | 'all'; readonly node: string | null };

/** What one control plane is to the etcd cluster. */
export interface Membership {
  readonly address: string;
  /** 16 hexadecimal digits; of one that `waits`, the id that it is going to get. */
  readonly id: string;
  /**
   * `removed`: it was taken out and its data is still there; `waits`: its data is gone, and it joins when it can; `stranded`: it runs
   * with the data of a cluster that was lost.
   */
  readonly state: 'member' | 'removed' | 'waits' | 'stranded';
  /** The ids of members that its lost data belonged to. They are still listed, and nothing runs them. */
  readonly stale: readonly string[];
  /** By the fault `quorum-lost`: when that ends, the data are there again. */
  readonly isLost?: true;
}

/** The faults that hold between one action and the next; `at` is in ms since the epoch. */
export interface Period {
  readonly at: number;
  readonly faults: readonly ActiveFault[];
  /** Of all control planes. */
  readonly members: readonly Membership[];
  /** The address of the machine whose etcd member gave up the leadership as it began. */
  readonly forfeit?: string;
}

/** One stretch of time in which a fault held for a node; it may still do. In ms since the epoch. */
export interface Stretch {
  readonly from: number;
  /** Infinity while it goes on. */
  readonly to: number;
}
