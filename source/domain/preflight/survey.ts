import type { ConfigChangeStatus } from '../apply/change.ts';
import type { ReadingValues } from '../base/freshness.ts';
import { getLastValue, type Loaded, loadingState } from '../base/loaded.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { BootRecord } from '../cluster/history/installations.ts';
import type { LeaseHolder } from '../cluster/history/lease-holder.ts';
import type { DiskLayout } from '../cluster/nodes/disk-layout.ts';
import type { FolderLocation } from '../drift/drift-state.ts';
import type { PendingConfigKind } from '../drift/node-drift.ts';
import type { PastClient } from '../forecast/clients.ts';
import type { Placement } from '../forecast/placement.ts';
import type { NodeTaint } from '../forecast/types.ts';
import type { HealthReport } from '../health/types.ts';
import type { UncheckedStorage } from '../storage/drivers.ts';
import type { StorageReading } from '../storage/types.ts';
import type { UpgradeControllerObject } from '../upgraders/controller.ts';
import type { ConfigEffects } from './config-effects.ts';
import type { ConfigField } from './config-fields.ts';
import type { DatedFinding } from './dated-findings.ts';
import type { Topic } from './warning-keys.ts';

/** These values come from `get securitystate`. */
export interface BootSecurity {
  readonly secureBoot: boolean;
  /** Null if Talos omits it, as it does with GRUB. `isBootedWithUki` interprets that. */
  readonly bootedWithUki: boolean | null;
  readonly isSelinuxEnforcing?: true;
}

/** What an upgrade needs from `get machineconfig v1alpha1`. The rest holds secrets and is never saved. */
export interface MachineConfigSummary extends ConfigEffects {
  /** This is `.machine.install.image` or the image of an UnattendedInstallConfig (Talos 1.14), if either is set. */
  readonly installImage: string | null;
  /** If true, the image is in an UnattendedInstallConfig, which takes precedence over `.machine.install`. */
  readonly isUnattendedInstall?: boolean;
  /** The disk selector expression of the UnattendedInstallConfig, if it has one. */
  readonly diskSelector?: string;
  /** The kubelet's `imageGCHighThresholdPercent`, if it is set. */
  readonly imageCollectPercent?: number;
  /** This is `.machine.install.extraKernelArgs`. */
  readonly extraKernelArguments: readonly string[];
  /** With `grubUseUKICmdline` (Talos 1.12) or an UnattendedInstallConfig, GRUB uses the image's kernel arguments. */
  readonly grubUsesImageArguments?: boolean;
  /** The URL comes from `.cluster.controlPlane` or a KubeClusterConfig (Talos 1.14). */
  readonly clusterEndpoint: string | null;
  /** Set if the configuration pins etcd, which an upgrade of Talos then leaves alone. */
  readonly etcdImage?: string;
  /** The names of etcd's extra flags. */
  readonly etcdFlags?: readonly string[];
  /** The port of the node's own API server. It is omitted if it is the default. */
  readonly apiServerPort?: number;
  /** The virtual IPs of all interfaces. */
  readonly virtualAddresses: readonly string[];
  /** Set if kube-proxy runs in `ipvs` mode. The control planes' setting applies to all nodes. */
  readonly usesIpvs?: boolean;
  /** Set on a control plane if `.cluster.scheduler.config` has profiles, or an integer anywhere. */
  readonly hasSchedulerProfiles?: true;
  readonly hasSchedulerIntegers?: true;
  readonly kernelModules?: readonly string[];
  /** The names of the ExtensionServiceConfig documents, if any. */
  readonly serviceConfigs?: readonly string[];
  /** The names of the EtcFileConfig documents, which are paths below /etc. */
  readonly etcFiles?: readonly string[];
  readonly userVolumes?: readonly string[];
  /** The containerd settings that Talos 1.15 no longer supports, if any. */
  readonly oldContainerd?: readonly string[];
  /** The image tags of the node's Kubernetes components at its next boot. An unset tag is null. */
  readonly kubernetesImages?: readonly {
    readonly part: 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kubelet';
    readonly tag: string | null;
  }[];
  /** The documents and fields on disk that some release of Talos does not know, including staged ones. */
  readonly fields?: readonly ConfigField[];
  /** Set if a TPM holds a disk's key. A `custom` one is bound to other PCRs than 7. */
  readonly tpmKeys?: 'default' | 'custom';
  /** Set if the next boot uses a different configuration. Talos before 1.10 does not report that. */
  readonly pending?: PendingConfigKind;
  /** A hash of the active configuration. */
  readonly digest?: string;
  /** That of the configuration on disk, if it differs. */
  readonly savedDigest?: string;
}

/** Talos boots from this partition, which is identified by its label. */
export interface BootVolume {
  readonly label: 'EFI' | 'BOOT';
  readonly bytes: number;
}

