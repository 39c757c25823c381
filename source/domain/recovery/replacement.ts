import {
  findMachineNodeObjects,
  getMachineIds,
  mayStillBeRunningMessage,
  stillCheckingMessage,
} from '../actions/dead-machine.ts';
import type { ActionRequest } from '../actions/types.ts';
import { type Advise, lookWithTalosTui } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { formatDuration } from '../base/duration.ts';
import type { Loaded } from '../base/loaded.ts';
import type { EtcdMemberView } from '../cluster/etcd/etcd-members.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { getNodeRole, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { hasContactTimedOut } from '../cluster/nodes/node-facts.ts';
import { compareVersions } from '../talos/versions.ts';
import { explainUntestedTalos, hasUntestedTalos } from './untested-talos.ts';

export type RemovalRequest = Extract<ActionRequest, { readonly kind: 'remove member' | 'delete node' }>;

/** What the cluster reports about a machine that is to be replaced. */
export interface ReplacementObservation {
  readonly node: NodeRecord;
  readonly nodes: readonly NodeRecord[];
  /** The machine's etcd member, even if it has been removed. It is null for a worker. */
  readonly member: EtcdMemberView | null;
  readonly members: readonly EtcdMemberView[];
  /** The ids of the current etcd members, or null if the list cannot be read now. */
  readonly listed: readonly string[] | null;
  /** All Kubernetes Node objects. A stale list counts as unknown. */
  readonly objects: Loaded<readonly KubernetesMachine[]>;
  /** How long a machine of this cluster may take to respond. */
  readonly patienceMs?: number | undefined;
  /** Lists what blocks a removal, e.g. a lack of quorum or a missing role. */
  readonly findBlockers: (request: RemovalRequest) => readonly string[];
}

/** This covers the current session only. It is not stored, as the cluster itself shows what is left to do. */
export interface ReplacementHistory {
  /** When the wait for Kubernetes started, in ms since the epoch, or null if it has not. */
  readonly waitsSince: number | null;
  /** If Kubernetes cannot be read, the user must confirm that the machine is dead. */
  readonly isDeathConfirmed: boolean;
  readonly hasSnapshot: boolean;
  readonly acceptsUntestedTalos: boolean;
  /** The cluster may still list these removed items for a moment. */
  readonly removed: readonly RemovalRequest[];
}

export const emptyReplacementHistory: ReplacementHistory = {
  waitsSince: null,
  isDeathConfirmed: false,
  hasSnapshot: false,
  acceptsUntestedTalos: false,
  removed: [],
};

export type ReplacementStep =
  | {
      readonly kind: 'blocked';
      readonly cause: 'responds' | 'ready' | 'etcd unknown' | 'kubernetes unknown' | 'refused' | 'untested';
      readonly message: string;
    }
  /** `wait` waits for Kubernetes to notice that the machine is dead, and `ask` asks the user. `request` comes next. */
  | { readonly kind: 'wait' | 'ask'; readonly message: string; readonly request: RemovalRequest }
  /** `snapshot` saves etcd before `request` changes it. `remove` cannot be undone. */
  | { readonly kind: 'snapshot' | 'remove'; readonly request: RemovalRequest }
  /** Nothing is left of the machine. Its successor can join, but only once the `awaited` members are back or removed. */
  | { readonly kind: 'join'; readonly awaited: readonly string[] };

/** Kubernetes needs up to 50 s to notice a dead node (node-monitor-grace-period), or more if it led the controllers. */
const notReadyTimeoutMs = 120_000;

type BlockedStep = Extract<ReplacementStep, { readonly kind: 'blocked' }>;

const createBlockedStep = (cause: BlockedStep['cause'], message: string): BlockedStep => ({
  kind: 'blocked',
  cause,
  message,
});

function describeRespondingNode(name: string, member: EtcdMemberView | null): string {
  if (member?.health === 'healthy' && member.role === 'learner') {
    return `${name} has joined etcd, and does not vote yet: this can take a few minutes`;
  }
  return member?.health === 'healthy'
    ? `${name} responds, and is a healthy member of etcd`
    : `${name} responds: shut it down or reset it first, or it joins again`;
}

const findOwnNodeObjects = ({ node, nodes, member, objects }: ReplacementObservation): readonly KubernetesMachine[] =>
  objects.status === 'ok' ? findMachineNodeObjects(getMachineIds(node, member), objects.value, nodes) : [];

const getRemovalKey = (request: RemovalRequest): string =>
  request.kind === 'remove member' ? `member ${request.memberId}` : `node ${request.name}`;

/** The dead member is removed first, as it counts against quorum. Its Node objects follow, as they hold volumes. */
export function listPendingRemovals(
  observation: ReplacementObservation,
  { removed }: ReplacementHistory,
): readonly RemovalRequest[] {
  const id = observation.member?.id ?? null;
  const all: readonly RemovalRequest[] = [
    ...(id !== null && observation.listed?.includes(id) ? [{ kind: 'remove member', memberId: id } as const] : []),
    ...findOwnNodeObjects(observation).map(({ name }) => ({ kind: 'delete node', name }) as const),
  ];
  return all.filter((request) => !removed.map(getRemovalKey).includes(getRemovalKey(request)));
}

