import type { StepNode } from '../../advice/steps.ts';
import type { Failure } from '../../base/failure.ts';
import type { ReadingValues } from '../../base/freshness.ts';
import { getLastValue, type Loaded, loadingState } from '../../base/loaded.ts';
import type { Labels } from '../../kubernetes/label-selector.ts';
import type { FactChange } from './machine-facts.ts';
import type { VersionChange } from './version-change.ts';

export type NodeRole = 'controlplane' | 'worker';

/**
 * `configuration` means config.json or the command line. `endpoint` means an endpoint that stands in for a node because
 * none was named, until the cluster has listed its members.
 */
export type NodeSource = 'configuration' | 'talosconfig' | 'endpoint' | 'members' | 'etcd' | 'kubernetes';

/** A condition that a machine waits for, e.g. "time" with the reason "time is not synced". */
export interface UnmetCondition {
  readonly name: string;
  readonly reason: string;
}

/** The result of `get machinestatus`. Its `created` time changes with every boot and is the boot marker. */
export interface MachineStatus {
  /** Stages include booting, installing, maintenance, running, rebooting, shutting down, resetting and upgrading. */
  readonly stage: string;
  readonly ready: boolean;
  readonly unmetConditions: readonly UnmetCondition[];
  readonly bootMarker: string | null;
  /** The last change in epoch ms by the machine's clock. It is unset in the stages `booting` and `running`. */
  readonly changedAt?: number;
}

/** The part of a machine's status that the first screen shows. */
export type InitialMachineStatus = Pick<MachineStatus, 'stage' | 'ready'>;

/** The result of `version --json`. */
export interface VersionInfo {
  /** The version has a leading v, e.g. v1.13.1. */
  readonly talosVersion: string;
  /** This is amd64 or arm64, or null if this talosctl does not report it. */
  readonly architecture: string | null;
  /** The platform, e.g. metal or aws, or null if it is not reported. */
  readonly platform: string | null;
}

/** One row of `talosctl service`, the only source that also lists services that are not running. */
export interface TalosService {
  readonly id: string;
  /** States include Running, Failed, Finished, Skipped, Waiting, Preparing, Starting and Stopping. */
  readonly state: string;
  /** `?` means that the service has no health check. */
  readonly health: 'OK' | 'Fail' | '?';
  /** The last event, as worded by Talos. */
  readonly message: string;
  /** The time of that event in epoch milliseconds, accurate to a few seconds, or null if it is not reported. */
  readonly changedAt: number | null;
  /** The store sets this until a crashed service recovers: the last crash's event, and the time of the first. */
  readonly crash?: { readonly message: string; readonly since: number | null; readonly isLoop?: true };
}

/** The node's own view of its Kubernetes Node object, from `get nodestatus`, which also works on workers. */
export interface KubernetesNode {
  readonly name: string;
  readonly ready: boolean;
  readonly cordoned: boolean;
}

/** The result of `get extensions`. The virtual rows `schematic` and `modules.dep` are not in `list`. */
export interface NodeExtensions {
  /** The Image Factory schematic ID, or null if the image did not come from the factory. */
  readonly schematic: string | null;
  readonly list: readonly { readonly name: string; readonly version: string }[];
  /** The text of the schematic, which may contain secrets. It is missing if the node does not report it (before Talos 1.7). */
  readonly contents?: string;
  /** The host of the factory that built the image. It is missing if the node does not report it. */
  readonly factory?: string;
}

export interface EtcdAlarm {
  readonly memberId: string;
  readonly alarm: string;
}

/** One row of `talosctl etcd status`. IDs have sixteen lower-case hexadecimal digits. */
export interface EtcdStatus {
  readonly memberId: string;
  /** Null if there is no leader, for which etcd prints 0000000000000000. */
  readonly leaderId: string | null;
  readonly learner: boolean;
  readonly raftTerm: number;
  /** The index of the last received entry, or null if it is not reported. */
  readonly raftIndex: number | null;
  readonly raftAppliedIndex: number;
  /** The size of the database file, rounded to two digits ("59 MB"), or null if it is not reported. */
  readonly dbBytes: number | null;
  /** The part of the database in use, or null if it is not reported. Defragmenting frees the rest. */
  readonly inUseBytes: number | null;
  /** Both are etcd versions such as "3.6.5", or null if talosctl does not report them (before 1.13). */
  readonly protocolVersion: string | null;
  readonly storageVersion: string | null;
  /** The alarms (NOSPACE, CORRUPT) in the ERRORS column, including those of other members. */
  readonly alarms: readonly EtcdAlarm[];
  /** The rest of the ERRORS column, e.g. "etcdserver: no leader". */
  readonly errors: readonly string[];
}

