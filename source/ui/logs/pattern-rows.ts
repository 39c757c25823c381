import { cleanMessage } from '../../domain/doctor/logs/evidence-line.ts';
import { isHarmlessMessage } from '../../domain/doctor/logs/harmless-messages.ts';
import { listEntryLines } from '../../domain/logs/entry.ts';
import { levelLetters } from '../../domain/logs/level.ts';
import { getEntryMessage, getPatternText } from '../../domain/logs/pattern-line.ts';
import { listPatternNodes, type PatternMarks } from '../../domain/logs/pattern-marks.ts';
import type { PatternOrder } from '../../domain/logs/pattern-order.ts';
import { splitPatternParts } from '../../domain/logs/pattern-parts.ts';
import { countOverTime, type LogPattern, type PatternTable } from '../../domain/logs/pattern-table.ts';
import { formatShortLogTime, type LogTimeMode } from '../../domain/logs/times.ts';
import { drawGraph, valuesPerCell } from '../../text/graph.ts';
import { fitToWidth, maxWidth, truncate, truncateMiddle, wrapWords } from '../../text/width.ts';
import { minWideColumns } from '../format/layout.ts';
import { type Line, type Span, span, type Tone } from '../text/lines.ts';

/** Returns the pattern's newest line, or '' if it has been dropped. */
export const getPatternExample = ({ newest }: LogPattern): string => newest?.ring.text(newest.line) ?? '';

export function getPatternMessage(pattern: LogPattern): string {
  const { newest } = pattern;
  const texts = newest ? listEntryLines(newest).map((line) => newest.ring.text(line)) : [];
  return cleanMessage(getEntryMessage(texts)) || getPatternText(pattern);
}

export function isHarmlessPattern(pattern: LogPattern, message = getPatternMessage(pattern)): boolean {
  const kind = pattern.newest?.ring.source.kind;
  return (
    pattern.level < 5 && isHarmlessMessage(kind === 'kernel' || kind === 'earlier-boot' ? 'kernel' : 'service', message)
  );
}

const tonesByLevel: readonly Tone[] = ['plain', 'plain', 'plain', 'warning', 'blocked', 'blocked'];

function wrapMessage(text: string, width: number, maxRows: number, cut: typeof truncate): readonly string[] {
  const [first = text, next] = maxRows > 1 ? wrapWords(text, width) : [];
  if (next === undefined) return [cut(text, width)];
  return [first, ...wrapMessage(text.trimStart().slice(first.length).trimStart(), width, maxRows - 1, cut)];
}

/** Shows the level and the newest message. By default, a long one loses its middle, because the cause is at the end. */
export function patternMessageLines(
  pattern: LogPattern,
  columns: number,
  maxRows: number,
  { isMasked = false, cut = truncateMiddle } = {},
): readonly Line[] {
  const example = getPatternMessage(pattern);
  const message = isMasked && pattern.count > 1 ? cleanMessage(getPatternText(pattern)) : example;
  // Measuring all of a 64 KiB line would delay the frame.
  const kept = 2 * columns * maxRows;
  const ends = message.length > 2 * kept ? message.slice(0, kept) + message.slice(-kept) : message;
  const tone = isHarmlessPattern(pattern, example) ? 'dim' : tonesByLevel[pattern.level];
  return wrapMessage(ends, Math.max(1, columns - 2), maxRows, cut).map((text, row) => [
    span(`${row === 0 ? levelLetters[pattern.level] : ' '} `, tone),
    ...splitPatternParts(text).map((part, at) => span(part, at % 2 ? 'dim' : tone)),
  ]);
}

export const patternMessageLine = (pattern: LogPattern, columns: number, isMasked = false): Line =>
  patternMessageLines(pattern, columns, 1, { isMasked, cut: truncate }).flat();

