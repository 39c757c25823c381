import { toCanonicalHost } from '../../base/address.ts';
import { getLastValue, type Loaded } from '../../base/loaded.ts';
import { getNodeIdentity } from '../nodes/machine.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../nodes/node.ts';
import {
  type DiscoveryMember,
  getKubernetesName,
  isSameKubernetesNode,
  type KubernetesMachine,
} from './kubernetes-nodes.ts';

/** The sets are built once, because large clusters run this test for every node, many times. */
function createMemberMatcher(members: readonly DiscoveryMember[]): (node: NodeRecord) => boolean {
  const identities = new Set<string | null>(members.map(({ nodeId }) => nodeId));
  const hosts = new Set(members.flatMap(({ addresses }) => addresses.map(toCanonicalHost)));
  return (node) => identities.has(getNodeIdentity(node)) || hosts.has(toCanonicalHost(node.address));
}

/** If Kubernetes was read, its list is authoritative, because it includes every worker. */
function describeMissingMachine(nodes: readonly NodeRecord[], machines: readonly KubernetesMachine[]): string | null {
  // Nearly all machines are found by name, which spares comparing each with every node.
  const names = new Set(nodes.map(getKubernetesName));
  const missing = machines.find(
    (machine) => !names.has(machine.name) && !nodes.some((node) => isSameKubernetesNode(node, machine)),
  );
  if (!missing) return null;
  return `Kubernetes also lists ${missing.name}${missing.ready ? '' : ', which is not ready'}`;
}

/**
 * Explains why nodes may be missing, as Talos discovery may be partial and Kubernetes unreadable. Returns null if
 * nothing suggests that, or if the user chose the nodes.
 */
export function explainIncompleteList(
  nodes: readonly NodeRecord[],
  list: Loaded<readonly DiscoveryMember[]>,
  kubernetes: Loaded<readonly KubernetesMachine[]>,
): string | null {
  const members = getLastValue(list);
  const machines = getLastValue(kubernetes);
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  if (isChosen) return null;
  if (machines !== null) return describeMissingMachine(nodes, machines);
  // With discovery on, a node lists at least itself, so an empty list means that the user turned it off.
  if (members === null || members.length === 0) return null;
  const isListed = createMemberMatcher(members);
  const unlisted = nodes.find(
    (node) => node.contact.state === 'answering' && getNodeIdentity(node) !== null && !isListed(node),
  );
  return unlisted ? `Talos discovery does not list ${nodeName(unlisted)}` : null;
}

/**
 * Explains why workers could be missing from the list: discovery is off or lists only control planes, and Kubernetes is
 * unreadable. This can be normal, so it is no alert. A lack of workers is ignored if no node responds.
 */
export function explainUncertainList(
  nodes: readonly NodeRecord[],
  list: Loaded<readonly DiscoveryMember[]>,
  kubernetes: Loaded<unknown>,
): string | null {
  const isChosen = nodes.every(({ sources }) => sources.includes('configuration'));
  const hasWorkers = nodes.some((node) => getNodeRole(node) === 'worker');
  const hasResponse = nodes.some(({ contact }) => contact.state === 'answering');
  if (!isChosen && getLastValue(list)?.length === 0 && getLastValue(kubernetes) === null)
    return 'Talos discovery lists no members';
  if (isChosen || hasWorkers || !hasResponse || kubernetes.status !== 'failed') return null;
  return getLastValue(list) === null
    ? 'neither the Talos members nor the Kubernetes nodes can be read'
    : 'Talos discovery lists no workers, and the Kubernetes nodes cannot be read';
}
