/** The units of time, in milliseconds. */
export const secondMs = 1000;
export const minuteMs = 60 * secondMs;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

const nsByGoUnit: Readonly<Record<string, number>> = { h: 3600e9, m: 60e9, s: 1e9, ms: 1e6, µs: 1e3, us: 1e3, ns: 1 };

/** Parses a duration such as "51h59m46s" or "1.5s" into ms. Returns null for any other text. */
export function parseGoDuration(text: string): number | null {
  if (text === '0') return 0;
  if (!/^(\d+(\.\d+)?(h|m|s|ms|µs|us|ns))+$/.test(text)) return null;
  const parts = [...text.matchAll(/([\d.]+)(ms|µs|us|ns|[hms])/g)];
  // Whole nanoseconds make "1.1s" equal to "1100ms".
  const partsNs = parts.map(([, count, unit = '']) => Math.round(Number(count) * (nsByGoUnit[unit] ?? 0)));
  return partsNs.reduce((sum, ns) => sum + ns, 0) / 1e6;
}

/** Returns e.g. "41 s", "2 min 41 s", "5 min" or "1 h 2 min". */
export function formatDuration(ms: number): string {
  const whole = Math.max(0, Math.round(ms / secondMs)) * secondMs;
  if (whole < minuteMs) return `${whole / secondMs} s`;
  const [big, bigUnit, small, smallUnit] =
    whole < hourMs ? [minuteMs, 'min', secondMs, 's'] : [hourMs, 'h', minuteMs, 'min'];
  const rest = Math.floor((whole % big) / small);
  return `${Math.floor(whole / big)} ${bigUnit}${rest > 0 ? ` ${rest} ${smallUnit}` : ''}`;
}

/** Uses coarse steps so that the text rarely changes, e.g. "<10 s", "20 s", "3 min" or "2 h". */
export function formatCoarseDuration(ms: number): string {
  if (ms < 10 * secondMs) return '<10 s';
  if (ms < minuteMs) return `${Math.floor(ms / (10 * secondMs)) * 10} s`;
  return ms < hourMs ? `${Math.floor(ms / minuteMs)} min` : `${Math.floor(ms / hourMs)} h`;
}

/** The `image` estimate allows for about 50 s of API server downtime, plus 30 to 120 s that each new image must run. */
const typicalDurationLabels = { reboot: '1 to 5 min', image: '1 to 3 min', setting: 'a few seconds' } as const;

/** Describes how long one node takes from confirmation to result, based on the nodes finished in this run, if any. */
export function describeTypicalDuration(
  durationsMs: readonly number[],
  work: keyof typeof typicalDurationLabels = 'reboot',
): string {
  if (durationsMs.length === 0) return `usually ${typicalDurationLabels[work]}`;
  const [shortest, longest] = [Math.min(...durationsMs), Math.max(...durationsMs)].map(formatDuration);
  if (durationsMs.length === 1) return `the last node took ${shortest}`;
  return shortest === longest ? `earlier nodes took ${shortest} each` : `earlier nodes took ${shortest} to ${longest}`;
}

/** Describes a node that is down. `respondedAt` is in epoch milliseconds, or null if it never responded. */
export function describeLastSeen(respondedAt: number | null, now: number, isBackSoon: boolean): string {
  const seen = respondedAt === null ? 'not seen yet' : `last seen ${formatCoarseDuration(now - respondedAt)} ago`;
  return isBackSoon ? `${seen} · usually back after 1–5 min` : seen;
}

/** Formats a duration in its largest whole unit: "5 min", "3 h", "2 d". */
export function formatWholeUnit(ms: number): string {
  if (ms < hourMs) return `${Math.floor(ms / minuteMs)} min`;
  return ms < dayMs ? `${Math.floor(ms / hourMs)} h` : `${Math.floor(ms / dayMs)} d`;
}

/** Returns e.g. "2 minutes" or "90 seconds". */
export function formatTrialDuration(seconds: number): string {
  if (seconds % 60 !== 0) return `${seconds} seconds`;
  return seconds === 60 ? 'a minute' : `${seconds / 60} minutes`;
}

export const formatClockOffset = (milliseconds: number): string =>
  milliseconds < 1000 ? `${Math.round(milliseconds)} ms` : `${(milliseconds / 1000).toFixed(1)} s`;

export function formatTimeSpan(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}
