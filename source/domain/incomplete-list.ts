import { hostOf } from './address.ts';
import { isMachineOf, type KubernetesMachine, type Member } from './kubernetes-nodes.ts';
import { type Loaded, lastValue } from './loaded.ts';
import { identityOf } from './machine.ts';
import { type NodeRecord, nodeName, roleOfNode } from './node.ts';

/** Tells whether a node is one of these members: large clusters ask it of each node, again and again. */
function listOf(members: readonly Member[]): (node: NodeRecord) => boolean {
  const identities = new Set<string | null>(members.map(({ nodeId }) => nodeId));
  const hosts = new Set(members.flatMap(({ addresses }) => addresses.map(hostOf)));
  return (node) => identities.has(identityOf(node)) || hosts.has(hostOf(node.address));
}

/** If Kubernetes was read, its list decides, because it includes every worker. */
function missingIn(nodes: readonly NodeRecord[], machines: readonly KubernetesMachine[]): string | null {
  const missing = machines.find((machine) => !nodes.some((node) => isMachineOf(node, machine)));
  if (!missing) return null;
  return `Kubernetes also lists ${missing.name}${missing.ready ? '' : ', which is not ready'}`;
}

/**
 * Why nodes may be missing: Talos discovery may be partial, and Kubernetes may be unreadable. null if nothing
 * suggests it or the user chose the nodes.
 */
export function whyIncomplete(
  nodes: readonly NodeRecord[],
  list: Loaded<readonly Member[]>,
  kubernetes: Loaded<readonly KubernetesMachine[]>,
): string | null {
  const members = lastValue(list);
  const machines = lastValue(kubernetes);
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  if (isChosen) return null;
  if (machines !== null) return missingIn(nodes, machines);
  // With discovery on, a node lists at least itself. So an empty list is the user's choice, and no sign of trouble.
  if (members === null || members.length === 0) return null;
  const isListed = listOf(members);
  const unlisted = nodes.find(
    (node) => node.contact.state === 'answering' && identityOf(node) !== null && !isListed(node),
  );
  return unlisted ? `Talos discovery does not list ${nodeName(unlisted)}` : null;
}

/**
 * Why workers may be missing without any sign of it: discovery is off or lists only control planes, and Kubernetes
 * is unreadable. This can be normal, so it does not interrupt any screen. null if no
 * node responds, because then there are bigger problems.
 */
export function whyUncertain(
  nodes: readonly NodeRecord[],
  list: Loaded<readonly Member[]>,
  kubernetes: Loaded<unknown>,
): string | null {
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  const hasWorkers = nodes.some((node) => roleOfNode(node) === 'worker');
  const isHeard = nodes.some(({ contact }) => contact.state === 'answering');
  if (!isChosen && lastValue(list)?.length === 0 && lastValue(kubernetes) === null)
    return 'Talos discovery lists no members';
  if (isChosen || hasWorkers || !isHeard || kubernetes.status !== 'failed') return null;
  return lastValue(list) === null
    ? 'neither the Talos members nor the Kubernetes nodes can be read'
    : 'Talos discovery lists no workers, and the Kubernetes nodes cannot be read';
}
