import type { Action, Period, PullAction, ServiceAction, Stretch } from './actions.ts';
import type { ConfigurationStanding } from './configurations.ts';
import type { EtcdState } from './etcd-members.ts';
import type { ActiveFault, FaultName } from './fault-catalogue.ts';
import type { Reachability } from './faults.ts';
import type { Installed } from './installed.ts';
import type { ServiceRestart } from './life.ts';
import type { Scenario, SimulatedNode } from './scenario.ts';

/** What an installer image brings to a machine. */
export type Release = Pick<SimulatedNode, 'talosVersion' | 'schematic' | 'extensions'> & {
  /** The text of a schematic that was posted to the factory. */
  readonly contents?: string;
};

/** What a machine boots now, what else is on its disk, and the boot loader's default if that is not what runs; null for nothing. */
export interface Releases {
  readonly running: Release;
  readonly before: Release | null;
  readonly next: Release | null;
}

export interface ServiceEvent {
  readonly state: string;
  readonly message: string;
  /** In ms since the epoch. */
  readonly at: number;
}

/** A start, stop or restart of a service, and what comes of it. */
export interface ServiceCourse {
  readonly service: string;
  /** In ms since the epoch. */
  readonly at: number;
  /** When it comes to its end; `at` for a stop. */
  readonly settledAt: number;
  /** How it is now. */
  readonly phase: 'starting' | ServiceAction['ending'];
  /** Those so far, the oldest first. */
  readonly events: readonly ServiceEvent[];
  /** Those still to come. A kubelet that fails does so by a fault of its own. */
  readonly coming: readonly ServiceEvent[];
}

/** How one machine is at a moment. All times are in ms since the epoch. */
export interface NodeState {
  /** With the version, schematic and extensions that run now. */
  readonly node: SimulatedNode;
  /** The same without what was applied to it. */
  readonly declared: SimulatedNode;
  /** What it was configured with up to now, the oldest first. */
  readonly standings: readonly ConfigurationStanding[];
  readonly releases: Releases;
  /** The scenario's, or a hostile one while the `garbage` fault holds. */
  readonly hostname: string;
  readonly reachability: Reachability;
  readonly booting: boolean;
  /** Going down for a reboot. */
  readonly rebooting: boolean;
  /** On its way down, for good or to be wiped: its pods and services are stopped already. */
  readonly goingDown: 'shutting down' | 'resetting' | null;
  readonly bootedAt: number;
  /** When a boot that was watched came to its end; null when it has not, or was long ago. */
  readonly bootFinishedAt: number | null;
  /** The machine runs, but not all of its static pods do. */
  readonly podsStart: boolean;
  /** What was done to its services since the boot, the oldest first. */
  readonly serviceCourses: readonly ServiceCourse[];
  /** The last service that ended by itself and was started again since the boot. */
  readonly restart: ObservedRestart | null;
  /** Whether its load and memory move. */
  readonly life: boolean;
  readonly kubeletFailed: boolean;
  /** When the kubelet failed or came back; null when it has run since the boot. */
  readonly kubeletChangedAt: number | null;
  /** Its clock is hours late. */
  readonly clockOff: boolean;
  readonly cordoned: boolean;
  readonly kubernetesReady: boolean;
  readonly learner: boolean;
  readonly alarm: boolean;
  /** Its etcd database holds nothing but what is in use. */
  readonly defragmented: boolean;
  /** Its etcd member is no longer in the cluster. */
  readonly etcdLost: boolean;
  /** When its etcd member had no quorum for long enough to fail its health check, the oldest first. */
  readonly etcdUnhealthy: readonly Stretch[];
  /** Its etcd still runs with the data from before the cluster was restored, and finds no leader. */
  readonly etcdStranded: boolean;
  /** Its etcd has no data, and waits until it may join the cluster. */
  readonly etcdWaits: boolean;
  /** Nobody has bootstrapped its cluster yet, or Kubernetes is only about to start. */
  readonly withoutCluster: 'etcd' | 'kubernetes' | null;
  /** Members that its earlier etcd data belonged to: still listed, and run by nobody. */
  readonly staleMembers: readonly string[];
  /** Its Node object was deleted, and its kubelet has not made it again. */
  readonly nodeDeleted: boolean;
  /** Its pods are away, until it is uncordoned. */
  readonly drained: boolean;
  /** How many entries its etcd member is behind the others. */
  readonly raftLag: number;
  readonly installed: Installed;
  /** Whether a fault holds for it. */
  readonly has: (fault: FaultName) => boolean;
  /** metadata.version and metadata.updated of `machinestatus` and `nodestatus`. */
  readonly machineStatusChange: Change;
  readonly nodeStatusChange: Change;
  /** When it went away or came back, which Kubernetes notices. */
  readonly goneOrBack: readonly number[];
}

export interface ObservedRestart extends ServiceRestart {
  readonly phase: 'waiting' | 'started' | 'healthy';
}

export interface Change {
  /** 1 at boot, one more with every change. */
  readonly version: number;
  readonly at: number;
}

/** Everything an answer depends on: a pure function of scenario, actions and clock. */
export interface World {
  readonly scenario: Scenario;
  /** All that were recorded. */
  readonly actions: readonly Action[];
  readonly now: number;
  /** From the scenario's start to `now`. */
  readonly history: readonly Period[];
  readonly faults: readonly ActiveFault[];
  /** Up to `now`, without those of nodes that had other troubles. */
  readonly restarts: readonly ServiceRestart[];
  readonly nodes: readonly NodeState[];
  /** By address and by hostname. */
  readonly byName: ReadonlyMap<string, NodeState>;
  readonly etcd: EtcdState;
  /** The images that were pulled by hand, up to `now`. */
  readonly pulled: readonly PullAction[];
}
