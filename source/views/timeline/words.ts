import { day, minute } from '../../domain/duration.ts';
import { dateTimeText } from '../../domain/logs/times.ts';
import type { TimelineEntry } from '../../domain/timeline/types.ts';
import { listed } from '../../domain/words.ts';

const weekdays = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** "2026-11-23 04:58", in local time. */
export const dateAndMinute = (at: number): string => dateTimeText(at, 'local').slice(0, 16);

/** "04:58" today, "Mon 04:58" in the last days, "11-23 04:58" before that. */
export function dayAndMinute(at: number, now: number): string {
  const text = dateAndMinute(at);
  if (text.slice(0, 10) === dateAndMinute(now).slice(0, 10)) return text.slice(11);
  return now - at < 6 * day ? `${weekdays[new Date(at).getDay()]} ${text.slice(11)}` : text.slice(5);
}

/** "04:58" in the last 24 hours, "Mon" in the last days, "11-23" before that. */
export function dayOrMinute(at: number, now: number): string {
  const text = dayAndMinute(at, now);
  return now - at < day ? text.slice(-5) : text.replace(/ .*/, '');
}

/** Starts with "by" if it may have happened much earlier, while nobody watched. */
export const entryTime = ({ at, notBefore = at }: TimelineEntry, format: (at: number) => string): string =>
  `${at - notBefore > 10 * minute ? 'by ' : ''}${format(at)}`;

export const entryGlyph = ({ kind, gravity }: TimelineEntry): string =>
  kind === 'unwatched' ? '·' : { bad: '✖', warning: '▲', calm: '●' }[gravity];

/** Empty if it is about the whole cluster. */
export const entrySubject = ({ nodes }: TimelineEntry): string =>
  nodes.length > 2 ? `${nodes.length} nodes` : listed(nodes.map(({ name }) => name));

export const entryText = ({ text, isOngoing, kind }: TimelineEntry): string =>
  isOngoing && kind !== 'unwatched' ? `${text} (ongoing)` : text;

/** Whether any part of it is at or after this time. */
export const reachesInto = ({ at, endedAt, isOngoing }: TimelineEntry, since: number): boolean =>
  isOngoing || (endedAt ?? at) > since;
