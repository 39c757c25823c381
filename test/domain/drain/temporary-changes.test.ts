import { expect, it } from 'vitest';
import {
  findTemporaryChanges,
  hasTemporaryChanges,
  noTemporaryChanges,
  withChanges,
} from '../../../source/domain/drain/temporary-changes.ts';

const pod = { name: 'apps/web-1', workload: 'Deployment apps/web', hash: '5d8f' };

it.each([
  [undefined, false],
  [noTemporaryChanges, false],
  [{ pods: [pod], nodes: [] }, true],
  [{ pods: [pod], nodes: ['intel'] }, true],
])('tells whether %j leaves something to undo', (changes, isSo) => {
  expect(hasTemporaryChanges(changes)).toBe(isSo);
});

it('adds nothing for an empty change, and finds nothing in an unread cluster', () => {
  expect([withChanges(noTemporaryChanges, {}), findTemporaryChanges(undefined)]).toEqual([
    noTemporaryChanges,
    noTemporaryChanges,
  ]);
});
