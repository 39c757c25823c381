import { expect, it } from 'vitest';
import { isOutOfOrder } from './commands.ts';

const toNode = (name: string) => ({ name, isControlPlane: name !== 'worker' });

it.each([
  ['follower', 'leader', true],
  ['leader', 'worker', true],
  ['leader', 'follower', false],
  ['leader', 'leader', false],
])('a %s after a %s is out of order: %s', (name, before, isSo) => {
  expect(isOutOfOrder(toNode(name), [toNode(before)], 'leader')).toBe(isSo);
});
