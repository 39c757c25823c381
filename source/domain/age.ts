import { day, formatWholeUnit, hour, minute } from './duration.ts';

/**
 * Ages in coarse steps, so that they rarely change. All times are in ms since the epoch, durations in ms. "now" is the
 * one coarse clock of the state, which lags up to a minute.
 */

/** Older data counts as late. */
const lateAfter = 90_000;

/** The clock only advances in steps of this size, so events can be up to this far ahead of it. */
const clockStep = minute;

/**
 * Talos did not exist before. An earlier boot time means the clock was not set yet (boards without a real-time clock).
 */
const earliestBoot = Date.UTC(2018, 0, 1);

const lateSteps: readonly (readonly [number, string])[] = [
  [12 * hour, '12 h'],
  [5 * hour, '5 h'],
  [2 * hour, '2 h'],
  [hour, '1 h'],
  [30 * minute, '30 min'],
  [10 * minute, '10 min'],
  [5 * minute, '5 min'],
  [lateAfter, '2 min'],
];

/** The age of late data: "2 min", "5 min", "10 min", "30 min", "1 h" … "12 h", "1 d"; null if it is not late. */
export function lateness(answeredAt: number | null, now: number): string | null {
  if (answeredAt === null || now - answeredAt <= lateAfter) return null;
  const age = now - answeredAt;
  if (age >= day) return formatWholeUnit(age);
  return lateSteps.find(([least]) => age >= least)?.[1] ?? null;
}

/** In ms since the epoch; null if missing, and for Go's year 1, which stands for "never". */
export function momentOf(text: string | null | undefined): number | null {
  const at = Date.parse(text ?? '');
  return at > 0 ? at : null;
}

/** Boot time from the boot marker; null if there is no marker or the clock was not set yet. */
export function bootTime(bootMarker: string | null): number | null {
  const at = bootMarker === null ? Number.NaN : Date.parse(bootMarker);
  return at >= earliestBoot ? at : null;
}

/** Uptime: "<10 min", "10 min" … "50 min", "5 h", "2 d"; null if the boot lies in the future. */
export function uptime(bootedAt: number | null, now: number): string | null {
  if (bootedAt === null || bootedAt > now + clockStep) return null;
  const up = now - bootedAt;
  if (up >= hour) return formatWholeUnit(up);
  return up < 10 * minute ? '<10 min' : `${Math.floor(up / (10 * minute)) * 10} min`;
}

/** Certificates valid for longer are not mentioned. */
const soonDays = 30;

/** E.g. "expires in 3 days"; null if that is far off or unknown. */
export function expiryText(notAfter: number | null, now: number): string | null {
  if (notAfter === null) return null;
  const days = Math.floor((notAfter - now) / day);
  if (days >= soonDays) return null;
  if (notAfter <= now) return 'has expired';
  if (days === 0) return 'expires today';
  return `expires in ${days} day${days === 1 ? '' : 's'}`;
}

/** When a certificate expires, as text; null if that is far off or unknown. */
export function certificateText(notAfter: number | null, now: number): string | null {
  const expiry = expiryText(notAfter, now);
  return expiry && `certificate ${expiry}`;
}

/** How long a certificate is still valid: "364 days", "1 day", "today", "expired"; "–" if unknown. */
export function validityText(notAfter: number | null, now: number): string {
  if (notAfter === null) return '–';
  if (notAfter <= now) return 'expired';
  const days = Math.floor((notAfter - now) / day);
  return days === 0 ? 'today' : `${days} day${days === 1 ? '' : 's'}`;
}

/** Minutes go in these steps. Otherwise a list of services that just started would change every minute. */
const minuteSteps = [1, 2, 5, 10, 20, 30];

/** How long ago something happened: "<1 min", "5 min", "3 h", "2 d"; "–" if unknown. */
export function timeSince(at: number | null, now: number): string {
  if (at === null) return '–';
  const age = now - at;
  if (age < minute) return '<1 min';
  if (age < hour) return `${minuteSteps.findLast((step) => step * minute <= age)} min`;
  return formatWholeUnit(age);
}
