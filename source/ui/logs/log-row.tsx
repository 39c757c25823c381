import { Text } from 'ink';
import { memo, type ReactElement } from 'react';
import type { Level } from '../../domain/logs/level.ts';
import type { LinePlace } from '../../domain/logs/order.ts';
import type { LogMark, LogRing } from '../../domain/logs/ring.ts';
import { sourceKey } from '../../domain/logs/source.ts';
import { clip, displayWidth } from '../../text/width.ts';
import { ListRow } from '../components/lines.tsx';
import type { LogReader } from '../core/log-view.ts';
import { levelColours } from '../core/theme.ts';
import type { Tone } from '../text/lines.ts';
import { headOf, type LineHead, type LogFormat, logLineAt, markText, mostWrapped } from './format.ts';
import { bodyOf, cutRow, type LogPiece, type PieceRow, wrapRows } from './line-rows.ts';

/** A line prepared for the screen. */
interface DrawnLine {
  readonly head: LineHead;
  readonly level: Level;
  readonly rows: readonly PieceRow[];
  /** True if it matches the search. */
  readonly isHit: boolean;
}

/** A line written by talos-tui itself, about an interruption of the log. */
interface DrawnMark {
  readonly mark: string;
}

export type Drawn = DrawnLine | DrawnMark;

/** Draws the lines of a page. Returns the same object for an unchanged line, so that it does not re-render. */
type Drawer = (places: readonly LinePlace[], format: LogFormat) => readonly Drawn[];

/** A drawn line with its mark, because the mark can change later. */
interface Kept {
  readonly mark: LogMark | null;
  readonly drawn: Drawn;
}

/** By ring, not by log: a reopened log gets a new ring with new line numbers. */
type Page = Map<LogRing, Map<number, Kept>>;

/** @param nodeNames - returns the name of a node for its address */
export function createDrawer(reader: LogReader, nodeNames: (address: string) => string): Drawer {
  /** Only for the last page, because lines can be long. */
  let kept: Page = new Map();
  let keptFor = '';

  function draw(place: LinePlace, mark: LogMark | null, format: LogFormat): Drawn {
    const { view, bodyWidth, rows, names, sourceWidth } = format;
    if (mark) {
      const { source } = place.ring;
      const text = markText(mark, nodeNames(source.address));
      const whose = sourceWidth === 0 ? '' : (names.get(sourceKey(source))?.text ?? '');
      // Do not repeat the node's name if the text already starts with it.
      return { mark: whose === '' || text.startsWith(whose) ? text : `${whose}: ${text}` };
    }
    const line = logLineAt(place);
    const body = bodyOf(line.text, line, view.raw);
    const hits = reader.hitsIn(view, body.text);
    return {
      head: headOf(place, line, format),
      level: line.level,
      rows: view.wrap
        ? wrapRows(body, hits, bodyWidth, Math.min(mostWrapped, rows))
        : [cutRow(body, hits, view.shift, bodyWidth)],
      isHit: hits.length > 0 || reader.hitsIn(view, line.text).length > 0,
    };
  }

  return (places, format) => {
    const { view, key, timeWidth, sourceWidth, clock } = format;
    // Ages change with the clock. Times only change at the end of a day, and may then update a little later.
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

/** States of a line. One sign before it shows them, also without colours. */
interface LineSigns {
  readonly isCursor: boolean;
  readonly isChosen: boolean;
  readonly isMarked: boolean;
}

interface LogRowProps extends LineSigns {
  readonly drawn: Drawn;
  /** Which of the line's rows this is. */
  readonly row: number;
  readonly columns: number;
  /** Whether the log has the keys. */
  readonly focused: boolean;
}

function signOf({ isCursor, isChosen, isMarked }: LineSigns, drawn: Drawn): string {
  if (isCursor) return isMarked ? '◆' : '▸';
  if (isChosen) return '┃';
  if (isMarked) return '●';
  return 'mark' in drawn || !drawn.isHit ? ' ' : '*';
}

const levelTones: Readonly<Partial<Record<Level, Tone>>> = { 3: 'warning', 4: 'blocked', 5: 'blocked' };

function colour(name: string | null): { color?: string } {
  return name === null ? {} : { color: name };
}

function PieceText({ piece, level }: { readonly piece: LogPiece; readonly level: Level }): ReactElement {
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

function pieceKey(row: PieceRow, index: number): string {
  return `${index} ${row[index]?.kind}`;
}

/** One screen row of a line. Only re-renders if something in it changes. */
export const LogRow = memo(function LogRow({ drawn, row, columns, focused, ...signs }: LogRowProps): ReactElement {
  const sign = row === 0 ? signOf(signs, drawn) : signs.isChosen ? '┃' : ' ';
  if ('mark' in drawn) {
    return (
      <Text dimColor wrap="truncate">
        {sign}
        {clip(`── ${drawn.mark} ──`, columns - 2)}
      </Text>
    );
  }
  const pieces = drawn.rows[row] ?? [];
  return (
    <ListRow isSelected={signs.isCursor && focused} tone={levelTones[drawn.level]}>
      {sign}
      <Head drawn={drawn} isFirst={row === 0} />
      {pieces.map((piece, index) => (
        <PieceText key={pieceKey(pieces, index)} piece={piece} level={drawn.level} />
      ))}
    </ListRow>
  );
});
