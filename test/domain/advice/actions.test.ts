import { expect, it } from 'vitest';
import { fixesByName, fixNames } from '../../../source/commands/actions/fixes.ts';
import { readArguments } from '../../../source/commands/all.ts';
import { formatUnboundStep, getAction, toCommand } from '../../../source/domain/advice/actions.ts';
import type { AdviceStep } from '../../../source/domain/advice/steps.ts';
import { toActionRequest, toPowerTask } from '../../../source/domain/guards/requests.ts';
import { stepsByAction } from '../../helpers/advice-steps.ts';

const steps: readonly AdviceStep[] = Object.values(stepsByAction);

it.each(steps.filter((step) => ['interrupts', 'destroys'].includes(getAction(step).harm)))(
  '$action is printed as a talos-tui command, and has a guard',
  (step) => {
    expect(toCommand(step).program).toBe('talos-tui');
    expect(getAction(step).guard).not.toBe('none');
  },
);

it.each(steps.filter((step) => toCommand(step).program === 'talos-tui'))(
  'talos-tui accepts the command for $action',
  (step) => {
    expect(readArguments([...toCommand(step).args, '--ca', '3f9a1c2e']).program.flags.ca).toBe('3f9a1c2e');
  },
);

it.each(steps.filter((step) => ['action', 'run'].includes(getAction(step).guard)))(
  '$action has the plan that its guard names',
  (step) => {
    expect(getAction(step).guard === 'action' ? toActionRequest(step) : toPowerTask(step)).not.toBeNull();
  },
);

it.each(fixNames)('fix %s runs the step that is printed as it', (name) => {
  const step = fixesByName[name].toStep({ name: 'oak', address: '10.0.0.1' }, { subject: 'oak', isGraceful: false });
  expect(formatUnboundStep(step)).toBe(`talos-tui fix ${name} oak`);
});

it.each(['--yes', '$(reboot)', ''])('names a node by its address if its host name is %j', (name) => {
  expect(formatUnboundStep({ action: 'reboot', node: { name, address: '10.0.0.1' } })).toBe(
    'talos-tui reboot 10.0.0.1',
  );
});
