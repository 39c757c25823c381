import { formatUnboundStep } from '../domain/advice/actions.ts';
import type { FormatStep } from '../domain/advice/steps.ts';
import type { AppCheck } from '../domain/apps/app-checks.ts';
import type { AppPod, AppRecord } from '../domain/apps/types.ts';
import { fullAllowance, type ReadAllowance } from '../domain/base/allowance.ts';
import type { Failure } from '../domain/base/failure.ts';
import { type Loaded, loadingState } from '../domain/base/loaded.ts';
import type { EtcdMember } from '../domain/cluster/etcd/etcd.ts';
import type { PastChange } from '../domain/cluster/history/history.ts';
import type { Route } from '../domain/cluster/inventory/endpoint-failure.ts';
import type { NodeInventory } from '../domain/cluster/inventory/inventory.ts';
import type { DiscoveryMember, KubernetesMachine } from '../domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeLabels } from '../domain/cluster/inventory/pools.ts';
import {
  type CachedNodeInfo,
  createNodeRecord,
  type NodeRecord,
  type NodeSource,
} from '../domain/cluster/nodes/node.ts';
import type { LastRun } from '../domain/doctor/causes/last-run.ts';
import type { DiagnosedCluster } from '../domain/doctor/checks.ts';
import type { DiagnosedNode } from '../domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';
import type { NodeChecks } from '../domain/doctor/node-checks.ts';
import type { WantedVersions } from '../domain/drift/drift-state.ts';
import type { IncidentRecord } from '../domain/incidents/incidents.ts';
import type { ClusterMeters } from '../domain/meters/meters.ts';
import type { FullCheck } from '../domain/problems/explain/healthy-answer.ts';
import type { FailedCheck } from '../domain/problems/failing-checks.ts';
import type { UnfinishedRun } from '../domain/problems/unfinished-run.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import type { PodReport } from '../domain/tabs/pods.ts';
import type { ReleaseTable } from '../domain/talos/releases.ts';
import type { Upgrader } from '../domain/upgraders/controller.ts';
import type { OutsideUpgrade } from '../domain/upgraders/outside-upgrade.ts';
import type { Needs } from './needs.ts';

export interface JumpHostConnection {
  /** The destination as it is configured, such as "user@host". */
  readonly destination: string;
  readonly state:
    | { readonly kind: 'connecting' }
    /** `roundTripMs` is null until it has been measured. */
    | { readonly kind: 'up'; readonly roundTripMs: number | null }
    /** `retryInSeconds` counts down to the next attempt. It is null if the user must act first. */
    | { readonly kind: 'lost'; readonly failure: Failure; readonly retryInSeconds: number | null };
}

/** What reader/link-watch.ts has observed. Screens read it through `selectLinkLoss`. */
export interface LinkOutage {
  /** The jump host's last failure, or null if the endpoints are silent. */
  readonly jumpFailure: Failure | null;
  /** In ms since the epoch. It advances in finer steps than `clock`. */
  readonly checkedAt: number;
}

export const isLoginNeeded = (state: JumpHostConnection['state'] | undefined): boolean =>
  state?.kind === 'lost' && state.retryInSeconds === null;

/** What the doctor has read beyond the feed, as its rules take it. */
export interface DoctorReadings extends Partial<DiagnosedCluster> {
  readonly getNodeReadings: (node: NodeRecord) => Partial<DiagnosedNode>;
}

export interface FailedReading {
  readonly name: string;
  /** The node's address. */
  readonly node: string;
  readonly error: Failure;
}

export interface RoundResult {
  readonly readings: DoctorReadings;
  /** The IDs of the findings that count. */
  readonly confirmed: ReadonlySet<string>;
  /** The findings that wait for a second reading, by ID. */
  readonly suspected: ReadonlyMap<string, DoctorFinding>;
  /** When the last round ended, in ms since the epoch. */
  readonly endedAt: number | null;
  readonly nodeChecks: NodeChecks;
  /** Null while a node that responds has not been checked in its current boot. */
  readonly fullCheck: FullCheck | null;
  readonly failedChecks: readonly FailedCheck[];
  /** Only a report has these. */
  readonly failedReadings?: readonly FailedReading[];
}

