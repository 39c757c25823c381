import type { Failure } from './failure.ts';
import { type Loaded, lastValue, loading } from './loaded.ts';

export type Role = 'controlplane' | 'worker';

/**
 * Where a node comes from. `configuration` is config.json or the command line; `endpoint` is an endpoint used because
 * no node was named, until the cluster has listed its members.
 */
export type NodeSource = 'configuration' | 'talosconfig' | 'endpoint' | 'members' | 'etcd' | 'kubernetes';

/** What a machine waits for, e.g. "time" because "time is not synced". */
export interface UnmetCondition {
  readonly name: string;
  readonly reason: string;
}

/** `get machinestatus`; `created` is set at boot, so it changes with every reboot (the boot marker). */
export interface MachineStatus {
  /** booting, installing, maintenance, running, rebooting, shutting down, resetting, upgrading, … */
  readonly stage: string;
  readonly ready: boolean;
  readonly unmetConditions: readonly UnmetCondition[];
  readonly bootMarker: string | null;
  /** When it last changed, by the machine's clock, in ms since the epoch; only outside of `booting` and `running`. */
  readonly changedAt?: number;
}

/** What the first picture shows of a machine. */
export type FirstState = Pick<MachineStatus, 'stage' | 'ready'>;

/** `version --json`. */
export interface VersionInfo {
  /** With the leading v, e.g. v1.13.1. */
  readonly talosVersion: string;
  /** amd64 or arm64; null if this talosctl does not report it. */
  readonly architecture: string | null;
  /** metal, aws, …; null if not reported. */
  readonly platform: string | null;
}

/** One row of `talosctl service`, the only source that also lists services that are not running. */
export interface Service {
  readonly id: string;
  /** Running, Failed, Finished, Skipped, Waiting, Preparing, Starting, Stopping, … */
  readonly state: string;
  /** OK, Fail or `?` (a service without a health check). */
  readonly health: 'OK' | 'Fail' | '?';
  /** The last event, as worded by Talos. */
  readonly message: string;
  /** When that event happened, in ms since the epoch, accurate to a few seconds; null if not reported. */
  readonly changedAt: number | null;
}

/** `get nodestatus`: the node's own view of its Kubernetes Node object; also works on workers. */
export interface KubernetesNode {
  readonly name: string;
  readonly ready: boolean;
  readonly cordoned: boolean;
}

/**
 * `get extensions`. `schematic` and `modules.dep` are virtual rows and not in the list; the schematic has its own
 * field.
 */
