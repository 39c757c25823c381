import { toCanonicalHost } from '../base/address.ts';
import type { EtcdMemberView } from '../cluster/etcd/etcd-members.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { failureThreshold, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';

/*
 * An unresponsive Talos API does not prove that a machine is dead, as a firewall or a hung apid looks the same. The
 * Node object is independent evidence, because the kubelet reports over another connection.
 */

/** The names and addresses that identify an unresponsive machine. */
interface MachineIdentifiers {
  readonly names: readonly string[];
  readonly hosts: readonly string[];
}

/** Only the node's listed address is used, because its other discovered addresses may belong to another machine. */
export const getMachineIds = (node: NodeRecord | null, member: EtcdMemberView | null): MachineIdentifiers => ({
  names: [...(node ? [getKubernetesName(node) ?? nodeName(node)] : []), ...(member ? [member.name] : [])],
  hosts: [...(node ? [node.address] : []), ...(member?.peerHosts ?? [])],
});

interface NodeObjectIdentity {
  readonly name: string;
  readonly addresses?: readonly string[];
}

/**
 * Finds the machine's Node objects, with name matches first. Addresses match too, because Kubernetes may use another
 * name, e.g. without the domain. Objects of responding machines are excluded, because a replacement may already use the
 * name.
 * @param nodes - all known machines
 */
export function findMachineNodeObjects<T extends NodeObjectIdentity>(
  { names, hosts }: MachineIdentifiers,
  objects: readonly T[],
  nodes: readonly NodeRecord[],
): readonly T[] {
  const taken = nodes.filter(({ contact }) => contact.state === 'answering').map(getKubernetesName);
  const free = objects.filter(({ name }) => !taken.includes(name));
  const byName = free.filter(({ name }) => names.some((one) => one.toLowerCase() === name));
  const byAddress = free.filter(({ addresses = [] }) => hosts.some((one) => addresses.includes(toCanonicalHost(one))));
  return [...new Set([...byName, ...byAddress])];
}

export const stillReadyMessage = (name: string): string =>
  `${name} is still Ready in Kubernetes, so it may be running; if it has just failed, try again in a minute`;

/** Only a machine that runs can refuse a connection, whatever has become of its Talos API and its kubelet. */
export function findSilentMachineBlockers(name: string, { address, contact }: NodeRecord): readonly string[] {
  if (contact.error?.kind === 'refused')
    return [`${name} refuses connections, so a machine still runs at ${address}; wait for it, or power it off first`];
  return contact.failures < failureThreshold ? [stillCheckingMessage(name)] : [];
}

export const stillCheckingMessage = (name: string): string =>
  `still checking whether ${name} responds; try again in a moment`;

/** `reason` explains why Kubernetes cannot be read. */
export const mayStillBeRunningMessage = (name: string, reason: string): string =>
  `Kubernetes cannot be read (${reason}), so ${name} may still be running behind a silent Talos API; continue only if you know that it is dead`;
