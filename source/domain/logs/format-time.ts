import { dayMs, hourMs, minuteMs, secondMs } from '../base/duration.ts';

/**
 * Times are parsed by character code, because this runs for every arriving line. A time without a zone is UTC, because
 * Talos containers run in UTC.
 */

/** A time that was found in a text, in fractional epoch milliseconds. */
export interface ParsedTime {
  readonly time: number;
  /** The offset just after the time. */
  readonly end: number;
}

/** A year outside this range is assumed to be a number that only looks like a time. */
const minYear = 1970;
const maxYear = 2200;
const maxTimeMs = Date.UTC(maxYear + 1, 0, 1);

/** Returns NaN if there is no digit at the offset, so that every comparison fails. */
function readDigit(text: string, at: number): number {
  const value = text.charCodeAt(at) - 48;
  return value >= 0 && value <= 9 ? value : Number.NaN;
}

function readTwoDigits(text: string, at: number): number {
  const tens = text.charCodeAt(at) - 48;
  const ones = text.charCodeAt(at + 1) - 48;
  return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? 10 * tens + ones : Number.NaN;
}

function getDaysInMonth(year: number, month: number): number {
  if (month !== 2) return month === 4 || month === 6 || month === 9 || month === 11 ? 30 : 31;
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return isLeap ? 29 : 28;
}

/** `Date.UTC` is too slow to call for every line. */
const monthStarts = new Float64Array(12 * (maxYear - minYear + 1));

function getMonthStart(year: number, month: number): number {
  const index = 12 * (year - minYear) + month - 1;
  monthStarts[index] ||= Date.UTC(year, month - 1);
  return monthStarts[index];
}

/** Returns epoch milliseconds, or null if the time does not exist or a part is NaN. Months count from 1. */
export function toUtcTime(
  year: number,
  month: number,
  day: number,
  hours: number,
  minutes: number,
  seconds: number,
): number | null {
  const isDay = year >= minYear && year <= maxYear && month >= 1 && month <= 12;
  if (!isDay || !(day >= 1 && day <= getDaysInMonth(year, month))) return null;
  // A leap second has the number 60.
  if (!(hours <= 23 && minutes <= 59 && seconds <= 60)) return null;
  return getMonthStart(year, month) + (day - 1) * dayMs + hours * hourMs + minutes * minuteMs + seconds * secondMs;
}

/** Adds an optional fraction of a second at `at`, such as `.670166897` or `,123`, to `time`. */
function withFraction(text: string, at: number, time: number): ParsedTime {
  const mark = text.charCodeAt(at);
  if (mark !== 0x2e && mark !== 0x2c) return { time, end: at };
  let end = at + 1;
  let value = 0;
  let scale = secondMs;
  for (let next = text.charCodeAt(end) - 48; next >= 0 && next <= 9; next = text.charCodeAt(end) - 48) {
    end += 1;
    if (end - at > 10) continue;
    value = 10 * value + next;
    scale /= 10;
  }
  return end === at + 1 ? { time, end: at } : { time: time + value * scale, end };
}

/** Parses `2026-11-23?04:58:06.123` without a zone. `dash` is the character code of the date separator. */
function parseDateTime(text: string, at: number, dash: number): ParsedTime | null {
  if (text.charCodeAt(at + 4) !== dash || text.charCodeAt(at + 7) !== dash) return null;
  if (text.charCodeAt(at + 13) !== 0x3a || text.charCodeAt(at + 16) !== 0x3a) return null;
  const year = 100 * readTwoDigits(text, at) + readTwoDigits(text, at + 2);
  const hours = readTwoDigits(text, at + 11);
  const minutes = readTwoDigits(text, at + 14);
  const seconds = readTwoDigits(text, at + 17);
  const time = toUtcTime(year, readTwoDigits(text, at + 5), readTwoDigits(text, at + 8), hours, minutes, seconds);
  return time === null ? null : withFraction(text, at + 19, time);
}

/** Used to reject a time that ends in the middle of a word. */
function isAlphanumericAt(text: string, at: number): boolean {
  const code = text.charCodeAt(at) | 0x20;
  return readDigit(text, at) >= 0 || (code >= 0x61 && code <= 0x7a);
}

/** Converts `time` to UTC using the zone that follows it: `Z`, ` UTC`, `+02:00`, `-0700` or none. */
function withZone(text: string, { time, end: at }: ParsedTime): ParsedTime | null {
  const mark = text.charCodeAt(at);
  if (mark === 0x5a || mark === 0x7a) return { time, end: at + 1 };
  if (mark === 0x20 && text.startsWith(' UTC', at)) return { time, end: at + 4 };
  const hours = readTwoDigits(text, at + 1);
  if ((mark !== 0x2b && mark !== 0x2d) || Number.isNaN(hours)) return { time, end: at };
  const colon = text.charCodeAt(at + 3) === 0x3a ? 1 : 0;
  const minutes = readTwoDigits(text, at + 3 + colon);
  if (!(hours <= 23 && minutes <= 59)) return null;
  const offset = hours * hourMs + minutes * minuteMs;
  return { time: mark === 0x2b ? time - offset : time + offset, end: at + 5 + colon };
}

/** Parses RFC 3339, also with a space for `T`, a decimal comma, no colon in the zone, or no zone. */
export function parseIsoTime(text: string, at: number): ParsedTime | null {
  const between = text.charCodeAt(at + 10);
  if (between !== 0x54 && between !== 0x20 && between !== 0x74) return null;
  const parsed = parseDateTime(text, at, 0x2d);
  const zoned = parsed === null ? null : withZone(text, parsed);
  if (zoned === null || isAlphanumericAt(text, zoned.end)) return null;
  return zoned.time >= 0 && zoned.time < maxTimeMs ? zoned : null;
}

/** Parses `2026/11/23 04:57:51.362653`, as written by Go's log package. The fraction is optional. */
export function parseGoLogTime(text: string, at: number): ParsedTime | null {
  if (text.charCodeAt(at + 10) !== 0x20) return null;
  const parsed = parseDateTime(text, at, 0x2f);
  return parsed === null || isAlphanumericAt(text, parsed.end) ? null : parsed;
}

const numberPattern = /^\d{1,16}(?:\.\d{1,12})?(?:e\+?\d{1,2})?$/i;

/** Parses epoch seconds or milliseconds, which are told apart by their size. */
export function parseEpochTime(number: string): number | null {
  if (!numberPattern.test(number)) return null;
  const value = Number(number);
  if (value * secondMs < maxTimeMs) return value * secondMs;
  return value < maxTimeMs ? value : null;
}

/** Parses `1123 04:58:23.977616`, using the year that puts it closest to `near` (epoch milliseconds). */
export function parseKlogTime(text: string, at: number, near: number): number | null {
  const nearYear = new Date(near).getUTCFullYear();
  let nearest: number | null = null;
  for (const year of [nearYear, nearYear - 1, nearYear + 1]) {
    const month = readTwoDigits(text, at);
    const day = readTwoDigits(text, at + 2);
    const hours = readTwoDigits(text, at + 5);
    const minutes = readTwoDigits(text, at + 8);
    const time = toUtcTime(year, month, day, hours, minutes, readTwoDigits(text, at + 11));
    if (time === null) continue;
    // Most lines are this recent, and then no other year can be closer.
    if (Math.abs(time - near) < 4000 * hourMs) return withFraction(text, at + 13, time).time;
    if (nearest === null || Math.abs(time - near) < Math.abs(nearest - near)) nearest = time;
  }
  return nearest === null ? null : withFraction(text, at + 13, nearest).time;
}
