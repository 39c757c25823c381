import { expect, it } from 'vitest';
import { createSilenceCheck } from '../../source/jump/traffic.ts';

it.each([
  [10, 0, 20],
  [11, 1, 20],
  [390, 300, 20],
  [90, 0, 2000],
])(
  'gives up a ping after %i s, if bytes came for %i s and the last ping took %i ms',
  (expected, busySeconds, lastMs) => {
    let seconds = 0;
    const isLost = createSilenceCheck(() => Math.min(seconds, busySeconds), lastMs);
    do seconds++;
    while (!isLost());
    expect(seconds).toBe(expected);
  },
);
