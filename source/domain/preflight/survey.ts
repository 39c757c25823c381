import type { ChangeStanding } from '../apply/change.ts';
import type { Pending } from '../drift/node-drift.ts';
import type { HealthReport } from '../health/types.ts';
import type { PastChange } from '../history.ts';
import type { VersionBoot } from '../installations.ts';
import { type Loaded, loading } from '../loaded.ts';
import type { UncheckedStorage } from '../storage/drivers.ts';
import type { StorageReading } from '../storage/types.ts';

/** `get securitystate`. */
export interface BootSecurity {
  readonly secureBoot: boolean;
  /** False with GRUB (or U-Boot); null if this Talos does not report it. */
  readonly bootedWithUki: boolean | null;
}

/** What an upgrade needs from `get machineconfig v1alpha1`. The rest is full of secrets and never kept. */
export interface MachineConfiguration {
  /** `.machine.install.image`, or the one in an UnattendedInstallConfig (Talos 1.14); null if neither has one. */
  readonly installImage: string | null;
  /** True if the image is in an UnattendedInstallConfig, which takes precedence over `.machine.install`. */
  readonly isUnattendedInstall?: boolean;
  /** The disk selector expression in that document; missing if it has none. */
  readonly diskSelector?: string;
  /** `.machine.install.extraKernelArgs`. */
  readonly extraKernelArguments: readonly string[];
  /** `.machine.install.grubUseUKICmdline` (Talos 1.12): GRUB uses the kernel arguments of the image. */
  readonly grubUsesImageArguments?: boolean;
  /** From `.cluster.controlPlane` or a KubeClusterConfig (Talos 1.14), e.g. "https://192.168.1.101:6443". */
  readonly clusterEndpoint: string | null;
  /** The port of this node's own API server; missing for the default. */
  readonly apiServerPort?: number;
  /** Virtual IPs of all interfaces. */
  readonly virtualAddresses: readonly string[];
  /** kube-proxy runs in the mode `ipvs`; true or missing. The control planes tell it for all nodes. */
  readonly usesIpvs?: boolean;
  /** The kernel modules that it loads; missing if there are none. */
  readonly kernelModules?: readonly string[];
  /** The names of its ExtensionServiceConfig documents; missing if there are none. */
  readonly serviceConfigs?: readonly string[];
  /** Its settings for containerd that Talos 1.15 no longer supports; missing if there are none. */
  readonly oldContainerd?: readonly string[];
  /** The Kubernetes components of this node at its next boot, with the tag of their image; null where none is set. */
  readonly kubernetesImages?: readonly {
    readonly part: 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kubelet';
    readonly tag: string | null;
  }[];
  /** Kinds of the other documents on the disk, also those staged for the next boot; missing if there are none. */
  readonly documents?: readonly string[];
  /** Why the next boot brings another configuration; missing if it does not, and before Talos 1.10, which does not report it. */
  readonly pending?: Pending;
}

/** A partition that Talos boots from, identified by its label. */
export interface BootVolume {
  readonly label: 'EFI' | 'BOOT';
  readonly bytes: number;
}

/** Space on a file system, in bytes. */
export interface Room {
  readonly availableBytes: number;
  readonly totalBytes: number;
}

/** Since Talos 1.14 these can be separate volumes. Before that, and by default, they are directories on EPHEMERAL. */
export type OwnVolume = 'ETCD' | 'CRI' | 'KUBELET' | 'LOG';

/** Space on EPHEMERAL and on the volumes split off from it. */
export interface EphemeralRoom extends Room {
  /** Missing if there are none. */
  readonly volumes?: readonly (Room & { readonly name: OwnVolume })[];
}

/** `get imagefactoryschematics` (Talos 1.14 and newer). */
export interface FactorySchematic {
  readonly id: string;
  /** The factory's own name, e.g. "Image Factory"; not part of the image. null if not reported. */
  readonly flavor: string | null;
  /** E.g. "https://factory.talos.dev"; null if not reported. */
  readonly apiUrl: string | null;
}

