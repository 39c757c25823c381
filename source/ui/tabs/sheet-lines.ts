import { keyLabel } from '../../domain/base/custom-keys.ts';
import { displayWidth } from '../../text/width.ts';
import type { SheetColumn } from '../../views/sheet.ts';
import { type DetailLine, type SheetRow, type SheetSection, splitDetailLines } from '../../views/sheet.ts';
import type { Tone } from '../../views/tone.ts';
import { createResultCache } from '../core/cache.ts';
import { columnGap, formatCell, layoutColumns, type PlacedColumn } from '../text/columns.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { meterLine } from '../text/graph.ts';
import {
  defaultLabelWidth,
  joinSameTones,
  type Line,
  labelledLines,
  lineToText,
  span,
  wrapHanging,
} from '../text/lines.ts';

export const cursorIndentSpan = span('   ');

/** The table spans from the cursor column to one space before the right edge. */
export const getTableWidth = (columns: number): number => columns - cursorIndentSpan.text.length - 1;

/** Holds a section's column titles and rows, fitted to the width. */
export interface SectionLines {
  readonly placed: readonly PlacedColumn[];
  readonly titles: Line;
  readonly rows: readonly Line[];
}

/** A directory may have 20,000 entries, so they are measured once per change instead of on every key press. */
const cacheSectionLines = createResultCache<SectionLines>();

const noOtherSections: readonly SheetSection[] = [];

/** @param others - all sections of the sheet; sections with the same columns are aligned with each other */
export function getSectionLines(section: SheetSection, maxWidth: number, others = noOtherSections): SectionLines {
  return cacheSectionLines(section, [maxWidth, others], () => {
    const sameColumnSections = others.filter((other) => other !== section && other.columns === section.columns);
    return buildSectionLines(section, maxWidth, sameColumnSections);
  });
}

function buildSectionLines(
  section: SheetSection,
  maxWidth: number,
  sameColumnSections: readonly SheetSection[],
): SectionLines {
  const titles = section.columns.map(({ title }) => title);
  const measured = [section, ...sameColumnSections].flatMap(({ rows }) => rows.map(({ cells }) => cells));
  const placed = layoutColumns(section.columns, [titles, ...measured], maxWidth);
  const meters = planMeters(section, placed, maxWidth);
  const hasTones = section.columns.some(({ hasTone }) => hasTone);
  const toSpans = (cells: readonly string[], getTone: (column?: SheetColumn) => Tone, row?: SheetRow): Line =>
    placed.flatMap((column, index) => {
      const tone = getTone(section.columns[column.at]);
      const gap = span(index < placed.length - 1 ? ' '.repeat(columnGap) : '', tone);
      return [span(formatCell(cells, column), tone), ...(meters.get(column.at)?.(row) ?? []), gap];
    });
  const toRowLine = (row: SheetRow): Line => {
    const getTone = (column?: SheetColumn): Tone => {
      if (!hasTones || column?.hasTone) return row.tone ?? 'plain';
      return row.isOld || column?.isLabel ? 'dim' : 'plain';
    };
    return joinSameTones(toSpans(row.cells, getTone, row));
  };
  const titleText = lineToText(toSpans(titles, () => 'dim'));
  return { placed, titles: [span(titleText.trimEnd(), 'dim')], rows: section.rows.map(toRowLine) };
}

const meterWidths = { min: 5, max: 20 };

/** Meters take only the width that the cells leave. Returns what draws a row's meter, by the index of its column. */
function planMeters({ columns, rows }: SheetSection, placed: readonly PlacedColumn[], maxWidth: number) {
  const metered = columns.filter(({ meter }, index) => meter && placed.some(({ at }) => at === index));
  const spare = placed.reduce((left, { width }) => left - width - columnGap, maxWidth + columnGap);
  const width = Math.min(meterWidths.max, Math.floor(spare / metered.length) - 1);
  const meters = new Map<number, (row?: SheetRow) => Line>();
  for (const column of width >= meterWidths.min ? metered : []) {
    const { title, meter } = column;
    const isPercent = meter === 'percent';
    const top = isPercent ? 100 : rows.reduce((largest, { amounts }) => Math.max(largest, amounts?.[title] ?? 0), 0);
    meters.set(columns.indexOf(column), (row) => {
      const amount = row?.amounts?.[title] ?? null;
      if (amount === null) return [span(' '.repeat(width + 1))];
      return [span(' '), ...meterLine((100 * amount) / (top || 1), width, isPercent ? undefined : 'low')];
    });
  }
  return meters;
}

/** Labels get at most this width, which leaves most of the line for the text. */
const maxLabelWidth = 24;

/** @param maxLines - the most lines of a value to show; `d` shows all of them */
export function sheetDetailLines(
  detail: DetailLine,
  columns: number,
  width: number = defaultLabelWidth,
  maxLines: number = Number.POSITIVE_INFINITY,
): readonly Line[] {
  const { label, text, kind, tone = 'plain' } = detail;
  if (kind === 'command') return fullCommandLines(text, columns);
  if (label === null) {
    // Continuation lines align with the text, not with its glyph or indentation.
    const [mark = ''] = /^ *([✔▲✖…→+-] )?/.exec(text) ?? [];
    return wrapHanging(` ${mark}`, text.slice(mark.length), columns, tone);
  }
  const rest = (lines: number): string => `… ${lines} lines: ${keyLabel('details', 'd')}`;
  return splitDetailLines(detail, maxLines, rest).flatMap((line, at) =>
    labelledLines(at === 0 ? label : '', line, columns, tone, width),
  );
}

/** Shows all details of a row with aligned texts, keeping event times and field names whole. */
export function allDetailLines(details: readonly DetailLine[], columns: number): readonly Line[] {
  const longestLabelWidth = details.reduce(
    (maxSoFar, { label }) => Math.max(maxSoFar, displayWidth(label ?? '')),
    defaultLabelWidth,
  );
  return details.flatMap((detail) => sheetDetailLines(detail, columns, Math.min(longestLabelWidth, maxLabelWidth)));
}
