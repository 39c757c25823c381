import { describe, expect, it } from 'vitest';
import { chooseGraphMaximum, formatBitRate, graphLines, meterLine } from '../../../source/ui/text/graph.ts';
import { type Line, lineToText } from '../../../source/ui/text/lines.ts';

const listTones = (line: Line) => line.map(({ tone }) => tone);

describe('a graph', () => {
  it('of one row has the colour of the higher load in each cell', () => {
    const [line = []] = graphLines([0, 19, 5, 5, 5, 20, 75, null, 90, 0], 1, 100);
    expect(listTones(line)).toEqual(['medium', 'high', 'full']);
    expect(line.map(({ text }) => text.length)).toEqual([3, 1, 1]);
  });

  it('of several rows has the colour of the load at each height', () => {
    expect(graphLines([100, 100], 5, 100).flatMap(listTones)).toEqual(['full', 'medium', 'medium', 'medium', 'low']);
    expect(graphLines([25, 25], 2, 25).flatMap(listTones)).toEqual(['low', 'low']);
  });

  it('has a smaller scale for a lightly loaded machine', () => {
    expect([[], [3, null, 25], [26], [51]].map(chooseGraphMaximum)).toEqual([25, 25, 50, 100]);
    const isTopRowBlank = (top: number) => lineToText(graphLines([25, 25], 2, top)[0] ?? []) === ' ';
    expect(isTopRowBlank(100)).toBe(true);
    expect(isTopRowBlank(25)).toBe(false);
  });
});

describe('a meter', () => {
  it('is empty only at 0, and full only from 95 percent', () => {
    const bars = [0, 1, 48, 94, 95, 140].map((percent) => lineToText(meterLine(percent, 6)));
    expect(bars).toEqual(['······', '■·····', '■■■···', '■■■■■·', '■■■■■■', '■■■■■■']);
  });

  it('has the colour of its load, unless it is given one', () => {
    expect(listTones(meterLine(80, 6))).toEqual(['high', 'frame']);
    expect(listTones(meterLine(80, 6, 'passed'))).toEqual(['passed', 'frame']);
  });

  it('is empty if it has no room', () => {
    expect(lineToText(meterLine(50, -3))).toBe('');
  });
});

it('writes rates with at most three digits', () => {
  expect([0, 999.6, 420_000, 3_140_000, 9_960_000, 25e9].map(formatBitRate)).toEqual([
    '0 bit/s',
    '1.0 kbit/s',
    '420 kbit/s',
    '3.1 Mbit/s',
    '10 Mbit/s',
    '25 Gbit/s',
  ]);
});