/** Data that a plan needs from one node, beyond the live view. */
export interface NodeSurvey {
  readonly security: Loaded<BootSecurity>;
  readonly configuration: Loaded<MachineConfiguration>;
  /** The kernel command line, split into arguments. */
  readonly kernelArguments: Loaded<readonly string[]>;
  /** Images in Talos' own namespace: `image list --namespace system`. */
  readonly systemImages: Loaded<readonly string[]>;
  /** On the system disk; empty if this Talos does not report them (older than 1.8). */
  readonly bootVolumes: Loaded<readonly BootVolume[]>;
  /** Space on EPHEMERAL, which is /var; null if it is not mounted. */
  readonly ephemeral: Loaded<EphemeralRoom | null>;
  /** null: the image was not built by a factory, or Talos is older than 1.14. */
  readonly factory: Loaded<FactorySchematic | null>;
  /** The version of the boot loader's default entry; null with GRUB, before Talos 1.11, and if the role may not read it. */
  readonly defaultVersion: Loaded<string | null>;
}

export type SurveyFact = keyof NodeSurvey;

/** An available talosctl: the default one, or one configured for a minor. */
export interface TalosctlProgram {
  /** As configured: a path, or a name to look up in PATH. */
  readonly path: string;
  /** The Talos minor it is configured for, e.g. "1.12"; null for the default talosctl. */
  readonly minor: string | null;
  /** Its own version, e.g. "v1.13.3". */
  readonly version: Loaded<string>;
}

/** A pod that cannot be evicted now. */
export interface BlockedEviction {
  /** The Kubernetes name of its node. */
  readonly node: string;
  /** E.g. "default/web-6d4cf56db6-00002". */
  readonly pod: string;
  /** The disruption budget, e.g. "default/web". */
  readonly budget: string;
  /** True if it has several: Kubernetes never evicts such a pod. */
  readonly isForGood?: boolean;
}

/** Where the pods of a drained node can go. */
export interface PodPlaces {
  /** Number of other nodes that can take at least one of them. */
  readonly nodes: number;
  /** Number of pods that no other node can take. */
  readonly stuck: number;
}

/** A running virtual machine of KubeVirt. */
export interface VirtualMachine {
  readonly namespace: string;
  readonly name: string;
  /** The Kubernetes name of its node. */
  readonly node: string;
  /** NAMESPACE/NAME of the pods that run it. */
  readonly pods: readonly string[];
  /** `refuses`: it must migrate, but cannot. `no target`: it can, but no other node is open. Both hold the drain. */
  readonly onEviction: 'moves' | 'stops' | 'refuses' | 'no target';
}

/** An object that makes a controller in the cluster upgrade it. */
export interface Upgrader {
  readonly program: 'tuppr' | 'system-upgrade-controller';
  readonly kind: string;
  readonly name: string;
  readonly product: 'Talos' | 'Kubernetes';
  /** The version that it installs; null if it names none. */
  readonly version: string | null;
  readonly isSuspended: boolean;
}

/** Keeps pods off a node unless they tolerate it. */
export interface Taint {
  readonly key: string;
  readonly value: string;
  /** NoSchedule, PreferNoSchedule or NoExecute. */
  readonly effect: string;
}

/** Data from the Kubernetes API for a drain. */
export interface KubernetesReport {
  readonly nodes: readonly {
    readonly name: string;
    readonly cordoned: boolean;
    readonly ready: boolean;
    /** Within the cluster; missing if it has none. */
    readonly addresses?: readonly string[];
    /** Missing if it has none. */
    readonly taints?: readonly Taint[];
    /** Volumes are attached to it; missing if none is. */
    readonly hasVolumes?: true;
  }[];
  /**
   * Number of pods a drain would evict, by the node's Kubernetes name; without pods of daemon sets, mirror pods and
   * finished pods.
   */
  readonly evictable: Readonly<Record<string, number>>;
  readonly blocked: readonly BlockedEviction[];
  /** Pods that a drain deletes for good, because no controller replaces them; missing if there are none. */
  readonly unmanaged?: readonly Pick<BlockedEviction, 'node' | 'pod'>[];
  /** Pods that may take longer to stop than the default 30 seconds; missing if there are none. */
  readonly slow?: readonly (Pick<BlockedEviction, 'node' | 'pod'> & { readonly seconds: number })[];
  /** By the node's Kubernetes name; missing if no open node has a taint. */
  readonly places?: Readonly<Record<string, PodPlaces>>;
  /** Storage systems and database operators; missing only if none is installed. If that is unknown, a reading has a `problem`. */
  readonly storage?: readonly StorageReading[];
  /** Missing if there is none, or if `unread` has `drivers`. */
  readonly uncheckedStorage?: readonly UncheckedStorage[];
  /** The names of the CSI drivers; missing if there are none, or if `unread` has them. */
  readonly drivers?: readonly string[];
  /** Missing if there are none, or if `unread` has them. */
  readonly virtualMachines?: readonly VirtualMachine[];
  /** Missing if there are none, or if `unread` has them. */
  readonly upgraders?: readonly Upgrader[];
  /** Why a part could not be read; missing if all were. */
  readonly unread?: Readonly<Partial<Record<'drivers' | 'virtualMachines' | 'upgraders', string>>>;
}

