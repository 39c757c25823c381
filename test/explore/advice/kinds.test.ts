import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { stepsByAction } from '../../helpers/advice-steps.ts';
import { changingKinds, findKind } from './kinds.ts';

// What a plan shows as its own command is no advice.
const { planned: _, ...advised } = stepsByAction;

it.each(Object.values(advised))('knows whether the command for $action changes something', (step) => {
  expect(findKind(formatUnboundStep(step))).toBe(changingKinds.includes(step.action) ? step.action : null);
});
