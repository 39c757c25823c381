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
    const isLost = createSilenceCheck(
      () => ({ here: Math.min(seconds, busySeconds), all: Math.min(seconds, busySeconds) }),
      lastMs,
    );
    do seconds++;
    while (!isLost());
    expect(seconds).toBe(expected);
  },
);

it('gives up a ping after 90 s, if only another connection receives bytes', () => {
  let seconds = 0;
  const isLost = createSilenceCheck(() => ({ here: 0, all: seconds }), 20);
  do seconds++;
  while (!isLost());
  expect(seconds).toBe(90);
});
