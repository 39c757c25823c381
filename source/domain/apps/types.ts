import type { VersionChange } from '../cluster/nodes/version-change.ts';
import type { HttpProbe } from '../kubernetes/pod-request.ts';
import type { WorkloadKey } from '../kubernetes/workload.ts';
import type { PodReport, PodWarning } from '../tabs/pods.ts';

/** Times in the record are by this computer's clock, in ms since the epoch. */
export interface PodCrash {
  readonly at: number;
  /** E.g. "OOMKilled, exit code 137". */
  readonly reason: string;
  /** "CONTAINER:HASH", as the ID of its log ends. The hash may be missing. */
  readonly container: string;
  readonly exitCode?: number;
}

/** The container that keeps a pod from being ready, or that has exited. */
export interface FailingContainer {
  readonly name: string;
  readonly image: string;
  readonly memoryLimitBytes: number | null;
  readonly isRunning: boolean;
  /** E.g. "ImagePullBackOff", with the kubelet's message. */
  readonly waiting: { readonly reason: string; readonly message: string } | null;
  /** How its last run ended. */
  readonly exit: { readonly code: number; readonly reason: string; readonly message: string } | null;
  /** When that run began and ended, by its node's clock, like the kubelet's events. */
  readonly lastRun?: { readonly since: number; readonly until: number };
  /** Set while it runs again after that exit: since when, and how long the run before lasted. */
  readonly restart?: { readonly at: number; readonly lastRunMs: number };
}

/** A PersistentVolumeClaim. */
export interface VolumeClaim {
  /** "NAMESPACE/NAME" */
  readonly id: string;
  /** The name of its PersistentVolume. It is empty until the claim is bound. */
  readonly volume: string;
  readonly storageClass: string;
  /** Null if its StorageClass is unknown. */
  readonly canExpand: boolean | null;
}

export interface UsedImage {
  readonly container: string;
  readonly image: string;
  /** E.g. "sha256:…". It is empty until the image is pulled. */
  readonly digest: string;
}

/** An image with which a workload's pods have been seen. */
export interface SeenImage extends UsedImage {
  /** When its first container was created. */
  readonly since: number;
  readonly hasWorked: boolean;
}

export interface AppPod extends PodReport {
  readonly uid: string;
  /** Null if nobody keeps it running. */
  readonly workload: WorkloadKey | null;
  /** The name of its owner, if that is no workload but e.g. a Job. */
  readonly owner?: string;
  readonly isStatic?: true;
  /** The API version of its owner, unless that is `apps/v1`. */
  readonly ownerApi?: string | undefined;
  /** How many of its containers have begun to run. */
  readonly started: number;
  readonly image: string;
  readonly images?: readonly UsedImage[];
  readonly createdAt: number | null;
  /** When its readiness last changed. */
  readonly changedAt: number | null;
  /** Null if Kubernetes calls it ready. */
  readonly problem: string | null;
  /** Everything else about it is then only the kubelet's last report. */
  readonly isNodeDown?: true;
  readonly isLeaving: boolean;
  /** The kubelet has ended or refused the pod for lack of resources. A drain does not set this. */
  readonly isEvicted?: true;
  /** When its grace period ends. */
  readonly leavesAt?: number;
  /** Set while a drain has taken it from its ReplicaSet, so that its successor starts first. */
  readonly releasedHash?: string;
  /** Identifies its ReplicaSet among those of its Deployment. */
  readonly templateHash?: string;
  readonly isInCrashLoop: boolean;
  /** The pod has a negative priority, and waits for room that it gets only if no other pod needs it. */
  readonly isFiller?: true;
  /** Absent for a pod in the host's network. */
  readonly probe?: HttpProbe;
  readonly restarts: number;
  /** The pod’s latest crash. A clean exit is no crash, and neither is the shutdown of its node. */
  readonly crash: PodCrash | null;
  readonly failing?: FailingContainer;
  /** The names of the claims that it mounts, if there are any. */
  readonly claims?: readonly string[];
  readonly warnings: readonly PodWarning[];
}

