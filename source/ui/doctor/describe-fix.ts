import { getAction } from '../../domain/advice/actions.ts';
import type { AdviceStep } from '../../domain/advice/steps.ts';
import { pluralize } from '../../domain/base/count-text.ts';

function describeGoal(step: AdviceStep, count: number): string {
  const nodes = count === 1 && 'node' in step && step.node ? step.node.name : pluralize(count, 'node');
  switch (step.action) {
    case 'restart':
      return `restart ${step.service}`;
    case 'defragment':
      return `defragment ${count === 1 ? nodes : pluralize(count, 'member')}`;
    case 'disarm':
      return 'disarm the alarm';
    case 'remove member':
      return 'remove the member';
    case 'delete node':
      return `delete the Node ${step.name}`;
    case 'clean up':
    case 'uncordon':
      return `${step.action} ${step.name}`;
    case 'out of service':
      return 'mark it out of service';
    case 'in service':
      return 'put it back in service';
    case 'renew certificate':
      return 'renew the certificate';
    case 'force reboot':
      return 'force the reboot';
    case 'rollback':
      return `roll ${nodes} back`;
    case 'wipe':
      return `wipe ${step.partition}`;
    case 'upgrade':
      return step.node ? `upgrade ${nodes}` : 'plan the way back';
    default:
      return `${step.action} ${nodes}`;
  }
}

const safeguardByGuard = {
  none: 'asks first',
  write: 'asks first',
  action: 'asks first',
  run: 'shows the checks first',
  'own plan': 'opens the plan',
} as const;

/** @param count - on how many nodes the step runs */
export function describeFix(step: AdviceStep, count: number): { readonly goal: string; readonly cost: string } {
  const { cost, guard } = getAction(step);
  const parts = [count > 1 && 'one at a time', cost, safeguardByGuard[guard]];
  return { goal: describeGoal(step, count), cost: parts.filter(Boolean).join('; ') };
}