/** The API server of one control plane. */
export interface ApiServer {
  readonly name: string;
  readonly address: string | null;
  /** If this computer cannot reach its port, a pod that is ready and does not restart counts as `serving`. */
  readonly state: 'serving' | 'down' | 'unknown';
  /** Why it is down or unknown; null if it serves. */
  readonly reason: string | null;
}

/** Data that a plan needs from the cluster as a whole. */
export interface ClusterSurvey {
  readonly clusterId: Loaded<string>;
  /** The default talosctl first. */
  readonly programs: readonly TalosctlProgram[];
  readonly health: Loaded<HealthReport>;
  readonly kubernetes: Loaded<KubernetesReport>;
  readonly apiServers: Loaded<readonly ApiServer[]>;
}

/** State of pulling the image on a node, before the first node goes down. */
export type Pull =
  | { readonly state: 'pulling' }
  | { readonly state: 'pulled' }
  | { readonly state: 'failed'; readonly message: string };

/** What this program has recorded of the cluster. */
export interface RecordedPast {
  readonly changes: readonly PastChange[];
  /** From the timeline, by address. */
  readonly boots: Readonly<Record<string, readonly VersionBoot[]>>;
}

export interface Finding {
  readonly status: 'warning' | 'blocked';
  readonly reason: string;
  /** How to fix it; null if waiting is the best option. */
  readonly remedy: string | null;
  /** Only if `remedy` also offers the override: the fix alone, for a run, in which nothing can be overridden. */
  readonly fix?: string;
  /** The affected node; null for several nodes or the cluster. */
  readonly address: string | null;
  /** Addresses of all affected nodes, even if there is only one; empty for the cluster, even if a node's name overrides it. */
  readonly concerns: readonly string[];
  /** True if typing the node's name overrides it. */
  readonly canOverride: boolean;
  /** Only if it can be overridden: tells it from the others of its node, and stays the same while it lasts. */
  readonly key?: string;
  /** True if the user overrode it: then it counts as a warning. */
  readonly isOverridden: boolean;
}

/** All data read for a plan. Times are in ms since the epoch. */
export interface Survey {
  /** By address. */
  readonly nodes: Readonly<Record<string, NodeSurvey>>;
  readonly cluster: ClusterSurvey;
  /** Addresses of nodes that an interrupted run of ours left cordoned. */
  readonly ownCordons: readonly string[];
  /** By address, and only valid for `image`: a different image must be pulled again. */
  readonly pulls: Readonly<Record<string, { readonly image: string; readonly pull: Pull }>>;
  /** New configurations, by address. Only where they are applied. */
  readonly changes?: Readonly<Record<string, ChangeStanding>>;
  /** What speaks against an upgrade of Kubernetes in the whole cluster, or in the user's folder. Only where one is planned. */
  readonly upgradeFindings?: readonly Finding[];
  /** Addresses of the control planes whose API server is down, and which that upgrade repairs. */
  readonly repairs?: readonly string[];
  /** Missing until the first node is read. */
  readonly past?: RecordedPast;
}

export type UpgradeSurvey = Required<Pick<Survey, 'upgradeFindings' | 'repairs'>>;

/** A node without any data for a plan yet. */
export const unreadNode: NodeSurvey = {
  security: loading,
  configuration: loading,
  kernelArguments: loading,
  systemImages: loading,
  bootVolumes: loading,
  ephemeral: loading,
  factory: loading,
  defaultVersion: loading,
};

/**
 * The state before anything is read.
 * @param programs - the available talosctl programs, the default one first
 */
export function initialSurvey(programs: readonly Omit<TalosctlProgram, 'version'>[]): Survey {
  return {
    nodes: {},
    cluster: {
      clusterId: loading,
      programs: programs.map((program) => ({ ...program, version: loading })),
      health: loading,
      kubernetes: loading,
      apiServers: loading,
    },
    ownCordons: [],
    pulls: {},
  };
}

/** The data read from one node for a plan. */
export function surveyOf({ nodes }: Survey, address: string): NodeSurvey {
  return nodes[address] ?? unreadNode;
}
