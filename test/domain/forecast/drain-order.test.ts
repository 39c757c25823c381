import { expect, it } from 'vitest';
import { planDrainOrder } from '../../../source/domain/forecast/drain-order.ts';
import type { PodFate } from '../../../source/domain/forecast/types.ts';

const order = (fates: Record<string, PodFate>, withClaims: string[] = [], held: string[] = []) =>
  planDrainOrder(
    Object.entries(fates).map(([name, fate]) => ({
      key: name,
      outcome: name === 'single' ? 'unknown' : 'keeps running',
      reason: null,
      pods: [{ name, fate }],
    })),
    { withClaims, held },
  );

it('a spare replica goes first unless it cannot move, and a single one last unless it surely can', () => {
  const rest = ['b', 'd', 'single'];
  expect(order({ a: 'moves', b: 'stays', c: 'unknown', d: 'lost', single: 'unknown' })).toEqual({
    spare: ['a', 'c'],
    last: rest,
    deferrable: rest,
  });
});

it('a pod whose volume may move is not left to talosctl', () => {
  expect(order({ single: 'unknown', b: 'stays' }, ['single', 'b']).deferrable).toEqual(['b']);
});

it('a pod that serves volumes goes last, and stays as long as a pod with a volume does', () => {
  const fates = { manager: 'moves', db: 'stays', web: 'stays' } as const;
  expect(order(fates, [], ['manager'])).toEqual({
    spare: [],
    last: ['manager', 'db', 'web'],
    deferrable: ['db', 'web'],
  });
  expect(order(fates, ['db'], ['manager']).deferrable).toEqual(['db', 'web', 'manager']);
  expect(order({ vm: 'moves' }, ['vm'], ['vm']).last).toEqual([]);
});
