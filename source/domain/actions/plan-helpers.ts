import { lookWithTalosctl } from '../advice/steps.ts';
import { getLastValue } from '../base/loaded.ts';
import type { EtcdMemberCondition } from '../cluster/etcd/etcd.ts';
import { describeSpare, describeUnknownEtcd, noMemberListMessage } from '../cluster/etcd/etcd-text.ts';
import { computeQuorum } from '../cluster/etcd/quorum.ts';
import { type EtcdStatus, failureThreshold, getNodeRole, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findNodeMemberId } from '../cluster/nodes/node-facts.ts';
import { adviseMoreEndpoints, chooseEndpointForNode } from '../preflight/endpoint.ts';
import { getKubernetesNodeName } from '../preflight/kubernetes-state.ts';
import type { PlanInput, PlannedCommand } from '../preflight/plan.ts';
import { chooseTalosctl } from '../preflight/planned-commands.ts';
import { findPermissionBlocker, type GuardedCommand } from '../talos/roles.ts';
import type { ActionStep } from './types.ts';

export function createActionStep(step: Pick<ActionStep, 'key' | 'name' | 'word'> & Partial<ActionStep>): ActionStep {
  const empty = { address: null, about: null, command: null, machine: null, instead: null } as const;
  return { ...empty, does: [], blocked: [], warnings: [], ...step };
}

/**
 * Builds the exact command with the configured talosctl, going through another control plane if possible. Returns null
 * if no endpoint reaches the node.
 */
export function buildNodeCommand(
  input: PlanInput,
  node: NodeRecord,
  command: readonly string[],
): PlannedCommand | null {
  const { endpoint } = chooseEndpointForNode(node.address, input);
  if (endpoint === null) return null;
  const { path } = chooseTalosctl(null, input.survey.cluster.programs);
  return { program: path, command, endpoint, node: node.address };
}

/** Returns the reason that this session may not run the command, or an empty list if it may. */
export function findPermissionBlockers(input: PlanInput, what: GuardedCommand): readonly string[] {
  const reason = findPermissionBlocker(input, what);
  return reason === null ? [] : [reason];
}

/**
 * A machine in one of these stages is about to go down or is not in a cluster yet, so it gets no commands.
 * `booting` is deliberately not listed, because a stuck boot may need a command in order to finish.
 */
const unavailableStages = ['installing', 'maintenance', 'rebooting', 'shutting down', 'resetting', 'upgrading'];

/** Returns the reason that the node cannot take commands now, or an empty list if it can. */
export function findReachabilityBlockers(input: PlanInput, node: NodeRecord): readonly string[] {
  const name = nodeName(node);
  const { contact } = node;
  if (contact.state !== 'answering') {
    const errorSuffix = contact.error ? `: ${contact.error.message}` : '';
    const isLost = contact.failures >= failureThreshold;
    return [
      isLost
        ? `${name} is not responding${errorSuffix}; bring it back first`
        : `${name} has not responded yet; try again in a moment`,
    ];
  }
  const stage = getLastValue(node.facts.machineStatus)?.stage ?? null;
  if (stage !== null && unavailableStages.includes(stage)) return [`${name} is ${stage}; wait until it is running`];
  if (chooseEndpointForNode(node.address, input).endpoint === null) {
    return [`no endpoint reaches ${name}; ${adviseMoreEndpoints(input)}`];
  }
  return [];
}

/** The word is "y" for a known worker outside production, and the node's name otherwise. */
export function getStepConfirmationWord({ production }: PlanInput, node: NodeRecord): string {
  return getNodeRole(node) === 'worker' && !production ? 'y' : nodeName(node);
}

export function findNodeByAddress({ nodes }: PlanInput, address: string): NodeRecord | null {
  return nodes.find((node) => node.address === address) ?? null;
}

function createUnknownNodeStep(key: string, what: string, address: string): ActionStep {
  return createActionStep({
    key,
    address,
    name: `${what} ${address}`,
    word: address,
    blocked: [`${address} is no longer a known node`],
  });
}

/** Plans a talosctl call to a node. The step is named `what` plus the node's name, which by default confirms it. */
export function planTalosctlStep(
  input: PlanInput,
  verb: string,
  what: string,
  address: string,
  plan: (node: NodeRecord, name: string) => Partial<ActionStep>,
): ActionStep {
  const key = `${verb} ${address}`;
  const node = findNodeByAddress(input, address);
  if (node === null) return createUnknownNodeStep(key, what, address);
  const name = nodeName(node);
  return createActionStep({ key, address, name: `${what} ${name}`, word: name, ...plan(node, name) });
}

/** Plans a change of a Node object, whose name confirms it. `what` names the step if the node is no longer known. */
export function planNodeObjectStep(
  input: PlanInput,
  verb: string,
  what: string,
  address: string,
  plan: (node: NodeRecord, name: string) => Partial<ActionStep>,
): ActionStep {
  const key = `${verb} ${address}`;
  const node = findNodeByAddress(input, address);
  if (node === null) return createUnknownNodeStep(key, what, address);
  const name = getKubernetesNodeName(input, { address, name: nodeName(node) });
  return createActionStep({ key, about: address, name, word: name, ...plan(node, name) });
}

/** The state of etcd once every member's status is known, which any change to a member requires. */
export interface KnownEtcdMembers {
  readonly members: readonly EtcdMemberCondition[];
  readonly voters: readonly EtcdMemberCondition[];
  readonly healthyVoters: number;
}

/** Returns a problem instead if the state of any member is unknown. */
export function getKnownEtcdMembers({ advise, etcd }: PlanInput): KnownEtcdMembers | { readonly problem: string } {
  const { members, list } = etcd;
  if (list !== 'read')
    return { problem: `${noMemberListMessage}; run: ${advise(lookWithTalosctl(null, 'etcd', 'members'))}` };
  if (members === null)
    return { problem: `${describeUnknownEtcd(etcd).text}; the status of every member is needed first` };
  const voters = members.filter(({ learner }) => !learner);
  return { members, voters, healthyVoters: voters.filter(({ healthy }) => healthy).length };
}

/** Returns text such as "m1mac is not responding; intel lags behind". */
export function describeMemberConditions(members: readonly EtcdMemberCondition[]): string {
  return members.map(({ name, reason }) => `${name} ${reason ?? 'is not healthy'}`).join('; ');
}

/** Returns text such as "2 of 3 members, can lose 0". */
export function describeQuorumMargin(healthy: number, voters: number): string {
  const { held, tolerates } = computeQuorum(voters, healthy);
  return `${healthy} of ${voters} member${voters === 1 ? '' : 's'}, ${held ? describeSpare(tolerates) : 'no quorum'}`;
}

interface NodeEtcdMember {
  readonly member: EtcdMemberCondition;
  readonly status: EtcdStatus | null;
}

/** Returns the node's etcd member if it is known, and any blockers for a command to that member. */
export function checkNodeEtcdMember(
  input: PlanInput,
  node: NodeRecord,
): { readonly own: NodeEtcdMember | null; readonly blocked: readonly string[] } {
  const unreachable = findReachabilityBlockers(input, node);
  const membership = getKnownEtcdMembers(input);
  if ('problem' in membership) return { own: null, blocked: [...unreachable, membership.problem] };
  const id = findNodeMemberId(node, input.etcd);
  const member = membership.members.find((candidate) => candidate.id === id);
  if (!member) return { own: null, blocked: [...unreachable, `${nodeName(node)} has no etcd member`] };
  return { own: { member, status: getLastValue(node.facts.etcdStatus) }, blocked: unreachable };
}
