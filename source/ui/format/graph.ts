import { renderGraphColumn } from '../../text/blocks.ts';

/** The newest value comes last, and null is a gap. */
type PercentSeries = readonly (number | null)[];

interface GraphOptions {
  /** The percentage that fills the full height. It defaults to 100. */
  readonly top?: number;
  /** The terminal type. It defaults to TERM. */
  readonly term?: string;
}

/** Returns the rows from top to bottom. */
export function renderGraphRows(values: PercentSeries, height: number, options: GraphOptions = {}): readonly string[] {
  const { top = 100, term } = options;
  const columns = values.map((value) => renderGraphColumn(value === null ? null : value / top, height, term));
  return Array.from({ length: height }, (_, row) => columns.map((cells) => cells[row]).join(''));
}

export const renderSparkline = (values: PercentSeries, options?: GraphOptions): string =>
  renderGraphRows(values, 1, options).join('');

/** Returns a `top` that is low enough for an idle machine's graph not to be flat. */
export function chooseGraphMaximum(values: PercentSeries): number {
  const highest = Math.max(...values.map((value) => value ?? 0));
  return [25, 50].find((top) => highest <= top) ?? 100;
}

/** A curve that varies by fewer percentage points than this looks like a line at any height. */
const minVisibleSpread = 5;

export function isFlatSeries(values: PercentSeries): boolean {
  const known = values.filter((value) => value !== null);
  return Math.max(...known) - Math.min(...known) < minVisibleSpread;
}

/** Returns two parts that can be coloured separately. The bar is empty only at 0 % and full only from 95 %. */
export function renderMeterBar(percent: number, width: number): { filled: string; rest: string } {
  const minCells = percent > 0 ? 1 : 0;
  const maxCells = percent >= 95 ? width : width - 1;
  const cells = Math.max(0, Math.min(maxCells, Math.max(minCells, Math.round((percent * width) / 100))));
  // Full blocks would merge with the rows above and below. The Linux console has both characters.
  return { filled: '■'.repeat(cells), rest: '·'.repeat(width - cells) };
}

const bitRateUnits = ['bit/s', 'kbit/s', 'Mbit/s', 'Gbit/s'];

/** Returns a text such as "3.1 Mbit/s" or "420 kbit/s". */
export function formatBitRate(bitsPerSecond: number): string {
  let value = bitsPerSecond;
  let unit = 0;
  for (; value >= 999.5 && unit < bitRateUnits.length - 1; unit += 1) value /= 1000;
  return `${value.toFixed(unit > 0 && value < 9.95 ? 1 : 0)} ${bitRateUnits[unit]}`;
}
