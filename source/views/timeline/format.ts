import { formatDayAndTime } from '../../domain/base/clock-time.ts';
import { formatNameList } from '../../domain/base/count-text.ts';
import { dayMs, minuteMs } from '../../domain/base/duration.ts';
import type { TimelineEntry } from '../../domain/timeline/types.ts';

/** Returns "04:58" for the last 24 hours, "Mon" for the last six days, and "11-23" before that. */
export function formatDayOrTime(at: number, now: number): string {
  const text = formatDayAndTime(at, now);
  return now - at < dayMs ? text.slice(-5) : text.replace(/ .*/, '');
}

/** Prefixes the time with "before" if the event may have happened much earlier, while the cluster was not being watched. */
export const formatEntryTime = ({ at, notBefore = at }: TimelineEntry, format: (at: number) => string): string =>
  `${at - notBefore > 10 * minuteMs ? 'before ' : ''}${format(at)}`;

export const timelineEntryGlyph = ({ kind, severity }: TimelineEntry): string =>
  kind === 'unwatched' ? '·' : { bad: '✖', warning: '▲', calm: '●' }[severity];

/** Names the entry's nodes. The text is empty if the entry is about the whole cluster. */
export const entrySubjectText = ({ nodes }: TimelineEntry): string =>
  nodes.length > 2 ? `${nodes.length} nodes` : formatNameList(nodes.map(({ name }) => name));

export const timelineEntryText = ({ text, isOngoing, kind }: TimelineEntry): string =>
  isOngoing && kind !== 'unwatched' ? `${text} (ongoing)` : text;

/** Returns true if the entry is ongoing or extends past this time. */
export const isActiveSince = ({ at, endedAt, isOngoing }: TimelineEntry, since: number): boolean =>
  isOngoing || (endedAt ?? at) > since;
