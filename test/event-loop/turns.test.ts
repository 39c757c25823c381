import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createTurnLimit, yieldToKeys } from '../../source/event-loop/turns.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => vi.useRealTimers());

/** Returns the turn of the event loop in which each of six pieces of work, of 4 ms each, has run. */
async function listTurns(maxBusyMs: number, workerCount: number): Promise<readonly number[]> {
  const waitForTurn = createTurnLimit(maxBusyMs);
  const turns: number[] = [];
  let turn = 0;
  async function countTurns(): Promise<void> {
    for (; turns.length < 6; turn++) await yieldToKeys();
  }
  async function work(): Promise<void> {
    for (let piece = 0; piece < 6 / workerCount; piece++) {
      await waitForTurn();
      turns.push(turn);
      vi.advanceTimersByTime(4);
    }
  }
  await Promise.all([countTurns(), ...Array.from({ length: workerCount }, work)]);
  return turns;
}

it('lets one caller continue in each turn, by default', async () => {
  expect(await listTurns(0, 6)).toEqual([0, 1, 2, 3, 4, 5]);
});

it('lets work go on until the turn has lasted for the given time', async () => {
  expect(await listTurns(10, 1)).toEqual([0, 0, 0, 1, 1, 1]);
});
