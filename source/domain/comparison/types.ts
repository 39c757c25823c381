import type { AppPod } from '../apps/types.ts';
import type { Placement } from '../forecast/placement.ts';
import type { NodeTraits } from '../forecast/types.ts';
import type { HttpProbe } from '../kubernetes/pod-request.ts';

export const itemKinds = [
  'disk',
  'volume',
  'link',
  'module',
  'device',
  'service',
  'static pod',
  'API server',
  'DaemonSet pod',
  'finding',
  'container',
  'virtual machine',
] as const;

export type ItemKind = (typeof itemKinds)[number];

/** Something that a node has, as the journal stores it. */
export interface RecordedItem {
  readonly kind: ItemKind;
  /** Survives a reboot, such as a disk's serial number. */
  readonly id: string;
  /** Finds the item if its id has changed after all: a disk's size, or the name of a link with a random MAC address. */
  readonly fallbackId?: string | undefined;
  /** What users call it, if that is not the id. */
  readonly name?: string | undefined;
  /** A link's speed in Mbit/s, or a number of devices. */
  readonly amount?: number | undefined;
  /** A link that Talos creates: a bond, VLAN or bridge. */
  readonly isLogical?: boolean | undefined;
  /** Why it does not work. A finding always has one. */
  readonly problem?: string | undefined;
}

export interface NodeItem extends RecordedItem {
  /** Waiting will not help: the kernel has logged it, or Talos does not restart it. */
  readonly isFinal?: boolean;
  /** The item may come and go with pods, so no baseline has it. */
  readonly isTransient?: boolean;
  readonly isMuted?: boolean;
  /** A finding that the kernel may log at every boot. */
  readonly isBootError?: boolean;
  /** The command whose output has the finding. */
  readonly source?: string;
  readonly stage?: string;
  readonly isPulling?: boolean;
}

/** What a node had before it went down. */
export interface NodeBaseline {
  readonly kubernetesName: string | null;
  readonly kernel: string | null;
  readonly extensions: readonly string[] | null;
  readonly items: readonly RecordedItem[];
  /** The commands that gave findings. Others could not be read, so their findings would all look new. */
  readonly sources: readonly string[];
  /** Digests of the kernel's warnings and errors. Null if its boot had already left the log. */
  readonly kernelPatterns: readonly string[] | null;
  /** Absent if Kubernetes was not read, and in journals before version 7. */
  readonly traits?: NodeTraits | undefined;
}

export interface CurrentInventory extends Pick<NodeBaseline, 'kubernetesName' | 'kernel' | 'extensions' | 'sources'> {
  readonly items: readonly NodeItem[];
  /** The names of the links that Talos sets up, if they were read. */
  readonly wantedLinks?: readonly string[] | undefined;
  /** By kind or source: why it could not be read. Null if it was not asked for, or this Talos lacks it. */
  readonly unread: Readonly<Record<string, string | null>>;
  /** The kernel's warnings and errors, one for each digest. */
  readonly kernelMessages: ReadonlyMap<string, string>;
  readonly hasBootLog: boolean;
}

/** The available replicas of each workload, and 1 for each budget that allows an eviction and each reliable CronJob. Keys are "KIND NAMESPACE/NAME". */
export type WorkloadBaseline = Readonly<Record<string, number>>;

/** The API versions of the owners that are not in `apps/v1`, by workload. */
export type WorkloadOwners = Readonly<Record<string, string>>;

/** A pod that its owner keeps running. */
export interface WorkloadPod {
  readonly name: string;
  readonly node: string | null;
  /** Null if it is ready. */
  readonly problem: string | null;
  /** How far it has come, e.g. "pulling". There are few stages, so a crash loop cannot look like progress for long. */
  readonly stage: string;
  readonly hasStarted: boolean;
  /** The pod is new and not ready yet, and nothing has failed. */
  readonly isStarting?: boolean;
  readonly isPulling?: boolean;
  /** The other node to which one of its volumes is still attached. */
  readonly volumeHolder?: string;
  readonly readySince?: number | undefined;
  /** The pod keeps crashing, or is new and has crashed already. It may be ready at this moment. */
  readonly isUnstable?: boolean;
  readonly probe?: HttpProbe;
}

export interface Workload {
  readonly pods: readonly WorkloadPod[];
  /** The node on which a released pod still serves. That pod is not in `pods`. */
  readonly oldPodOn?: string;
  /** The replicas that its owner wants. Read only if some are missing, and absent if the owner is gone or does not say. */
  readonly wanted?: number | undefined;
  /** The API server says that its owner does not exist. */
  readonly isRemoved?: boolean;
  /** The owner's API version, unless it is `apps/v1`. */
  readonly ownerApi?: string | undefined;
  /** A DaemonSet's selector, if it still exists. */
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  /** Why the owner cannot create a pod, or cannot be read. */
  readonly problem?: string | undefined;
}

/** Times are by the cluster's clocks, in ms since the epoch. */
export interface CronJobState {
  /** A run has succeeded, and none of the runs that Kubernetes keeps has failed lately. */
  readonly isReliable: boolean;
  /** No run has ever succeeded, or the last one has failed. */
  readonly isFailing: boolean;
  /** The latest run that fails, unless a later one has succeeded. */
  readonly failure: { readonly startedAt: number; readonly nodes: readonly string[]; readonly reason: string } | null;
}

/** Spares a list of all pods: the pods of the record, and what the last list said about where pods can run. */
export interface RecordedPods {
  readonly pods: readonly AppPod[];
  readonly placement: Placement;
}

export interface WorkloadReading {
  /** How far the cluster's times are ahead of ours. */
  readonly clockLeadMs?: number;
  readonly placement?: Placement;
  readonly cronJobs?: ReadonlyMap<string, CronJobState> | { readonly problem: string };
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly budgets: ReadonlyMap<
    string,
    { readonly allowed: number; readonly healthy: number; readonly expected: number }
  >;
  readonly nodes: ReadonlyMap<
    string,
    {
      readonly kernel: string | null;
      readonly readySince?: number | undefined;
      readonly labels: Readonly<Record<string, string>>;
      readonly devices: Readonly<Record<string, number>>;
    }
  >;
}

interface NodeCount {
  readonly reachable: number;
  readonly tested: number;
}

/** The nodes on which the pod network was tested: those that have changed, and the others. */
export interface NetworkCounts {
  readonly new: NodeCount;
  readonly old: NodeCount;
}