export interface FileSystemSpace {
  readonly availableBytes: number;
  readonly totalBytes: number;
}

/** Since Talos 1.14 these can be separate volumes. Before that, and by default, they are directories on EPHEMERAL. */
export type DedicatedVolumeName = 'ETCD' | 'CRI' | 'KUBELET' | 'LOG';

/** The space on EPHEMERAL and on the volumes split off from it. */
export interface EphemeralSpace extends FileSystemSpace {
  readonly volumes?: readonly (FileSystemSpace & { readonly name: DedicatedVolumeName })[];
}

/** These values come from `get imagefactoryschematics` (Talos 1.14 and newer). */
export interface FactorySchematic {
  readonly id: string;
  /** The factory's own name, e.g. "Image Factory", if reported. It is not part of the image. */
  readonly flavor: string | null;
  /** This is e.g. "https://factory.talos.dev", or null if it is not reported. */
  readonly apiUrl: string | null;
}

/** What plans read of each node. A check can use any reading once its name is here. */
export const surveyReadings = [
  'security',
  'configuration',
  'kernelArguments',
  'systemImages',
  'bootVolumes',
  'ephemeral',
  'factory',
  'defaultVersion',
  'links',
  'cards',
  'volumes',
  'hostedContainers',
  'hostedMachines',
] as const;

/** `boot` is the marker of the boot in which it was read. */
export type NodeSurvey = { readonly [K in NodeSurveyKey]: Loaded<ReadingValues[K]> } & { readonly boot?: string };

export type NodeSurveyKey = (typeof surveyReadings)[number];

/** This is either the default talosctl or one that is configured for a Talos minor. */
export interface TalosctlProgram {
  /** A path or a name to look up in PATH, as configured. */
  readonly path: string;
  /** The Talos minor that the program is configured for, e.g. "1.12", or null for the default. */
  readonly minor: string | null;
  /** The version of talosctl itself, e.g. "v1.13.3". */
  readonly version: Loaded<string>;
}

/** What `talosctl validate` said. The texts hold no secret. */
export type Validation =
  | { readonly kind: 'accepted' }
  /** `isStaged` means that only the saved configuration is refused, not the active one. */
  | { readonly kind: 'refused'; readonly reasons: readonly string[]; readonly isStaged?: true }
  | { readonly kind: 'failed'; readonly problem: string };

export interface BlockedEviction {
  /** The Kubernetes name of the pod's node. */
  readonly node: string;
  /** The name includes the namespace, e.g. "default/web-6d4cf56db6-00002". */
  readonly pod: string;
  /** This names the disruption budget, e.g. "default/web". */
  readonly budget: string;
  /** True if the pod has several budgets. Kubernetes never evicts such a pod. */
  readonly isIrreversible?: boolean;
  /** The budget protects a role, such as a leader's, that a ready sibling on another node could take. */
  readonly hasStandby?: true;
  /** The kind of object for which an operator manages the budget, e.g. "Elasticsearch". */
  readonly ownerKind?: string;
  /** The budget wants all its pods, and they and their siblings are ready. Only its operator could still relax it. */
  readonly isPermanent?: true;
}

/** A running KubeVirt virtual machine. */
export interface VirtualMachine {
  readonly namespace: string;
  readonly name: string;
  /** The Kubernetes name of the machine's node. */
  readonly node: string;
  /** These pods run the machine. Each is given as NAMESPACE/NAME. */
  readonly pods: readonly string[];
  /** `refuses` (it must migrate but cannot) and `no target` (no other node is schedulable) both block the drain. */
  readonly onEviction: 'moves' | 'stops' | 'refuses' | 'no target';
}

export interface KubernetesReport {
  /** What the forecast of a drain needs. */
  readonly placement?: Placement;
  readonly nodes: readonly {
    readonly name: string;
    readonly cordoned: boolean;
    readonly ready: boolean;
    /** The node's addresses within the cluster, if any. */
    readonly addresses?: readonly string[];
    /** Both are as in `KubernetesMachine`. */
    readonly isSilent?: true;
    readonly machineIds?: readonly string[];
    readonly taints?: readonly NodeTaint[];
    /** Set if any volume is attached to the node. */
    readonly hasVolumes?: true;
  }[];
  /**
   * This counts the pods that a drain would evict, by Kubernetes node name. Daemon set, mirror and finished pods are
   * excluded.
   */
  readonly evictable: Readonly<Record<string, number>>;
  readonly blocked: readonly BlockedEviction[];
  /** A drain deletes these pods permanently, because no controller replaces them. */
  readonly unmanaged?: readonly Pick<BlockedEviction, 'node' | 'pod'>[];
  /** These pods may take longer to stop than the default 30 seconds. */
  readonly slow?: readonly (Pick<BlockedEviction, 'node' | 'pod'> & { readonly seconds: number })[];
  /** The installed storage systems and database operators. An unreadable one has a `problem`. */
  readonly storage?: readonly StorageReading[];
  /** Omitted if there is no such storage or if `unread.drivers` is set. */
  readonly uncheckedStorage?: readonly UncheckedStorage[];
  /** The names of the CSI drivers. This is omitted if there are none or they could not be read. */
  readonly drivers?: readonly string[];
  /** Omitted if there are none or they could not be read (see `unread`). */
  readonly virtualMachines?: readonly VirtualMachine[];
  /** Omitted if there are none or they could not be read (see `unread`). */
  readonly upgraders?: readonly UpgradeControllerObject[];
  /** This holds the error message of each part that could not be read. */
  readonly unread?: Readonly<Partial<Record<'drivers' | 'virtualMachines' | 'upgraders', string>>>;
}

