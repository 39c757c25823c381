import { toCanonicalHost } from '../base/address.ts';
import type { ReadingName, ReadingValues } from '../base/freshness.ts';
import { getLastList, getLastValue, type Loaded, loadingState } from '../base/loaded.ts';
import { type EtcdSummary, getFreshEtcdStatus } from '../cluster/etcd/etcd.ts';
import type { EtcdMemberView } from '../cluster/etcd/etcd-members.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import type { InsecureProbeResult } from '../cluster/nodes/machine.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { listSignsOfLife } from '../cluster/nodes/signs-of-life.ts';
import { getBootTime, maxBootDurationMs } from '../cluster/status/transitions.ts';

/** From `get probestatuses`. */
export interface NetworkProbe {
  /** E.g. "tcp:proxy.example.com:3128". */
  readonly id: string;
  /** Null if it succeeds. */
  readonly error: string | null;
}

/** A peer from `get kubespanpeerstatuses`. */
export interface KubeSpanPeer {
  readonly name: string;
  /** This is "up", "down" or "unknown". */
  readonly state: string;
  /** The time of the last handshake in ms since the epoch, or null if there never was one. */
  readonly handshakeAt: number | null;
}

/** An entry from `get oomactions`, which records that Talos killed processes to free memory. */
export interface OomAction {
  readonly at: number | null;
  readonly processes: readonly string[];
}

/** An upstream name server from `get dnsupstreams`, which the machine queries for its pods. */
export interface NameServer {
  readonly address: string;
  readonly isHealthy: boolean;
}

/** The desired state of a link, from `get linkspecs`. */
export interface LinkSpec {
  readonly name: string;
  /** A physical link must already exist, because Talos does not create it. */
  readonly isPhysical: boolean;
  /** Examples are "configuration", "platform", "operator" and "default". */
  readonly layer: string;
}

/** From `get ethernetstatuses`: whether each feature of a link is on. */
export interface LinkFeatures {
  readonly link: string;
  readonly features: Readonly<Record<string, boolean>>;
}

/** A virtual IP that this control plane may take, from `get operatorspecs`. */
export interface VirtualIpSpec {
  readonly address: string;
  readonly link: string;
}

/** The output of `talosctl service ID`. */
export interface ServiceHistory {
  /** Empty if the health check passes. */
  readonly healthError: string;
  /** The events are newest first, with times by our clock. */
  readonly events: readonly {
    readonly state: string;
    readonly message: string;
    readonly at: number | null;
  }[];
}

export interface DiagnosedNode {
  readonly node: NodeRecord;
  readonly now: number;
  /** Returns `loadingState` for a reading that has not been requested. */
  readonly getReading: <K extends ReadingName>(reading: K, argument?: string) => Loaded<ReadingValues[K]>;
  /** The node's etcd member, or undefined for a worker. */
  readonly member: EtcdMemberView | undefined;
  readonly etcd: EtcdSummary;
  /** When a command began its burst of reads, which can make health checks time out. */
  readonly ownLoadSince?: number | undefined;
  /** The Kubernetes Node object, if it exists and has been read. */
  readonly object?: KubernetesMachine;
  /** Kubernetes cannot be read or cannot write, so that object may be outdated. */
  readonly isObjectStale?: boolean;
  /** A Ready node proves that the cluster has a CNI. */
  readonly isAnyNodeReady?: boolean;
  /** The changes that talos-tui made to the node, oldest first, if they have been read. */
  readonly changes?: readonly PastChange[];
  /** A run has stopped on it, so it no longer counts as starting. */
  readonly isGivenUp?: boolean;
  /** A controller or a person upgrades it without this program. */
  readonly isTakenDownByOther?: boolean;
  /** How an unresponsive machine reacts to a request without credentials, if that has been tried. */
  readonly withoutCredentials?: InsecureProbeResult;
}

/** The rules that only look at one machine need this much. */
export type NodeContext = Pick<
  DiagnosedNode,
  'ownLoadSince' | 'node' | 'now' | 'getReading' | 'object' | 'isObjectStale' | 'isAnyNodeReady' | 'changes'
>;

/** Returns when a reading was made, or `now` if it has no value. */
export const getReadTime = (loaded: Loaded<unknown>, now: number): number =>
  loaded.status === 'ok' || loaded.status === 'stale' ? Math.min(loaded.at, now) : now;

/**
 * Sets the clock back to when a reading was made, because it says nothing about the time since. By the present clock, a
 * lasting fault would seem to end between two reads, and a passing state would seem to last.
 */
export const asOfReading = <T extends { readonly now: number }>(context: T, loaded: Loaded<unknown>): T => ({
  ...context,
  now: getReadTime(loaded, context.now),
});

export const listKnownHosts = ({ node, getReading }: NodeContext): readonly string[] =>
  [
    node.address,
    ...node.announced.addresses,
    ...getLastList(getReading('addresses')).map(({ address }) => address),
  ].map(toCanonicalHost);

/** Returns the link that has the address at which we contact the node. */
export const findMainLink = ({ node, getReading }: NodeContext): string | undefined =>
  getLastValue(getReading('addresses'))?.find(
    ({ address }) => toCanonicalHost(address) === toCanonicalHost(node.address),
  )?.link;

export const seesLeader = (node: NodeRecord): boolean => (getFreshEtcdStatus(node)?.leaderId ?? null) !== null;

/** It is normal for a machine that has just booted not to be ready yet. */
export const hasJustBooted = ({ node, now }: Pick<DiagnosedNode, 'node' | 'now'>): boolean =>
  now - (getBootTime(node) ?? 0) < maxBootDurationMs;

/** Returns null if the node is Ready in Kubernetes, or if its Node object has not been read. */
export const getNotReadySince = ({ object }: Pick<DiagnosedNode, 'object'>): number | null =>
  object?.ready === false ? (object.changedAt ?? null) : null;

/** Returns when the node stopped responding, or null. If it never responded to talos-tui, the time is from Kubernetes. */
export function getUnresponsiveSince(diagnosed: Pick<DiagnosedNode, 'node' | 'object'>): number | null {
  const { contact, facts } = diagnosed.node;
  return getLastValue(facts.machineStatus) === null ? getNotReadySince(diagnosed) : contact.since;
}

/** Wraps a node from the live view, which lacks the doctor’s readings. */
export const toBasicDiagnosedNode = (node: NodeRecord, now: number): NodeContext => ({
  node,
  now,
  getReading: () => loadingState,
});

/**
 * Checks whether the machine's certificate lacks the dialled address, e.g. behind NAT. Go checks this before the CA
 * (crypto/x509, HostnameError), so the error says nothing about the machine's secrets.
 */
export const isAddressMissingFromCert = ({ contact: { error } }: NodeRecord): boolean =>
  error?.kind === 'certificate' &&
  /certificate is valid for|contain any IP SANs|not valid for any names/.test(error.message);

/** Only a fresh Node can show that the kubelet is silent. */
export function seemsPoweredOff({ node, withoutCredentials, member, object, isObjectStale }: DiagnosedNode): boolean {
  if (!object || isObjectStale) return false;
  const isEtcdHealthy = member?.health === 'healthy';
  return listSignsOfLife({ node, withoutCredentials, isEtcdHealthy, objects: [object] }).length === 0;
}
