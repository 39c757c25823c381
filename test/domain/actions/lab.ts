import { planAction } from '../../../source/domain/actions/plan-action.ts';
import type { ActionRequest, ActionStep } from '../../../source/domain/actions/types.ts';
import type { EtcdStatus, NodeRecord, TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import type { ServiceVerb } from '../../../source/domain/talos/service-verbs.ts';
import { etcdStatusOf, failingContact, homelabNode, memberId, readAt } from '../../helpers/nodes.ts';
import { makeInput } from '../../helpers/plans.ts';

export const ryzen = '192.168.1.101';
export const intel = '192.168.1.102';
export const m1mac = '192.168.1.103';

export type Name = 'ryzen' | 'intel' | 'm1mac';

/** For an hour. */
export const silent = { contact: { ...failingContact(5), since: readAt - 3_600_000 } } as const;

export function serviceOf(id: string, changes: Partial<TalosService> = {}): TalosService {
  const message = 'Health check successful';
  return { id, state: 'Running', health: 'OK', message, changedAt: readAt - 60_000, ...changes };
}

/** What the member says of itself, but for what is given. */
export function status(name: Name, changes: Partial<EtcdStatus> = {}): EtcdStatus {
  return { ...etcdStatusOf(name), leaderId: memberId('ryzen'), ...changes };
}

/** The homelab with these nodes in place of its own. */
export function inputOf(nodes: Partial<Record<Name, NodeRecord>> = {}, rest: Partial<PlanInput> = {}): PlanInput {
  const { choices: _, survey: __, ...others } = rest;
  const all = (['ryzen', 'intel', 'm1mac'] as const).map((name) => nodes[name] ?? homelabNode(name));
  return makeInput({ nodes: all, ...others });
}

/** The only step of a request. */
export function stepOf(request: ActionRequest, input: PlanInput = inputOf()): ActionStep {
  const { steps } = planAction(request, input);
  const [step, second] = steps;
  if (!step || second) throw new Error(`${steps.length} steps`);
  return step;
}

export function serviceRequest(service: string, verb: ServiceVerb, ...addresses: readonly string[]): ActionRequest {
  return { kind: 'service', verb, targets: addresses.map((address) => ({ address, service })) };
}
