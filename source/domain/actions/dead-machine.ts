import { toCanonicalHost } from '../base/address.ts';
import { isClientSideFailure } from '../base/failure.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import type { EtcdMemberView } from '../cluster/etcd/etcd-members.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { failureThreshold, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { listSignsOfLife, type MachineEvidence, type SignOfLife } from '../cluster/nodes/signs-of-life.ts';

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
  const byName = free.filter(({ name }) => names.some((candidate) => candidate.toLowerCase() === name));
  const byAddress = free.filter(({ addresses = [] }) =>
    hosts.some((host) => addresses.includes(toCanonicalHost(host))),
  );
  return [...new Set([...byName, ...byAddress])];
}

export const stillReadyMessage = (name: string): string =>
  `${name} is still Ready in Kubernetes, so it may be running; if it has just failed, try again in a minute`;

/** Both would harm a machine that runs: its pods get twins on their volumes, or it loses its place in the cluster. */
type DeadMachineChange = 'taint' | 'removal';

function describeSignOfLife(
  sign: SignOfLife,
  name: string,
  { node }: MachineEvidence,
  change: DeadMachineChange,
): string {
  switch (sign) {
    case 'responds':
      return change === 'taint'
        ? `${name} responds, so its pods may be running; drain it instead`
        : `${name} still responds; reset it or shut it down first`;
    case 'maintenance':
    case 'address':
      return node?.contact.error?.kind === 'refused'
        ? `${name} refuses connections, so a machine still runs at ${node.address}; wait for it, or power it off first`
        : `a machine still answers at ${node?.address}; power it off first`;
    case 'etcd':
      return `etcd still runs on ${name}; power it off first`;
    case 'ready':
      return stillReadyMessage(name);
    case 'not ready':
      return `the kubelet of ${name} still reports to Kubernetes; power the machine off, and try again in a minute`;
  }
}

/** A machine in maintenance mode has left the cluster. Only the probe tells its certificate from any other wrong one. */
function allowsRemoval(sign: SignOfLife, { node, withoutCredentials }: MachineEvidence): boolean {
  const awaitsProbe = withoutCredentials === undefined && node?.contact.error?.kind === 'certificate';
  return sign === 'maintenance' || (sign === 'address' && awaitsProbe);
}

function explainUnprovenSilence(name: string, { contact }: NodeRecord): readonly string[] {
  if (contact.failures < failureThreshold) return [stillCheckingMessage(name)];
  return contact.isCutOff || (contact.error !== null && isClientSideFailure(contact.error))
    ? [`this computer cannot reach the cluster, so ${name} may be running; restore the connection first`]
    : [];
}

/** Blocks a change that is only for a dead machine. A plan asks with what it knows, and its check again with all. */
export function findRunningMachineBlockers(
  name: string,
  evidence: MachineEvidence,
  change: DeadMachineChange,
): readonly string[] {
  const sign = listSignsOfLife(evidence).find((found) => change === 'taint' || !allowsRemoval(found, evidence));
  const doubts = evidence.node ? explainUnprovenSilence(name, evidence.node) : [];
  // Until the silence is certain, the health of its member is only that of the last poll.
  if (!sign || (sign === 'etcd' && doubts.length > 0)) return doubts;
  return [describeSignOfLife(sign, name, evidence, change)];
}

export const hasHealthyMember = ({ members }: EtcdSummary, address: string | undefined): boolean =>
  members?.some((member) => member.address === address && member.healthy) ?? false;

export const stillCheckingMessage = (name: string): string =>
  `still checking whether ${name} responds; try again in a moment`;

/** `reason` explains why Kubernetes cannot be read. */
export const mayStillBeRunningMessage = (name: string, reason: string): string =>
  `Kubernetes cannot be read (${reason}), so ${name} may still be running behind a silent Talos API; continue only if you know that it is dead`;
