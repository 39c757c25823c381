import { setImmediate } from 'node:timers/promises';
import { pluralize } from '../../domain/base/count-text.ts';
import { levelNames } from '../../domain/logs/level.ts';
import { getPatternText } from '../../domain/logs/pattern-line.ts';
import { createPatternMarks } from '../../domain/logs/pattern-marks.ts';
import { sortPatterns } from '../../domain/logs/pattern-order.ts';
import { createPatternTable, type LogPattern } from '../../domain/logs/pattern-table.ts';
import { isGapMark, type LogRing } from '../../domain/logs/ring.ts';
import { describeLogMark } from '../../ui/logs/format.ts';
import {
  getPatternExample,
  getPatternMessage,
  isHarmlessPattern,
  layoutPatternRows,
  type PatternRowOptions,
} from '../../ui/logs/pattern-rows.ts';
import type { Span, Tone } from '../../ui/text/lines.ts';
import { type AnsiColour, colourise, formatLogSourceLabel, type LogOutputStyle, toIsoTime } from './format.ts';
import { findEndLine, findStartLine, type LogMergerOptions } from './merger.ts';
import type { LogPrinter, LogPrinterOptions } from './printer.ts';
import type { PatternsQuery } from './query.ts';

interface PatternPrinterOptions extends Pick<LogPrinterOptions, 'output' | 'note' | 'dropReason'> {
  readonly rings: readonly LogRing[];
  readonly limits: LogMergerOptions;
  readonly query: PatternsQuery;
  readonly style: LogOutputStyle;
  /** Messages are cut to fit this width, which is infinite in a pipe. */
  readonly columns: number;
}

function formatPatternJson(pattern: LogPattern, { marks, nodeNames }: PatternRowOptions): string {
  const onlyNode = marks.findOnlyNode(pattern);
  return JSON.stringify({
    pattern: getPatternText(pattern),
    level: pattern.level === 0 ? null : levelNames[pattern.level],
    count: pattern.count,
    firstAt: toIsoTime(pattern.firstAt),
    lastAt: toIsoTime(pattern.lastAt),
    isNew: marks.isNew(pattern),
    isHarmless: isHarmlessPattern(pattern),
    onlyNode: onlyNode && nodeNames(onlyNode),
    logs: [...pattern.byRing].map(([{ source }, { count }]) => {
      const { address, kind, name } = source;
      return { node: nodeNames(address), address, kind, source: name, count };
    }),
    message: getPatternMessage(pattern),
    text: getPatternExample(pattern),
  });
}

const coloursByTone: Readonly<Partial<Record<Tone, AnsiColour>>> = {
  dim: 'dim',
  bold: 'bold',
  warning: 'yellow',
  blocked: 'red',
};

function formatPatternTable(
  patterns: readonly LogPattern[],
  layout: PatternRowOptions,
  hasColours: boolean,
): readonly string[] {
  if (patterns.length === 0) return [];
  const { head, toRow } = layoutPatternRows({ ...layout, isMasked: !hasColours });
  const paint = ({ text, tone }: Span): string => colourise((hasColours && coloursByTone[tone]) || null, text);
  return [head, ...patterns.map((pattern) => toRow(pattern).map(paint).join(''))];
}

function describeMissingLines({ rings, limits, style: { nodeNames }, dropReason }: PatternPrinterOptions): string[] {
  return rings.flatMap((ring) => {
    const mark = [...ring.marks.values()].findLast(isGapMark);
    const texts = [
      ...(findStartLine(ring, limits) < ring.first ? [`the oldest lines were dropped, because ${dropReason}`] : []),
      ...(mark ? [describeLogMark(mark, nodeNames(ring.source.address))] : []),
    ];
    return texts.map((text) => `${formatLogSourceLabel(ring.source, nodeNames)}: ${text}`);
  });
}

/** Ctrl+C is handled between two slices. */
const sliceMs = 50;

/** Prints one row, or one JSON object, for each pattern of the lines that `logs` would print. */
export function createPatternPrinter(options: PatternPrinterOptions): LogPrinter {
  const { rings, limits, query, style, columns, output, note } = options;
  const problems = describeMissingLines(options);
  return {
    get notes() {
      return problems.length;
    },
    async print() {
      const getRange = (ring: LogRing) => ({ from: findStartLine(ring, limits), to: findEndLine(ring, limits) });
      const table = createPatternTable(rings, limits.test, getRange);
      while (table.advance(sliceMs, () => performance.now())) await setImmediate();
      const marks = createPatternMarks(table, query.newSince);
      const layout = {
        table,
        marks,
        columns,
        order: query.order,
        nodeNames: style.nodeNames,
        times: 'local',
        now: style.clock(),
      } as const;
      const patterns = sortPatterns([...table.patterns.values()], query.order);
      const lines =
        style.kind === 'json'
          ? patterns.map((pattern) => formatPatternJson(pattern, layout))
          : formatPatternTable(patterns, layout, style.colours);
      if (!(await output.write(lines.map((line) => `${line}\n`).join('')))) return false;
      if (table.ungroupedCount > 0) {
        problems.push(
          `too many patterns: ${pluralize(table.ungroupedCount, 'line')} not grouped; use --grep or --since`,
        );
      }
      for (const problem of problems) note(problem);
      if (query.newSince !== null && !marks.hasEarlierLines)
        note('nothing is marked as new, because no lines from before --new-since were read');
      return true;
    },
  };
}