export interface PatternRowOptions {
  readonly table: PatternTable;
  readonly marks: PatternMarks;
  readonly nodeNames: (address: string) => string;
  /** A narrow table has one time: the first if it is sorted by that, or else the last. */
  readonly order: PatternOrder;
  readonly columns: number;
  readonly times: LogTimeMode;
  readonly now: number;
  /** Replaces the variable parts of a repeated message, for output that cannot dim them. */
  readonly isMasked?: boolean;
}

interface PatternColumn {
  readonly title: string;
  /** A column of width 0 is left out. */
  readonly width: number;
  readonly align?: 'right';
  cell(pattern: LogPattern): Span;
}

const maxNodeNameWidth = 16;
const maxTrendHeight = 3 / 4;

function defineTrendColumn({ startByRing, patterns }: PatternTable, width: number): PatternColumn {
  const from = Math.min(...startByRing.values());
  const to = [...patterns.values()].reduce((max, { lastAt }) => Math.max(max, lastAt), from);
  const first = [...patterns.values()].reduce((min, { firstAt }) => Math.min(min, firstAt), from);
  const cell = (pattern: LogPattern): Span => {
    const counts = countOverTime(pattern, first, to, width * valuesPerCell);
    // A single line makes a low bar, and no bar touches the row above.
    const top = Math.max(4, ...counts) / maxTrendHeight;
    return span(drawGraph(counts.map((count) => (count === 0 ? null : count / top))).join(''), 'low');
  };
  return { title: 'TREND', width, cell };
}

function defineNodesColumn({ table, marks, nodeNames }: PatternRowOptions): PatternColumn {
  const names = [...new Set([...table.startByRing.keys()].map(({ source }) => nodeNames(source.address)))];
  const nameWidth = Math.min(maxNodeNameWidth, Math.max(4, maxWidth(names)));
  const cell = (pattern: LogPattern): Span => {
    const nodes = listPatternNodes(pattern);
    if (nodes.length > 1) return span(`${nodes.length} nodes`, 'dim');
    const name = truncateMiddle(nodeNames(nodes[0] ?? ''), nameWidth);
    return marks.findOnlyNode(pattern) === null ? span(name, 'dim') : span(`only ${name}`, 'bold');
  };
  return { title: 'NODES', width: names.length > 1 ? 'only '.length + nameWidth : 0, cell };
}

/** Lays out the table of patterns, for the page and for `logs --patterns`. */
export function layoutPatternRows(options: PatternRowOptions): {
  head: string;
  messageWidth: number;
  toRow(pattern: LogPattern): Line;
} {
  const { table, marks, order, columns, times, now } = options;
  const isWide = columns >= minWideColumns;
  const time = (at: number): Span => span(formatShortLogTime(at, times, now), 'dim');
  const countWidth = Math.max(5, String(table.lineCount).length);
  const all: readonly PatternColumn[] = [
    { title: 'COUNT', width: countWidth, align: 'right', cell: ({ count }) => span(String(count)) },
    defineTrendColumn(table, isWide ? 12 : 6),
    { title: 'FIRST', width: isWide || order === 'newest' ? 8 : 0, cell: ({ firstAt }) => time(firstAt) },
    { title: 'LAST', width: isWide || order !== 'newest' ? 8 : 0, cell: ({ lastAt }) => time(lastAt) },
    defineNodesColumn(options),
    {
      title: '',
      width: marks.hasEarlierLines ? 3 : 0,
      cell: (pattern) => span(marks.isNew(pattern) ? 'new' : '', 'bold'),
    },
  ];
  const shown = all.filter(({ width }) => width > 0);
  const pad = (text: string, { width, align }: PatternColumn): string =>
    fitToWidth(text, width, align) + (isWide ? '  ' : ' ');
  const head = shown.map((column) => pad(column.title, column)).join('');
  return {
    head: `${head}MESSAGE`,
    // The level's letter and a space come first.
    messageWidth: columns - head.length - 2,
    toRow: (pattern) => [
      ...shown.map((column) => {
        const { text, tone } = column.cell(pattern);
        return span(pad(text, column), tone);
      }),
      ...patternMessageLine(pattern, columns - head.length, options.isMasked),
    ],
  };
}
