import { drawGraph, valuesPerCell } from '../../text/graph.ts';
import type { LoadTone, Tone } from '../../views/tone.ts';
import type { Line } from './lines.ts';
import { joinSameTones, span, toLine } from './lines.ts';

/** The newest value comes last, and null is a gap. */
type LoadValues = readonly (number | null)[];

export function getLoadTone(percent: number): LoadTone {
  if (percent >= 90) return 'full';
  return percent >= 75 ? 'high' : 'medium';
}

/** A tall graph's base has a colour of its own, from which the peaks stand out. */
const maxBasePercent = 20;

/**
 * Each row has the colour of the load at its height. A graph of one row has that of each cell's load.
 * @param top - the percentage that fills the full height
 */
export function graphLines(values: LoadValues, height: number, top: number): readonly Line[] {
  const rows = drawGraph(
    values.map((value) => value && value / top),
    height,
  );
  const getRowTone = (percent: number): LoadTone => (percent < maxBasePercent ? 'low' : getLoadTone(percent));
  if (height > 1) return rows.map((text, row) => toLine(text, getRowTone((top * (height - row - 0.5)) / height)));
  const getCellLoad = (cell: number): number =>
    Math.max(values[cell * valuesPerCell] ?? 0, values[cell * valuesPerCell + 1] ?? 0);
  return rows.map((text) => joinSameTones([...text].map((glyph, cell) => span(glyph, getLoadTone(getCellLoad(cell))))));
}

/** Returns a `top` that is low enough for an idle machine's graph not to be flat. */
export function chooseGraphMaximum(values: LoadValues): number {
  const highest = Math.max(...values.map((value) => value ?? 0));
  return [25, 50].find((top) => highest <= top) ?? 100;
}

/**
 * A meter is empty only at 0 % and full only from 95 %.
 * @param tone - replaces the colour of the load, as in a progress bar
 */
export function meterLine(percent: number, width: number, tone?: Tone): Line {
  const minCells = percent > 0 ? 1 : 0;
  const maxCells = percent >= 95 ? width : width - 1;
  const count = Math.max(0, Math.min(maxCells, Math.max(minCells, Math.round((percent * width) / 100))));
  // Full blocks would merge with the rows above and below. The Linux console has both characters.
  return [span('■'.repeat(count), tone ?? getLoadTone(percent)), span('·'.repeat(Math.max(0, width - count)), 'frame')];
}

const bitRateUnits = ['bit/s', 'kbit/s', 'Mbit/s', 'Gbit/s'];

/** Returns a text such as "3.1 Mbit/s" or "420 kbit/s". */
export function formatBitRate(bitsPerSecond: number): string {
  let value = bitsPerSecond;
  let unit = 0;
  for (; value >= 999.5 && unit < bitRateUnits.length - 1; unit += 1) value /= 1000;
  return `${value.toFixed(unit > 0 && value < 9.95 ? 1 : 0)} ${bitRateUnits[unit]}`;
}
