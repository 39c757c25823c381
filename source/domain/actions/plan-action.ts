import { keepLastByKey } from '../base/order.ts';
import { getNodeIdentity, type TargetMachine } from '../cluster/nodes/machine.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { planBootstrap } from './plan-bootstrap.ts';
import { planForfeitLeadership, planRemoveMember } from './plan-etcd-members.ts';
import { planDefragment, planDisarmAlarms } from './plan-etcd-space.ts';
import { findNodeByAddress } from './plan-helpers.ts';
import { planCleanUp, planCordon, planDeleteNode, planDrain, planUncordon } from './plan-node-object.ts';
import { planInService, planOutOfService } from './plan-out-of-service.ts';
import { planRestoreEtcd, planWipeEtcd } from './plan-restore.ts';
import { planServiceAction } from './plan-service.ts';
import type { ActionPlan, ActionRequest, ActionStep, ServiceTarget } from './types.ts';

function uniqueServiceTargets(targets: readonly ServiceTarget[]): readonly ServiceTarget[] {
  return keepLastByKey(targets, (target) => `${target.service} ${target.address}`);
}

function getActionTitle(request: ActionRequest): string {
  switch (request.kind) {
    case 'service': {
      const names = [...new Set(request.targets.map(({ service }) => service))];
      return `${request.verb} ${names.length === 1 ? names[0] : 'services'}`;
    }
    case 'defragment':
      return 'defragment etcd';
    case 'forfeit leadership':
      return 'move etcd leadership';
    case 'disarm':
      return 'disarm etcd';
    case 'remove member':
      return 'remove an etcd member';
    case 'delete node':
      return `delete the Node ${request.name}`;
    case 'clean up':
      return 'clean up after a drain';
    case 'out of service':
      return 'mark a node out of service';
    case 'in service':
      return 'put a node back in service';
    case 'cordon':
    case 'drain':
      return `${request.kind} a node`;
    case 'uncordon':
      return request.includesManualCordons ? 'uncordon a node' : 'uncordon nodes that a run left cordoned';
    case 'wipe etcd':
      return request.isApart ? 'wipe its ETCD partition' : 'wipe EPHEMERAL: etcd, local volumes and images';
    case 'restore etcd':
      return 'restore etcd';
    case 'bootstrap':
      return 'bootstrap etcd';
  }
}

function planActionSteps(request: ActionRequest, input: PlanInput): readonly ActionStep[] {
  switch (request.kind) {
    case 'service':
      return uniqueServiceTargets(request.targets).map((target) => planServiceAction(input, target, request.verb));
    case 'defragment':
      return planDefragment(input, request.addresses);
    case 'forfeit leadership':
      return [planForfeitLeadership(input, request.address)];
    case 'disarm':
      return [planDisarmAlarms(input, request.address)];
    case 'remove member':
      return [planRemoveMember(input, request.memberId)];
    case 'delete node':
      return [planDeleteNode(input, request.name)];
    case 'clean up':
      return [planCleanUp(input, request.name)];
    case 'out of service':
      return [planOutOfService(input, request.address)];
    case 'in service':
      return [planInService(input, request.address)];
    case 'cordon':
      return [planCordon(input, request.address)];
    case 'drain':
      return [planDrain(input, request.address, request)];
    case 'uncordon':
      return request.addresses.map((address) => planUncordon(input, address, request.includesManualCordons ?? false));
    case 'wipe etcd':
      return [planWipeEtcd(input, request)];
    case 'restore etcd':
      return [planRestoreEtcd(input, request)];
    case 'bootstrap':
      return [planBootstrap(input, request.address)];
  }
}

function getTargetMachine({ command }: ActionStep, input: PlanInput): TargetMachine | null {
  const node = command && findNodeByAddress(input, command.node);
  return node && { name: nodeName(node), identity: getNodeIdentity(node) };
}

/** Plans a request for the current cluster state: permissions, blockers and the exact commands. */
export function planAction(request: ActionRequest, input: PlanInput): ActionPlan {
  const steps = planActionSteps(request, input).map((step) => ({ ...step, machine: getTargetMachine(step, input) }));
  return { request, title: getActionTitle(request), steps };
}
