import type { ServiceSlice } from '../apps/types.ts';
import type { LabelRequirement, LabelSelector } from '../kubernetes/label-selector.ts';
import type { WorkloadRef } from '../kubernetes/workload.ts';
import type { NodeTaint, NodeTraits, SurgeBlocker } from './types.ts';

export interface PlacementNode extends NodeTraits {
  readonly name: string;
  readonly isReady: boolean;
  readonly isCordoned: boolean;
  /** The kubelet lists only its 50 largest. The size is the compressed one. */
  readonly images?: readonly { readonly names: readonly string[]; readonly bytes: number }[];
}

/** A node must match one of the terms. */
export type NodeTerms = readonly {
  readonly matchExpressions: readonly LabelRequirement[];
  readonly matchFields: readonly LabelRequirement[];
}[];

/** Selects pods. Nodes with the same value of the label `topologyKey` form a domain. */
export interface PodTerm {
  readonly selector: LabelSelector | null;
  /** Null for all. */
  readonly namespaces: readonly string[] | null;
  readonly topologyKey: string;
}

export interface SpreadRule extends PodTerm {
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly shouldHonorAffinity: boolean;
  readonly shouldHonorTaints: boolean;
}

/** Whether a second copy of a pod may run, as far as it and its owner say. */
export interface PodSurge {
  readonly blocker: SurgeBlocker | null;
  /** Set if no readiness probe shows that it serves: the TCP ports that its Services send to. */
  readonly unprobedPorts?: readonly number[];
  /** This and the next are set if at most the strategy is in the way. */
  readonly deploymentUid?: string;
  /** The largest part of a quota's rest that one more pod takes. */
  readonly quotaShare?: number;
}

export interface PlacementPod {
  /** "NAMESPACE/NAME". */
  readonly name: string;
  readonly namespace: string;
  readonly workload: WorkloadRef;
  /** Null until it is scheduled. */
  readonly node: string | null;
  readonly labels: NodeTraits['labels'];
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  readonly hasOwner: boolean;
  /** A static pod or one of a DaemonSet, which no drain evicts. */
  readonly isDaemon: boolean;
  /** Its owner chose the node, not a scheduler. */
  readonly isPinned: boolean;
  readonly hasOtherScheduler: boolean;
  /** It prefers some nodes or zones, so the scheduler may pass over a node that has room. */
  readonly hasPreferences?: boolean;
  readonly isOnHostNetwork?: boolean;
  readonly hasClaims: boolean;
  /** As its manifest has them, without those that must never be pulled. */
  readonly images?: readonly string[];
  readonly hasPullSecret?: boolean;
  /** The types of its volumes that end with it. Absent if it has none. */
  readonly scratchVolumeTypes?: readonly string[];
  /** It keeps data that ends with it: an `emptyDir` or an ephemeral volume, and no claim. */
  readonly hasOnlyScratchData?: boolean;
  /** It mounts a directory of its node that other nodes may lack. */
  readonly hasHostData?: boolean;
  /** It mounts an NFS export without a claim. */
  readonly hasNfsVolume?: boolean;
  /** Why its successor may not run even if a node fits. */
  readonly doubt: string | null;
  /** Its StatefulSet creates its successor only while all lower ordinals are ready. */
  readonly isOrdered?: boolean;
  /** For each webhook that must admit its successor, the workloads that serve it. Null if they are unknown. */
  readonly webhooks?: readonly (readonly string[] | null)[];
  /** The Services ("NAMESPACE/NAME") that its commands, arguments and plain variables name. */
  readonly calledServices?: readonly string[];
  /** Absent if `upgrade.startPodsFirst` is off, or anything that it depends on is unread. */
  readonly surge?: PodSurge;
  /** Set while a drain has taken it from its ReplicaSet. */
  readonly releasedHash?: string;
  /** One of `harmWeights`. */
  readonly weight?: number;
  readonly createdAt?: number | null;
  readonly priority: number;
  readonly canPreempt: boolean;
  /** In the units of `allocatable`, with one of "pods", and without zeros. */
  readonly requests: NodeTraits['allocatable'];
  /** An empty key or effect matches all. */
  readonly tolerations: readonly (NodeTaint & { readonly operator: string })[];
  /** From its node selector and its required node affinity. All must hold. */
  readonly nodeRules: readonly NodeTerms[];
  readonly volumeRules: readonly NodeTerms[];
  /** The port has the form "TCP/80". A null address stands for all. */
  readonly hostPorts: readonly { readonly port: string; readonly address: string | null }[];
  readonly affinity: readonly PodTerm[];
  readonly antiAffinity: readonly PodTerm[];
  readonly spread: readonly SpreadRule[];
}

export interface PlacementBudget {
  readonly namespace: string;
  readonly selector: LabelSelector | null;
  readonly desiredHealthy: number;
  readonly currentHealthy: number;
  readonly disruptionsAllowed: number;
}

/** What the scheduler decides on. Finished pods are left out. */
export interface Placement {
  readonly nodes: readonly PlacementNode[];
  readonly pods: readonly PlacementPod[];
  /** Missing if they were not read. */
  readonly slices?: readonly ServiceSlice[];
  readonly budgets?: readonly PlacementBudget[];
}
