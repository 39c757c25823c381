import { expect, it } from 'vitest';
import { forecastInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import { hostKey, podObject as pod } from '../../helpers/scheduling.ts';
import { placeOnTwoNodes } from './fate-lab.ts';

const request = { node: 'a', away: [], evicted: 'all' } as const;

it('forecasts nothing for an unknown node', async () => {
  expect(forecastInterruptions(undefined)).toBeNull();
  expect(forecastInterruptions({ ...request, placement: await placeOnTwoNodes([]), node: 'gone' })).toBeNull();
});

it('keeps one forecast for each set of nodes that are away', async () => {
  const placement = await placeOnTwoNodes([pod('web', 'a')]);
  const [first, withoutB, again] = [[], ['b'], []].map(
    (away) => forecastInterruptions({ ...request, placement, away })?.[0],
  );
  expect([first?.outcome, withoutB?.outcome]).toEqual(['restarts elsewhere', 'down']);
  expect(again).toBe(first);
});

it('promises no move without an eviction', async () => {
  const placement = await placeOnTwoNodes([pod('web-0', 'a'), pod('web-1', 'a', { nodeSelector: { [hostKey]: 'a' } })]);
  expect(forecastInterruptions({ ...request, placement, evicted: 'none' })).toMatchObject([
    { outcome: 'stops', pods: [{ fate: 'unknown' }, { fate: 'stays' }] },
  ]);
});
