import { toCanonicalHost } from '../../base/address.ts';
import { getLastValue } from '../../base/loaded.ts';
import type { Labels } from '../../kubernetes/label-selector.ts';
import type { EtcdMember } from '../etcd/etcd.ts';
import type { WorkNote } from '../history/work-note.ts';
import { getHostname, type NodeRecord, type NodeRole } from '../nodes/node.ts';

export interface KubernetesMachine {
  readonly name: string;
  readonly role: NodeRole;
  readonly ready: boolean;
  /** Ready is Unknown, because its kubelet has stopped reporting. */
  readonly isSilent?: true;
  /** The node's internal addresses. */
  readonly addresses: readonly string[];
  readonly labels?: Labels;
  /** The latest changes with talos-tui, and the boot ID that tells whether they are over. Both are unset without any. */
  readonly notes?: readonly WorkNote[];
  readonly bootId?: string;
  /** The machine ID, which lasts until a reinstallation, and the hardware's UUID. Unset if the kubelet reports neither. */
  readonly machineIds?: readonly string[];
  /** The time of the last change to Ready in epoch milliseconds. It is null or unset if not reported. */
  readonly changedAt?: number | null;
  /** The keys of the taints that keep pods off it. This is unset if there are none. */
  readonly taints?: readonly string[];
  /** It has the taint with which a drain makes pods prefer other nodes. */
  readonly hasDrainTaint?: true;
  /** A virtual kubelet stands behind it, and no machine. */
  readonly isVirtual?: true;
  /** The devices that it offers to pods, e.g. "nvidia.com/gpu". This is unset if there are none. */
  readonly devices?: readonly string[];
  /** The active conditions such as DiskPressure. This is unset if there are none. */
  readonly problems?: readonly {
    readonly type: string;
    readonly message: string;
    readonly since: number | null;
  }[];
}

/** A new Node has such a taint until an agent has set it up. */
export const startupTaintPattern = /\/(?:uninitialized|unregistered|agent-not-ready)$/;

/** Whether it is Ready, and has no taint that should go away. A cordon and each condition come with one. */
export const isInService = ({ ready, taints = [] }: KubernetesMachine): boolean =>
  ready && !taints.some((taint) => taint.startsWith('node.kubernetes.io/') || startupTaintPattern.test(taint));

export function getKubernetesName(node: NodeRecord): string | null {
  return getLastValue(node.facts.kubernetes)?.name ?? getHostname(node);
}

/**
 * Builds the merge patch that cordons or uncordons a Node. It also removes the annotations that mark a cordon by Talos
 * or talosctl 1.15, since a leftover one would make them lift the next cordon that somebody else sets.
 */
export const buildCordonPatch = (isCordoned: boolean): object => ({
  // In a merge patch, null removes a field.
  metadata: { annotations: { 'talos.dev/cordoned': null, 'talos.dev/client-cordoned': null } },
  spec: { unschedulable: isCordoned || null },
});

/** One row of `get members`: a machine known to Talos discovery. */
export interface DiscoveryMember {
  readonly nodeId: string;
  readonly hostname: string;
  readonly role: NodeRole | null;
  readonly addresses: readonly string[];
}

/** The cluster's own lists of machines. A list is null if it has not been read yet or may not be read. */
export interface MembershipLists {
  readonly members: readonly DiscoveryMember[] | null;
  readonly etcdMembers: readonly EtcdMember[] | null;
  readonly kubernetes?: readonly KubernetesMachine[] | null;
}

/**
 * Returns the Node objects of machines that are in neither discovery nor etcd. Discovery may be off or partial, and
 * forgets a machine that has been off for 30 minutes.
 */
export function listKubernetesOnlyNodes({
  kubernetes,
  members,
  etcdMembers,
}: MembershipLists): readonly KubernetesMachine[] {
  if (!kubernetes) return [];
  const listed = new Set([
    ...(members ?? []).flatMap(({ hostname, addresses }) => [hostname, ...addresses].map(toCanonicalHost)),
    ...(etcdMembers ?? []).flatMap(({ hostname, hosts }) => [hostname, ...hosts].map(toCanonicalHost)),
  ]);
  return kubernetes.filter(
    ({ name, addresses, isVirtual }) =>
      !isVirtual && ![name, ...addresses].some((host) => listed.has(toCanonicalHost(host))),
  );
}

export function isSameKubernetesNode(node: NodeRecord, { name, addresses }: KubernetesMachine): boolean {
  const own = [toCanonicalHost(node.address), ...node.announced.addresses];
  return getKubernetesName(node) === name || addresses.some((address) => own.includes(toCanonicalHost(address)));
}

type IdentifiedObject = Pick<KubernetesMachine, 'name' | 'machineIds'>;

/** DHCP may give the address of a machine that is off to another. The IDs in their Node objects tell them apart. */
export function isOtherMachine(node: NodeRecord, object: IdentifiedObject, all: readonly IdentifiedObject[]): boolean {
  const ownIds = all.find(({ name }) => name === getKubernetesName(node))?.machineIds;
  return ownIds !== undefined && object.machineIds?.every((id) => !ownIds.includes(id)) === true;
}
