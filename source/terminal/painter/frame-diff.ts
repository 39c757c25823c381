import {
  blankCell,
  type Cell,
  emptyLine,
  getBlankStyle,
  getSgrTransition,
  isWidthUncertain,
  type PaintedLine,
  type SgrStyle,
} from './line.ts';

/**
 * Writes cells in as few bytes as it can, using only VT100 sequences. It assumes that the terminal starts in the plain
 * style with the cursor at an unknown position.
 */
class CellWriter {
  #bytes = '';
  #style: SgrStyle = '';
  #row = -1;
  /** This is -1 if the column is unknown, as after writing the last column, where terminals behave differently. */
  #column = -1;
  readonly #columns: number;

  constructor(columns: number) {
    this.#columns = columns;
  }

  moveTo(row: number, column: number): void {
    this.#bytes += this.#buildMove(row, column);
    this.#row = row;
    this.#column = column;
  }

  /** Moves right to a column. A small gap is crossed by rewriting its cells, which takes fewer bytes. */
  moveOver(row: number, column: number, between: readonly Cell[]): void {
    const isCheap =
      between.length <= 4 &&
      between.every(({ glyph, style }) => glyph.length === 1 && this.#canKeepStyle(glyph, style));
    const isNear = this.#row === row && this.#column === column - between.length && this.#column >= 0;
    if (isNear && isCheap) for (const cell of between) this.write(cell);
    else this.moveTo(row, column);
  }

  write({ glyph, style }: Cell, width = 1): void {
    if (!this.#canKeepStyle(glyph, style)) this.setStyle(style);
    this.#bytes += glyph;
    this.#column += width;
    // Some terminals wrap immediately after the last column and others do not, so the position is unknown.
    if (this.#column >= this.#columns || isWidthUncertain(glyph, width)) this.#column = -1;
  }

  setStyle(style: SgrStyle): void {
    this.#bytes += getSgrTransition(this.#style, style);
    this.#style = style;
  }

  /** Erases to the end of the row. */
  erase(): void {
    this.setStyle('');
    this.#bytes += '\x1b[K';
  }

  /** Scrolls the rows `top` to `bottom` with index and reverse index, because the Linux console lacks SU and SD. */
  scroll(top: number, bottom: number, up: number): void {
    const at = up > 0 ? bottom : top;
    const once = up > 0 ? '\x1bD' : '\x1bM';
    this.#bytes += `\x1b[${top + 1};${bottom + 1}r\x1b[${at + 1}H${once.repeat(Math.abs(up))}\x1b[r`;
    this.#row = -1;
  }

  /** Resets the style and returns everything written. */
  finish(): string {
    this.setStyle('');
    return this.#bytes;
  }

  /** Returns whether the glyph looks right in the current style. Only some attributes are visible on a blank. */
  #canKeepStyle(glyph: string, style: SgrStyle): boolean {
    return style === this.#style || (glyph === ' ' && style === getBlankStyle(this.#style));
  }

  #buildMove(row: number, column: number): string {
    const absolute = `\x1b[${row === 0 ? '' : row + 1}${column === 0 ? '' : `;${column + 1}`}H`;
    if (this.#column < 0 || this.#row < 0) return absolute;
    if (row === this.#row + 1) return pickShorter(`\x1bE${cursorRightSequence(column)}`, absolute);
    if (row !== this.#row) return absolute;
    const by = column - this.#column;
    const relative = by >= 0 ? cursorRightSequence(by) : '\b'.repeat(-by);
    return pickShorter(pickShorter(relative, `\r${cursorRightSequence(column)}`), absolute);
  }
}

function cursorRightSequence(columns: number): string {
  if (columns === 0) return '';
  return columns === 1 ? '\x1b[C' : `\x1b[${columns}C`;
}

const pickShorter = (first: string, other: string): string => (first.length <= other.length ? first : other);

/** A block of rows that has moved since the last frame, as when following a log. */
interface MovedRows {
  /** The first and last row (from 0) of the scroll region, which covers the old and the new positions. */
  readonly top: number;
  readonly bottom: number;
  /** The distance in rows. A negative value means down. */
  readonly up: number;
}

/** Scrolling costs about 20 bytes, so it is considered only if at least this many rows have moved. */
const minScrolledRows = 2;

/**
 * Finds the largest block of rows that moved together, or null if it is too small. The caller compares byte counts to
 * decide whether scrolling pays off.
 */
function findMovedRows(before: readonly PaintedLine[], after: readonly PaintedLine[]): MovedRows | null {
  const rows = after.length;
  const changed = after.map((line, row) => line.text !== before[row]?.text);
  if (changed.filter(Boolean).length <= minScrolledRows) return null;
  let best: MovedRows | null = null;
  let bestCount = minScrolledRows - 1;
  for (let up = 1 - rows; up < rows; up++) {
    let count = 0;
    let first = 0;
    for (let row = Math.max(0, -up); up !== 0 && row < Math.min(rows, rows - up); row++) {
      const { text } = after[row] as PaintedLine;
      if (text !== before[row + up]?.text) {
        count = 0;
        continue;
      }
      if (count === 0) first = row;
      count++;
      if (count > bestCount && changed[row] && text !== '') {
        bestCount = count;
        best = { top: Math.min(first, first + up), bottom: Math.max(row, row + up), up };
      }
    }
  }
  return best;
}

export interface Frame {
  readonly columns: number;
  readonly lines: readonly PaintedLine[];
}

/** For this many cells or more, the erase sequence (CSI K) takes no more bytes than writing blanks. */
const minEraseLength = 3;

/** Returns the output that turns one frame into another of the same size. */
export function diffFrames(before: Frame, after: Frame): string {
  const written = writeChangedLines(before, after, new CellWriter(after.columns));
  const moved = written === '' ? null : findMovedRows(before.lines, after.lines);
  if (moved === null) return written;
  const { top, bottom, up } = moved;
  const writer = new CellWriter(after.columns);
  writer.scroll(top, bottom, up);
  const lines = before.lines.map((line, row) => {
    if (row < top || row > bottom) return line;
    const from = row + up;
    return from < top || from > bottom ? emptyLine : (before.lines[from] ?? emptyLine);
  });
  const scrolled = writeChangedLines({ ...before, lines }, after, writer);
  return scrolled.length < written.length ? scrolled : written;
}

function writeChangedLines(before: Frame, after: Frame, writer: CellWriter): string {
  for (const [row, line] of after.lines.entries()) {
    const shown = before.lines[row] ?? emptyLine;
    if (shown.text === line.text) continue;
    if (shown.isUncertain || line.isUncertain) rewriteLine(writer, row, line);
    else writeChangedCells(writer, row, shown, line);
  }
  return writer.finish();
}

/** The positions of the line's characters are uncertain, so the whole line is erased and rewritten. */
function rewriteLine(writer: CellWriter, row: number, line: PaintedLine): void {
  writer.moveTo(row, 0);
  writer.erase();
  for (const [column, cell] of line.cells.entries()) {
    if (cell.glyph === '') continue;
    writer.moveTo(row, column);
    writer.write(cell, getGlyphWidth(line, column));
  }
}

function writeChangedCells(writer: CellWriter, row: number, before: PaintedLine, after: PaintedLine): void {
  let nextColumn = 0;
  let hasWritten = false;
  for (let column = 0; column < after.cells.length; column++) {
    const cell = after.cells[column] ?? blankCell;
    const shown = before.cells[column] ?? blankCell;
    if (cell.glyph === '' || (cell.glyph === shown.glyph && cell.style === shown.style)) continue;
    if (!hasWritten || column > nextColumn) writer.moveOver(row, column, after.cells.slice(nextColumn, column));
    hasWritten = true;
    const width = getGlyphWidth(after, column);
    writer.write(cell, width);
    nextColumn = column + width;
  }
  const end = after.cells.length;
  const shownEnd = before.cells.length;
  if (shownEnd <= end) return;
  writer.moveOver(row, end, after.cells.slice(nextColumn, end));
  if (shownEnd - end >= minEraseLength) writer.erase();
  else for (let column = end; column < shownEnd; column++) writer.write(blankCell);
}

function getGlyphWidth({ cells }: PaintedLine, column: number): number {
  let width = 1;
  while (cells[column + width]?.glyph === '') width++;
  return width;
}