export interface ApiServerStatus {
  readonly name: string;
  readonly address: string | null;
  /** If the port is unreachable from here, a pod that is ready and not restarting counts as `serving`. */
  readonly state: 'serving' | 'down' | 'unknown';
  /** This explains why the server is down or unknown. It is null if the server is serving. */
  readonly reason: string | null;
}

export interface ClusterSurvey {
  readonly clusterId: Loaded<string>;
  /** The default talosctl comes first. */
  readonly programs: readonly TalosctlProgram[];
  readonly health: Loaded<HealthReport>;
  readonly kubernetes: Loaded<KubernetesReport>;
  readonly apiServers: Loaded<readonly ApiServerStatus[]>;
}

/** Each node pulls its image before the first node goes down. */
export type ImagePullState =
  | { readonly state: 'pulling' }
  /** `at` is when the pull ended, in ms since the epoch. */
  | { readonly state: 'pulled'; readonly at?: number }
  | { readonly state: 'failed'; readonly message: string };

/** A node that an upgrade has changed. */
export interface PastNodeUpgrade {
  readonly address: string;
  readonly name: string;
  readonly from: string;
  readonly to: string;
  /** Its schematic after the upgrade, if known. */
  readonly schematic: string | null;
  /** Reports of earlier versions lack it. */
  readonly before?: { readonly schematic: string | null; readonly configDigest?: string | undefined } | undefined;
}

/** An upgrade or a downgrade from this computer that has changed a node. */
export interface PastVersionChange {
  readonly clusterId: string;
  readonly day: string;
  readonly nodes: readonly PastNodeUpgrade[];
  /** The workloads that were ready before it. */
  readonly working: readonly string[];
}

/** An upgrade from this computer, as its report has it. */
export interface PastUpgrade {
  readonly clusterId: string;
  readonly to: string;
  readonly day: string;
  readonly broke: readonly string[];
  /** What going back from it has shown. */
  readonly result?: string;
  /** How long each node took. Only a complete run has that. */
  readonly nodeSeconds?: readonly number[];
  /** Only a complete run has them, because in any other the new version may have taken them down. */
  readonly clients?: readonly PastClient[];
}

/** A coincidence is forgotten after this many upgrades. */
const maxUpgradesForClients = 3;

/** Lists the applications that went down with another in this cluster's last upgrades. */
export const listPastClients = ({ past, cluster }: PlanSurvey): readonly PastClient[] =>
  (past?.upgrades ?? [])
    .filter(({ clusterId }) => clusterId === getLastValue(cluster.clusterId))
    .slice(0, maxUpgradesForClients)
    .flatMap(({ clients = [] }) => clients);

const findLastAttempt = ({ past, cluster }: PlanSurvey, version: string | null | undefined): PastUpgrade | undefined =>
  past?.upgrades?.find(({ clusterId, to }) => to === version && clusterId === getLastValue(cluster.clusterId));

/** Returns the last attempt at this version if that broke something. */
export function findFailedUpgrade(survey: PlanSurvey, version: string | null | undefined): PastUpgrade | null {
  const last = findLastAttempt(survey, version);
  return last?.broke.length ? last : null;
}

/** Returns the last attempt at this version if going back from it has shown something. */
export function findWayBackResult(survey: PlanSurvey, version: string | null): PastUpgrade | null {
  const last = findLastAttempt(survey, version);
  return last?.result ? last : null;
}

/** What talos-tui has recorded about the cluster. */
export interface RecordedHistory {
  /** Those that succeeded or broke something, newest first. */
  readonly upgrades?: readonly PastUpgrade[];
  /** Newest first. */
  readonly versionChanges?: readonly PastVersionChange[];
  readonly changes: readonly PastChange[];
  /** The boots come from the timeline and are keyed by address. */
  readonly boots: Readonly<Record<string, readonly BootRecord[]>>;
}

