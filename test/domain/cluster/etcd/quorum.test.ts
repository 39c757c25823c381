import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { computeQuorum } from '../../../../source/domain/cluster/etcd/quorum.ts';

describe('etcd quorum', () => {
  it.each([
    // voters, healthy, needed, held, tolerates
    [0, 0, 1, false, 0],
    [1, 1, 1, true, 0],
    [1, 0, 1, false, 0],
    [2, 2, 2, true, 0],
    [2, 1, 2, false, 0],
    [3, 3, 2, true, 1],
    [3, 2, 2, true, 0],
    [3, 1, 2, false, 0],
    [4, 4, 3, true, 1],
    [5, 5, 3, true, 2],
    [5, 3, 3, true, 0],
    [5, 2, 3, false, 0],
  ])('is computed for %i voters, of which %i are healthy', (voters, healthy, needed, held, tolerates) => {
    expect(computeQuorum(voters, healthy)).toEqual({ needed, held, tolerates });
  });

  it('survives the tolerated number of failures, but not one more', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 99 }), fc.nat(99), (voters, lost) => {
        const healthy = Math.max(0, voters - lost);
        const { held, tolerates } = computeQuorum(voters, healthy);
        if (!held) return;
        expect(computeQuorum(voters, healthy - tolerates).held).toBe(true);
        expect(computeQuorum(voters, healthy - tolerates - 1).held).toBe(false);
      }),
    );
  });
});

it('no quorum is held without voters', () => {
  expect(computeQuorum(0, 1).held).toBe(false);
});
