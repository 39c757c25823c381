import { type EtcdSummary, memberIdOf } from './etcd.ts';
import { lastValue } from './loaded.ts';
import { type NodeRecord, roleOfNode, triesUntilUnhealthy } from './node.ts';

/** E.g. "v1.13.1"; null if unknown. */
export function talosVersionOf(node: NodeRecord): string | null {
  return lastValue(node.facts.version)?.talosVersion ?? null;
}

/** E.g. "v1.34.1"; null if unknown. */
export function kubernetesVersionOf(node: NodeRecord): string | null {
  return lastValue(node.facts.kubernetesVersion);
}

/** A plan waits this long for a machine that hangs or is off, in ms. */
const patienceMs = 5000;

/** True for a node that a plan no longer waits for. */
export function isGivenUp({ contact: { state, failures, since } }: NodeRecord, now: number): boolean {
  if (state === 'answering') return false;
  return failures >= triesUntilUnhealthy || (since !== null && now - since >= patienceMs);
}

/** Evicted pods end only when the kubelet has stopped them, so a drain would time out and nothing would reboot. */
export function isKubeletStopped({ facts }: NodeRecord): boolean {
  const kubelet = lastValue(facts.services)?.find(({ id }) => id === 'kubelet');
  return kubelet !== undefined && kubelet.state !== 'Running';
}

export function isControlPlane(node: NodeRecord): boolean {
  return roleOfNode(node) === 'controlplane';
}

/** The etcd member on this node; null if there is none or it is unknown. */
export function memberOn(node: NodeRecord, etcd: EtcdSummary): string | null {
  return memberIdOf(node, null) ?? etcd.members?.find(({ address }) => address === node.address)?.id ?? null;
}

/** The address of the etcd leader's node; null if unknown. */
export function leaderAddressOf(nodes: readonly NodeRecord[], etcd: EtcdSummary): string | null {
  const { leaderId } = etcd;
  if (leaderId === null) return null;
  return nodes.find((node) => memberOn(node, etcd) === leaderId)?.address ?? null;
}
