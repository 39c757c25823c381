import { keyLabel } from '../../domain/base/custom-keys.ts';
import { displayWidth } from '../../text/width.ts';
import { type DetailLine, type SheetRow, type SheetSection, splitDetailLines } from '../../views/sheet.ts';
import { createResultCache } from '../core/cache.ts';
import { columnGap, formatCell, layoutColumns, type PlacedColumn } from '../text/columns.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { defaultLabelWidth, type Line, labelledLines, span, wrapHanging } from '../text/lines.ts';

const formatCells = (cells: readonly string[], placed: readonly PlacedColumn[]): readonly string[] =>
  placed.map((column, index) =>
    index === placed.length - 1 ? formatCell(cells, column) : `${formatCell(cells, column)}${' '.repeat(columnGap)}`,
  );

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
  const hasTones = section.columns.some(({ hasTone }) => hasTone);
  const toRowLine = ({ cells, tone = 'plain', isOld }: SheetRow): Line => {
    const texts = formatCells(cells, placed);
    if (!hasTones) return [span(texts.join(''), tone)];
    return texts.map((text, index) => {
      const { hasTone, isLabel } = section.columns[placed[index]?.at ?? 0] ?? {};
      return span(text, hasTone ? tone : isOld || isLabel ? 'dim' : 'plain');
    });
  };
  return {
    placed,
    titles: [span(formatCells(titles, placed).join('').trimEnd(), 'dim')],
    rows: section.rows.map(toRowLine),
  };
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
