import { expect, it } from 'vitest';
import { findOutdatedSnapshots, sortSnapshotsByAge } from '../../../../source/domain/cluster/etcd/snapshot-order.ts';

const day = 24 * 60 * 60_000;
const today = 10;

/** Revisions by day. Files are named after their days. */
type Days = Readonly<Record<number, number>>;
const of = (days: Days) =>
  Object.entries(days)
    .map(([file, revision]) => ({ file, at: Number(file) * day, revision }))
    .toReversed();

it.each<[string, Days, number, number, number[], number[]]>([
  ['the oldest ones go', { 1: 1, 2: 2, 3: 3, 4: 4 }, 5, 3, [1, 2], []],
  ['fewer than that stay', { 1: 1 }, 2, 3, [], []],
  ['an idle cluster', { 1: 7, 2: 7 }, 7, 2, [1], []],
  ['unknown revisions say nothing', { 1: 5, 2: 0 }, 6, 1, [1, 2], []],
  ['nor do they hide a restore', { 1: 500, 2: 0 }, 6, 1, [2], [1]],
  ['what was there before a restore stays', { 1: 100, 2: 200, 3: 3, 4: 4 }, 5, 2, [3], [1, 2]],
  ['the new one is the first of a new etcd', { 1: 100, 2: 200 }, 3, 1, [], [1, 2]],
  ['the clock was ahead once', { 1: 100, 400: 200, 3: 300, 4: 400 }, 500, 2, [1, 400, 3], []],
  ['it was ahead before a restore', { 400: 5000, 3: 3, 4: 4 }, 5, 2, [3], [400]],
  ['it is behind now', { 15: 7, 16: 8 }, 9, 2, [15], []],
  ['it is behind, and there was a restore', { 15: 100, 16: 3 }, 200, 1, [16], [15]],
])('finds outdated snapshots: %s', (_, days, revision, keep, expired, earlier) => {
  expect(findOutdatedSnapshots(of(days), { file: 'new', at: today * day, revision }, keep)).toEqual({
    expired: expired.map(String),
    earlier: earlier.map(String),
  });
});

it('orders a snapshot dated in the future by its revision', () => {
  const order = (days: Days) => sortSnapshotsByAge(of(days), today * day).map(({ file }) => Number(file));
  expect(order({ 1: 100, 400: 200, 3: 300 })).toEqual([1, 400, 3]);
  expect(order({ 1: 100, 400: 200 })).toEqual([1, 400]);
});