/** An older etcd adds a member only while it is connected to every voter (etcdserver, mayAddMember). */
const firstEtcdToAddWithQuorum = '3.6.11';

/** Talos reports etcd's version since 1.11, and no earlier Talos has an etcd that is new enough. */
function listAwaitedMembers({ node, member, members }: ReplacementObservation): readonly string[] {
  if (getNodeRole(node) === 'worker') return [];
  const voters = members.filter(({ id, role }) => id !== member?.id && (role === 'leader' || role === 'member'));
  const healthy = voters.filter(({ health }) => health === 'healthy');
  const needsAll = healthy.some(
    ({ status }) => compareVersions(status?.protocolVersion ?? '0.0.0', firstEtcdToAddWithQuorum) < 0,
  );
  return needsAll ? voters.filter(({ health }) => health === 'unhealthy').map(({ name }) => name) : [];
}

export const describeAwaitedMembers = (names: readonly string[]): string =>
  `This etcd accepts a new member only while all its members run. First bring back or replace ${formatNameList(names)}.`;

function getKubernetesReadError({ objects }: ReplacementObservation): string | null {
  if (objects.status === 'ok') return null;
  return 'error' in objects ? objects.error.message : 'no response yet';
}

/** Finds blockers that do not depend on Kubernetes. All removals are checked before the first one is made. */
function findReplacementBlocker(
  observation: ReplacementObservation,
  history: ReplacementHistory,
  now: number,
  advise: Advise,
): BlockedStep | null {
  const { node, nodes, member, listed, findBlockers } = observation;
  const name = nodeName(node);
  if (node.contact.state === 'answering') return createBlockedStep('responds', describeRespondingNode(name, member));
  if (!hasContactTimedOut(node, now, observation.patienceMs))
    return createBlockedStep('refused', stillCheckingMessage(name));
  const isOutOfEtcd = getNodeRole(node) === 'worker' || history.removed.some(({ kind }) => kind === 'remove member');
  if (listed === null && !isOutOfEtcd) {
    return createBlockedStep(
      'etcd unknown',
      `the etcd member list cannot be read, so ${name} may still be a member; if etcd has lost quorum, run: ${advise(lookWithTalosTui('doctor'))}`,
    );
  }
  const removals = listPendingRemovals(observation, history);
  const reasons = new Set(removals.flatMap((request) => findBlockers(request)));
  if (reasons.size > 0) return createBlockedStep('refused', [...reasons].join('; '));
  const isUntested = removals.length > 0 && !history.acceptsUntestedTalos && nodes.some(hasUntestedTalos);
  return isUntested ? createBlockedStep('untested', explainUntestedTalos(nodes, 'shell')) : null;
}

/**
 * The step depends on what the cluster reports now, so a replacement can continue after the program was killed. `now`
 * is in ms since the epoch.
 */
export function nextReplacementStep(
  observation: ReplacementObservation,
  history: ReplacementHistory,
  now: number,
  advise: Advise,
): ReplacementStep {
  const blocker = findReplacementBlocker(observation, history, now, advise);
  if (blocker) return blocker;
  const name = nodeName(observation.node);
  const readError = getKubernetesReadError(observation);
  const [request] = listPendingRemovals(observation, history);
  if (!request) {
    if (readError === null) return { kind: 'join', awaited: listAwaitedMembers(observation) };
    const message = `Kubernetes cannot be read (${readError}), so the Node object of ${name} may be left; try again later`;
    return createBlockedStep('kubernetes unknown', message);
  }
  const isReady = findOwnNodeObjects(observation).some(({ ready }) => ready);
  const { waitsSince } = history;
  // Once the node has been observed as Ready, a failed read does not cut the wait short.
  const isInDoubt = isReady || (readError !== null && waitsSince !== null);
  if (isInDoubt && now - (waitsSince ?? now) < notReadyTimeoutMs) {
    const message = `${name} is still Ready in Kubernetes; waiting up to ${formatDuration(notReadyTimeoutMs)} for that to change`;
    return { kind: 'wait', message, request };
  }
  if (isReady) {
    return createBlockedStep(
      'ready',
      `${name} is still Ready in Kubernetes, so it is probably running and only its Talos API does not respond; check its console and firewall, or switch it off first`,
    );
  }
  if (readError !== null && !history.isDeathConfirmed) {
    return { kind: 'ask', message: mayStillBeRunningMessage(name, readError), request };
  }
  return { kind: request.kind === 'remove member' && !history.hasSnapshot ? 'snapshot' : 'remove', request };
}

/** Call this after the step has succeeded. `now` is when the step started, in ms since the epoch. */
export function recordStep(history: ReplacementHistory, step: ReplacementStep, now: number): ReplacementHistory {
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
