import { expect, it } from 'vitest';
import { listClaimedMoments } from './claims.ts';
import type { Moment } from './record.ts';

const phases = ['failed', 'working', 'working', 'failed', 'failed', 'failed', 'ended'];
const moments = phases.map((phase, index) => ({ at: index * 1000, run: { phase } }) as Moment);

it.each([
  ['cause: earlier, intel stopped responding', 2000],
  [' cause   earlier, intel stopped responding', 2000],
  ['what stopped the run: intel stopped responding', 2000],
  ['what stopped the run: intel: not responding', 2000],
  ['Stopped: intel: not responding', 5000],
])('%j is about the time from %i ms on', (line, from) => {
  expect(listClaimedMoments({ moments }, 6000, line, 1)[0]?.at).toBe(from);
});
