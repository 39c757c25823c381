import { describe, expect, it } from 'vitest';
import {
  chooseGraphMaximum,
  formatBitRate,
  renderGraphRows,
  renderMeterBar,
  renderSparkline,
} from '../../../source/ui/format/graph.ts';

const term = 'xterm-256color';

describe('graphs', () => {
  it('leave missing samples blank, but draw zero values', () => {
    expect(renderSparkline([0, 12, 13, null, 50, 100, 140], { term })).toBe('▁▁▂ ▄██');
  });

  it('fill several rows from the bottom', () => {
    expect(renderGraphRows([0, 25, 50, null, 75, 100], 2, { term })).toEqual(['    ▄█', '▁▄█ ██']);
  });

  it('use only characters that the Linux console has', () => {
    const all = Array.from({ length: 101 }, (_, percent) => percent);
    expect(new Set(renderGraphRows(all, 3, { term: 'linux' }).join(''))).toEqual(new Set(' _▄█'));
  });

  it('use a smaller scale for a lightly loaded machine', () => {
    expect([[], [3, null, 25], [26], [51]].map(chooseGraphMaximum)).toEqual([25, 25, 50, 100]);
    expect(renderSparkline([3, 12, 25], { term, top: 25 })).toBe('▁▄█');
  });
});

it('fills a bar completely only from 95 percent', () => {
  const bars = [0, 1, 48, 94, 95].map((percent) => Object.values(renderMeterBar(percent, 6)).join(''));
  expect(bars).toEqual(['······', '■·····', '■■■···', '■■■■■·', '■■■■■■']);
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