/** The result of `get etcdmembershipstatus`. */
export interface EtcdMembership {
  /** Talos' phases are preparing, joining, learner, member, leaving and left. `none` means that there is no resource. */
  readonly phase: string;
  readonly memberId: string | null;
  /** Why the last attempt to join, leave or restore failed. */
  readonly error: string | null;
  /** When Talos began to prepare etcd in this boot, in epoch milliseconds by the node's clock. */
  readonly since: number | null;
}

/** CPU seconds since boot, from `get cpustat`. Talos refreshes them every 30 s and increments `version`. */
export interface CpuSample {
  /** Missing for a sample that was read from the kernel's own counters in /proc/stat. */
  readonly version?: number;
  readonly busySeconds: number;
  /** The time of the sample in epoch milliseconds by the node's clock, or null if it is not reported. */
  readonly writtenAt?: number | null;
  readonly totalSeconds: number;
}

export interface MemoryUsage {
  /** This is total minus available memory, where the page cache counts as available. */
  readonly usedBytes: number;
  readonly totalBytes: number;
}

export type FactValues = Pick<ReadingValues, FactName>;

export type FactName = (typeof factNames)[number];

export type NodeFacts = { readonly [K in FactName]: Loaded<FactValues[K]> };

export const factNames = [
  'machineStatus',
  'version',
  'machineType',
  'hostname',
  'identity',
  'services',
  'kubernetesVersion',
  'kubernetes',
  'extensions',
  'etcdMemberId',
  'etcdStatus',
  'cpu',
  'memory',
] as const;

/** `waiting` means that a request has been pending for a long time, but has not failed yet. */
export interface ContactStatus {
  readonly state: 'unasked' | 'waiting' | 'answering' | 'failing';
  /** The number of consecutive failures since the last response. */
  readonly failures: number;
  readonly error: Failure | null;
  /** The epoch milliseconds when the node started to fail or wait, or null while it responds. */
  readonly since: number | null;
  /** Set if a plan counts the node as failing only because a request is still pending. */
  readonly isPending?: true;
  /** Set if nothing else responded either when it last failed, so the node may be fine. Only a live view sets it. */
  readonly isCutOff?: true;
}

/** A node is unreachable after this many consecutive failures. A single one may be a lost packet. */
export const failureThreshold = 2;

/** A node's name and role from the previous session. They are only displayed, until its name is read. */
export interface CachedNodeInfo {
  readonly hostname: string;
  readonly role: NodeRole | null;
  /** The time is in epoch milliseconds. */
  readonly at: number;
}

/** A problem with a control plane's API server, as found by `detectApiServerProblem`. */
export type ApiServerProblem =
  | { readonly kind: 'stopped' | 'restarting'; readonly exitCode: number | null }
  | { readonly kind: 'not serving'; readonly checks: readonly string[] }
  | { readonly kind: 'unread'; readonly message: string };

/** A static pod that does not run on a control plane, as found by `listIdleComponents`. */
export interface IdleComponent {
  readonly name: 'kube-scheduler' | 'kube-controller-manager';
  readonly state: 'missing' | 'stopped' | 'disabled';
}

