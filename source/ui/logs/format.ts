import { levelLetters } from '../../domain/logs/level.ts';
import { type LogLine, readLine } from '../../domain/logs/line.ts';
import type { LinePlace } from '../../domain/logs/order.ts';
import type { LogMark } from '../../domain/logs/ring.ts';
import { sourceKey } from '../../domain/logs/source.ts';
import { clockText, shortClockText } from '../../domain/logs/times.ts';
import { clip, displayWidth, graphemes, padEnd, toWidth } from '../../text/width.ts';
import type { LogView } from '../core/log-view.ts';
import { type Body, bodyOf, wrappedHeight } from './line-rows.ts';
import { mostOfSource, type SourceName } from './source-names.ts';

/** The layout of log lines, in columns. */
export interface LogFormat {
  readonly rows: number;
  readonly columns: number;
  /** Width of the time; 0 if there is no space for it. */
  readonly timeWidth: number;
  /** Width of the log's name; 0 if there is only one log. */
  readonly sourceWidth: number;
  readonly bodyWidth: number;
  readonly names: ReadonlyMap<string, SourceName>;
  readonly view: LogView;
  /** The time to calculate ages from, in ms since the epoch. */
  readonly clock: number;
  /** Changes whenever the number of rows per line may change. */
  readonly key: string;
}

const signWidth = 1;
const levelWidth = 2;
const gap = 1;
const narrow = { withoutTime: 50, withoutMilliseconds: 110 };
/** "04:58:06" and "04:58:06.551". */
const timeWidths = { short: 8, long: 12 };
/** A line of 64 KiB must not fill more than the screen. */
export const mostWrapped = 200;

function timeWidthOf(columns: number): number {
  if (columns < narrow.withoutTime) return 0;
  return columns < narrow.withoutMilliseconds ? timeWidths.short : timeWidths.long;
}

/**
 * @param names - names of the visible logs by `sourceKey`
 * @param size - space for log lines, without title and error
 */
export function formatOf(
  view: LogView,
  names: LogFormat['names'],
  size: { readonly columns: number; readonly rows: number },
  clock: number,
): LogFormat {
  const { columns, rows } = size;
  const widest = Math.max(0, ...[...names.values()].map(({ text }) => displayWidth(text)));
  const sourceWidth = names.size < 2 ? 0 : Math.min(widest, mostOfSource, Math.floor(columns / 4));
  const timeWidth = view.raw ? 0 : timeWidthOf(columns);
  const before =
    signWidth +
    (timeWidth === 0 ? 0 : timeWidth + gap) +
    (view.raw ? 0 : levelWidth) +
    (sourceWidth === 0 ? 0 : sourceWidth + gap);
  const bodyWidth = Math.max(1, columns - before - 1);
  const key = `${rows} ${bodyWidth} ${view.wrap} ${view.raw}`;
  return { rows, columns, timeWidth, sourceWidth, bodyWidth, names, view, clock, key };
}

export function logLineAt({ ring, line }: LinePlace): LogLine & { readonly text: string } {
  const text = ring.text(line);
  return { text, ...readLine(text, ring.time(line)) };
}

export function bodyAt(place: LinePlace, { view }: LogFormat): Body {
  const line = logLineAt(place);
  return bodyOf(line.text, line, view.raw);
}

/** Number of rows per line, valid as long as the format does not change. */
export function heightsOf(format: LogFormat): (place: LinePlace) => number {
  if (!format.view.wrap) return () => 1;
  const most = Math.min(mostWrapped, format.rows);
  return (place) => (place.ring.mark(place.line) ? 1 : wrappedHeight(bodyAt(place, format), format.bodyWidth, most));
}

/** Time, level and log name before the text of a line, each in its own column. */
export interface LineHead {
  readonly time: string;
  readonly level: string;
  readonly source: SourceName | null;
}

function timeText(time: number | null, { view, clock, timeWidth }: LogFormat): string {
  if (timeWidth === 0) return '';
  const text = (timeWidth === timeWidths.long ? clockText : shortClockText)(time, view.times, clock);
  return `${toWidth(text.trim(), timeWidth, 'right')} `;
}

/** Long names are cut in the middle, because they often differ at the end. */
function nameText(text: string, columns: number): string {
  if (displayWidth(text) <= columns) return padEnd(text, columns);
  const characters = graphemes(text);
  let from = characters.length;
  let room = Math.floor(columns / 2);
  while (from > 0 && room >= displayWidth(characters[from - 1] ?? '')) room -= displayWidth(characters[--from] ?? '');
  const end = characters.slice(from).join('');
  return padEnd(clip(text, columns - displayWidth(end)) + end, columns);
}

export function headOf({ ring }: LinePlace, line: LogLine, format: LogFormat): LineHead {
  const name = format.sourceWidth === 0 ? null : (format.names.get(sourceKey(ring.source)) ?? null);
  return {
    time: timeText(line.time, format),
    level: format.view.raw ? '' : `${levelLetters[line.level]} `,
    source: name && { ...name, text: `${nameText(name.text, format.sourceWidth)} ` },
  };
}

/** E.g. "04:20:31" in local time. */
function secondText(time: number): string {
  return new Date(time).toLocaleTimeString('en-GB');
}

/** The text of a mark in one line, most important part first, because the end may be cut off. */
export function markText(mark: LogMark, nodeName: string): string {
  const span = `${secondText(mark.from)} to ${secondText(mark.to)}`;
  switch (mark.kind) {
    case 'resumed':
      return `interrupted; no lines missing (${span})`;
    case 'gap':
      return `interrupted; lines may be missing (${span})`;
    case 'reboot':
      return `${nodeName} rebooted; unread lines are lost (${span})`;
    case 'replaced':
      return `the container was replaced; following the new one (${secondText(mark.to)})`;
    case 'stalled':
      return `a line of 64 KiB or more stalled talosctl; lines are missing (${span})`;
  }
}
