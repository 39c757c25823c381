import type { ActionPlan, ActionStep } from './types.ts';

/** Describes what confirming the step will do, e.g. "restart kubelet on intel". */
export function describeStepPurpose({ request, title }: ActionPlan, { name }: ActionStep): string {
  switch (request.kind) {
    case 'service':
      return `${request.verb} ${name}`;
    case 'cordon':
    case 'uncordon':
      return `${request.kind} it`;
    case 'drain':
      return 'evict its pods';
    case 'out of service':
      return 'confirm that it is powered off';
    case 'in service':
      return 'put it back in service';
    case 'remove member':
      return 'remove it from etcd';
    default:
      return title;
  }
}

/** Names the step with its object, so that it can stand alone, e.g. "defragment etcd on ryzen". */
export function describeStepGoal(plan: ActionPlan, step: ActionStep): string {
  const { kind } = plan.request;
  switch (kind) {
    case 'cordon':
    case 'uncordon':
    case 'drain':
    case 'defragment':
    case 'disarm':
      return `${kind} ${step.name}`;
    case 'forfeit leadership':
      return `move the leadership away from ${step.name}`;
    case 'remove member':
      return `remove ${step.name}`;
    case 'out of service':
      return `mark ${step.name} out of service`;
    case 'in service':
      return `put ${step.name} back in service`;
    case 'clean up':
      return `${plan.title} of ${step.name}`;
    default:
      return describeStepPurpose(plan, step);
  }
}
