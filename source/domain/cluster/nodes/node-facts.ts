import { isSameHostName } from '../../base/address.ts';
import { getLastValue } from '../../base/loaded.ts';
import { compareVersions } from '../../talos/versions.ts';
import { type EtcdSummary, findEtcdMemberId } from '../etcd/etcd.ts';
import { failureThreshold, getHostname, getNodeRole, type NodeRecord } from './node.ts';
import type { VersionChange } from './version-change.ts';

/** Returns e.g. "v1.13.1", or null if the version is unknown. */
export function getTalosVersion(node: NodeRecord): string | null {
  return getLastValue(node.facts.version)?.talosVersion ?? null;
}

/** Returns e.g. "v1.34.1", or null if the version is unknown. */
export function getKubernetesVersion(node: NodeRecord): string | null {
  return getLastValue(node.facts.kubernetesVersion);
}

/** How long a quick cluster gets to respond, with default settings. */
export const usualPatienceMs = 5000;

/** Returns true for a node that a plan no longer waits for. */
export function hasContactTimedOut(
  { contact: { state, failures, since } }: NodeRecord,
  now: number,
  patienceMs = usualPatienceMs,
): boolean {
  if (state === 'answering') return false;
  return failures >= failureThreshold || (since !== null && now - since >= patienceMs);
}

/** Only the kubelet can stop evicted pods, so without it a drain would time out and nothing would reboot. */
export function isKubeletStopped({ facts }: NodeRecord): boolean {
  const kubelet = getLastValue(facts.services)?.find(({ id }) => id === 'kubelet');
  return kubelet !== undefined && kubelet.state !== 'Running';
}

export function isControlPlane(node: NodeRecord): boolean {
  return getNodeRole(node) === 'controlplane';
}

/** Returns the ID of the node's etcd member, or null if there is none or it is unknown. */
export function findNodeMemberId(node: NodeRecord, etcd: EtcdSummary): string | null {
  return findEtcdMemberId(node, null) ?? etcd.members?.find(({ address }) => address === node.address)?.id ?? null;
}

/** Whether the node responds and runs no member, while every listed member runs on another node. */
export function isOutsideEtcd(node: NodeRecord, etcd: EtcdSummary): boolean {
  const { etcdMemberId, etcdStatus } = node.facts;
  const isRead =
    node.contact.state === 'answering' && etcdMemberId.status !== 'loading' && etcdStatus.status !== 'loading';
  if (!isRead || etcd.list !== 'read' || etcd.members === null) return false;
  const ownId = findNodeMemberId(node, etcd);
  return etcd.members.every(({ id, address }) => address !== null && id !== ownId);
}

/** Returns the address of the etcd leader's node, or null if it is unknown. */
export function findLeaderAddress(nodes: readonly NodeRecord[], etcd: EtcdSummary): string | null {
  const { leaderId } = etcd;
  if (leaderId === null) return null;
  return nodes.find((node) => findNodeMemberId(node, etcd) === leaderId)?.address ?? null;
}

/** The address in use comes first. */
export function listNamesAndAddresses(node: NodeRecord): readonly string[] {
  const { address, announced } = node;
  return [address, getHostname(node) ?? address, ...announced.addresses];
}

/** A short host name also matches. */
export function hasNameOrAddress(node: NodeRecord, name: string): boolean {
  return listNamesAndAddresses(node).some((candidate) => isSameHostName(candidate, name));
}

/** The upgrade that gave the node the version that it runs, or null if none is known. */
export function getLastUpgrade(node: NodeRecord): VersionChange | null {
  const change = node.versionChange;
  if (change?.to !== getTalosVersion(node)) return null;
  return change.from === null || compareVersions(change.from, change.to) < 0 ? change : null;
}

/** Returns the control planes that etcd does not list, or none if its members are unknown. */
export function listNodesOutsideEtcd(nodes: readonly NodeRecord[], etcd: EtcdSummary): readonly NodeRecord[] {
  if (etcd.members === null || etcd.list !== 'read') return [];
  const ids = new Set<string | null>(etcd.members.map(({ id }) => id));
  return nodes.filter((node) => getNodeRole(node) === 'controlplane' && !ids.has(findNodeMemberId(node, etcd)));
}
