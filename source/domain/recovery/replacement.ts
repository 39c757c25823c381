import {
  deathUnconfirmed,
  findMachineNodeObjects,
  getMachineIdentifiers,
  stillChecking,
} from '../actions/dead-machine.ts';
import type { ActionRequest } from '../actions/types.ts';
import { talosTuiLine } from '../command-line.ts';
import { durationText } from '../duration.ts';
import type { MemberView } from '../etcd-members.ts';
import type { KubernetesMachine } from '../kubernetes-nodes.ts';
import type { Loaded } from '../loaded.ts';
import { type NodeRecord, nodeName, roleOfNode } from '../node.ts';
import { isGivenUp } from '../node-facts.ts';

export type Removal = Extract<ActionRequest, { readonly kind: 'remove member' | 'delete node' }>;

/** This is what the cluster reports about a machine that is to be replaced. */
export interface Remains {
  readonly node: NodeRecord;
  /** These are all known machines. */
  readonly nodes: readonly NodeRecord[];
  /** This is the machine's etcd member, even if it has been removed. It is null for a worker. */
  readonly member: MemberView | null;
  /** These are the ids of the current etcd members, or null if the list cannot be read now. */
  readonly listed: readonly string[] | null;
  /** These are all Kubernetes Node objects. A stale list counts as unknown. */
  readonly objects: Loaded<readonly KubernetesMachine[]>;
  /** Lists what blocks a removal, e.g. a lack of quorum or a missing role. */
  readonly findBlockers: (request: Removal) => readonly string[];
}

/** This covers the current session only. It is not stored, as the cluster itself shows what is left to do. */
export interface ReplacementHistory {
  /** This is when the wait for Kubernetes started, in ms since the epoch, or null if it has not. */
  readonly waitsSince: number | null;
  /** If Kubernetes cannot be read, the user must confirm that the machine is dead. */
  readonly isDeathConfirmed: boolean;
  readonly hasSnapshot: boolean;
  /** The cluster may still list these removed items for a moment. */
  readonly removed: readonly Removal[];
}

export const nothingReplaced: ReplacementHistory = {
  waitsSince: null,
  isDeathConfirmed: false,
  hasSnapshot: false,
  removed: [],
};

export type ReplacementStep =
  | {
      readonly kind: 'blocked';
      readonly cause: 'responds' | 'ready' | 'etcd unknown' | 'kubernetes unknown' | 'refused';
      readonly message: string;
    }
  /** `wait` waits for Kubernetes to notice that the machine is dead, and `ask` asks the user. `request` comes next. */
  | { readonly kind: 'wait' | 'ask'; readonly message: string; readonly request: Removal }
  /** `snapshot` saves etcd before `request` changes it. `remove` cannot be undone. */
  | { readonly kind: 'snapshot' | 'remove'; readonly request: Removal }
  /** Nothing is left of the machine, so its successor can join. */
  | { readonly kind: 'join' };

/** Kubernetes takes up to 50 s (node-monitor-grace-period), and longer if the dead machine led its controllers. */
const deathNoticeMs = 120_000;

type Blocked = Extract<ReplacementStep, { readonly kind: 'blocked' }>;

const blocked = (cause: Blocked['cause'], message: string): Blocked => ({ kind: 'blocked', cause, message });

function respondsMessage(name: string, member: MemberView | null): string {
  if (member?.standing === 'healthy' && member.role === 'learner') {
    return `${name} has joined etcd, and does not vote yet: this can take a few minutes`;
  }
  return member?.standing === 'healthy'
    ? `${name} responds, and is a healthy member of etcd`
    : `${name} responds: shut it down or reset it first, or it joins again`;
}

const ownObjects = ({ node, nodes, member, objects }: Remains): readonly KubernetesMachine[] =>
  objects.status === 'ok' ? findMachineNodeObjects(getMachineIdentifiers(node, member), objects.value, nodes) : [];

const getRemovalKey = (request: Removal): string =>
  request.kind === 'remove member' ? `member ${request.memberId}` : `node ${request.name}`;