/** A Deployment, StatefulSet or DaemonSet. */
export interface AppOwner {
  /** "KIND NAMESPACE/NAME" */
  readonly id: string;
  readonly wanted: number;
  readonly isRollingOut: boolean;
  /** By its own status. */
  readonly hasReadyPods?: true;
  /** Why it cannot create a pod. */
  readonly problem: string | null;
  /** The controller has given up on its rollout. */
  readonly isPastDeadline?: true;
  /** Of a DaemonSet: how many of its pods are on nodes that `wanted` does not count. */
  readonly misscheduled?: number;
  /** When it was created, or its spec was last edited. */
  readonly changedAt?: number;
  /** Only a Deployment says so. */
  readonly unavailableSince?: number;
}

/** Any other owner of pods, such as an operator's custom resource. These are read, not watched. */
export interface CustomOwner {
  /** Undefined if it does not say. */
  readonly wanted?: number | undefined;
  readonly generation?: number | undefined;
  /** When it was created, or its spec was last edited, by the cluster's clock. */
  readonly changedAt?: number;
  readonly isRemoved?: boolean;
  /** With `isRemoved`: no API serves its kind, so that is only certain once its pods are gone. */
  readonly isKindUnknown?: boolean;
  /** The workload is paused, stopped or hibernated. */
  readonly isSuspended?: boolean;
  /** By its own status, as many replicas are ready as it wants. */
  readonly isComplete?: boolean;
  /** `isTrue` is null for the status Unknown. `since` is by the same clock as `changedAt`. */
  readonly conditions?: readonly {
    readonly type: string;
    readonly reason: string;
    readonly isTrue: boolean | null;
    readonly since: number;
  }[];
}

/** One EndpointSlice. A Service may have several. */
export interface ServiceSlice {
  /** "NAMESPACE/NAME" */
  readonly id: string;
  /** "NAMESPACE/NAME", or null if it belongs to no Service. */
  readonly service: string | null;
  readonly endpoints: readonly {
    readonly pod: string;
    readonly node: string;
    readonly isReady: boolean;
    /** The pod is terminating, but passes its probe. kube-proxy uses such endpoints if none is ready. */
    readonly isStillServing?: boolean;
  }[];
  /** The addresses of all its endpoints, if it leads to etcd's client port. */
  readonly etcdAddresses?: readonly string[];
}

/** A Service that selects an application's pods, with the number of all its endpoints and of the ready ones. */
export interface AppService {
  /** "NAMESPACE/NAME" */
  readonly name: string;
  readonly ready: number;
  readonly endpoints: number;
  /** The terminating pods that still serve, if there are any. */
  readonly stillServing?: readonly string[];
}

/** A pod that was ready has crashed or failed its probe. */
export interface RecordedFailure {
  readonly at: number;
  readonly pod: string;
  readonly node: string;
  /** Null if it has only become unready. */
  readonly crash: string | null;
  readonly exitCode?: number | undefined;
  /** How long it had been ready. */
  readonly readyMs: number;
}

/** From best to worst. */
export const appStates = ['up', 'short', 'down'] as const;

export interface AppPeriod {
  readonly state: (typeof appStates)[number] | 'not seen';
  readonly since: number;
  /** The pods did not fail: they were evicted or replaced, or their node went down. */
  readonly isDisrupted?: boolean;
}

/** An application has been failing since this node's upgrade. */
export interface UpgradeBlame {
  readonly node: string;
  readonly change: VersionChange;
  /** False if nothing shows that it worked before. */
  readonly isProven: boolean;
}

