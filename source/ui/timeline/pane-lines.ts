import type { Timeline, TimelineEntry } from '../../domain/timeline/types.ts';
import { pluralize } from '../../domain/words.ts';
import { displayWidth, fitToWidth, wrapWords } from '../../text/width.ts';
import {
  entryGlyph,
  entrySubject,
  entryText,
  entryTime,
  formatDayAndTime,
  formatDayOrTime,
  reachesInto,
} from '../../views/timeline/words.ts';
import { blank, type Line, span, toLine } from '../text/lines.ts';

const tones = { bad: 'blocked', warning: 'warning', calm: 'passed' } as const;
const ranks = { bad: 0, warning: 1, calm: 2 } as const;
const maxSubjectWidth = 16;

/** In a narrower pane, events that are more than a day old show only their day. */
const minWidthForMinutes = 60;

/** Shows "2 nodes" if both names do not fit, because truncating would leave only the first. */
const shortSubject = (entry: TimelineEntry): string =>
  entry.nodes.length === 2 && displayWidth(entrySubject(entry)) > maxSubjectWidth ? '2 nodes' : entrySubject(entry);

/** Returns the lines of each entry, with aligned columns. An entry gets at most three lines. */
function formatEntryBlocks(entries: readonly TimelineEntry[], now: number, columns: number): readonly Line[][] {
  const format = columns < minWidthForMinutes ? formatDayOrTime : formatDayAndTime;
  const formatTime = (entry: TimelineEntry): string => entryTime(entry, (at) => format(at, now));
  const getMaxWidth = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));
  const timeWidth = getMaxWidth(entries.map(formatTime));
  const subjectWidth = Math.min(maxSubjectWidth, getMaxWidth(entries.map(shortSubject)));
  return entries.map((entry) => {
    const subject = entry.nodes.length === 0 ? '' : `${fitToWidth(shortSubject(entry), subjectWidth)}  `;
    const indent = timeWidth + 3 + displayWidth(subject);
    const [first = '', second = '', ...rest] = wrapWords(entryText(entry), Math.max(10, columns - indent));
    const isGap = entry.kind === 'unwatched';
    return [
      [
        span(`${formatTime(entry).padStart(timeWidth)} `, 'dim'),
        span(`${entryGlyph(entry)} `, isGap ? 'dim' : tones[entry.gravity]),
        span(subject, 'bold'),
        span(first, isGap ? 'dim' : 'plain'),
      ],
      ...[second, rest.join(' ')].filter(Boolean).map((text) => toLine(`${' '.repeat(indent)}${text}`)),
    ];
  });
}

/** Shows as many entries as fit, newest first. Ongoing, then severe, then recent entries have priority. */
function fitted(entries: readonly TimelineEntry[], now: number, columns: number, rows: number): Line[] {
  const rank = ({ kind, gravity, isOngoing }: TimelineEntry): number =>
    kind === 'unwatched' ? 3 : ranks[gravity] - (isOngoing ? 3 : 0);
  const best = entries.toSorted((a, b) => rank(a) - rank(b) || b.at - a.at);
  for (let count = Math.min(rows, best.length); count > 0; count--) {
    const shown = best.slice(0, count).sort((a, b) => b.at - a.at);
    const more = count < best.length ? [toLine(`and ${pluralize(best.length - count, 'more event')}`, 'dim')] : [];
    const lines = [...formatEntryBlocks(shown, now, columns).flat(), ...more];
    if (lines.length <= rows) return lines;
  }
  return [];
}

/** Shows the events since the user's last visit on the first screen, then earlier ones if they fit. */
export function timelineLines(
  { entries, lastLookedAt, isReading, missing }: Timeline,
  now: number,
  columns: number,
  rows: number,
): readonly Line[] {
  const since = lastLookedAt ?? 0;
  const recent = entries.filter((entry) => reachesInto(entry, since));
  const earlier = entries.filter((entry) => !reachesInto(entry, since) && entry.kind !== 'unwatched');
  if (isReading && entries.length === 0) return [toLine('asking the nodes …', 'dim')];
  const heading = lastLookedAt === null ? 'the last 30 days' : `since you last looked, ${formatDayAndTime(since, now)}`;
  const isQuiet = recent.every(({ kind }) => kind === 'unwatched');
  const quiet = isReading ? 'asking the nodes …' : 'no events recorded';
  const lines = [
    toLine(heading, 'dim'),
    ...fitted(recent, now, columns, rows - 1),
    ...(isQuiet ? [toLine(quiet, isReading ? 'dim' : 'plain')] : []),
    // Name the missing sources, or an empty list would suggest that nothing happened.
    ...(isQuiet ? missing.flatMap((text) => wrapWords(text, columns).map((one) => toLine(one, 'dim'))) : []),
  ];
  const before = fitted(earlier, now, columns, rows - lines.length - 2);
  return [...lines, ...(before.length === 0 ? [] : [blank, toLine('earlier', 'dim'), ...before])].slice(0, rows);
}