export interface Finding {
  readonly status: 'warning' | 'blocked';
  readonly reason: string;
  /** The plan's page shows this instead of a `reason` that quotes an error or explains a mechanism. */
  readonly brief?: string;
  /** What nodes with this finding have in common, if `reason` differs by more than their names. */
  readonly common?: string;
  /** Blockers with the same cause are one problem, which a plan states once in these words. */
  readonly cause?: string;
  /** Null if waiting is the best option. */
  readonly remedy: string | null;
  /** The remedy without its offer to override. It is shown during a run, where overrides are not possible. */
  readonly fix?: string;
  /** The affected node, or null if the finding concerns several nodes or the cluster. */
  readonly address: string | null;
  /** Every affected address. This is empty for a cluster-wide finding, even if typing a node's name overrides it. */
  readonly concerns: readonly string[];
  /** If true, typing the node's name overrides the finding. */
  readonly canOverride: boolean;
  /** This stable key distinguishes the findings of one node. It is set only if `canOverride` is true. */
  readonly key?: string;
  /** What it is about, as data. A run decides by these whether the user has seen a warning. */
  readonly topics?: readonly Topic[];
  /** An overridden blocker counts as a warning. */
  readonly isOverridden: boolean;
  /** The blocker may clear by itself (see flaps.ts). */
  readonly isSettling?: true;
  /** The warning names somebody else's change, which may be what blocks the plan. */
  readonly isOtherChange?: true;
  /** The reason names a field of the node's configuration, and shows its place once `fieldPlaces` has it. */
  readonly quotesField?: true;
}

/** This holds all data read for a plan. Times are in ms since the epoch. */
export interface PlanSurvey {
  /** The addresses of workers that the plan does not concern, so they are not read. */
  readonly leftOut?: ReadonlySet<string>;
  /** The keys are node addresses. */
  readonly nodes: Readonly<Record<string, NodeSurvey>>;
  readonly cluster: ClusterSurvey;
  /** What only the doctor's own reads reveal. Null until they have ended, and absent if nobody makes them. */
  readonly diagnosed?: readonly DatedFinding[] | null;
  /** Another talos-tui that holds the lease while a node is down or not ready. */
  readonly leaseHolder?: LeaseHolder | null;
  /** An interrupted talos-tui run left the nodes with these addresses cordoned. */
  readonly ownCordons: readonly string[];
  /** The keys are node addresses. An entry is valid only for its `image`; another image must be pulled again. */
  readonly pulls: Readonly<Record<string, { readonly image: string; readonly pull: ImagePullState }>>;
  /** The schematic that the user's folder names, by address. Null while it is read, and absent if nobody reads it. */
  readonly folderSchematics?: Readonly<Record<string, string>> | null;
  /** The new configurations by address. Only plans that apply a configuration have them. */
  readonly changes?: Readonly<Record<string, ConfigChangeStatus>>;
  /** What is on the nodes' disks, by address. Only a reset reads it, and it is null before Talos 1.8. */
  readonly disks?: Readonly<Record<string, Loaded<DiskLayout | null>>>;
  /** If a Kubernetes upgrade is planned, these are its findings about the whole cluster and the user's folder. */
  readonly upgradeFindings?: readonly Finding[];
  /** The Kubernetes upgrade repairs the failed API servers of the control planes with these addresses. */
  readonly repairs?: readonly string[];
  /** Missing until the first node has been read. */
  readonly past?: RecordedHistory;
  /** By the key of their request. They are made on demand, and absent if nobody makes them. */
  readonly validations?: Readonly<Record<string, Validation>>;
  /** The talosctl on this computer, if `cluster.programs` run on a jump host. */
  readonly localPrograms?: readonly TalosctlProgram[];
  /** Where the user's folder has each node's newer fields, by address. It is read on demand. */
  readonly fieldPlaces?: Readonly<Record<string, Readonly<Record<string, FolderLocation>>>>;
}

export type KubernetesUpgradeSurvey = Required<Pick<PlanSurvey, 'upgradeFindings' | 'repairs'>>;

export const emptyNodeSurvey: NodeSurvey = Object.fromEntries(
  surveyReadings.map((name) => [name, loadingState]),
) as Record<NodeSurveyKey, Loaded<never>>;

/** `programs` lists the available talosctl programs, starting with the default one. */
export function createEmptySurvey(programs: readonly Omit<TalosctlProgram, 'version'>[]): PlanSurvey {
  return {
    nodes: {},
    cluster: {
      clusterId: loadingState,
      programs: programs.map((program) => ({ ...program, version: loadingState })),
      health: loadingState,
      kubernetes: loadingState,
      apiServers: loadingState,
    },
    ownCordons: [],
    pulls: {},
  };
}

export function getNodeSurvey({ nodes }: PlanSurvey, address: string): NodeSurvey {
  return nodes[address] ?? emptyNodeSurvey;
}