/** The dead member goes first, as it counts against quorum. Then go the Node objects, which keep volumes attached. */
export function listPendingRemovals(remains: Remains, { removed }: ReplacementHistory): readonly Removal[] {
  const id = remains.member?.id ?? null;
  const all: readonly Removal[] = [
    ...(id !== null && remains.listed?.includes(id) ? [{ kind: 'remove member', memberId: id } as const] : []),
    ...ownObjects(remains).map(({ name }) => ({ kind: 'delete node', name }) as const),
  ];
  return all.filter((request) => !removed.map(getRemovalKey).includes(getRemovalKey(request)));
}

function getKubernetesReadError({ objects }: Remains): string | null {
  if (objects.status === 'ok') return null;
  return 'error' in objects ? objects.error.message : 'no response yet';
}

/** Finds blockers that do not depend on Kubernetes. All removals are checked before the first one is made. */
function findReplacementBlocker(remains: Remains, history: ReplacementHistory, now: number): Blocked | null {
  const { node, member, listed, findBlockers } = remains;
  const name = nodeName(node);
  if (node.contact.state === 'answering') return blocked('responds', respondsMessage(name, member));
  if (!isGivenUp(node, now)) return blocked('refused', stillChecking(name));
  const isOutOfEtcd = roleOfNode(node) === 'worker' || history.removed.some(({ kind }) => kind === 'remove member');
  if (listed === null && !isOutOfEtcd) {
    return blocked(
      'etcd unknown',
      `the etcd member list cannot be read, so ${name} may still be a member; if etcd has lost quorum, run: ${talosTuiLine('doctor')}`,
    );
  }
  const reasons = new Set(listPendingRemovals(remains, history).flatMap((request) => findBlockers(request)));
  return reasons.size === 0 ? null : blocked('refused', [...reasons].join('; '));
}

/**
 * The step depends on what the cluster reports now, so a replacement can continue after the program was killed. `now`
 * is in ms since the epoch.
 */
export function nextReplacement(remains: Remains, history: ReplacementHistory, now: number): ReplacementStep {
  const blocker = findReplacementBlocker(remains, history, now);
  if (blocker) return blocker;
  const name = nodeName(remains.node);
  const unread = getKubernetesReadError(remains);
  const [request] = listPendingRemovals(remains, history);
  if (!request) {
    if (unread === null) return { kind: 'join' };
    const message = `Kubernetes cannot be read (${unread}), so the Node object of ${name} may be left; try again later`;
    return blocked('kubernetes unknown', message);
  }
  const isReady = ownObjects(remains).some(({ ready }) => ready);
  const { waitsSince } = history;
  // Once the node has been observed as Ready, a failed read does not cut the wait short.
  const isInDoubt = isReady || (unread !== null && waitsSince !== null);
  if (isInDoubt && now - (waitsSince ?? now) < deathNoticeMs) {
    const message = `${name} is still Ready in Kubernetes; waiting up to ${durationText(deathNoticeMs)} for that to change`;
    return { kind: 'wait', message, request };
  }
  if (isReady) {
    return blocked(
      'ready',
      `${name} is still Ready in Kubernetes, so it is probably running and only its Talos API does not respond; check its console and firewall, or switch it off first`,
    );
  }
  if (unread !== null && !history.isDeathConfirmed) {
    return { kind: 'ask', message: deathUnconfirmed(name, unread), request };
  }
  return { kind: request.kind === 'remove member' && !history.hasSnapshot ? 'snapshot' : 'remove', request };
}

/** Call this after the step has succeeded. `now` is when the step started, in ms since the epoch. */
export function afterReplacementStep(
  history: ReplacementHistory,
  step: ReplacementStep,
  now: number,
): ReplacementHistory {
  switch (step.kind) {
    case 'wait':
      return { ...history, waitsSince: history.waitsSince ?? now };
    case 'ask':
      return { ...history, isDeathConfirmed: true };
    case 'snapshot':
      return { ...history, hasSnapshot: true };
    case 'remove':
      return { ...history, removed: [...history.removed, step.request] };
    default:
      return history;
  }
}
