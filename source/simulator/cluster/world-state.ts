import type { ApplicationPod } from '../applications/types.ts';
import type { SimulatedRaftState } from '../etcd/etcd-membership.ts';
import type { NodeConfigurationState } from '../machine/configuration-history.ts';
import type { ServiceRestart } from '../machine/service-restarts.ts';
import type { EffectiveInstallation } from '../upgrade/effective-installation.ts';
import type {
  FaultPeriod,
  HealthTimeoutAction,
  PullAction,
  RecordedAction,
  ServiceAction,
  TimeInterval,
} from './actions.ts';
import type { ActiveFault, FaultName } from './fault-catalogue.ts';
import type { Reachability } from './faults.ts';
import type { Scenario, SimulatedNode } from './scenario.ts';

export type InstalledRelease = Pick<SimulatedNode, 'talosVersion' | 'schematic' | 'extensions'> & {
  /** The text of a schematic that was posted to the factory. */
  readonly contents?: string;
};

/**
 * `before` is the other release on the disk, and `next` is the boot loader's default if that differs from `running`.
 * Either is null if there is none.
 */
export interface MachineReleases {
  readonly running: InstalledRelease;
  readonly before: InstalledRelease | null;
  readonly next: InstalledRelease | null;
  /** After a second installation in one boot, the disk has this release in place of the running one. */
  readonly kept?: InstalledRelease;
}

export interface ServiceEvent {
  readonly state: string;
  readonly message: string;
  /** The time is in ms since the epoch. */
  readonly at: number;
}

export interface ServiceTransition {
  readonly service: string;
  /** The time is in ms since the epoch. */
  readonly at: number;
  /** The time at which the transition ends. For a stop, it equals `at`. */
  readonly settledAt: number;
  readonly phase: 'starting' | ServiceAction['ending'];
  /** The events so far, oldest first. */
  readonly events: readonly ServiceEvent[];
  /** The future events. A kubelet failure is not among them, because a separate fault causes it. */
  readonly upcoming: readonly ServiceEvent[];
}

/** The state of one machine at a point in time. All times are in ms since the epoch. */
export interface NodeState {
  /** The node with the version, schematic and extensions that it currently runs. */
  readonly node: SimulatedNode;
  /** The same as `node`, but without the configurations that were applied to it. */
  readonly declared: SimulatedNode;
  /** The node's configurations so far, oldest first. */
  readonly configHistory: readonly NodeConfigurationState[];
  readonly releases: MachineReleases;
  /** The scenario's hostname, or a malicious one while the `garbage` fault is active. */
  readonly hostname: string;
  readonly reachability: Reachability;
  readonly booting: boolean;
  readonly rebooting: boolean;
  /** Null unless it hangs in a reboot. */
  readonly hangsSince: number | null;
  /** Set during a shutdown or reset, when the pods and services have already stopped. */
  readonly goingDown: 'shutting down' | 'resetting' | null;
  readonly bootedAt: number;
  /** Null if the boot has not finished, or if it happened before the simulation started. */
  readonly bootFinishedAt: number | null;
  /** Whether the machine is running while some of its static pods are still starting. */
  readonly arePodsStarting: boolean;
  /** Whether the machine is running while its API server does not respond yet. Until then, Talos has no NodeStatus. */
  readonly isApiServerLate: boolean;
  /** The starts, stops and restarts of services since the boot, oldest first. */
  readonly serviceTransitions: readonly ServiceTransition[];
  /** The latest automatic restart of a crashed service since the boot. */
  readonly restart: ObservedRestart | null;
  /** Whether the load and memory use vary over time. */
  readonly hasVaryingLoad: boolean;
  readonly kubeletFailed: boolean;
  /** The time at which the kubelet last failed or recovered, or null if it has run since the boot. */
  readonly kubeletChangedAt: number | null;
  /** Whether the machine's clock is hours behind. */
  readonly clockOff: boolean;
  readonly cordoned: boolean;
  readonly kubernetesReady: boolean;
  readonly learner: boolean;
  readonly alarm: boolean;
  /** Whether the etcd database has no unused space. */
  readonly defragmented: boolean;
  /** Whether the machine's etcd member is no longer in the cluster. */
  readonly etcdLost: boolean;
  /** The intervals in which etcd lacked quorum for long enough to fail its health check, oldest first. */
  readonly etcdUnhealthy: readonly TimeInterval[];
  /** The health checks that have timed out since the boot. */
  readonly healthTimeouts: readonly HealthTimeoutAction[];
  /** The services that have not passed their check again yet. */
  readonly timedOutServices: readonly string[];
  /** Whether etcd still runs with data from before the cluster was restored, and so finds no leader. */
  readonly etcdStranded: boolean;
  /** Whether etcd has no data and is waiting to join the cluster. */
  readonly etcdWaits: boolean;
  /** This is 'etcd' before the cluster is bootstrapped, and 'kubernetes' while Kubernetes is starting. */
  readonly withoutCluster: 'etcd' | 'kubernetes' | null;
  /** The IDs of the machine's earlier etcd members, which are still listed but no longer run. */
  readonly staleMembers: readonly string[];
  /** Whether the Node object was deleted and the kubelet has not recreated it. */
  readonly nodeDeleted: boolean;
  /** The end of the names of the node's Flannel, kube-proxy and web pods. */
  readonly podSuffix: string;
  /** The application pods that run on the node, or once did. */
  readonly applicationPods: readonly ApplicationPod[];
  /** Whether the node's web pod was evicted. It returns when the node is uncordoned. */
  readonly drained: boolean;
  /** The number of raft entries by which this etcd member lags behind the others. */
  readonly raftLag: number;
  /** The label of a partition, or the path of a user disk, for each time that it was wiped. */
  readonly wipes: readonly string[];
  readonly installed: EffectiveInstallation;
  readonly has: (fault: FaultName) => boolean;
  /** These two give metadata.version and metadata.updated of `machinestatus` and `nodestatus`. */
  readonly machineStatusChange: ResourceRevision;
  readonly nodeStatusChange: ResourceRevision;
  /** The times at which the machine went offline or came back, which Kubernetes notices. */
  readonly reachabilityChanges: readonly number[];
}

export interface ObservedRestart extends ServiceRestart {
  readonly phase: 'waiting' | 'started' | 'healthy';
}

export interface ResourceRevision {
  /** The version is 1 at boot and increases with every change. */
  readonly version: number;
  readonly at: number;
}

/** The state that every response is built from. It is a pure function of the scenario, actions and clock. */
export interface World {
  readonly scenario: Scenario;
  /** All recorded actions, including those after `now`. */
  readonly actions: readonly RecordedAction[];
  readonly now: number;
  /** The periods from the scenario's start to `now`. */
  readonly history: readonly FaultPeriod[];
  readonly faults: readonly ActiveFault[];
  /** The service restarts up to `now`, except those during a fault that disrupts their node, such as a reboot. */
  readonly restarts: readonly ServiceRestart[];
  /** All application pods up to `now`, also the pending and the evicted ones. */
  readonly applicationPods: readonly ApplicationPod[];
  readonly nodes: readonly NodeState[];
  /** Each node is indexed by both its address and its hostname. */
  readonly byName: ReadonlyMap<string, NodeState>;
  readonly etcd: SimulatedRaftState;
  /** The images that were pulled manually, up to `now`. */
  readonly pulled: readonly PullAction[];
}
