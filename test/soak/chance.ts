import { pickBySeed, seededRandom } from '../../source/simulator/seeded-random.ts';

/** Chance that repeats itself: the same seed gives the same numbers in the same order. */
export interface Chance {
  /** 0 to `limit` − 1. */
  below(limit: number): number;
  of<T>(choices: readonly T[]): T;
}

export function createChance(seed: number): Chance {
  let drawn = 0;
  const next = (): number => {
    drawn += 1;
    return seededRandom('soak', seed, drawn);
  };
  return {
    below: (limit) => next() % limit,
    of: (choices) => pickBySeed(choices, next()),
  };
}
