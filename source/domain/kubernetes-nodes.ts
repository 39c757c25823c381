import { hostOf } from './address.ts';
import type { EtcdMember } from './etcd.ts';
import { lastValue } from './loaded.ts';
import { hostnameOf, type NodeRecord, type Role } from './node.ts';

/** A machine as Kubernetes knows it. */
export interface KubernetesMachine {
  readonly name: string;
  readonly role: Role;
  readonly ready: boolean;
  /** Its internal addresses. */
  readonly addresses: readonly string[];
  /** Since when it is Ready, or is not, in ms since the epoch; null or missing if not reported. */
  readonly changedAt?: number | null;
  /** Conditions such as DiskPressure that hold now; missing if there are none. */
  readonly problems?: readonly {
    readonly type: string;
    readonly message: string;
    readonly since: number | null;
  }[];
}

/** The node's name in Kubernetes, if known. */
export function kubernetesNameOf(node: NodeRecord): string | null {
  return lastValue(node.facts.kubernetes)?.name ?? hostnameOf(node);
}

/**
 * What cordons or uncordons a Node object, as a merge patch. Talos and talosctl 1.15 mark their own cordons, to lift no others.
 * With such a mark left behind, they would lift the next one that somebody sets.
 */
export const cordonPatch = (isCordoned: boolean): object => ({
  // null takes a field away.
  metadata: { annotations: { 'talos.dev/cordoned': null, 'talos.dev/client-cordoned': null } },
  spec: { unschedulable: isCordoned || null },
});

/** One row of `get members`: a machine known to Talos discovery. */
export interface Member {
  readonly nodeId: string;
  readonly hostname: string;
  readonly role: Role | null;
  readonly addresses: readonly string[];
}

/** The cluster's own lists of machines; null if not read yet or not allowed. */
export interface Lists {
  readonly members: readonly Member[] | null;
  readonly etcdMembers: readonly EtcdMember[] | null;
  readonly kubernetes?: readonly KubernetesMachine[] | null;
}

/** Node objects of machines that are in neither discovery nor etcd. */
export function onlyInKubernetes({ kubernetes, members, etcdMembers }: Lists): readonly KubernetesMachine[] {
  if (!kubernetes) return [];
  const listed = new Set([
    ...(members ?? []).flatMap(({ hostname, addresses }) => [hostname, ...addresses].map(hostOf)),
    ...(etcdMembers ?? []).flatMap(({ hostname, hosts }) => [hostname, ...hosts].map(hostOf)),
  ]);
  return kubernetes.filter(({ name, addresses }) => ![name, ...addresses].some((one) => listed.has(hostOf(one))));
}

/**
 * True if discovery is off or lists only some machines. Otherwise a Node that only Kubernetes has belongs to a machine
 * that left: its object stays until somebody deletes it.
 */
export function isDiscoveryPartial(lists: Lists): boolean {
  return (lists.members ?? []).length === 0 || onlyInKubernetes(lists).some(({ ready }) => ready);
}

/** True if this row is the machine behind the Node object. */
export function isMachineOf(node: NodeRecord, { name, addresses }: KubernetesMachine): boolean {
  const own = [hostOf(node.address), ...node.announced.addresses];
  return kubernetesNameOf(node) === name || addresses.some((address) => own.includes(hostOf(address)));
}