export interface Extensions {
  /** The Image Factory schematic id; null if the image did not come from the factory. */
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

/** One row of `talosctl etcd status`. Ids are sixteen lower-case hexadecimal digits. */
export interface EtcdStatus {
  readonly memberId: string;
  /** null if there is no leader (etcd prints 0000000000000000). */
  readonly leaderId: string | null;
  readonly learner: boolean;
  readonly raftTerm: number;
  /** Index of the last received entry; null if not reported. */
  readonly raftIndex: number | null;
  /** Index of the last applied entry. */
  readonly raftAppliedIndex: number;
  /** Size of the database file, rounded to two digits ("59 MB"); null if not reported. */
  readonly dbBytes: number | null;
  /** The part in use; defragmenting frees the rest. null if not reported. */
  readonly inUseBytes: number | null;
  /** Protocol and storage versions of etcd, e.g. "3.6.5"; null if talosctl does not report them (before 1.13). */
  readonly protocolVersion: string | null;
  readonly storageVersion: string | null;
  /** Alarms this member knows, its own and others' (NOSPACE, CORRUPT), from the ERRORS column. */
  readonly alarms: readonly EtcdAlarm[];
  /** Other content of the ERRORS column, e.g. "etcdserver: no leader". */
  readonly errors: readonly string[];
}

/** CPU seconds since boot, from `get cpustat`; Talos refreshes them every 30 s and counts in `version`. */
export interface CpuSample {
  /** The kernel's own counters in /proc/stat have none. */
  readonly version?: number;
  readonly busySeconds: number;
  /** When the node wrote them, by its own clock, in ms since the epoch; null if not reported. */
  readonly writtenAt?: number | null;
  readonly totalSeconds: number;
}

export interface Memory {
  /** total − available: memory that a new process cannot get (the page cache is available). */
  readonly usedBytes: number;
  readonly totalBytes: number;
}

/** The values read from a node, one entry per read. null if the node has none (e.g. a worker's etcd). */
export interface FactValues {
  readonly machineStatus: MachineStatus;
  readonly version: VersionInfo;
  readonly machineType: Role;
  readonly hostname: string;
  /** The node id from Talos discovery: the only safe key for merging two names of one machine. */
  readonly identity: string;
  readonly services: readonly Service[];
  /** null: the kubelet image has no version (a digest, or a mirror's own tag). */
  readonly kubernetesVersion: string | null;
  /** null: not registered in Kubernetes (skipNodeRegistration, or not yet). */
  readonly kubernetes: KubernetesNode | null;
  readonly extensions: Extensions;
  /** null: no etcd member runs here. */
  readonly etcdMemberId: string | null;
  readonly etcdStatus: EtcdStatus;
  readonly cpu: CpuSample;
  readonly memory: Memory;
}

export type FactName = keyof FactValues;
export type Facts = { readonly [K in FactName]: Loaded<FactValues[K]> };

export const factNames: readonly FactName[] = [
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
];

/** Whether the node responds. `waiting`: a request has been pending for long, but has not failed yet. */
export interface Contact {
  readonly state: 'unasked' | 'waiting' | 'answering' | 'failing';
  /** Consecutive failures since the last response. */
  readonly failures: number;
  readonly error: Failure | null;
  /** When it started to fail or wait, in ms since the epoch; null while it responds. */
  readonly since: number | null;
  /** True if a plan counts it as failing only because a request is still pending. */
  readonly isPending?: true;
}

/** A node is unreachable after this many consecutive failures. A single one may be a lost packet. */
export const triesUntilUnhealthy = 2;

/** What a node was called the last time that this program ran; only shown, and only until its name is read. */
export interface Remembered {
  readonly hostname: string;
  readonly role: Role | null;
  /** In ms since the epoch. */
  readonly at: number;
}

/** What is wrong with the API server of a control plane (health/judge-api-server.ts). */
export type ApiServerProblem =
  | { readonly kind: 'stopped' | 'restarting'; readonly exitCode: number | null }
  | { readonly kind: 'not serving'; readonly checks: readonly string[] }
  | { readonly kind: 'unread'; readonly message: string };

export interface NodeRecord {
  /** As passed to `-n`: the key of the node everywhere. */
  readonly address: string;
  readonly sources: readonly NodeSource[];
  /** What `get members` or etcd report about it, for a node that never responded. */
  readonly announced: {
    readonly hostname: string | null;
    readonly role: Role | null;
    readonly addresses: readonly string[];
    /** The node id in `get members`. */
    readonly nodeId?: string;
  };
  /** True if another machine has the same host name (same-names.ts). */
  readonly sharesName: boolean;
  /** How far its clock is ahead, in ms (negative: behind); 0 if it is right or unknown (clocks.ts). */
  readonly clockDifferenceMs: number;
  readonly contact: Contact;
  readonly facts: Facts;
  /** From two samples of `cpu`; null until there are two. */
  readonly cpuPercent: number | null;
  /** The displayed values, which only change after a large enough difference (steady.ts). null: unknown. */
  readonly shown: { readonly cpuPercent: number | null; readonly memory: Memory | null };
  readonly remembered?: Remembered;
  /** Missing until it was read, and on workers. null: it was read, and nothing is wrong. */
  readonly apiServer?: ApiServerProblem | null;
}

/** What is shown of it from the last time; null once its name is known. */
export function rememberedOf(node: NodeRecord): Remembered | null {
  return hostnameOf(node) === null ? (node.remembered ?? null) : null;
}

/** Its host name, if known; other machines may have the same one. */
export function hostnameOf(node: NodeRecord): string | null {
  return lastValue(node.facts.hostname) ?? node.announced.hostname;
}

/** A name that identifies only this node: its host name, or its address if that is unknown or shared. */
export function nodeName(node: NodeRecord): string {
  return (node.sharesName ? null : hostnameOf(node)) ?? node.address;
}

/** E.g. "ryzen (10.0.0.1)"; only the address while its name is unknown. */
export function nameWithAddress(node: NodeRecord): string {
  const name = hostnameOf(node);
  return name === null || name === node.address ? node.address : `${name} (${node.address})`;
}

export const nodeNames = (nodes: readonly NodeRecord[]): string => nodes.map(nodeName).join(', ');

/** The node's role: from its own report, otherwise from discovery or etcd. */
export function roleOfNode(node: NodeRecord): Role | null {
  return lastValue(node.facts.machineType) ?? node.announced.role;
}

/** The last boot marker read (`MachineStatus.bootMarker`), which changes with every boot; null if unknown. */
export function bootMarkerOf(node: NodeRecord | undefined): string | null {
  return (node && lastValue(node.facts.machineStatus)?.bootMarker) ?? null;
}

/** True if the boot marker changed between the two readings, i.e. the machine rebooted. */
export function hasBooted(before: NodeRecord | undefined, now: NodeRecord | undefined): boolean {
  const [old, current] = [bootMarkerOf(before), bootMarkerOf(now)];
  return Boolean(old && current && old !== current);
}

export const unasked: Contact = { state: 'unasked', failures: 0, error: null, since: null };

export function newNode(address: string, sources: readonly NodeSource[]): NodeRecord {
  const facts = Object.fromEntries(factNames.map((name) => [name, loading])) as unknown as Facts;
  return {
    address,
    sources,
    announced: { hostname: null, role: null, addresses: [] },
    sharesName: false,
    clockDifferenceMs: 0,
    contact: unasked,
    facts,
    cpuPercent: null,
    shown: { cpuPercent: null, memory: null },
  };
}

/** A silent node is reported once: what it said last may be outdated. */
export const isSilent = ({ contact }: NodeRecord): boolean => contact.failures >= triesUntilUnhealthy;

/** E.g. Talos in Docker. */
export function isContainer(node: NodeRecord): boolean {
  return lastValue(node.facts.version)?.platform === 'container';
}