export interface NodeRecord {
  /** The machine refuses the talosconfig, but responds without one. */
  readonly isInMaintenance?: boolean;
  /** The address as passed to `-n`. It is the node's key everywhere. */
  readonly address: string;
  readonly sources: readonly NodeSource[];
  /** The data from `get members` or etcd, which is used for a node that has never responded. */
  readonly announced: {
    readonly hostname: string | null;
    readonly role: NodeRole | null;
    readonly addresses: readonly string[];
    /** The node ID from `get members`. */
    readonly nodeId?: string;
  };
  /** Whether another machine has the same host name (see shared-hostnames.ts). */
  readonly sharesName: boolean;
  /** This is positive if the node's clock is ahead, and 0 if it is correct or unknown (see clocks.ts). */
  readonly clockDifferenceMs: number;
  readonly contact: ContactStatus;
  readonly facts: NodeFacts;
  /** This is computed from two `cpu` samples, and is null until there are two. */
  readonly cpuPercent: number | null;
  /** The displayed values, or null if unknown. They only change after a large enough difference (smoothing.ts). */
  readonly shown: { readonly cpuPercent: number | null; readonly memory: MemoryUsage | null };
  readonly remembered?: CachedNodeInfo;
  /** The labels of the Node object, as last seen. Undefined while they are unknown. */
  readonly labels?: Labels;
  /** Set on a worker if a label splits the workers into pools (see pools.ts). */
  readonly pool?: string;
  /** Read only while etcd does not run. The value is null if the node's Talos is too old to report it. */
  readonly etcdMembership?: Loaded<EtcdMembership | null>;
  /** Undefined on workers and until it has been read, and null if nothing is wrong. */
  readonly apiServer?: ApiServerProblem | null;
  /** Read together with `apiServer`. */
  readonly idleComponents?: readonly IdleComponent[];
  /** Our own talosctl has told it to go down, which may be newer than anything read from it. */
  readonly isTakenDown?: boolean;
  /** The latest change of the Talos version, from the timeline. */
  readonly versionChange?: VersionChange | undefined;
  readonly factChanges?: readonly FactChange[] | undefined;
}

/** Returns null once the node's current name is known. */
export function getCachedNodeInfo(node: NodeRecord): CachedNodeInfo | null {
  return getHostname(node) === null ? (node.remembered ?? null) : null;
}

/** Other machines may have the same host name. */
export function getHostname(node: NodeRecord): string | null {
  return getLastValue(node.facts.hostname) ?? node.announced.hostname;
}

/** Returns a unique name: the host name, or the address if the host name is unknown or shared. */
export function nodeName(node: NodeRecord): string {
  return (node.sharesName ? null : getHostname(node)) ?? node.address;
}

/** Returns e.g. "ryzen (10.0.0.1)", or only the address while the name is unknown. */
export function nameWithAddress(node: NodeRecord): string {
  const name = getHostname(node);
  return name === null || name === node.address ? node.address : `${name} (${node.address})`;
}

export const joinNodeNames = (nodes: readonly NodeRecord[]): string => nodes.map(nodeName).join(', ');

/** Returns the role that the node reports itself, or else the one from discovery or etcd. */
export function getNodeRole(node: NodeRecord): NodeRole | null {
  return getLastValue(node.facts.machineType) ?? node.announced.role;
}

/** Returns the last boot marker that was read, or null if it is unknown. It changes with every boot. */
export function getBootMarker(node: NodeRecord | undefined): string | null {
  return (node && getLastValue(node.facts.machineStatus)?.bootMarker) ?? null;
}

export function hasNewBootMarker(before: NodeRecord | undefined, now: NodeRecord | undefined): boolean {
  const old = getBootMarker(before);
  const current = getBootMarker(now);
  return Boolean(old && current && old !== current);
}

export const isUpAndRunning = ({ contact, facts }: NodeRecord): boolean =>
  contact.state === 'answering' && getLastValue(facts.machineStatus)?.stage === 'running';

export const initialContact: ContactStatus = { state: 'unasked', failures: 0, error: null, since: null };

export function createNodeRecord(address: string, sources: readonly NodeSource[]): NodeRecord {
  const facts = Object.fromEntries(factNames.map((name) => [name, loadingState])) as unknown as NodeFacts;
  return {
    address,
    sources,
    announced: { hostname: null, role: null, addresses: [] },
    sharesName: false,
    clockDifferenceMs: 0,
    contact: initialContact,
    facts,
    cpuPercent: null,
    shown: { cpuPercent: null, memory: null },
  };
}

/** An unresponsive node is reported only as such, because its last readings may be outdated. */
export const isUnresponsive = ({ contact }: NodeRecord): boolean => contact.failures >= failureThreshold;

export const shutdownStages = ['rebooting', 'shutting down', 'resetting', 'upgrading'];

/** Returns true if Talos runs in a container, e.g. in Docker. */
export function isContainerNode(node: NodeRecord): boolean {
  return getLastValue(node.facts.version)?.platform === 'container';
}

export const toStepNode = (node: NodeRecord): StepNode => ({ address: node.address, name: nodeName(node) });
