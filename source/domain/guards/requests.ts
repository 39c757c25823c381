import type { ActionRequest } from '../actions/types.ts';
import type { AdviceStep } from '../advice/steps.ts';
import type { PowerTask } from '../power/types.ts';

/* The guard, the key `f` and the pasted command all plan a step from these. */

/** Returns null for a step that is no short action. */
export function toActionRequest(step: AdviceStep): ActionRequest | null {
  switch (step.action) {
    case 'restart':
      return { kind: 'service', verb: 'restart', targets: [{ address: step.node.address, service: step.service }] };
    case 'defragment':
      return { kind: 'defragment', addresses: [step.node.address] };
    case 'disarm':
    case 'drain':
    case 'out of service':
    case 'in service':
    case 'bootstrap':
      return { kind: step.action, address: step.node.address };
    case 'remove member':
      return { kind: 'remove member', memberId: step.memberId };
    case 'delete node':
    case 'clean up':
      return { kind: step.action, name: step.name };
    case 'uncordon':
      return step.address ? { kind: 'uncordon', addresses: [step.address], includesManualCordons: true } : null;
    default:
      return null;
  }
}

/** Returns null for a step that takes no node down. */
export function toPowerTask(step: AdviceStep): PowerTask | null {
  switch (step.action) {
    case 'reboot':
      return { kind: 'reboot', mode: 'default', drain: true };
    case 'force reboot':
      return { kind: 'reboot', mode: 'force', drain: false };
    case 'rollback':
      return { kind: 'rollback' };
    case 'wipe':
      return {
        kind: 'reset',
        graceful: step.isGraceful,
        reboot: true,
        wipeMode: 'all',
        labels: [step.partition],
        userDisks: [],
        snapshot: true,
      };
    default:
      return null;
  }
}