/** The current data about the cluster. Derived values are in selectors.ts. */
export interface ClusterState {
  readonly context: string;
  /** This key comes from the talosconfig's CA and distinguishes clusters of the same name. It is null without a CA. */
  readonly clusterKey: string | null;
  /** Binds a step to this cluster, without its guard. Ask `selectAdvise` or `selectShownAdvice` instead. */
  readonly formatStep: FormatStep;
  /** If true, everything that changes a node is disabled. */
  readonly readOnly: boolean;
  /** In a production cluster, a single key press never confirms a change. */
  readonly production: boolean;
  /** The addresses under `nodes` in the talosconfig, if those are in use. */
  readonly talosconfigNodes?: readonly string[];
  /** `endpoints` are the configured ones. `endpoint` is the one in use, or null until one has responded. */
  readonly endpoints: readonly string[];
  readonly endpoint: string | null;
  readonly nodes: NodeInventory;
  readonly clusterName: Loaded<string>;
  readonly members: Loaded<readonly DiscoveryMember[]>;
  readonly etcdMembers: Loaded<readonly EtcdMember[]>;
  /** The Node objects are read rarely, and only with os:admin. */
  readonly kubernetesNodes: Loaded<readonly KubernetesMachine[]>;
  /** From an earlier start. They stand in until the Node objects have been read. */
  readonly rememberedLabels?: readonly NodeLabels[];
  /** See `Settings`. */
  readonly selectionGap?: string;
  /** Undefined until the storage systems have been read. */
  readonly storage?: Loaded<readonly StorageReading[]>;
  /** The pods of the node whose containers were shown last. This is undefined until any are shown. */
  readonly podReports?: Loaded<readonly PodReport[]>;
  /** The record of applications. It is undefined until the first attempt to read it has ended. */
  readonly apps?: Loaded<AppRecord>;
  /** The latest pods of Jobs that have crashed and may soon be deleted. */
  readonly crashedJobPods?: readonly AppPod[];
  /** How the applications were before and after changes of version, oldest first. */
  readonly appChecks?: readonly AppCheck[];
  /** What the controllers in the cluster last said about Talos. */
  readonly upgraders?: readonly Upgrader[];
  readonly outsideUpgrade?: OutsideUpgrade | null;
  readonly route?: Route | undefined;
  /** What the configuration folder asks for, if a node is behind it. */
  readonly wantedVersions?: WantedVersions;
  /** The data for graphs and gauges, which only the live view has. */
  readonly meters?: ClusterMeters;
  /** The known releases. Commands that show no release notice leave this undefined. */
  readonly releases?: ReleaseTable;
  /** A command may need less than `everything`. */
  readonly needs?: Needs;
  /** A command prints this state once. Mutes then hide no problem, and what could not be read is one. */
  readonly isReport?: boolean;
  /** The entries of `doctor.muted`. */
  readonly mutedKinds?: readonly string[];
  readonly incidents?: IncidentRecord | undefined;
  /** The other contexts of `--context` that have a problem. */
  readonly contextsWithProblems?: readonly string[];
  /** Why `notify.command` failed the last time that it ran, if it did. */
  readonly notifyFailure?: string | undefined;
  /** Undefined until the doctor's first round has read something. */
  readonly round?: RoundResult;
  /** The changes that were made with this program, oldest first. Only the live view and `--once` have them. */
  readonly pastChanges?: readonly PastChange[];
  /** Undefined until a run is opened, or the doctor has read its journal. */
  readonly lastRun?: LastRun;
  /** Only a live view and a snapshot look for it. */
  readonly unfinishedRun?: UnfinishedRun | undefined;
  /** In the live view, this is true until the API servers have been read once. */
  readonly isCheckingApi?: boolean;
  /** The kubeconfig, or an API server that this computer reaches, did not respond in time. */
  readonly isKubernetesSlow?: boolean;
  /** The Kubernetes API did respond, and has not for a while. Only a live view knows, so it is unset otherwise. */
  readonly isKubernetesLost?: boolean;
  /** How long the slowest node may take for a read (talosctl/read-pace.ts). The default is `usualPatienceMs`. */
  readonly patienceMs?: number;
  readonly allowance: ReadAllowance;
  /** The address of the node that our own run is working on, and reads by itself. */
  readonly runNode?: string | undefined;
  /** Our own run is at work, or has only just begun to wait. */
  readonly isRunBusy?: boolean;
  /** The time of each node's last response, in ms since the epoch, by address. */
  readonly answeredAt: Readonly<Record<string, number>>;
  /** When each node last reported its etcd status, changed or not, in ms since the epoch, by address. */
  readonly etcdReadAt?: Readonly<Record<string, number>>;
  /** `poll.etcd` */
  readonly etcdPollMs?: number | undefined;
  /** This maps the old address of each machine that has moved to its new one. */
  readonly moved: Readonly<Record<string, string>>;
  /** The reason why nothing can be read, such as a missing talosctl, an expired certificate or no endpoint. */
  readonly accessFailure: Failure | null;
  /** The reason why a replaced talosconfig cannot be used, or null if it can. */
  readonly reloadFailure: Failure | null;
  /** Null if no jump host is used. */
  readonly jump: JumpHostConnection | null;
  /** If true, talosctl runs here and connects through the jump host. */
  readonly isForwarded?: boolean;
  /** Set while nothing gets through. */
  readonly linkOutage?: LinkOutage | undefined;
  /** The roles of the client certificate, such as `os:admin`, or null if they are unknown. */
  readonly roles: readonly string[] | null;
  /** The expiry of the client certificate in ms since the epoch, or null if it is unknown. */
  readonly certificateNotAfter: number | null;
  /**
   * A coarse clock in ms since the epoch. It advances once a minute, so that time-dependent values such as uptimes and
   * ages change rarely and all at once.
   */
  readonly clock: number;
  /** Counts the full refreshes, by the user or after a suspend. Each one also restarts the streams. */
  readonly refreshed: number;
}

