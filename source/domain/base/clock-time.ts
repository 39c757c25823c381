import { dayMs, minuteMs } from './duration.ts';

/** Returns the local time with its seconds, e.g. "14:03:27". */
export const formatTimeOfDay = (at: number): string => new Date(at).toLocaleTimeString('en-GB');

/** Returns the local time, e.g. "14:03". Unlike an age, a time does not keep changing on the screen. */
export function formatClockTime(at: number): string {
  // Slicing is eighty times faster than passing hour and minute options, and this runs per unresponsive node and frame.
  return formatTimeOfDay(at).slice(0, 5);
}

const weekdayNames = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** Formats the time in the local time zone, e.g. "2026-11-23 04:58". */
export function formatDateAndTime(at: number): string {
  const local = new Date(at - new Date(at).getTimezoneOffset() * minuteMs);
  return local.toISOString().slice(0, 16).replace('T', ' ');
}

/** Returns "04:58" for today, "Mon 04:58" for the last six days, and "11-23 04:58" before that. */
export function formatDayAndTime(at: number, now: number): string {
  const text = formatDateAndTime(at);
  if (text.slice(0, 10) === formatDateAndTime(now).slice(0, 10)) return text.slice(11);
  return now - at < 6 * dayMs ? `${weekdayNames[new Date(at).getDay()]} ${text.slice(11)}` : text.slice(5);
}
