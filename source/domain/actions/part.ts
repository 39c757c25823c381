import { talosctlLine } from '../command-line.ts';
import type { MemberCondition } from '../etcd.ts';
import { unknownEtcd, unlisted } from '../etcd-words.ts';
import { lastValue } from '../loaded.ts';
import { type EtcdStatus, type NodeRecord, nodeName, roleOfNode, triesUntilUnhealthy } from '../node.ts';
import { memberOn } from '../node-facts.ts';
import { endpointFor } from '../preflight/endpoint.ts';
import type { PlanInput, PlannedCommand } from '../preflight/plan.ts';
import { programFor } from '../preflight/planned-commands.ts';
import { quorumOf } from '../quorum.ts';
import { type GuardedCommand, whyNotAllowed } from '../roles.ts';
import type { ActionStep } from './types.ts';

/** A step with defaults for everything not given. */
export function actionStep(step: Pick<ActionStep, 'key' | 'name' | 'word'> & Partial<ActionStep>): ActionStep {
  const empty = { address: null, about: null, command: null, machine: null, instead: null } as const;
  return { ...empty, does: [], blocked: [], warnings: [], ...step };
}

/**
 * The exact command, with the configured talosctl and through another control plane if there is one; null if no
 * endpoint reaches the node.
 */
export function commandFor(input: PlanInput, node: NodeRecord, command: readonly string[]): PlannedCommand | null {
  const { endpoint } = endpointFor(node.address, input);
  if (endpoint === null) return null;
  const { path } = programFor(null, input.survey.cluster.programs);
  return { program: path, command, endpoint, node: node.address };
}

/** Why this session may not run it; empty if it may. */
export function forbidden(input: PlanInput, what: GuardedCommand): readonly string[] {
  const reason = whyNotAllowed(input, what);
  return reason === null ? [] : [reason];
}

/**
 * Machines in these stages are about to go down or belong to no cluster yet. `booting` is missing on purpose: a boot
 * may need this very command to finish.
 */
const leaving = ['installing', 'maintenance', 'rebooting', 'shutting down', 'resetting', 'upgrading'];

/** Why the node cannot take commands now; empty if it can. */
export function notReachable(input: PlanInput, node: NodeRecord): readonly string[] {
  const name = nodeName(node);
  const { contact } = node;
  if (contact.state !== 'answering') {
    const why = contact.error ? `: ${contact.error.message}` : '';
    const isLost = contact.failures >= triesUntilUnhealthy;
    return [
      isLost
        ? `${name} is not responding${why}; bring it back first`
        : `${name} has not responded yet; try again in a moment`,
    ];
  }
  const stage = lastValue(node.facts.machineStatus)?.stage ?? null;
  if (stage !== null && leaving.includes(stage)) return [`${name} is ${stage}; wait until it is running`];
  if (endpointFor(node.address, input).endpoint === null) {
    return [
      `no endpoint reaches ${name}; add another control plane as an endpoint: ${talosctlLine('config', 'endpoint', 'ADDRESS…')}`,
    ];
  }
  return [];
}

/** The exact confirmation text: "y" only if the node is certainly a worker, and not in production. */
export function wordFor({ production }: PlanInput, node: NodeRecord): string {
  return roleOfNode(node) === 'worker' && !production ? 'y' : nodeName(node);
}

export function nodeAt({ nodes }: PlanInput, address: string): NodeRecord | null {
  return nodes.find((node) => node.address === address) ?? null;
}

/** The step for a node that is unknown or has gone. */
export function unknownNode(key: string, what: string, address: string): ActionStep {
  return actionStep({
    key,
    address,
    name: `${what} ${address}`,
    word: address,
    blocked: [`${address} is no longer a known node`],
  });
}

/** etcd when the state of every member is known. Changing a member needs no less. */
export interface KnownEtcd {
  readonly members: readonly MemberCondition[];
  readonly voters: readonly MemberCondition[];
  readonly healthyVoters: number;
}

/** @returns the reason if the state is unknown */
export function knownEtcd({ etcd }: PlanInput): KnownEtcd | { readonly reason: string } {
  const { members, list } = etcd;
  if (list !== 'read') return { reason: `${unlisted}; run: ${talosctlLine('etcd', 'members')}` };
  if (members === null) return { reason: `${unknownEtcd(etcd)}; the status of every member is needed first` };
  const voters = members.filter(({ learner }) => !learner);
  return { members, voters, healthyVoters: voters.filter(({ healthy }) => healthy).length };
}

/** E.g. "m1mac is not responding; intel lags behind". */
export function conditionsText(members: readonly MemberCondition[]): string {
  return members.map(({ name, reason }) => `${name} ${reason ?? 'is not healthy'}`).join('; ');
}

/** E.g. "2 of 3 members, can lose 0". */
export function quorumText(healthy: number, voters: number): string {
  const { held, tolerates } = quorumOf(voters, healthy);
  return `${healthy} of ${voters} member${voters === 1 ? '' : 's'}, ${held ? `can lose ${tolerates}` : 'no quorum'}`;
}

/** The etcd member on this node, with the status it reports. */
interface OwnMember {
  readonly member: MemberCondition;
  readonly status: EtcdStatus | null;
}

/** What blocks a command to this node's member, and the member itself if known. */
export function ownMember(
  input: PlanInput,
  node: NodeRecord,
): { readonly own: OwnMember | null; readonly blocked: readonly string[] } {
  const unreachable = notReachable(input, node);
  const known = knownEtcd(input);
  if ('reason' in known) return { own: null, blocked: [...unreachable, known.reason] };
  const id = memberOn(node, input.etcd);
  const member = known.members.find((one) => one.id === id);
  if (!member) return { own: null, blocked: [...unreachable, `${nodeName(node)} has no etcd member`] };
  return { own: { member, status: lastValue(node.facts.etcdStatus) }, blocked: unreachable };
}