export interface InitialClusterOptions {
  readonly context: string;
  readonly clusterKey?: string | null;
  readonly readOnly: boolean;
  /** The default is false. */
  readonly production?: boolean;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** Where the addresses in `nodes` come from. */
  readonly source: NodeSource;
  readonly roles: readonly string[] | null;
  readonly certificateNotAfter: number | null;
  /** The time is in ms since the epoch. */
  readonly now: number;
  readonly etcdPollMs?: number;
  /** The data saved about each node in the previous session, by address. */
  readonly remembered?: Readonly<Record<string, CachedNodeInfo>>;
  readonly selectionGap?: string | undefined;
}

export function createInitialClusterState(start: InitialClusterOptions): ClusterState {
  const { context, readOnly, production = false, endpoints, nodes, source, roles, certificateNotAfter, now } = start;
  const createNode = (address: string): NodeRecord => {
    const remembered = start.remembered?.[address];
    return { ...createNodeRecord(address, [source]), ...(remembered && { remembered }) };
  };
  return {
    context,
    clusterKey: start.clusterKey ?? null,
    formatStep: formatUnboundStep,
    readOnly,
    production,
    talosconfigNodes: source === 'talosconfig' ? nodes : [],
    endpoints,
    endpoint: null,
    nodes: { ids: nodes, byId: Object.fromEntries(nodes.map((node) => [node, createNode(node)])) },
    clusterName: loadingState,
    members: loadingState,
    etcdMembers: loadingState,
    kubernetesNodes: loadingState,
    answeredAt: {},
    etcdPollMs: start.etcdPollMs,
    ...(start.selectionGap && { selectionGap: start.selectionGap }),
    moved: {},
    accessFailure: null,
    reloadFailure: null,
    jump: null,
    roles,
    certificateNotAfter,
    clock: now,
    refreshed: 0,
    allowance: fullAllowance,
  };
}
