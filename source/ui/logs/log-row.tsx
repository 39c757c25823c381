import { Text } from 'ink';
import { memo, type ReactElement } from 'react';
import type { LogLevel } from '../../domain/logs/level.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import type { LogMark, LogRing } from '../../domain/logs/ring.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { ListRow } from '../components/lines.tsx';
import type { LogReader } from '../core/log-view.ts';
import { levelColours } from '../core/theme.ts';
import type { Tone } from '../text/lines.ts';
import { buildLineRows, hasSearchHit } from './entry-rows.ts';
import { buildLinePrefix, describeLogMark, type LinePrefix, type LogLayout, parseLogLineAt } from './format.ts';
import type { LogSpan, LogSpanRow } from './line-rows.ts';

interface RenderedLine {
  readonly head: LinePrefix;
  readonly level: LogLevel;
  readonly rows: readonly LogSpanRow[];
  readonly isHit: boolean;
}

/** A line written by talos-tui itself, about an interruption of the log. */
interface RenderedInterruption {
  readonly mark: string;
}

export type RenderedLogEntry = RenderedLine | RenderedInterruption;

/** Renders a page's lines. An unchanged line gives the same object, so that React does not re-render it. */
type LineRenderer = (places: readonly LinePosition[], format: LogLayout) => readonly RenderedLogEntry[];

/** The mark is stored with the rendered line, because a line's mark can change later. */
interface CachedLine {
  readonly mark: LogMark | null;
  readonly drawn: RenderedLogEntry;
}

/** This is keyed by ring rather than by log, because a reopened log gets a new ring with new line numbers. */
type LineCache = Map<LogRing, Map<number, CachedLine>>;

export function createLineRenderer(reader: LogReader, nodeNames: (address: string) => string): LineRenderer {
  /** Only the last page is cached, because lines can be long. */
  let cache: LineCache = new Map();
  let cachedKey = '';

  function draw(position: LinePosition, mark: LogMark | null, format: LogLayout): RenderedLogEntry {
    const { view, names, sourceWidth } = format;
    if (mark) {
      const { source } = position.ring;
      const text = describeLogMark(mark, nodeNames(source.address));
      const sourceName = sourceWidth === 0 ? '' : (names.get(getLogSourceKey(source))?.text ?? '');
      // The node's name is not repeated if the text already starts with it.
      return { mark: sourceName === '' || text.startsWith(sourceName) ? text : `${sourceName}: ${text}` };
    }
    const line = parseLogLineAt(position);
    const rows = buildLineRows(position, format, line);
    return {
      head: buildLinePrefix(position, line, format),
      level: position.ring.level(position.line),
      rows,
      isHit: hasSearchHit(rows) || reader.hitsIn(view, line.text).length > 0,
    };
  }

  return (places, format) => {
    const { view, key, timeWidth, sourceWidth, clock } = format;
    // Ages change with the clock. Absolute times only change at the end of a day, and may then update a bit late.
    const times = view.times === 'relative' ? clock : view.times;
    const names = [...format.names.values()].map(({ text }) => text).join(' ');
    const cacheKey = [key, timeWidth, sourceWidth, times, view.shift, view.search, names].join('\n');
    const previousCache: LineCache = cachedKey === cacheKey ? cache : new Map();
    cachedKey = cacheKey;
    cache = new Map();
    return places.map((position) => {
      const { ring, line } = position;
      const mark = ring.mark(line);
      const before = previousCache.get(ring)?.get(line);
      const now = before && before.mark === mark ? before : { mark, drawn: draw(position, mark, format) };
      const ringCache = cache.get(ring) ?? new Map<number, CachedLine>();
      cache.set(ring, ringCache.set(line, now));
      return now.drawn;
    });
  };
}

/** One glyph before the line shows these states, so they are visible even without colours. */
interface LineFlags {
  readonly isCursor: boolean;
  readonly isChosen: boolean;
  readonly isMarked: boolean;
}

interface LogRowProps extends LineFlags {
  readonly drawn: RenderedLogEntry;
  /** The index of this row within its wrapped line. */
  readonly row: number;
  readonly columns: number;
  readonly focused: boolean;
}

function getGutterGlyph({ isCursor, isChosen, isMarked }: LineFlags, drawn: RenderedLogEntry): string {
  if (isCursor) return isMarked ? '◆' : '▸';
  if (isChosen) return '┃';
  if (isMarked) return '●';
  return 'mark' in drawn || !drawn.isHit ? ' ' : '*';
}

const toneByLevel: Readonly<Partial<Record<LogLevel, Tone>>> = { 3: 'warning', 4: 'blocked', 5: 'blocked' };

function toColourProps(name: string | null): { color?: string } {
  return name === null ? {} : { color: name };
}

function LogSpanText({ span, level }: { readonly span: LogSpan; readonly level: LogLevel }): ReactElement {
  if (span.kind === 'hit') return <Text inverse>{span.text}</Text>;
  if (span.kind === 'message') return <Text {...toColourProps(levelColours[level])}>{span.text}</Text>;
  return <Text dimColor>{span.text}</Text>;
}

function LinePrefixText({ drawn, isFirst }: { readonly drawn: RenderedLine; readonly isFirst: boolean }): ReactElement {
  const { time, source, level } = drawn.head;
  if (!isFirst) return <Text>{' '.repeat(displayWidth(time + level + (source?.text ?? '')))}</Text>;
  return (
    <>
      <Text dimColor>{time}</Text>
      {source ? <Text {...toColourProps(source.colour)}>{source.text}</Text> : null}
      <Text bold {...toColourProps(levelColours[drawn.level])}>
        {level}
      </Text>
    </>
  );
}

function getSpanKey(row: LogSpanRow, index: number): string {
  return `${index} ${row[index]?.kind}`;
}

/** Shows one screen row of a log line, and re-renders only if that row changes. */
export const LogRow = memo(function LogRow({ drawn, row, columns, focused, ...flags }: LogRowProps): ReactElement {
  const glyph = row === 0 ? getGutterGlyph(flags, drawn) : flags.isChosen ? '┃' : ' ';
  if ('mark' in drawn) {
    return (
      <Text dimColor wrap="truncate">
        {glyph}
        {truncate(`── ${drawn.mark} ──`, columns - 2)}
      </Text>
    );
  }
  const spans = drawn.rows[row] ?? [];
  return (
    <ListRow isSelected={flags.isCursor && focused} tone={toneByLevel[drawn.level]}>
      {glyph}
      <LinePrefixText drawn={drawn} isFirst={row === 0} />
      {spans.map((part, index) => (
        <LogSpanText key={getSpanKey(spans, index)} span={part} level={drawn.level} />
      ))}
    </ListRow>
  );
});
