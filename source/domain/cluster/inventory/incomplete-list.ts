import { toCanonicalHost } from '../../base/address.ts';
import { formatNameList } from '../../base/count-text.ts';
import type { Failure } from '../../base/failure.ts';
import { getLastValue, type Loaded } from '../../base/loaded.ts';
import { getNodeIdentity } from '../nodes/machine.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../nodes/node.ts';
import {
  type DiscoveryMember,
  getKubernetesName,
  isSameKubernetesNode,
  type KubernetesMachine,
} from './kubernetes-nodes.ts';
import type { NodeLabels } from './pools.ts';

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

/** Returns the Node objects of an earlier day that belong to none of these machines. */
export function listLostNodes<Seen extends NodeLabels>(
  lastSeen: readonly Seen[],
  nodes: readonly NodeRecord[],
): readonly Seen[] {
  const names = new Set(nodes.map(getKubernetesName));
  const hosts = new Set(
    nodes.flatMap(({ address, announced }) => [address, ...announced.addresses]).map(toCanonicalHost),
  );
  return lastSeen.filter(
    ({ name, addresses = [] }) => !names.has(name) && !addresses.some((address) => hosts.has(toCanonicalHost(address))),
  );
}

/** Returns null if no node is lost. */
export const describeLostNodes = (lost: readonly NodeLabels[]): string | null =>
  lost.length === 0
    ? null
    : `Kubernetes last listed ${formatNameList(lost.map(({ name }) => name))}, which Talos discovery lacks`;

/** A role and a Talos version lack things on purpose. */
export const isUnexpectedFailure = (failure: Failure | null): failure is Failure =>
  failure !== null && failure.kind !== 'permission' && failure.kind !== 'unimplemented';

interface ListReadings {
  readonly nodes: readonly NodeRecord[];
  /** Each is null if the list was read. */
  readonly membersFailure: Failure | null;
  readonly kubernetesFailure: Failure | null;
  readonly lastSeen: readonly NodeLabels[];
}

/**
 * Explains why a command about all nodes cannot know that it has them all. Discovery forgets a dead machine, so only
 * Kubernetes' list is complete. Whoever may not read that has to rely on discovery.
 */
export function explainUnreadList({ nodes, membersFailure, kubernetesFailure, lastSeen }: ListReadings): string | null {
  if (kubernetesFailure === null) return null;
  if (isUnexpectedFailure(kubernetesFailure)) {
    const lost = describeLostNodes(listLostNodes(lastSeen, nodes));
    const cause = `the Kubernetes nodes cannot be read: ${kubernetesFailure.message}`;
    return lost === null ? cause : `${lost}, and ${cause}`;
  }
  return isUnexpectedFailure(membersFailure) ? `the Talos members cannot be read: ${membersFailure.message}` : null;
}