export interface Application extends Pick<AppOwner, 'changedAt' | 'unavailableSince'> {
  /** "KIND NAMESPACE/NAME" */
  readonly key: string;
  readonly state: (typeof appStates)[number];
  readonly since: number;
  readonly ready: number;
  readonly wanted: number;
  /** Empty while it is up, unless it is troubled. */
  readonly reason: string;
  /** Where it fails, or else where it last ran. */
  readonly node: string;
  /** Worth reporting: more than a rollout, a move or a single restart. */
  readonly hasProblem: boolean;
  /** When this record began to call it troubled, without a pause since. */
  readonly problemSince?: number;
  /** Kubernetes' events about it, its pods and their claims. They are kept while it fails, even once they expire. */
  readonly events?: readonly PodWarning[];
  /** Why it is troubled although it is `up`. Without this, its rollout is stuck. */
  readonly trouble?: 'between crashes' | 'between evictions' | 'failed run' | 'blocked run';
  readonly blame?: UpgradeBlame;
  readonly isRollingOut: boolean;
  /** All that it lacks are pods that wait for spare room, by design. */
  readonly isFiller: boolean;
  readonly services: readonly AppService[];
  /** "NAMESPACE/NAME" of its Services that had a ready endpoint and have none. Any of them makes it `down`. */
  readonly emptyServices: readonly string[];
  /** The nodes on which its terminating pods still serve, if there are any. */
  readonly stillServingOn?: readonly string[];
  /** Why a kubelet has refused one of its pods since it was last up. */
  readonly refusal: string | null;
  /** The node whose kubelet has evicted one of its pods since it was last up. */
  readonly evictedFrom?: string;
  /** What the kubelet gave as its reason. It stays while another eviction is likely. */
  readonly eviction?: string;
  /** Set while it is troubled, oldest first. */
  readonly seenImages?: readonly SeenImage[];
  /** Of a CronJob or Job: its failed run, with a reason such as "DeadlineExceeded". */
  readonly failedJob?: { readonly name: string; readonly reason: string };
  /** The last pod of that run, if it was seen. It counts as leaving even once it is gone. */
  readonly failedPod?: AppPod;
  /** A pod on a node that is down has that as its problem. */
  readonly pods: readonly AppPod[];
  /** This list and the next keep only their latest entries, oldest first. */
  readonly periods: readonly AppPeriod[];
  readonly failures: readonly RecordedFailure[];
}

export type AppRecord = ReadonlyMap<string, Application>;

/** A Kubernetes event of the type Warning. */
export interface WarningEvent {
  readonly id: string;
  /** The kind and "NAMESPACE/NAME" of the object that it is about. */
  readonly kind: string;
  readonly object: string;
  readonly apiVersion: string;
  /** Who reported it. For a kubelet, that is the name of its node. */
  readonly host: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
  readonly firstAt: number;
  readonly lastAt: number;
}

export interface ObjectReference {
  /** "KIND NAMESPACE/NAME" */
  readonly key: string;
  /** The API version, if it is known. */
  readonly api: string | undefined;
}

export interface NodeConditions {
  /** The node's name. */
  readonly id: string;
  readonly bootId: string;
  readonly conditions: readonly { readonly type: string; readonly status: string; readonly message: string }[];
}

/** Names the objects whose conditions and time of change it wants, and gets their times by this computer's clock. */
export interface ObjectReader {
  takeDue(now: number): readonly ObjectReference[];
  noteRead(key: string, object: CustomOwner, now: number): void;
}

/** Gets every change that the watch delivers, beginning with fresh lists. Events and nodes are watched only for it. */
export interface ClusterListener {
  /** @param before - undefined if the pod is new, or had finished */
  onPod(before: AppPod | undefined, pod: AppPod, now: number): void;
  onPodRemoved(id: string, now: number): void;
  onEvent(event: WarningEvent): void;
  onNode(node: NodeConditions, now: number): void;
  onNodeRemoved(name: string): void;
  readonly objects: ObjectReader;
  /** Everything up to now has been delivered. */
  onCurrent(now: number): void;
}

export const appSortKeys = ['trouble', 'cpu', 'memory', 'restarts', 'name'] as const;
