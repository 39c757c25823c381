import { expect, it } from 'vitest';
import {
  hasDatabasePrimaries,
  listAwaitedSwitchovers,
  listLeavingPrimaries,
  listMissingPrimaries,
} from '../../../../source/domain/run/drain/primary-wait.ts';
import type { DatabasePrimary } from '../../../../source/domain/storage/types.ts';
import { vault } from '../../../state/run/storage-world.ts';

const primary: DatabasePrimary = { subject: 'data/shop', node: 'intel', isServing: true, leavesBy: 'switchover' };
const before = vault({ primaries: [primary] });
const leaving = listLeavingPrimaries([before], 'intel');
const unread = { id: 'vault', title: 'Vault', problem: 'forbidden' };

it('finds no primary in a system that has none or cannot be read', () => {
  expect([before, vault(), unread].map((one) => hasDatabasePrimaries([one]))).toEqual([true, false, false]);
});

it('waits for a database whose own system is not read, whatever another system reports', () => {
  const other = { ...before, id: 'other' };
  expect(listMissingPrimaries(leaving, [other, unread])).toEqual(['data/shop']);
  expect(listMissingPrimaries(leaving, [other])).toEqual(['data/shop']);
  expect(listMissingPrimaries(leaving, [other, vault()])).toEqual([]);
});

it('does not take the primary of another database for the new one', () => {
  const moved = { ...primary, subject: 'data/wiki', node: 'ryzen' };
  expect(listAwaitedSwitchovers(leaving, [vault({ primaries: [moved, primary] })])).toEqual(['data/shop']);
});
