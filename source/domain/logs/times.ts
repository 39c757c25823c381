import { dayMs, formatWholeUnit, hourMs, minuteMs, parseGoDuration, secondMs } from '../base/duration.ts';
import { toUtcTime } from './format-time.ts';

export type LogTimeMode = 'local' | 'utc' | 'relative';

const timeColumnWidth = 12;

/** Returns `04:58:06.551` for today, `11-22 04:58` for another day, or `3 min`, padded to 12 columns. */
export function formatLogTime(time: number | null, mode: LogTimeMode, now: number): string {
  if (time === null) return ' '.repeat(timeColumnWidth);
  return (mode === 'relative' ? formatRelativeTime(now - time) : formatAbsoluteTime(time, mode, now)).padStart(
    timeColumnWidth,
  );
}

const weekdayLabels = ['Su', 'Mo', 'Tu', 'We', 'Th', 'Fr', 'Sa'];
const maxWeekdayAgeMs = 6 * dayMs;

/** Returns at most 8 columns: `04:58:06` for today, `Mo 04:58` for recent days, and `11-22` before that. */
export function formatShortLogTime(time: number | null, mode: LogTimeMode, now: number): string {
  if (time === null) return '';
  if (mode === 'relative') return formatRelativeTime(now - time);
  const shown = formatLogDateTime(time, mode);
  const date = shown.slice(0, 10);
  if (date === formatLogDateTime(now, mode).slice(0, 10)) return shown.slice(11, 19);
  if (time > now || now - time >= maxWeekdayAgeMs) return date.slice(5);
  return `${weekdayLabels[new Date(date).getUTCDay()]} ${shown.slice(11, 16)}`;
}

function formatAbsoluteTime(time: number, mode: 'local' | 'utc', now: number): string {
  const shown = formatLogDateTime(time, mode);
  return shown.slice(0, 10) === formatLogDateTime(now, mode).slice(0, 10) ? shown.slice(11, 23) : shown.slice(5, 16);
}

/** Returns e.g. `2026-11-23 04:58:06.551`. */
export function formatLogDateTime(time: number, mode: 'local' | 'utc'): string {
  if (mode === 'utc') return new Date(time).toISOString().replace('T', ' ');
  const date = new Date(time);
  const [month, monthDay, hours, minutes, seconds] = [
    date.getMonth() + 1,
    date.getDate(),
    date.getHours(),
    date.getMinutes(),
    date.getSeconds(),
  ].map((part) => String(part).padStart(2, '0'));
  const fraction = String(date.getMilliseconds()).padStart(3, '0');
  return `${date.getFullYear()}-${month}-${monthDay} ${hours}:${minutes}:${seconds}.${fraction}`;
}

/** Clocks differ a little, so less than a minute ahead counts as now. */
function formatRelativeTime(ago: number): string {
  const length = Math.abs(ago);
  if (length < minuteMs) return '<1 min';
  return ago < 0 ? `in ${formatWholeUnit(length)}` : formatWholeUnit(length);
}

/** Go has no unit for days. The limits keep the time within the range of a Date. */
const relativeTimePattern = /^-?(?=\d)(?:(\d{1,5})d)?((?:\d{1,6}h)?(?:\d{1,7}m)?(?:\d{1,8}s)?)$/;
const timeOfDayPattern = /^(\d{1,2}):(\d\d)(?::(\d\d)(\.\d{1,9})?)?(?: ?(Z|UTC))?$/i;
const dateTimePattern =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d{1,2}):(\d\d)(?::(\d\d)(\.\d{1,9})?)?)?(?: ?(Z|UTC|[+-]\d\d:?\d\d))?$/i;

const invalidTimeMessage = 'not a time: 04:20, 2026-11-23 04:20 (with Z for UTC), or 10m, 2h30m, 1d for that long ago';

/**
 * Parses `04:20[:31]` (the latest such time up to `now`), `2026-11-23`, `2026-11-23 04:20[:31]`, RFC 3339, or an age
 * such as `10m`, `-2h30m` or `1d` into epoch milliseconds. A time without a zone is local.
 */
export function parseTimeInput(text: string, now: number): number | { readonly problem: string } {
  const trimmed = text.trim();
  return (
    parseRelativeTime(trimmed, now) ??
    parseTimeOfDay(trimmed, now) ??
    parseDateTime(trimmed) ?? { problem: invalidTimeMessage }
  );
}

function parseRelativeTime(text: string, now: number): number | null {
  const match = relativeTimePattern.exec(text);
  if (!match) return null;
  const [, days = '0', rest = ''] = match;
  return now - Number(days) * dayMs - (parseGoDuration(rest) ?? 0);
}

/** The parts are year, month (from 1), day, hours, minutes and seconds. */
type DateTimeParts = readonly [number, number, number, number, number, number];

/** Returns null if there is no such time. An empty `zone` means local time. */
function toEpochMs(shown: DateTimeParts, fraction: string | undefined, zone: string): number | null {
  const utc = toUtcTime(...shown);
  if (utc === null) return null;
  const [year, month, ...others] = shown;
  const time = zone === '' ? new Date(year, month - 1, ...others).getTime() : utc - parseZoneOffsetMs(zone);
  return time + secondMs * Number(fraction ?? 0);
}

/** Returns NaN if the offset is out of range. */
function parseZoneOffsetMs(zone: string): number {
  const parts = /^([+-])(\d\d):?(\d\d)$/.exec(zone);
  if (parts === null) return 0;
  const [, sign, hours, minutes] = parts;
  const offset = Number(hours) * hourMs + Number(minutes) * minuteMs;
  return Number(hours) > 23 || Number(minutes) > 59 ? Number.NaN : Number(`${sign}${offset}`);
}

function parseTimeOfDay(text: string, now: number): number | null {
  const match = timeOfDayPattern.exec(text);
  if (match === null) return null;
  const [, hours, minutes, seconds, fraction, zone = ''] = match;
  const onDay = (date: Date) => {
    const days: readonly [number, number, number] =
      zone === ''
        ? [date.getFullYear(), date.getMonth() + 1, date.getDate()]
        : [date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()];
    return toEpochMs([...days, Number(hours), Number(minutes), Number(seconds ?? 0)], fraction, zone);
  };
  const today = onDay(new Date(now));
  if (today === null || today <= now) return today;
  const date = new Date(now);
  // Use the calendar, because a day with a clock change does not have 24 hours.
  return onDay(
    zone === '' ? new Date(date.getFullYear(), date.getMonth(), date.getDate() - 1, 12) : new Date(now - dayMs),
  );
}

function parseDateTime(text: string): number | null {
  const match = dateTimePattern.exec(text);
  if (match === null) return null;
  const [, year, month, date, hours, minutes, seconds, fraction, zone = ''] = match;
  const [h, m, s] = [hours, minutes, seconds].map((part) => Number(part ?? 0));
  const shown: DateTimeParts = [Number(year), Number(month), Number(date), h ?? 0, m ?? 0, s ?? 0];
  const time = toEpochMs(shown, fraction, zone);
  return time === null || Number.isNaN(time) ? null : time;
}
