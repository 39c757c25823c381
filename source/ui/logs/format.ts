import { formatTimeOfDay } from '../../domain/base/clock-time.ts';
import { parseShownLine, type ShownLine } from '../../domain/logs/entry.ts';
import { levelLetters } from '../../domain/logs/level.ts';
import type { LogLine } from '../../domain/logs/line.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import type { LogMark } from '../../domain/logs/ring.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import { formatLogTime, formatShortLogTime } from '../../domain/logs/times.ts';
import { memoize } from '../../state/selectors.ts';
import { displayWidth, fitToWidth, padEnd, splitGraphemes, truncate } from '../../text/width.ts';
import type { LogView } from '../core/log-view.ts';
import { maxAlignedLabelWidth, type SourceLabel } from './source-names.ts';

/** Widths are in terminal columns. */
export interface LogLayout {
  readonly rows: number;
  readonly columns: number;
  /** This is 0 if there is no space for the time. */
  readonly timeWidth: number;
  /** The width of the log's name, or 0 if only one log is shown. */
  readonly sourceWidth: number;
  readonly bodyWidth: number;
  readonly names: ReadonlyMap<string, SourceLabel>;
  readonly view: LogView;
  /** The time from which ages are calculated, in ms since the epoch. */
  readonly clock: number;
  /** This changes whenever the number of rows per line may change. */
  readonly key: string;
}

const gutterWidth = 1;
const levelWidth = 2;
const columnGapWidth = 1;
const narrowWidthThresholds = { withoutTime: 50, withoutMilliseconds: 110 };
/** These fit "04:58:06" and "04:58:06.551". */
const timeWidths = { short: 8, long: 12 };

const getLabelsThatFit = memoize((labels: LogLayout['names']) => {
  const shortLabels = new Map([...labels].map(([key, label]) => [key, { ...label, text: label.shortText }]));
  const hasLongLabel = [...labels.values()].some(({ text }) => displayWidth(text) > maxAlignedLabelWidth);
  return (isNarrow: boolean) => (isNarrow || hasLongLabel ? shortLabels : labels);
});

function getTimeWidth(columns: number): number {
  if (columns < narrowWidthThresholds.withoutTime) return 0;
  return columns < narrowWidthThresholds.withoutMilliseconds ? timeWidths.short : timeWidths.long;
}

/**
 * @param labels - the names of the visible logs, by `getLogSourceKey`
 * @param size - the space for log lines, without the title and the error line
 */
export function computeLogLayout(
  view: LogView,
  labels: LogLayout['names'],
  size: { readonly columns: number; readonly rows: number },
  clock: number,
): LogLayout {
  const { columns, rows } = size;
  const names = getLabelsThatFit(labels)(!view.raw && columns < narrowWidthThresholds.withoutMilliseconds);
  const maxNameWidth = Math.max(0, ...[...names.values()].map(({ text }) => displayWidth(text)));
  const sourceWidth = names.size < 2 ? 0 : Math.min(maxNameWidth, maxAlignedLabelWidth, Math.floor(columns / 4));
  const timeWidth = view.raw ? 0 : getTimeWidth(columns);
  const prefixWidth =
    gutterWidth +
    (timeWidth === 0 ? 0 : timeWidth + columnGapWidth) +
    (view.raw ? 0 : levelWidth) +
    (sourceWidth === 0 ? 0 : sourceWidth + columnGapWidth);
  const bodyWidth = Math.max(1, columns - prefixWidth - 1);
  const key = `${rows} ${bodyWidth} ${view.wrap} ${view.raw} ${view.isFull} ${view.shift} ${view.search}`;
  return { rows, columns, timeWidth, sourceWidth, bodyWidth, names, view, clock, key };
}

export function parseLogLineAt({ ring, line }: LinePosition): ShownLine & { readonly text: string } {
  const text = ring.text(line);
  return { text, ...parseShownLine(text, ring.time(line)) };
}

/** The time, log name and level that precede a line's text, each padded to its column. */
export interface LinePrefix {
  readonly time: string;
  readonly level: string;
  readonly source: SourceLabel | null;
}

function formatTimeColumn(time: number | null, { view, clock, timeWidth }: LogLayout): string {
  if (timeWidth === 0) return '';
  const text = (timeWidth === timeWidths.long ? formatLogTime : formatShortLogTime)(time, view.times, clock);
  return `${fitToWidth(text.trim(), timeWidth, 'right')} `;
}

/** Long names are cut in the middle, because they often differ at the end. */
function fitSourceName(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return padEnd(text, columns);
  const characters = splitGraphemes(text);
  let from = characters.length;
  let remainingWidth = Math.floor(columns / 2);
  while (from > 0 && remainingWidth >= displayWidth(characters[from - 1] ?? ''))
    remainingWidth -= displayWidth(characters[--from] ?? '');
  const end = characters.slice(from).join('');
  return padEnd(truncate(text, columns - displayWidth(end)) + end, columns);
}

export function buildLinePrefix({ ring }: LinePosition, line: LogLine, format: LogLayout): LinePrefix {
  const name = format.sourceWidth === 0 ? null : (format.names.get(getLogSourceKey(ring.source)) ?? null);
  return {
    time: formatTimeColumn(line.time, format),
    // Most lines are info, so the others stand out if it has no letter.
    level: format.view.raw ? '' : `${line.level === 2 && format.view.isFull ? ' ' : levelLetters[line.level]} `,
    source: name && { ...name, text: `${fitSourceName(name.text, format.sourceWidth)} ` },
  };
}

/** Returns the local time, such as "04:20:31". */
/** The most important part comes first, because the end of the line may be cut off. */
export function describeLogMark(mark: LogMark, nodeName: string): string {
  const timeRange = `${formatTimeOfDay(mark.from)} to ${formatTimeOfDay(mark.to)}`;
  switch (mark.kind) {
    case 'resumed':
      return `interrupted; no lines missing (${timeRange})`;
    case 'gap':
      return `interrupted; lines may be missing (${timeRange})`;
    case 'reboot':
      return `${nodeName} rebooted; unread lines are lost (${timeRange})`;
    case 'started':
      return `the container started (${formatTimeOfDay(mark.to)})`;
    case 'ended':
      return `the container ended (last line at ${formatTimeOfDay(mark.to)})`;
    case 'skipped':
      return `lines not loaded, because they do not fit the memory (${timeRange})`;
    case 'cut':
      return 'entry cut at 2,000 lines or 256 KiB; the rest follows as a new entry';
    case 'stalled':
      return `a line of 64 KiB or more stalled talosctl; lines are missing (${timeRange})`;
  }
}
