import fc from 'fast-check';

// The same commit must give the same result. With SEED=random, property tests look for new counterexamples.
const { SEED = '1' } = process.env;
if (SEED !== 'random') fc.configureGlobal({ seed: Number(SEED) });
