import { Text } from 'ink';
import { memo, type ReactElement } from 'react';
import type { LogLevel } from '../../domain/logs/level.ts';
import type { LogLinePosition } from '../../domain/logs/order.ts';
import type { LogMark, LogRing } from '../../domain/logs/ring.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import { ListRow } from '../components/lines.tsx';
import type { LogReader } from '../core/log-view.ts';
import { levelColours } from '../core/theme.ts';
import type { Tone } from '../text/lines.ts';
import { buildLinePrefix, type LineHead, type LogFormat, logLineAt, markText, maxWrappedRows } from './format.ts';
import { buildLineBody, cutRow, type LogSpan, type LogSpanRow, wrapRows } from './line-rows.ts';

interface DrawnLine {
  readonly head: LineHead;
  readonly level: LogLevel;
  readonly rows: readonly LogSpanRow[];
  /** This is true if the line matches the search. */
  readonly isHit: boolean;
}

/** A line written by talos-tui itself, about an interruption of the log. */
interface DrawnMark {
  readonly mark: string;
}

export type Drawn = DrawnLine | DrawnMark;

/** Renders a page's lines. An unchanged line gives the same object, so that React does not re-render it. */
type Drawer = (places: readonly LogLinePosition[], format: LogFormat) => readonly Drawn[];

/** The mark is stored with the rendered line, because a line's mark can change later. */
interface Kept {
  readonly mark: LogMark | null;
  readonly drawn: Drawn;
}

/** This is keyed by ring rather than by log, because a reopened log gets a new ring with new line numbers. */
type Page = Map<LogRing, Map<number, Kept>>;

/** `nodeNames` returns the name of the node at an address. */
export function createDrawer(reader: LogReader, nodeNames: (address: string) => string): Drawer {
  /** Only the last page is cached, because lines can be long. */
  let kept: Page = new Map();
  let keptFor = '';

  function draw(place: LogLinePosition, mark: LogMark | null, format: LogFormat): Drawn {
    const { view, bodyWidth, rows, names, sourceWidth } = format;
    if (mark) {
      const { source } = place.ring;
      const text = markText(mark, nodeNames(source.address));
      const whose = sourceWidth === 0 ? '' : (names.get(getLogSourceKey(source))?.text ?? '');
      // The node's name is not repeated if the text already starts with it.
      return { mark: whose === '' || text.startsWith(whose) ? text : `${whose}: ${text}` };
    }
    const line = logLineAt(place);
    const body = buildLineBody(line.text, line, view.raw);
    const hits = reader.hitsIn(view, body.text);
    return {
      head: buildLinePrefix(place, line, format),
      level: line.level,
      rows: view.wrap
        ? wrapRows(body, hits, bodyWidth, Math.min(maxWrappedRows, rows))
        : [cutRow(body, hits, view.shift, bodyWidth)],
      isHit: hits.length > 0 || reader.hitsIn(view, line.text).length > 0,
    };
  }

  return (places, format) => {
    const { view, key, timeWidth, sourceWidth, clock } = format;
    // Ages change with the clock. Absolute times only change at the end of a day, and may then update a bit late.
    const times = view.times === 'relative' ? clock : view.times;
    const names = [...format.names.values()].map(({ text }) => text).join(' ');
    const all = [key, timeWidth, sourceWidth, times, view.shift, view.search, names].join('\n');
    const known: Page = keptFor === all ? kept : new Map();
    keptFor = all;
    kept = new Map();
    return places.map((place) => {
      const { ring, line } = place;
      const mark = ring.mark(line);
      const before = known.get(ring)?.get(line);
      const now = before && before.mark === mark ? before : { mark, drawn: draw(place, mark, format) };
      const ofRing = kept.get(ring) ?? new Map<number, Kept>();
      kept.set(ring, ofRing.set(line, now));
      return now.drawn;
    });
  };
}

/** One glyph before the line shows these states, so they are visible even without colours. */
interface LineSigns {
  readonly isCursor: boolean;
  readonly isChosen: boolean;
  readonly isMarked: boolean;
}

interface LogRowProps extends LineSigns {
  readonly drawn: Drawn;
  /** The index of this row within its wrapped line. */
  readonly row: number;
  readonly columns: number;
  /** Whether the log has the focus. */
  readonly focused: boolean;
}

function getGutterGlyph({ isCursor, isChosen, isMarked }: LineSigns, drawn: Drawn): string {
  if (isCursor) return isMarked ? '◆' : '▸';
  if (isChosen) return '┃';
  if (isMarked) return '●';
  return 'mark' in drawn || !drawn.isHit ? ' ' : '*';
}

const levelTones: Readonly<Partial<Record<LogLevel, Tone>>> = { 3: 'warning', 4: 'blocked', 5: 'blocked' };

function colour(name: string | null): { color?: string } {
  return name === null ? {} : { color: name };
}

function LogSpanText({ piece, level }: { readonly piece: LogSpan; readonly level: LogLevel }): ReactElement {
  if (piece.kind === 'hit') return <Text inverse>{piece.text}</Text>;
  if (piece.kind === 'message') return <Text {...colour(levelColours[level])}>{piece.text}</Text>;
  return <Text dimColor>{piece.text}</Text>;
}

function Head({ drawn, isFirst }: { readonly drawn: DrawnLine; readonly isFirst: boolean }): ReactElement {
  const { time, source, level } = drawn.head;
  if (!isFirst) return <Text>{' '.repeat(displayWidth(time + level + (source?.text ?? '')))}</Text>;
  return (
    <>
      <Text dimColor>{time}</Text>
      <Text bold {...colour(levelColours[drawn.level])}>
        {level}
      </Text>
      {source ? <Text {...colour(source.colour)}>{source.text}</Text> : null}
    </>
  );
}

function getSpanKey(row: LogSpanRow, index: number): string {
  return `${index} ${row[index]?.kind}`;
}

/** Shows one screen row of a log line, and re-renders only if that row changes. */
export const LogRow = memo(function LogRow({ drawn, row, columns, focused, ...signs }: LogRowProps): ReactElement {
  const sign = row === 0 ? getGutterGlyph(signs, drawn) : signs.isChosen ? '┃' : ' ';
  if ('mark' in drawn) {
    return (
      <Text dimColor wrap="truncate">
        {sign}
        {truncate(`── ${drawn.mark} ──`, columns - 2)}
      </Text>
    );
  }
  const spans = drawn.rows[row] ?? [];
  return (
    <ListRow isSelected={signs.isCursor && focused} tone={levelTones[drawn.level]}>
      {sign}
      <Head drawn={drawn} isFirst={row === 0} />
      {spans.map((piece, index) => (
        <LogSpanText key={getSpanKey(spans, index)} piece={piece} level={drawn.level} />
      ))}
    </ListRow>
  );
});
