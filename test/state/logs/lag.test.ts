import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createServiceLogSource } from '../../../source/domain/logs/source.ts';
import { createLagMeter, type LogLag } from '../../../source/state/logs/lag.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A line arrives every few seconds, each as many seconds after it was written as `delays` says. */
function receive(delays: readonly number[], everySeconds = 10) {
  let lineTime = 0;
  const source = createServiceLogSource('10.0.0.1', 'etcd');
  const ring = { ...createLogArchive(1000).open(source), count: 1, time: () => lineTime };
  let lag: LogLag | null = null;
  const measure = () => {
    lag = meter.measure([ring]);
  };
  const meter = createLagMeter(measure);
  for (const delay of delays) {
    vi.advanceTimersByTime(everySeconds * 1000);
    lineTime = Date.now() - delay * 1000;
    measure();
  }
  return () => lag && lag.ms / 1000;
}

it.each([
  ['falls behind', [0, 4, 8, 12], 12],
  ['falls behind, on a node whose clock is ahead', [-60, -54, -48], 12],
  ['has caught up', [0, 8, 12, 1], null],
  ['comes from a node whose clock is late', [90, 90, 90], null],
  ['is still sending its past lines', [9000, 5000, 300], null],
  ['has written nothing new', [0, 10, 20], null],
  ['had one late line', [0, 0, 8], null],
])('measures a log that %s', (_, delays, seconds) => {
  expect(receive(delays)()).toBe(seconds);
});

it('takes a log that has gone quiet for current', () => {
  const getLag = receive([0, 8, 12]);
  vi.advanceTimersByTime(15_000);
  expect(getLag()).toBeNull();
  expect(receive([0, 8, 12], 60)()).toBeNull();
});
