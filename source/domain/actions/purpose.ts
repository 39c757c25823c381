import type { ActionPlan, ActionStep } from './types.ts';

/** Describes what confirming the step will do, e.g. "restart kubelet on intel". */
export function describeStepPurpose({ request, title }: ActionPlan, { name }: ActionStep): string {
  switch (request.kind) {
    case 'service':
      return `${request.verb} ${name}`;
    case 'cordon':
    case 'uncordon':
      return `${request.kind} ${name}`;
    case 'drain':
      return 'evict its pods';
    case 'remove member':
      return 'remove it from etcd';
    default:
      return title;
  }
}
