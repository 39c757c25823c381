import { type FactName, factNames, getNodeRole, type NodeRecord } from '../domain/cluster/nodes/node.ts';
import { hasNameOrAddress } from '../domain/cluster/nodes/node-facts.ts';

/** What the reader reads of a node that has just responded, and what a command then waits for. */
export interface Needs {
  /** A node's role, name and ID are always read, and so are the members of discovery. */
  readonly facts: readonly FactName[];
  readonly lists: readonly ('clusterName' | 'etcdMembers' | 'kubernetesNodes')[];
  /** Whether the workers are read. A silent one is awaited only with `all`. */
  readonly workers: 'all' | 'responding' | 'none';
  /** With `responding`, a silent control plane is awaited only while no other responds. The default is `all`. */
  readonly controlPlanes?: 'all' | 'responding';
  /** These nodes are always read and awaited. */
  readonly named?: readonly string[];
  /** Takes roles, names and IDs from discovery. That is too old to base a change on. */
  readonly trustsDiscovery: boolean;
}

export const everything: Needs = {
  facts: factNames,
  lists: ['clusterName', 'etcdMembers', 'kubernetesNodes'],
  workers: 'all',
  trustsDiscovery: false,
};

/** For a table of all nodes. Kubernetes still lists a machine that discovery has forgotten. */
export const needFacts = (...facts: readonly FactName[]): Needs => ({
  facts,
  lists: ['kubernetesNodes'],
  workers: 'all',
  trustsDiscovery: true,
});

export const needControlPlanes: Needs = { facts: [], lists: [], workers: 'none', trustsDiscovery: true };

export const needEtcd: Needs = {
  facts: ['machineStatus', 'services', 'version', 'etcdStatus', 'etcdMemberId'],
  lists: ['clusterName', 'etcdMembers'],
  workers: 'none',
  trustsDiscovery: true,
};

const alwaysNeeded: readonly FactName[] = ['machineType', 'hostname', 'identity'];

export const isFactNeeded = ({ facts }: Needs, fact: FactName): boolean =>
  alwaysNeeded.includes(fact) || facts.includes(fact);

const isNamed = ({ named = [] }: Needs, node: NodeRecord): boolean =>
  named.some((name) => hasNameOrAddress(node, name));

export const isNodeNeeded = (needs: Needs, node: NodeRecord): boolean =>
  needs.workers !== 'none' || getNodeRole(node) !== 'worker' || isNamed(needs, node);

export const isRespondingControlPlane = (node: NodeRecord): boolean =>
  node.contact.state === 'answering' && getNodeRole(node) === 'controlplane';

/** @param hasControlPlane - whether any control plane responds */
export function isNodeAwaited(needs: Needs, node: NodeRecord, hasControlPlane = false): boolean {
  const role = getNodeRole(node);
  if (role === null || isNamed(needs, node)) return true;
  const isSilent = node.contact.state === 'waiting' || node.contact.state === 'failing';
  if (role === 'controlplane') return !(isSilent && hasControlPlane && needs.controlPlanes === 'responding');
  return needs.workers === 'all' || (needs.workers === 'responding' && !isSilent);
}
