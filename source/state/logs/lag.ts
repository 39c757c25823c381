import type { LogRing } from '../../domain/logs/ring.ts';
import type { LogSource } from '../../domain/logs/source.ts';

/** The log that is furthest behind, in whole seconds. */
export interface LogLag {
  readonly source: LogSource;
  readonly ms: number;
}

interface Arrival {
  readonly lineTime: number;
  readonly at: number;
  /** The shortest time that a line has taken. It includes the difference between the node's clock and ours. */
  readonly shortestDelayMs: number;
  readonly lateSince: number | null;
}

const minLagMs = 5000;
/** Late lines must keep coming for this long, so that catching up after an interruption does not count. */
const minLateMs = 2000;
/** A log that has sent nothing for this long is quiet rather than behind. */
const maxSilenceMs = 15_000;

const getLagMs = ({ at, lineTime, shortestDelayMs }: Arrival): number => at - lineTime - shortestDelayMs;

function recordArrival(before: Arrival | undefined, lineTime: number, now: number): Arrival {
  if (before?.lineTime === lineTime) return before;
  const shortestDelayMs = Math.min(before?.shortestDelayMs ?? Infinity, now - lineTime);
  const arrival = { lineTime, at: now, shortestDelayMs, lateSince: null };
  if (!before || getLagMs(arrival) < minLagMs) return arrival;
  return { ...arrival, lateSince: now - before.at < maxSilenceMs ? (before.lateSince ?? now) : now };
}

const isBehind = ({ at, lateSince }: Arrival, now: number): boolean =>
  lateSince !== null && at - lateSince >= minLateMs && now - at < maxSilenceMs;

/** Call `measure` whenever lines have arrived. `onChange` asks for another call if they stop. */
export function createLagMeter(onChange: () => void) {
  const arrivals = new WeakMap<LogRing, Arrival>();
  let lag: LogLag | null = null;
  let timer: NodeJS.Timeout | undefined;

  function measureRing(ring: LogRing): LogLag[] {
    if (ring.count === 0) return [];
    const arrival = recordArrival(arrivals.get(ring), ring.time(ring.next - 1), Date.now());
    arrivals.set(ring, arrival);
    const ms = Math.round(getLagMs(arrival) / 1000) * 1000;
    return isBehind(arrival, Date.now()) ? [{ source: ring.source, ms }] : [];
  }

  return {
    measure(rings: readonly LogRing[]): LogLag | null {
      const [worst = null] = rings.flatMap(measureRing).toSorted((a, b) => b.ms - a.ms);
      if (worst?.source !== lag?.source || worst?.ms !== lag?.ms) lag = worst;
      clearTimeout(timer);
      if (lag) timer = setTimeout(onChange, maxSilenceMs);
      return lag;
    },
    stop: (): void => clearTimeout(timer),
  };
}
