import * as fc from 'fast-check';
import { seededRandom } from '../../source/simulator/seeded-random.ts';

// vitest.config.ts has replaced SEED=random with a number, so that one number repeats the whole run.
const seed = Number(process.env.SEED ?? 1);

/** CI and a search with SEED try all of a property's cases. Otherwise the first fifth will do. */
export const cases = (all: number): number => (process.env.CI || process.env.SEED ? all : Math.ceil(all / 5));

fc.configureGlobal({ seed, numRuns: cases(100) });

/** A number from 0 to 2³²−1 that depends only on SEED and the parts. */
export const randomFor = (...parts: readonly (string | number)[]): number => seededRandom(seed, ...parts);

/** Each call of the result draws the next whole number under `below`. */
export function createRandom(): (below: number) => number {
  let draws = 0;
  return (below) => randomFor(draws++) % below;
}
