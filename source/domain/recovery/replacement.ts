import type { ActionRequest } from '../actions/types.ts';
import { hostOf } from '../address.ts';
import type { MemberView } from '../etcd-members.ts';
import { type KubernetesMachine, kubernetesNameOf } from '../kubernetes-nodes.ts';
import { type NodeRecord, nodeName } from '../node.ts';

/** What is left of a machine that is to be replaced. */
export interface Remains {
  readonly node: NodeRecord;
  /** Its member, also if that was removed; null for a worker. */
  readonly member: MemberView | null;
  /** The ids of the members that etcd lists. */
  readonly listed: readonly string[];
  /** The Node objects; null if Kubernetes does not report them. */
  readonly objects: readonly KubernetesMachine[] | null;
}

type Removal = Extract<ActionRequest, { readonly kind: 'remove member' | 'delete node' }>;

export type ReplacementStep =
  /** It has come back, or its successor has its address. */
  | { readonly kind: 'responds'; readonly words: string }
  /** `needsSnapshot`: before etcd changes. */
  | { readonly kind: 'clean up'; readonly request: Removal; readonly needsSnapshot: boolean }
  /** Whether it still has a Node object. */
  | { readonly kind: 'unknown' }
  /** Nothing is left of it: the new machine can join. */
  | { readonly kind: 'join' };

function wordsFor(name: string, member: MemberView | null): string {
  if (member?.standing === 'healthy' && member.role === 'learner') {
    return `${name} has joined etcd, and does not vote yet: this can take some minutes`;
  }
  return member?.standing === 'healthy'
    ? `${name} responds, and is a healthy member of etcd`
    : `${name} responds: shut it down or reset it first, or it joins again`;
}

/**
 * Its Node object. Discovery may know the machine by its full domain name only. Of its addresses, the first alone is certainly not that of
 * another machine.
 */
function objectOf(node: NodeRecord, objects: readonly KubernetesMachine[]): KubernetesMachine | undefined {
  const own = kubernetesNameOf(node) ?? nodeName(node);
  const host = hostOf(node.address);
  return (
    objects.find(({ name }) => name === own) ?? objects.find(({ addresses }) => addresses.includes(host))
  );
}

/**
 * What comes next, decided by what the cluster reports now. So it also continues after the program was killed. A member that is gone
 * counts against quorum until it is removed; the Node object keeps volumes attached.
 */
export function nextReplacement({ node, member, listed, objects }: Remains): ReplacementStep {
  if (node.contact.state === 'answering')
    return { kind: 'responds', words: wordsFor(nodeName(node), member) };
  if (member?.id && listed.includes(member.id)) {
    return { kind: 'clean up', request: { kind: 'remove member', memberId: member.id }, needsSnapshot: true };
  }
  if (objects === null) return { kind: 'unknown' };
  const own = objectOf(node, objects);
  return own
    ? { kind: 'clean up', request: { kind: 'delete node', name: own.name }, needsSnapshot: false }
    : { kind: 'join' };
}
