import { formatDayAndTime } from '../../domain/base/clock-time.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { Timeline, TimelineEntry } from '../../domain/timeline/types.ts';
import { displayWidth, fitToWidth, wrapWords } from '../../text/width.ts';
import {
  entrySubjectText,
  formatDayOrTime,
  formatEntryTime,
  isActiveSince,
  timelineEntryGlyph,
  timelineEntryText,
} from '../../views/timeline/format.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { type Line, span, toLine, wrapToRows } from '../text/lines.ts';

const toneBySeverity = { bad: 'blocked', warning: 'warning', calm: 'passed' } as const;
const rankBySeverity = { bad: 0, warning: 1, calm: 2 } as const;
const maxSubjectWidth = 16;

/** In a pane narrower than this, events that are more than a day old show only their day. */
const minWidthForMinutes = 60;

/** Shows "2 nodes" if both names do not fit, because truncating would leave only the first. */
const shortSubjectText = (entry: TimelineEntry): string =>
  entry.nodes.length === 2 && displayWidth(entrySubjectText(entry)) > maxSubjectWidth
    ? '2 nodes'
    : entrySubjectText(entry);

/** Lists the entries in aligned columns. A gap has no time, which would repeat the heading's. */
function formatEntryLines(
  entries: readonly TimelineEntry[],
  now: number,
  columns: number,
  spareRows: number,
): readonly Line[] {
  const format = columns < minWidthForMinutes ? formatDayOrTime : formatDayAndTime;
  const formatTime = (entry: TimelineEntry): string =>
    entry.kind === 'unwatched' ? '' : formatEntryTime(entry, (at) => format(at, now));
  const getMaxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
  const timeWidth = getMaxWidth(entries.map(formatTime));
  const subjectWidth = Math.min(maxSubjectWidth, getMaxWidth(entries.map(shortSubjectText)));
  let spare = spareRows;
  return entries.flatMap((entry) => {
    const subject = entry.nodes.length === 0 ? '' : `${fitToWidth(shortSubjectText(entry), subjectWidth)}  `;
    const textWidth = columns - timeWidth - 3 - displayWidth(subject);
    const isGap = entry.kind === 'unwatched';
    const head = [
      span(`${formatTime(entry).padStart(timeWidth)} `, 'dim'),
      span(`${timelineEntryGlyph(entry)} `, isGap ? 'dim' : toneBySeverity[entry.severity]),
      span(subject, 'bold'),
    ];
    const indent = [span(' '.repeat(columns - textWidth))];
    const text = timelineEntryText(entry);
    const texts = wrapToRows(text, textWidth, 1 + spare);
    spare -= texts.length - 1;
    return texts.map((text, at) => [...(at === 0 ? head : indent), span(text, isGap ? 'dim' : 'plain')]);
  });
}

/** Shows as many entries as fit, newest first, and wrapped if there is room. Ongoing, then severe ones have priority. */
function fitEntryLines(entries: readonly TimelineEntry[], now: number, columns: number, rows: number): Line[] {
  const rank = ({ kind, severity, isOngoing }: TimelineEntry): number =>
    kind === 'unwatched' ? 3 : rankBySeverity[severity] - (isOngoing ? 3 : 0);
  const ranked = entries
    .map((entry) => ({ ...entry, at: entry.lastAt ?? entry.at }))
    .sort((a, b) => rank(a) - rank(b) || b.at - a.at);
  const count = ranked.length > rows ? Math.max(rows - 1, Math.min(1, rows)) : ranked.length;
  if (count <= 0) return [];
  const shown = ranked.slice(0, count).sort((a, b) => b.at - a.at);
  const more =
    count < Math.min(rows, ranked.length)
      ? [toLine(`and ${pluralize(ranked.length - count, 'more event')}`, 'dim')]
      : [];
  return [...formatEntryLines(shown, now, columns, rows - count - more.length), ...more];
}

/** For the main screen, lists the events since the user's last visit, then earlier ones if they fit. */
export function timelinePaneLines(
  { entries, lastLookedAt, isReading, missing }: Timeline,
  now: number,
  columns: number,
  rows: number,
): readonly Line[] {
  const since = lastLookedAt ?? 0;
  const recent = entries.filter((entry) => isActiveSince(entry, since));
  const earlier = entries.filter((entry) => !isActiveSince(entry, since) && entry.kind !== 'unwatched');
  const heading = lastLookedAt === null ? 'the last 30 days' : `since you last looked, ${formatDayAndTime(since, now)}`;
  const isQuiet = recent.every(({ kind }) => kind === 'unwatched');
  const emptyText = isReading ? 'asking the nodes …' : 'no events recorded';
  const lines = [
    sectionLine(heading, `${keyLabel('timeline', 't')} timeline`),
    ...fitEntryLines(recent, now, columns, Math.max(1, rows - 1)),
    ...(isQuiet ? [toLine(emptyText, isReading ? 'dim' : 'plain')] : []),
    // Name the missing sources, or an empty list would suggest that nothing happened.
    ...(isQuiet ? missing.flatMap((text) => wrapWords(text, columns).map((row) => toLine(row, 'dim'))) : []),
  ];
  const before = fitEntryLines(earlier, now, columns, rows - lines.length - 1);
  return [...lines, ...(before.length === 0 ? [] : [toLine('earlier', 'dim'), ...before])].slice(0, rows);
}
