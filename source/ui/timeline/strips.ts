import { formatDayAndTime } from '../../domain/base/clock-time.ts';
import { hourMs } from '../../domain/base/duration.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { TimelineEntry } from '../../domain/timeline/types.ts';
import { selectNodes } from '../../state/selectors.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { blankLine, type Line, span } from '../text/lines.ts';

/** The marks are ordered by priority. Each has its own glyph, so that the strip works without colours. */
const spanByMark = {
  bad: span('█', 'blocked'),
  warning: span('▲', 'warning'),
  calm: span('●', 'passed'),
  unwatched: span('·', 'dim'),
  quiet: span('─', 'passed'),
} as const;
type StripMark = keyof typeof spanByMark;
const marksByPriority = Object.keys(spanByMark) as readonly StripMark[];

const stripDurationsMs = [hourMs, 6 * hourMs, 24 * hourMs, 7 * 24 * hourMs, 30 * 24 * hourMs];

/** Returns the shortest duration that reaches back to the oldest entry. */
export function getStripDurationMs(entries: readonly TimelineEntry[], now: number): number {
  const age = Math.max(0, ...entries.map(({ at }) => now - at));
  return stripDurationsMs.find((durationMs) => durationMs >= age) ?? Math.max(...stripDurationsMs);
}

/** Returns a node's mark for each column up to `now`. The time before the first entry is marked as not watched. */
export function getStripMarks(
  entries: readonly TimelineEntry[],
  address: string,
  now: number,
  width: number,
): readonly StripMark[] {
  const durationMs = getStripDurationMs(entries, now);
  const toColumn = (at: number): number => Math.min(width - 1, Math.floor(width - ((now - at) / durationMs) * width));
  const first = toColumn(Math.min(now, ...entries.map(({ at }) => at)));
  const strip = Array.from({ length: width }, (_, column): StripMark => (column < first ? 'unwatched' : 'quiet'));
  for (const { kind, severity, at, endedAt, isOngoing, nodes } of entries) {
    if (nodes.length > 0 && !nodes.some((node) => node.address === address)) continue;
    const mark = kind === 'unwatched' ? kind : severity;
    const last = toColumn(isOngoing ? now : (endedAt ?? at));
    for (let column = Math.max(0, toColumn(at)); column <= last; column++) {
      if (marksByPriority.indexOf(mark) < marksByPriority.indexOf(strip[column] ?? 'quiet')) strip[column] = mark;
    }
  }
  return strip;
}

/** A page with fewer rows than this shows no strips, because the list needs the space. */
const minPageRows = 30;
const maxStripNodes = 6;
const maxNameWidth = 20;

/** Draws a strip for each marked node (or every node if none is marked), with a time axis below. */
export function timelineStripLines(screen: Screen, columns: number): readonly Line[] {
  const { entries } = screen.sources.timeline.getState();
  const { nodes, clock } = screen.cluster();
  const { marked } = screen.view.getState();
  const shown = selectNodes(nodes).filter(({ address }) => marked.length === 0 || marked.includes(address));
  if (screen.layout().page < minPageRows || shown.length > maxStripNodes || entries.length === 0) return [];
  const nameWidth = Math.min(maxNameWidth, Math.max(...shown.map((node) => displayWidth(nodeName(node)))));
  const width = columns - nameWidth - 6;
  const start = formatDayAndTime(clock - getStripDurationMs(entries, clock), clock);
  const legend = '█ problem  ▲ warning  ● event  · not watched';
  const axis = `${start}${fitToWidth(legend, Math.floor((width + legend.length) / 2) - start.length, 'right')}`;
  return [
    blankLine,
    ...shown.map((node) => [
      span(`   ${fitToWidth(nodeName(node), nameWidth)}  `, 'bold'),
      ...getStripMarks(entries, node.address, clock, width).map((mark) => spanByMark[mark]),
    ]),
    [span(`${' '.repeat(nameWidth + 5)}${fitToWidth(axis, width - 3)}now`, 'dim')],
  ];
}
