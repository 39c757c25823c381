import { vi } from 'vitest';

const RealDate = Date;

/** Fakes the timers as Vitest does, but makes plain dates. Its own are slow, because each test has a new class of them. */
export function startFakeTimers(options: Parameters<typeof vi.useFakeTimers>[0]): void {
  vi.useFakeTimers(options);
  // Vitest finds its own properties there when it restores the real one.
  globalThis.Date = Object.assign(SimulatedDate, Date, { now: Date.now, parse: Date.parse, UTC: Date.UTC });
}

function SimulatedDate(...values: [] | [number]): Date {
  return values.length === 0 ? new RealDate(Date.now()) : new RealDate(...values);
}
SimulatedDate.prototype = RealDate.prototype;
