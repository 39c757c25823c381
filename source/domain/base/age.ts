import { dayMs, formatWholeUnit, hourMs, minuteMs } from './duration.ts';

/**
 * Ages are formatted in coarse steps, so that they rarely change. Times are in ms since the epoch, and durations in ms.
 * `now` is the state's coarse clock, which lags by up to a minute.
 */

/** Data that is older than this is shown as stale. */
const maxFreshAgeMs = 90_000;

/** The clock only advances in steps of this size, so events can be up to this far ahead of it. */
const clockResolutionMs = minuteMs;

/** Talos did not exist before 2018, so an earlier boot time means an unset clock (boards without an RTC). */
const earliestBootTimeMs = Date.UTC(2018, 0, 1);

const staleAgeLabels: readonly (readonly [number, string])[] = [
  [12 * hourMs, '12 h'],
  [5 * hourMs, '5 h'],
  [2 * hourMs, '2 h'],
  [hourMs, '1 h'],
  [30 * minuteMs, '30 min'],
  [10 * minuteMs, '10 min'],
  [5 * minuteMs, '5 min'],
  [maxFreshAgeMs, '2 min'],
];

/** Returns the age of stale data ("2 min", "5 min" … "12 h", "1 d"), or null if the data is fresh. */
export function formatStaleAge(answeredAt: number | null, now: number): string | null {
  if (answeredAt === null || now - answeredAt <= maxFreshAgeMs) return null;
  const age = now - answeredAt;
  if (age >= dayMs) return formatWholeUnit(age);
  return staleAgeLabels.find(([minAgeMs]) => age >= minAgeMs)?.[1] ?? null;
}

/** Returns "10 s" … "50 s", "1 min" … "59 min", "5 h" or "2 d". */
export function formatOutageAge(ms: number): string {
  const seconds = Math.max(1, Math.ceil(ms / 10_000)) * 10;
  if (seconds < 60) return `${seconds} s`;
  return ms < hourMs ? `${Math.floor(seconds / 60)} min` : formatWholeUnit(ms);
}

/** Returns ms since the epoch, or null for a missing time and for Go's year 1, which means "never". */
export function parseTimestamp(text: string | null | undefined): number | null {
  const at = Date.parse(text ?? '');
  return at > 0 ? at : null;
}

/** Returns null if there is no boot marker, or if the node's clock was not yet set. */
export function parseBootTime(bootMarker: string | null): number | null {
  const at = bootMarker === null ? Number.NaN : Date.parse(bootMarker);
  return at >= earliestBootTimeMs ? at : null;
}

/** Returns "<10 min", "10 min" … "50 min", "5 h" or "2 d", or null if the boot time is in the future. */
export function formatUptime(bootedAt: number | null, now: number): string | null {
  if (bootedAt === null || bootedAt > now + clockResolutionMs) return null;
  const up = now - bootedAt;
  if (up >= hourMs) return formatWholeUnit(up);
  return up < 10 * minuteMs ? '<10 min' : `${Math.floor(up / (10 * minuteMs)) * 10} min`;
}

/** A certificate's expiry is mentioned only if it is fewer than this many days away. */
const expiryWarningDays = 30;

/** Returns text such as "expires in 3 days", or null if the expiry is far off or unknown. */
export function describeExpiry(notAfter: number | null, now: number): string | null {
  if (notAfter === null) return null;
  const days = Math.floor((notAfter - now) / dayMs);
  if (days >= expiryWarningDays) return null;
  if (notAfter <= now) return 'has expired';
  if (days === 0) return 'expires today';
  return `expires in ${days} day${days === 1 ? '' : 's'}`;
}

/** Returns text such as "certificate expires today", or null if the expiry is far off or unknown. */
export function describeCertificateExpiry(notAfter: number | null, now: number): string | null {
  const expiry = describeExpiry(notAfter, now);
  return expiry && `certificate ${expiry}`;
}

/** Returns "364 days", "1 day", "today" or "expired", or "–" if the expiry is unknown. */
export function formatRemainingValidity(notAfter: number | null, now: number): string {
  if (notAfter === null) return '–';
  if (notAfter <= now) return 'expired';
  const days = Math.floor((notAfter - now) / dayMs);
  return days === 0 ? 'today' : `${days} day${days === 1 ? '' : 's'}`;
}

/** Minutes are rounded down to these steps, so that a list of new services does not change every minute. */
const roundedMinuteSteps = [1, 2, 5, 10, 20, 30];

/** Returns "<1 min", "5 min", "3 h" or "2 d", or "–" if the time is unknown. */
export function formatTimeSince(at: number | null, now: number): string {
  if (at === null) return '–';
  const age = now - at;
  if (age < minuteMs) return '<1 min';
  if (age < hourMs) return `${roundedMinuteSteps.findLast((step) => step * minuteMs <= age)} min`;
  return formatWholeUnit(age);
}

/** The same with every minute, for times that are compared with each other. */
export const formatExactTimeSince = (at: number, now: number): string =>
  now - at >= minuteMs && now - at < hourMs ? `${Math.floor((now - at) / minuteMs)} min` : formatTimeSince(at, now);

export function formatUtcDateTime(at: number): string {
  return `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
